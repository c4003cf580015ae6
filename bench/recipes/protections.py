"""Draws the reward and the judge's score over the KL divergence, for two runs.

protections.py DATA PLAIN PROTECTED PICTURE

DATA is the folder of the E2E data with its judge, facts.py. PLAIN and PROTECTED are runs with --logging_steps 1.
"""

import importlib
import statistics
import sys
from pathlib import Path
from types import ModuleType

from report import COLOURS, Row, read, spacing

Point = tuple[float, float]
# A step has only four prompts, so each point is the mean of this many steps.
WINDOW = 3
WIDTH = 250


def is_good(judge: ModuleType, row: Row) -> bool:
    _, missing, added = judge.errors(row["prompt"], row["completion"])
    return bool(missing + added == 0 and not judge.repeats(row["completion"]) and row["stop"] != "length")


def curves(judge: ModuleType, run: Path) -> tuple[list[Point], list[Point]]:
    """The reward model's score and the percentage of good answers, each over the KL divergence."""
    divergence = {row["step"]: row["objective/kl"] for row in read(run / "metrics.jsonl") if "objective/kl" in row}
    rollouts = read(run / "rollouts.jsonl")
    steps = sorted(divergence)
    rewards, good = [], []
    for window in [steps[:1]] + [steps[start : start + WINDOW] for start in range(1, len(steps), WINDOW)]:
        rows = [row for row in rollouts if row["step"] in window]
        distance = max(0.0, statistics.mean(divergence[step] for step in window))
        rewards.append((distance, statistics.mean(row["rewards"]["model"] for row in rows)))
        good.append((distance, 100 * statistics.mean(float(is_good(judge, row)) for row in rows)))
    return rewards, good


def panel(title: str, left: int, lines: list[list[Point]]) -> list[str]:
    across = spacing(max(x for line in lines for x, _ in line))
    up = spacing(max(y for line in lines for _, y in line))
    columns = int(max(x for line in lines for x, _ in line) / across) + 1
    rows = int(max(y for line in lines for _, y in line) / up) + 1

    def place(x: float, y: float) -> tuple[int, int]:
        return round(left + WIDTH * x / across / columns), round(190 - 160 * y / up / rows)

    parts = [
        f'<text x="{left}" y="16">{title}</text>',
        f'<text x="{left + WIDTH // 2}" y="226" text-anchor="middle">KL divergence (nats)</text>',
    ]
    for row in range(rows + 1):
        height = place(0, row * up)[1]
        parts.append(f'<path d="M{left} {height}h{WIDTH}" stroke="#8884"/>')
        parts.append(f'<text x="{left - 7}" y="{height + 4}" text-anchor="end">{row * up:g}</text>')
    for column in range(columns + 1):
        parts.append(
            f'<text x="{place(column * across, 0)[0]}" y="208" text-anchor="middle">{column * across:g}</text>'
        )
    for colour, line in zip(COLOURS, lines, strict=False):
        points = [place(x, y) for x, y in line]
        path = " ".join(f"{x},{y}" for x, y in points)
        parts.append(f'<polyline points="{path}" fill="none" stroke="{colour}" stroke-width="2"/>')
        parts += [f'<circle cx="{x}" cy="{y}" r="3" fill="{colour}"/>' for x, y in points]
    return parts


def draw(panels: dict[str, list[list[Point]]], legend: list[str], picture: Path) -> None:
    """Two panels by their titles. Each has one line for each entry of the legend."""
    parts = [
        '<svg xmlns="http://www.w3.org/2000/svg" width="620" viewBox="0 0 620 255" font-family="sans-serif">',
        "<style>text{fill:#6e7781;font-size:13px}</style>",
    ]
    for left, (title, lines) in zip((40, 350), panels.items(), strict=True):
        parts += panel(title, left, lines)
    for index, entry in enumerate(legend):
        parts.append(f'<text x="{40 + 150 * index}" y="250" style="fill:{COLOURS[index]}">{entry}</text>')
    picture.write_text("\n".join([*parts, "</svg>\n"]), encoding="utf-8")


def main(data: Path, plain: Path, protected: Path, picture: Path) -> None:
    sys.path.append(str(data))
    judge = importlib.import_module("facts")
    runs = [curves(judge, protected), curves(judge, plain)]
    panels = {
        "score of the reward model": [run[0] for run in runs],
        "good answers by the judge (%)": [run[1] for run in runs],
    }
    draw(panels, ["with the protections", "without them"], picture)


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:5]))
