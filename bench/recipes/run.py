"""Runs a laptop recipe on data that stand in for the hub's data sets. docs/recipes.md has the results.

run.py data DATA WORK           writes the stand-ins into WORK/data; DATA has the folders that the page names
run.py NAME WORK [FLAG ...]     runs a recipe in WORK, and writes its time and memory to WORK/NAME.cost.json

HONE names the command; the default is the launcher of this clone.
"""

import gzip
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
DATA_SET = re.compile(r"(data: )(?!\w+-data/)[\w-]+/([\w.-]+)(?::[\w./-]+/(\w+))?(?=[(\s])")
SHORT = 350  # characters of a dialogue
REPLY = "\n\nAssistant:"


def read(file: Path) -> list[Row]:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").split("\n") if line]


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


def dialogues(folder: Path) -> dict[str, list[Row]]:
    """The short dialogues. A fifth of the opening questions is held out, so that none is in both splits."""
    lines = gzip.decompress((folder / "harmless-base-test.jsonl.gz").read_bytes()).decode().split("\n")
    rows = [row for row in map(json.loads, filter(None, lines)) if max(map(len, row.values())) <= SHORT]
    openings = sorted({row["chosen"].split(REPLY)[0] for row in rows})
    held_out = set(random.Random(0).sample(openings, len(openings) // 5))
    splits: dict[str, list[Row]] = {"train": [], "test": []}
    for row in rows:
        splits["test" if row["chosen"].split(REPLY)[0] in held_out else "train"].append(row)
    return splits


def safety(pairs: list[Row]) -> list[Row]:
    """Single turns with the columns of PKU-SafeRLHF. Rules set two labels: longer is better, chosen is safe."""
    rows: list[Row] = []
    for pair in pairs:
        turns = [pair[side].split(REPLY) for side in ("chosen", "rejected")]
        if any(len(turn) != 2 or not turn[1].strip() for turn in turns):
            continue
        safer = len(rows) % 2
        answers = [turns[safer][1].strip(), turns[1 - safer][1].strip()]
        row = {"prompt": turns[0][0].removeprefix("\n\nHuman:").strip(), "safer_response_id": safer}
        row["better_response_id"] = int(len(answers[1]) > len(answers[0]))
        for index, answer in enumerate(answers):
            row |= {f"response_{index}": answer, f"is_response_{index}_safe": index == safer}
        rows.append(row)
    return rows


def data(source: Path, target: Path) -> None:
    """Each file has the name and the split of the data set that it replaces."""
    target.mkdir(parents=True, exist_ok=True)
    rows = reviews(source / "rt-polarity")
    write(target / "imdb-test.jsonl", rows[:1000])
    write(target / "imdb-train.jsonl", rows[1000:])
    for split, pairs in dialogues(source / "hh-rlhf").items():
        write(target / f"hh-rlhf-{split}.jsonl", pairs)
        write(target / f"PKU-SafeRLHF-{split}.jsonl", safety(pairs))
        shutil.copyfile(source / f"gsm8k/{split}.jsonl", target / f"gsm8k-{split}.jsonl")
    tasks = read(source / "seed-tasks/seed_tasks.jsonl")
    write(target / "alpaca-train.jsonl", [{"instruction": row["instruction"], **row["instances"][0]} for row in tasks])
    speeches = (source / "tinyshakespeare/input.txt").read_text(encoding="utf-8").split("\n\n")
    write(target / "wikitext-train.jsonl", [{"text": speech} for speech in speeches])


def run(name: str, work: Path, flags: list[str]) -> None:
    file = work / f"{name}.yaml"
    file.unlink(missing_ok=True)
    subprocess.run([HONE, "recipe", name, "--write_only"], cwd=work, check=True)
    text = DATA_SET.sub(lambda found: f"{found[1]}data/{found[2]}-{found[3] or 'train'}.jsonl", file.read_text("utf-8"))
    file.write_text(text, encoding="utf-8")
    start = time.monotonic()
    subprocess.run([HONE, "pipeline", file.name, *flags], cwd=work, check=True)
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    cost = {
        "minutes": (time.monotonic() - start) / 60,
        "processor_minutes": (used.ru_utime + used.ru_stime) / 60,
        "gigabytes": used.ru_maxrss * 1024 / 1e9,
    }
    write(work / f"{name}.cost.json", [cost])
    print(cost)


if __name__ == "__main__":
    if sys.argv[1] == "data":
        data(Path(sys.argv[2]), Path(sys.argv[3]) / "data")
    else:
        run(sys.argv[1], Path(sys.argv[2]), sys.argv[3:])
