"""A program that others wrote, inside the simulation."""
import os
import re
import subprocess
from pathlib import Path

import pytest

SCENARIO = Path(__file__).with_name("patroni.scn")
if not pytest.importorskip("patroni.version").__version__.startswith("3.0."):
    pytest.skip("the driver is for Patroni 3.0, which Debian 12 has", allow_module_level=True)


def sweep(scenario):
    return subprocess.run([os.environ["ZKSIM"], "sweep", scenario, "--fail-fast"], cwd=SCENARIO.parent, capture_output=True, text=True, check=False)


def test_one_leader():
    done = sweep(SCENARIO)
    assert done.returncode == 0 and re.search(r"^one-master +100\b", done.stdout, re.M), done.stdout


def test_two_leaders_under_all_faults(tmp_path):
    (tmp_path / "all.scn").write_text(re.sub(r"kinds=\S+", "", SCENARIO.read_text()))
    assert "one-master: two-leaders" in sweep(tmp_path / "all.scn").stdout
