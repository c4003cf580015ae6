"""Draws the curve of a recipe's run for docs/results.md.

report.py NAME RUN PICTURES     writes PICTURES/NAME.svg
"""

import json
import math
import sys
from pathlib import Path
from typing import Any

Row = dict[str, Any]
Curve = list[tuple[int, float]]
PAIRS = "rewards/margins"
# For each line: the stage, its metric and the label.
LINES = {
    "sentiment": [("ppo", "reward", "reward (logit)"), ("ppo", "objective/kl", "KL (nats)")],
    "hh-rlhf": [("raft", "reward", "RAFT: reward"), ("ppo", "reward", "PPO: reward")],
    "stack-llama": [("dpo", PAIRS, "DPO: margin")],
    "instruct-gpt": [("ppo", "reward", "PPO: reward")],
    "safe-rlhf": [("ppo-lag", "reward", "reward"), ("ppo-lag", "cost", "cost")],
    "preferences": [(stage, PAIRS, f"{stage}: margin") for stage in ("dpo", "simpo", "cpo", "kto")],
    "distil": [(stage, "loss", f"{stage}: loss") for stage in ("supervised", "sequence", "on-policy")],
    "arithmetic": [("grpo", "reward", "share of right answers")],
}
COLOURS = ("#0969da", "#d4770b", "#1a9f47", "#a44bd6")


def read(file: Path) -> list[Row]:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").split("\n") if line]


def spacing(span: float) -> float:
    """A round distance that cuts the span into at most six parts."""
    power = 10.0 ** math.floor(math.log10(span / 6))
    return next(factor * power for factor in (1, 2, 5, 10) if span / (factor * power) <= 6)


def draw(curves: dict[str, Curve]) -> str:
    values = [value for curve in curves.values() for _, value in curve]
    tick = spacing(max(values) - min(values))
    low, high = math.floor(min(values) / tick), math.ceil(max(values) / tick)
    last = max(curve[-1][0] for curve in curves.values())

    def x(step: int) -> int:
        return round(45 + 400 * step / last)

    def y(value: float) -> int:
        return round(175 - 165 * (value / tick - low) / (high - low))

    parts = [
        '<svg xmlns="http://www.w3.org/2000/svg" width="620" viewBox="0 0 620 200" font-family="sans-serif">',
        '<style>text{fill:#6e7781;font-size:13px}</style><text x="470" y="195">step</text>',
    ]
    for level in range(low, high + 1):
        parts.append(f'<path d="M45 {y(level * tick)}H445" stroke="#8884"/>')
        parts.append(f'<text x="38" y="{y(level * tick) + 4}" text-anchor="end">{level * tick:g}</text>')
    for step in range(0, last + 1, math.ceil(spacing(last))):
        parts.append(f'<text x="{x(step)}" y="195" text-anchor="middle">{step}</text>')
    for index, (label, curve) in enumerate(curves.items()):
        points = " ".join(f"{x(step)},{y(value)}" for step, value in curve)
        parts.append(f'<polyline points="{points}" fill="none" stroke="{COLOURS[index]}" stroke-width="2"/>')
        parts.append(f'<text x="470" y="{20 + 20 * index}" style="fill:{COLOURS[index]}">{label}</text>')
    return "\n".join([*parts, "</svg>\n"])


def main(name: str, run: Path, pictures: Path) -> None:
    curves = {
        label: [(row["step"], row[metric]) for row in read(run / stage / "metrics.jsonl") if metric in row]
        for stage, metric, label in LINES[name]
    }
    (pictures / f"{name}.svg").write_text(draw(curves), encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]))
