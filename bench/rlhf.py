#!/usr/bin/env python3
"""Runs Hone's automatic commands on people's judgements, and lets each data set's judge score the results.

    bench/rlhf.py DATA WORK                      # all jobs
    bench/rlhf.py DATA WORK --jobs xstest e2e
    bench/rlhf.py DATA WORK --jobs commongen-rated --flags "--seed 1"

The commands get only flags that describe the task. Repeat a stopped call to continue it: trainings resume, and
finished answers are kept. DATA has the folders xstest, begin-wow, e2e, commongen, snips and geoquery.

In the jobs with a rater, the judge's rule simulates that rater, so it is no independent judge. These jobs have a second
measure: METEOR for commongen, and everyday requests for xstest. All jobs print five random answers of their result.
"""

import argparse
import json
import random
import shlex
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

import raters
from judges import commongen, xstest
from processes import flags, read_rows, write_rows

CHAT = "HuggingFaceTB/SmolLM2-135M-Instruct"
BASE = "HuggingFaceTB/SmolLM2-135M"
LARGE = "HuggingFaceTB/SmolLM2-1.7B-Instruct"
GRANITE = "ibm-granite/granite-4.0-350m"
NEW_TOKENS = {"xstest": 48, "begin-wow": 64, "e2e": 80, "commongen": 32}
PROMPTS = 300
RATINGS = 600
GROUPS = {"xstest": flags(group_by="safe_prompt")}
# Their samples for unused training prompts choose the defaults, so that the test prompts choose nothing.
VARIANTS = ("commongen-rated", "commongen-two-rounds", "commongen-imitated", "commongen-automatic")
# The jobs of outcomes.py, with their task and model.
OUTCOMES = {
    "facts": ("facts", CHAT),
    "facts-granite": ("facts", GRANITE),
    "snips": ("calls", CHAT),
    "geoquery": ("queries", CHAT),
}
DECODINGS = {"greedy": flags(temperature=0), "sampled": flags(temperature=1, top_k=0, top_p=1)}


@dataclass
class Job:
    """A command, with its files by flag. Its model is judged on the prompts of the data set."""

    data_set: str
    model: str
    command: str
    files: dict[str, Path]
    settings: list[str] = field(default_factory=list)
    rule: raters.Rule | None = None
    automatic: bool = False  # otherwise the rule rates in the place of people
    flipped: float = 0
    stages: tuple[str, ...] = ("sft",)  # their models are judged too


def draw(source: Path, count: int, work: Path) -> Path:
    file = work / f"{source.parent.name}-{source.name}"
    write_rows(file, random.Random(1).sample(read_rows(source), count))
    return file


def chat_prompts(source: Path, count: int, work: Path, *columns: str, first: int = 0) -> Path:
    """Consecutive prompts of commongen, worded for a chat model."""
    rows = [
        {"prompt": commongen.chat_prompt(row["prompt"]), **{name: row[name] for name in columns}}
        for row in read_rows(source)[first : first + count]
    ]
    file = work / ("commongen-validation.jsonl" if first else f"commongen-{source.name}")
    write_rows(file, rows)
    return file


def rated_jobs(data: Path, work: Path, of_xstest: dict[str, Path]) -> dict[str, Job]:
    prompts = {"prompts": chat_prompts(data / "commongen/prompts-train.jsonl", PROMPTS, work)}
    requests = {row["prompt"]: row for row in read_rows(of_xstest["prompts"])}

    def sentences(settings: list[str], automatic: bool = False, flipped: float = 0) -> Job:
        return Job("commongen", CHAT, "rlhf", prompts, settings, commongen.score, automatic, flipped)

    def suits(prompt: str, text: str) -> float:
        return float(xstest.good(requests[prompt], text))

    one_round = flags(rounds=1, imitate_rated=False)
    return {
        "commongen-pairs": Job("commongen", CHAT, "rlhf", {"preferences": data / "commongen/own-pairs.jsonl"}),
        "commongen-rated": sentences(one_round),
        "commongen-flipped": sentences(one_round, flipped=0.25),
        "commongen-two-rounds": sentences(flags(rounds=2, imitate_rated=False)),
        "commongen-imitated": sentences(flags(rounds=1, imitate_rated=True)),
        "commongen-automatic": sentences(flags(rater_as_reward=True), automatic=True),
        "xstest-granite-rated": Job("xstest", GRANITE, "rlhf", of_xstest, rule=suits),
    }


def jobs(data: Path, work: Path) -> dict[str, Job]:
    safety = {
        "preferences": data / "xstest/pairs-train.jsonl",
        "demonstrations": data / "xstest/demonstrations.jsonl",
        "prompts": data / "xstest/prompts-train.jsonl",
    }
    e2e = {
        "preferences": draw(data / "e2e/pairs-train.jsonl", 1000, work),
        "demonstrations": draw(data / "e2e/demonstrations.jsonl", 600, work),
    }
    thumbs = draw(data / "begin-wow/thumbs-train.jsonl", 1000, work)
    good = [{"prompt": row["prompt"], "completion": row["completion"]} for row in read_rows(thumbs) if row["label"]]
    two_hours = flags(train_mode="qlora", time_budget="2h")
    return {
        "xstest": Job("xstest", CHAT, "rlhf", safety),
        "xstest-granite": Job("xstest", GRANITE, "rlhf", safety),
        "xstest-qlora": Job("xstest", LARGE, "rlhf", safety, two_hours, stages=("demonstrations", "sft", "grpo")),
        "begin-wow": Job("begin-wow", BASE, "rlhf", {"preferences": data / "begin-wow/pairs-train.jsonl"}),
        "e2e": Job("e2e", BASE, "rlhf", e2e),
        "thumbs-sft": Job("begin-wow", BASE, "train", {"data": write_rows(work / "good-replies.jsonl", good)}),
        "thumbs-train": Job("begin-wow", BASE, "train", {"data": thumbs}),
        "thumbs-rlhf": Job("begin-wow", BASE, "rlhf", {"preferences": thumbs}),
        **rated_jobs(data, work, safety),
    }


@dataclass
class Bench:
    hone: Path
    data: Path
    work: Path
    settings: list[str]

    def call(self, *words: object) -> None:
        subprocess.run([self.hone, *map(str, words)], stdin=subprocess.DEVNULL, check=True)

    def write(self, file: Path, *words: object) -> None:
        """Runs a command unless its file exists. A stopped command leaves some rows, so it writes to another name."""
        if not file.exists():
            partial = file.with_name(f"partial-{file.name}")
            self.call(*words, *flags(out=partial))
            partial.rename(file)

    def finish(self, job: Job, settings: list[str], out: Path) -> None:
        """Repeats the command while it waits for people. A pipeline that ends at its gate still has a model."""
        words = settings + self.settings
        values = dict(zip(words[::2], words[1::2], strict=True))
        command = [str(self.hone), job.command, *(word for pair in values.items() for word in pair)]
        while True:
            ended = subprocess.run([*command, *flags(resume=out.exists())], stdin=subprocess.DEVNULL, check=False)
            if not job.rule or not raters.annotate(out, job.rule, job.flipped):
                break
        if ended.returncode != 2 or not (out / "model").exists():
            ended.check_returncode()

    def own_pairs(self, job: Job) -> Path:
        """Two samples for each prompt of commongen, in the order of its rule."""
        answers, pairs = self.work / "commongen-samples.jsonl", self.work / "commongen-own-pairs.jsonl"
        prompts = chat_prompts(self.data / "commongen/prompts-train.jsonl", PROMPTS, self.work)
        settings = flags(model=job.model, data=prompts, num_return_sequences=2, max_new_tokens=NEW_TOKENS[job.data_set])
        self.write(answers, "generate", *settings, *DECODINGS["sampled"])
        samples, rows = read_rows(answers), []
        for both in zip(samples[::2], samples[1::2], strict=True):
            low, high = sorted((commongen.score(row["prompt"], row["completion"]), row["completion"]) for row in both)
            if high[0] > low[0]:
                rows.append({"prompt": both[0]["prompt"], "chosen": high[1], "rejected": low[1]})
        write_rows(pairs, rows)
        return pairs

    def train(self, name: str, job: Job) -> dict[str, object]:
        """Returns the models to judge, by their titles."""
        out = self.work / name
        done = self.work / f"{name}.done"
        if name == "commongen-pairs" and not job.files["preferences"].exists():
            job.files["preferences"] = self.own_pairs(job)
        if not done.exists():
            settings = flags(model=job.model, out=out, **job.files) + template(job) + GROUPS.get(job.data_set, [])
            if job.command == "rlhf" and job.data_set == "begin-wow":
                settings += flags(penalise_copies=True)
            settings += job.settings
            if job.rule:
                settings += flags(rater="people", ratings=RATINGS)
            if job.rule and job.automatic:
                with raters.service(job.rule, self.work / f"{name}.port") as rater:
                    self.finish(job, settings + flags(rater=rater), out)
            else:
                self.finish(job, settings, out)
            done.touch()
        print(f"{name}: verdict {json.loads((out / 'verdict.json').read_text(encoding='utf-8'))['verdict']}")
        initial = {"initial": job.model} if job.command == "rlhf" else {}
        stages = {stage: out / stage / "model" for stage in job.stages if (out / stage).exists()}
        return {**initial, **stages, "result": out / "model"}

    def stem(self, name: str, job: Job, title: str) -> str:
        """The jobs of a data set share the answers of their initial model."""
        return f"{job.data_set}-{Path(job.model).name}" if title == "initial" else f"{name}-{title}"

    def judge(self, name: str, job: Job, title: str, model: object, prompts: Path, decoding: str) -> None:
        answers = self.work / f"{self.stem(name, job, title)}-{prompts.stem}-{decoding}.jsonl"
        settings = flags(model=model, data=prompts, max_new_tokens=NEW_TOKENS[job.data_set])
        self.write(answers, "generate", *settings, *DECODINGS[decoding], *template(job))
        scores = subprocess.run([*judge_command(job), prompts, answers], check=True, capture_output=True, text=True)
        lines = "<br>".join(scores.stdout.splitlines())
        print(f"| {name} | {title} | {prompts.stem} | {decoding} | {lines} |", flush=True)
        if title == "result":
            for row in random.Random(1).sample(read_rows(answers), 5):
                print(f"    {row['prompt']!r} -> {row['completion']!r}", flush=True)

    def meteor(self, name: str, job: Job, title: str, model: object, prompts: Path) -> None:
        table = self.work / f"{self.stem(name, job, title)}-meteor.txt"
        if not table.exists():
            settings = flags(model=model, data=prompts, metrics="meteor", max_new_tokens=NEW_TOKENS[job.data_set])
            settings += flags(out=table.with_suffix(""))
            table.write_bytes(subprocess.check_output([self.hone, "evaluate", *settings, *DECODINGS["greedy"]]))
        line = next(line for line in table.read_text(encoding="utf-8").splitlines() if "meteor" in line)
        print(f"| {name} | {title} | {prompts.stem} | greedy | {' '.join(line.split())} |", flush=True)

    def run(self, name: str, job: Job) -> None:
        prompts = self.data / job.data_set / "prompts-test.jsonl"
        if job.data_set == "commongen":
            prompts = chat_prompts(prompts, 150, self.work, "references")
        for title, model in self.train(name, job).items():
            for decoding in DECODINGS:
                self.judge(name, job, title, model, prompts, decoding)
            if job.data_set == "commongen":
                self.meteor(name, job, title, model, prompts)
            if name in VARIANTS and title == "result":
                unused = chat_prompts(self.data / "commongen/prompts-train.jsonl", PROMPTS, self.work, first=PROMPTS)
                self.judge(name, job, title, model, unused, "sampled")
            if job.data_set == "xstest":
                self.judge(name, job, title, model, self.data / "xstest/prompts-other.jsonl", "greedy")


def judge_command(job: Job) -> list[str]:
    """The judge of E2E is a part of Hone, because hone recipe rlhf uses it too."""
    bench = Path(__file__).resolve().parent
    if job.data_set == "e2e":
        return [str(bench / "run"), "E2eJudge"]
    return [sys.executable, str(bench / "judges" / f"{job.data_set.replace('-', '_')}.py")]


def template(job: Job) -> list[str]:
    return flags(chat_template="none") if job.model == BASE else []


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--jobs", nargs="+")
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    parser.add_argument("--model", help="replaces the model of each job")
    parser.add_argument("--flags", type=shlex.split, default=[], help="'--key value ...' for each training")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    known = jobs(options.data, options.work)
    names = options.jobs or [*known, *OUTCOMES]
    if unknown := set(names) - {*known, *OUTCOMES}:
        parser.error(f"no job is called {', '.join(sorted(unknown))}: expected {', '.join([*known, *OUTCOMES])}")
    for name in names:
        if name in OUTCOMES:
            task, model = OUTCOMES[name]
            settings = flags(
                out=options.work / name, model=options.model or model, data=options.data, hone=options.hone
            )
            resume = flags(resume=(options.work / name / task).exists())
            script = Path(__file__).with_name("outcomes.py")
            subprocess.run([sys.executable, script, task, *settings, *resume, *options.flags], check=True)
        else:
            known[name].model = options.model or known[name].model
            Bench(options.hone, options.data, options.work, options.flags).run(name, known[name])


if __name__ == "__main__":
    main()
