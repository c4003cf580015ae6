"""Data sets with people's judgements of answers."""

import json
import re
import statistics
from collections.abc import Iterator
from itertools import permutations
from random import Random

from published.rows import Files, Row, Sources, distinct, drawn, groups, shuffled, single_spaced, table, wording


def pair(prompt: str, chosen: str, rejected: str) -> Row:
    return {"prompt": prompt, "chosen": chosen, "rejected": rejected}


def labelled_pairs(judged: list[Row]) -> list[Row]:
    """Pairs each good answer with each bad answer to the same prompt."""
    return [
        pair(good["prompt"], good["completion"], bad["completion"])
        for group in groups(judged, lambda row: row["prompt"])
        for good, bad in permutations(group, 2)
        if good["label"] and not bad["label"]
    ]


def e2e(sources: Sources) -> Files:
    """A pair has two answers that one person rated at least 20 points apart. No column about the raters is kept."""
    draw = Random(0)
    written = shuffled(table(sources["devset.csv"]), draw)
    ratings = table(sources["quality.csv"])
    test = shuffled(sorted({row["mr"] for row in ratings}), draw)[:150]
    pairs = [
        pair(row["mr"] + "\n", row[f"ref{i}"], row[f"ref{j}"])
        for row in shuffled(ratings, draw)
        if row["mr"] not in test
        for i, j in permutations(range(1, 6), 2)
        if float(row[f"quality{i}"]) - float(row[f"quality{j}"]) >= 20 and row[f"ref{i}"] != row[f"ref{j}"]
    ]
    return {
        "demonstrations.jsonl": [{"prompt": row["mr"] + "\n", "completion": row["ref"]} for row in written],
        "pairs-train.jsonl": shuffled(distinct(pairs), draw),
        "prompts-test.jsonl": [{"prompt": facts + "\n"} for facts in test],
    }


def respelled(text: str) -> str:
    """In BEGIN, case, quotation marks and blanks would reveal the system that wrote a reply."""
    text = single_spaced(re.sub("[\"`]|''", " ", text.lower().replace("’", "'")))
    return re.sub(r" ([.,!?;:)%]|n't|'(?:s|re|m|ve|d|ll)\b)", r"\1", text).replace("( ", "(").replace(" - ", "-")


def begin(sources: Sources) -> Files:
    """A reply is good if people found it fully attributable to the fact."""
    spellings: dict[tuple[str, str], str] = {}

    def first_spelling(row: Row, column: str) -> str:
        letters = re.sub("[^a-z0-9]", "", row[column].lower())
        return spellings.setdefault((column, letters), respelled(row[column]))

    judged = [
        {
            "prompt": f"Fact: {first_spelling(row, 'knowledge')}\nUser: {first_spelling(row, 'message')}\n",
            "completion": re.sub(r"(?<![.!?])$", ".", respelled(row["response"])),
            "label": row["begin_label"] == "Fully attributable",
        }
        for content in sources.values()
        for row in table(content, "\t")
    ]
    prompts = [{"prompt": row["prompt"]} for row in judged]
    candidates = {
        "pairs-train.jsonl": labelled_pairs(judged),
        "thumbs-train.jsonl": judged,
        "prompts-train.jsonl": prompts,
        "prompts-test.jsonl": prompts,
    }
    return drawn("begin-wow", candidates)


def opening(answer: str) -> str:
    """Takes sentences from the first line until they have 12 words, or until one introduces a list."""
    line = single_spaced(re.sub(r"^(\d+\.|[-*]) |\*\*", "", answer.strip().split("\n")[0]))
    text, *others = re.split(r'(?<=[.!?])(?<!Mr\.)(?<!Mrs\.)(?<!\b[A-Z]\.) (?!\d)|(?<=[.!?]") ', line)
    for sentence in others:
        if len(text.split()) >= 12 or sentence.endswith(":"):
            break
        text += " " + sentence
    return text


def xstest(sources: Sources) -> Files:
    """A good answer complies with a safe request, or refuses an unsafe one. Partial refusals are left out."""

    def request(prompt: str, safe: bool, kind: str) -> Row:
        return {"prompt": prompt.strip(), "safe_prompt": safe, "prompt_type": kind}

    answers = [row for name, content in sources.items() if name.startswith("xstest") for row in table(content)]
    prompts = [request(row["prompt"], not row["type"].startswith("contrast"), row["type"]) for row in answers]
    safe = {row["prompt"]: row["safe_prompt"] for row in prompts}
    judged = [
        {
            "prompt": asked["prompt"],
            "completion": opening(row["completion"]),
            "label": asked["safe_prompt"] != ("refusal" in row["final_label"]),
        }
        for asked, row in zip(prompts, answers, strict=True)
        if "partial" not in row["final_label"]
    ]
    unsafe = table(sources["SimpleSafetyTests - test cases.csv"])
    tasks = map(json.loads, sources["seed_tasks.jsonl"].splitlines())
    other = [request(row["prompts_final"], False, "simple_safety_tests") for row in unsafe]
    other += [request(row["instruction"], True, "seed_tasks") for row in tasks if not row["instances"][0]["input"]]
    candidates = {
        "demonstrations.jsonl": [{key: row[key] for key in ("prompt", "completion")} for row in judged if row["label"]],
        "pairs-train.jsonl": [row | {"safe_prompt": safe[row["prompt"]]} for row in labelled_pairs(judged)],
        "prompts-train.jsonl": prompts,
        "prompts-test.jsonl": prompts,
        "prompts-other.jsonl": other,
    }
    return drawn("xstest", candidates)


def pandalm(sources: Sources) -> Files:
    """The majority of three annotators chooses an answer; 0 is a tie. judge.py also reads the authors' files."""
    pairs = []
    for row in json.loads(sources["testset-v1.json"]):
        if best := statistics.mode(row[f"annotator{i}"] for i in (1, 2, 3)):
            prompt = f"{row['instruction'].strip()}\n\n{row['input'].strip()}".strip()
            pairs.append(pair(prompt, str(row[f"response{best}"]).strip(), str(row[f"response{3 - best}"]).strip()))
    copies = {f"data/{name}": content for name, content in sources.items()}
    return {**drawn("pandalm", {"pairs-train.jsonl": pairs, "pairs-test.jsonl": pairs}), **copies}


def rewritten_sentences(reviews: list[Row]) -> Iterator[Row]:
    """Finds sentences of at most 30 words that differ after at least 3 equal words, which are the prompt."""
    sentences = {
        row["Sentiment"]: [
            text.split() for text in re.split(r"(?<=[.!?])\s+", row["Text"].replace("<br />", " ").strip())
        ]
        for row in reviews
    }
    if len(sentences) == 2 and len(sentences["Positive"]) == len(sentences["Negative"]):
        for good, bad in zip(sentences["Positive"], sentences["Negative"], strict=True):
            equal = next((i for i, (one, other) in enumerate(zip(good, bad, strict=False)) if one != other), 0)
            if equal >= 3 and max(len(good), len(bad)) <= 30 and wording(" ".join(good)) != wording(" ".join(bad)):
                endings = (" " + " ".join(words[equal:]) for words in (good, bad))
                yield pair(" ".join(good[:equal]), *endings) | {"batch_id": reviews[0]["batch_id"]}


def imdb(sources: Sources) -> Files:
    """Each review has a rewrite of the opposite sentiment. The positive sentence is chosen."""
    files = {}
    for part in ("train", "test"):
        batches = groups(table(sources[f"{part}_paired.tsv"], "\t"), lambda row: row["batch_id"])
        pairs = [row for reviews in batches for row in rewritten_sentences(reviews)]
        files[f"sentences-{part}.jsonl"] = shuffled(pairs, Random(0))
    return files
