"""Trains classifiers with `hone train` and no settings, and compares them with word counts on the test files.

usage: classifiers.py HONE DATA OUT ROW...

DATA has the folders banking77, nlupp-banking, clinc, feedbackqa and brighter-zh of prepare.py. ROW is a key of ROWS.
The script needs scikit-learn, and prints one line of JSON for each row.
A model that OUT already has is not trained again.
"""

import csv
import json
import random
import resource
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.linear_model import LogisticRegression
from sklearn.multiclass import OneVsRestClassifier
from sklearn.preprocessing import MultiLabelBinarizer

Json = dict[str, Any]
MINILM = "sentence-transformers/all-MiniLM-L6-v2"
MULTILINGUAL = "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2"


@dataclass(frozen=True)
class Row:
    """A row of the table. `per_class` draws this many training rows of each class; 0 takes all."""

    train: str
    test: str
    text: str = "text"
    label: str = "label"
    per_class: int = 0
    model: str = MINILM
    foreign: str = ""
    flags: tuple[str, ...] = ()


BANKING = ("banking77/train.csv", "banking77/test.csv", "text", "category")
ROWS = {
    "banking-5": Row(*BANKING, per_class=5),
    "banking-5-promise": Row(*BANKING, per_class=5, flags=("--target_accuracy", "0.95")),
    "banking-5-distilbert": Row(*BANKING, per_class=5, model="distilbert/distilbert-base-uncased"),
    "banking-20": Row(*BANKING, per_class=20),
    "banking-all": Row(*BANKING),
    "nlupp": Row("nlupp-banking/train.jsonl", "nlupp-banking/test.jsonl", label="labels"),
    "clinc-10": Row("clinc/train.jsonl", "clinc/test.jsonl", per_class=10, foreign="clinc/other-test.jsonl"),
    "faq": Row(
        "feedbackqa/faq-40.jsonl",
        "feedbackqa/faq-40-questions.jsonl",
        "question",
        "answer",
        foreign="clinc/other-test.jsonl",
    ),
    "brighter-zh": Row("brighter-zh/train.jsonl", "brighter-zh/test.jsonl", model=MULTILINGUAL),
}


def read(path: Path) -> list[Json]:
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file)) if path.suffix == ".csv" else [json.loads(line) for line in file]


def write(path: Path, rows: list[Json]) -> Path:
    path.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    return path


def drawn(rows: list[Json], spec: Row) -> list[Json]:
    if spec.per_class == 0:
        return rows
    random.Random(0).shuffle(rows)
    counts: Counter[str] = Counter()
    kept = []
    for row in rows:
        counts[row[spec.label]] += 1
        if counts[row[spec.label]] <= spec.per_class:
            kept.append(row)
    return kept


def run(words: list[str | Path], log: Path) -> float:
    """Returns the processor time in seconds."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with log.open("a", encoding="utf-8") as file:
        subprocess.run([*words, "--threads", "1"], stdout=file, stderr=file, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def word_counts(train: list[Json], texts: list[str], spec: Row) -> list[Json]:
    """A logistic regression on TF-IDF of 1 to 4 characters. The results have the form of `hone score`."""
    counter = TfidfVectorizer(analyzer="char_wb", ngram_range=(1, 4), sublinear_tf=True)
    known = counter.fit_transform([row[spec.text] for row in train])
    asked = counter.transform(texts)
    labels = [row[spec.label] for row in train]
    if isinstance(labels[0], list):
        marks = MultiLabelBinarizer()
        each = OneVsRestClassifier(LogisticRegression(C=100, solver="liblinear")).fit(
            known, marks.fit_transform(labels)
        )
        return [{"labels": list(found)} for found in marks.inverse_transform(each.predict(asked))]
    model = LogisticRegression(C=30).fit(known, labels)
    return [
        {"label": model.classes_[shares.argmax()], "probability": shares.max()} for shares in model.predict_proba(asked)
    ]


def figures(results: list[Json], test: list[Json], spec: Row) -> Json:
    """The results of the test rows come first, and then those of foreign texts."""
    own, foreign = results[: len(test)], results[len(test) :]
    pairs = list(zip(own, test, strict=True))
    if "labels" in own[0]:
        both = sum(len(set(found["labels"]) & set(row[spec.label])) for found, row in pairs)
        return {"micro_f1": 2 * both / sum(len(found["labels"]) + len(row[spec.label]) for found, row in pairs)}
    right = [found["label"] == row[spec.label].strip() for found, row in pairs]
    numbers = {"accuracy": sum(right) / len(right)}
    if "declined" in own[0]:
        answered = [is_right for is_right, found in zip(right, own, strict=True) if not found["declined"]]
        numbers |= {"answered": len(answered) / len(own), "answered_accuracy": sum(answered) / max(1, len(answered))}
        if foreign:
            numbers["foreign_declined"] = sum(found["declined"] for found in foreign) / len(foreign)
    if foreign:
        threshold = sorted(found["probability"] for found in own)[len(own) // 10]
        numbers["foreign_declined_at_90"] = sum(found["probability"] < threshold for found in foreign) / len(foreign)
    return numbers


def measure(hone: str, data: Path, out: Path, spec: Row) -> Json:
    out.mkdir(parents=True, exist_ok=True)
    train, test = drawn(read(data / spec.train), spec), read(data / spec.test)
    texts = [row[spec.text] for row in test] + [
        row["text"] for row in (read(data / spec.foreign) if spec.foreign else [])
    ]
    model, scores, log = out / "run" / "model", out / "scores.jsonl", out / "log"
    result: Json = {}
    if not model.exists():
        rows = write(out / "train.jsonl", train)
        result["seconds"] = run(
            [hone, "train", "--model", spec.model, "--data", rows, "--out", model.parent, *spec.flags], log
        )
    asked = write(out / "texts.jsonl", [{spec.text: text} for text in texts])
    run([hone, "score", "--reward", model, "--data", asked, "--out", scores], log)
    result["verdict"] = json.loads((model.parent / "verdict.json").read_text(encoding="utf-8"))["headline"]
    return result | {
        "hone": figures(read(scores), test, spec),
        "word_counts": figures(word_counts(train, texts, spec), test, spec),
    }


def main() -> None:
    if len(sys.argv) < 5:
        sys.exit(__doc__)
    for name in sys.argv[4:]:
        result = measure(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]) / name, ROWS[name])
        print(json.dumps({"row": name} | result), flush=True)


if __name__ == "__main__":
    main()
