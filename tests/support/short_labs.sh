# tests/support/short_labs.sh: for `source`, after expect.sh.
# shellcheck shell=bash

# copy_short_labs LABS COPY: a mistake fails soon, but a solution pays for every seed.  So in CI, the copy has only the
# first fifth of each range of seeds, rounded up, and a fifth of the steps of each search.
copy_short_labs() {
    cp -r "$1" "$2"
    python3 - "$(volume 20 100)" "$2"/*/lab.ini <<'END'
import math, pathlib, re, sys
percent = int(sys.argv[1])
for ini in map(pathlib.Path, sys.argv[2:]):
    text = re.sub(r"(?<=\b1\.\.)\d+", lambda last: str(math.ceil(int(last[0]) * percent / 100)), ini.read_text())
    ini.write_text(text)
    for search in ini.parent.glob("search*.scn"):
        search.write_text(re.sub(r"(explore +steps +)(\d+)", lambda line: line[1] + str(int(line[2]) * percent // 100),
                                 search.read_text()))
END
}
