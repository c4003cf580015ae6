"""Compares `hone benchmark` with lm-evaluation-harness: the scores on the same model and files.

HONE="./hone" python harness.py MODEL GSM8K_TEST REVIEWS WORK_DIR

MODEL is a folder or hub name. GSM8K_TEST is the test file of GSM8K. REVIEWS is the folder of the sentence polarity
data (rt-polarity.pos, rt-polarity.neg), from which the script makes questions in the forms of ARC (four texts to choose
from) and MMLU (four letters, after five examples). BENCH_ARC, BENCH_MMLU and BENCH_GSM8K set the numbers of questions,
BENCH_BATCH the batch size of the harness. Both sides compute in float32. With
BENCH_URL, the address of `hone serve --model MODEL --dtype fp32`, the harness also computes its scores through that
server. Needs lm-evaluation-harness (pip install "lm_eval[api,hf]").
"""
import importlib.util
import itertools
import json
import os
import pathlib
import shlex
import subprocess
import sys

model, gsm8k, reviews, work = sys.argv[1:5]
sizes = {name: int(os.environ.get(f"BENCH_{name.upper()}", size)) for name, size in (("arc", 200), ("mmlu", 50), ("gsm8k", 64))}
hone = shlex.split(os.environ.get("HONE", "./hone"))
work = pathlib.Path(work).absolute()
work.mkdir(parents=True, exist_ok=True)
WORDS = ["negative", "positive", "neutral", "not about a film"]
SHOTS = 5
sentences = [open(pathlib.Path(reviews) / f"rt-polarity.{end}", encoding="latin-1").read().splitlines() for end in ("neg", "pos")]


def question(number):
    return f"Is this film review negative or positive? {sentences[number % 2][number // 2].strip()}"


def arc(number):
    return {"id": str(number), "question": question(number), "answerKey": "AB"[number % 2],
            "choices": {"text": [f"The review is {word}." for word in WORDS], "label": list("ABCD")}}


def mmlu(number):
    return {"question": question(number), "subject": "films", "choices": WORDS, "answer": number % 2}


def write(name, rows):
    (work / f"{name}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))


def task(name, original, more):
    """Writes a task of the harness that reads our file."""
    tasks = pathlib.Path(importlib.util.find_spec("lm_eval").origin).parent / "tasks"
    settings = {"include": str(tasks / original), "task": f"same_{name}", "tag": None, "dataset_path": "json", "dataset_name": None,
                "training_split": None, "validation_split": None, "fewshot_split": None, "test_split": "test", "num_fewshot": 0,
                "dataset_kwargs": {"data_files": {"test": f"{work}/{name}.jsonl"}}}
    (work / f"same_{name}.yaml").write_text(json.dumps(settings | more))


write("arc", map(arc, range(sizes["arc"])))
write("shots", map(mmlu, range(SHOTS)))
write("mmlu", map(mmlu, range(SHOTS, SHOTS + sizes["mmlu"])))
write("gsm8k", map(json.loads, itertools.islice(open(gsm8k), sizes["gsm8k"])))
task("arc", "arc/arc_easy.yaml", {})
task("gsm8k", "gsm8k/gsm8k.yaml", {})
task("mmlu", "mmlu/default/_default_template_yaml", {
    "description": "The following are multiple choice questions (with answers) about films.\n\n", "fewshot_split": "dev",
    "num_fewshot": SHOTS, "dataset_kwargs": {"data_files": {"test": f"{work}/mmlu.jsonl", "dev": f"{work}/shots.jsonl"}}})


def run(command):
    with open(work / "log.txt", "a") as log:
        subprocess.run(command, check=True, stdout=log, stderr=log)


def harness(name, kind="hf", arguments=f"pretrained={model},dtype=float32"):
    out = work / f"harness-{name}"
    run([sys.executable, "-m", "lm_eval", "--model", kind, "--model_args", arguments, "--device", "cpu",
         "--tasks", f"{work}/same_{name}.yaml", "--batch_size", os.environ.get("BENCH_BATCH", "32"), "--output_path", str(out)])
    results = json.loads(max(out.rglob("results*.json"), key=os.path.getmtime).read_text())["results"][f"same_{name}"]
    return {key: value for key, value in results.items() if isinstance(value, float) and "stderr" not in key}


def ours(name):
    shots = ["--shots", str(SHOTS), "--shot_data", f"{work}/shots.jsonl"] if name == "mmlu" else []
    run([*hone, "benchmark", "--model", model, "--dtype", "fp32", "--data", f"{work}/{name}.jsonl", "--out", f"{work}/{name}", *shots])
    return {key: score["value"] for key, score in json.load(open(work / name / "benchmark.json"))["scores"].items()}


for name in [each for each, size in sizes.items() if size]:
    print(name, "harness", harness(name), "hone", ours(name), flush=True)
    if url := os.environ.get("BENCH_URL"):
        served = f"model={model},base_url={url}/v1/completions,tokenizer={model},num_concurrent=2,max_length=2048,timeout=3600"
        print(name, "harness through hone serve", harness(name, "local-completions", served), flush=True)
