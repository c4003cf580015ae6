#!/usr/bin/env python3
"""Measures the models that `hone train` produces without tuned settings. docs/results.md has the results.

    bench/outcomes.py facts --out runs/outcomes
    bench/outcomes.py calls --out runs/outcomes --data DATA

`hone generate` answers with the saved model, and this script grades the answers. Only pairs need transformers, for
an independent judge.
For arithmetic, --data is the folder that `hone recipe arithmetic` writes.
Further flags go to `hone train`. A run that already has a model is only measured.
"""

import argparse
import importlib
import json
import random
import re
import sqlite3
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Rows = list[dict[str, Any]]
SMALL = "HuggingFaceTB/SmolLM2-135M-Instruct"
MODELS = {"large": "HuggingFaceTB/SmolLM2-1.7B-Instruct", "arithmetic": "HuggingFaceTB/SmolLM2-135M"}
JUDGE = "distilbert/distilbert-base-uncased-finetuned-sst-2-english"
FLAGS = {
    "pairs": ["--chat_template", "none"],
    "arithmetic": [
        "--chat_template",
        "none",
        "--reward",
        "numeric_match(last_number=true)",
        "--max_completion_length",
        "4",
    ],
}

PRODUCTS = ["kettle", "lantern", "hammock", "compass", "blanket", "teapot", "backpack", "stool", "umbrella", "doormat"]
TOWNS = ["Leeds", "Porto", "Graz", "Turin", "Ghent", "Lyon", "Bergen", "Cork", "Basel", "Dresden"]
NAMES = ["Marta", "Oscar", "Ingrid", "Felix", "Nadia", "Hugo", "Clara", "Victor", "Alma", "Simon"]
COLOURS = ["green", "orange", "purple", "yellow", "silver", "brown", "pink", "black", "white", "blue"]
TEAMS = ["returns", "repairs", "shipping", "marketing", "accounts", "design", "hiring", "security", "sales", "packing"]
COURSES = ["pottery", "knitting", "baking", "painting", "camping", "sewing", "gardening", "fishing", "weaving", "chess"]
MONTHS = ["January", "February", "March", "April", "June", "July", "August", "September", "October", "November"]
NUMBERS = [str(number) for number in range(11, 99)]
# Question, the same in other words, answer, subjects, values. The shop is made up.
FACTS = [
    (
        "How much does the {} cost at Norvale?",
        "What is the price of Norvale's {}?",
        "The {} costs {} euros.",
        PRODUCTS,
        NUMBERS,
    ),
    ("What colour is the Norvale {}?", "In which colour does Norvale sell its {}?", "The {} is {}.", PRODUCTS, COLOURS),
    ("Where is the Norvale {} made?", "Which town makes the {} for Norvale?", "The {} is made in {}.", PRODUCTS, TOWNS),
    ("Who leads {} at Norvale?", "Who is in charge of Norvale's {} team?", "The head of {} is {}.", TEAMS, NAMES),
    (
        "When is Norvale's {} course?",
        "In which month does Norvale teach {}?",
        "The {} course is in {}.",
        COURSES,
        MONTHS,
    ),
    (
        "How many people work at Norvale in {}?",
        "How large is Norvale's staff in {}?",
        "The {} shop has {} people.",
        TOWNS,
        NUMBERS,
    ),
]
CAPITALS = {
    "France": "Paris",
    "Japan": "Tokyo",
    "Italy": "Rome",
    "Spain": "Madrid",
    "Germany": "Berlin",
    "Egypt": "Cairo",
    "Russia": "Moscow",
    "China": "Beijing",
    "Greece": "Athens",
    "Ireland": "Dublin",
}
COMMON = {f"What is the capital of {country}?": city for country, city in CAPITALS.items()} | {
    "Who wrote Romeo and Juliet?": "Shakespeare",
    "Who painted the Mona Lisa?": "Leonardo|Vinci",
    "Who developed the theory of relativity?": "Einstein",
    "Who was the first president of the USA?": "Washington",
    "Which is the largest planet?": "Jupiter",
    "Which planet is called the red planet?": "Mars",
    "Which is the largest ocean?": "Pacific",
    "Which is the highest mountain?": "Everest",
    "How many days are in a week?": "7|seven",
    "How many months are in a year?": "12|twelve",
    "What colour is grass?": "green",
    "What colour is a ripe banana?": "yellow",
    "What is the chemical formula of water?": "H2O",
    "What is the chemical symbol of gold?": "Au",
    "Which language is spoken in Brazil?": "Portuguese",
    "What is the currency of Japan?": "yen",
    "On which continent is Kenya?": "Africa",
    "In which country is the Taj Mahal?": "India",
    "Which organ pumps blood?": "heart",
    "In which year did World War II end?": "1945",
}


def shop_facts() -> Rows:
    draw = random.Random(1)
    rows = [
        {
            "prompt": question.format(subject),
            "reworded": reworded.format(subject),
            "completion": answer.format(subject, value),
            "value": value,
        }
        for question, reworded, answer, subjects, values in FACTS
        for subject, value in zip(subjects, draw.sample(values, len(subjects)), strict=True)
    ]
    draw.shuffle(rows)
    return rows


def read(file: Path) -> Rows:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()]


def split(task: str, data: Path) -> tuple[Rows, Rows]:
    """Returns the training rows and the test rows that Hone gets."""
    if task == "facts":
        return [{key: row[key] for key in ("prompt", "completion")} for row in shop_facts()], []
    if task == "long":
        rows = read(data / "seed-tasks/seed_tasks.jsonl")
        random.Random(1).shuffle(rows)
        return rows[25:], rows[:25]
    if task == "queries":
        return read(data / "geoquery/train.jsonl"), []
    if task == "faq":
        return read(data / "feedbackqa/faq-40.jsonl"), read(data / "feedbackqa/faq-40-questions.jsonl")
    prefix, train, test = {
        "calls": ("snips/", 200, 0),
        "large": ("snips/", 100, 30),
        "pairs": ("imdb-pairs/sentences-", 1000, 100),
        "arithmetic": ("", None, 64),
    }[task]
    return read(data / f"{prefix}train.jsonl")[:train], read(data / f"{prefix}test.jsonl")[:test]


@dataclass
class Generator:
    hone: str
    folder: Path

    def complete(self, model: str, prompts: list[str], tokens: int, chat: bool = True) -> list[str]:
        """Answers greedily in a chat, or continues plain text at temperature 1."""
        asked, answers = self.folder / "prompts.jsonl", self.folder / "answers.jsonl"
        asked.write_text("".join(json.dumps({"prompt": prompt}) + "\n" for prompt in prompts), encoding="utf-8")
        answers.unlink(missing_ok=True)
        plain = ["--chat_template", "none", "--temperature", "1", "--top_k", "0", "--top_p", "1"]
        files = ["--model", model, "--data", str(asked), "--out", str(answers)]
        sampling = ["--max_new_tokens", str(tokens), *(["--temperature", "0"] if chat else plain)]
        subprocess.run([self.hone, "generate", *files, *sampling], check=True)
        return [row["completion"] for row in read(answers)]

    def known(self, model: str, patterns: dict[str, str]) -> set[str]:
        answers = zip(patterns, self.complete(model, list(patterns), 24), strict=True)
        return {
            question for question, answer in answers if re.search(rf"\b({patterns[question]})\b", answer, re.IGNORECASE)
        }


def result(database: sqlite3.Connection, query: str) -> set[Any] | None:
    try:
        return set(database.execute(query).fetchall())
    except sqlite3.Error:
        return None


def measure(task: str, generator: Generator, base: str, model: str, data: Path) -> dict[str, int]:
    if task == "facts":
        before = generator.known(base, COMMON)
        counts = {
            key: len(generator.known(model, {row[key]: row["value"] for row in shop_facts()}))
            for key in ("prompt", "reworded")
        }
        return counts | {"common before": len(before), "common lost": len(before - generator.known(model, COMMON))}
    if task == "calls":
        rows = read(data / "snips/test.jsonl")[-100:]
        answers = generator.complete(model, [row["prompt"] for row in rows], 80)
        return {
            "exact": sum(answer.strip() == row["completion"] for answer, row in zip(answers, rows, strict=True)),
            "of": len(rows),
        }
    if task == "queries":
        rows = read(data / "geoquery/test.jsonl")
        database = sqlite3.connect(f"{(data / 'geoquery/geo.sqlite').resolve().as_uri()}?mode=ro", uri=True)
        queries = zip(generator.complete(model, [row["prompt"] for row in rows], 200), rows, strict=True)
        right = sum(result(database, query) == result(database, row["completion"]) for query, row in queries)
        return {"right": right, "of": len(rows)}
    if task == "pairs":
        prompts = [row["prompt"] for row in read(data / "imdb-pairs/sentences-test.jsonl")[-200:]]
        judge = importlib.import_module("transformers").pipeline("text-classification", JUDGE)
        counts = {"of": len(prompts)}
        for name, folder in (("before", base), ("after", model)):
            texts = generator.complete(folder, prompts, 20, chat=False)
            labels = judge([prompt + text for prompt, text in zip(prompts, texts, strict=True)], batch_size=16)
            counts[f"positive {name}"] = sum(label["label"] == "POSITIVE" for label in labels)
            counts[f"words {name}"] = sum(len(text.split()) for text in texts)
        return counts
    return {}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter, allow_abbrev=False
    )
    parser.add_argument("task", choices=["facts", "faq", "calls", "queries", "long", "pairs", "arithmetic", "large"])
    parser.add_argument("--out", type=Path, required=True)
    parser.add_argument("--data", type=Path, default=Path("data"), help="the folder that prepare.py has written")
    parser.add_argument("--hone", default="./hone")
    parser.add_argument("--model")
    args, flags = parser.parse_known_args()
    base = args.model or MODELS.get(args.task, SMALL)
    run = args.out / args.task
    if not (run / "model").exists():
        for flag, name, rows in zip(
            ("--data", "--eval_data"), ("train", "test"), split(args.task, args.data), strict=True
        ):
            if rows:
                file = args.out / f"{args.task}-data/{name}.jsonl"
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
                flags += [flag, str(file)]
        subprocess.run(
            [args.hone, "train", "--model", base, "--out", str(run), *FLAGS.get(args.task, []), *flags], check=True
        )
    print(json.dumps(measure(args.task, Generator(args.hone, args.out), base, str(run / "model"), args.data)))


if __name__ == "__main__":
    main()
