"""The peers of commands.py that do not train. Batches have texts of similar lengths.

usage: inference.py classify|classify-each|score|generate|chat ROWS MODEL fp32|bf16 NEW_TOKENS
"""

import sys
from itertools import batched
from pathlib import Path
from typing import Any

from processes import read_rows

Rows = list[dict[str, Any]]
BATCHES = {"classify": 32, "classify-each": 1, "score": 8, "generate": 64, "chat": 1}


def classify(rows: Rows, size: int) -> None:
    from classify_onnx import Encoder

    encoder = Encoder()
    for texts in batched(sorted((row["text"] for row in rows), key=len), size, strict=False):
        encoder.run(list(texts))


def language_model(task: str, rows: Rows, name: str, dtype: str, tokens: int) -> None:
    import torch
    from transformers import AutoModelForCausalLM, AutoTokenizer

    tokenizer = AutoTokenizer.from_pretrained(name, padding_side="left")
    model = AutoModelForCausalLM.from_pretrained(name, dtype=torch.bfloat16 if dtype == "bf16" else torch.float32)
    chats = [row["prompt"] + (row["completion"] if task == "score" else []) for row in rows]
    history: Rows = []
    for batch in batched(sorted(chats, key=lambda chat: len(str(chat))), BATCHES[task], strict=False):
        inputs = tokenizer.apply_chat_template(
            [history + chat for chat in batch], add_generation_prompt=task != "score", padding=True, return_tensors="pt"
        )
        with torch.inference_mode():
            if task == "score":
                model(**inputs).logits[:, :-1].float().log_softmax(-1).gather(-1, inputs.input_ids[:, 1:, None])
                continue
            written = model.generate(**inputs, max_new_tokens=tokens, min_new_tokens=tokens, do_sample=False)
        if task == "chat":
            history += [*batch[0], {"role": "assistant", "content": tokenizer.decode(written[0, -tokens:])}]


def main(task: str, file: str, model: str, dtype: str, tokens: str) -> None:
    if task.startswith("classify"):
        classify(read_rows(Path(file)), BATCHES[task])
    else:
        language_model(task, read_rows(Path(file)), model, dtype, int(tokens))


if __name__ == "__main__":
    main(*sys.argv[1:])
