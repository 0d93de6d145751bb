#!/usr/bin/env bash
# tests/lint/layers.sh: which folder may include which, and which calls belong to one place.  Prints each breach.
set -euo pipefail
cd "$(dirname "$0")/../.."

# From the lowest up.  A file may include only its own folder and earlier ones.  A folder that is not listed counts as
# the one that contains it.
order=(
    protocol
    sim/plugin/c/inside sim/base/{text,files,host} sim/syntax sim/store/output sim/record{,/fields} sim/plugin/draws
    sim/world{,/step_checks,/conformance} sim/timing sim/clients sim/chaos sim/store
    sim/plugin{/c/values,,/exec,/remote,/apache} sim/record/tap sim/scenario{/deployment,} sim/run{,/schedules,/installed}
    sim/live{/io,/auth,/tap,/proxy,/ports,/quorum,}
    checker/spec checker checker/history checker/timeline{,/logs} checker/subjects checker/explanations checker/measures
    checker/black_box{/history,/models,/formats,/methods,/methods/counters,} checker/passes/{programs,rules}
    checker/explore/{store,monitors} checker/passes{/clients,/servers,/applications,/recipe_conformance,/self,}
    checker/explanations/findings checker/explore/{space,search}
    checker/drivers/{shrink,runs,expect,shrink/reruns,diagnosis,debug}
    checker/drivers/campaign{,/assess,/compare,/drawn,/sweep,/points,/explore,/try,/guard,/merge}
    checker/drivers/labs{/sandbox,,/grading}
    plots/{bars,diagram,gnuplot,slide,story,lesson,page,gallery,labs}
    sim/cmd/{cli,render,failures,bench,labs,plot,shrink,sweep,assess,compare,explore,live,try,drawn,guard,merge}
    sim/cmd{,/debug,/playground,/playground/platform}
)
# Folders that begin like this may include nothing of sim/ beyond that folder.  The longest beginning counts.
limits=(
    checker=sim/store                                            # Checks read a record, and start no run.
    checker/{drivers,explore/space,explore/search}=sim/run/schedules
    checker/spec=sim/record                                      # It is a second opinion on the tree.
    checker/black_box/{history,models,formats,methods}=sim/syntax    # They judge any system's history.
)
git ls-files -co --exclude-standard {protocol,sim,checker,plots}/'*.[ch]' | xargs grep -Ho '^#include "[^"]*"' |
    awk -F'[:"]' -v order="${order[*]}" -v limits="${limits[*]}" '
    # The nearest folder above the file that is a key of the table, or "".
    function nearest(path, table) {
        while (sub(/\/[^\/]*$/, "", path)) if (path in table) return path
        return ""
    }
    BEGIN {
        for (i = split(order, folders, " "); i > 0; i--) rank[folders[i]] = i
        for (i = split(limits, rows, " "); i > 0; i--) { split(rows[i], row, "="); limit[row[1]] = row[2] }
    }
    $3 !~ /\// { next }
    { from = nearest($1, rank); to = nearest($3, rank); limited = nearest($1, limit) }
    from == "protocol" && to != from { print $1 " includes " $3 ": protocol/ may include nothing else"; next }
    from == "" { print $1 ": its folder has no place in tests/lint/layers.sh"; next }
    to == "" || rank[to] > rank[from] { print $1 " includes " $3 ", which comes later in tests/lint/layers.sh" }
    limited != "" && to ~ /^sim/ && rank[to] > rank[limit[limited]] {
        print $1 " includes " $3 ": " limited " may include nothing of sim/ beyond " limit[limited]
    }
' | sort -u | { ! grep . >&2; }

# forbid RULE PATTERN PATH...: prints each call that breaks the rule.
forbid() {
    local rule=$1 pattern=$2
    shift 2
    { git grep --untracked -nE "(^|[^_a-z.>])($pattern)\(" -- "$@" || true; } | sed "s|\$| <- $rule|" | { ! grep . >&2; }
}
forbid 'only sim/base/host/child.c starts children' 'v?fork|popen|system|posix_spawnp?|g_spawn_a?sync\w*|g_subprocess_\w+|g_thread_pool_new' \
    'sim/cmd/*.c' 'plots/*.c' 'checker/*.c' ':!checker/drivers/labs/sandbox' ':!checker/drivers/debug/travel.c' ':!checker/explore/search/search_workers.c'
forbid 'an engine in checker/ runs the seeds' 'campaign_run|pool_new' 'sim/cmd/*.c' ':!sim/cmd/playground/platform/pool.c'
forbid 'only sim/cmd prints results' 'printf|puts|putchar|g_print' 'checker/*.c' 'plots/*.c'
product=('sim/cmd/*.c' 'plots/*.c' 'checker/*.c')
# The exceptions have a gate or a probe, or never look at a verdict.
forbid 'a result comes from judged_run()' 'simulation_run' "${product[@]}" \
    ':!checker/drivers/expect/'{calm_run,judged_run,predictions,repeatable,trees}.c \
    ':!checker/drivers/diagnosis/wrong_step.c' ':!checker/drivers/debug/debugged_run.c' \
    ':!checker/drivers/labs/sandbox/runner_main.c' ':!checker/drivers/shrink/reruns/shrinking.c' ':!checker/drivers/campaign/guard/jar_runs.c'
forbid 'judged_run() and judged_record() take these steps' 'judge_warn_of_idle|judge_live|judge_gaps|check_run' \
    "${product[@]}" ':!checker/drivers/expect'
forbid 'follow_up.h shrinks a failure' 'shrink_failure' "${product[@]}" \
    ':!sim/cmd/failures/follow_up.c' ':!checker/drivers/shrink/reruns/shrinking.c' ':!checker/drivers/diagnosis/diagnosis.c'
# The exceptions have the failing run at hand, with its messages.
forbid 'follow_up.h tests the causes of a failure' 'diagnosis_run' "${product[@]}" \
    ':!sim/cmd/failures/follow_up.c' ':!checker/drivers/diagnosis' ':!sim/cmd/'{run,gallery,labs/lab_tell}.c
forbid 'nothing in plots/ starts a run' \
    '(judged|calm|diagnosis|campaign|sweep|assessment)_(re)?run|reruns_\w+|(causes?|remedy|wrong_step)_find' 'plots/*.c'
{ git grep --untracked -nw cxid -- 'plots/*.c' 'checker/passes/programs/*.c' || true; } |
    sed 's|$| <- checker/history/matching.h joins requests and transactions|' | { ! grep . >&2; }

# Only the reader, the editor, the comments and the parser's hints may look into a scenario's text.
readers=('sim/*.c' 'plots/*.c' 'checker/*.c' ':!sim/syntax/'{statements,scenario_line,scenario_editor,data_comments}.c
    ':!sim/scenario/scenario_'{mistakes,hints}.c)
refuse() { sed 's|$| <- ask sim/syntax/statements.h what a scenario says|' | { ! grep . >&2; }; }
search='(str(n?cmp|str|r?chr|c?spn|sep|tok)|g_strr?str\w*|g_strsplit\w*|g_str_has_\w+|g_regex_\w+|g_string_replace)\('
text='\b(scenario_text|statements_text|scenario_plugins_text|scenario_same_read|editor_finish)\b'
{ git grep --untracked -nE "$search.*$text" -- "${readers[@]}" || true; } | refuse
# The text may have another name by then, so a file that handles it may not look for lines or comments at all.
# The exceptions split the lines of a schedule or some sentences, or tell a zoo.cfg from a scenario.
mapfile -t handlers < <(git grep --untracked -lE "$text" -- "${readers[@]}" ':!sim/run/schedules/schedule.c' \
    ':!sim/scenario/scenario_ensemble.c')
{ grep -nE '(g_strsplit\w*|strsep|strtok)\(.*"\\n"|G_REGEX_MULTILINE|strstr\(.*"#' "${handlers[@]}" |
    grep -vE 'sentences|^checker/drivers/campaign/assess/subject.c:.*G_REGEX' || true; } | refuse
{ git grep --untracked -nE '"(#(sql|ensemble|refused|unsimulated) |# (--set|removed:|Shrunk|Written by|Found by) )' \
    -- "${readers[@]}" || true; } | sed 's|$| <- sim/syntax/data_comments.h spells it|' | { ! grep . >&2; }
