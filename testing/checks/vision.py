"""Opens trained models that see in transformers and PEFT, and compares their log-probs with Hone's: vision.py FOLDER

VisionRunsTest fills the folder if it runs with -Dhone.saved=FOLDER.
"""

import json
import sys
from pathlib import Path

import peft
import torch
import transformers as hf


def difference(run: Path) -> float:
    """The largest difference between the log-probs of an answer."""
    folder = run / "model"
    expected = json.loads((run / "expected.json").read_text())
    adapter = (folder / "adapter_config.json").exists()
    base = peft.PeftConfig.from_pretrained(folder).base_model_name_or_path if adapter else folder
    model, report = hf.AutoModelForImageTextToText.from_pretrained(base, dtype=torch.float32, output_loading_info=True)
    assert not report["missing_keys"] and not report["unexpected_keys"], report
    if adapter:
        model = peft.PeftModel.from_pretrained(model, folder)
    parts = [
        {"type": "image", "path": expected["image"]},
        {"type": "text", "text": expected["question"]},
    ]
    answer = [{"type": "text", "text": expected["answer"]}]
    messages = [
        {"role": "user", "content": parts},
        {"role": "assistant", "content": answer},
    ]
    processor = hf.AutoProcessor.from_pretrained(folder)
    text = processor.apply_chat_template(messages)
    given = processor(
        text=[text],
        images=[[expected["image"]]],
        add_special_tokens=False,
        return_tensors="pt",
    )
    with torch.no_grad():
        scores = model.eval()(**given).logits[0, :-1].log_softmax(-1)
    found = scores.gather(1, given["input_ids"][0, 1:, None])[:, 0][expected["positions"]]
    return float((found - torch.tensor(expected["logprobs"])).abs().max())


def main(root: Path) -> int:
    differences = {file.parent.name: difference(file.parent) for file in sorted(root.glob("*/expected.json"))}
    for name, value in differences.items():
        print(f"{name}: {value:.1e}")
    return 0 if differences and max(differences.values()) < 1e-4 else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
