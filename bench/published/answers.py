"""Data sets with reference answers."""

import json
import re
import sqlite3
from contextlib import closing
from random import Random

from published.rows import Files, Row, Sources, distinct, drawn, shuffled, single_spaced, wording


def sentence(text: str) -> str:
    """Many of CommonGen's captions lack the capital and the final mark."""
    text = re.sub(r" ([.,!?;:]|'s\b)", r"\1", single_spaced(text))
    return re.sub(r"(?<![.!?])$", ".", text[0].upper() + text[1:])


def commongen(sources: Sources) -> Files:
    """The authors withhold their test references, so the development split is the test."""
    candidates = {}
    for name, part in {"train": "train", "test": "dev"}.items():
        references: dict[str, list[str]] = {}
        columns = (sources[f"commongen.{part}.{kind}.txt"].decode().splitlines() for kind in ("src_alpha", "tgt"))
        for concepts, text in zip(*columns, strict=True):
            if name == "test" or len(sentence(text).split()) <= 25:
                references.setdefault(" ".join(sorted(concepts.split())), []).append(sentence(text))
        candidates[f"prompts-{name}.jsonl"] = [
            {"prompt": f"generate a sentence with: {concepts}.\n", "references": distinct(texts)}
            for concepts, texts in references.items()
        ]
    return drawn("commongen", candidates)


def snips(sources: Sources) -> Files:
    """The answer is a function call. Repeated requests, and requests that repeat a slot, are left out."""
    parts: dict[str, list[Row]] = {"train": [], "test": []}
    seen = set()
    for name in sorted(sources, key=lambda name: name.startswith("train")):
        # One request has an emoji as two surrogates, which UTF-16 joins.
        content = sources[name].decode(errors="surrogatepass").encode("utf-16", "surrogatepass")
        [(intent, requests)] = json.loads(content).items()
        for request in requests:
            prompt = single_spaced("".join(span["text"] for span in request["data"]))
            slots = [(span["entity"], single_spaced(span["text"])) for span in request["data"] if "entity" in span]
            if len(dict(slots)) == len(slots) and wording(prompt) not in seen:
                seen.add(wording(prompt))
                call = json.dumps({"name": intent, "arguments": dict(slots)}, ensure_ascii=False)
                row = {"prompt": prompt, "completion": call, "intent": intent}
                parts["train" if name.startswith("train") else "test"].append(row)
    return {f"{part}.jsonl": shuffled(rows, Random(0)) for part, rows in parts.items()}


def shortened(query: str, names: set[str]) -> str:
    """Writes the names of tables and columns in lower case. Only joins and derived tables keep short aliases."""
    query = query.replace("DERIVED_FIELDalias", "f")
    if not re.search(r"DERIVED|JOIN|alias\d+ ,", query):
        query = re.sub(r" AS \w+alias\d+|\w+alias\d+\.", "", query)
    aliases = distinct(re.findall(r"\w+alias\d+", query))
    short = {name.upper(): name for name in names} | {alias: f"t{i}" for i, alias in enumerate(aliases, 1)}
    return re.sub(r"(?<=\() | (?=[),])| ;$", "", replaced(query, short)).replace('"', "'")


def replaced(text: str, words: dict[str, str]) -> str:
    return re.sub(r"\w+", lambda word: words.get(word[0], word[0]), text)


def geoquery(sources: Sources) -> Files:
    """The development split joins the training rows. Queries that fail in SQLite or return nothing are left out."""
    content = sources["geography-db.added-in-2020.sqlite"]
    parts: dict[str, list[Row]] = {"train": [], "test": []}
    with closing(sqlite3.connect(":memory:")) as database:
        database.deserialize(content)
        columns = database.execute("SELECT t.name, c.name FROM sqlite_master t, pragma_table_info(t.name) c")
        names = {name for column in columns for name in column}
        for template, entry in enumerate(json.loads(sources["geography.json"])):
            for question in entry["sentences"]:
                query = replaced(shortened(entry["sql"][0], names), question["variables"])
                try:
                    result = sorted(set(database.execute(query)), key=repr)
                except sqlite3.OperationalError:
                    continue
                if result:
                    prompt = replaced(question["text"], question["variables"])
                    row = {"prompt": prompt, "completion": query, "result": json.dumps(result), "template": template}
                    parts["test" if question["question-split"] == "test" else "train"].append(row)
    return {"geo.sqlite": content, **{f"{part}.jsonl": shuffled(rows, Random(1)) for part, rows in parts.items()}}
