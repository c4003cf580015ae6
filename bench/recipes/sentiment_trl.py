"""The recipe `sentiment` with TRL's PPO, for the comparison in docs/results.md. TRL 1.12 is the last version with it.

sentiment_trl.py WORK [SEED]   trains on WORK/data/imdb-train.jsonl; prints a JSON line for each generation

Models, adapters and the numbers of steps and completions are those of the recipe.
TRL has one learning rate for policy and critic; it is constant here, and the KL coefficient is 0.1.
"""

import json
import sys
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import torch
from datasets import Dataset
from peft import LoraConfig, inject_adapter_in_model
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, AutoTokenizer, TrainerCallback
from trl.experimental.ppo import PPOConfig, PPOTrainer

POLICY = "distilbert/distilgpt2"
CLASSIFIER = "distilbert/distilbert-base-uncased-finetuned-sst-2-english"
PROMPT_TOKENS = 5


class Sentiment(torch.nn.Module):  # type: ignore[misc]
    """Gives a classifier with another tokenizer the form of TRL's reward models."""

    base_model_prefix = "logits"

    def __init__(self, policy_tokenizer: Any) -> None:
        super().__init__()
        self.policy_tokenizer = policy_tokenizer
        self.tokenizer = AutoTokenizer.from_pretrained(CLASSIFIER)
        self.classifier = AutoModelForSequenceClassification.from_pretrained(CLASSIFIER).eval()
        self.score = torch.nn.Identity()

    def logits(self, input_ids: Any, **_: Any) -> SimpleNamespace:
        texts = self.policy_tokenizer.batch_decode(input_ids, skip_special_tokens=True)
        positive = self.classifier(**self.tokenizer(texts, padding=True, return_tensors="pt")).logits[:, 1]
        return SimpleNamespace(hidden_states=[positive[:, None, None].expand(*input_ids.shape, 1)])


class Progress(TrainerCallback):  # type: ignore[misc]
    start = 0.0

    def on_train_begin(self, *_: Any, **__: Any) -> None:
        self.start = time.process_time()

    def on_log(self, args: Any, state: Any, control: Any, logs: dict[str, float], **_: Any) -> None:
        row = {"seconds": time.process_time() - self.start, "reward": logs["objective/scores"]}
        print(json.dumps({"completions": logs["episode"], "kl": logs["objective/kl"], **row}), flush=True)


def adapter() -> Any:
    return LoraConfig(r=16, lora_alpha=32, target_modules=["c_attn", "c_proj", "c_fc"], fan_in_fan_out=True)


def main(work: Path, seed: int) -> None:
    torch.manual_seed(seed)
    tokenizer = AutoTokenizer.from_pretrained(POLICY, padding_side="left")
    tokenizer.pad_token = tokenizer.convert_ids_to_tokens(188)  # the byte 0, which the model does not write
    lines = (work / "data/imdb-train.jsonl").read_text(encoding="utf-8").split("\n")
    encoded = tokenizer([json.loads(line)["text"] for line in lines if line])["input_ids"]
    prompts = Dataset.from_dict({"input_ids": [ids[:PROMPT_TOKENS] for ids in encoded if len(ids) > PROMPT_TOKENS]})
    critic = inject_adapter_in_model(
        adapter(), AutoModelForSequenceClassification.from_pretrained(POLICY, num_labels=1)
    )
    critic.score.requires_grad_(True)
    settings = PPOConfig(
        output_dir=str(work / "runs/trl"),
        seed=seed,
        total_episodes=512,
        per_device_train_batch_size=16,
        gradient_accumulation_steps=2,
        num_mini_batches=2,
        num_ppo_epochs=1,
        response_length=16,
        temperature=1.0,
        learning_rate=1.5e-3,
        lr_scheduler_type="constant",
        kl_coef=0.1,
        num_sample_generations=0,
        gradient_checkpointing=False,
        bf16=False,
        use_cpu=True,
        save_strategy="no",
        report_to="none",
    )
    trainer = PPOTrainer(
        args=settings,
        processing_class=tokenizer,
        model=AutoModelForCausalLM.from_pretrained(POLICY),
        ref_model=None,
        reward_model=Sentiment(tokenizer),
        value_model=critic,
        train_dataset=prompts,
        eval_dataset=prompts,
        peft_config=adapter(),
        callbacks=[Progress()],
    )
    trainer.accelerator.gradient_accumulation_steps = 1  # one update for each mini-batch, as in Hone
    trainer.train()


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 42)
