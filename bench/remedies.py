#!/usr/bin/env python3
"""Switches off the remedies of hone rlhf one at a time, in short runs on BEGIN.

    bench/rlhf.py DATA WORK --jobs begin-wow
    bench/remedies.py DATA WORK

All runs start from that job's SFT model. The judge scores training prompts whose facts no stage has seen.
Repeat a stopped call to continue it.
"""

import argparse
import subprocess
from pathlib import Path

from processes import flags, read_rows, write_rows
from rlhf import BASE, DECODINGS, Bench, Job

Settings = dict[str, object]

PROMPTS = 120
SHORT: Settings = {"verdict": False, "save_steps": 0, "overwrite": True}
REWARD: Settings = {
    "model": "cross-encoder/ms-marco-MiniLM-L6-v2",
    "learning_rate": 7.7e-5,
    "per_device_train_batch_size": 16,
    "num_train_epochs": 2,
    "warmup_ratio": 0.05,
    "spoiled_pairs": 0.5,
    "similar_prompt_pairs": 0.3,
}
# The rates of 12 constant steps have about the same sum as those of the 24 steps of hone rlhf.
POLICY: Settings = {
    "chat_template": "none",
    "max_steps": 12,
    "lr_scheduler_type": "constant",
    "learning_rate": 5.3e-4,
    "train_mode": "lora",
    "merge_adapter": True,
    "lora_r": 32,
    "lora_dropout": 0,
    "per_device_train_batch_size": 32,
    "num_generations": 8,
    "max_completion_length": 80,
    "logging_steps": 1,
    "outlier_penalty": 4,
    "stop_on_collapse": True,
}
METHODS: dict[str, Settings] = {
    "grpo": {"beta": 0.05},
    "ppo": {
        "num_iterations": 1,
        "temperature": 1,
        "critic": "shared",
        "critic_learning_rate": 3e-4,
        "lam": 1,
        "center_rewards": True,
    },
}
# Each run has a method, and the setting that it leaves out.
RUNS = [
    ("grpo", "nothing"),
    ("grpo", "similar_prompt_pairs"),
    ("grpo", "spoiled_pairs"),
    ("grpo", "ptx_data"),
    ("grpo", "outlier_penalty"),
    ("ppo", "nothing"),
    ("ppo", "center_rewards"),
]


def train(bench: Bench, method: str, settings: Settings, without: str) -> Path:
    out: Path = bench.work / f"{method}-without-{without}"
    if not (out / "model").exists():
        kept = {key: value for key, value in settings.items() if key != without}
        subprocess.run([bench.hone, method, *flags(out=out, **SHORT, **kept)], check=True)
    return out / "model"


def unseen_prompts(bench: Bench) -> Path:
    folder = bench.data / "begin-wow"
    facts = {row["prompt"].splitlines()[0] for row in read_rows(folder / "pairs-train.jsonl")}
    rows = [row for row in read_rows(folder / "prompts-train.jsonl") if row["prompt"].splitlines()[0] not in facts]
    file: Path = write_rows(bench.work / "unseen.jsonl", rows[:PROMPTS])
    return file


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    bench = Bench(options.hone, options.data, options.work)
    rows = bench.work / "begin-wow/data"
    prompts = unseen_prompts(bench)
    rewards = {
        without: train(bench, "reward", {**REWARD, "data": rows / "pairs.jsonl"}, without)
        for without in ("nothing", "similar_prompt_pairs", "spoiled_pairs")
    }
    for method, without in RUNS:
        settings = {
            **POLICY,
            **METHODS[method],
            "model": bench.work / "begin-wow/sft/model",
            "reward_model": rewards.get(without, rewards["nothing"]),
            "data": rows / "prompts.jsonl",
        }
        if without != "ptx_data":
            settings.update(ptx_data=rows / "preferred.jsonl", ptx_coef=0.1, ptx_batch_size=4)
        model = train(bench, method, settings, without)
        for decoding in DECODINGS:
            bench.judge(method, Job("begin-wow", BASE, method, {}), f"without-{without}", model, prompts, decoding)


if __name__ == "__main__":
    main()
