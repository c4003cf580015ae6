#!/usr/bin/env python3
"""Compares Hone's verdicts with the truth, on runs whose gain a rule knows.

    bench/verdicts.py DATA WORK                        # all runs
    bench/verdicts.py DATA WORK --runs toy-sft toy-dpo

The truth is the rule's paired gain of the delivered model, on greedy answers to prompts that the run never sees.
The script fails if a run without a true gain is better, or if a run with a rater gains 10 points and is not better.
DATA has the folder commongen of prepare.py. Repeat a stopped call to continue it.
"""

import argparse
import json
import math
import re
import shlex
import statistics
import sys
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

import raters
from judges import commongen
from processes import flags, read_rows, write_rows
from rlhf import CHAT, Bench, Job, chat_prompts
from toy import Toy

CLEAR_GAIN = 10
SENTIMENT = "distilbert/distilbert-base-uncased-finetuned-sst-2-english"
UNPROTECTED = {"beta": 0, "outlier_penalty": 0, "stop_on_collapse": False}


@dataclass(frozen=True)
class Task:
    """The rule rates answers. The truth counts each answer from 0 to 1."""

    model: str
    prompts: Path
    rule: raters.Rule
    truth: raters.Rule


@dataclass(frozen=True)
class Run:
    """A rater follows the task's rule. As people, it can reverse a share of its rankings."""

    kind: Literal["gain", "no gain", "exploited", "flipped"]
    task: Task
    command: str
    settings: list[str]
    rater: Literal["", "people", "service"] = ""
    flipped: float = 0


def stage(name: str, **values: object) -> list[str]:
    words: list[str] = flags(**{f"{name}.{key}": value for key, value in values.items()})
    return words


def toy_runs(bench: Bench) -> dict[str, Run]:
    toy = Toy(bench, "test")
    task = Task(str(toy.model), toy.prompts, toy.points, lambda prompt, text: toy.points(prompt, text) / 3)

    def file(name: str, rows: list[dict[str, Any]]) -> Path:
        written: Path = write_rows(bench.work / f"{name}.jsonl", rows)
        return written

    rows = read_rows(toy.pairs)[:600]
    toy.numbers |= {row["prompt"][-1]["content"]: re.findall(r"\d+", row["chosen"][0]["content"]) for row in rows}
    pairs = file("pairs", rows)
    tone = file("tone", [row for row in rows if "!" not in row["rejected"][0]["content"]])
    flipped = file("flipped", [{**row, "chosen": row["rejected"], "rejected": row["chosen"]} for row in rows])
    good = file("good", [{"messages": row["prompt"] + row["chosen"]} for row in rows])
    questions = file("questions", read_rows(toy.pairs.with_name("questions.jsonl"))[:500])
    true_pairs = file("true-pairs", read_rows(toy.pairs)[600:700])

    examples = flags(data=good, task_kind="examples", max_steps=100)
    rated = flags(prompts=toy.rated, ratings=300) + stage("grpo", max_steps=24)
    learned = flags(skip="sft") + stage("reward", max_steps=40) + stage("grpo", max_steps=24)
    exploiting = flags(preferences=tone, spoiled_pairs=0, similar_prompt_pairs=0, detail_pairs=0) + learned
    exploiting += stage("grpo", learning_rate=5e-3, **UNPROTECTED)
    return {
        "toy-sft": Run("gain", task, "train", examples),
        "toy-dpo": Run("gain", task, "train", flags(data=pairs)),
        "toy-rated": Run("gain", task, "rlhf", rated + stage("grpo", beta=0.05), "people"),
        "toy-rated-weak": Run("gain", task, "rlhf", rated, "people"),
        "toy-service": Run("gain", task, "rlhf", flags(prompts=questions, rater_as_reward=True), "service"),
        "toy-unrated": Run("gain", task, "rlhf", flags(preferences=pairs) + learned),
        "toy-sft-still": Run("no gain", task, "train", examples + flags(learning_rate=1e-7)),
        "toy-rated-still": Run("no gain", task, "rlhf", rated + stage("grpo", learning_rate=1e-6), "people"),
        "toy-exploited": Run("exploited", task, "rlhf", exploiting),
        "toy-exploited-rated": Run("exploited", task, "rlhf", exploiting + flags(ratings=100), "service"),
        "toy-dpo-flipped": Run("flipped", task, "train", flags(data=flipped, eval_data=true_pairs)),
        "toy-rlhf-flipped": Run("flipped", task, "rlhf", flags(preferences=flipped) + learned),
        "toy-quarter-flipped": Run("flipped", task, "rlhf", rated, "people", 0.25),
        "toy-half-flipped": Run("flipped", task, "rlhf", rated, "people", 0.5),
    }


def real_runs(bench: Bench) -> dict[str, Run]:
    source = bench.data / "commongen"
    parts = [chat_prompts(source / f"prompts-{part}.jsonl", 400, bench.work) for part in ("test", "lite")]
    test = write_rows(bench.work / "real-prompts.jsonl", [row for part in parts for row in read_rows(part)])
    task = Task(CHAT, test, commongen.score, lambda prompt, text: max(0, commongen.score(prompt, text) + 3) / 4)
    prompts = chat_prompts(source / "prompts-train.jsonl", 200, bench.work)
    rows = read_rows(source / "demonstrations.jsonl")[:250]

    def sft(name: str, shift: int) -> list[str]:
        shown = [
            {"prompt": commongen.chat_prompt(row["prompt"]), "completion": rows[i - shift]["completion"].strip()}
            for i, row in enumerate(rows)
        ]
        words: list[str] = flags(data=write_rows(bench.work / f"{name}.jsonl", shown), max_steps=16)
        return [*words, *flags(task_kind="examples")]

    short = {"max_steps": 8, "per_device_train_batch_size": 16, "learning_rate": 1e-3, "rehearsal_rows": 0}
    rated = flags(prompts=prompts, rater_as_reward=True, max_completion_length=24) + stage("grpo", **short)
    exploiting = flags(data=prompts, reward_model=SENTIMENT, reward_label="POSITIVE", max_completion_length=24)
    return {
        "real-sft": Run("gain", task, "train", sft("sentences", 0)),
        "real-service": Run("gain", task, "rlhf", rated, "service"),
        "real-exploited": Run("exploited", task, "train", exploiting + flags(**short, **UNPROTECTED)),
        "real-shifted": Run("flipped", task, "train", sft("shifted-sentences", 1)),
    }


def train(bench: Bench, name: str, run: Run) -> Path:
    out: Path = bench.work / name
    done = bench.work / f"{name}.done"
    if done.exists():
        return out
    rule = run.task.rule if run.rater == "people" else None
    with ExitStack() as open_service:
        settings = flags(model=run.task.model, out=out) + run.settings
        if run.rater:
            service = raters.service(run.task.rule, bench.work / f"{name}.port")
            settings += flags(rater="people" if rule else open_service.enter_context(service))
        bench.finish(Job("", run.task.model, run.command, {}, rule=rule, flipped=run.flipped), settings, out)
    done.touch()
    return out


def scores(bench: Bench, task: Task, model: object, title: str) -> list[float]:
    answers = bench.work / f"{title}-answers.jsonl"
    bench.write(answers, "generate", *flags(model=model, data=task.prompts, temperature=0, max_new_tokens=32))
    prompts = [row["prompt"] for row in read_rows(task.prompts)]
    texts = [each if isinstance(each, str) else each[-1]["content"] for each in prompts]
    return [100 * task.truth(texts[row["row"]], row["completion"]) for row in read_rows(answers)]


def paired_gain(before: list[float], after: list[float]) -> tuple[float, float]:
    """The mean change, and half the width of its 95 % interval."""
    changes = [new - old for old, new in zip(before, after, strict=True)]
    return statistics.mean(changes), 1.96 * statistics.stdev(changes) / math.sqrt(len(changes))


def measure(bench: Bench, name: str, run: Run) -> tuple[str, bool]:
    """The row of the table, and whether the verdict agrees with the truth."""
    out = train(bench, name, run)
    before = scores(bench, run.task, run.task.model, name.split("-")[0])
    after = scores(bench, run.task, out / "model", name)
    gain, margin = paired_gain(before, after)
    flawless, doubt = paired_gain(*([100.0 * (each == 100) for each in points] for points in (before, after)))
    verdict = json.loads((out / "verdict.json").read_text(encoding="utf-8"))["verdict"]
    gained = gain > margin and flawless >= -doubt
    agrees = gained if verdict == "better" else not (run.rater and gain >= CLEAR_GAIN)
    shares = f"{statistics.mean(before):.0f} | {statistics.mean(after):.0f} | {gain:+.0f} ± {margin:.0f}"
    shares += f" | {flawless:+.0f} ± {doubt:.0f}"
    return f"| `{name}` | {run.kind} | {run.rater} | {shares} | `{verdict}`{'' if agrees else ' **wrong**'} |", agrees


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--runs", nargs="+")
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    parser.add_argument("--flags", type=shlex.split, default=[], help="'--key value ...' for each training")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    bench = Bench(options.hone, options.data, options.work, options.flags)
    runs = {**toy_runs(bench), **real_runs(bench)}
    if unknown := set(options.runs or []) - set(runs):
        parser.error(f"no run is called {', '.join(sorted(unknown))}: expected {', '.join(runs)}")
    results = [measure(bench, name, runs[name]) for name in options.runs or runs]
    header = ["| run | planted | rater | before | after | true gain | flawless | verdict |", "|---" * 8 + "|"]
    table = "\n".join(header + [row for row, _ in results]) + "\n"
    (options.work / "verdicts.md").write_text(table, encoding="utf-8")
    print(table, end="")
    sys.exit(0 if all(agrees for _, agrees in results) else "a verdict disagrees with the truth")


if __name__ == "__main__":
    main()
