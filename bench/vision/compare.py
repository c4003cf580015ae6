"""Times LoRA training of a model that sees, in Hone or in TRL. It prints one JSON object.

    compare.py hone|trl|trl-default sft|dpo|grpo MODEL pictures-data [--rows 2] [--epochs 2] [--hone ./hone]

`hone recipe pictures --write_only` draws the pictures. Each row has its own picture of one tile. Both sides compute in
float32, with rank 8 on the text layers and a frozen tower. `trl` turns gradient checkpointing off, which is faster;
`trl-default` leaves it on. Times begin when the model is loaded, and include the tower.
"""

import argparse
import itertools
import json
import re
import resource
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

TARGETS = r".*text_model.*\.(q|k|v|o|gate|up|down)_proj"
GENERATIONS = 4
NEW_TOKENS = 8


def rows_per_step(task: str) -> int:
    return 1 if task == "grpo" else 2


def rows(task: str, data: Path, count: int) -> list[dict[str, Any]]:
    def turn(role: str, text: str) -> list[dict[str, str]]:
        return [{"role": role, "content": text}]

    by_image = {row["image"]: row for row in map(json.loads, (data / "train.jsonl").read_text().splitlines())}
    made = []
    for image, row in list(by_image.items())[:count]:
        good, bad = turn("assistant", row["answer"]), turn("assistant", "in the middle")
        answers = {
            "sft": {"completion": good},
            "dpo": {"chosen": good, "rejected": bad},
            "grpo": {},
        }[task]
        made.append(
            {
                "images": [str((data / image).resolve())],
                "prompt": turn("user", row["question"]),
                **answers,
            }
        )
    return made


def run_hone(given: argparse.Namespace, out: Path) -> list[float]:
    """The time at the start, and after each step."""
    file = out / "rows.jsonl"
    file.write_text("".join(json.dumps(row) + "\n" for row in rows(given.task, given.data, given.rows)))
    flags = {
        "model": given.model,
        "data": file,
        "out": out / "run",
        "dtype": "fp32",
        "train_mode": "lora",
        "lora_r": 8,
    }
    flags |= {
        "lora_dropout": 0,
        "image_processor": "do_image_splitting=false",
        "num_train_epochs": given.epochs,
    }
    flags |= {
        "per_device_train_batch_size": 2,
        "gradient_accumulation_steps": 1,
        "logging_steps": 1,
        "samples": 0,
    }
    if given.task == "grpo":
        flags |= {
            "num_generations": GENERATIONS,
            "per_device_train_batch_size": GENERATIONS,
            "beta": 0,
        }
        flags |= {
            "max_completion_length": NEW_TOKENS,
            "reward": "length(target=200,unit=characters)",
        }
    command = [
        given.hone,
        given.task,
        *(f"--{key}={value}" for key, value in flags.items()),
    ]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        lines = [(time.perf_counter(), line) for line in process.stdout or []]
    assert process.returncode == 0, "".join(line for _, line in lines)
    return [at for at, line in lines if re.match(r"memory plan|step \d+/", line)]


def run_trl(given: argparse.Namespace, out: Path) -> list[float]:
    import datasets
    import peft
    import torch
    import transformers as hf
    import trl

    times: list[float] = []
    clock = hf.TrainerCallback()
    clock.on_train_begin = clock.on_step_end = lambda *args, **kwargs: times.append(time.perf_counter())
    data = datasets.Dataset.from_list(rows(given.task, given.data, given.rows))
    settings = {
        "output_dir": out,
        "num_train_epochs": given.epochs,
        "per_device_train_batch_size": 2,
        "bf16": False,
    }
    settings |= {
        "use_cpu": True,
        "save_strategy": "no",
        "report_to": "none",
        "disable_tqdm": True,
    }
    settings |= {} if given.side == "trl-default" else {"gradient_checkpointing": False}
    more = {}
    if given.task == "grpo":
        settings |= {
            "num_generations": GENERATIONS,
            "per_device_train_batch_size": GENERATIONS,
            "beta": 0,
        }
        settings |= {"max_completion_length": NEW_TOKENS}
        more = {"reward_funcs": lambda completions, **_: [len(each[0]["content"]) / 200 for each in completions]}
    processor = hf.AutoProcessor.from_pretrained(given.model)
    processor.image_processor.do_image_splitting = False
    trainer = getattr(trl, f"{given.task.upper()}Trainer")(
        model=hf.AutoModelForImageTextToText.from_pretrained(given.model, dtype=torch.float32),
        args=getattr(trl, f"{given.task.upper()}Config")(**settings),
        train_dataset=data.cast_column("images", datasets.List(datasets.Image())),
        processing_class=processor,
        peft_config=peft.LoraConfig(r=8, target_modules=TARGETS),
        callbacks=[clock],
        **more,
    )
    trainer.train()
    return times


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("side", choices=["hone", "trl", "trl-default"])
    parser.add_argument("task", choices=["sft", "dpo", "grpo"])
    parser.add_argument("model")
    parser.add_argument("data", type=Path)
    parser.add_argument("--rows", type=int, default=2)
    parser.add_argument("--epochs", type=int, default=2)
    parser.add_argument("--hone", default="./hone")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as out:
        times = (run_hone if given.side == "hone" else run_trl)(given, Path(out))
    ends = times[:: given.rows // rows_per_step(given.task)]
    seconds = [round((end - start) / given.rows, 2) for start, end in itertools.pairwise(ends)]
    peak = resource.getrusage(resource.RUSAGE_CHILDREN if given.side == "hone" else resource.RUSAGE_SELF).ru_maxrss
    print(
        json.dumps(
            {
                "side": given.side,
                "task": given.task,
                "seconds_per_row": seconds,
                "peak_mib": peak // 1024,
            }
        )
    )


if __name__ == "__main__":
    main()
