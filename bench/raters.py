"""Simulated raters for rlhf.py: a data set's rule in the place of people, or as a service."""

import hashlib
import json
import random
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from processes import read_rows

Rule = Callable[[str, str], float]


def ranks(rule: Rule, prompt: str, answers: list[str]) -> list[list[int]]:
    """The numbers of the answers, from best to worst. An annotation folder numbers them by their digests."""
    ordered = sorted(set(answers), key=lambda text: hashlib.sha256(text.encode()).hexdigest())
    scores = [rule(prompt, text) for text in ordered]
    return [[i for i, score in enumerate(scores) if score == level] for level in sorted(set(scores), reverse=True)]


def annotate(run: Path, rule: Rule, flipped: float) -> int:
    """Ranks the answers that wait for people, and reverses a share of the rankings. Returns their number."""
    count = 0
    for asked in run.glob("ratings/*/to-rate.jsonl"):
        file = asked.with_name("annotations.jsonl")
        done = {row["item"] for row in read_rows(file)} if file.exists() else set()
        with file.open("a", encoding="utf-8") as log:
            for row in read_rows(asked):
                item, answers = row["id"], [reply["content"].strip() for reply in row["replies"]]
                if item in done or len(set(answers)) < 2:
                    continue
                groups = ranks(rule, row["prompt"][-1]["content"], answers)
                if random.Random(item).random() < flipped:
                    groups.reverse()
                rating = {"id": item, "item": item, "annotator": "simulated", "state": "done", "task": "rank"}
                print(json.dumps({**rating, "groups": groups}), file=log)
                done.add(item)
                count += 1
    return count


@contextmanager
def service(rule: Rule, port_file: Path) -> Iterator[str]:
    """Serves the scores, and gives the value for --rater. A resumed run needs the port that the file keeps."""

    class Scores(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            prompts = [turns[-1]["content"] for turns in asked["messages"]]
            body = json.dumps({"scores": list(map(rule, prompts, asked["completions"], strict=True))}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
            """Only errors are logged."""

    port = int(port_file.read_text(encoding="utf-8")) if port_file.exists() else 0
    with HTTPServer(("127.0.0.1", port), Scores) as server:
        port_file.write_text(str(server.server_port), encoding="utf-8")
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http(url=http://127.0.0.1:{server.server_port})"
        finally:
            server.shutdown()
