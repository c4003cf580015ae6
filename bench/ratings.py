#!/usr/bin/env python3
"""Measures the processor time of a rating in hone annotate, with 20 raters, in a small and a large folder.

    bench/ratings.py WORK

Up to nine tenths of the records are rated. Each rating includes the status that the page asks for, and the writing
of its rows for training. Every tenth rating is undone. It needs Linux.
"""

import argparse
import json
import os
import re
import subprocess
import time
import urllib.request
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from processes import write_rows

RATERS = 20
EACH = 20
KEY = uuid.uuid4().hex
HEADERS = {"Content-Type": "application/json", "Authorization": f"Bearer {KEY}"}


def write_folder(folder: Path, size: int) -> None:
    folder.mkdir(parents=True)
    records = [
        {
            "id": f"{i:016x}",
            "model": "",
            "prompt": [{"role": "user", "content": f"Where is parcel {i}? I ordered it last week."}],
            "answers": [f"Sorry for the wait. Parcel {i} arrives on Monday. " * 3, "Please wait. " * 10],
        }
        for i in range(size)
    ]
    rating = {"annotator": "Ada", "time": "2027-01-01T00:00:00Z", "state": "done", "task": "rank", "groups": [[0], [1]]}
    rated = records[: min(size * 9 // 10, size - 2 * RATERS * (EACH + 1))]
    write_rows(folder / "records.jsonl", records)
    write_rows(folder / "annotations.jsonl", [{"id": row["id"], "item": row["id"], **rating} for row in rated])


def rate(url: str, name: str) -> None:
    def ask(route: str, **body: object) -> dict[str, Any]:
        data = json.dumps({"annotator": name, "id": str(uuid.uuid4()), **body}).encode() if body else None
        request = urllib.request.Request(f"{url}/annotate/{route}", data, HEADERS)
        with urllib.request.urlopen(request) as response:
            answer: dict[str, Any] = json.load(response)
            return answer

    shown = ask("next", queue="")
    for number in range(EACH):
        shown = ask("judge", item=shown["item"], state="done", groups=[[0], [1]])
        ask(f"status?annotator={name}")
        if number % 10 == 5:
            shown = ask("undo", queue="")


def milliseconds(hone: Path, folder: Path) -> float:
    command = [str(hone), "annotate", "--out", str(folder), "--port", "0", "--api_key_env", "RATING_KEY"]
    env = {**os.environ, "RATING_KEY": KEY}
    with subprocess.Popen(command, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as server:
        try:
            url = next(found[0] for line in server.stdout or [] if (found := re.search(r"http://[\d.:]+", line)))
            while not (folder / "trees.jsonl").exists():
                time.sleep(0.2)
            ticks = []
            for _ in range(2):  # the first round warms the JVM up
                with ThreadPoolExecutor(RATERS) as raters:
                    list(raters.map(rate, [url] * RATERS, [f"rater{i}" for i in range(RATERS)]))
                time.sleep(2)
                ticks.append(sum(map(int, Path(f"/proc/{server.pid}/stat").read_text().split()[13:15])))
            return 1000 * (ticks[1] - ticks[0]) / os.sysconf("SC_CLK_TCK") / (RATERS * EACH)
        finally:
            server.terminate()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("work", type=Path)
    parser.add_argument("--hone", type=Path, default=Path(__file__).resolve().parent.parent / "hone")
    options = parser.parse_args()
    for size in (1_000, 100_000):
        write_folder(options.work / str(size), size)
        print(f"{size:,} records: {milliseconds(options.hone, options.work / str(size)):.1f} ms for a rating")


if __name__ == "__main__":
    main()
