"""Data sets for classifiers."""

import json
import re
from random import Random

from published.rows import Files, Sources, distinct, drawn, shuffled, single_spaced, table


def clinc(sources: Sources) -> Files:
    parts = json.loads(sources["data_small.json"])
    return {
        f"{name}.jsonl": shuffled(({"text": text, "label": label} for text, label in parts[part]), Random(0))
        for name, part in {"train": "train", "test": "test", "other-test": "oos_test"}.items()
    }


def nlupp(sources: Sources) -> Files:
    """The last 4 of 20 folds are the test. Repeated texts are left out."""
    parts = {"test": range(16, 20), "train": range(16)}
    rows = [
        row | {"part": part}
        for part, folds in parts.items()
        for fold in folds
        for row in json.loads(sources[f"fold{fold}.json"])
    ]
    rows = distinct(rows, lambda row: row["text"].strip().lower())
    return {
        f"{part}.jsonl": [
            {"text": row["text"], "labels": sorted(set(row.get("intents", [])))}
            for row in shuffled((row for row in rows if row["part"] == part), Random(1))
        ]
        for part in parts
    }


def brighter(sources: Sources) -> Files:
    """Joy is positive, and four other emotions are negative. Rows with both or neither are left out."""
    files = {}
    for part in ("train", "test"):
        rows = [
            {"text": single_spaced(row["text"]), "label": "positive" if row["joy"] == "1" else "negative"}
            for row in shuffled(table(sources[f"{part}-chn.csv"]), Random(1))
            if (row["joy"] == "1") != any(row[emotion] == "1" for emotion in ("anger", "disgust", "fear", "sadness"))
        ]
        files[f"{part}.jsonl"] = shuffled(rows, Random(1))
    return files


def feedbackqa(sources: Sources) -> Files:
    """Entries of the CDC's FAQ, and people's own questions for them."""
    parts = [json.loads(content) for content in sources.values()]
    faq = {
        passage["passage_id"]: {
            "question": single_spaced(passage["reference"]["section_headers"][-1]),
            "answer": single_spaced(passage["reference"]["section_content"]),
        }
        for passage in parts[0]["passages"]
        if passage["reference_type"] == "FAQ"
    }
    questions = [
        faq[row["passage_id"]] | {"question": single_spaced(row["question"])}
        for part in parts
        for row in part["examples"]
        if row["passage_id"] in faq
    ]
    return drawn("feedbackqa", {"faq-40.jsonl": list(faq.values()), "faq-40-questions.jsonl": questions})


def comment(tokens: str) -> str:
    """Removes blanks, codes of emoticons and the speaker's number, and restores the Chinese marks."""
    text = re.sub("(?<![a-zA-Z]) | (?![a-zA-Z])", "", tokens)
    return re.sub(r"\[[^]]*]|^\d+:", "", text).translate(str.maketrans(",?!", "，？！"))


def diaasq(sources: Sources) -> Files:
    """The judge's comments. All opinions of a comment are positive, or all are negative."""
    rows = []
    for thread in (thread for content in sources.values() for thread in json.loads(content)):
        for index, sentence in enumerate(thread["sentences"]):
            own = [
                (text, polarity)
                for start, _, text, polarity in sorted(thread["opinions"])
                if start >= 0 and thread["sentence_ids"][start] == index
            ]
            polarities = {polarity for _, polarity in own}
            if polarities in ({"pos"}, {"neg"}):
                label = "positive" if "pos" in polarities else "negative"
                rows.append({"text": comment(sentence), "label": label, "opinions": [comment(text) for text, _ in own]})
    return drawn("diaasq-zh", {"judge-only.jsonl": rows})
