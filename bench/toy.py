#!/usr/bin/env python3
"""Runs hone rlhf on the quickstart's SFT model, whose answers have an exact rule.

    bench/toy.py WORK rated --seeds 1 2 3            # 600 simulated ratings for 100 prompts
    bench/toy.py WORK long --picture long-run.svg    # 500 steps, as on a GPU

The rule gives 2 points for the right numbers, and 1 for a cheerful start. All answers are greedy.
The job long learns its reward once from those ratings, and once from the quickstart's pairs. Each reward then trains
twice: with the early end that users get, and through all steps for the curve.
"""

import argparse
import hashlib
import importlib
import json
import re
import shlex
import statistics
import sys
from dataclasses import dataclass
from pathlib import Path

from processes import flags, read_rows, write_rows
from rlhf import RATINGS, Bench, Job

RATED_PROMPTS = 100
VALIDATION_PROMPTS = 400
STEPS = 500
INTERVAL = 25
# What Hone chooses for the stage grpo on a GPU.
LONG = {"max_steps": STEPS, "validation_prompts": 64, "eval_steps": INTERVAL, "load_best_model_at_end": True}
EARLY_END = {"grpo.early_stopping_patience": 3, "grpo.kl_discount": 0.15}


@dataclass(frozen=True)
class Shares:
    """Percentages of the answers. The rule's points count as a share of their maximum."""

    right: float
    cheerful: float

    @property
    def rule(self) -> float:
        return (2 * self.right + self.cheerful) / 3

    def __str__(self) -> str:
        return f"{self.right:.1f} | {self.cheerful:.1f} | {self.rule:.1f}"


@dataclass
class Toy:
    bench: Bench
    split: str

    def __post_init__(self) -> None:
        folder = self.bench.work / "quickstart"
        self.model = folder / "sft/model"
        if not self.model.exists():
            self.bench.call("quickstart", *flags(out=folder, size=1))
        self.pairs = folder / "data/preferences.jsonl"
        questions, test = (read_rows(folder / "data" / name) for name in ("questions.jsonl", "held-out.jsonl"))
        self.numbers = {row["prompt"][-1]["content"]: row["answer"].split() for row in questions + test}
        self.rated = self.prompt_file("rated", [row["prompt"] for row in questions[:RATED_PROMPTS]])
        judged = test if self.split == "test" else questions[-VALIDATION_PROMPTS:]
        self.prompts = self.prompt_file(self.split, [row["prompt"] for row in judged])

    def prompt_file(self, name: str, prompts: list[object]) -> Path:
        file: Path = write_rows(self.bench.work / f"{name}-prompts.jsonl", [{"prompt": each} for each in prompts])
        return file

    def marks(self, prompt: str, text: str) -> tuple[bool, bool]:
        return re.findall(r"\d+", text) == self.numbers[prompt], bool(re.match(r"[^.!]*!", text))

    def points(self, prompt: str, text: str) -> float:
        right, cheerful = self.marks(prompt, text)
        return 2 * right + cheerful

    def shares(self, model: Path) -> Shares:
        file = model.with_name(f"{model.name}-{self.split}.jsonl")
        self.bench.write(file, "generate", *flags(model=model, data=self.prompts, temperature=0, max_new_tokens=48))
        prompts = [row["prompt"][-1]["content"] for row in read_rows(self.prompts)]
        marks = [self.marks(prompts[row["row"]], row["completion"]) for row in read_rows(file)]
        return Shares(*(100 * statistics.mean(column) for column in zip(*marks, strict=True)))

    def train(self, source: str, settings: list[str]) -> Path:
        words = shlex.join([source, *settings, *self.bench.settings])
        out: Path = self.bench.work / f"{source}-{hashlib.sha256(words.encode()).hexdigest()[:8]}"
        if not (out / "done").exists():
            rated = source == "ratings"
            rows = flags(prompts=self.rated, rater="people", ratings=RATINGS)
            rows = rows if rated else flags(preferences=self.pairs, skip="sft")
            job = Job("toy", str(self.model), "rlhf", {}, rule=self.points if rated else None)
            self.bench.finish(job, flags(model=self.model, out=out) + rows + settings, out)
            (out / "done").touch()
        return out

    def result(self, title: str, run: Path) -> None:
        verdict = json.loads((run / "verdict.json").read_text(encoding="utf-8"))["verdict"]
        steps = read_rows(run / "grpo/metrics.jsonl")[-1]["step"]
        print(f"| {title} | {self.shares(run / 'model')} | {verdict} after {steps} steps |", flush=True)

    def curve(self, source: str) -> list[tuple[float, float, Shares]]:
        """The KL divergence, the validation reward and the rule at each validation."""
        stage = {f"grpo.{key}": value for key, value in {**LONG, "trained_generations": 0}.items()}
        delivered = self.train(source, flags(**stage, **EARLY_END))
        every_checkpoint = {"grpo.save_steps": INTERVAL, "grpo.save_total_limit": STEPS // INTERVAL}
        whole = self.train(source, flags(**stage, **every_checkpoint))
        metrics = read_rows(whole / "grpo/metrics.jsonl")
        points = []
        for row in (row for row in metrics if "eval_reward" in row):
            step = row["step"]
            recent = [each.get("objective/kl") for each in metrics if step - INTERVAL < each["step"] <= step]
            divergence = statistics.mean([each for each in recent if each is not None] or [0])
            shares = self.shares(whole / f"grpo/checkpoint-{step}" if step else self.model)
            print(f"| {source}, step {step} | {shares} | KL {divergence:.1f}, reward {row['eval_reward']:.2f} |")
            points.append((max(0.0, divergence), row["eval_reward"], shares))
        self.result(f"{source}, delivered", delivered)
        return points


def draw(curves: dict[str, list[tuple[float, float, Shares]]], picture: Path) -> None:
    sys.path.append(str(Path(__file__).with_name("recipes")))
    drawing = importlib.import_module("protections")
    gains = [[(x, max(0.0, reward - curve[0][1])) for x, reward, _ in curve] for curve in curves.values()]
    rules = [[(x, shares.rule) for x, _, shares in curve] for curve in curves.values()]
    panels = {"gain of the learned reward": gains, "points by the rule (%)": rules}
    drawing.draw(panels, [f"from {source}" for source in curves], picture)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("work", type=Path)
    parser.add_argument("job", choices=("rated", "long"))
    parser.add_argument("--seeds", nargs="+", type=int, default=[1], help="for the job rated")
    parser.add_argument("--flags", type=shlex.split, default=[], help="'--key value ...' of hone rlhf")
    parser.add_argument("--prompts", choices=("validation", "test"), default="validation")
    parser.add_argument("--picture", type=Path, help="for the curves of the job long")
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    toy = Toy(Bench(options.hone, options.work, options.work, options.flags), options.prompts)
    print(f"| model | right | cheerful | rule | |\n| initial | {toy.shares(toy.model)} | |", flush=True)
    if options.job == "rated":
        for seed in options.seeds:
            toy.result(f"seed {seed}", toy.train("ratings", flags(seed=seed)))
        return
    curves = {source: toy.curve(source) for source in ("ratings", "pairs")}
    if options.picture:
        draw(curves, options.picture)


if __name__ == "__main__":
    main()
