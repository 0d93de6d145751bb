"""The scenarios with random faults, and how many seeds of each a mutant must survive."""
from mutations import ROOT

USUAL_SEEDS = 50  # of a scenario that is found by its name alone
LISTED = {
    "scenarios/visitors.scn": 50,
    "scenarios/chaos.scn": 600,
    "scenarios/chaos-everything.scn": 120,
    "scenarios/chaos-recipes.scn": 100,
    "scenarios/chaos-conduct.scn": 50,
    "scenarios/chaos-restarts.scn": 50,
    "scenarios/chaos-access.scn": 40,
    "scenarios/chaos-watches.scn": 20,
    "scenarios/chaos-reconfig.scn": 100,
    "scenarios/chaos-commit.scn": 100,
    "scenarios/commit-faults.scn": 100,
    "scenarios/commit-half-told.scn": 100,
    "scenarios/commit-successors.scn": 400,
}
NAMED = [str(path.relative_to(ROOT)) for path in sorted(ROOT.glob("scenarios/chaos*.scn"))]
SEEDS = {path: LISTED.get(path, USUAL_SEEDS) for path in [*LISTED, *NAMED]}
