# The linters.  tests/tests.mk includes this file.
.PHONY: all-linters lint format

format: setup-lint
	@find protocol sim checker plots scenarios tests -name '*.[ch]' -not -path 'tests/data/*' \
	    -not -path 'tests/compat/*' -exec clang-format -i {} +

# tests/lint/linters.py has the linters.  `make lint-NAME` runs those whose names begin with NAME, on FILES or on all.
LINT = LINT_CFLAGS='$(HOST_CFLAGS)' LINT_WARNINGS='$(filter-out -Werror,$(WARNINGS))' tests/lint/lint.py \
	$(LINT_SECONDS:%=--seconds=%) $(FILES)
lint: setup-lint
	@$(LINT)
all-linters: setup-lint
	@$(LINT) --all
	@tests/lint/self_test.sh
lint-%: FORCE
	@$(LINT) --linter=$*

# ---- purity: protocol/ knows no clock, I/O, heap, thread, global or floating-point number -------------------------
# Built once more without floating-point registers and without position-independence (so that const tables of pointers are read-only
# data), then asked for its symbols.
PURE_SYMBOLS := memcpy memmove memset memcmp memchr strlen strcmp strncmp ensure_failed
PURE_CFLAGS := -std=c11 -O0 -mgeneral-regs-only -fno-pie -fno-stack-protector -U_FORTIFY_SOURCE -I. -MMD -MP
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
	$(PROGRESS)
	$(CCACHE) gcc $(PURE_CFLAGS) -c $< -o $@
