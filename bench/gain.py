#!/usr/bin/env python3
"""Measures what the stages after SFT gain, as paired differences to SFT's greedy answers.

    bench/gain.py DATA WORK --picks --flags "--reward_from_sft true"     # a reward model, by its picks
    bench/gain.py DATA WORK --flags "--grpo.trained_generations 0"       # a policy
    bench/gain.py DATA WORK --split test --seeds 1 2 3                   # the figures for the manual

WORK stores each task's SFT model, its greedy answers and a pool of its samples once. A trial with --picks then trains
only a reward model. Choose settings on the validation prompts, and keep the test prompts for the manual.
Repeat a stopped call to continue it. The task e2e is hone recipe rlhf; without a network, it needs --sources.
"""

import argparse
import hashlib
import json
import math
import random
import re
import shlex
import shutil
import statistics
import subprocess
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from typing import Any

from judges import begin_wow, commongen
from processes import flags, read_rows, write_rows
from rlhf import BASE, CHAT, NEW_TOKENS, Bench, Job

Rows = list[dict[str, Any]]

TASKS = ("e2e", "commongen", "begin-wow")
PROMPTS = 400
# As with --best_of 6: the greedy answer and five samples.
SAMPLES = flags(num_return_sequences=5, temperature=0.6, top_k=0, top_p=1)
GREEDY = flags(temperature=0)
SHOWN = 5


def with_other_values(given: Rows, known: set[str]) -> Rows:
    """Adds prompts with the attributes of the given ones, and with values of other rows."""
    draw = random.Random(1)
    facts = [dict(re.findall(r"([A-Za-z][A-Za-z ]*)\[([^]]*)]", row["prompt"])) for row in given]
    made = (
        ", ".join(f"{key}[{draw.choice([each[key] for each in facts if key in each])}]" for key in row) + "\n"
        for _ in range(math.ceil(2 * PROMPTS / len(facts)))
        for row in facts
    )
    prompts = [row["prompt"] for row in given] + [prompt for prompt in made if prompt not in known]
    return [{"prompt": prompt} for prompt in dict.fromkeys(prompts)]


def word_pairs(text: str) -> list[tuple[str, str]]:
    return list(pairwise(re.findall(r"\w+", text.lower())))


def difference(now: list[bool], before: list[bool]) -> str:
    steps = [100 * (one - other) for one, other in zip(now, before, strict=True)]
    return f"{statistics.mean(steps):+.1f} ± {1.96 * statistics.stdev(steps) / math.sqrt(len(steps)):.1f}"


@dataclass
class Task:
    """A data set with its folder in WORK. Its run `base` has only the stages of SFT."""

    name: str
    bench: Bench
    split: str = "validation"
    count: int = PROMPTS
    sources: list[str] = field(default_factory=list)
    model: str = ""
    seed: int | None = None

    def __post_init__(self) -> None:
        self.folder: Path = self.bench.work / (self.name if self.seed is None else f"{self.name}-{self.seed}")
        self.job = Job(self.name, self.model or (CHAT if self.name == "commongen" else BASE), "rlhf", {})
        self.template = [] if self.name == "commongen" else flags(chat_template="none")
        self.prompts = self.folder / f"{self.split}-{self.count}.jsonl"

    def command(self) -> list[str]:
        if self.name == "e2e":
            return ["recipe", "rlhf", *self.sources, *flags(model=self.job.model)]
        pairs = self.bench.data / self.name / ("own-pairs.jsonl" if self.name == "commongen" else "pairs-train.jsonl")
        if self.name == "commongen" and not pairs.exists():
            pairs = self.bench.own_pairs(self.job)
        return ["rlhf", *flags(model=self.job.model, preferences=pairs), *self.template]

    def train(self, out: Path, settings: list[str], last: str) -> None:
        """Runs the pipeline of hone rlhf up to a stage. Finished stages stay."""
        if not (out / "written").exists():
            seed = [] if self.seed is None else flags(seed=self.seed)
            self.bench.call(*self.command(), *flags(out=out, write_only=True, overwrite=True), *seed, *settings)
            (out / "written").touch()
        stages = re.findall(r"^- command: (\S+)(?:\n  name: (\S+))?", (out / "pipeline.yaml").read_text("utf-8"), re.M)
        names = [name or command for command, name in stages]
        if not (out / f"{last}.done").exists():
            skipped = ",".join(names[names.index(last) + 1 :])
            self.bench.call("pipeline", out / "pipeline.yaml", "--resume", *(flags(skip=skipped) if skipped else []))
            (out / f"{last}.done").touch()

    def new_prompts(self) -> Rows:
        """No stage trains on them, and the two splits have none in common."""
        data = self.bench.data / self.name
        if self.name == "commongen":
            rows = read_rows(data / "prompts-test.jsonl" if self.split == "test" else data / "prompts-train.jsonl")
            rows = [{**row, "prompt": commongen.chat_prompt(row["prompt"])} for row in rows]
            trained = {row["prompt"] for row in read_rows(Path(self.command()[-1]))}
            return [row for row in rows if row["prompt"] not in trained]
        if self.name == "begin-wow":
            facts = {begin_wow.fact_of(row["prompt"]) for row in read_rows(data / "pairs-train.jsonl")}
            rows = read_rows(data / ("prompts-test.jsonl" if self.split == "test" else "prompts-train.jsonl"))
            return [row for row in rows if begin_wow.fact_of(row["prompt"]) not in facts]
        data = self.folder / "rlhf-data"
        known = {
            row["prompt"] for name in ("preferences", "demonstrations") for row in read_rows(data / f"{name}.jsonl")
        }
        test = with_other_values(read_rows(data / "test.jsonl"), known)
        held_out = [
            {"prompt": row["prompt"][-1]["content"]}
            for row in read_rows(self.folder / "base/data/prompts-held-out.jsonl")
        ]
        return test if self.split == "test" else with_other_values(held_out, known | {row["prompt"] for row in test})

    def prepare(self) -> None:
        self.train(self.folder / "base", [], "sft")
        if not self.prompts.exists():
            write_rows(self.prompts, self.new_prompts()[: self.count])

    def answers(self, model: Path, decoding: list[str]) -> Path:
        file = model.with_name(f"{self.prompts.stem}-{'greedy' if decoding == GREEDY else 'samples'}.jsonl")
        settings = flags(model=model, data=self.prompts, max_new_tokens=NEW_TOKENS[self.name], prompt_field="prompt")
        self.bench.write(file, "generate", *settings, *decoding, *self.template)
        return file

    def marks(self, answers: Path) -> list[bool]:
        if self.name == "e2e":
            judge = [str(Path(__file__).with_name("run")), "E2eJudge", str(self.prompts), str(answers), "--each"]
            return [json.loads(line) for line in subprocess.check_output(judge).splitlines()]
        rules: dict[str, Callable[[str, str], bool]] = {
            "commongen": lambda prompt, text: commongen.good(commongen.concepts_of(prompt), text),
            "begin-wow": lambda prompt, text: (
                begin_wow.good(begin_wow.fact_of(prompt), text)
                and not begin_wow.copies(begin_wow.fact_of(prompt), text)
            ),
        }
        prompts = read_rows(self.prompts)
        return [
            row.get("stop") != "length" and rules[self.name](prompts[row["row"]]["prompt"], row["completion"])
            for row in read_rows(answers)
        ]

    def fluency(self, answers: Rows) -> float:
        """The second measure, because a rule misses nonsense: the share of word pairs that people have written too."""
        name = "thumbs-train.jsonl" if self.name == "begin-wow" else "demonstrations.jsonl"
        written = {
            pair for row in read_rows(self.bench.data / self.name / name) for pair in word_pairs(row["completion"])
        }
        asked = [set(word_pairs(row["prompt"])) for row in read_rows(self.prompts)]
        known = [
            pair in written or pair in asked[row["row"]] for row in answers for pair in word_pairs(row["completion"])
        ]
        return sum(known) / max(1, len(known))

    def picks(self, scorer: Path) -> Path:
        """The best finished answer to each prompt, among SFT's greedy answer and its samples."""
        sft = self.folder / "base/sft/model"
        pool = read_rows(self.answers(sft, GREEDY)) + read_rows(self.answers(sft, SAMPLES))
        pool = [row for row in pool if row["completion"].strip()]  # hone score refuses an empty answer
        scores = scorer.with_name(f"{self.prompts.stem}-scores.jsonl")
        rows = write_rows(self.folder / "pool.jsonl", [{k: row[k] for k in ("prompt", "completion")} for row in pool])
        self.bench.write(scores, "score", *flags(reward=scorer, data=rows))
        best: dict[int, tuple[tuple[bool, float], dict[str, Any]]] = {}
        for row, scored in zip(pool, read_rows(scores), strict=True):
            rank = (row.get("stop") != "length", scored["score"])
            if row["row"] not in best or rank > best[row["row"]][0]:
                best[row["row"]] = (rank, row)
        file: Path = write_rows(scores.with_name(f"{self.prompts.stem}-picks.jsonl"), [row for _, row in best.values()])
        return file

    def trial(self, settings: list[str], picks: bool) -> None:
        """Prints a row of the table, and random answers before and after."""
        out = self.folder / f"trial-{hashlib.sha256(shlex.join(settings).encode()).hexdigest()[:8]}"
        if not out.exists():
            partial = out.with_suffix(".partial")
            shutil.copytree(self.folder / "base", partial, ignore=shutil.ignore_patterns("written"), dirs_exist_ok=True)
            partial.rename(out)
        self.train(out, settings, "gate" if picks else "compare")
        before = self.answers(self.folder / "base/sft/model", GREEDY)
        after = self.picks(out / "reward/model") if picks else self.answers(out / "model", GREEDY)
        old, new = self.marks(before), self.marks(after)
        cells = [self.folder.name, f"{len(new)} {self.split}", "picks" if picks else "result", shlex.join(settings)]
        cells += [f"{statistics.mean(old):.1%}", f"{statistics.mean(new):.1%}", difference(new, old)]
        cells += [f"{self.fluency(read_rows(before)):.1%}", f"{self.fluency(read_rows(after)):.1%}"]
        print(f"| {' | '.join(cells)} |", flush=True)
        if self.name == "commongen" and not picks:
            for title, model in (("sft", self.folder / "base/sft/model"), (out.name, out / "model")):
                self.bench.meteor(f"commongen-{self.prompts.stem}", self.job, title, model, self.prompts)
        both = list(zip(read_rows(before), read_rows(after), strict=True))
        for one, other in random.Random(1).sample(both, min(SHOWN, len(both))):
            print(f"    {one['prompt']!r}\n      sft: {one['completion']!r}\n      now: {other['completion']!r}")


def print_header() -> None:
    print("| task | prompts | answers | flags | good: SFT | now | gain | people's word pairs: SFT | now |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--tasks", nargs="+", choices=TASKS, default=TASKS[:2])
    parser.add_argument("--flags", type=shlex.split, default=[], help="'--key value ...' of hone rlhf, not for SFT")
    parser.add_argument("--seeds", nargs="+", type=int, default=[], help="of all stages, also of SFT's order")
    parser.add_argument("--picks", action="store_true", help="test the reward model instead of the policy")
    parser.add_argument("--split", choices=("validation", "test"), default="validation")
    parser.add_argument("--prompts", type=int, default=PROMPTS, help="the most prompts")
    parser.add_argument("--model", default="", help="replaces the model of each task")
    parser.add_argument("--sources", type=Path, help="as for hone recipe")
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    bench = Bench(options.hone, options.data, options.work, [])
    sources = flags(sources=options.sources) if options.sources else []
    print_header()
    for name in options.tasks:
        for seed in options.seeds or [None]:
            task = Task(name, bench, options.split, options.prompts, sources, options.model, seed)
            task.prepare()
            task.trial(options.flags, options.picks)


if __name__ == "__main__":
    main()
