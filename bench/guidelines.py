#!/usr/bin/env python3
"""Teaches a model written guidelines with hone rlhf, and tests it on 300 prompts in other wordings.

    bench/guidelines.py shop WORK
    bench/guidelines.py notes WORK --teacher mock
    bench/guidelines.py shop WORK --teacher URL --rater URL --prompts 40

The mock teacher fills templates, and breaks a guideline in every fifth first reply. A rater gets the guidelines of
RATED without their rules, and the script reports how often it agrees with them. Further flags go to hone rlhf.
"""

import argparse
import json
import random
import re
import subprocess
import threading
from collections.abc import Callable
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from processes import flags, read_rows, write_rows

Row = dict[str, str]

SYSTEM = {
    "shop": "You are the support agent of an online shop. Reply to the customer.",
    "notes": "You write release notes. Reply with one entry for the described change.",
}
RATED = re.compile(r"- (Begin with|Never mention|Never write).*")
NOTE_RULES = """The reply is one entry of the release notes.

- Write one line of at most 80 characters. `regex(pattern='[^\\n]{1,80}', whole=true)`
- Begin with "The". `regex(pattern='^The ')`
- Name the changed component. `words(fact=component)`
- If there is a ticket, give it. `words(fact=ticket)`
- Never invent a ticket. `regex(fact=invented):-1`
- Use no quotation marks and no code. `regex(pattern='[^"\\x60]*', whole=true)`
- Never write "I", "we" or "you". `words(forbidden=[I, we, my, our, you, your])`
"""
# For each kind of change: the teacher's entry, the descriptions for training, and those of the test.
CHANGES = {
    "The {} no longer crashes.": (
        [
            "The {} crashed on empty input, and I fixed it.",
            "I stopped the {} from crashing.",
            "We had a crash in the {}.",
        ],
        ["Users saw the {} die at random, which no longer happens.", "My patch ends the exceptions that the {} threw."],
    ),
    "The {} has new tests.": (
        ["I wrote unit tests for the {}.", "The {} had no tests, so we added some.", "There are new tests of the {}."],
        ["Nothing checked the {} before; now a test suite does.", "This raises our test coverage of the {}."],
    ),
    "The {} is faster.": (
        ["The {} was slow, and I made it faster.", "We optimised the {}.", "I cut the running time of the {} in half."],
        [
            "Thanks to less copying, the {} takes a third of the time.",
            "People waited too long for the {}. Now it is quick.",
        ],
    ),
    "The {} has lost its unused code.": (
        [
            "I deleted dead code in the {}.",
            "The {} had unused functions, which we removed.",
            "I cleaned old code out of the {}.",
        ],
        ["Nobody called half of the {}, so that half is gone.", "My change throws away obsolete parts of the {}."],
    ),
    "The {} is now documented.": (
        ["I wrote documentation for the {}.", "We explained the {} in the README.", "The {} has comments now."],
        ["Newcomers did not understand the {}, hence a page in the manual.", "Our docs finally describe the {}."],
    ),
    "The {} uses newer libraries.": (
        [
            "I upgraded the libraries of the {}.",
            "The {} now uses newer dependencies.",
            "We bumped the versions in the {}.",
        ],
        [
            "All packages that the {} needs were outdated, and are current again.",
            "This moves the {} to the latest libraries.",
        ],
    ),
}
COMPONENTS = (
    [
        "parser",
        "cache",
        "login page",
        "scheduler",
        "logger",
        "uploader",
        "router",
        "search index",
        "importer",
        "mailer",
    ],
    ["parser", "billing service", "sidebar", "tokenizer", "cache", "installer", "exporter", "job queue"],
)
TICKETS = (["Ticket {}.", "See {}.", "It closes {}."], ["(for {})", "This belongs to {}."])
SHOP_REPLIES = {
    "late": ["I am sorry that your {} is late.", "Sorry for the wait for your {}."],
    "broken": ["I am sorry that your {} is damaged.", "Sorry to hear that the {} is faulty."],
    "wrong": ["I am sorry that you got the wrong {}.", "Sorry for the mistake with your {}."],
    "return": ["Thank you for asking about returning the {}.", "Thank you, we can help you send the {} back."],
    "cancel": ["Thank you for telling us that you want to cancel the {}.", "Thank you, we will try to stop the {}."],
    "bill": [
        "Thank you for your question about the bill for the {}.",
        "Sorry for the trouble with the bill for your {}.",
    ],
}


def write_notes(data: Path) -> None:
    draw = random.Random(0)
    data.mkdir(parents=True, exist_ok=True)
    (data / "guidelines.md").write_text(NOTE_RULES, encoding="utf-8")
    for part, (name, count) in enumerate([("prompts", 400), ("test", 300)]):
        rows: dict[str, Row] = {}
        while len(rows) < count:
            topic, component = draw.choice(list(CHANGES)), draw.choice(COMPONENTS[part])
            row = {
                "prompt": draw.choice(CHANGES[topic][part]).format(component),
                "topic": topic,
                "component": component,
            }
            if draw.random() < 0.5:
                row["ticket"] = f"{draw.choice(['APP', 'DEV', 'BUG'])}-{draw.randrange(10, 1000)}"
                row["prompt"] += " " + draw.choice(TICKETS[part]).format(row["ticket"])
            else:
                row["invented"] = r"[A-Z]{3}-\d"
            rows[row["prompt"]] = row
        write_rows(data / f"{name}.jsonl", list(rows.values()))


def mock_reply(rows: dict[str, Row], turns: list[Row]) -> str:
    row = rows.get(turns[min(1, len(turns) - 1)]["content"])
    if row is None:
        return "I only know the prompts of this task."
    draw = random.Random(row["prompt"])
    wrong = draw.random() < 0.2 and len(turns) == 2
    if "component" in row:
        return (
            row["topic"].format(row["component"])
            + (f" See {row['ticket']}." if "ticket" in row else "")
            + " We hope that helps." * wrong
        )
    end = (
        f"We will check order {row['order']} and write to you today."
        if "order" in row
        else "Please send us your order number."
    )
    return f"{draw.choice(SHOP_REPLIES[row['topic']]).format(row['product'])} {end}" + " You will get a refund." * wrong


def serve(reply: Callable[[list[Row]], str]) -> str:
    """Starts a chat service on this machine, and returns its URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            text = reply(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"])
            self.send_response(200)
            self.end_headers()
            self.wfile.write(
                json.dumps({"choices": [{"message": {"content": text}, "finish_reason": "stop"}]}).encode()
            )

        def log_message(self, format: str, *args: object) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/v1"


def without_rule(line: str) -> str:
    return line.split(" `")[0] if RATED.match(line) else line


def report_agreement(evaluation: Path) -> None:
    """Each guideline of the rater occurs a second time, with its rule."""
    pairs: dict[str, list[tuple[str, str]]] = {}
    for answer in json.loads((evaluation / "guidelines.json").read_text(encoding="utf-8"))["answers"]:
        by_rule = {each["guideline"]: each["state"] for each in answer["decisions"] if not each["by_rater"]}
        for each in answer["decisions"]:
            if each["by_rater"] and each["guideline"] in by_rule:
                pairs.setdefault(each["guideline"], []).append((by_rule[each["guideline"]], each["state"]))
    for guideline, states in pairs.items():
        for state in ("kept", "broken"):
            rated = [rater for rule, rater in states if rule == state]
            print(f"{guideline} Of {len(rated)} answers that are {state}, the rater agrees on {rated.count(state)}.")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False
    )
    parser.add_argument("task", choices=list(SYSTEM))
    parser.add_argument("work", type=Path)
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct")
    parser.add_argument("--teacher")
    parser.add_argument("--rater")
    parser.add_argument("--prompts", type=int, default=400)
    parser.add_argument("--threads", type=int, default=0)
    parser.add_argument("--hone", default=str(Path(__file__).resolve().parent.parent / "hone"))
    args, further = parser.parse_known_args()

    def hone(*words: str, **values: object) -> None:
        subprocess.run([args.hone, *words, *flags(threads=args.threads, **values)], check=True)

    data = args.work / "guidelines-data"
    if args.task == "shop":
        hone("recipe", "guidelines", "--write_only", "--overwrite", out=args.work / "written")
    else:
        write_notes(data)
    rows = read_rows(data / "prompts.jsonl")[: args.prompts]
    rules = data / "guidelines.md"
    lines = rules.read_text(encoding="utf-8").splitlines()
    given: dict[str, object] = {"guidelines": rules, "prompts": write_rows(args.work / "prompts.jsonl", rows)}
    if args.teacher:
        by_prompt = {row["prompt"]: row for row in rows}
        given["teacher"] = serve(partial(mock_reply, by_prompt)) if args.teacher == "mock" else args.teacher
    if args.rater:
        given |= {"guidelines": args.work / "rated.md", "rater": args.rater}
        (args.work / "rated.md").write_text("\n".join(map(without_rule, lines)), encoding="utf-8")
    common = {"system_prompt": SYSTEM[args.task], "max_completion_length": 80}
    hone("rlhf", *further, model=args.model, out=args.work / "run", **common, **given)
    common["data"] = data / "test.jsonl"
    for name, model in {"start": args.model, "result": args.work / "run/model"}.items():
        if name == "result" or not (args.work / name).exists():
            hone("evaluate", model=model, guidelines=rules, out=args.work / name, **common)
    if args.rater:
        both = args.work / "both.md"
        both.write_text(
            "\n".join(lines + [without_rule(line) for line in lines if RATED.match(line)]), encoding="utf-8"
        )
        out = args.work / "agreement"
        hone("evaluate", model=args.model, guidelines=both, rater=args.rater, max_samples=30, out=out, **common)
        report_agreement(out)


if __name__ == "__main__":
    main()
