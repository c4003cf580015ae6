"""Data, pipelines and tables of study.sh (standard library only).

study.py data GSM8K_DIR WORK      sums of the worked solutions: {"prompt": "36/2 =", "completion": " 18 strawberries.", "result": "18"}
study.py pipelines WORK SEED…     what hone pipeline shall do: the teachers, then the students of each seed
study.py table WORK SEED…         what they came to on sums that no training has
"""
import json
import random
import re
import statistics
import sys
from pathlib import Path

SUM = re.compile(r"<<([^>=]*)=([^>]*)>>")
NUMBER = re.compile(r"\d*\.?\d+")
HINT = "Answer:{privileged_context}\n{prompt}"
SHARED = {"max_new_tokens": 24, "chat_template": "none", "dtype": "fp32", "threads": 1, "max_length": 128, "optim": "muon", "adam_beta2": 0.98,
          "lr_scheduler_type": "cosine", "warmup_ratio": 0.05, "save_steps": 0, "samples": 0, "tensorboard": False}
# whole texts, prompts included
READING = {"completion_only_loss": False, "packing": True, "per_device_train_batch_size": 16, "learning_rate": 2e-2}
ANSWERING = {"per_device_train_batch_size": 64, "max_steps": 120, "learning_rate": 1e-2}
WAYS = {
    "sft": ("`hone sft`", {"command": "sft"}),
    "supervised": ("`hone gkd --lmbda 0 --beta 0`", {"command": "gkd", "lmbda": 0, "beta": 0}),
    "sequence": ("the same with `--seq_kd`", {"command": "gkd", "lmbda": 0, "beta": 0, "seq_kd": True}),
    "gkd": ("`hone gkd`", {"command": "gkd"}),
    "gold": ("`hone gold`", {"command": "gold", "lmbda": 0, "uld_use_hybrid_loss": True, "uld_crossentropy_weight": 1}),
}
SDFT = {"command": "sdft", "lmbda": 1, "privileged_context": "completion", "teacher_prompt_template": HINT.replace("\n", "\\n")}
SKILL = {
    "skill-sft": ("`hone sft`", {"command": "sft"}),
    "skill-sdft": ("`hone sdft`", SDFT),
    "gentle-sft": ("`hone sft`, learning rate 2e-3", {"command": "sft", "learning_rate": 2e-3}),
    "gentle-sdft": ("`hone sdft`, learning rate 2e-3", {**SDFT, "learning_rate": 2e-3}),
}


def sums(path):
    with open(path, encoding="utf-8") as rows:
        for text in (text for row in rows for text in json.loads(row)["answer"].split("\n")):
            found = SUM.search(text)
            if not found:
                continue
            before = text[:found.start()].rstrip(" $")
            written = re.search(r"[$(]*\d[^a-wyzA-Z]*=$", before)
            completion = SUM.sub("", text[len(before):])
            if written and NUMBER.findall(written[0]) == NUMBER.findall(found[1]) and re.match(r" ?\$?[\d.]", completion) and len(completion) <= 40:
                yield json.dumps({"prompt": written[0], "completion": completion, "result": found[2]})


def data(source, work):
    """Also divisions apart from all other sums; one in two of those has its answer in front, from which a model learns to use a hint."""
    for name in "train", "test":
        rows = list(dict.fromkeys(sums(Path(source, name + ".jsonl"))))
        random.Random(7).shuffle(rows)
        rows = [json.loads(row) for row in rows]
        divisions = list({row["prompt"]: row for row in rows if "/" in row["prompt"]}.values())
        known = [row for row in rows if "/" not in row["prompt"]]
        if name == "train":
            known = [row | {"prompt": HINT.format(privileged_context=row["completion"], **row)} if i % 2 else row for i, row in enumerate(known)]
        else:
            rows, known, divisions = rows[:600], known[:300], divisions[:300]
        for kind, part in ("", rows), ("known-", known), ("divisions-", divisions):
            Path(work, f"{kind}{name}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in part), encoding="utf-8")


def measured(work, stage, *kinds):
    """A stage, and what its model is worth on held-out sums: a run that learns nothing says their loss."""
    yield stage
    for kind in kinds:
        name, rows = f"{stage['name']}-{kind}", str(work / f"{kind}test.jsonl")
        model = f"stage {stage['name']}"
        yield {"command": "evaluate", "name": name + "right", "model": model, "data": rows,
               "reward": "numeric_match(fact=result)"}
        yield {"command": "sft", "name": name + "loss", "model": model, "data": rows, "eval_data": rows, "learning_rate": 1e-60, "max_steps": 1, "eval_on_start": False}


def pipelines(folder, *seeds):
    work = Path(folder).resolve()
    for name, stages in ("teachers", teachers(work)), ("students", (stage for seed in seeds for stage in taught(work, seed))):
        (work / f"{name}.yaml").write_text(json.dumps({"out": str(work / name), **SHARED, "stages": list(stages)}, indent=1), encoding="utf-8")


def teachers(work):
    for name, rows in ("teacher", "train"), ("other", "train"), ("known", "known-train"):
        yield from measured(work, {"command": "sft", "name": name, "model": str(work / f"{name}-new"), "data": str(work / f"{rows}.jsonl"),
                                   "max_steps": 250 if name == "known" else 500, **READING},
                            *(["known-", "divisions-"] if name == "known" else [""]))


def taught(work, seed):
    models, rows = work / "teachers", str(work / "train.jsonl")
    yield from measured(work, {"command": "sft", "name": f"start-{seed}", "model": str(work / f"student-{seed}"), "data": rows, "seed": int(seed),
                               "max_steps": 50, **READING}, "")
    for name, (_, settings) in WAYS.items():
        teacher = {} if name == "sft" else {"teacher_model": str(models / ("other" if name == "gold" else "teacher") / "model")}
        yield from measured(work, {"name": f"{name}-{seed}", "model": f"stage start-{seed}", "data": rows, "seed": int(seed),
                                   **ANSWERING, **teacher, **settings}, "")
    for name, (_, settings) in SKILL.items():
        yield from measured(work, {"name": f"{name}-{seed}", "model": str(models / "known" / "model"), "data": str(work / "divisions-train.jsonl"),
                                   "seed": int(seed), **ANSWERING, "max_steps": 60, **settings}, "known-", "divisions-")


def spread(values, digits):
    return f"{statistics.mean(values):.{digits}f}" + (f" ({min(values):.{digits}f}–{max(values):.{digits}f})" if len(values) > 1 else "")


def cells(stages, names, *kinds):
    """Mean and range of loss in nats a token, and of right sums in per cent."""
    for kind in kinds:
        yield spread([stages[f"{name}-{kind}loss"]["numbers"]["eval_loss"] for name in names], 3)
        yield spread([100 * stages[f"{name}-{kind}right"]["numbers"]["reward"] for name in names], 1)


def table(folder, *seeds):
    models, students = (json.loads(Path(folder, name, "pipeline.json").read_text(encoding="utf-8"))["stages"] for name in ("teachers", "students"))

    def row(title, values):
        print("| " + " | ".join([title, *values]) + " |")

    def taught(name, title, *kinds):
        row(title, cells(students, [f"{name}-{seed}" for seed in seeds], *kinds))

    print("| | held-out loss | right sums, % |\n|---|---|---|")
    row("the teacher", cells(models, ["teacher"], ""))
    row("the teacher with another tokenizer", cells(models, ["other"], ""))
    taught("start", "students before", "")
    for name, (title, _) in WAYS.items():
        taught(name, title, "")
    print("\n| | loss, divisions | right, % | loss, other sums | right, % |\n|---|---|---|---|---|")
    row("before", cells(models, ["known"], "divisions-", "known-"))
    for name, (title, _) in SKILL.items():
        taught(name, title, "divisions-", "known-")


if __name__ == "__main__":
    commands = {"data": data, "pipelines": pipelines, "table": table}
    if len(sys.argv) < 4 or sys.argv[1] not in commands:
        sys.exit(__doc__)
    commands[sys.argv[1]](*sys.argv[2:])
