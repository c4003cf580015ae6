"""Compares `hone benchmark` with lm-evaluation-harness: scores and time, on the same model and files.

HONE="./hone" python harness.py MODEL GSM8K_TEST REVIEWS WORK_DIR [ROUNDS]

MODEL is a folder or hub name. GSM8K_TEST is the test file of GSM8K. REVIEWS is the folder of the sentence polarity
data (rt-polarity.pos, rt-polarity.neg), from which the script makes multiple-choice questions in the form of ARC, with
BENCH_CHOICES (2 to 4) choices. BENCH_REVIEWS and BENCH_PROBLEMS set the numbers of questions. Both sides
compute in float32. The time of Hone is that of the whole command; the time of the harness begins after its
imports. With BENCH_URL, the address of `hone serve --model MODEL --dtype fp32`, the harness also computes its scores
through that server. Needs lm-evaluation-harness (pip install "lm_eval[api,hf]").
"""
import itertools
import json
import os
import pathlib
import shlex
import statistics
import subprocess
import sys
import time

from lm_eval import simple_evaluate
from lm_eval.tasks import TaskManager

model, gsm8k, reviews, work = sys.argv[1:5]
rounds = int(sys.argv[5]) if len(sys.argv) > 5 else 2
sizes = {"gsm8k": int(os.environ.get("BENCH_PROBLEMS", 16)), "reviews": int(os.environ.get("BENCH_REVIEWS", 200))}
choices = [f"The review is {word}." for word in ("negative", "positive", "neutral", "not about a film")[:int(os.environ.get("BENCH_CHOICES", 4))]]
hone = shlex.split(os.environ.get("HONE", "./hone"))
work = pathlib.Path(work).absolute()
work.mkdir(parents=True, exist_ok=True)

with open(gsm8k) as rows, open(work / "gsm8k.jsonl", "w") as out:
    out.writelines(itertools.islice(rows, sizes["gsm8k"]))
sentences = [open(pathlib.Path(reviews) / f"rt-polarity.{end}", encoding="latin-1").read().splitlines() for end in ("neg", "pos")]
with open(work / "reviews.jsonl", "w") as out:
    for number in range(sizes["reviews"]):
        label = number % 2
        out.write(json.dumps({"id": str(number), "question": f"Is this film review negative or positive? {sentences[label][number // 2].strip()}",
                              "choices": {"text": choices, "label": list("ABCD"[:len(choices)])},
                              "answerKey": "AB"[label]}) + "\n")

file = "dataset_path: json\ndataset_name: null\ntraining_split: null\nvalidation_split: null\nfewshot_split: null\ntest_split: train\nnum_fewshot: 0\n"
for name, original in (("gsm8k", "gsm8k"), ("reviews", "arc_easy")):
    yaml = next(pathlib.Path(sys.modules["lm_eval"].__file__).parent.glob(f"tasks/*/{original}.yaml"))
    (work / f"same_{name}.yaml").write_text(f"include: {yaml}\ntask: same_{name}\ntag: null\n{file}dataset_kwargs:\n  data_files: {work}/{name}.jsonl\n")


def harness(name, kind="hf", arguments=f"pretrained={model},dtype=float32,device=cpu"):
    begun = time.perf_counter()
    found = simple_evaluate(model=kind, model_args=arguments, tasks=[f"same_{name}"], batch_size=8,
                            bootstrap_iters=0, task_manager=TaskManager(include_path=str(work), include_defaults=False))
    return time.perf_counter() - begun, {key: float(value) for key, value in found["results"][f"same_{name}"].items()
                                         if isinstance(value, float) and "stderr" not in key}


def ours(name):
    begun = time.perf_counter()
    subprocess.run([*hone, "benchmark", "--model", model, "--dtype", "fp32", "--data", f"{work}/{name}.jsonl", "--out", f"{work}/{name}"],
                   check=True, stdout=subprocess.DEVNULL)
    seconds = time.perf_counter() - begun
    return seconds, {key: score["value"] for key, score in json.load(open(work / name / "benchmark.json"))["scores"].items()}


for name in [each for each, size in sizes.items() if size]:
    times = {harness: [], ours: []}
    for turn in range(rounds):
        for side in (ours, harness) if turn % 2 else (harness, ours):
            seconds, scores = side(name)
            times[side].append(seconds)
            print(name, side.__name__, f"{seconds:.1f} s", scores, flush=True)
    a, b = (statistics.median(each) for each in times.values())
    print(f"{name}: harness {a:.1f} s, hone {b:.1f} s, {a / b:.2f} times as fast", flush=True)
    if url := os.environ.get("BENCH_URL"):
        served = f"model={model},base_url={url}/v1/completions,tokenizer={model},num_concurrent=2,max_length=2048,timeout=3600"
        print(name, "harness through hone serve", harness(name, "local-completions", served)[1], flush=True)
