"""Compares the reward bleurt with transformers: bleurt.py HONE WRITER RATER

WRITER is any language model, whose answers are rated. RATER is a BERT with one output: a BLEURT checkpoint, or a
cross-encoder, which has the same architecture. The last reference is longer than the rater's window.
"""
import json
import pathlib
import shlex
import subprocess
import sys
import tempfile

import torch
from transformers import AutoModelForSequenceClassification, AutoTokenizer

hone, writer, rater = sys.argv[1:4]
work = pathlib.Path(tempfile.mkdtemp(prefix="bleurt"))
rows = [("What is the capital of Peru?", "The capital of Peru is Lima."), ("Name a fruit.", "An apple, for example."),
        ("What do cows drink?", "Cows drink water. " * 200)]
(work / "rows.jsonl").write_text("".join(json.dumps({"question": question, "answer": answer}) + "\n" for question, answer in rows))
subprocess.run([*shlex.split(hone), "evaluate", "--model", writer, "--data", work / "rows.jsonl", "--max_completion_length", "12",
                "--reward", f"bleurt(path={rater})", "--out", work / "out"], check=True, stdout=subprocess.DEVNULL)

tokenizer, model = AutoTokenizer.from_pretrained(rater), AutoModelForSequenceClassification.from_pretrained(rater)
for row in map(json.loads, open(work / "out" / "answers.jsonl")):
    with torch.no_grad():
        expected = model(**tokenizer(row["expected"][0], row["after"]["completion"], truncation=True, return_tensors="pt")).logits.item()
    print(f"hone {row['after']['reward']:.5f}, transformers {expected:.5f}")
    assert abs(row["after"]["reward"] - expected) < 1e-3
