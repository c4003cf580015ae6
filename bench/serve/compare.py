"""Runs lm-evaluation-harness on a model through `hone serve` and through transformers, and compares each answer.

python compare.py http://127.0.0.1:8000 HuggingFaceTB/SmolLM2-135M-Instruct

Needs lm-evaluation-harness with its parts for both (pip install "lm_eval[api,hf]"). The tasks are in this folder.
"""
import os
import pathlib
import sys

from lm_eval import simple_evaluate
from lm_eval.tasks import TaskManager

url, name = sys.argv[1:3]
os.chdir(pathlib.Path(__file__).parent)
tasks = ["served_capitals_choice", "served_capitals_write"]
models = {
    "served": ("local-completions", f"model={name},base_url={url}/v1/completions,tokenizer={name},num_concurrent=4,max_length=2048"),
    "transformers": ("hf", f"pretrained={name},dtype=float32,device=cpu"),
}
results = {}
for key, (model, args) in models.items():
    results[key] = simple_evaluate(model=model, model_args=args, tasks=tasks, batch_size=8, log_samples=True, bootstrap_iters=0,
                                   task_manager=TaskManager(include_path=".", include_defaults=False))

for task in tasks:
    numbers = {key: {metric: value for metric, value in result["results"][task].items() if isinstance(value, float) and "stderr" not in metric}
               for key, result in results.items()}
    print(task, numbers)
    assert numbers["served"] == numbers["transformers"]
served, direct = ({sample["doc_id"]: sample["resps"] for sample in results[key]["samples"][tasks[0]]} for key in models)
largest = max(abs(float(a[0][0]) - float(b[0][0])) for doc in served for a, b in zip(served[doc], direct[doc]))
print(f"largest difference of a log-likelihood: {largest:.6f}")
assert largest < 0.01
texts = [{sample["doc_id"]: sample["resps"] for sample in results[key]["samples"][tasks[1]]} for key in models]
print("equal texts:", sum(texts[0][doc] == texts[1][doc] for doc in texts[0]), "of", len(texts[0]))
