#!/usr/bin/env bash
# tests/pages/clicks.sh ZKSIM: some tests of the served page in Chromium.  `make check-report` runs all of them.
set -eu
if ! command -v chromium > /dev/null || ! command -v chromedriver > /dev/null; then
    echo 'SKIPPED: the served page needs Chromium and its driver'
    exit 0
fi
pages=$(mktemp -d)
trap 'rm -rf "$pages"' EXIT
"$(dirname "$0")/../pages/browser.py" "$1" "$pages" clicks_block_2pc zookeeper_fails_over a_lesson_hides_its_end \
    a_what_if_is_a_link typed_markup_stays_text_and_is_saved the_picture_tells_without_the_sentences \
    five_servers_keep_the_faults_of_a_lesson the_lesson_fits_its_window enter_writes_the_value \
    a_finger_makes_a_what_if contrast first_elect_older_zxid first_cause_is_no_setting
