"""Runs the laptop size of a recipe, and prints its verdict, scores, time and memory as one line of JSON.

run.py NAME WORK [FLAG ...]     runs hone recipe NAME in the folder WORK
run.py data DATA WORK           lets later runs in WORK read DATA/rt-polarity and DATA/gsm8k instead of the hub

HONE names the launcher; the default is that of this clone.
"""

import json
import os
import random
import re
import resource
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

Row = dict[str, Any]
HONE = os.environ.get("HONE", str(Path(__file__).resolve().parents[2] / "hone"))
DATA_SET = re.compile(r"(?:stanfordnlp|openai)/(imdb|gsm8k):\w+/(\w+)")


def read(file: Path) -> Row:
    return dict(json.loads(file.read_text(encoding="utf-8"))) if file.exists() else {}


def write(file: Path, rows: list[Row]) -> None:
    file.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")


def reviews(folder: Path) -> list[Row]:
    rows: list[Row] = []
    for label, ending in enumerate(("neg", "pos")):
        content = (folder / f"rt-polarity.{ending}").read_bytes()
        try:
            text = content.decode()
        except UnicodeDecodeError:  # the original files
            text = content.decode("cp1252")
        rows += [{"text": line.strip(), "label": label} for line in text.split("\n") if line.strip()]
    random.Random(0).shuffle(rows)
    return rows


def data(source: Path, target: Path) -> None:
    """Each file has the name and the split of the data set that it replaces."""
    target.mkdir(parents=True, exist_ok=True)
    rows = reviews(source / "rt-polarity")
    write(target / "imdb-test.jsonl", rows[:1000])
    write(target / "imdb-train.jsonl", rows[1000:])
    for split in ("train", "test"):
        shutil.copyfile(source / f"gsm8k/{split}.jsonl", target / f"gsm8k-{split}.jsonl")


def run(name: str, work: Path, flags: list[str]) -> Row:
    work.mkdir(parents=True, exist_ok=True)
    file = work / f"{name}.yaml"
    file.unlink(missing_ok=True)
    command = [HONE, "recipe", name]
    if (work / "data").is_dir():
        subprocess.run([*command, "--write_only"], cwd=work, check=True)
        file.write_text(DATA_SET.sub(r"data/\1-\2.jsonl", file.read_text("utf-8")), encoding="utf-8")
        command = [HONE, "pipeline", file.name]
    start = time.monotonic()
    subprocess.run([*command, *flags], cwd=work, check=True, stdout=sys.stderr)
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    out = work / "runs" / name
    return {
        "recipe": name,
        "verdict": read(out / "verdict.json").get("verdict"),
        "minutes": (time.monotonic() - start) / 60,
        "processor_minutes": (used.ru_utime + used.ru_stime) / 60,
        "gigabytes": used.ru_maxrss * 1024 / 1e9,
        "scores": {found.parent.name: read(found)["scores"] for found in sorted(out.glob("*/evaluation.json"))},
    }


if __name__ == "__main__":
    if sys.argv[1] == "data":
        data(Path(sys.argv[2]), Path(sys.argv[3]) / "data")
    else:
        print(json.dumps(run(sys.argv[1], Path(sys.argv[2]), sys.argv[3:])))
