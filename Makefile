# zksim: `make demo` shows it, `make test` proves it, `make help` lists the rest.

# ---- what this machine must have: Debian packages, named here and nowhere else -------------------------------
PACKAGES := python3 python3-yaml openssl gcc libc6-dev make patch pkg-config libglib2.0-dev glib-networking libgsasl-dev libgnutls28-dev libsqlite3-dev sqlite3 uthash-dev libcunit1-dev gnuplot-nox clang parallel help2man gdb
LINT_PACKAGES := clang-format clang-tidy cppcheck mypy node-typescript
# sanitizers of gcc (with gcc itself), libFuzzer and sanitizers of clang
SLOW_PACKAGES := libclang-rt-14-dev
# the page of a failure, in a browser
BROWSER_PACKAGES := chromium chromium-driver
# somebody else's library, which runs inside a node
LIBRAFT_PACKAGES := libraft-dev
# what Debian's packages are made with, checked with and tried in
PACKAGE_PACKAGES := debhelper lintian debootstrap zsh
# the real ZooKeeper and a client of it, to compare with
APACHE_PACKAGES := zookeeper python3-kazoo python3-pytest libzookeeper-mt-dev libcurator-recipes-java openjdk-17-jdk-headless

# ---- how to build --------------------------------------------------------------------------------------------
# MODE: release (default), debug, asan (address and undefined-behaviour sanitizers), coverage (counts lines)
MODE ?= release
CC := gcc
DESTDIR ?=
PREFIX ?= /usr/local

OPTIMISE_release := -O2 -g
# ZKSIM_CHECK_STEPS: each node's state is checked after each of its steps (protocol/node_internal.h)
OPTIMISE_debug := -O0 -g -DZKSIM_CHECK_STEPS
OPTIMISE_asan := -O1 -g -DZKSIM_CHECK_STEPS -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer
OPTIMISE_coverage := -O0 -g --coverage
# At fixed addresses: the explorer's checkpoints hold addresses of code (checker/explore/store/checkpoint.h), and calls cost less.
OPTIMISE := $(OPTIMISE_$(MODE)) -fno-pie
LINK := -no-pie
# What runs for every event is optimised across files, and by counts of what it does (see "a trained build" below); `make LTO=` does without both.
ifeq ($(MODE)-$(CC),release-gcc)
LTO := -flto=auto
# Vectors only make loads wait for the stores before them, and `rep stos` takes longer to start than clearing a small struct does.
SMALL_STRUCTS := vector_loop:256:noalign,libcall:-1:noalign
TUNING_x86_64 := -mmemset-strategy=$(SMALL_STRUCTS) -mmemcpy-strategy=$(SMALL_STRUCTS)
TUNING := -fno-plt -fno-tree-vectorize $(TUNING_$(firstword $(subst -, ,$(shell gcc -dumpmachine 2> /dev/null))))
INLINING := --param max-inline-insns-auto=250 --param max-inline-insns-single=400 --param inline-unit-growth=200
endif
ACROSS_FILES := $(if $(LTO),$(LTO) $(TUNING) $(INLINING))

B := build/$(MODE)$(if $(filter clang,$(CC)),-clang)

WARNINGS := -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wcast-qual -Wswitch-enum -Wundef -Wvla \
	-Wstrict-prototypes -Wmissing-prototypes -Wwrite-strings -Wformat=2 -Wredundant-decls -Werror
ifneq ($(CC),clang)
WARNINGS += -Wcast-align=strict -Wlogical-op -Wduplicated-cond -Wduplicated-branches
endif

HOST_LIBRARIES := gio-2.0 gio-unix-2.0 gnutls libgsasl sqlite3
HOST_CFLAGS = $(patsubst -I%,-isystem %,$(shell pkg-config --cflags $(HOST_LIBRARIES)))
HOST_LDLIBS = $(shell pkg-config --libs $(HOST_LIBRARIES)) -lm

VERSION := $(shell sim/cmd/package/version.sh)

CFLAGS = -std=c11 $(OPTIMISE) $(WARNINGS) -I. -MMD -MP $(EXTRA_CFLAGS)
$(B)/sim/%.o $(B)/checker/%.o $(B)/tests/%.o: CFLAGS += -D_DEFAULT_SOURCE $(HOST_CFLAGS)
$(B)/sim/cmd/main.o: CFLAGS += -DZKSIM_VERSION='"$(VERSION)"'
$(B)/sim/cmd/main.o: build/version
# These hold other files as texts.
$(B)/sim/guest/compile.o: $(wildcard sim/guest/inside/*)
$(B)/sim/cmd/new.o: scenarios/protocols/echo.c scenarios/protocols/echo.scn

PROTOCOL := $(shell find protocol -name '*.c' | sort)
SIM := $(shell find sim -name '*.c' -not -path 'sim/cmd/*' -not -path 'sim/guest/inside/*' | sort)
CHECKER := $(shell find checker -name '*.c' | sort)
COMMANDS := $(shell find sim/cmd -name '*.c' | sort)
TESTS := $(shell find tests -name '*.c' -not -path 'tests/data/*' -not -path 'tests/fuzz/*' -not -path 'tests/bench/*' -not -path 'tests/apache/*' | sort)

objects = $(1:%.c=$(B)/%.o)
LIBRARIES := $(B)/libchecker.a $(B)/libsim.a $(B)/libprotocol.a

# The program has what runs for every event from a trained build.  The tests link the libraries, and wait for no optimiser.
TRAINED := $(if $(LTO),$(filter-out protocol/commit/% protocol/recipes/%,$(PROTOCOL)) $(sort $(wildcard checker/*.c \
	$(patsubst %,checker/%/*.c,clients servers explore/store explore/space explore/search) $(patsubst %,sim/%/*.c,time world record clients referee))))
UNTRAINED := $(filter-out $(TRAINED),$(PROTOCOL) $(SIM) $(CHECKER))
PRODUCT := $(call objects,$(TRAINED:%=trained/%) $(UNTRAINED))

.DEFAULT_GOAL := all
.PHONY: all help clean FORCE
all: build/zksim

help:
	@awk '/^#: /{print substr($$0, 4)}' $(firstword $(MAKEFILE_LIST))

#: make               build build/zksim
#: make demo          set up, build, and show a run, a caught flaw, a query and a figure
#: make test          set up, build, and run every quick test
#: make check-slow    the tests that take minutes: sanitizers, flaws, many seeds, fuzzing, determinism
#: make check-install the package in a bare Debian, and a clone: each installed, and tried from another folder
#: make check-report  the pages of some failures, opened and used in Chromium
#: make kazoo         kazoo's own tests against zksim serve
#: make apache        beside Apache ZooKeeper: the same disks, the same answers
#: make determinism   the golden digests with gcc and clang, -O0 and -O2, with and without sanitizers
#: make golden        rewrite golden digests and data files: then read the diff
#: make histories     judge what others recorded, beside the verdicts and times of HISTORIES=DIR/expected.tsv
#: make mutants       makes small mistakes in protocol/, and counts how many zksim finds (SEED=1 COUNT=230)
#: make coverage      which share of protocol/ chaos, the scenarios and the explorations reach
#: make bench         how fast it is
#: make bench-beside  events, seeds and explorations in turns with libraft, with BEFORE=PROGRAM and with PAN=VERIFIER
#: make bench-store    how fast the explorer's store is
#: make bench-judge    how fast others' histories are judged
#: make flaws-seen     which known mistakes clients can see: the table of checker/judge/flaws.md
#: make bench-apache   throughput and latency beside Apache ZooKeeper
#: make bench-record   what `zksim record` costs
#: make purity        protocol/ uses no clock, I/O, heap, thread, global or floating-point number
#: make lint          who may include whom, names in headers, format, clang-tidy, cppcheck
#: make setup         install missing Debian packages (asks nothing; needs root or sudo)
#: make install       into $(DESTDIR)$(PREFIX), /usr/local by default
#: make package       the same files as a Debian package, in build/package/
#: make clean         remove build/
#:
#: MODE=debug or MODE=asan builds into build/MODE instead; CC=clang into build/MODE-clang.

# The program of the last mode that was made.
build/zksim: $(B)/zksim FORCE
	@ln -sfn $(B:build/%=%)/zksim $@

build/version: FORCE
	@mkdir -p $(@D)
	@echo '$(VERSION)' | cmp -s - $@ || echo '$(VERSION)' > $@

# What pages carry with them (sim/cmd/page/): _binary_page_js_start and the like.
PAGE_SCRIPTS := plots/page_data.js plots/page_diagram.js plots/page_beliefs.js plots/page.js
PAGE_PARTS := $(B)/page.js.o $(B)/page.css.o
$(B)/page.js: $(PAGE_SCRIPTS)
$(B)/page.css: plots/page.css
$(B)/page.js $(B)/page.css:
	@mkdir -p $(@D)
	cat $^ > $@
$(PAGE_PARTS): %.o: %
	cd $(B) && ld -r -b binary -z noexecstack $(notdir $<) -o $(notdir $@)

$(B)/zksim: $(call objects,$(COMMANDS)) $(PAGE_PARTS) $(PRODUCT)
	$(CC) $(OPTIMISE) $(LINK) $(ACROSS_FILES) $^ -o $@ $(HOST_LDLIBS)

# The tests check each node after each step in every build: with a node.o of their own, which comes before the library's.
$(B)/checked/node.o: protocol/node.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -DZKSIM_CHECK_STEPS -c $< -o $@

$(B)/run-tests: $(call objects,$(TESTS)) $(B)/checked/node.o $(LIBRARIES)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS) -lcunit

$(B)/load: $(B)/tests/bench/load.o
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@

$(B)/bench-libraft: $(B)/tests/bench/libraft.o
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ -lraft

$(B)/mt_client: $(B)/tests/apache/mt_client.o
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ -lzookeeper_mt -lpthread

$(B)/bench-store: $(B)/tests/bench/explore_store.o $(B)/libchecker.a $(B)/libprotocol.a
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@

$(B)/bench-judge: $(B)/tests/bench/judge.o $(B)/tests/foreign_clients.o $(LIBRARIES)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

$(B)/flaws-seen: $(B)/tests/bench/flaws_seen.o $(LIBRARIES)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

# What is linked into a compiled protocol of one's own (zksim.h): with the options that compile.c uses.
$(B)/sim/guest/inside/inside.o: sim/guest/inside/inside.c $(wildcard sim/guest/inside/*.h)
	@mkdir -p $(@D)
	$(CC) -std=gnu11 -O2 -g -fPIC -fno-builtin -fno-lto -w -U_FORTIFY_SOURCE -c $< -o $@
$(B)/libzksim.a: $(B)/sim/guest/inside/inside.o

$(B)/libprotocol.a: $(call objects,$(PROTOCOL))
$(B)/libsim.a: $(call objects,$(SIM))
$(B)/libchecker.a: $(call objects,$(CHECKER))
$(B)/lib%.a:
	@rm -f $@
	$(AR) rcs $@ $^

$(B)/%.o: %.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c $< -o $@

# ---- a trained build: a first program counts which branches a few runs take, and gcc lays the real one out by these counts -------------
# The counts change no result, only the speed.  They are made once: a function that is changed afterwards does without, until `make clean`.
BY_COUNTS := -fbranch-probabilities -fprofile-correction -fprofile-partial-training -Wno-missing-profile -Wno-coverage-mismatch
$(foreach folder,sim checker,$(B)/counting/$(folder)/%.o $(B)/trained/$(folder)/%.o): private CFLAGS += -D_DEFAULT_SOURCE $(HOST_CFLAGS)

$(B)/counting/%.o: %.c
	@mkdir -p $(@D) $(B)/trained/$(*D)
	$(CC) $(filter-out -g,$(CFLAGS)) $(TUNING) -fprofile-arcs -dumpbase $(B)/trained/$* -c $< -o $@

$(B)/counting/zksim: $(call objects,$(TRAINED:%=counting/%) $(UNTRAINED) $(COMMANDS)) $(PAGE_PARTS)
	$(CC) $(LINK) -fprofile-arcs $^ -o $@ $(HOST_LDLIBS)

$(B)/counts: $(if $(wildcard $(B)/counts),,$(B)/counting/zksim)
	@sim/cmd/package/train.sh $(B)/counting/zksim > $@.log 2>&1
	@touch $@

$(B)/trained/%.o: %.c | $(B)/counts
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) $(ACROSS_FILES) $(BY_COUNTS) -c $< -o $@

# Fuzz targets: libFuzzer, its own main; `build/fuzz/fuzz_wire -max_total_time=60` fuzzes for a minute.
FUZZ_CFLAGS := -std=c11 -O1 -g -DZKSIM_CHECK_STEPS -D_DEFAULT_SOURCE -fno-sanitize-recover=all
FUZZ_OBJECTS := build/fuzz/objects
fuzz_objects = $(patsubst %.c,$(FUZZ_OBJECTS)/%.o,$(1))
FUZZED_READERS := $(shell find checker/judge sim/words -name "*.c") $(wildcard checker/history*.c protocol/base/*.c) checker/pending.c $(wildcard checker/spec*.c) protocol/wire/op.c

$(FUZZ_OBJECTS)/%.o: %.c
	@mkdir -p $(@D)
	clang $(FUZZ_CFLAGS) -fsanitize=fuzzer-no-link,address,undefined -I. -MMD -MP $(HOST_CFLAGS) -c $< -o $@

build/fuzz/fuzz_foreign: $(call fuzz_objects,$(FUZZED_READERS))
build/fuzz/fuzz_text: $(call fuzz_objects,$(wildcard sim/words/*.c) protocol/base/random.c)
build/fuzz/fuzz_jaas: $(call fuzz_objects,sim/live/live_jaas.c protocol/pipeline/scheme.c protocol/pipeline/subject.c protocol/base/number.c protocol/base/random.c $(wildcard sim/words/*.c protocol/wire/jute.c))
build/fuzz/fuzz_subject: $(call fuzz_objects,protocol/pipeline/subject.c)
build/fuzz/fuzz_wire: $(call fuzz_objects,$(PROTOCOL))
build/fuzz/fuzz_scenario build/fuzz/fuzz_schedule build/fuzz/fuzz_server build/fuzz/fuzz_live_tap: $(call fuzz_objects,$(SIM) $(PROTOCOL))
build/fuzz/fuzz_live_cutter: $(call fuzz_objects,sim/live/live_cutter.c sim/live/live_greeting.c $(PROTOCOL))
build/fuzz/fuzz_%: $(FUZZ_OBJECTS)/tests/fuzz/fuzz_%.o
	clang -fsanitize=fuzzer,address,undefined $^ -o $@ $(HOST_LDLIBS)

# ---- purity: protocol/ knows no clock, I/O, heap, thread, global or floating-point number -------------------------
# Built once more without floating-point registers and without position-independence (so that const tables of pointers are read-only
# data), then asked for its symbols.
PURE_SYMBOLS := memcpy memmove memset memcmp memchr strlen strcmp strncmp ensure_failed
PURE_CFLAGS := -std=c11 -O2 -mgeneral-regs-only -fno-pie -fno-stack-protector -U_FORTIFY_SOURCE -I. -MMD -MP
PURE_OBJECTS := $(PROTOCOL:%.c=build/purity/%.o)

.PHONY: purity
purity: $(PURE_OBJECTS)
	@nm -A -P $^ | awk -v allowed='$(PURE_SYMBOLS)' ' \
	    BEGIN { n = split(allowed, names); for (i = 1; i <= n; i++) known[names[i]] = 1 } \
	    $$3 ~ /^[TRWV]$$/ { known[$$2] = 1 } \
	    $$3 == "U" { uses[$$1 " uses " $$2] = $$2 } \
	    $$3 ~ /^[DdBbCGgSs]$$/ { print $$1 " holds the variable " $$2 } \
	    END { for (use in uses) if (!(uses[use] in known)) print use }' > build/purity/offenders
	@test ! -s build/purity/offenders || { sort build/purity/offenders >&2; exit 1; }
	@echo "purity: $(words $(PURE_OBJECTS)) files of protocol/ use nothing but $(PURE_SYMBOLS)"

build/purity/%.o: %.c
	@mkdir -p $(@D)
	gcc $(PURE_CFLAGS) -c $< -o $@

# ---- set-up --------------------------------------------------------------------------------------------------------
SUDO := $(if $(filter 0,$(shell id -u)),,sudo)

# $(call install,PACKAGES): those of them that are missing; elsewhere than on Debian their names are all there is to say
define install
	@command -v dpkg-query > /dev/null || { echo "not a Debian: these packages, or what is like them, are needed: $(1)"; exit 0; }; \
	missing=; for package in $(1); do \
	    dpkg-query -W -f '$${Status}' $$package 2>/dev/null | grep -q 'ok installed' || missing="$$missing $$package"; \
	done; \
	if [ -n "$$missing" ]; then \
	    echo "installing:$$missing"; \
	    export DEBIAN_FRONTEND=noninteractive; \
	    $(SUDO) apt-get update -qq && \
	    $(SUDO) apt-get install -y -qq --no-install-recommends $$missing > build/setup.log 2>&1 || \
	    { tail -5 build/setup.log >&2; exit 1; }; \
	fi
endef

.PHONY: setup setup-lint setup-slow setup-browser setup-package setup-apache setup-libraft
setup:
	@mkdir -p build
	$(call install,$(PACKAGES))
setup-lint: setup setup-libraft
	$(call install,$(LINT_PACKAGES))
setup-slow: setup
	$(call install,$(SLOW_PACKAGES))
setup-browser: setup
	$(call install,$(BROWSER_PACKAGES))
setup-package: setup
	$(call install,$(PACKAGE_PACKAGES))
setup-apache: setup
	$(call install,$(APACHE_PACKAGES))
setup-libraft: setup
	$(call install,$(LIBRAFT_PACKAGES))

# ---- to show and to prove ------------------------------------------------------------------------------------------
# Recursive, because flags are asked from pkg-config, which set-up installs.
JOBS := -j$(shell nproc 2>/dev/null || echo 1)

.PHONY: demo test golden check-slow check-install determinism sanitized fuzz apache kazoo bench bench-store bench-apache lint format install install-files package
demo: setup
	@$(MAKE) -s --no-print-directory $(JOBS) all
	@build/zksim demo build/demo

test: setup-libraft
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/run-tests purity
	@tests/protocol.sh build/zksim
	@rm -rf build/installed && $(MAKE) -s --no-print-directory install DESTDIR=build/installed PREFIX=/usr
	@$(MAKE) -s --no-print-directory $(JOBS) -Otarget $(TRIES:%=try-%)
	@cat build/run-tests.log

# Side by side, the longest first.  CUnit's summary is shown at the end.
TRIES := run-tests explore_flaws readme classics.sh digests.sh serve.py authentication.py quorum.py explore.sh compat/check.sh sweeps.sh cli.sh record.py \
    pairs.py verdicts.sh settled.sh guests.sh libraft.sh foreign.sh labs.sh page.py debug.py figures.py ci.py throughput.sh files.sh loaded.sh memory.sh names.sh \
    installed.sh completion.sh version.sh
.PHONY: $(TRIES:%=try-%)
$(filter %.sh %.py,$(TRIES:%=try-%)): try-%:
	@env -u MAKEFLAGS -u MAKELEVEL tests/$* $(if $(filter installed.sh completion.sh,$*),build/installed/usr,build/zksim)
try-run-tests:
	@$(B)/run-tests > build/run-tests.log 2>&1 || { cat build/run-tests.log; exit 1; }
try-explore_flaws:
	@tests/explore_flaws.sh build/zksim short > build/explore-flaws.log
try-readme:
	@tests/readme.sh

golden: setup
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/run-tests
	@ZKSIM_REWRITE=1 $(B)/run-tests > build/golden.log || true
	@tests/digests.sh build/zksim rewrite
	@tests/readme.sh --rewrite
	@git diff --stat

determinism: setup-slow
	@for variant in "MODE=release CC=gcc" "MODE=debug CC=gcc" "MODE=release CC=clang" "MODE=debug CC=clang" "MODE=asan CC=gcc"; do \
	    echo "== $$variant"; \
	    $(MAKE) -s --no-print-directory $(JOBS) $$variant all && tests/digests.sh build/zksim || exit 1; \
	done; $(MAKE) -s --no-print-directory all

sanitized: setup-slow
	@$(MAKE) -s --no-print-directory $(JOBS) MODE=asan all build/asan/run-tests
	@tests/cli.sh build/asan/zksim
	@tests/sweeps.sh build/asan/zksim
	@tests/serve.py build/asan/zksim
	@tests/record.py build/asan/zksim
	@build/asan/run-tests
	@build/asan/zksim sweep scenarios/chaos*.scn --seeds 1..20 $(JOBS)
	@$(MAKE) -s --no-print-directory all

FUZZ_SECONDS ?= 30
FUZZERS := $(notdir $(basename $(wildcard tests/fuzz/*.c)))
fuzz: setup-slow $(FUZZERS:%=build/fuzz/%)
	@for target in $(FUZZERS); do \
	    echo "== $$target, $(FUZZ_SECONDS) s"; mkdir -p build/fuzz/corpus-$$target; \
	    build/fuzz/$$target -max_total_time=$(FUZZ_SECONDS) -artifact_prefix=build/fuzz/ build/fuzz/corpus-$$target \
	        > build/fuzz/$$target.log 2>&1 || { tail -20 build/fuzz/$$target.log; exit 1; }; \
	done

# Beside Apache ZooKeeper, on loopback.
apache: setup-apache
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/mt_client
	@tests/apache/disks.py build/zksim
	@tests/apache/zkcli.py build/zksim
	@tests/apache/sasl.py build/zksim
	@tests/apache/x509.py build/zksim
	@/usr/bin/python3 tests/apache/reconfig.py build/zksim
	@/usr/bin/python3 tests/apache/reconfig_disks.py build/zksim
	@tests/apache/mt_client.py build/zksim $(B)/mt_client
	@tests/apache/curator.py build/zksim
	@tests/apache/record.py build/zksim
	@tests/apache/quorum.py build/zksim
	@tests/apache/forgets.py build/zksim
	@tests/apache/interrupted_trunc.py build/zksim
	@tests/apache/log_gap.py build/zksim
	@tests/apache/half_record.py build/zksim
	@tests/apache/orphans.py build/zksim
	@tests/apache/flipped_bit.py
	@tests/apache/late_write.py
	@tests/apache/old_state.py
	@tests/apache/differential.py --zksim build/zksim --minimise

# The helper for users' own tests, with kazoo and pytest; then kazoo's own tests, unmodified, against `zksim serve`.
# Left out: TestReadOnlyMode resumes a session at a server without a quorum, which fails on Apache ZooKeeper 3.8 too.
# Once in a while a busy machine needs it again: test_lock_many_threads waits for ever if one of its threads is through before another one has seen
# that all had come (its SleepBarrier); then the time is up.
KAZOO_LEFT_OUT := TestReadOnlyMode
KAZOO_TESTS := client watchers lock barrier queue counter party partitioner election lease cache connection
kazoo: setup-apache
	@$(MAKE) -s --no-print-directory $(JOBS) all
	@PYTHONPATH=sim/live ZKSIM=$(CURDIR)/build/zksim /usr/bin/python3 -m pytest -q -p no:cacheprovider tests/kazoo/test_zksim.py
	@PYTHONPATH=tests/kazoo ZKSIM=build/zksim ZKSIM_REPORT=build/kazoo-verdicts.txt timeout 600 /usr/bin/python3 -m pytest -q \
	    -p zksim_kazoo -p no:cacheprovider -k 'not ($(KAZOO_LEFT_OUT))' --pyargs $(KAZOO_TESTS:%=kazoo.tests.test_%) > build/kazoo.log 2>&1 || \
	    { tail -40 build/kazoo.log; exit 1; }
	@grep -E '[0-9]+ passed' build/kazoo.log

check-slow: sanitized determinism fuzz apache kazoo check-report check-install
	@tests/flaws.sh build/zksim
	@tests/classics.sh build/zksim slow
	@tests/explore_flaws.sh build/zksim
	@tests/explore_whole.sh build/zksim
	@tests/pairs.py build/zksim slow
	@ZKSIM_SLOW=1 $(B)/run-tests explore explore-lockstep
	@tests/labs.sh build/zksim 200
	@build/zksim sweep scenarios/ --seeds 1..20 --strict $(JOBS)
	@build/zksim sweep scenarios/chaos.scn --seeds 1..1000 $(JOBS)

.PHONY: check-report
check-report: setup-browser
	@$(MAKE) -s --no-print-directory $(JOBS) all
	@tests/browser.py build/zksim build/pages

check-install: package
	@tests/package.sh build/package/*.deb
	@tests/clone.sh

bench: setup
	@$(MAKE) -s --no-print-directory $(JOBS) all
	@build/zksim bench

.PHONY: bench-beside
bench-beside: setup-libraft
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/bench-libraft
	@tests/bench/beside.py $(B)/bench-libraft $(if $(PAN),--spin $(PAN)) build/zksim $(BEFORE)

.PHONY: flaws-seen
flaws-seen: setup
	@$(MAKE) -s --no-print-directory $(JOBS) $(B)/flaws-seen
	@$(B)/flaws-seen

.PHONY: bench-judge
bench-judge: setup
	@$(MAKE) -s --no-print-directory $(JOBS) $(B)/bench-judge
	@$(B)/bench-judge

HISTORIES ?= tests/data/foreign
.PHONY: histories
histories: setup
	@$(MAKE) -s --no-print-directory $(JOBS) all
	@tests/histories.py build/zksim "$(HISTORIES)"

bench-apache: setup-apache
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/load
	@tests/bench/apache.py build/zksim $(B)/load

.PHONY: bench-record
bench-record: setup-apache
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/load
	@tests/bench/record.py build/zksim $(B)/load

.PHONY: bench-growth
bench-growth: setup
	@$(MAKE) -s --no-print-directory $(JOBS) all
	@tests/bench/growth.py build/zksim

.PHONY: mutants
SEED ?= 1
COUNT ?= 230
mutants: setup
	@tests/mutants.py --seed $(SEED) --count $(COUNT) $(JOBS)

.PHONY: coverage
coverage: setup
	@tests/coverage.py $(JOBS)

bench-store: setup
	@$(MAKE) -s --no-print-directory $(JOBS) $(B)/bench-store
	@$(B)/bench-store

C_FILES = $(shell find protocol sim checker tests -name '*.[ch]' -not -path 'tests/data/*' | sort)
format: setup-lint
	@clang-format -i $(C_FILES)

# tests/apache needs the headers of Apache's client, and is left to the compiler.
# What cppcheck does not understand: macros of uthash, queue.h and GLib, ensure(!"text"), pointers inside structs given by value.
CPPCHECK_MISTAKEN := uninitvar ctuuninitvar incorrectStringBooleanError syntaxError unknownMacro returnDanglingLifetime \
	nullPointerArithmetic
lint: setup-lint
	@tests/rooms.sh
	@tests/links.sh
	@tests/header_names.sh
	@tsc --checkJs --noEmit --strict --target es2021 --lib es2021,dom,dom.iterable plots/*.js
	@clang-format --dry-run -Werror $(C_FILES)
	@MYPYPATH=sim/live mypy --no-error-summary --cache-dir=build/mypy --strict --ignore-missing-imports sim/live/zksim.py
	@MYPYPATH=sim/live mypy --no-error-summary --cache-dir=build/mypy --strict --ignore-missing-imports --allow-untyped-decorators tests/kazoo/test_zksim.py
	@cppcheck --quiet --std=c11 --enable=warning,portability --error-exitcode=1 -I. '-DG_DEFINE_QUARK(a,b)=' \
	    $(CPPCHECK_MISTAKEN:%=--suppress=%) protocol sim checker tests
	@printf '%s\n' $(filter-out tests/apache/%,$(filter %.c,$(C_FILES))) | xargs -P $(shell nproc) -n 8 sh -c \
	    'clang-tidy --quiet "$$@" -- -std=c11 -I. -D_DEFAULT_SOURCE "-DZKSIM_VERSION=\"\"" $(HOST_CFLAGS) 2> /dev/null' lint

# ---- to install, and to pack what is installed ---------------------------------------------------------------------
# Where zsh looks, below PREFIX; Debian has another folder for packages.
ZSH_COMPLETIONS ?= share/zsh/site-functions
SHARED := $(DESTDIR)$(PREFIX)/share

build/man/zksim.1: $(B)/zksim sim/cmd/package/man.sh
	@sim/cmd/package/man.sh $< $(@D)

# By sudo only where this user may not write.
install: setup
	@$(MAKE) -s --no-print-directory $(JOBS) all $(B)/libzksim.a build/man/zksim.1
	@there='$(DESTDIR)$(PREFIX)'; while [ ! -e "$$there" ]; do there=$$(dirname "$$there"); done; \
	$$([ -w "$$there" ] || echo $(SUDO)) $(MAKE) -s --no-print-directory install-files DESTDIR='$(DESTDIR)' PREFIX='$(PREFIX)' \
	    ZSH_COMPLETIONS='$(ZSH_COMPLETIONS)' MODE=$(MODE) CC=$(CC)
	@echo "installed: $(DESTDIR)$(PREFIX)/bin/zksim"

install-files:
	@install -D $(B)/zksim $(DESTDIR)$(PREFIX)/bin/zksim
	@install -D -m 644 -t $(SHARED)/zksim/plots plots/*.gp
	@install -D -m 644 -t $(SHARED)/zksim/python sim/live/zksim.py
	@install -D -m 644 sim/guest/inside/zksim.h $(DESTDIR)$(PREFIX)/include/zksim.h
	@install -D -m 644 $(B)/libzksim.a $(DESTDIR)$(PREFIX)/lib/libzksim.a
	@mkdir -p $(SHARED)/pkgconfig
	@printf '%s\n' 'prefix=$(PREFIX)' 'Name: zksim' 'Description: Protocols of your own, simulated' 'Version: $(VERSION)' 'Cflags: -I$${prefix}/include' \
	    'Libs: -L$${prefix}/lib -lzksim -Wl,-Bsymbolic,-z,now' > $(SHARED)/pkgconfig/zksim.pc
	@cd scenarios && find . -name '*.scn' -o -name '*.md' -o -name '*.[ch]' -o -name 'lab.ini' -o -name '*.patch' | xargs -I {} install -D -m 644 {} $(abspath $(SHARED))/zksim/scenarios/{}
	@install -D -t $(SHARED)/zksim/scenarios scenarios/demo.sh
	@install -D -m 644 -t $(SHARED)/man/man1 build/man/*.1
	@install -D -m 644 sim/cmd/package/completion.bash $(SHARED)/bash-completion/completions/zksim
	@install -D -m 644 sim/cmd/package/completion.zsh $(DESTDIR)$(PREFIX)/$(ZSH_COMPLETIONS)/_zksim

# build/package/zksim_VERSION_ARCHITECTURE.deb
PACKAGED := build/package/zksim
package: setup-package
	@rm -rf build/package && mkdir -p $(PACKAGED)
	@cp -r sim/cmd/package/debian $(PACKAGED)
	@version=sim/cmd/package/version.sh; printf 'zksim (%s) unstable; urgency=medium\n\n  * %s\n\n -- %s  %s\n' \
	    "$$($$version number)" "Version $$($$version)." "$$(sed -n 's/^Maintainer: //p' $(PACKAGED)/debian/control)" "$$($$version date)" \
	    > $(PACKAGED)/debian/changelog
	@cd $(PACKAGED) && env -u MAKEFLAGS -u MAKELEVEL dpkg-buildpackage -b -us -uc > ../log 2>&1 || { tail -20 ../log >&2; exit 1; }
	@lintian --allow-root --fail-on error,warning build/package/*.deb
	@ls build/package/*.deb

-include $(shell find build -name '*.d' 2>/dev/null)

clean:
	rm -rf build
