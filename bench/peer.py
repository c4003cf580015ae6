"""TRL's side of a training job of speed.py. It takes Hone's settings and writes OUT/metrics.jsonl, as Hone does.

usage: peer.py sft|dpo|kto|reward|grpo|ppo SETTINGS_AS_JSON
       peer.py scorer SETTINGS_AS_JSON      writes the model with a random score head, for PPO

TRL runs without recomputation, which is its fastest mode. For QLoRA it runs LoRA. TRL 1.12 is the last with PPO.
"""

import json
import sys
import time
from pathlib import Path
from typing import Any

import torch
import trl
from datasets import Dataset
from peft import LoraConfig
from processes import read_rows, write_rows
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, AutoTokenizer, TrainerCallback

SHARED_NAMES = ("per_device_train_batch_size", "gradient_accumulation_steps", "learning_rate", "logging_steps")
LENGTHS = ("max_steps", "num_train_epochs")
OFFLINE = {"sft": "SFT", "dpo": "DPO", "kto": "KTO", "reward": "Reward"}


def characters(completions: list[Any], **_: object) -> list[float]:
    return [len(str(completion)) / 1000 for completion in completions]


def scorer(folder: str, dtype: Any) -> Any:
    return AutoModelForSequenceClassification.from_pretrained(folder, num_labels=1, dtype=dtype)


def ppo(settings: dict[str, Any], common: dict[str, Any], rows: Any, dtype: Any) -> Any:
    from trl.experimental.ppo import PPOConfig, PPOTrainer

    tokenizer = AutoTokenizer.from_pretrained(settings["model"], padding_side="left")
    prompts = Dataset.from_dict({"input_ids": tokenizer(list(rows["prompt"]))["input_ids"]})
    config = PPOConfig(
        **common,
        total_episodes=settings["max_steps"] * settings["per_device_train_batch_size"],
        num_ppo_epochs=settings["num_iterations"],
        response_length=settings["max_completion_length"],
        temperature=1.0,
        kl_coef=settings["kl_coef"],
        num_sample_generations=0,
    )
    return PPOTrainer(
        args=config,
        processing_class=tokenizer,
        model=AutoModelForCausalLM.from_pretrained(settings["model"], dtype=dtype),
        ref_model=AutoModelForCausalLM.from_pretrained(settings["model"], dtype=dtype),
        reward_model=scorer(settings["reward_model"], dtype),
        value_model=scorer(settings["value_model"], dtype),
        train_dataset=prompts,
        eval_dataset=prompts,
    )


def trainer(method: str, settings: dict[str, Any]) -> Any:
    dtype = torch.bfloat16 if settings["dtype"] == "bf16" else torch.float32
    rows = Dataset.from_list(read_rows(Path(settings["data"])))
    common = {name: settings[name] for name in SHARED_NAMES if name in settings}
    common.update(output_dir=settings["out"], bf16=dtype == torch.bfloat16, use_cpu=True, gradient_checkpointing=False)
    common.update(save_strategy="no", report_to="none", disable_tqdm=True)
    if method == "ppo":
        return ppo(settings, common, rows, dtype)
    common.update({name: settings[name] for name in LENGTHS if name in settings}, model_init_kwargs={"dtype": dtype})
    parts = {"model": settings["model"], "train_dataset": rows}
    if "lora_r" in settings:
        lora = {"r": settings["lora_r"], "lora_dropout": settings["lora_dropout"]}
        parts["peft_config"] = LoraConfig(**lora, lora_alpha=32, target_modules="all-linear")
    if method == "reward" and "peft_config" in parts:
        parts["peft_config"].task_type = "SEQ_CLS"  # also trains the head
    elif method == "reward":  # an encoder has no end token. Its usual mode has weights in fp32
        common.update(eos_token="[SEP]", model_init_kwargs={"dtype": torch.float32})
    if method in OFFLINE:
        config = getattr(trl, f"{OFFLINE[method]}Config")(**common, train_sampling_strategy="sequential")
        return getattr(trl, f"{OFFLINE[method]}Trainer")(args=config, **parts)
    config = trl.GRPOConfig(
        **common,
        shuffle_dataset=False,
        beta=settings.get("beta", 0.0),
        num_generations=settings["num_generations"],
        max_completion_length=settings["max_completion_length"],
        generation_kwargs={"min_new_tokens": settings["min_new_tokens"]},
    )
    return trl.GRPOTrainer(args=config, reward_funcs=settings.get("reward_model", characters), **parts)


def main(method: str, settings: dict[str, Any]) -> None:
    torch.manual_seed(0)
    if method == "scorer":
        scorer(settings["model"], torch.float32).save_pretrained(settings["out"])
        AutoTokenizer.from_pretrained(settings["model"]).save_pretrained(settings["out"])
        return
    torch.set_num_threads(settings["threads"])
    metrics: list[dict[str, Any]] = []
    clock = TrainerCallback()
    clock.on_log = lambda *_, logs, **__: metrics.append({**logs, "time": time.time()})
    training = trainer(method, settings)
    training.add_callback(clock)
    training.train()
    if settings.get("save"):
        training.save_model()
    if settings.get("merge_adapter"):
        training.model.merge_and_unload().save_pretrained(Path(settings["out"], "model"))
        training.processing_class.save_pretrained(Path(settings["out"], "model"))
    write_rows(Path(settings["out"], "metrics.jsonl"), [row for row in metrics if "train_runtime" not in row])


if __name__ == "__main__":
    main(sys.argv[1], json.loads(sys.argv[2]))
