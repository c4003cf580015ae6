"""Starts servers and Hone for the checks in this folder."""

import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

os.environ.update(
    DO_NOT_TRACK="1",
    HF_HUB_DISABLE_TELEMETRY="1",
    GRADIO_ANALYTICS_ENABLED="False",
    FASTMCP_CHECK_FOR_UPDATES="off",
    OTEL_SDK_DISABLED="true",
)


def folder() -> pathlib.Path:
    work = pathlib.Path(tempfile.mkdtemp(prefix="hone-services-"))
    print("files are in", work)
    return work


def write(file: pathlib.Path, rows: list[Any]) -> pathlib.Path:
    file.write_text("".join(json.dumps(row) + "\n" for row in rows))
    return file


def read(file: pathlib.Path) -> list[Any]:
    return [json.loads(line) for line in file.read_text().splitlines() if line]


def hone(*words: object, fails: bool = False) -> str:
    """Runs the command that the first argument of the script names, and returns all its output."""
    result = subprocess.run([sys.argv[1], *map(str, words)], capture_output=True, text=True, check=False, timeout=900)
    output = result.stdout + result.stderr
    assert (result.returncode != 0) == fails, f"hone {words[0]} ended with {result.returncode}:\n{output}"
    return output


@contextlib.contextmanager
def server(script: str, work: pathlib.Path) -> Iterator[int]:
    """Runs `script serve PORT` until the block ends."""
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    with (work / "server.log").open("w") as log:
        command = [sys.executable, os.path.abspath(script), "serve", str(port)]
        process = subprocess.Popen(command, stdout=log, stderr=log, cwd=work)
    try:
        deadline = time.monotonic() + 300
        while True:
            assert process.poll() is None and time.monotonic() < deadline, (work / "server.log").read_text()
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.5)
        yield port
    finally:
        process.terminate()
        process.wait()


def model(work: pathlib.Path, dialogues: list[Any]) -> pathlib.Path:
    """Trains a tiny model until it knows these dialogues by heart."""
    data = write(work / "dialogues.jsonl", dialogues)
    sizes = "--vocab_size 420 --hidden_size 32 --num_hidden_layers 1 --num_attention_heads 2"
    hone("new", "--out", work / "new", "--tokenizer_data", data, *sizes.split(), "--max_position_embeddings", 2048)
    training = "--max_steps 120 --learning_rate 1.5e-2 --lr_scheduler_type cosine --samples 0 --threads 1"
    options = [*training.split(), "--per_device_train_batch_size", len(dialogues), "--chat_template", "chatml-tools"]
    hone("sft", "--model", work / "new", "--data", data, "--out", work / "sft", *options)
    return work / "sft" / "model"


def grpo(policy: pathlib.Path, data: pathlib.Path, out: pathlib.Path, *more: object, fails: bool = False) -> str:
    """Runs one step."""
    more = ("--max_steps", 1, "--gradient_accumulation_steps", 1, "--threads", 1, *more)
    return hone("grpo", "--model", policy, "--data", data, "--out", out, *more, fails=fails)
