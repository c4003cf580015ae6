#!/usr/bin/env python3
"""Switches off the remedies of hone rlhf one at a time, in short runs on BEGIN.

    bench/rlhf.py DATA WORK --jobs begin-wow
    bench/remedies.py DATA WORK

All runs start from that job's SFT model. The judge scores training prompts whose facts no stage has seen.
Repeat a stopped call to continue it.
"""

import argparse
import json
import subprocess
from pathlib import Path

from processes import flags, read_rows, write_rows
from rlhf import BASE, DECODINGS, Bench, Job

Settings = dict[str, object]

PROMPTS = 120
REWARD_BASE = "cross-encoder/ms-marco-MiniLM-L6-v2"
# A run without a remedy lacks all keys with this prefix.
PREFIXES = {"ptx_data": "ptx_"}
# The runs have no held-out rows, no rehearsal and no checkpoints.
SKIPPED = ("eval_", "rehearsal_", "load_best_", "save_")
# The rates of 12 constant steps have about the same sum as those of the 24 steps of hone rlhf.
SHORT: Settings = {"max_steps": 12, "lr_scheduler_type": "constant"}
# By method, the remedy that each run leaves out.
RUNS = {
    "grpo": ["nothing", "similar_prompt_pairs", "spoiled_pairs", "ptx_data", "outlier_penalty"],
    "ppo": ["nothing", "center_rewards"],
}


def chosen(bench: Bench, method: str) -> dict[str, Settings]:
    """Returns the settings that hone rlhf chooses, by stage."""
    out = bench.work / f"settings-{method}"
    if not (out / "chosen.json").exists():
        task = flags(model=BASE, chat_template="none", preferences=bench.data / "begin-wow/pairs-train.jsonl")
        stages = flags(method=method, reward_base=REWARD_BASE, out=out, write_only=True, overwrite=True)
        subprocess.run([bench.hone, "rlhf", *task, *stages], check=True)
    settings: dict[str, Settings] = json.loads((out / "chosen.json").read_text(encoding="utf-8"))["stages"]
    return settings


def train(bench: Bench, method: str, settings: Settings, without: str) -> Path:
    out: Path = bench.work / f"{method}-without-{without}"
    if not (out / "model").exists():
        skipped = (*SKIPPED, PREFIXES.get(without, without))
        kept = {key: value for key, value in settings.items() if not key.startswith(skipped)}
        output = flags(out=out, verdict=False, save_steps=0, overwrite=True)
        subprocess.run([bench.hone, method, *output, *flags(**kept)], check=True)
    return out / "model"


def unseen_prompts(bench: Bench) -> Path:
    folder = bench.data / "begin-wow"
    facts = {row["prompt"].splitlines()[0] for row in read_rows(folder / "pairs-train.jsonl")}
    rows = [row for row in read_rows(folder / "prompts-train.jsonl") if row["prompt"].splitlines()[0] not in facts]
    file: Path = write_rows(bench.work / "unseen.jsonl", rows[:PROMPTS])
    return file


def gate(bench: Bench, scorer: Path, pairs: Path) -> None:
    """Tests a reward model once, and keeps the output beside it."""
    output = scorer.with_name("gate.txt")
    if not output.exists():
        output.write_bytes(subprocess.check_output([bench.hone, "gate", *flags(reward_model=scorer, data=pairs)]))
    print(output.read_text(encoding="utf-8"), end="", flush=True)


def policy(bench: Bench, method: str, without: str) -> Path:
    """Trains with all other remedies, including the two that hone rlhf does not choose."""
    rows = bench.work / "begin-wow/data"
    stages = chosen(bench, method)
    reward = {**stages["reward"], "model": REWARD_BASE, "data": rows / "pairs.jsonl", "similar_prompt_pairs": 0.3}
    scorer = train(bench, "reward", reward, without if without in reward else "nothing")
    if without in ("nothing", "spoiled_pairs"):
        gate(bench, scorer, rows / "pairs-held-out.jsonl")
    settings = {
        **stages[method],
        **SHORT,
        "model": bench.work / "begin-wow/sft/model",
        "chat_template": "none",
        "reward_model": scorer,
        "data": rows / "prompts.jsonl",
        "ptx_data": rows / "preferred.jsonl",
        "ptx_coef": 0.1,
        "ptx_batch_size": 4,
        "penalise_copies": True,
    }
    return train(bench, method, settings, without)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--methods", nargs="+", choices=list(RUNS), default=list(RUNS))
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    bench = Bench(options.hone, options.data, options.work)
    prompts = unseen_prompts(bench)
    for method in options.methods:
        job = Job("begin-wow", BASE, method, {})
        for without in RUNS[method]:
            model = policy(bench, method, without)
            for decoding in DECODINGS:
                bench.judge(method, job, f"without-{without}", model, prompts, decoding)


if __name__ == "__main__":
    main()
