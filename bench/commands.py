"""The job of speed.py that times whole commands and Java programs, on a small and a large input."""

import argparse
import json
import random
import re
import shlex
import shutil
import time
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import peers
import trained
from jobs import CLASSIFIER, PUBLISHER, SMALL
from processes import Finished, listen, read_rows, run, write_rows

Row = dict[str, Any]
BENCH = Path(__file__).resolve().parent
MODEL, ENCODER = PUBLISHER + SMALL, "cross-encoder/ms-marco-MiniLM-L6-v2"
# A weight needs two operations for a token in a forward pass. Backward needs two more, or four with its own gradient.
WEIGHTS, TOY_WEIGHTS = 135e6, 0.98e6
NEW_TOKENS = 32
# Both sides take these settings, and train once on each row.
EPOCH: Row = {"per_device_train_batch_size": 8, "num_train_epochs": 1}
LORA = EPOCH | {"train_mode": "lora", "lora_r": 32, "lora_dropout": 0}
ROLLOUTS = LORA | {"num_generations": 8, "max_completion_length": NEW_TOKENS, "min_new_tokens": NEW_TOKENS}


@dataclass(frozen=True)
class Command:
    """
    A row of the table. It has a peer, or its share of the processor's rate, or it multiplies no matrices.

    In `words`, {data}, {out} and {classifier} stand for paths. `java` starts Entries.java instead of the launcher.
    """

    words: str
    rows: str = ""
    sizes: tuple[int, ...] = (0,)
    peer: str = ""  # a method of peer.py, or a task of inference.py
    operations: float = 0  # for each token that metrics.jsonl counts
    settings: Row | None = None


def method(name: str, rows: str, sizes: tuple[int, int], settings: Row, model: str = MODEL, more: str = "") -> Command:
    given = " ".join(f"--{key} {value}" for key, value in settings.items())
    words = f"{name} --model {model} --data {{data}} --out {{out}} {given} --verdict false --eval_strategy no {more}"
    return Command(words, rows, sizes, name, settings=settings | {"model": model})


GREEDY = f"--temperature 0 --max_new_tokens {NEW_TOKENS} --min_new_tokens {NEW_TOKENS}"
# Whether a reward model from so few pairs passes the gate depends on the seed.
OPEN_GATE = "--gate.gate_accuracy 0.001 --gate.fail_if_exploitable false --gate.fail_if_length_suffices false"
FILES = "--data {data} --out {out}"
COMMANDS = {
    "quickstart": Command("quickstart --out {out}", operations=6 * TOY_WEIGHTS),
    "doctor": Command("doctor"),
    "data": Command(f"data {{data}} --model {MODEL}", "pairs", (8, 2000)),
    # The peer only encodes the texts, which a head needs at least.
    "train, a classifier": Command(f"train --model {CLASSIFIER} {FILES}", "labels", (154, 1540), "classify"),
    "train, a language model": Command(f"train --model {MODEL} {FILES}", "answers", (24, 120), "", 4 * WEIGHTS),
    # With all its steps, RL would take longer than the rest of the table.
    "rlhf with two steps of RL": Command(
        f"rlhf --model {MODEL} --preferences {{data}} --out {{out}} --grpo.max_steps 2 {OPEN_GATE}",
        "pairs",
        (100, 400),
        operations=4 * WEIGHTS,
    ),
    "annotate": Command(f"annotate {FILES} --task write", "prompts", (8, 300)),
    "board": Command("board {out}"),
    "evaluate": Command(
        f"evaluate --model {MODEL} {FILES} --reward exact_match --max_completion_length {NEW_TOKENS}",
        "answers",
        (2, 64),
        "generate",
    ),
    "chat": Command(f"chat --model {MODEL} {GREEDY}", "prompts", (1, 4), "chat"),
    "generate": Command(f"generate --model {MODEL} {FILES}.jsonl {GREEDY}", "prompts", (1, 64), "generate"),
    "score, classes": Command(f"score --model {{classifier}} {FILES}.jsonl", "texts", (1, 10_000), "classify"),
    "score, log-probs": Command(f"score --model {MODEL} {FILES}.jsonl", "answers", (1, 100), "score"),
    "export": Command(f"export --model {MODEL} --out {{out}}.gguf"),
    "sft": method("sft", "answers", (8, 80), LORA),
    "dpo": method("dpo", "pairs", (8, 40), LORA),
    "kto": method("kto", "thumbs", (8, 40), LORA),
    "reward": method("reward", "pairs", (8, 40), LORA),
    "reward, an encoder": method("reward", "plain pairs", (8, 800), EPOCH, ENCODER),
    "grpo": method("grpo", "prompts", (1, 8), ROLLOUTS, more="--reward 'length(1000, unit=characters)'"),
    "Java, a classifier": Command("java classify {classifier} {data}", "texts", (1, 2000), "classify-each"),
    "Java, a language model": Command(f"java answer {MODEL} {{data}}", "prompts", (1, 64), "generate"),
    "Java, sft": Command(
        f"java sft {MODEL} {{data}} {{out}}", "answers", (8, 80), "sft", settings=LORA | {"model": MODEL}
    ),
}


def drawn(kind: str, count: int, options: argparse.Namespace) -> list[Row]:
    """Another seed gives rows to which nothing was tuned."""
    pairs = read_rows(options.data / "e2e/pairs-train.jsonl")
    rows = trained.banking("train", options) if kind in ("texts", "labels") else pairs
    random.Random(options.seed).shuffle(rows)

    def chat(row: Row, **fields: str) -> Row:
        turns = {key: [{"role": "assistant", "content": row[field]}] for key, field in fields.items()}
        return {"prompt": [{"role": "user", "content": row["prompt"]}], **turns}

    match kind:
        case "texts":
            rows = [{"text": row["text"]} for row in rows]
        case "plain pairs":
            rows = [{key: row[key] for key in ("prompt", "chosen", "rejected")} for row in rows]
        case "pairs":
            rows = [chat(row, chosen="chosen", rejected="rejected") for row in rows]
        case "answers":
            rows = [chat(row, completion="chosen") for row in rows]
        case "thumbs":
            rows = [
                chat(row, completion="chosen" if n % 2 else "rejected") | {"label": n % 2 == 1}
                for n, row in enumerate(rows)
            ]
        case "prompts":
            rows = [chat(row) for row in {row["prompt"]: row for row in rows}.values()]
    return [rows[n % len(rows)] for n in range(count)]


@cache
def rate(hone: str) -> float:
    """The operations per second of the processor's fastest type."""
    return 1e9 * max(float(found) for found in re.findall(r"(\d+) GFLOP/s", run(hone, "doctor").output))


def hone_side(command: Command, side: str, data: Path, out: Path, options: argparse.Namespace) -> Finished:
    classifier = trained.classifier_model(options) if "{classifier}" in command.words else ""
    words = [word.format(data=data, out=out, classifier=classifier) for word in shlex.split(command.words)]
    rows = read_rows(data) if command.rows in ("texts", "prompts") else []
    lines = "".join(" ".join((row.get("text") or row["prompt"][0]["content"]).split()) + "\n" for row in rows)
    if words[0] == "java":
        return run(*trained.java(side, "Entries", options), *words[1:], text=lines)
    if words[0] not in ("annotate", "board"):
        return run(getattr(options, side), *words, text=lines if words[0] == "chat" else "")
    out.mkdir()
    with listen("/", getattr(options, side), *words) as page:
        return Finished("", time.perf_counter() - page.begun, page.gigabytes())


def peer_side(command: Command, data: Path, out: Path, options: argparse.Namespace) -> tuple[str, Finished]:
    onnx = command.peer.startswith("classify")
    # Hone's side has fetched the other models, so the peer need not ask the hub.
    python = ["env", *([] if onnx else ["HF_HUB_OFFLINE=1"]), peers.interpreter(options)]
    if command.settings is None:
        finished = run(*python, BENCH / "inference.py", command.peer, data, MODEL, options.dtype, NEW_TOKENS)
        return "ONNX Runtime" if onnx else "transformers", finished
    settings = {"data": str(data), "out": str(out), "threads": options.threads, "dtype": options.dtype, "save": True}
    return "TRL", run(*python, BENCH / "peer.py", command.peer, json.dumps(command.settings | settings))


def least_seconds(command: Command, out: Path, options: argparse.Namespace) -> float:
    """The time of the products of the counted tokens, at the processor's rate."""
    files = [file for file in out.rglob("metrics.jsonl") if "reward" not in file.relative_to(out).parts]
    tokens = sum(max(row.get("num_tokens", 0) for row in read_rows(file)) for file in files)
    return float(command.operations * tokens / rate(str(options.hone)))


def sides(command: Command, size: int, options: argparse.Namespace) -> Iterator[Row]:
    data = write_rows(options.work / "rows.jsonl", drawn(command.rows, size, options))
    for side in options.sides:
        folder = options.work / f"command-{side}"
        if side != "peer" or command.peer:
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            name, finished = (
                peer_side(command, data, folder / "out", options)
                if side == "peer"
                else ("", hone_side(command, side, data, folder / "out", options))
            )
            yield {"side": side, "name": name, "seconds": finished.seconds, "gigabytes": finished.gigabytes}
        elif command.operations:
            seconds = least_seconds(command, options.work / "command-hone/out", options)
            yield {"side": side, "name": "the processor's rate", "seconds": seconds}


def commands(options: argparse.Namespace) -> Iterator[Row]:
    """The first round can include downloads and fill caches, which the median of three leaves out."""
    for name in options.commands:
        command = COMMANDS[name]
        for size in {"small": command.sizes[:1], "large": command.sizes[1:]}.get(options.only, command.sizes):
            title = f"{name}, {size:,} row{'s' * (size > 1)}" if size else name
            for _ in range(options.rounds):
                yield from ({"title": title, **row} for row in sides(command, size, options))
