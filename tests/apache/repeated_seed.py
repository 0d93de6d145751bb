#!/usr/bin/python3
"""repeated_seed.py ZKSIM: the differential test counts a seed once, although Apache's silence makes it play the seed again."""
import argparse
import sys
from unittest import mock

import differential
import kinds


def counted_replies(bench):
    for covered in bench.covered:
        covered.clear()
    if not differential.run_seed(bench, 1, 50):
        sys.exit("repeated_seed: the servers differ")
    return [differential.replies(covered) for covered in bench.covered]


def main():
    bench = differential.Bench(kinds.KINDS["standalone"], argparse.Namespace(zksim=sys.argv[1], keep=False, show=False, minimise=False))
    compared = mock.Mock(side_effect=[0, None])
    try:
        once = counted_replies(bench)
        with mock.patch("differential.first_difference", compared), mock.patch("differential.is_apaches_silence", return_value=True):
            twice = counted_replies(bench)
    finally:
        bench.stop()
    print(f"repeated_seed: {once} replies without a second attempt, {twice} with one")
    return once != twice or 0 in once or compared.call_count != 2


if __name__ == "__main__":
    sys.exit(main())
