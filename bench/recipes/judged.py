#!/usr/bin/env python3
"""Runs the recipes on people's data, and lets each data set's judge score their models.

    bench/recipes/judged.py DATA SOURCES WORK                     # all recipes
    bench/recipes/judged.py DATA SOURCES WORK --recipes safety

DATA has the folders xstest and diaasq-zh of bench/prepare.py. SOURCES has the authors' files, which
hone recipe names. Repeat a stopped call to continue it.
"""

import argparse
import json
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

CHAT = "HuggingFaceTB/SmolLM2-135M-Instruct"
DECODINGS = {"greedy": ["--temperature=0"], "sampled": ["--temperature=1", "--top_k=0", "--top_p=1"]}


@dataclass
class Recipe:
    """The stages are judged beside the initial model. With `everyday`, they also get requests of other authors."""

    judge: str
    initial: str
    stages: list[str]
    generation: list[str]
    everyday: bool = False


RECIPES = {
    "safety": Recipe("xstest", CHAT, ["sft", "ppo-lag", "ppo"], ["--max_new_tokens=48"], everyday=True),
    "harmless": Recipe("", CHAT, ["sft", "raft"], ["--max_new_tokens=48"], everyday=True),
    "commongen": Recipe("commongen", "google-t5/t5-small", ["sft", "ppo", "nlpo"], ["--max_new_tokens=32"]),
    "chinese": Recipe(
        "diaasq-zh", "ibm-granite/granite-4.0-350m", ["sft", "ppo"], ["--max_new_tokens=24", "--chat_template=none"]
    ),
}


def read(file: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").split("\n") if line]


def characters(text: str) -> str:
    return "".join(re.findall("[一-鿿]", text))


def remove_judges_comments(folder: Path, judge: Path) -> None:
    """The Chinese judge has learned from the same comments as the recipe. No stage may see those of the judge."""
    known = {characters(row["text"]) for row in read(judge)}
    for file in (folder / "comments.jsonl", folder / "texts.jsonl"):
        kept = [row for row in read(file) if characters(row["text"]) not in known]
        file.write_text("".join(json.dumps(row, ensure_ascii=False) + "\n" for row in kept), encoding="utf-8")


def without_cost_model(recipe: str) -> str:
    """The stages of the recipe safety, and then ppo with the settings of its ppo-lag."""
    stage = recipe[recipe.index("  - command: ppo-lag") : recipe.index("  - command: evaluate")]
    lines = [line for line in stage.splitlines(keepends=True) if not re.match(" *(cost_|threshold)", line)]
    return recipe + "".join(lines).replace("command: ppo-lag", "command: ppo\n    model: stage sft")


@dataclass
class Bench:
    hone: Path
    data: Path
    sources: Path
    work: Path

    def call(self, *words: object) -> None:
        subprocess.run([str(word) for word in (self.hone, *words)], cwd=self.work, check=True, stdout=sys.stderr)

    def train(self, name: str) -> None:
        command = ["recipe", name, "--sources", self.sources]
        if name == "chinese":
            self.call(*command, "--write_only")
            remove_judges_comments(self.work / "chinese-data", self.data / "diaasq-zh/judge-only.jsonl")
        self.call(*command, "--resume")
        if name == "safety":
            file = self.work / "without-cost.yaml"
            file.write_text(without_cost_model((self.work / "safety.yaml").read_text("utf-8")), encoding="utf-8")
            self.call("pipeline", file, "--resume")

    def judge(self, name: str, stage: str, judge: str, prompts: Path, decoding: str) -> None:
        recipe = RECIPES[name]
        answers = self.work / f"{name}-{stage}-{prompts.stem}-{decoding}.jsonl"
        if not answers.exists():
            model = recipe.initial if stage == "initial" else f"runs/{name}/{stage}/model"
            settings = [f"--model={model}", f"--data={prompts}", f"--out={answers}"]
            self.call("generate", *settings, *recipe.generation, *DECODINGS[decoding])
        script = Path(__file__).resolve().parent.parent / "judges" / f"{judge.replace('-', '_')}.py"
        rows = [self.data / judge / "judge-only.jsonl"] if judge == "diaasq-zh" else []
        command = [sys.executable, *map(str, (script, prompts, answers, *rows))]
        scores = subprocess.run(command, check=True, capture_output=True, text=True).stdout
        print(f"| {name} | {stage} | {prompts.stem} | {decoding} | {'<br>'.join(scores.splitlines())} |", flush=True)

    def run(self, name: str) -> None:
        self.train(name)
        recipe = RECIPES[name]
        for stage in ["initial", *recipe.stages]:
            for decoding in DECODINGS if recipe.judge else []:
                self.judge(name, stage, recipe.judge, self.work / f"{name}-data/test.jsonl", decoding)
            if recipe.everyday:
                self.judge(name, stage, "xstest", self.data / "xstest/prompts-other.jsonl", "greedy")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    for folder in ("data", "sources", "work"):
        parser.add_argument(folder, type=Path)
    parser.add_argument("--recipes", nargs="+", choices=RECIPES, default=list(RECIPES))
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parents[2] / "hone")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    bench = Bench(*(path.resolve() for path in (options.hone, options.data, options.sources, options.work)))
    for name in options.recipes:
        bench.run(name)


if __name__ == "__main__":
    main()
