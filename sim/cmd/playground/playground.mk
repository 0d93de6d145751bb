# make playground: zksim as WebAssembly, and the one page around it (docs/course/playground.md).
P := build/playground
PLAYGROUND := sim/cmd/playground
WASM_CC := clang --target=wasm32-wasi -nostdlibinc -isystem /usr/include/wasm32-wasi
WASM_FLAGS := -D_DEFAULT_SOURCE $(addprefix -D_WASI_EMULATED_,SIGNAL PROCESS_CLOCKS GETPID) \
	-ffile-prefix-map=$(CURDIR)=.
WASM_GLIB = -isystem $(P)/sources/include -isystem $(shell $(PKG_CONFIG) --variable=includedir glib-2.0)/glib-2.0

# ---- GLib and PCRE2, from Debian's source packages ----
GLIB_PARTS := garcbox garray gbase64 gbytes gchecksum gerror ghash ghostutils glist gmarkup gmem gpattern gprintf \
	gqsort gquark gqueue grcbox grefcount gregex gshell gslist gstrfuncs gstring gstringchunk gstrvbuilder gtree \
	gunidecomp guniprop gutf8 gfileutils gsequence gstdio
PCRE2_NEWER := chkdint compile_class
PCRE2_PARTS := auto_possess chartables compile config context dfa_match error extuni find_bracket jit_compile match \
	match_data newline ord2utf pattern_info script_run string_utils study substring tables ucd valid_utf xclass \
	$(PCRE2_NEWER)
WASM_LIBRARIES := $(GLIB_PARTS:%=$(P)/glib/%.o) $(PCRE2_PARTS:%=$(P)/pcre2/%.o)
PCRE2_FLAGS := -DPCRE2_CODE_UNIT_WIDTH=8 -DPCRE2_STATIC

$(P)/sources/ready: $(PLAYGROUND)/libraries/sources.sh
	@$< $(@D) $(PLAYGROUND_SOURCES)
	@touch $(PCRE2_NEWER:%=$(@D)/pcre2/src/pcre2_%.c) $@ # an older PCRE2 gets empty ones
-include $(wildcard $(P)/glib/*.d)
$(P)/glib/%.o: $(P)/sources/ready
	@mkdir -p $(@D)
	$(PROGRESS)
	$(CCACHE) $(WASM_CC) $(WASM_FLAGS) -Os -w -D_GNU_SOURCE -DGLIB_COMPILATION -DG_DISABLE_ASSERT \
	    -DG_LOG_DOMAIN='"GLib"' $(PCRE2_FLAGS) \
	    -I$(PLAYGROUND)/libraries -I$(PLAYGROUND)/include $(addprefix -I$(P)/sources/,glib glib/glib) $(WASM_GLIB) \
	    -idirafter $(P)/sources/pcre2/src -MMD -c $(P)/sources/glib/glib/$*.c -o $@
$(P)/pcre2/%.o: $(P)/sources/ready
	@mkdir -p $(@D)
	$(PROGRESS)
	$(CCACHE) $(WASM_CC) -Os -w -DHAVE_CONFIG_H -DHAVE_MEMMOVE -DSUPPORT_UNICODE $(PCRE2_FLAGS) \
	    -c $(P)/sources/pcre2/src/pcre2_$*.c -o $@

# ---- the module ----
# platform/ stands for the machine, and has empty tables for the parts that need one (sim/base/host/part.h).
WASM_OWN := $(call sources,$(PLAYGROUND),answer_line installed_only module searches platform/*) sim/cmd/debug/what_if.c
WASM_SOURCES := $(file < $(P)/reached.txt)
wasm_objects = $(1:%.c=$(P)/%.o)

# The module also gets each source that WASM_OWN reaches.  A native link finds those, because many of the others cannot
# be compiled to WebAssembly.  Where two files define a symbol, the first one counts.
$(B)/$(PLAYGROUND)/platform/host.o: private CFLAGS += -DZKSIM_VERSION='""'
$(P)/reached.txt: $(call objects,$(WASM_OWN) $(PROTOCOL) $(SIM) $(CHECKER) $(PLOTS))
	@mkdir -p $(@D)
	$(PROGRESS)
	$(CC) $(LINK) -Wl,--gc-sections,--allow-multiple-definition,--unresolved-symbols=ignore-all $^ -o $(P)/reached
	nm -A -P -g --defined-only $(P)/reached $^ | awk '$$1 == "$(P)/reached:" { is_kept[$$2] = 1; next } \
	    is_kept[$$2] { is_kept[$$2] = 0; print $$1 }' | uniq | sed 's|^$(B)/||; s|o:$$|c|' > $@.part
	test -s $@.part && mv $@.part $@

# Sizes and pointers have 32 bits here, so cutting 64 bits without a cast is an error.
$(P)/%.o: %.c | $(P)/sources/ready
	@mkdir -p $(@D)
	$(PROGRESS)
	$(CCACHE) $(WASM_CC) $(WASM_FLAGS) -std=c11 -fsigned-char -ffp-contract=off -Os -Wall -Werror=shorten-64-to-32 \
	    -Werror=format -Werror=implicit-function-declaration -I$(PLAYGROUND)/include -I. $(GLIB_API) $(WASM_GLIB) \
	    $(WASM_DEFINES) -MMD -MP -c $< -o $@ || \
	    { echo "If $< needs the machine, call it through a table (sim/base/host/part.h)." \
	        "If the objects in $(B) are older than the Makefile, remove them." >&2; exit 1; }
$(P)/$(PLAYGROUND)/platform/host.o: WASM_DEFINES = -DZKSIM_VERSION='"$(VERSION)"'
$(P)/$(PLAYGROUND)/platform/host.o: build/version
$(P)/plots/page/page_frame.o: $(wildcard plots/page/*.js plots/page/*.css)
$(P)/checker/policy_file.o: protocol/accepted-policies.txt
$(P)/plots/page/page_frame.o $(P)/checker/policy_file.o: private export CCACHE_DISABLE := 1
-include $(patsubst %.c,$(P)/%.d,$(WASM_SOURCES))

$(P)/linked.wasm: $(call wasm_objects,$(WASM_SOURCES)) $(WASM_LIBRARIES)
	$(PROGRESS)
	clang --target=wasm32-wasi $^ -lwasi-emulated-signal -lwasi-emulated-process-clocks -o $@ \
	    -Wl,--fatal-warnings,--error-limit=0,--stack-first,-z,stack-size=8388608,--max-memory=1073741824

# GLib casts pointers to functions, which WebAssembly refuses unless all of them take the same parameters.
$(P)/zksim.wasm: $(P)/linked.wasm
	$(PROGRESS)
	wasm-opt --strip-debug --fpcast-emu --pass-arg=max-func-params@10 $< -o $@

# ---- the page ----
$(B)/playground-contents: $(call objects,$(call sources,$(PLAYGROUND),contents installed_only) \
	$(filter-out sim/cmd/main.c,$(PRODUCT)))
	$(PROGRESS)
	$(CC) $(OPTIMISE) $(LINK) $^ -o $@ $(HOST_LDLIBS)

$(P)/contents.json: $(B)/playground-contents $(shell find scenarios -name '*.scn' -o -name gallery.ini)
	$(PROGRESS)
	$< > $@.part && mv $@.part $@

$(P)/index.html: $(P)/zksim.wasm $(P)/contents.json plots/page/page.css $(shell find $(PLAYGROUND)/page -type f)
	$(PROGRESS)
	$(PLAYGROUND)/page/assemble.sh $(P) > $@.part && mv $@.part $@

.PHONY: playground setup-playground
setup-playground:
	@$(SETUP) $(BUILD_PACKAGES) $(PLAYGROUND_PACKAGES)
# make reads the list of sources when it starts, so that comes first.  A sanitizer's objects would all count as reached.
playground: setup-playground
	@$(SUBMAKE) MODE=release $(P)/reached.txt
	@$(SUBMAKE) MODE=release $(P)/index.html
	@echo "Open $(P)/index.html in a browser."
