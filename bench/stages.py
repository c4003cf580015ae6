"""The jobs of speed.py that time all three stages of RLHF, from the start of each process to its end."""

import argparse
import json
import random
import re
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import peers
from jobs import PUBLISHER, Pipeline, Stages
from processes import flags, read_rows, run, write_rows

Row = dict[str, Any]
BENCH = Path(__file__).resolve().parent
PLAN = re.compile(r"the whole pipeline takes about ([^(\n]*)")
UNITS = {"h": 3600, "min": 60, "s": 1}


def pairs(options: argparse.Namespace) -> list[Row]:
    """A draw keeps all pairs of a prompt, because equal prompts and answers save time."""
    rows = read_rows(options.data / "xstest/pairs-train.jsonl")
    prompts = list(dict.fromkeys(json.dumps(row["prompt"]) for row in rows))
    random.Random(0).shuffle(prompts)
    rows.sort(key=lambda row: prompts.index(json.dumps(row["prompt"])))
    return [{key: row[key] for key in ("prompt", "chosen", "rejected")} for row in rows[: options.pairs]]


def time_account(out: Path, output: str, seconds: float) -> Row:
    """The share of the time outside the steps, and the plan's total. Earlier builds have neither."""
    plan = PLAN.search(output)
    if not plan:
        return {}
    planned = sum(float(number) * UNITS[unit] for number, unit in re.findall(r"([\d.]+) (h|min|s)\b", plan[1]))
    manifests = [json.loads(file.read_text(encoding="utf-8")) for file in out.glob("*/manifest.json")]
    steps = sum(manifest["time_spent"]["steps"] for manifest in manifests)
    return {"outside_steps": 1 - steps / seconds, "planned_seconds": planned}


def pipeline(job: Pipeline, options: argparse.Namespace) -> Iterator[Row]:
    """`hone rlhf` with its defaults. No peer has such a command, so only builds of Hone are compared."""
    data = write_rows(options.work / "pairs.jsonl", pairs(options))
    for _ in range(options.rounds):
        for side in options.sides:
            if side == "peer":
                continue
            out = options.work / f"pipeline-{side}"
            shutil.rmtree(out, ignore_errors=True)
            settings = flags(model=PUBLISHER + job.model, preferences=data, out=out, threads=options.threads)
            finished = run(getattr(options, side), "rlhf", *settings)
            measured = {"side": side, "title": job.title, "seconds": finished.seconds, "gigabytes": finished.gigabytes}
            yield measured | time_account(out, finished.output, finished.seconds)


def stage_rows(options: argparse.Namespace) -> dict[str, list[Row]]:
    def turn(role: str, text: Any) -> Any:
        return [{"role": role, "content": text}] if isinstance(text, str) else text

    chats = [
        {key: turn("user" if key == "prompt" else "assistant", text) for key, text in row.items()}
        for row in pairs(options)
    ]
    random.Random(0).shuffle(chats)
    return {
        "sft": [{"prompt": row["prompt"], "completion": row["chosen"]} for row in chats],
        "reward": chats,
        "grpo": list({json.dumps(row["prompt"]): {"prompt": row["prompt"]} for row in chats}.values()),
    }


def stage(job: Stages, method: str, data: Path, side: str, options: argparse.Namespace) -> Row:
    """Each side continues from its own models."""
    folder = options.work / f"stages-{side}"
    out = folder / method
    shutil.rmtree(out, ignore_errors=True)
    model = PUBLISHER + job.model if method == "sft" else str(folder / "sft/model")
    settings: Row = {"model": model, "data": str(data), "out": str(out), **job.stages[method]}
    settings.update(threads=options.threads, dtype=options.dtype, logging_steps=1, merge_adapter=True)
    if method == "grpo":
        settings["reward_model"] = str(folder / "reward/model")
    if side == "peer":
        finished = run(peers.interpreter(options), BENCH / "peer.py", method, json.dumps(settings))
    else:
        unchecked = flags(shuffle_dataset=False, eval_split=0, verdict=False, samples=0, save_steps=0)
        finished = run(getattr(options, side), method, *flags(**settings), *unchecked)
    steps = sum("loss" in row for row in read_rows(out / "metrics.jsonl"))
    if steps != settings["max_steps"]:
        sys.exit(f"{side} made {steps} of the {settings['max_steps']} steps of {method}; see {out}")
    return {"seconds": finished.seconds, "gigabytes": finished.gigabytes}


def stages(job: Stages, options: argparse.Namespace) -> Iterator[Row]:
    files = {name: write_rows(options.work / f"{name}.jsonl", rows) for name, rows in stage_rows(options).items()}
    for _ in range(options.rounds):
        for side in options.sides:
            parts = {method: stage(job, method, files[method], side, options) for method in job.stages}
            yield {
                "side": side,
                "title": job.title,
                "seconds": sum(part["seconds"] for part in parts.values()),
                "gigabytes": max(part["gigabytes"] for part in parts.values()),
                "stages": parts,
            }
