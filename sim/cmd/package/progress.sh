#!/bin/sh
# progress.sh STEP STEPS TARGET: shows that a step of a build begins.  A terminal gets one line, which changes, and a
# log gets at most six.  A caller that hides make's output names another descriptor in ZKSIM_PROGRESS_FD.
step=$1 steps=$(($2 > $1 ? $2 : $1)) folder=${3#build/}
[ -h "/proc/$$/fd/${ZKSIM_PROGRESS_FD:-}" ] || ZKSIM_PROGRESS_FD=2
exec >&"$ZKSIM_PROGRESS_FD"
text="building ${folder%%/*}: step $step of $steps"
case $3 in *.o | *.gch) ;; */counts) text="$text, training" ;; *) text="$text, linking" ;; esac

if [ -t 1 ] && [ "${TERM:-dumb}" != dumb ]; then
    # The cursor goes back, so that a compiler's message begins at the left.
    if [ "$step" = $steps ]; then printf '\033[K%s\n' "$text"; else printf '\033[K%s\r' "$text"; fi
elif [ "$step" = 1 ] || { [ $steps -ge 50 ] && [ $((5 * step / steps)) != $((5 * (step - 1) / steps)) ]; }; then
    echo "$text"
fi
