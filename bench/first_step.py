"""Measures the processor time and the memory of `hone rlhf` until the end of its first step. It needs Linux.

usage: python3 bench/first_step.py MODEL PAIRS.jsonl... [--hone LAUNCHER...]

Each launcher runs on each file, with two steps a stage and a new folder. One thread computes the model, because waiting
threads would add processor time. The data is prepared on all cores. A build by the launcher does not count.
"""

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from processes import flags, peak_gigabytes

# The beginnings of the lines in Hone's log that end the phases.
PHASES = {"settings chosen": "the pipeline is in", "stages checked": "[1/", "first step": "step 1/"}


def seconds(pid: int) -> float:
    """The user and system time of all threads."""
    fields = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(hone: str, model: str, pairs: str, out: str) -> list[str]:
    """The cells of a row: the seconds from the start to the end of each phase, and the peak memory."""
    command = [hone, "rlhf", *flags(model=model, preferences=pairs, out=out, max_steps=2, threads=1)]
    marks = list(PHASES.values())
    cells: list[str] = []
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8") as process:
        try:
            for line in process.stdout or []:
                print(f"{seconds(process.pid):7.1f} {line}", end="", file=sys.stderr)
                if line.startswith(marks[len(cells)]):
                    cells.append(f"{seconds(process.pid):.0f} s")
                if len(cells) == len(marks):
                    return [*cells, f"{peak_gigabytes(process.pid):.1f} GB"]
        finally:
            process.kill()
    sys.exit(f"{hone} ended before its first step")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("model")
    parser.add_argument("pairs", nargs="+")
    parser.add_argument("--hone", nargs="+", default=["./hone"])
    given = parser.parse_args()
    rows = [["launcher", "pairs", *PHASES, "peak memory"], ["---"] * (len(PHASES) + 3)]
    for pairs in given.pairs:
        for hone in given.hone:
            with tempfile.TemporaryDirectory() as out:
                rows.append([hone, pairs, *measure(hone, given.model, pairs, out)])
    for row in rows:
        print(f"| {' | '.join(row)} |")


if __name__ == "__main__":
    main()
