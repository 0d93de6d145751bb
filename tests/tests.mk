# The tests.  The Makefile includes this file.
.PHONY: test golden check-guard check-slow check-install determinism sanitized fuzz apache kazoo

TESTS := $(shell find tests -name '*.c' -not -path 'tests/data/*' -not -path 'tests/compat/*' -not -path 'tests/fuzz/*' -not -path 'tests/bench/*' -not -path 'tests/apache/*' | sort)

# The tests check each node after each step in every build: with a node.o of their own, which comes before the library's.
$(B)/checked/node.o: protocol/node.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -DZKSIM_CHECK_STEPS -c $< -o $@

SUITE_NAMES := $(patsubst test_%.c,test_suite_%,$(notdir $(sort $(wildcard tests/unit/*/test_*.c))))
$(B)/suites.o: $(wildcard tests/unit/*/)
	@mkdir -p $(@D)
	{ printf 'extern const struct test_suite %s;\n' $(SUITE_NAMES); \
	  echo 'const struct test_suite *const test_suites[] = {$(SUITE_NAMES:%=&%,) 0};'; } | $(CC) -x c -c - -o $@

$(B)/run-tests: $(call objects,$(TESTS)) $(B)/suites.o $(B)/checked/node.o $(LIBRARIES)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS) -lcunit

$(B)/mt_client: $(B)/tests/apache/mt_client.o
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ -lzookeeper_mt -lpthread

$(B)/conformance_player: $(B)/tests/apache/conformance_player.o $(B)/libsim.a $(B)/libprotocol.a
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

$(B)/fuzz_%: $(B)/tests/fuzz/fuzz_%.o $(LIBRARIES)
	$(CC) $(OPTIMISE) -fsanitize=fuzzer $(LINK) $^ -o $@ $(HOST_LDLIBS)
.PRECIOUS: $(B)/%.o
ifneq ($(MODE),fuzz)
build/fuzz/fuzz_%: FORCE
	@$(SUBMAKE) MODE=fuzz $@
endif

check-guard: setup setup-guard
	@tests/tools/changes.sh '$(BUDGET)'

# TIER=long runs each test once with its long parts, and with the program that users install.
IS_LONG := $(filter long,$(TIER))
# A broken protocol fails most tests, so guard first says what broke.
test: $(if $(IS_LONG),setup-languages,setup-libraft) setup-c-client
	@$(SUBMAKE) all $(B)/run-tests purity $(PROGRAM)
	@build/zksim guard --cpu 12s --out build/failures > $(B)/guard.log || { cat $(B)/guard.log; exit 1; }
	@rm -rf build/installed && $(MAKE) -s --no-print-directory install LTO= DESTDIR=build/installed PREFIX=/usr
	@$(if $(IS_LONG),ZKSIM_SLOW=1) $(call try,run-tests $(if $(IS_LONG),$(ONLY_LONG)) $(SCRIPTS) $(INSTALL_SCRIPTS))
ifdef IS_LONG
# The library's faults happen with every seed, so a warning is a failure.
	@$(call sweep,scenarios/ --seeds 1..4 --strict)
	@$(call sweep,scenarios/chaos.scn --seeds 1..3000)
endif
	@cat $(B)/run-tests.log

# The unit suites that search little, the golden digests, and a short script for most commands.
.PHONY: quick
QUICK_SUITES = $(filter-out shrink library explore explore_%,$(SUITE_NAMES:test_suite_%=%))
QUICK_SCRIPTS := $(addprefix tests/,cli/digests.sh cli/verdicts.sh cli/language.sh cli/drawn.sh cli/explore_agrees.py \
	cli/findings.sh cli/compare.py ensembles/assess.py labs/lab_judging.sh pages/gallery.py plugins/rules.sh python/commands.sh)
quick: setup
	@$(SUBMAKE) all $(B)/run-tests
	@$(call try,run-tests $(QUICK_SCRIPTS)) SUITES='$(QUICK_SUITES)'
	@tail -n 6 $(B)/run-tests-some.log

ONLY_LONG := tests/cli/flaws.sh tests/cli/explore_whole.sh
# The tests of the program as users run it.  They run side by side, so the longest stand first.
LONGEST := tests/plugins/plugins.sh tests/cli/cli.sh tests/labs/labs.sh tests/compat/check.sh tests/cli/foreign.sh tests/live/serve.py
SCRIPT_FOLDERS := cli ensembles histories labs live pages plugins programs python
SCRIPTS := $(LONGEST) $(filter-out $(LONGEST) $(ONLY_LONG) tests/cli/browser.py,$(sort $(wildcard $(SCRIPT_FOLDERS:%=tests/%/*.sh) $(SCRIPT_FOLDERS:%=tests/%/*.py))))
INSTALL_SCRIPTS := tests/install/installed.sh tests/install/completion.sh tests/install/manual.sh tests/install/version.sh tests/install/setup.sh tests/install/lecturers.sh

# $(call try,TESTS): what a test prints is shown whole if it fails, and otherwise its last line and what it skipped.
try = $(SUBMAKE) -k -Otarget $(1:%=try-%)
PROGRAM := $(if $(IS_LONG),$(FASTEST),build/zksim)
ARGUMENT_readme.sh :=
ARGUMENT_flaws.sh = $(PROGRAM) 20
ARGUMENT_installed.sh := build/installed/usr
ARGUMENT_completion.sh := build/installed/usr
ARGUMENT_manual.sh := build/installed/usr
ARGUMENT_lecturers.sh := build/installed/usr
argument = $(if $(filter undefined,$(origin ARGUMENT_$(1))),$(PROGRAM),$(ARGUMENT_$(1)))
try-tests/%: FORCE
	@tests/support/try.sh $(B)/logs/$*.log tests/$* $(call argument,$(*F))
UNIT_LOG = $(B)/run-tests$(if $(SUITES),-some).log
try-run-tests: FORCE
	@$(B)/run-tests $(SUITES) > $(UNIT_LOG) 2>&1 || { cat $(UNIT_LOG); exit 1; }

.PHONY: check-long long-tests many-seeds unflawed-seeds
LONG_CHECKS := long-tests determinism sanitized fuzz
SLOW_CHECKS := apache kazoo check-guard check-report check-clusters check-install check-arm64
# $(call in_turn,TARGETS): each of them uses all cores.  One that fails does not keep the others from running.
in_turn = failed=; for target in $(1); do \
	start=$$(date +%s); $(MAKE) -s --no-print-directory $$target || failed="$$failed $$target"; \
	echo "== make $$target: $$(($$(date +%s) - start)) s"; done; [ -z "$$failed" ] || { echo "FAILED:$$failed"; exit 1; }
# $(call beside,TARGETS,TARGETS): two such rows at once, where one of them mostly waits.
beside = ($(call in_turn,$(1))) & ($(call in_turn,$(2))); status=$$?; wait $$! && exit $$status
# The container's set-up waits for downloads.
check-long: setup-slow
	@$(call beside,check-container,$(LONG_CHECKS))
# The tests with Apache's servers wait for timeouts.  They run in real time, so the seeds get a lower priority.
check-slow: setup-libraft
	@$(SUBMAKE) all $(B)/run-tests $(FASTEST)
	@$(call beside,nice-many-seeds,$(SLOW_CHECKS))
nice-%: FORCE
	@nice $(MAKE) -s --no-print-directory $*

# $(call sweep,ARGUMENTS[,FILES]): the files are too many to print.
sweep = $(FASTEST) sweep $(1) $(2) $(JOBS) > $(B)/sweep.log 2>&1 && echo "sweep $(1): $$(grep 'not as expected,' $(B)/sweep.log)" || { cat $(B)/sweep.log; exit 1; }

long-tests:
	@$(MAKE) -s --no-print-directory test TIER=long

# The seeds for which CI has no time.
many-seeds: setup-libraft setup-c-client
	@$(SUBMAKE) $(B)/run-tests $(FASTEST)
	@$(call in_turn,library-seeds unflawed-seeds slowest-tests)
slowest-tests: FORCE
	@ZKSIM_SLOW=2 $(call try,run-tests $(ONLY_LONG) $(shell grep -li is_slowest $(SCRIPTS))) PROGRAM=$(FASTEST) SUITES=explore-lockstep \
	    ARGUMENT_flaws.sh='$(FASTEST) 200'
library-seeds: FORCE
	@$(call sweep,scenarios/ --seeds 5..20 --strict)

# What `sweep scenarios/` runs, without the scenarios that have a flaw.
UNFLAWED = $(sort $(shell grep -rL '^flaw ' scenarios --include='*.scn' --exclude-dir=explore --exclude-dir=labs --exclude-dir=libraft --exclude-dir=libzookeeper --exclude-dir=java --exclude-dir=programs))
UNFLAWED_SEEDS ?= 21..120
unflawed-seeds: setup
	@$(SUBMAKE) $(FASTEST)
	@$(call sweep,--seeds $(UNFLAWED_SEEDS) --strict,$(UNFLAWED))

golden: setup-libraft setup-c-client
	@$(SUBMAKE) all $(B)/run-tests
	@tests/tools/golden.sh $(B)/run-tests

# The build with sanitizers is held to the digests by `make sanitized`.
# Compilers evaluate arguments in different orders, so two draws in one call show only in the seeds that reach it.
determinism: setup-slow
	@$(SUBMAKE) $(FASTEST)
	@echo '== trained'; tests/cli/digests.sh $(FASTEST)
	@for variant in "MODE=debug CC=gcc" "MODE=release CC=clang" "MODE=debug CC=clang" "MODE=release CC=gcc"; do \
	    echo "== $$variant"; $(SUBMAKE) $$variant all && tests/cli/digests.sh build/zksim || exit 1; \
	done
	@$(FASTEST) compare scenarios/chaos*.scn --base build/release-clang/zksim --seeds 1..12 --same $(JOBS)

COMPILERS ?= gcc clang
.PHONY: check-warnings all-objects
check-warnings: setup-libraft
	@for compiler in $(COMPILERS); do \
	    $$compiler --version | head -1; \
	    $(SUBMAKE) -k CC=$$compiler B=build/warnings-$$(basename $$compiler) WERROR=1 OPTIMISE='-O2 -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3' \
	        all-objects || exit 1; \
	done
all-objects: $(call objects,$(COMMANDS) $(PLOTS) $(PROTOCOL) $(SIM) $(CHECKER) $(TESTS) $(wildcard tests/bench/*.c tests/fuzz/*.c))

# A sanitizer reserves terabytes of addresses, so no limit on them can be tried.  Its usual quarantine would make every fork slow.
sanitized: export ASAN_OPTIONS ?= quarantine_size_mb=16:malloc_context_size=8
sanitized: setup-slow
	@$(SUBMAKE) MODE=asan build/asan/zksim build/asan/run-tests
	@$(call try,run-tests $(filter-out tests/cli/readme.sh tests/cli/memory.sh,$(SCRIPTS))) MODE=asan PROGRAM=build/asan/zksim
	@build/asan/zksim sweep scenarios/chaos*.scn --seeds 1..20 $(JOBS)

# A fixed number of runs from a fixed seed and an empty corpus; with FUZZ_SECONDS, for so long from the corpus of the calls before.
FUZZ_RUNS ?= 100000
FUZZ_SEED ?= 1
FUZZERS := $(notdir $(basename $(wildcard tests/fuzz/*.c)))
fuzz: setup-slow
	@$(SUBMAKE) MODE=fuzz $(FUZZERS:%=run-%)
run-fuzz_%: $(B)/fuzz_%
	@mkdir -p $(B)/corpus-$*
	@$< -artifact_prefix=$(B)/ $(if $(FUZZ_SECONDS),-max_total_time=$(FUZZ_SECONDS) $(B)/corpus-$*,-seed=$(FUZZ_SEED) -runs=$(FUZZ_RUNS)) \
	    > $<.log 2>&1 || { tail -40 $<.log; exit 1; }
	@echo "fuzz_$*: $$(grep '^Done' $<.log)"
.PRECIOUS: $(B)/fuzz_%

# Beside Apache ZooKeeper, on loopback.  Debian's Python is the one that has kazoo.
APACHE_TESTS := configs disks zkcli sasl x509 reconfig reconfig_disks mt_client curator record ci_job labs quorum forgets interrupted_trunc log_gap \
	half_record orphans flipped_bit epoch_mismatch late_write old_state outages lasting_outages split_brain repeated_seed differential conformance
ARGUMENT_apache-outages = $(PROGRAM) 1
ARGUMENT_apache-mt_client = $(PROGRAM) $(B)/mt_client
ARGUMENT_apache-conformance = $(B)/conformance_player
ARGUMENT_apache-differential = --zksim $(PROGRAM) --minimise
$(foreach test,flipped_bit labs late_write old_state,$(eval ARGUMENT_apache-$(test) :=))
# $(call apache_number,RELEASE): gets the release, and prints its number.
apache_number = APACHE_RELEASE=$(1) tests/apache/releases.py
apache: setup-apache
	@$(SUBMAKE) all $(B)/mt_client $(B)/conformance_player
	@releases='$(APACHE_RELEASE)'; [ -n "$$releases" ] || { \
	    newest=$$($(call apache_number,newest)) || trap 'echo "== NOT RUN: the tests with the newest ZooKeeper, which cannot be had"' EXIT; \
	    releases=$$(printf '%s\n' 3.8.0 3.9.3 $$newest | uniq); }; \
	$(call in_turn,$$(printf 'with-apache-%s ' $$releases))
with-apache-%: FORCE
	@number=$$($(call apache_number,$*)) && echo "== ZooKeeper $$number" && $(MAKE) -s --no-print-directory all-apache-tests APACHE_RELEASE=$$number
all-apache-tests: FORCE
	@$(call in_turn,$(APACHE_TESTS:%=apache-%))
apache-%: FORCE
	@/usr/bin/python3 tests/apache/$*.py $(call argument,$@)

# The helper for users' own tests, with kazoo and pytest; then kazoo's own tests, unmodified, against `zksim serve`.
# Left out: TestReadOnlyMode resumes a session at a server without a quorum, which fails on Apache ZooKeeper 3.8 too.
# Once in a while a busy machine needs it again: test_lock_many_threads waits for ever if one of its threads is through before another one has seen
# that all had come (its SleepBarrier); then the time is up.
KAZOO_LEFT_OUT := TestReadOnlyMode
KAZOO_TESTS := client watchers lock barrier queue counter party partitioner election lease cache connection
kazoo: setup-apache
	@$(SUBMAKE) all
	@PYTHONPATH=sim/live/python ZKSIM=$(CURDIR)/build/zksim /usr/bin/python3 -m pytest -q -p no:cacheprovider tests/kazoo/test_*.py
	@PYTHONPATH=tests/kazoo ZKSIM=build/zksim ZKSIM_REPORT=build/kazoo-verdicts.txt timeout 600 /usr/bin/python3 -m pytest -q \
	    -p zksim_kazoo -p no:cacheprovider -k 'not ($(KAZOO_LEFT_OUT))' --pyargs $(KAZOO_TESTS:%=kazoo.tests.test_%) > build/kazoo.log 2>&1 || \
	    { tail -40 build/kazoo.log; exit 1; }
	@grep -E '[0-9]+ passed' build/kazoo.log

.PHONY: check-report
check-report: setup-browser
	@$(SUBMAKE) all
	@tests/cli/browser.py build/zksim build/pages

.PHONY: check-arm64 check-clusters check-container
check-arm64: setup
	@$(SETUP) $(ARM64_PACKAGES)
	@$(SUBMAKE) all
	@tests/install/arm64.sh build/zksim

check-clusters: setup
	@$(SETUP) $(CLUSTER_PACKAGES)
	@$(SUBMAKE) all
	@$(SUDO) tests/install/clusters.py build/zksim

check-container: setup-slow
	@$(SUDO) env WERROR=$(WERROR) tests/install/container.sh

check-install: package
	@$(SUDO) env OLD_PACKAGE='$(OLD_PACKAGE)' tests/install/package.sh build/package/zksim_*.deb
	@$(SUDO) env OLD_PACKAGE='$(OLD_PACKAGE)' tests/install/package.sh build/package/zksim_*.deb trixie
	@tests/install/clone.sh

include tests/lint/lint.mk tests/bench/bench.mk
