#!/usr/bin/env bash
# A synthetic program for tests/python/exec.sh.  Each node counts its timers, keeps the count in a file, and sends it to n-1.
# With an argument, n-2 runs it as shell code at its third timer.  The shell starts faster than Python does.
declare -A count
trick=${1:-}
echo $$ >> pids
read -r
echo '{"zksim":1,"roles":["n"],"messages":["count"],"timers":["t"],"files":["f"],"observations":["got(n)"],"settings":{"ms":100},"can":["variables"]}'
while read -r line; do
    [[ $line =~ \"dest\":\"([^\"]*) ]] && me=${BASH_REMATCH[1]}
    case $line in
    *'"variables":'*)
        echo "{\"variables\": {\"count\": ${count[$me]}}}"
        continue
        ;;
    *'"start":'*)
        count[$me]=0
        [[ $line =~ \"f\":\"\\u00ff([0-9]*) ]] && count[$me]=${BASH_REMATCH[1]}
        [[ $line =~ \"ms\":([0-9]*) ]] && ms=${BASH_REMATCH[1]}
        echo "{\"arm\":\"t\",\"ms\":$ms}"
        ;;
    *'"timer":'*)
        count[$me]=$((${count[$me]} + 1))
        echo '{"random":5}'
        read -r line
        echo "{\"dest\":\"n-1\", \"body\": {\"type\":\"count\", \"n\": ${count[$me]}, \"\$\": null, \"drawn\": $line}}"
        echo "{\"replace\":\"f\",\"data\":\"\\u00ff${count[$me]}\"}"
        echo "{\"arm\":\"t\",\"ms\":$ms}"
        [ "$me ${count[$me]}" = 'n-2 3' ] && eval "$trick"
        ;;
    *'"zk":1,"what":5,'*) cat requests ;; # ZooKeeper has connected
    *'"zk":'*) echo "$line" >&2 ;;
    *'"body":'*) [[ $line =~ \"n\":([0-9]*) ]] && echo "{\"observe\":\"got\",\"values\":[${BASH_REMATCH[1]}]}" ;;
    esac
    echo '{"done":true}'
done
