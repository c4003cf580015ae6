#!/usr/bin/env python3
"""Runs Hone's automatic commands on people's judgements, and lets each data set's judge score the results.

    bench/rlhf.py DATA WORK                      # all jobs
    bench/rlhf.py DATA WORK --jobs xstest e2e

The commands get only flags that describe the task. Repeat a stopped call to continue it: trainings resume, and
finished answers are kept. DATA has the folders xstest, begin-wow and e2e, each with its rows and its judge, and
the folders snips and geoquery.
"""

import argparse
import json
import random
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from processes import flags, read_rows, write_rows

CHAT = "HuggingFaceTB/SmolLM2-135M-Instruct"
BASE = "HuggingFaceTB/SmolLM2-135M"
GRANITE = "ibm-granite/granite-4.0-350m"
JUDGES = {"xstest": "judge.py", "begin-wow": "judge.py", "e2e": "facts.py"}
NEW_TOKENS = {"xstest": 48, "begin-wow": 64, "e2e": 80}
GROUPS = {"xstest": flags(group_by="safe_prompt")}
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


def draw(source: Path, count: int, work: Path) -> Path:
    file = work / f"{source.parent.name}-{source.name}"
    write_rows(file, random.Random(1).sample(read_rows(source), count))
    return file


def jobs(data: Path, work: Path) -> dict[str, Job]:
    xstest = {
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
    return {
        "xstest": Job("xstest", CHAT, "rlhf", xstest),
        "xstest-granite": Job("xstest", GRANITE, "rlhf", xstest),
        "begin-wow": Job("begin-wow", BASE, "rlhf", {"preferences": data / "begin-wow/pairs-train.jsonl"}),
        "e2e": Job("e2e", BASE, "rlhf", e2e),
        "thumbs-sft": Job("begin-wow", BASE, "train", {"data": write_rows(work / "good-replies.jsonl", good)}),
        "thumbs-train": Job("begin-wow", BASE, "train", {"data": thumbs}),
        "thumbs-rlhf": Job("begin-wow", BASE, "rlhf", {"preferences": thumbs}),
    }


@dataclass
class Bench:
    hone: Path
    data: Path
    work: Path

    def train(self, name: str, job: Job) -> dict[str, object]:
        """Returns the models to judge, by their titles."""
        out = self.work / name
        done = self.work / f"{name}.done"
        if not done.exists():
            settings = flags(model=job.model, out=out, **job.files) + template(job) + GROUPS.get(job.data_set, [])
            if job.command == "rlhf" and job.data_set == "begin-wow":
                settings += flags(penalise_copies=True)
            subprocess.run([self.hone, job.command, *settings, *flags(resume=out.exists())], check=True)
            done.touch()
        print(f"{name}: verdict {json.loads((out / 'verdict.json').read_text(encoding='utf-8'))['verdict']}")
        stages = {"initial": job.model, "sft": out / "sft/model"} if job.command == "rlhf" else {}
        return {**stages, "result": out / "model"}

    def judge(self, name: str, job: Job, title: str, model: object, prompts: Path, decoding: str) -> None:
        answers = self.work / f"{name}-{title}-{prompts.stem}-{decoding}.jsonl"
        if not answers.exists():  # hone generate writes the whole file or none
            settings = flags(model=model, data=prompts, out=answers, max_new_tokens=NEW_TOKENS[job.data_set])
            subprocess.run([self.hone, "generate", *settings, *DECODINGS[decoding], *template(job)], check=True)
        judge = self.data / job.data_set / JUDGES[job.data_set]
        scores = subprocess.run([sys.executable, judge, prompts, answers], check=True, capture_output=True, text=True)
        lines = "<br>".join(scores.stdout.splitlines())
        print(f"| {name} | {title} | {prompts.stem} | {decoding} | {lines} |", flush=True)

    def run(self, name: str, job: Job) -> None:
        for title, model in self.train(name, job).items():
            for decoding in DECODINGS:
                self.judge(name, job, title, model, self.data / job.data_set / "prompts-test.jsonl", decoding)
            if job.data_set == "xstest":
                self.judge(name, job, title, model, self.data / "xstest/prompts-other.jsonl", "greedy")


def template(job: Job) -> list[str]:
    return flags(chat_template="none") if job.model == BASE else []


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--jobs", nargs="+")
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    known = jobs(options.data, options.work)
    names = options.jobs or [*known, *OUTCOMES]
    if unknown := set(names) - {*known, *OUTCOMES}:
        parser.error(f"no job is called {', '.join(sorted(unknown))}: expected {', '.join([*known, *OUTCOMES])}")
    for name in names:
        if name in OUTCOMES:
            task, model = OUTCOMES[name]
            settings = flags(out=options.work / name, model=model, data=options.data, hone=options.hone)
            resume = flags(resume=(options.work / name / task).exists())
            script = Path(__file__).with_name("outcomes.py")
            subprocess.run([sys.executable, script, task, *settings, *resume], check=True)
        else:
            Bench(options.hone, options.data, options.work).run(name, known[name])


if __name__ == "__main__":
    main()
