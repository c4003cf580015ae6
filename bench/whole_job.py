"""Runs a user's whole job on function calls: QLoRA SFT, GRPO, export, and the server on the exported file.

It prints the time and the peak memory of each stage, and the exact calls on test rows before and after.
"""

import argparse
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from processes import flags, read_rows, run, serve, write_rows

SFT_ROWS, GRPO_STEPS, TEST_ROWS, LONGEST_CALL = 100, 3, 50, 80


def stage(hone: Path, command: str, **settings: object) -> None:
    finished = run(hone, command, *flags(**settings))
    print(
        f"{finished.output}| `hone {command}` | {finished.seconds:.0f} s | {finished.gigabytes:.1f} GB | |", flush=True
    )


def exact_calls(hone: Path, model: object, rows: list[dict[str, str]], lengths: list[int]) -> None:
    """Asks with each length in turn, while the answer begins like the call. A short first one saves time on prose."""
    with serve(hone, "serve", "--model", model) as server, ThreadPoolExecutor(16) as pool:

        def is_exact(row: dict[str, str]) -> bool:
            messages = [{"role": "user", "content": row["prompt"]}]
            for length in lengths:
                reply = server.post("chat/completions", messages=messages, max_tokens=length)
                answer = str(reply["choices"][0]["message"]["content"] or "").strip()
                if not row["completion"].startswith(answer):
                    return False
            return answer == row["completion"]

        exact = sum(pool.map(is_exact, rows))
        seconds = time.perf_counter() - server.begun
        print(f"| `hone serve` | {seconds:.0f} s | {server.gigabytes():.1f} GB | {exact} of {len(rows)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("snips", type=Path, help="a folder with train.jsonl and test.jsonl")
    parser.add_argument("work", type=Path, help="a new folder")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-1.7B-Instruct")
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    hone, work = options.hone, options.work
    work.mkdir(parents=True)
    train, test = read_rows(options.snips / "train.jsonl"), read_rows(options.snips / "test.jsonl")[:TEST_ROWS]
    calls = write_rows(work / "calls.jsonl", train[:SFT_ROWS])
    others = [{"prompt": row["prompt"], "answer": row["completion"]} for row in train[SFT_ROWS : 2 * SFT_ROWS]]
    requests = write_rows(work / "requests.jsonl", others)
    qlora = {"train_mode": "qlora", "samples": 0, "logging_steps": 1}

    sft = {"learning_rate": 1e-3, "per_device_train_batch_size": 2, "num_train_epochs": 1}
    stage(hone, "sft", model=options.model, data=calls, out=work / "sft", **qlora, **sft)
    grpo = {"reward": "exact_match", "max_steps": GRPO_STEPS, "per_device_train_batch_size": 8, "num_generations": 4}
    grpo |= {"max_completion_length": LONGEST_CALL, "learning_rate": 2e-5, "temperature": 0.7}
    stage(hone, "grpo", model=work / "sft/model", data=requests, out=work / "grpo", **qlora, **grpo)
    stage(hone, "export", model=work / "grpo/model", out=work / "calls.gguf", type="q8_0")
    exact_calls(hone, work / "calls.gguf", test, [LONGEST_CALL])
    print("The model before the training:")
    exact_calls(hone, options.model, test, [2, LONGEST_CALL])


if __name__ == "__main__":
    main()
