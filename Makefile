# zksim: `make demo` shows it, `make test` proves it, `make help` lists the rest.

# ---- what this machine must have: Debian packages, named here and nowhere else -------------------------------
# DEBIAN,FEDORA,ARCH,OPENSUSE,PROOF: a package's names, and the library (.pc), header (.h) or command that shows it is there.
BUILD_PACKAGES := gcc,gcc,gcc,gcc,cc libc6-dev,glibc-devel,glibc,glibc-devel,stdio.h \
    pkgconf,pkgconf-pkg-config,pkgconf,pkgconf-pkg-config,pkg-config \
    libglib2.0-dev,glib2-devel,glib2,glib2-devel,gio-unix-2.0.pc \
    libgnutls28-dev,gnutls-devel,gnutls,libgnutls-devel,gnutls.pc \
    libgsasl-dev,libgsasl-devel,gsasl,libgsasl-devel,libgsasl.pc \
    libsqlite3-dev,sqlite-devel,sqlite,sqlite3-devel,sqlite3.pc \
    libdw-dev,elfutils-devel,libelf,libdw-devel,libdw.pc \
    libarchive-dev,libarchive-devel,libarchive,libarchive-devel,archive.h \
    uthash-dev,uthash-devel,uthash,uthash-devel,uthash.h
PLOT_PACKAGES := gnuplot-nox,gnuplot,gnuplot,gnuplot,gnuplot sqlite3,sqlite,sqlite,sqlite3,sqlite3
# manual pages
INSTALL_PACKAGES := help2man,help2man,help2man,help2man,help2man
# `make guard` keeps the objects of both versions there
GUARD_PACKAGES := ccache,ccache,ccache,ccache,ccache
TEST_PACKAGES := libcunit1-dev,CUnit-devel,cunit,cunit-devel,CUnit/CUnit.h python3 python3-yaml openssl clang parallel gdb procps patch bubblewrap,bubblewrap,bubblewrap,bubblewrap,bwrap
LINT_PACKAGES := clang-format clang-tidy cppcheck mypy flake8 shellcheck eslint node-typescript
# libFuzzer and the sanitizers of clang (those of gcc come with gcc); a bare Debian
SLOW_PACKAGES := libclang-rt-dev debootstrap
JAVA_PACKAGES := default-jdk-headless,java-devel,jdk-openjdk,java-devel,javac
# protocols in C++, Rust and Java; any rustc or javac on the PATH will do
LANGUAGE_PACKAGES := g++ rustc,rust,rust,rust,rustc $(JAVA_PACKAGES)
ARM64_PACKAGES := gcc-aarch64-linux-gnu g++-aarch64-linux-gnu libc6-dev-arm64-cross
# Debian starts an sshd when this is installed; the test starts its own, on loopback.
CLUSTER_PACKAGES := openssh-server openssh-client munge slurmctld slurmd slurm-client
# the page of a failure, in a browser
BROWSER_PACKAGES := chromium chromium-driver
# somebody else's library, which runs inside a node
LIBRAFT_PACKAGES := libraft-dev
# what Debian's packages are made with, checked with and tried in
PACKAGE_PACKAGES := debhelper lintian zsh
# the real ZooKeeper and a client of it, to compare with
APACHE_PACKAGES := zookeeper python3-kazoo python3-pytest libzookeeper-mt-dev libcurator-recipes-java $(JAVA_PACKAGES)

# ---- how to build --------------------------------------------------------------------------------------------
# MODE: release (default), debug, asan (address and undefined-behaviour sanitizers), coverage (counts lines), fuzz (libFuzzer)
MODE ?= release
CC := $(if $(filter fuzz,$(MODE)),clang,gcc)
PKG_CONFIG ?= pkg-config
DESTDIR ?=
PREFIX ?= /usr/local

OPTIMISE_release := -O2 -g
# ZKSIM_CHECK_STEPS: each node's state is checked after each of its steps (protocol/node_internal.h)
OPTIMISE_debug := -O0 -g -DZKSIM_CHECK_STEPS
OPTIMISE_asan := -O1 -g -DZKSIM_CHECK_STEPS -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer
OPTIMISE_coverage := -O0 -g --coverage
OPTIMISE_fuzz := $(OPTIMISE_asan) -gline-tables-only -fsanitize=fuzzer-no-link
# At fixed addresses: the explorer's checkpoints hold addresses of code (checker/explore/store/checkpoint.h), and calls cost less.
OPTIMISE := $(OPTIMISE_$(MODE)) -fno-pie
LINK := -no-pie $(LDFLAGS)

B := build/$(MODE)$(if $(filter gcc,$(CC))$(filter fuzz,$(MODE)),,-$(notdir $(lastword $(CC))))

# A newer compiler may warn of more, and that must not stop a user.  CI sets WERROR=1.
WARNINGS := -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wcast-qual -Wswitch-enum -Wundef -Wvla \
	-Wstrict-prototypes -Wmissing-prototypes -Wwrite-strings -Wformat=2 -Wredundant-decls $(if $(filter 1,$(WERROR)),-Werror)
ifeq ($(findstring clang,$(shell $(CC) --version 2> /dev/null)),)
WARNINGS += -Wcast-align=strict -Wlogical-op -Wduplicated-cond -Wduplicated-branches
endif

HOST_LIBRARIES := gio-2.0 gio-unix-2.0 gnutls libgsasl sqlite3 libdw
# The oldest GLib that will do.  What a later one adds is a warning, and what it deprecates is none.
GLIB_API := -DGLIB_VERSION_MIN_REQUIRED=GLIB_VERSION_2_70 -DGLIB_VERSION_MAX_ALLOWED=GLIB_VERSION_2_70
# Each is asked for once, when it is first needed: set-up may still have to install pkg-config.
HOST_CFLAGS = $(eval HOST_CFLAGS := $(GLIB_API) $$(patsubst -I%,-isystem %,$$(shell $$(PKG_CONFIG) --cflags $$(HOST_LIBRARIES))))$(HOST_CFLAGS)
HOST_LDLIBS = $(eval HOST_LDLIBS := $$(shell $$(PKG_CONFIG) --libs $$(HOST_LIBRARIES)) -lm)$(HOST_LDLIBS)

VERSION := $(shell sim/cmd/package/version.sh)

# char and floating point as on x86-64, wherever it is built.
CFLAGS = -std=c11 -fsigned-char -ffp-contract=off $(OPTIMISE) $(WARNINGS) -I. -MMD -MP $(EXTRA_CFLAGS)
$(B)/sim/%.o $(B)/checker/%.o $(B)/plots/%.o $(B)/tests/%.o: CFLAGS += -D_DEFAULT_SOURCE $(HOST_CFLAGS)
$(B)/sim/host/version.o: CFLAGS += -DZKSIM_VERSION='"$(VERSION)"'
$(B)/sim/host/version.o: build/version
# These hold other files as texts.
$(B)/sim/plugin/runtime.o: $(wildcard sim/plugin/inside/*)
$(B)/sim/cmd/new.o: scenarios/protocols/echo.c scenarios/protocols/echo.py scenarios/protocols/echo.scn
$(B)/plots/page/page_frame.o: $(wildcard plots/page/*.js plots/page/*.css)
# ccache would not notice that those files have changed.
$(addprefix $(B)/,sim/plugin/runtime.o sim/cmd/new.o plots/page/page_frame.o): export CCACHE_DISABLE := 1

PROTOCOL := $(shell find protocol -name '*.c' | sort)
SIM := $(shell find sim -name '*.c' -not -path 'sim/cmd/*' -not -path 'sim/plugin/inside/*' | sort)
CHECKER := $(shell find checker -name '*.c' | sort)
PLOTS := $(shell find plots -name '*.c' | sort)
COMMANDS := $(shell find sim/cmd -name '*.c' | sort)
TESTS := $(shell find tests -name '*.c' -not -path 'tests/data/*' -not -path 'tests/compat/*' -not -path 'tests/fuzz/*' -not -path 'tests/bench/*' -not -path 'tests/apache/*' | sort)

objects = $(1:%.c=$(B)/%.o)
LIBRARIES := $(B)/libplots.a $(B)/libchecker.a $(B)/libsim.a $(B)/libprotocol.a

.DEFAULT_GOAL := all
.PHONY: all help clean FORCE
all: build/zksim

help:
	@awk '/^#: /{print substr($$0, 4)}' $(firstword $(MAKEFILE_LIST))

#: make                 build build/zksim
#: make demo            set up, build, and show a run, a caught flaw, a query and a figure
#: make test            set up, build, and run every quick test
#: make guard           what the edits since BASE=HEAD broke and changed, within BUDGET=120 seconds; GUARD=OPTIONS of zksim guard
#: make install         the trained build into $(DESTDIR)$(PREFIX), /usr/local by default
#: make install-lecturers  after that, the labs' solutions and mistakes, which students must not see
#: make package         the same files as two Debian packages, in build/package/
#: make setup           install the Debian packages that the quick tests need (as root or with sudo)
#: make clean           remove build/
#:
#: make lint            who may include whom, links, format, and the linters of C, Python, shell and JavaScript
#: make check-long      every other deterministic check; CI runs it.  Its parts:
#:   make long-tests      the long parts of the tests, every flaw, and the library with several seeds
#:   make determinism     the golden digests with gcc and clang, -O0 and -O2, plain and trained
#:   make sanitized       the tests under the address and undefined-behaviour sanitizers
#:   make fuzz            each fuzz target for FUZZ_RUNS runs from FUZZ_SEED, or for FUZZ_SECONDS
#:   make check-container the steps of .devcontainer/ in a bare Debian 13, then the golden digests and a lab
#: make check-slow      what CI leaves out, because it takes too long or depends on real time or on other programs:
#:   make apache          beside Apache ZooKeeper 3.8.0, 3.9.3 and the newest, or only APACHE_RELEASE: the same disks, the same answers
#:   make kazoo           kazoo's own tests against zksim serve
#:   make check-guard     make guard on four changes: same, slower, broken and leaner
#:   make check-report    the pages of some failures, opened and used in Chromium
#:   make check-clusters  the recipes for GNU parallel and Slurm, on loopback (installs an sshd, which Debian starts)
#:   make check-install   the package in a bare Debian, and a clone: each installed, and tried from another folder
#:   make check-arm64     cross-built and run under qemu, with 48 and 39 address bits
#:   make many-seeds      every flaw with 200 seeds, the library with 20, and the parts of tests that need ZKSIM_SLOW=2
#:   make unflawed-seeds  part of that: the library's scenarios without a flaw, with 100 more seeds (UNFLAWED_SEEDS=21..120)
#: make check-warnings  compile everything with each of COMPILERS, fortified, with warnings as errors
#: make purity          protocol/ uses no clock, I/O, heap, thread, global or floating-point number
#: make golden          rewrite golden digests and data files: then read the diff
#: make histories       judge what others recorded, beside the verdicts and times of HISTORIES=DIR/expected.tsv
#: make mutants         make small mistakes in protocol/, and count how many zksim finds (SEED=1 COUNT=230)
#: make coverage        which share of protocol/ chaos, the scenarios and the explorations reach
#: make flaws-seen      which known mistakes clients can see
#:
#: make bench           how fast it is
#: make bench-beside    events, seeds and explorations in turns with libraft, with BEFORE=PROGRAM and with PAN=VERIFIER
#: make bench-growth    how time and memory grow with the size of a run
#: make bench-cores     what an exploration gets from a second core
#: make bench-store     how fast the explorer's store is
#: make bench-judge     how fast others' histories are judged; PORCUPINE=DIR adds the files of Porcupine's test_data
#: make bench-apache    throughput and latency beside Apache ZooKeeper
#: make bench-class     how long a class of 60 takes in each form of export; CLASS='--busy 2' repeats it on a busy machine
#: make bench-record    what `zksim record` costs
#:
#: MODE=debug or MODE=asan builds into build/MODE instead; CC=clang into build/MODE-clang.  WERROR=1 makes warnings errors.

# The program of the last mode that was made.
build/zksim: $(B)/zksim FORCE
	@ln -sfn $(B:build/%=%)/zksim $@

build/version: FORCE
	@mkdir -p $(@D)
	@echo '$(VERSION)' | cmp -s - $@ || echo '$(VERSION)' > $@

$(B)/zksim: $(call objects,$(COMMANDS) $(PLOTS) $(PROTOCOL) $(SIM) $(CHECKER))
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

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

$(B)/conformance_player: $(B)/tests/apache/conformance_player.o $(B)/libsim.a $(B)/libprotocol.a
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

$(B)/bench-store: $(B)/tests/bench/explore_store.o $(B)/libchecker.a $(B)/libprotocol.a
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@

$(B)/bench-judge: $(B)/tests/bench/judge.o $(addprefix $(B)/tests/support/,foreign_clients.o foreign_objects.o transaction_clients.o) $(LIBRARIES)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

$(B)/flaws-seen: $(B)/tests/bench/flaws_seen.o $(LIBRARIES)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

# What is linked into a compiled protocol of one's own (zksim.h): with the options that compile.c uses.
$(B)/sim/plugin/inside/inside.o: sim/plugin/inside/inside.c $(wildcard sim/plugin/inside/*)
	@mkdir -p $(@D)
	$(CC) -std=gnu11 -O2 -g -fPIC -fno-builtin -fno-lto -w -U_FORTIFY_SOURCE -c $< -o $@
$(B)/libzksim.a: $(B)/sim/plugin/inside/inside.o | $(B)/empty/libstdc++.a
# zksim.pc.in says why.
$(B)/empty/libstdc++.a:
	@mkdir -p $(@D)
	$(AR) rcs $@

$(B)/libprotocol.a: $(call objects,$(PROTOCOL))
$(B)/libsim.a: $(call objects,$(SIM))
$(B)/libchecker.a: $(call objects,$(CHECKER))
$(B)/libplots.a: $(call objects,$(PLOTS))
$(B)/lib%.a:
	@rm -f $@
	$(AR) rcs $@ $^

$(B)/%.o: %.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c $< -o $@

$(B)/fuzz_%: $(B)/tests/fuzz/fuzz_%.o $(LIBRARIES)
	$(CC) $(OPTIMISE) -fsanitize=fuzzer $(LINK) $^ -o $@ $(HOST_LDLIBS)
.PRECIOUS: $(B)/%.o
ifneq ($(MODE),fuzz)
build/fuzz/fuzz_%: FORCE
	@$(SUBMAKE) MODE=fuzz $@
endif

# ---- the trained build, for install, package and the benchmarks ----------------------------------------------------
# A first program counts which branches a few runs take.  gcc then optimises what runs for every event by these counts, and across files.
# That changes no result.  The counts are made once: a changed function is built without them until `make clean`.
# `make install LTO=` takes the plain build instead, as other compilers and modes do.
ifeq ($(MODE)-$(CC),release-gcc)
LTO := -flto=auto
endif
T := $(B)-trained
FASTEST := $(if $(LTO),$(T),$(B))/zksim

# Vectors only make loads wait for the stores before them, and `rep stos` takes longer to start than clearing a small struct does.
SMALL_STRUCTS := vector_loop:256:noalign,libcall:-1:noalign
TUNING_x86_64 := -mmemset-strategy=$(SMALL_STRUCTS) -mmemcpy-strategy=$(SMALL_STRUCTS)
TUNING := -fno-plt -fno-tree-vectorize $(TUNING_$(firstword $(subst -, ,$(shell $(CC) -dumpmachine 2> /dev/null))))
ACROSS_FILES := $(LTO) $(TUNING) --param max-inline-insns-auto=250 --param max-inline-insns-single=400 --param inline-unit-growth=200
BY_COUNTS := -fbranch-probabilities -fprofile-correction -fprofile-partial-training -Wno-missing-profile -Wno-coverage-mismatch

TRAINED_FOLDERS := $(addprefix checker/,spec history passes passes/clients passes/servers passes/self explore/store explore/space explore/search) \
	$(addprefix sim/,time world record clients step_checks)
TRAINED := $(filter-out protocol/commit/% protocol/recipes/%,$(PROTOCOL)) $(wildcard checker/*.c) \
	$(foreach folder,$(TRAINED_FOLDERS),$(or $(sort $(wildcard $(folder)/*.c)),$(error TRAINED_FOLDERS: $(folder) has no sources)))
UNTRAINED := $(call objects,$(COMMANDS) $(PLOTS) $(filter-out $(TRAINED),$(PROTOCOL) $(SIM) $(CHECKER)))
$(foreach folder,sim checker,$(T)/counting/$(folder)/%.o $(T)/$(folder)/%.o): private CFLAGS += -D_DEFAULT_SOURCE $(HOST_CFLAGS)

$(T)/counting/%.o: %.c
	@mkdir -p $(@D) $(T)/$(*D)
	$(CC) $(filter-out -g,$(CFLAGS)) $(TUNING) -fprofile-arcs -dumpbase $(T)/$* -c $< -o $@

$(T)/counting/zksim: $(TRAINED:%.c=$(T)/counting/%.o) $(UNTRAINED)
	$(CC) $(LINK) -fprofile-arcs $^ -o $@ $(HOST_LDLIBS)

$(T)/counts: $(if $(wildcard $(T)/counts),,$(T)/counting/zksim)
	@sim/cmd/package/train.sh $(T)/counting/zksim > $@.log 2>&1
	@touch $@

$(T)/%.o: %.c | $(T)/counts
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) $(ACROSS_FILES) $(BY_COUNTS) -c $< -o $@

$(T)/zksim: $(TRAINED:%.c=$(T)/%.o) $(UNTRAINED)
	$(CC) $(OPTIMISE) $(LINK) $(ACROSS_FILES) $^ -o $@ $(HOST_LDLIBS)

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

SETUP := sim/cmd/package/setup.sh

.PHONY: setup setup-demo setup-guard setup-lint setup-slow setup-browser setup-package setup-apache setup-libraft setup-languages
setup-demo:
	@$(SETUP) $(BUILD_PACKAGES) $(PLOT_PACKAGES)
setup-guard:
	@$(SETUP) $(BUILD_PACKAGES) $(GUARD_PACKAGES)
setup:
	@$(SETUP) $(BUILD_PACKAGES) $(PLOT_PACKAGES) $(INSTALL_PACKAGES) $(TEST_PACKAGES)
setup-lint: setup-libraft
	@$(SETUP) $(LINT_PACKAGES)
setup-slow: setup-libraft
	@$(SETUP) $(SLOW_PACKAGES)
setup-browser: setup
	@$(SETUP) $(BROWSER_PACKAGES)
setup-package: setup-slow
	@$(SETUP) $(PACKAGE_PACKAGES)
setup-apache: setup
	@$(SETUP) $(APACHE_PACKAGES)
setup-languages: setup-libraft
	@$(SETUP) $(LANGUAGE_PACKAGES)
setup-libraft: setup
	@$(SETUP) $(LIBRAFT_PACKAGES)

# ---- to show and to prove ------------------------------------------------------------------------------------------
JOBS := -j$(shell nproc 2>/dev/null || echo 1)
SUBMAKE = $(MAKE) -s --no-print-directory $(JOBS)

.PHONY: demo test golden check-slow check-install determinism sanitized fuzz apache kazoo bench bench-store bench-apache lint format install install-files install-lecturers package
demo: setup-demo
	@$(SUBMAKE) all
	@build/zksim demo build/demo

.PHONY: guard check-guard
BASE := HEAD
BUDGET := 120
guard: setup-guard
	@sim/cmd/guard/make.sh '$(subst ','\'',$(BASE))' '$(BUDGET)' $(GUARD)

check-guard: setup setup-guard
	@tests/tools/changes.sh '$(BUDGET)'

# A broken protocol fails most tests, so guard first says what broke.
test: setup-libraft
	@$(SUBMAKE) all $(B)/run-tests purity
	@build/zksim guard --budget 6s --out build/failures > $(B)/guard.log || { cat $(B)/guard.log; exit 1; }
	@rm -rf build/installed && $(MAKE) -s --no-print-directory install LTO= DESTDIR=build/installed PREFIX=/usr
	@$(call try,run-tests $(SCRIPTS) $(INSTALL_SCRIPTS))
	@cat $(B)/run-tests.log

ONLY_LONG := tests/cli/flaws.sh tests/cli/explore_whole.sh
# The tests of the program as users run it.  They run side by side, so the longest stand first.
LONGEST := tests/plugins/plugins.sh tests/cli/cli.sh tests/labs/labs.sh tests/compat/check.sh tests/cli/foreign.sh tests/live/serve.py
SCRIPT_FOLDERS := cli ensembles histories labs live pages plugins python
SCRIPTS := $(LONGEST) $(filter-out $(LONGEST) $(ONLY_LONG) tests/cli/browser.py,$(sort $(wildcard $(SCRIPT_FOLDERS:%=tests/%/*.sh) $(SCRIPT_FOLDERS:%=tests/%/*.py))))
INSTALL_SCRIPTS := tests/install/installed.sh tests/install/completion.sh tests/install/manual.sh tests/install/version.sh tests/install/setup.sh tests/install/lecturers.sh
# Those that do more with ZKSIM_SLOW=1, and those that are long as a whole.
LONG_SCRIPTS = $(ONLY_LONG) $(shell grep -lE '(is_slow|IS_SLOW|by_tier)\b' $(SCRIPTS))

LONG_SUITES = $(subst _,-,$(patsubst test_%.c,%,$(notdir $(shell grep -l tier_is_slow tests/unit/*/*.c))))

# $(call try,TESTS): what a test prints is shown whole if it fails, and otherwise its last line and what it skipped.
try = $(SUBMAKE) -k -Otarget $(1:%=try-%)
PROGRAM := build/zksim
ARGUMENT_readme.sh :=
ARGUMENT_flaws.sh = $(PROGRAM) 20
ARGUMENT_installed.sh := build/installed/usr
ARGUMENT_completion.sh := build/installed/usr
ARGUMENT_manual.sh := build/installed/usr
ARGUMENT_lecturers.sh := build/installed/usr
argument = $(if $(filter undefined,$(origin ARGUMENT_$(1))),$(PROGRAM),$(ARGUMENT_$(1)))
try-tests/%: FORCE
	@log=$(B)/logs/$*.log; mkdir -p $$(dirname $$log); start=$$(date +%s); \
	env -u MAKEFLAGS -u MAKELEVEL -u MODE -u PROGRAM tests/$* $(call argument,$(*F)) \
	    > $$log 2>&1 || { cat $$log; exit 1; }; \
	sed '$$d' $$log | grep SKIPPED; echo "$*, $$(($$(date +%s) - start)) s: $$(tail -n 1 $$log)"
UNIT_LOG = $(B)/run-tests$(if $(SUITES),-long).log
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

# With the program that users install.  The library's faults happen with every seed, so a warning is a failure.
long-tests: setup-languages
	@$(SUBMAKE) all $(B)/run-tests $(FASTEST)
	@ZKSIM_SLOW=1 $(call try,run-tests $(LONG_SCRIPTS)) PROGRAM=$(FASTEST) SUITES='$(filter-out explore-lockstep,$(LONG_SUITES))'
	@$(call sweep,scenarios/ --seeds 1..4 --strict)
	@$(call sweep,scenarios/chaos.scn --seeds 1..1000)

# The seeds for which CI has no time.
many-seeds: setup-libraft
	@$(SUBMAKE) $(B)/run-tests $(FASTEST)
	@ZKSIM_SLOW=2 $(call try,run-tests tests/cli/flaws.sh $(shell grep -li is_slowest $(SCRIPTS))) PROGRAM=$(FASTEST) SUITES=explore-lockstep \
	    ARGUMENT_flaws.sh='$(FASTEST) 200'
	@$(call sweep,scenarios/ --seeds 5..20 --strict)
	@$(SUBMAKE) unflawed-seeds

# What `sweep scenarios/` runs, without the scenarios that have a flaw.
UNFLAWED = $(sort $(shell grep -rL '^flaw ' scenarios --include='*.scn' --exclude-dir=explore --exclude-dir=labs --exclude-dir=libraft --exclude-dir=java))
UNFLAWED_SEEDS ?= 21..120
unflawed-seeds: setup
	@$(SUBMAKE) $(FASTEST)
	@$(call sweep,--seeds $(UNFLAWED_SEEDS) --strict,$(UNFLAWED))

golden: setup
	@$(SUBMAKE) all $(B)/run-tests
	@tests/cli/digests.sh build/zksim rewrite
	@ZKSIM_REWRITE=1 $(B)/run-tests > build/golden.log || true
	@tests/cli/readme.sh --rewrite
	@git diff --stat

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
APACHE_TESTS := disks zkcli sasl x509 reconfig reconfig_disks mt_client curator record ci_job quorum forgets interrupted_trunc log_gap \
	half_record orphans flipped_bit late_write old_state outages split_brain differential conformance
ARGUMENT_apache-outages = $(PROGRAM) 1
ARGUMENT_apache-mt_client = $(PROGRAM) $(B)/mt_client
ARGUMENT_apache-conformance = $(B)/conformance_player
ARGUMENT_apache-differential = --zksim $(PROGRAM) --minimise
$(foreach test,flipped_bit late_write old_state,$(eval ARGUMENT_apache-$(test) :=))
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
	@PYTHONPATH=sim/live/python ZKSIM=$(CURDIR)/build/zksim /usr/bin/python3 -m pytest -q -p no:cacheprovider tests/kazoo/test_zksim.py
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
	@$(SUDO) tests/install/package.sh build/package/zksim_*.deb
	@$(SUDO) tests/install/package.sh build/package/zksim_*.deb trixie
	@tests/install/clone.sh

bench: setup
	@$(SUBMAKE) $(FASTEST)
	@$(FASTEST) bench

.PHONY: bench-beside
bench-beside: setup-libraft
	@$(SUBMAKE) $(FASTEST) $(B)/bench-libraft
	@tests/bench/beside.py $(B)/bench-libraft $(if $(PAN),--spin $(PAN)) $(FASTEST) $(BEFORE)

.PHONY: flaws-seen
flaws-seen: setup
	@$(SUBMAKE) $(B)/flaws-seen
	@$(B)/flaws-seen

.PHONY: bench-judge
bench-judge: setup
	@$(SUBMAKE) $(B)/bench-judge
	@$(B)/bench-judge tests/data/foreign/hard-key-first.edn tests/data/foreign/counter-timeouts.edn \
	    $(if $(PORCUPINE),"$(PORCUPINE)"/kv/*.txt "$(PORCUPINE)"/jepsen/*.log)

HISTORIES ?= tests/data/foreign
.PHONY: histories
histories: setup
	@$(SUBMAKE) all
	@tests/tools/histories.py build/zksim "$(HISTORIES)"

bench-apache: setup-apache
	@$(SUBMAKE) $(FASTEST) $(B)/load
	@tests/bench/apache.py $(FASTEST) $(B)/load

.PHONY: bench-record
bench-record: setup-apache
	@$(SUBMAKE) $(FASTEST) $(B)/load
	@tests/bench/record.py $(FASTEST) $(B)/load

.PHONY: bench-class
bench-class: setup
	@$(SUBMAKE) $(FASTEST)
	@tests/bench/class.py $(FASTEST) $(CLASS)

.PHONY: bench-growth
bench-growth: setup
	@$(SUBMAKE) $(FASTEST)
	@tests/bench/growth.py $(FASTEST)

.PHONY: bench-cores
bench-cores: setup
	@$(SUBMAKE) $(FASTEST)
	@tests/bench/cores.py $(FASTEST)

.PHONY: mutants
SEED ?= 1
COUNT ?= 230
mutants: setup
	@tests/tools/mutants.py --seed $(SEED) --count $(COUNT) $(JOBS)

.PHONY: coverage
coverage: setup
	@tests/tools/coverage.py $(JOBS)

bench-store: setup
	@$(SUBMAKE) $(B)/bench-store
	@$(B)/bench-store

C_FILES = $(shell find protocol sim checker plots tests -name '*.[ch]' -not -path 'tests/data/*' -not -path 'tests/compat/*' | sort)
format: setup-lint
	@clang-format -i $(C_FILES) $(SCENARIO_C)

# tests/apache needs the headers of Apache's client, and is left to the compiler.
# What cppcheck does not understand: macros of uthash, queue.h and GLib, ensure(!"text"), pointers inside structs given by value.
CPPCHECK_MISTAKEN := uninitvar ctuuninitvar incorrectStringBooleanError syntaxError unknownMacro returnDanglingLifetime \
	nullPointerArithmetic
CPPCHECK := cppcheck --quiet --std=c11 --enable=warning,portability --error-exitcode=1 $(CPPCHECK_MISTAKEN:%=--suppress=%)
# $(call tidy,FILES,OPTIONS)
tidy = printf '%s\n' $(1) | xargs -P $(shell nproc) -n 8 sh -c 'clang-tidy --quiet "$$@" -- $(2) 2> /dev/null' lint
SCENARIO_C = $(shell find scenarios -name '*.[ch]' | sort)

LINTS := lint-cppcheck lint-tidy lint-format lint-scenarios lint-scripts lint-structure
.PHONY: $(LINTS)
lint: setup-lint
	@$(SUBMAKE) -k $(LINTS)
lint-structure:
	@tests/lint/layers.sh
	@tests/lint/links.sh
	@tests/lint/header_names.sh
	@tests/lint/mutants.py
lint-format:
	@clang-format --dry-run -Werror $(C_FILES) $(SCENARIO_C)
lint-cppcheck:
	@$(CPPCHECK) -I. '-DG_DEFINE_QUARK(a,b)=' -itests/compat protocol sim checker plots tests
lint-tidy:
	@$(call tidy,$(filter-out tests/apache/%,$(filter %.c,$(C_FILES))),-std=c11 -I. -D_DEFAULT_SOURCE "-DZKSIM_VERSION=\"\"" $(HOST_CFLAGS))
# cppcheck takes `.number = ++number` in an initialiser for two changes of one variable.
lint-scenarios:
	@$(CPPCHECK) --suppress=unknownEvaluationOrder -I sim/plugin/inside scenarios
	@$(call tidy,$(filter %.c,$(SCENARIO_C)),-std=gnu11 -I sim/plugin/inside)
	@if command -v javac > /dev/null; then javac --release 17 -Xlint:all -Werror -d build/java scenarios/protocols/java/*.java; \
	else echo 'SKIPPED: the lint of the example in Java needs a JDK'; fi
# NODE_PATH: a Node.js that is not Debian's does not look where Debian keeps eslint's modules.
lint-scripts:
	@tests/lint/scripts.sh
	@mypy --no-error-summary --cache-dir=build/mypy --strict --ignore-missing-imports sim/live/python/zksim.py
	@MYPYPATH=sim/live/python mypy --no-error-summary --cache-dir=build/mypy --strict sim/plugin/python/zksim_host scenarios/protocols/*.py
	@printf '%s\n' scenarios/labs/*/python/*/*.py | MYPYPATH=sim/live/python xargs -n 1 mypy --no-error-summary --cache-dir=build/mypy --strict
	@NODE_PATH=/usr/share/nodejs eslint --format unix plots/page/*.js
	@tsc --checkJs --noEmit --strict --target es2021 --lib es2021,dom,dom.iterable plots/page/*.js

# ---- to install, and to pack what is installed ---------------------------------------------------------------------
# Where zsh looks, below PREFIX; Debian has another folder for packages.
ZSH_COMPLETIONS ?= share/zsh/site-functions
SHARED := $(DESTDIR)$(PREFIX)/share
# These folders of a lab give its solution away.
LECTURERS_FOLDERS := $(foreach folder,solution alternative variants mistakes,$(folder) python/$(folder))
LECTURERS_PATHS = $(wildcard $(LECTURERS_FOLDERS:%=scenarios/labs/*/%))
# sudo, unless this user may write where the files go.
SUDO_TO_INSTALL = there='$(DESTDIR)$(PREFIX)'; while [ ! -e "$$there" ]; do there=$$(dirname "$$there"); done; \
	sudo=$$([ -w "$$there" ] || echo $(SUDO))

build/man/zksim.1: $(FASTEST) sim/cmd/package/man.sh
	@sim/cmd/package/man.sh $< $(@D)

# sudo is called only where this user may not write, or for a package without which zksim cannot be built.
install:
	@$(SUDO_TO_INSTALL); \
	$(SETUP) $(BUILD_PACKAGES) $$([ -n "$$sudo" ] || echo --optional) $(PLOT_PACKAGES) $(INSTALL_PACKAGES) && \
	$(SUBMAKE) $(FASTEST) $(B)/libzksim.a $$(command -v help2man > /dev/null && echo build/man/zksim.1) && \
	$$sudo $(MAKE) -s --no-print-directory install-files DESTDIR='$(DESTDIR)' PREFIX='$(PREFIX)' \
	    ZSH_COMPLETIONS='$(ZSH_COMPLETIONS)' B='$(B)' FASTEST='$(FASTEST)'
	@echo "installed: $(DESTDIR)$(PREFIX)/bin/zksim"

# The manual lies beside the scenarios, as in the sources, so that the links between them hold.
install-files:
	@install -D $(FASTEST) $(DESTDIR)$(PREFIX)/bin/zksim
	@install -D -m 644 -t $(SHARED)/zksim/plots plots/*.gp
	@install -D -m 644 -t $(SHARED)/zksim/python sim/live/python/zksim.py
	@install -D -m 644 -t $(SHARED)/zksim/python/zksim_host sim/plugin/python/zksim_host/*.py
	@install -D -m 644 sim/plugin/inside/zksim.h $(DESTDIR)$(PREFIX)/include/zksim.h
	@install -D -m 644 $(B)/libzksim.a $(DESTDIR)$(PREFIX)/lib/libzksim.a
	@install -D -m 644 -t $(DESTDIR)$(PREFIX)/lib/zksim sim/plugin/inside/exports.map $(B)/empty/libstdc++.a
	@mkdir -p $(SHARED)/pkgconfig
	@sed 's|@PREFIX@|$(PREFIX)|; s|@VERSION@|$(VERSION)|' sim/plugin/zksim.pc.in > $(SHARED)/pkgconfig/zksim.pc
	@find docs scenarios -name '*.scn' -o -name '*.md' -o -name '*.[ch]' -o -name '*.py' -o -name '*.java' -o -name '*.sql' -o -name '*.ini' | \
	    grep -v $(LECTURERS_FOLDERS:%=-e '^scenarios/labs/[^/]*/%/') | xargs -I {} install -D -m 644 {} $(SHARED)/zksim/{}
	@sim/cmd/package/withdraw.sh $(SHARED)/zksim $(LECTURERS_FOLDERS)
	@mkdir -p $(SHARED)/doc/zksim && ln -sfn ../../zksim/docs $(SHARED)/doc/zksim/manual
	@install -D -t $(SHARED)/zksim/scenarios scenarios/demo.sh
	@if [ -e build/man/zksim.1 ]; then install -D -m 644 -t $(SHARED)/man/man1 build/man/*.1; \
	else echo 'the manual pages are left out: making them needs help2man' >&2; fi
	@install -D -m 644 sim/cmd/package/completion.bash $(SHARED)/bash-completion/completions/zksim
	@install -D -m 644 sim/cmd/package/completion.zsh $(DESTDIR)$(PREFIX)/$(ZSH_COMPLETIONS)/_zksim

install-lecturers:
	@$(SUDO_TO_INSTALL); find $(LECTURERS_PATHS) -type f | $$sudo xargs -I {} install -D -m 644 {} $(SHARED)/zksim/{}
	@echo "installed: the solutions and mistakes in $(SHARED)/zksim/scenarios/labs, where every user of this machine can read them"

# build/package/zksim_VERSION_ARCHITECTURE.deb and zksim-lecturers_VERSION_all.deb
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

-include $(shell find $(B) $(T) build/purity -name '*.d' 2>/dev/null)

clean:
	rm -rf build
