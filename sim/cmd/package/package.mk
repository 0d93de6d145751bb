# Installs zksim, and packs what is installed.  The Makefile includes this file.
.PHONY: image-packages install install-files install-lecturers package

# Where zsh looks, below PREFIX; Debian has another folder for packages.
ZSH_COMPLETIONS ?= share/zsh/site-functions
SHARED := $(DESTDIR)$(PREFIX)/share
# These folders of a lab give its solution away.
LECTURERS_FOLDERS := $(foreach folder,solution alternative variants mistakes,$(folder) python/$(folder) java/$(folder))
LECTURERS_PATHS = $(wildcard $(LECTURERS_FOLDERS:%=scenarios/labs/*/%))
# sudo, unless this user may write where the files go.
SUDO_TO_INSTALL = there='$(DESTDIR)$(PREFIX)'; while [ ! -e "$$there" ]; do there=$$(dirname "$$there"); done; \
	sudo=$$([ -w "$$there" ] || echo $(SUDO))

build/man/zksim.1: $(FASTEST) sim/cmd/package/man.sh
	@sim/cmd/package/man.sh $< $(@D)

# What an installation uses, although zksim builds without it.  Of Java, only the JDK is left to the user, for its size.
USED_PACKAGES = $(PLOT_PACKAGES) $(KAZOO_PACKAGES) $(SANDBOX_PACKAGES) $(ASM_PACKAGE)

# Debian's names of what .devcontainer/Dockerfile puts beside the installed files.
image-packages:
	@printf '%s\n' $(BUILD_PACKAGES) $(USED_PACKAGES) $(JAVA_PACKAGES) $(ZOOKEEPER_JAR_PACKAGE) | cut -d, -f1

# sudo is called only where this user may not write, or for a package without which zksim cannot be built.
install:
	@$(SUDO_TO_INSTALL); \
	$(SETUP) $(BUILD_PACKAGES) $$([ -n "$$sudo" ] || echo --optional) $(USED_PACKAGES) $(INSTALL_PACKAGES) && \
	$(SUBMAKE) $(FASTEST) $(B)/libzksim.a $$(command -v help2man > /dev/null && echo build/man/zksim.1) && \
	$$sudo $(SUBMAKE) install-files DESTDIR='$(DESTDIR)' PREFIX='$(PREFIX)' \
	    ZSH_COMPLETIONS='$(ZSH_COMPLETIONS)' B='$(B)' FASTEST='$(FASTEST)'
	@echo "installed: $(DESTDIR)$(PREFIX)/bin/zksim"

# The manual lies beside the scenarios, as in the sources, so that the links between them hold.
# It and the hosts replace earlier ones, whose files may have moved.
install-files: $(B)/libzksim.a
	@install -D $(FASTEST) $(DESTDIR)$(PREFIX)/bin/zksim
	@install -D -m 644 -t $(SHARED)/zksim/plots plots/*.gp
	@install -D -m 644 -t $(SHARED)/zksim/python sim/live/python/zksim.py
	@install -D -m 644 -t $(SHARED)/zksim/python/zksim_pytest-1.dist-info sim/live/python/zksim_pytest-1.dist-info/*
	@rm -rf $(SHARED)/zksim/python/zksim_host
	@for folder in zksim_host zksim_host/protocols zksim_host/programs; do \
	    install -D -m 644 -t $(SHARED)/zksim/python/$$folder sim/plugin/python/$$folder/*.py || exit; done
	@umask 022 && sim/cmd/package/bytecode.sh $(SHARED)/zksim/python
	@rm -rf $(SHARED)/zksim/java
	@cd sim/plugin && find java -type f -exec install -D -m 644 {} $(abspath $(SHARED))/zksim/{} ';'
	@install -D -m 644 sim/plugin/c/inside/zksim.h $(DESTDIR)$(PREFIX)/include/zksim.h
	@install -D -m 644 $(B)/libzksim.a $(DESTDIR)$(PREFIX)/lib/libzksim.a
	@install -D -m 644 -t $(DESTDIR)$(PREFIX)/lib/zksim sim/plugin/c/inside/exports.map $(B)/empty/libstdc++.a
	@mkdir -p $(SHARED)/pkgconfig
	@sed 's|@PREFIX@|$(PREFIX)|; s|@VERSION@|$(VERSION)|' sim/plugin/c/zksim.pc.in > $(SHARED)/pkgconfig/zksim.pc
	@rm -rf $(SHARED)/zksim/docs
	@find docs -type f -exec install -D -m 644 {} $(SHARED)/zksim/{} ';'
	@find scenarios -name '*.scn' -o -name '*.md' -o -name '*.[ch]' -o -name '*.py' -o -name '*.java' -o -name pom.xml -o -name '*.yaml' -o -name '*.sql' -o -name '*.ini' \
	    -o -name '*.properties' -o -name '*.args' | \
	    grep -v $(LECTURERS_FOLDERS:%=-e '^scenarios/labs/[^/]*/%/') | xargs -I {} install -D -m 644 {} $(SHARED)/zksim/{}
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
	@cd $(PACKAGED) && env -u MAKEFLAGS -u MAKELEVEL ZKSIM_PROGRESS_FD=9 \
	    dpkg-buildpackage -b -us -uc 9>&2 > ../log 2>&1 || { tail -20 ../log >&2; exit 1; }
	@lintian --allow-root --fail-on error,warning build/package/*.deb
	@ls build/package/*.deb
