"""Opens the folders of JourneysTest in transformers and PEFT, and compares them with the run: journeys.py FOLDER

JourneysTest fills the folder if it runs with -Dhone.journeys.out=FOLDER. The model, the checkpoint and the merged model
of each journey must give the prompt and the log-probs, or the score, that the run has computed.
"""

import json
import sys
import warnings
from collections import Counter
from pathlib import Path
from typing import Any

import peft
import torch
import transformers as hf

# Limits of the mean difference. Float32 differs in the order of its sums; Hone's quantised products round their inputs.
EXACT = 1e-4
ROUNDED = 0.01
REMOTE_CODE = {"chatglm", "internlm3", "minicpm", "rwkv5", "rwkv6", "rwkv7"}
FAILURES = (AssertionError, AttributeError, LookupError, OSError, RuntimeError, TypeError, ValueError, Warning)


def is_adapter(folder: Path) -> bool:
    return (folder / "adapter_config.json").exists()


def load(folder: Path, scores: bool) -> Any:
    """Fails if a tensor is missing or unused."""
    kind = hf.AutoModelForSequenceClassification if scores else hf.AutoModelForCausalLM
    if not is_adapter(folder):
        model, report = kind.from_pretrained(folder, dtype=torch.float32, output_loading_info=True)
        assert not report["missing_keys"] and not report["unexpected_keys"], report
        return model.eval()
    base = peft.PeftConfig.from_pretrained(folder).base_model_name_or_path
    model = kind.from_pretrained(base, dtype=torch.float32, **({"num_labels": 1} if scores else {}))
    with warnings.catch_warnings():
        warnings.filterwarnings("error", message=".*missing adapter keys")
        return peft.PeftModel.from_pretrained(model, folder).eval()


def encode(folder: Path, texts: list[str]) -> list[int]:
    """The tokens of a question, or of a question with its answer."""
    tokenizer = hf.AutoTokenizer.from_pretrained(folder)
    if tokenizer.chat_template is None:
        return list(tokenizer.encode("".join(texts))) + [tokenizer.eos_token_id] * (len(texts) - 1)
    messages = [{"role": role, "content": text} for role, text in zip(("user", "assistant"), texts, strict=False)]
    return list(tokenizer.apply_chat_template(messages, add_generation_prompt=len(texts) == 1)["input_ids"])


def limitation(folder: Path, journey: dict[str, Any]) -> str | None:
    """The reason why the weights of a folder are not compared."""
    for warning in journey["warnings"]:
        if "has no class" in warning or ("PEFT cannot" in warning and is_adapter(folder)):
            return "the run has warned"
    if is_adapter(folder) and journey["journey"].endswith("gguf"):
        return "the base is a GGUF file"
    return None


def check(folder: Path, journey: dict[str, Any]) -> str:
    choices = set(journey["journey"].split())
    expected = journey["expected"]
    scores = "reward" in choices
    if choices & REMOTE_CODE:
        return "not opened: transformers lacks the family"
    if not scores:
        assert encode(folder, [journey["question"]]) == expected["prompt"], "another prompt"
    if reason := limitation(folder, journey):
        return f"weights not compared: {reason}"
    model = load(folder, scores)
    if is_adapter(folder) and json.loads((folder / "hone.json").read_text())["settings"]["train_mode"] == "qlora":
        return "opens; QLoRA is compared after merging"
    if scores:
        found = model(torch.tensor([encode(folder, [journey["question"], journey["answer"]])])).logits[0]
    else:
        ids = torch.tensor([expected["prompt"] + expected["answer"]])
        count = len(expected["answer"])
        logits = model(input_ids=ids, attention_mask=torch.ones_like(ids)).logits[0, -count - 1 : -1]
        found = logits.log_softmax(-1)[range(count), expected["answer"]]
    difference = (found - torch.tensor(expected["values"])).abs().mean().item()
    limit = ROUNDED if choices & {"nf4", "int8", "merged", "fp8", "gguf"} else EXACT
    assert difference < limit, f"mean difference {difference:.5f}"
    return "agrees"


def main() -> int:
    hf.logging.set_verbosity_error()
    hf.logging.disable_progress_bar()
    torch.set_grad_enabled(False)
    results: Counter[str] = Counter()
    for file in sorted(Path(sys.argv[1]).glob("*/journey.json")):
        journey = json.loads(file.read_text())
        for folder in (file.parent / name for name in ("run/model", "run/checkpoint-2", "merged")):
            if not folder.is_dir():
                continue
            try:
                results[check(folder, journey)] += 1
            except FAILURES as error:
                results["FAILED"] += 1
                print(f"FAILED {folder} ({journey['journey']}): {error!r}")
    for result, count in results.most_common():
        print(f"{count:4} {result}")
    return int(results["FAILED"] > 0 or results["agrees"] == 0)


if __name__ == "__main__":
    sys.exit(main())
