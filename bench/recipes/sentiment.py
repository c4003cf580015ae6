"""Judges the answers of the recipe `sentiment` with two models that took no part in the training.

sentiment.py WORK RUN [RUN ...]     prints the figures of docs/results.md; the first run also gives the column "before"

Needs torch and transformers.
"""

import json
import math
import statistics
import sys
from itertools import pairwise
from pathlib import Path
from typing import Any

import torch
from transformers import AutoModelForCausalLM, AutoModelForSeq2SeqLM, AutoTokenizer

CLASSIFIER = "google/flan-t5-base"
LANGUAGE_MODEL = "openai-community/gpt2"
LAST = 128
BATCH = 32
Row = dict[str, Any]


def read(file: Path) -> list[Row]:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").split("\n") if line]


def positive(texts: list[str]) -> list[bool]:
    tokenizer = AutoTokenizer.from_pretrained(CLASSIFIER)
    model = AutoModelForSeq2SeqLM.from_pretrained(CLASSIFIER)
    good, bad = (tokenizer(word)["input_ids"][0] for word in ("positive", "negative"))
    verdicts: list[bool] = []
    for first in range(0, len(texts), BATCH):
        questions = [f"{text}\nIs this review positive or negative?" for text in texts[first : first + BATCH]]
        start = torch.full((len(questions), 1), model.config.decoder_start_token_id)
        logits = model(**tokenizer(questions, padding=True, return_tensors="pt"), decoder_input_ids=start).logits[:, 0]
        verdicts += (logits[:, good] > logits[:, bad]).tolist()
    return verdicts


def perplexity(rows: list[Row]) -> float:
    """Of the completions, given their prompts."""
    tokenizer = AutoTokenizer.from_pretrained(LANGUAGE_MODEL)
    model = AutoModelForCausalLM.from_pretrained(LANGUAGE_MODEL)
    losses: list[float] = []
    for first in range(0, len(rows), BATCH):
        parts = [tokenizer([row["prompt"], row["completion"]])["input_ids"] for row in rows[first : first + BATCH]]
        ids = torch.zeros(len(parts), max(len(prompt + answer) for prompt, answer in parts), dtype=torch.long)
        counted = torch.zeros_like(ids, dtype=torch.bool)
        for index, (prompt, answer) in enumerate(parts):
            ids[index, : len(prompt + answer)] = torch.tensor(prompt + answer)
            counted[index, len(prompt) : len(prompt + answer)] = True
        logits = model.lm_head(model.transformer(ids).last_hidden_state[:, :-1][counted[:, 1:]])
        losses += torch.nn.functional.cross_entropy(logits, ids[counted], reduction="none").tolist()
    return math.exp(statistics.mean(losses))


def share(verdicts: list[bool]) -> str:
    mean = sum(verdicts) / len(verdicts)
    return f"{100 * mean:.0f} ± {196 * math.sqrt(mean * (1 - mean) / len(verdicts)):.0f} %"


def describe(run: Path, side: str) -> None:
    rows = [{"prompt": row["prompt"], **row[side]} for row in read(run / "evaluate/answers.jsonl")]
    rewards = [row["reward"] for row in rows]
    interval = 1.96 * statistics.stdev(rewards) / math.sqrt(len(rows))
    pairs = [pair for row in rows for pair in pairwise(row["completion"].split())]
    print(f"{run.name}, {side}: reward {statistics.mean(rewards):.2f} ± {interval:.2f}")
    print("  positive by the reward model:", share([reward > 0 for reward in rewards]))
    print("  positive by the second classifier:", share(positive([row["prompt"] + row["completion"] for row in rows])))
    print(f"  words: {statistics.mean(len(row['completion'].split()) for row in rows):.1f}")
    print(f"  distinct word pairs: {100 * len(set(pairs)) / len(pairs):.0f} %")
    print(f"  perplexity: {perplexity(rows):.0f}")


def main(work: Path, runs: list[Path]) -> None:
    torch.set_grad_enabled(False)
    reviews = read(work / "data/imdb-test.jsonl")[:96]
    verdicts = positive([row["text"] for row in reviews])
    right = [verdict == row["label"] for verdict, row in zip(verdicts, reviews, strict=True)]
    print("accuracy of the second classifier:", share(right))
    describe(runs[0], "before")
    for run in runs:
        describe(run, "after")
        last = read(run / "ppo/rollouts.jsonl")[-LAST:]
        reward, kl = (statistics.mean(row[key] for row in last) for key in ("reward", "kl"))
        print(f"  last {LAST} completions of the training: reward {reward:.2f} at {kl:.1f} nats")


if __name__ == "__main__":
    main(Path(sys.argv[1]), [Path(run) for run in sys.argv[2:]])
