"""Prepares and judges the measurement of the recipe `sentiment` in docs/recipes.md.

sentiment.py data POLARITY WORK     splits Pang and Lee's rt-polarity.pos and .neg into WORK/reviews-*.jsonl
sentiment.py judge RUN WORK         judges the completions of RUN, and draws the curve WORK/sentiment.svg
"""

import json
import math
import random
import re
import statistics
import sys
from collections import Counter
from collections.abc import Callable
from itertools import pairwise
from pathlib import Path
from typing import Any

HELD_OUT = 1000
LAST = 128
Row = dict[str, Any]


def read(file: Path) -> list[Row]:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").split("\n") if line]


def write(file: Path, rows: list[Row]) -> None:
    file.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")


def data(polarity: Path, work: Path) -> None:
    rows: list[Row] = []
    for label, ending in enumerate(("neg", "pos")):
        content = (polarity / f"rt-polarity.{ending}").read_bytes()
        try:
            text = content.decode()
        except UnicodeDecodeError:  # the original files
            text = content.decode("cp1252")
        rows += [{"text": line.strip(), "label": label} for line in text.split("\n") if line.strip()]
    random.Random(0).shuffle(rows)
    write(work / "reviews-test.jsonl", rows[:HELD_OUT])
    write(work / "reviews-train.jsonl", rows[HELD_OUT:])


def words(text: str) -> set[str]:
    return set(re.findall(r"[a-z']+", text.lower()))


def naive_bayes(rows: list[Row]) -> Callable[[str], bool]:
    """A classifier that shares no weights with the reward model."""
    counts = [Counter(word for row in rows if row["label"] == label for word in words(row["text"])) for label in (0, 1)]
    known = counts[0].keys() | counts[1].keys()
    bad, good = (count.total() + len(known) for count in counts)
    weight = {word: math.log((counts[1][word] + 1) / good * bad / (counts[0][word] + 1)) for word in known}
    return lambda text: sum(weight.get(word, 0.0) for word in words(text)) > 0


def share(verdicts: list[bool]) -> str:
    mean = sum(verdicts) / len(verdicts)
    return f"{100 * mean:.0f} ± {196 * math.sqrt(mean * (1 - mean) / len(verdicts)):.0f} %"


def curve(rows: list[Row]) -> str:
    """Reward and KL over steps, on one axis from 0 to 10."""
    parts = [
        '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 600 250" font-family="sans-serif" font-size="13">',
        "<style>text{fill:#6e7781}</style>",
    ]
    last = rows[-1]["step"]
    for value in range(0, 11, 2):
        y = 220 - 20 * value
        parts.append(f'<path d="M35 {y}H490" stroke="#8884"/><text x="10" y="{y + 4}">{value}</text>')
    for step in range(0, last + 1, last // 4):
        parts.append(f'<text x="{30 + 455 * step / last:.0f}" y="240">{step}</text>')
    parts.append('<text x="515" y="240">step</text>')
    for metric, name, colour in (("reward", "reward (logit)", "#0969da"), ("objective/kl", "KL (nats)", "#d4770b")):
        points = " ".join(f"{35 + 455 * row['step'] / last:.0f},{220 - 20 * row[metric]:.0f}" for row in rows)
        parts.append(f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="2"/>')
        parts.append(f'<text x="497" y="{224 - 20 * rows[-1][metric]:.0f}" style="fill:{colour}">{name}</text>')
    return "\n".join([*parts, "</svg>\n"])


def describe(name: str, rows: list[Row], positive: Callable[[str], bool]) -> None:
    rewards = [row["reward"] for row in rows]
    interval = 1.96 * statistics.stdev(rewards) / math.sqrt(len(rows))
    pairs = [pair for row in rows for pair in pairwise(row["completion"].split())]
    print(f"{name}: reward {statistics.mean(rewards):.2f} ± {interval:.2f}")
    print("  positive by the reward model:", share([reward > 0 for reward in rewards]))
    print("  positive by naive Bayes:", share([positive(row["prompt"] + row["completion"]) for row in rows]))
    print(f"  distinct word pairs: {100 * len(set(pairs)) / len(pairs):.0f} %")


def judge(run: Path, work: Path) -> None:
    (work / "sentiment.svg").write_text(curve(read(run / "ppo/metrics.jsonl")), encoding="utf-8")
    positive = naive_bayes(read(work / "reviews-train.jsonl"))
    held_out = read(work / "reviews-test.jsonl")
    print("accuracy of the classifier:", share([positive(row["text"]) == row["label"] for row in held_out]))
    distances = [row["kl"] for row in read(run / "ppo/rollouts.jsonl")[-LAST:]]
    print(f"KL of the last {LAST} completions: {statistics.mean(distances):.1f} nats")
    answers = read(run / "evaluate/answers.jsonl")
    for side in ("before", "after"):
        describe(side, [{"prompt": row["prompt"], **row[side]} for row in answers], positive)


if __name__ == "__main__":
    {"data": data, "judge": judge}[sys.argv[1]](Path(sys.argv[2]), Path(sys.argv[3]))
