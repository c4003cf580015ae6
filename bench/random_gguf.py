"""Writes random weights in the shape of Qwen3-8B, with the types of Q4_K_M. It needs no dense model of 16 GB.

usage: random_gguf.py FILE_WITH_A_TOKENIZER.gguf OUT.gguf
"""

import sys
from collections.abc import Iterator
from typing import Any

import gguf
import numpy as np

LAYERS, WIDTH, INNER, HEADS, KEY_HEADS, HEAD, VOCABULARY = 36, 4096, 12288, 32, 8, 128, 151936
Q4, Q6 = gguf.GGMLQuantizationType.Q4_K, gguf.GGMLQuantizationType.Q6_K
RANDOM = np.random.default_rng(0)


def matrices() -> Iterator[tuple[str, int, int, Any]]:
    yield "token_embd", VOCABULARY, WIDTH, Q4
    yield "output", VOCABULARY, WIDTH, Q6
    for layer in range(LAYERS):
        mixed = Q6 if layer % 2 else Q4  # Q4_K_M gives these matrices 6 bits in half of the layers
        yield f"blk.{layer}.attn_q", HEADS * HEAD, WIDTH, Q4
        yield f"blk.{layer}.attn_k", KEY_HEADS * HEAD, WIDTH, Q4
        yield f"blk.{layer}.attn_v", KEY_HEADS * HEAD, WIDTH, mixed
        yield f"blk.{layer}.attn_output", WIDTH, HEADS * HEAD, Q4
        yield f"blk.{layer}.ffn_gate", INNER, WIDTH, Q4
        yield f"blk.{layer}.ffn_up", INNER, WIDTH, Q4
        yield f"blk.{layer}.ffn_down", WIDTH, INNER, mixed


def blocks(rows: int, columns: int, kind: Any) -> Any:
    """Random codes. The scales give weights around 0 with a deviation of about 0.02."""
    weights, size = gguf.GGML_QUANT_SIZES[kind]
    data = RANDOM.integers(0, 256, (rows * columns // weights, size), np.uint8)
    if kind == Q4:
        data[:, :4] = np.array([8e-5, 7.5 * 8e-5], np.float16).view(np.uint8)
    else:
        data[:, -2:] = np.array([1.5e-5], np.float16).view(np.uint8)
    return data.reshape(rows, -1)


def main(source: str, out: str) -> None:
    writer = gguf.GGUFWriter(out, "qwen3")
    writer.add_block_count(LAYERS)
    writer.add_context_length(40960)
    writer.add_embedding_length(WIDTH)
    writer.add_feed_forward_length(INNER)
    writer.add_head_count(HEADS)
    writer.add_head_count_kv(KEY_HEADS)
    writer.add_key_length(HEAD)
    writer.add_value_length(HEAD)
    writer.add_rope_freq_base(1e6)
    writer.add_layer_norm_rms_eps(1e-6)
    for name, entry in gguf.GGUFReader(source).fields.items():
        if name.startswith("tokenizer."):
            value = entry.contents()
            if name.endswith(".tokens"):
                value += [f"word{index}" for index in range(len(value), VOCABULARY)]
            if name.endswith(".token_type"):
                value += [int(gguf.TokenType.NORMAL)] * (VOCABULARY - len(value))
            writer.add_key_value(name, value, entry.types[0])
    writer.add_tensor("output_norm.weight", np.ones(WIDTH, np.float32))
    for layer in range(LAYERS):
        for name, size in (("attn", WIDTH), ("ffn", WIDTH), ("attn_q", HEAD), ("attn_k", HEAD)):
            writer.add_tensor(f"blk.{layer}.{name}_norm.weight", np.ones(size, np.float32))
    for name, rows, columns, kind in matrices():
        writer.add_tensor(f"{name}.weight", blocks(rows, columns, kind), raw_dtype=kind)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2])
