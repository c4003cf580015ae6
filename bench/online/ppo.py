"""TRL's PPO for bench/speed.py, with a critic, a reward model and a reference, all in fp32. Prints one JSON line.

ppo.py MODEL REWARD_MODEL PROMPTS.jsonl STEPS ANSWERS TOKENS

REWARD_MODEL is also the initial critic. If it is missing, the script only makes it, from MODEL and a random head.
The first step is not counted. TRL 1.12 is the last version with PPO.
"""

import json
import resource
import statistics
import sys
import tempfile
import time
from itertools import pairwise
from pathlib import Path
from typing import Any

import torch
from datasets import Dataset
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, AutoTokenizer, TrainerCallback
from trl.experimental.ppo import PPOConfig, PPOTrainer


def scorer(folder: str) -> Any:
    return AutoModelForSequenceClassification.from_pretrained(folder, num_labels=1, dtype=torch.float32)


def main(model: str, reward_model: str, prompts: str, steps: int, answers: int, tokens: int) -> None:
    tokenizer = AutoTokenizer.from_pretrained(model, padding_side="left")
    if not Path(reward_model).exists():
        torch.manual_seed(0)
        scorer(model).save_pretrained(reward_model)
        tokenizer.save_pretrained(reward_model)
        return
    texts = [json.loads(line)["prompt"] for line in Path(prompts).read_text(encoding="utf-8").split("\n") if line]
    rows = Dataset.from_dict({"input_ids": tokenizer(texts)["input_ids"]})
    times: list[float] = []
    clock = TrainerCallback()
    clock.on_train_begin = clock.on_step_end = lambda *_, **__: times.append(time.perf_counter())
    with tempfile.TemporaryDirectory() as out:
        settings = PPOConfig(
            output_dir=out,
            total_episodes=steps * answers,
            per_device_train_batch_size=answers,
            num_ppo_epochs=1,
            response_length=tokens,
            temperature=1.0,
            kl_coef=0.05,
            num_sample_generations=0,
            gradient_checkpointing=False,
            bf16=False,
            use_cpu=True,
            save_strategy="no",
            report_to="none",
        )
        PPOTrainer(
            args=settings,
            processing_class=tokenizer,
            model=AutoModelForCausalLM.from_pretrained(model, dtype=torch.float32),
            ref_model=AutoModelForCausalLM.from_pretrained(model, dtype=torch.float32),
            reward_model=scorer(reward_model),
            value_model=scorer(reward_model),
            train_dataset=rows,
            eval_dataset=rows,
            callbacks=[clock],
        ).train()
    seconds = statistics.median(end - start for start, end in pairwise(times[1:]))
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024
    print("\n" + json.dumps({"steps_per_s": 1 / seconds, "peak_rss_mib": peak}))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4]), int(sys.argv[5]), int(sys.argv[6]))
