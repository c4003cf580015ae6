"""Compares published models with transformers and PEFT: tokens, log-probs or scores, greedy answers, and what two steps of
training save.

published.py HONE FOLDER [MODEL ...]      HONE is the command; FOLDER takes the runs; models are those of KINDS, all if none is named

Prints a line for each check, with the largest difference; exit code 1 if one is above 1e-3 or tokens differ.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys

import torch
import transformers as hf
from peft import PeftModel

hf.logging.set_verbosity_error()
hf.logging.disable_progress_bar()
KINDS = {
    "openai-community/gpt2": "writes",
    "distilbert/distilgpt2": "writes",
    "HuggingFaceTB/SmolLM2-135M": "writes",
    "HuggingFaceTB/SmolLM2-135M-Instruct": "writes",
    "google-t5/t5-small": "reads",
    "google/flan-t5-small": "reads",
    "distilbert/distilbert-base-uncased-finetuned-sst-2-english": "classifies",
    "cross-encoder/ms-marco-MiniLM-L6-v2": "pairs",
    "google-bert/bert-base-uncased": "encodes",
    "FacebookAI/roberta-base": "encodes",
    "answerdotai/ModernBERT-base": "encodes",
}
TEXTS = ["The capital of France is Paris.", "A good film, with 3 naïve heroes!", "short"]
PAIRS = [("translate English to German: The house is small.", "Das Haus ist klein."), ("Who wrote it?", "Nobody knows.")]
LONG = " ".join(f"Hero {number} sings." for number in range(40))  # longer than the local window of ModernBERT
TOKENS = 12
LIMIT = 1e-3


class Check:
    def __init__(self, hone, model, folder):
        self.hone, self.model, self.folder, self.wrong = hone, model, folder, 0
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)

    def say(self, what, difference, note=""):
        good = difference <= LIMIT
        self.wrong += not good
        print(f"{'ok ' if good else 'BAD'} {self.model:60} {what:24} {difference:.1e} {note}", flush=True)

    def run(self, *words):
        done = subprocess.run([self.hone, *map(str, words)], capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(done.stderr.strip().splitlines()[-1])
        return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]

    def data(self, name, rows):
        file = self.folder / f"{name}.jsonl"
        file.write_text("".join(json.dumps(row, ensure_ascii=False) + "\n" for row in rows), encoding="utf-8")
        return file


def log_probs(model, tokenizer, row):
    """The log-probs of a text from its second token on, or of an answer behind its prompt."""
    if isinstance(row, str):
        ids = tokenizer(row)["input_ids"] + [tokenizer.eos_token_id]
        scores = model(torch.tensor([ids])).logits[0, :-1]
        ids = ids[1:]
    else:
        ids = tokenizer(row[1])["input_ids"]
        read = torch.tensor([tokenizer(row[0])["input_ids"]])
        scores = model(read, labels=torch.tensor([ids])).logits[0]
    return ids, scores.log_softmax(-1).gather(1, torch.tensor(ids)[:, None])[:, 0]


def rows_of(kind):
    return PAIRS if kind == "reads" else TEXTS


def compare_log_probs(check, what, name, model, tokenizer, kind):
    data = check.data("texts", [{"prompt": row[0], "completion": row[1]} if kind == "reads" else {"text": row}
                                for row in rows_of(kind)])
    template = [] if kind == "reads" else ["--chat_template", "none"]
    ours = check.run("score", "--model", name, "--data", data, "--dtype", "fp32", *template)
    worst = 0.0
    for row, own in zip(rows_of(kind), ours, strict=True):
        ids, expected = log_probs(model, tokenizer, row)
        if own["token_ids"] != ids:
            return check.say(what, float("inf"), f"tokens {own['token_ids']}, expected {ids}")
        worst = max(worst, (expected - torch.tensor(own["logprobs"])).abs().max().item())
    check.say(what, worst)


def compare_answers(check, name, model, tokenizer, kind):
    prompts = [row[0] for row in PAIRS] if kind == "reads" else TEXTS[:2]
    template = [] if kind == "reads" else ["--chat_template", "none"]
    ours = check.run("generate", "--model", name, "--data", check.data("prompts", [{"prompt": text} for text in prompts]),
                     "--json", "--temperature", "0", "--max_new_tokens", TOKENS, "--dtype", "fp32", *template)
    same = 0
    for text, own in zip(prompts, sorted(ours, key=lambda row: row["row"]), strict=True):
        ids = tokenizer(text, return_tensors="pt")
        answer = model.generate(**ids, do_sample=False, max_new_tokens=TOKENS, pad_token_id=0)[0].tolist()
        answer = answer[1 if kind == "reads" else ids["input_ids"].shape[1]:]
        same += own["token_ids"] == answer or own["token_ids"] + [tokenizer.eos_token_id] == answer
    check.say("greedy answers", 0 if same == len(prompts) else float("inf"), f"{same} of {len(prompts)} the same")


def train(check, method, rows, *words):
    out = check.folder / "run"
    check.run(method, "--model", check.model, "--data", check.data("rows", rows), "--out", out, "--max_steps", 2,
              "--per_device_train_batch_size", 1, "--gradient_accumulation_steps", 1, "--learning_rate", "1e-4", "--dtype", "fp32",
              "--max_length", 64, "--overwrite", *words)
    return out / "model"


def writer(check, kind):
    auto = hf.AutoModelForSeq2SeqLM if kind == "reads" else hf.AutoModelForCausalLM
    tokenizer = hf.AutoTokenizer.from_pretrained(check.model)
    model = auto.from_pretrained(check.model, dtype=torch.float32).eval()
    compare_log_probs(check, "tokens, log-probs", check.model, model, tokenizer, kind)
    compare_answers(check, check.model, model, tokenizer, kind)
    rows = [{"prompt": question, "completion": answer} for question, answer in PAIRS]
    saved = train(check, "sft", rows, "--train_mode", "lora")
    compare_log_probs(check, "LoRA opened by PEFT", saved, PeftModel.from_pretrained(model, saved).eval(), tokenizer, kind)
    del model
    saved = train(check, "sft", rows)
    compare_log_probs(check, "saved model", saved, auto.from_pretrained(saved, dtype=torch.float32).eval(),
                      hf.AutoTokenizer.from_pretrained(saved), kind)


def compare_scores(check, what, name, kind):
    tokenizer = hf.AutoTokenizer.from_pretrained(name)
    model = hf.AutoModelForSequenceClassification.from_pretrained(name, dtype=torch.float32).eval()
    rows = PAIRS if kind == "pairs" else TEXTS + [LONG]
    data = check.data("scored", [{"prompt": row[0], "completion": row[1]} if kind == "pairs" else {"text": row}
                                 for row in rows])
    ours = check.run("score", "--reward", name, "--data", data, "--dtype", "fp32")
    worst = 0.0
    for row, own in zip(rows, ours, strict=True):
        texts = row if kind == "pairs" else (row,)
        expected = model(**tokenizer(*texts, return_tensors="pt")).logits[0]
        found = list(own["scores"].values()) if "scores" in own else [own["score"]]
        worst = max(worst, (expected - torch.tensor(found)).abs().max().item())
    check.say(what, worst)


def scorer(check, kind):
    if kind != "encodes":
        compare_scores(check, "tokens, scores", check.model, kind)
    if kind != "classifies":  # two labels are no reward to train
        rows = [{"prompt": question, "chosen": answer, "rejected": "No."} for question, answer in PAIRS]
        compare_scores(check, "saved reward model", train(check, "reward", rows), kind)


def main(hone, folder, models):
    wrong = 0
    for model in models or KINDS:
        check = Check(hone, model, pathlib.Path(folder) / model.split("/")[-1])
        kind = KINDS[model]
        try:
            with torch.no_grad():
                (writer if kind in ("writes", "reads") else scorer)(check, kind)
        except Exception as refused:  # every model is to be reported
            check.say("all", float("inf"), f"{type(refused).__name__}: {refused}"[:400])
        wrong += check.wrong
        shutil.rmtree(check.folder, ignore_errors=True)
    return wrong > 0


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    os.environ.setdefault("HF_HUB_DISABLE_PROGRESS_BARS", "1")
    sys.exit(main(sys.argv[1], sys.argv[2], sys.argv[3:]))
