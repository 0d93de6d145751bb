#!/usr/bin/env bash
# tests/install/completion.sh PREFIX: what bash and zsh complete after an installed zksim.
set -uo pipefail
. "$(dirname "$0")/../support/expect.sh"
prefix=$(realpath "$1")
export PATH=$prefix/bin:$PATH
cd "$scratch" || exit 2
. "$prefix/share/bash-completion/completions/zksim"

# completes 'WORD WORD...' 'CANDIDATE': the last word, which may be empty.
completes() {
    IFS=' ' read -ra COMP_WORDS <<< "$1"
    [[ "$1" != *' ' ]] || COMP_WORDS+=('')
    COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
    COMPREPLY=()
    with_status 0 _zksim_complete # As in a user's shell, its own steps may fail.
    expect_status 0 grep -qxF -- "$2" <(printf '%s\n' "${COMPREPLY[@]}")
}
completes 'zksim ' sweep
completes 'zksim sw' sweep
completes 'zksim run --fl' --flaw
completes 'zksim sweep -' --jobs
completes 'zksim run --flaw ' notify-after-reply
completes 'zksim run --flaw = not' notify-after-reply
completes 'zksim run --set =' tickTime=
completes 'zksim run calm --format j' json
completes 'zksim run --record ' messages
completes 'zksim shrink calm --guarantee ac-' ac-agreement
completes 'zksim run recipes/l' recipes/lock
completes 'zksim list ' guarantees
completes 'zksim plot ' latency

# zsh completes what is typed: the line is written to a file then.
if command -v zsh > /dev/null; then
    cat > .zshrc << 'END'
fpath=($FOLDER $fpath)
autoload -U compinit && compinit -u -D
keep() { print -r -- $BUFFER > typed }
zle -N keep && bindkey '^K' keep
END
    cat > type.zsh << 'END'
zmodload zsh/zpty
zpty shell zsh -d -i
zpty -n -w shell $'zksim swe\t--see\t\C-k'
for i in {1..3000}; do [[ -s typed ]] && break; sleep 0.1; done
cat typed
END
    folder=$(dirname "$(find "$prefix/share/zsh" -name _zksim)")
    expect 0 'zksim sweep --seeds' env ZDOTDIR="$scratch" FOLDER="$folder" zsh -f type.zsh
else
    echo 'SKIPPED: completion in zsh, which is not installed'
fi

conclude completion
