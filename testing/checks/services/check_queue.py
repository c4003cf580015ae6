"""A llama.cpp server with one slot judges 40 pairs, with the default concurrency and a timeout of three replies.

usage: check_queue.py HONE LLAMA_SERVER MODEL.gguf

The model can be tiny. A high temperature then keeps it from always choosing the first answer.
"""

import json
import pathlib
import re
import socket
import statistics
import subprocess
import sys
import time

import common

PAIRS = 40
GRAMMAR = r'root ::= "{\"reason\": \"" [0-9]{80} "\", \"better\": \"" [AB] "\"}"'


def label(work: pathlib.Path, port: int, pairs: int, timeout: float) -> str:
    """Returns Hone's output. A grammar gives all replies the same length."""
    rows = [{"prompt": f"What is {i} + {pairs}?", "completions": [str(i + pairs), str(i)]} for i in range(pairs)]
    data = common.write(work / f"pairs-{pairs}.jsonl", rows)
    judge = f"judge(url=http://127.0.0.1:{port}/v1, mode=pairs, temperature=10, timeout={timeout:.3f})"
    return str(common.hone("label", "--data", data, "--out", work / f"labels-{pairs}.jsonl", "--judge", judge))


def check(work: pathlib.Path, port: int, log: pathlib.Path) -> None:
    label(work, port, 12, 600)
    reply = statistics.median(map(float, re.findall(r"total time = +([\d.]+) ms", log.read_text()))) / 1000
    output = label(work, port, PAIRS, 3 * reply)
    print(output)
    assert "the concurrency is now" in output, "no request has waited too long"
    requests = re.search(r"tokens in (\d+) requests", output)
    assert requests and int(requests[1]) >= 2 * PAIRS, "replies are missing"
    left_out = re.findall(r"left out: (.*)", output)
    assert set(left_out) <= {"the judge found a tie"}, "verdicts are missing"
    print(json.dumps({"seconds_per_reply": reply, "replies": log.read_text().count("total time")}))


def main() -> None:
    work = common.folder()
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    options = f"--host 127.0.0.1 --port {port} --parallel 1 --threads 1 --threads-http 16 --ctx-size 1024".split()
    log = work / "server.log"
    with log.open("w") as out:
        command = [sys.argv[2], "--model", sys.argv[3], "--grammar", GRAMMAR, *options]
        server = subprocess.Popen(command, stdout=out, stderr=out)
    try:
        while "model loaded" not in log.read_text():
            assert server.poll() is None, log.read_text()
            time.sleep(0.5)
        check(work, port, log)
    finally:
        server.terminate()
        server.wait()


if __name__ == "__main__":
    main()
