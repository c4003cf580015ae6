"""Starts the programs of a benchmark, and measures their time and peak memory. A failure ends the benchmark."""

import json
import os
import shlex
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import IO, Any


@dataclass
class Finished:
    output: str
    seconds: float
    gigabytes: float


def flags(**values: object) -> list[str]:
    texts = {name: json.dumps(value) if isinstance(value, bool) else str(value) for name, value in values.items()}
    return [word for name, text in texts.items() for word in (f"--{name}", text)]


def read_rows(file: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in file.read_text(encoding="utf-8").split("\n") if line]


def write_rows(file: Path, rows: list[dict[str, Any]]) -> Path:
    file.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    return file


def peak_gigabytes(pid: int) -> float:
    status = Path(f"/proc/{pid}/status").read_text(encoding="utf-8")
    return int(status.split("VmHWM:")[1].split()[0]) * 1024 / 1e9


def run(*command: object, text: str = "") -> Finished:
    """The text is the program's input."""
    words = [str(word) for word in command]
    begun = time.perf_counter()
    with tempfile.TemporaryFile("w+", errors="replace") as log, tempfile.TemporaryFile("w+") as given:
        given.write(text)
        given.seek(0)
        with subprocess.Popen(words, stdin=given, stdout=log, stderr=log) as process:
            _, status, usage = os.wait4(process.pid, 0)
        log.seek(0)
        output = log.read()
    if status != 0:
        sys.exit(f"{shlex.join(words)} ended with {os.waitstatus_to_exitcode(status)}:\n{output[-3000:]}")
    return Finished(output, time.perf_counter() - begun, usage.ru_maxrss * 1024 / 1e9)


@dataclass
class Dialogue:
    """A running program that answers each line of its input with one line."""

    requests: IO[str]
    answers: IO[str]
    begun: float

    def ask(self, line: str) -> str:
        print(line, file=self.requests, flush=True)
        return self.answers.readline().rstrip("\n") or sys.exit(f"a program ended instead of answering {line}")


@contextmanager
def converse(*command: object) -> Iterator[Dialogue]:
    """Starts a program, and waits for its first line."""
    words = [str(word) for word in command]
    begun = time.perf_counter()
    with (
        tempfile.TemporaryFile("w+", errors="replace") as log,
        subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True) as process,
    ):
        if not (process.stdin and process.stdout and process.stdout.readline()):
            log.seek(0)
            sys.exit(f"{shlex.join(words)} ended with {process.wait()}:\n{log.read()[-3000:]}")
        yield Dialogue(process.stdin, process.stdout, begun)


@dataclass
class Server:
    """A running server with OpenAI's interface."""

    pid: int
    address: str
    model: str
    begun: float

    def post(self, route: str, **body: object) -> Any:
        data = json.dumps({"model": self.model, "temperature": 0, **body}).encode()
        request = urllib.request.Request(f"{self.address}/v1/{route}", data, {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=1800) as response:
            return json.load(response)

    def gigabytes(self) -> float:
        return peak_gigabytes(self.pid)


@contextmanager
def serve(*command: object) -> Iterator[Server]:
    """Starts a server, and waits until it lists its model."""
    with listen("/health", *command) as server:
        with urllib.request.urlopen(f"{server.address}/v1/models", timeout=5) as response:
            server.model = json.load(response)["data"][0]["id"]
        yield server


def is_ready(address: str) -> bool:
    """A page that asks for its key is ready too."""
    try:
        urllib.request.urlopen(address, timeout=5).close()
    except OSError as refused:
        return getattr(refused, "code", 0) == HTTPStatus.UNAUTHORIZED
    return True


@contextmanager
def listen(route: str, *command: object) -> Iterator[Server]:
    """Starts a server on a free port of this machine, and waits until a route answers."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    words = [str(word) for word in (*command, "--host", "127.0.0.1", "--port", port)]
    address = f"http://127.0.0.1:{port}"
    begun = time.perf_counter()
    with (
        tempfile.TemporaryFile("w+", errors="replace") as log,
        subprocess.Popen(words, stdout=log, stderr=log) as process,
    ):
        try:
            while process.poll() is None:
                if is_ready(address + route):
                    break
                time.sleep(0.02)
            else:
                log.seek(0)
                sys.exit(f"{shlex.join(words)} ended with {process.returncode}:\n{log.read()[-3000:]}")
            yield Server(process.pid, address, "", begun)
        finally:
            process.terminate()
