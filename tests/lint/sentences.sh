#!/usr/bin/env bash
# tests/lint/sentences.sh: no code reads a sentence of zksim, so that each can be reworded.  Prints each search for a
# phrase or in a sentence, in C, JavaScript and Python.  Pass that fact as data instead.
set -euo pipefail
cd "$(dirname "$0")/../.."

exempt=(
    # These migrate what releases wrote.
    '*/old_*.c' sim/run/saved_simulation.c
    # Each is the one parser of a text that histories or shards hold.
    sim/syntax/node_end.c sim/record/warning.c checker/passes/servers/restores.c
    # These read a user's words.
    checker/passes/rules/queries.c sim/scenario/zoo_cfg_keys.c
    # These read another program's words.
    sim/cmd/cli/command.c sim/cmd/main.c sim/scenario/deployment/compose_program.c sim/plugin/c/compiler.c
    sim/plugin/exec/jdk.c sim/plugin/exec/jvm_limits.c sim/plugin/printed.c sim/plugin/program.c sim/run/operator.c
    checker/drivers/labs/sandbox/judge.c sim/plugin/python/zksim_host/failures.py sim/plugin/exec/java_source.c
    # The answer to `ctl state` is an interface: the host may be of another release.
    sim/cmd/live/ctl_reconfig.c
)
search='\b(strstr|strcasestr|memmem|g_strrstr|g_strstr_len|g_str_has_(pre|suf)fix|g_regex_(new|\w+_simple))\('
statement=' ?(zksim \w|always|set|exec in|if any|leads to)' # commands and scenarios have stable words
phrase='([^"()]|\([^"()]*\))*"(?!'$statement')(0x"|[^"]*[A-Za-z]{2} [a-z]{2})'
member='([^,]*->(words|label|message|explanation|warning|why|remark|failure|errors)\b|line->text|finding_headline'
member+='|finding_line_at|(sentence|told)\b(?!->|\.)|\w+->lines\b(?!->))'
# Writer and reader share these marks: in the files that users keep, and in the report of a child that dies.
stable='NUMBER|POINT_HASH|REFUSAL|RELEASE_COMMENT|CHILD_PLACE_END'
# A macro whose text has two words, or is a label such as "note: ", stands for a phrase.
macros=$(git grep --untracked -hoP '^#define \K\w+(?= +"(?!'"$statement"')[^"]*([A-Za-z]{2} [a-z]{2}|[a-z]: ))' -- \
    sim checker plots | grep -vxE "$stable" | paste -sd '|')
phrase+='|([^"()]|"[^"]*"|\([^"()]*\))*\b('$macros')\b'
search="\\bg_string_replace\\(($phrase)|$search"
status=0
refuse() { # PATTERN ENDING
    local result=0 # 1 means that nothing was found
    git grep --untracked -nP "$1" -- {sim,checker,plots}/"*.$2" "${exempt[@]/#/:!}" >&2 || result=$?
    [ $result = 1 ] || status=1
}
refuse "$search($phrase|${member}[^,]*, (?!\"(\\\\n|: )\"))" c
refuse '\bstrstr\((out->str|\*reason), |\bg_string_replace\(\w*lines, ' c # what was just printed
# The marks between the parts of a sentence, a label before it, and the names of the fields in it.
refuse '\b(strstr|g_strrstr)\([^"]*"([,:;] |, and |\\n\\n)"|\bstrstr\([^"]*\? "\\n' c
refuse '\bg_str_has_prefix\([^"]*"(?!zksim)[a-z]+: "|\bg_regex_split_simple\("[^"]*=|\(detail, "\w+="' c

words='[A-Za-z]{2} [a-z]{2}'
finds='\.(replace|replaceAll|match|matchAll|search|split|startsWith|endsWith|includes|indexOf|lastIndexOf)\('
word='(\\s| )[a-z]{3}|[a-z]{3}(\\s| )' # beside a blank
refuse "$finds([\"'\`][^\"'\`]*($words| [a-z]{3})|/[^/]*($word))|/\\^[^/]*($word)[^/]*/\\w*\\.(test|exec)\\(" js
refuse '\b(text|label|words|sentence)\.(replace|match|search)\w*\(/' js # a pattern for any part of a text
refuse "\\bbelief\\([^()]*\\)$finds/" js

text="[rbf]*[\"'][^\"']*${words}[^\"']*[\"']"
finds='(\.(startswith|endswith|r?find|r?index|replace|r?partition|r?split|remove(pre|suf)fix)|\bre\.\w+)\(\(?'
refuse "$text (not )?in \\w|$finds$text" py
refuse "\\b(sentence|explanation|summary|headline|why)\\b[]\"']*${finds}[\"'][,:;] " py
exit $status
