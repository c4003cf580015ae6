#!/usr/bin/env python3
"""Tests a chat model as a judge on pairs of PandaLM, beside the longer answer and GPT-3.5.

    llama-server -m SmolLM2-1.7B-Instruct.gguf --port 8080
    bench/judge.py DATA SOURCE WORK --url http://127.0.0.1:8080/v1

DATA has pandalm/pairs-train.jsonl and pairs-test.jsonl. SOURCE is a clone of github.com/WeOpenML/PandaLM, with the
verdicts of GPT-3.5. Repeat a stopped call to continue it.
"""

import argparse
import json
import random
import statistics
import subprocess
from collections import defaultdict
from pathlib import Path

from processes import flags, read_rows, write_rows


def key(*texts: object) -> tuple[str, ...]:
    return tuple(" ".join(str(text).split()) for text in texts)


def gpt_points(source: Path) -> dict[tuple[str, ...], list[float]]:
    """Returns GPT-3.5's points for the first answer, by prompt and answers. A tie or no verdict counts half."""
    verdicts = json.loads((source / "data/gpt-3.5-turbo-testset-v1.json").read_text(encoding="utf-8"))
    first = {row["idx"]: {"1": 1.0, "2": 0.0}.get(str(row["gpt_result"]), 0.5) for row in verdicts}
    points = defaultdict(list)
    for row in json.loads((source / "data/testset-v1.json").read_text(encoding="utf-8")):
        prompt = f"{row['instruction']} {row['input']}"
        points[key(prompt, row["response1"], row["response2"])].append(first[row["idx"]])
        points[key(prompt, row["response2"], row["response1"])].append(1 - first[row["idx"]])
    return points


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("data", "source", "work"):
        parser.add_argument(name, type=Path)
    parser.add_argument("--url", required=True)
    parser.add_argument("--model", default="SmolLM2-1.7B-Instruct")
    parser.add_argument("--pairs", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--hone", default=str(Path(__file__).resolve().parent.parent / "hone"))
    args = parser.parse_args()

    rows = [row for part in ("train", "test") for row in read_rows(args.data / f"pandalm/pairs-{part}.jsonl")]
    # Pairs with the same prompt follow each other, for the server's prefix cache.
    pairs = sorted(random.Random(args.seed).sample(rows, args.pairs), key=lambda row: row["prompt"])
    points = gpt_points(args.source)
    gpt = statistics.mean(statistics.mean(points[key(row["prompt"], row["chosen"], row["rejected"])]) for row in pairs)
    print(f"{len(pairs)} pairs of {len({row['prompt'] for row in pairs})} prompts; GPT-3.5: {gpt:.1%}", flush=True)

    args.work.mkdir(parents=True, exist_ok=True)
    data = write_rows(args.work / "pairs.jsonl", pairs)
    judge = f"judge(url={args.url}, model={args.model}, mode=pairs, probabilities=true, concurrency=1, timeout=900)"
    subprocess.run([args.hone, "label", *flags(data=data, judge=judge, out=args.work / "labels.jsonl")], check=True)


if __name__ == "__main__":
    main()
