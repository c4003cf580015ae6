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
from onnxruntime.quantization import quantize_dynamic
from tokenizers import Tokenizer

MODEL = "Xenova/all-MiniLM-L6-v2"


def main(work: str, file: str, quantisation: str) -> None:
    texts = Path(file).read_text(encoding="utf-8").splitlines()
    weights = Path(hf_hub_download(MODEL, "onnx/model.onnx"))
    if quantisation == "int8":
        dense, weights = weights, Path(work, "minilm-int8.onnx")
        if not weights.exists():
            quantize_dynamic(dense, weights)
    session = InferenceSession(weights)
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.no_padding()

    def answer(text: str) -> None:
        ids = np.array([tokenizer.encode(text).ids])
        session.run(None, {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)})

    answer(texts[0])
    print(flush=True)
    for line in sys.stdin:
        begun = time.perf_counter()
        with ThreadPoolExecutor(int(line)) as pool:
            list(pool.map(answer, texts))
        print(time.perf_counter() - begun, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
