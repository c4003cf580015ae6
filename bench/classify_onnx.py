"""ONNX Runtime's side of the job classify in speed.py. It speaks as Classify.java does, but has no head and no answers.

usage: classify_onnx.py WORK TEXTS auto|int8
"""

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
from huggingface_hub import hf_hub_download
from onnxruntime import InferenceSession
from tokenizers import Tokenizer

MODEL = "Xenova/all-MiniLM-L6-v2"


class Encoder:
    def __init__(self, rounded: Path | None = None) -> None:
        """With a file for them, the weights are rounded to 8 bits."""
        weights = Path(hf_hub_download(MODEL, "onnx/model.onnx"))
        if rounded and not rounded.exists():
            from onnxruntime.quantization import quantize_dynamic

            quantize_dynamic(weights, rounded)
        self.session = InferenceSession(rounded or weights)
        self.tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
        self.tokenizer.enable_padding()

    def run(self, texts: list[str]) -> None:
        rows = self.tokenizer.encode_batch(texts) if len(texts) > 1 else [self.tokenizer.encode(texts[0])]
        ids, mask = np.array([row.ids for row in rows]), np.array([row.attention_mask for row in rows])
        self.session.run(None, {"input_ids": ids, "attention_mask": mask, "token_type_ids": np.zeros_like(ids)})


def main(work: str, file: str, quantisation: str) -> None:
    texts = Path(file).read_text(encoding="utf-8").splitlines()
    encoder = Encoder(Path(work, "minilm-int8.onnx") if quantisation == "int8" else None)

    def answer(text: str) -> None:
        encoder.run([text])

    answer(texts[0])
    print(flush=True)
    for line in sys.stdin:
        threads, first, end = map(int, line.split())
        begun = time.perf_counter()
        with ThreadPoolExecutor(threads) as pool:
            list(pool.map(answer, texts[first:end]))
        print(time.perf_counter() - begun, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
