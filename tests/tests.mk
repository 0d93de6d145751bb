# The tests.  The Makefile includes this file.
.PHONY: test golden check-guard check-slow check-install determinism sanitized fuzz apache kazoo

TESTS := $(shell find tests -name '*.c' -not -path 'tests/data/*' -not -path 'tests/compat/*' -not -path 'tests/fuzz/*' -not -path 'tests/bench/*' -not -path 'tests/apache/*' | sort)

# The tests check each node after each step in every build: with a node.o of their own, which comes before the library's.
$(B)/checked/node.o: protocol/node.c
	@mkdir -p $(@D)
	$(PROGRESS)
	$(CC) $(CFLAGS) -DZKSIM_CHECK_STEPS -c $< -o $@

SUITE_NAMES := $(patsubst test_%.c,test_suite_%,$(notdir $(sort $(wildcard tests/unit/*/test_*.c))))
$(B)/suites.o: $(wildcard tests/unit/*/)
	@mkdir -p $(@D)
	{ printf 'extern const struct test_suite %s;\n' $(SUITE_NAMES); \
	  echo 'const struct test_suite *const test_suites[] = {$(SUITE_NAMES:%=&%,) 0};'; } | $(CC) -x c -c - -o $@

$(B)/libcommands.a: $(call objects,$(COMMANDS))
$(B)/run-tests: $(call objects,$(TESTS)) $(B)/suites.o $(B)/checked/node.o $(B)/libcommands.a $(LIBRARIES)
	$(PROGRESS)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS) -lcunit

$(B)/mt_client: $(B)/tests/apache/mt_client.o
	$(PROGRESS)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ -lzookeeper_mt -lpthread

$(B)/conformance_player: $(B)/tests/apache/conformance_player.o $(B)/libsim.a $(B)/libprotocol.a
	$(PROGRESS)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

# zksim with sites that defer to each other for ever, for explore/stuck_sites.py.  Its object comes before the library's.
$(B)/stuck/site.c: protocol/commit/site.c
	@mkdir -p $(@D) && sed 's/sender < self->config.site/sender != self->config.site/' $< > $@
$(B)/stuck/zksim: $(B)/stuck/site.c $(B)/sim/cmd/main.o $(B)/libcommands.a $(LIBRARIES)
	$(PROGRESS)
	$(CC) $(filter-out -MMD -MP,$(CFLAGS)) $(LINK) $^ -o $@ $(HOST_LDLIBS)

# No fuzz target needs the figures or the explorer.
$(B)/libfuzzed.a: $(call objects,$(filter-out checker/explore/%,$(CHECKER)))
$(B)/fuzz_%: $(B)/tests/fuzz/fuzz_%.o $(B)/libfuzzed.a $(B)/libsim.a $(B)/libprotocol.a
	$(PROGRESS)
	$(CC) $(OPTIMISE) -fsanitize=fuzzer $(LINK) $^ -o $@ $(HOST_LDLIBS)
.PRECIOUS: $(B)/%.o
ifneq ($(MODE),fuzz)
build/fuzz/fuzz_%: FORCE
	@$(SUBMAKE) MODE=fuzz $@
endif

check-guard: setup setup-guard
	@tests/tools/changes.sh '$(BUDGET)'

# ---- tests/manifest.txt says what each run has; ONLY='NAME...' takes those tests instead ---------------------------
LOGS := build/logs$(if $(ONLY),/only)
MANIFEST := tests/tools/manifest.py
ONE_MAKE := $(MAKE) -s --no-print-directory
listed = $(or $(shell $(MANIFEST) list $(1)),$(error tests/manifest.txt gives no tests))
tests_of = $(or $(filter-out make/%,$(or $(ONLY),$(call listed,$(1)))),$(error ONLY names no script or suite))
# $(call step,RUN,NAME): put before a command, it keeps the command's output and cost.
step = tests/support/try.sh $(LOGS)/$(1) make/$(2)
# With TREE, earlier results are kept.
forget = $(if $(TREE),:,rm -rf $(LOGS)/$(1))
# $(call try,RUN,TESTS,PROGRAM): there is one job more than cores, because some tests mostly wait.
try = $(ONE_MAKE) -j$$(($$(nproc) + 1)) -k -Otarget RUN=$(1) PROGRAM=$(3) SUITES='$(patsubst unit/%,%,$(filter unit/%,$(2)))' \
	$(addprefix try-,$(if $(filter unit/%,$(2)),unit) $(filter-out unit/%,$(2))); \
	status=$$?; $(if $(filter long,$(1)),cat,tail -n 7) $(LOGS)/$(1)/unit.log 2> /dev/null; $(MANIFEST) summary $(LOGS)/$(1); exit $$status
PROGRAM := build/zksim
$(foreach test,installed completion manual lecturers,$(eval ARGUMENT_install/$(test).sh := build/installed/usr))
ARGUMENT_screens/readme.sh :=
ARGUMENT_explore/stuck_sites.py := $(B)/stuck/zksim
argument = $(if $(filter undefined,$(origin ARGUMENT_$(1))),$(PROGRAM),$(ARGUMENT_$(1)))
TRY = $(if $(filter long,$(RUN)),ZKSIM_SLOW=1) tests/support/try.sh $(LOGS)/$(RUN)
try-unit: FORCE
	@$(TRY) unit $(B)/run-tests $(SUITES)
try-unit/%: FORCE
	@$(TRY) unit/$* $(B)/run-tests $*
try-make/guard: FORCE
	@$(call step,$(RUN),guard) build/zksim guard --cpu 12s --output build/failures
try-make/%: FORCE
	@$(call step,$(RUN),$*) $(ONE_MAKE) $*
# A version manager's python3 is a script, which takes longer to start than most tests' own work.
try_script = PATH=$(CURDIR)/build/test-path:$$PATH $(TRY) $(1) \
	env $(addprefix -u ,MAKEFLAGS MAKELEVEL MODE ONLY PROGRAM RUN SUITES TIER TREE) \
	tests/$(1) $(call argument,$(1))
$(addprefix try-,$(patsubst tests/%,%,$(wildcard tests/*/*.sh tests/*/*.py tests/apache/bugs/*.py))): try-%: build/test-path/python3 FORCE
	@$(call try_script,$*)
build/test-path/python3:
	@mkdir -p $(@D) && ln -sf /usr/bin/python3 $@

# TIER=long runs the tests with their long parts, and with the program that users install.
IS_LONG := $(filter long,$(TIER))
TEST_RUN := $(if $(IS_LONG),long,short)
TESTED := $(if $(IS_LONG),$(FASTEST),build/zksim)
# A broken protocol fails most tests, so guard first says what broke.
test: $(if $(IS_LONG),setup-lint,setup-libraft setup-java) setup-c-client setup-browser
	@$(call forget,$(TEST_RUN))
	@$(call step,$(TEST_RUN),programs) $(ONE_MAKE) test-programs
	@$(if $(ONLY),,$(ONE_MAKE) try-make/guard RUN=$(TEST_RUN))
	@$(call try,$(TEST_RUN),$(call tests_of,$(TEST_RUN)),$(TESTED))
test-programs: FORCE
	@$(SUBMAKE) all $(B)/run-tests $(B)/stuck/zksim purity build/test-path/python3 $(TESTED)
	@rm -rf build/installed && $(ONE_MAKE) install LTO= DESTDIR=build/installed PREFIX=/usr

.PHONY: check quick costs test-coverage
TIME := 300
check: setup-lint setup-slow setup-browser
	@env $(addprefix -u ,MAKEFLAGS MAKELEVEL FILES MODE ONLY TIER TIME) WERROR=1 tests/tools/check.py '$(TIME)' $(ONLY)

quick: setup
	@$(SUBMAKE) all $(B)/run-tests
	@$(call forget,quick)
	@$(call try,quick,$(call tests_of,quick),build/zksim)

# The costs are those of a fresh clone.  Lint fails while a cost is missing, so only the renewal judges the runs.
costs: export CCACHE :=
costs:
ifeq ($(ONLY),)
	@$(ONE_MAKE) clean && $(ONE_MAKE) demo > /dev/null
	-@$(ONE_MAKE) test
	-@$(ONE_MAKE) clean-programs && .ci/run
else
	$(if $(filter make/%,$(ONLY)),$(error the cost of a target depends on what is built already; run make costs without ONLY))
	-@$(ONE_MAKE) test; $(ONE_MAKE) test TIER=long
	-@$(if $(filter $(ONLY),$(call listed,sanitized)),$(ONE_MAKE) sanitized)
endif
	@$(MANIFEST) renew $(LOGS) $(ONLY)
clean-programs: FORCE
	@find build -mindepth 1 -maxdepth 1 -not -path $(LOGS) -exec rm -rf {} +

# The few tests that debug the program or limit its memory fail with this build.  Their counts stay.
COUNTING := B=build/counting LTO= CCACHE= OPTIMISE='$$(LEVEL) $$(DEBUG_INFO) -fno-pie --coverage -fdata-sections' \
	LDFLAGS='-DSUM=\"$(CURDIR)/$$@.sum\" tests/data/counted_exit.c -Wl,--wrap=_exit,--wrap=__gcov_exit,-T,tests/data/counters.ld'
test-coverage: setup
	@$(SUBMAKE) $(COUNTING) build/counting/zksim build/counting/run-tests
	@find build/counting -name '*.gcda' -delete -o -name '*.sum' -delete
	-@GCOV_ERROR_FILE=/dev/null $(ONE_MAKE) test TIER=long LOGS=build/counting/logs $(COUNTING)
	@$(SUBMAKE) all
	@for program in zksim run-tests; do WRITE_GCDA=1 build/counting/$$program; done
	@tests/tools/gcov_sum.sh build/counting

.PHONY: check-long long-tests many-seeds unflawed-seeds
# $(call in_turn,TARGETS): each of them uses all cores.  One that fails does not keep the others from running.
in_turn = failed=; for target in $(1); do \
	start=$$(date +%s); $(ONE_MAKE) $$target || failed="$$failed $$target"; \
	echo "== make $$target: $$(($$(date +%s) - start)) s"; done; [ -z "$$failed" ] || { echo "FAILED:$$failed"; exit 1; }
# $(call beside,TARGETS,TARGETS): two such rows at once, where one of them mostly waits.  The shell hides Ctrl-C from the first.
beside = trap 'kill 0' INT; ($(call in_turn,$(1))) & ($(call in_turn,$(2))); status=$$?; wait $$! && [ $$status = 0 ]
check-long: setup-slow
	@$(call in_turn,long-tests determinism check-playground sanitized)
long-tests:
	@$(ONE_MAKE) test TIER=long

# The tests with Apache's servers wait for timeouts.  They run in real time, so the parts that only compute get a lower priority.
PARTS = $(patsubst make/%,%,$(filter make/%,$(call listed,slow)))
COMPUTING := many-seeds unflawed-seeds all-sanitized all-builds all-linters long-fuzz
# A test that has passed is not run again until one of these changes, or until all parts have passed.
SOURCES_HASH = $(shell { echo '$(VERSION) $(APACHE_RELEASE) $(ONLY) $(UNFLAWED_SEEDS) $(OLD_PACKAGE) $(BUDGET)'; \
	$(MANIFEST) tree; } | sha256sum | cut -c1-16)
check-slow: setup-slow
	@$(SUBMAKE) all $(B)/run-tests $(FASTEST)
	@export TREE=slow-$(SOURCES_HASH); \
	$(call beside,$(addprefix nice-part-,$(filter $(COMPUTING),$(PARTS))),$(addprefix part-,$(filter-out $(COMPUTING),$(PARTS)))); \
	status=$$?; $(MANIFEST) summary $(LOGS)/slow; exit $$status
	@$(if $(filter file,$(origin PARTS)),grep -rl --include='*.result' ' slow-' $(LOGS) | xargs sed -i 's/slow-.*//')
nice-part-%: FORCE
	@nice $(ONE_MAKE) part-$*
part-%: FORCE
	@$(call step,slow,$*) $(ONE_MAKE) $*

# The volume for which CI has no time.
.PHONY: all-sanitized all-builds long-fuzz check-golden
many-seeds: setup-languages setup-c-client setup-browser
	@$(SETUP) $(BENCH_PACKAGES)
	@$(SUBMAKE) all $(B)/run-tests $(FASTEST)
	@$(call forget,slowest)
	@ZKSIM_SLOW=2 $(call try,slowest,$(filter-out install/%,$(call tests_of,long)),$(FASTEST))
all-builds:
	@$(ONE_MAKE) determinism BUILDS='debug-gcc debug-clang release-gcc release-clang' COMPARED=zksim COMPARED_SEEDS=1..12
long-fuzz:
	@$(ONE_MAKE) fuzz FUZZ_LEVEL=-O1 FUZZ_RUNS=1000000
check-golden: setup-libraft setup-c-client
	@tests/tools/golden_unchanged.sh

# What `sweep scenarios/` runs, without the scenarios that have a flaw.
UNFLAWED = $(sort $(shell grep -rL '^flaw ' scenarios --include='*.scn' --exclude-dir=explore --exclude-dir=holds --exclude-dir=labs --exclude-dir=libraft --exclude-dir=libzookeeper --exclude-dir=java --exclude-dir=programs))
UNFLAWED_SEEDS ?= 21..120
unflawed-seeds: setup
	@$(SUBMAKE) $(FASTEST)
	@tests/sweeps/library.sh $(FASTEST) $(UNFLAWED_SEEDS) $(UNFLAWED)

golden: setup-libraft setup-c-client
	@$(SUBMAKE) all $(B)/run-tests
	@tests/tools/golden.sh $(B)/run-tests

# The trained build and the one with sanitizers are held to the digests by the tests.
# Compilers evaluate arguments in different orders, so two draws in one call show only in the seeds that reach it.
BUILDS := debug-clang
COMPARED_SEEDS := 1..4
# Only the simulation decides a digest, so this program takes the rest from the plain build.
COMPARED := zksim-mixed
AROUND_SIMULATION := $(patsubst %.c,build/release/%.o,$(COMMANDS) $(PLOTS) $(CHECKER))
$(B)/zksim-mixed: $(call objects,$(PROTOCOL) $(SIM)) $(AROUND_SIMULATION)
	$(PROGRESS)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)
determinism: setup-slow
	@$(SUBMAKE) $(FASTEST) $(AROUND_SIMULATION)
	@for build in $(BUILDS); do program=build/$${build%-gcc}/$(COMPARED); \
	    echo "== $$build"; $(SUBMAKE) MODE=$${build%-*} CC=$${build#*-} $$program && tests/sweeps/digests.sh $$program || exit 1; \
	done; \
	$(FASTEST) compare scenarios/chaos*.scn --base $$program --seeds $(COMPARED_SEEDS) --same $(JOBS)

COMPILERS ?= gcc clang
.PHONY: check-warnings all-objects
check-warnings: setup-libraft
	@for compiler in $(COMPILERS); do \
	    $$compiler --version | head -1; \
	    $(SUBMAKE) -k CC=$$compiler B=build/warnings-$$(basename $$compiler) WERROR=1 OPTIMISE='-O2 -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3' \
	        all-objects || exit 1; \
	done
all-objects: $(call objects,$(PRODUCT) $(TESTS) $(wildcard tests/bench/*.c tests/fuzz/*.c))

# The sanitizer's usual quarantine would make every fork slow.
ifeq ($(MODE),asan)
export ASAN_OPTIONS := quarantine_size_mb=16:malloc_context_size=8:$(ASAN_OPTIONS)
endif
sanitized-programs: FORCE
	@$(SUBMAKE) MODE=asan build/bytecode build/asan/zksim build/asan/run-tests
sanitized: setup-slow
	@$(call forget,sanitized)
	@$(call step,sanitized,programs) $(ONE_MAKE) sanitized-programs
	@MODE=asan $(call try,sanitized,$(call tests_of,sanitized),build/asan/zksim)
# A sanitizer reserves terabytes of addresses, so no limit on them can be tried.  The others do not take a program.
all-sanitized: setup-slow
	@$(ONE_MAKE) sanitized-programs
	@$(call forget,$@)
	@MODE=asan $(call try,$@,$(filter-out cli/out_of_memory.sh screens/readme.sh install/%,$(call tests_of,long)),build/asan/zksim)

# A fixed number of runs from a fixed seed and an empty corpus; with FUZZ_SECONDS, for so long from the corpus of the calls before.
FUZZ_RUNS ?= 5000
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

# Beside Apache ZooKeeper, on loopback, one test at a time.
ARGUMENT_apache/both_servers.py = $(PROGRAM) $(if $(filter apache-%,$(RUN) $@),,--sample)
ARGUMENT_apache/outages.py = $(PROGRAM) 1
ARGUMENT_apache/mt_client.py = $(PROGRAM) $(B)/mt_client
ARGUMENT_apache/conformance.py = $(B)/conformance_player
ARGUMENT_apache/differential.py = --zksim $(PROGRAM) --minimise
ARGUMENT_apache/labs.py :=
# $(call apache_number,RELEASE): gets the release, and prints its number.
apache_number = APACHE_RELEASE=$(1) tests/apache/releases.py
apache: setup-apache
	@$(SUBMAKE) all $(B)/mt_client $(B)/conformance_player
	@releases='$(APACHE_RELEASE)'; [ -n "$$releases" ] || { \
	    newest=$$($(call apache_number,newest)) || trap 'echo "SKIPPED: the tests with the newest ZooKeeper, which cannot be had"' EXIT; \
	    releases=$$(printf '%s\n' 3.8.0 3.9.3 $$newest | uniq); }; \
	$(call in_turn,$$(printf 'with-apache-%s ' $$releases))
with-apache-%: FORCE
	@number=$$($(call apache_number,$*)) && echo "== ZooKeeper $$number" && $(ONE_MAKE) all-apache-tests APACHE_RELEASE=$$number
all-apache-tests: FORCE
	@$(call forget,apache-$(APACHE_RELEASE))
	@$(ONE_MAKE) -k RUN=apache-$(APACHE_RELEASE) $(addprefix try-,$(filter apache/%,$(or $(ONLY),apache/both_servers.py $(call listed,slow)))); \
	status=$$?; $(MANIFEST) summary $(LOGS)/apache-$(APACHE_RELEASE); exit $$status
apache-%: FORCE
	@$(or $(wildcard tests/apache/bugs/$*.py),tests/apache/$*.py) $(call argument,apache/$*.py)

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

.PHONY: curator
curator: setup-java
	@$(SUBMAKE) all
	@tests/java/bugs.py build/zksim

.PHONY: check-playground check-report
check-playground: playground setup-browser
	@$(SUBMAKE) all
	@tests/pages/playground.py $(B)/zksim build/pages
check-report: setup-browser
	@$(SUBMAKE) all
	@tests/pages/browser.py build/zksim build/pages

.PHONY: check-arm64 check-clusters check-container check-libraries check-pythons check-jdks
check-arm64: setup
	@$(SETUP) $(ARM64_PACKAGES)
	@$(SUBMAKE) all
	@tests/install/arm64.sh build/zksim

check-libraries: setup
	@tests/install/old_libraries.py '$(CC) -std=c11 $(WARNINGS) -I. -D_DEFAULT_SOURCE $(HOST_CFLAGS)' $(BUILD_PACKAGES)

# Shrinking Flink's failure can exceed the time limit that a test has in CI.
.PHONY: check-systems
check-systems: setup-java
	@$(SUBMAKE) all
	@ZKSIM_SLOW=2 tests/java/systems.py build/zksim

check-jdks: setup-languages
	@$(SUBMAKE) all
	@tests/install/jdks.sh build/zksim

check-pythons: setup
	@$(SUBMAKE) all
	@tests/install/pythons.sh build/zksim $(ONLY)

check-clusters: setup
	@$(SETUP) $(CLUSTER_PACKAGES)
	@$(SUBMAKE) all
	@$(SUDO) tests/install/clusters.py build/zksim

check-container: setup-slow
	@$(SUDO) env WERROR=$(WERROR) tests/install/container.sh

check-install: setup-slow package
	@$(SUDO) env OLD_PACKAGE='$(OLD_PACKAGE)' tests/install/package.sh build/package/zksim_*.deb
	@$(SUDO) env OLD_PACKAGE='$(OLD_PACKAGE)' tests/install/package.sh build/package/zksim_*.deb trixie
	@tests/install/clone.sh

include tests/lint/lint.mk tests/bench/bench.mk
