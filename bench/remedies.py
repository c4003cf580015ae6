#!/usr/bin/env python3
"""Switches off the protections of hone rlhf one at a time, in trials of gain.py on BEGIN.

bench/remedies.py DATA WORK
"""

import argparse
from pathlib import Path

from gain import Task, print_header
from processes import flags
from rlhf import Bench

# By method, the flags of each trial. The first one has all protections.
TRIALS = {
    "grpo": [
        [],
        flags(detail_pairs=0),
        flags(detail_pairs=0, similar_prompt_pairs=0),
        flags(spoiled_pairs=0),
        flags(outlier_penalty=0),
    ],
    "ppo": [[], flags(**{"ppo.center_rewards": False})],
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    task = Task("begin-wow", Bench(Path(__file__).resolve().parent.parent / "hone", options.data, options.work, []))
    task.prepare()
    print_header()
    for method, trials in TRIALS.items():
        for settings in trials:
            task.trial(flags(method=method) + settings, picks=False)


if __name__ == "__main__":
    main()
