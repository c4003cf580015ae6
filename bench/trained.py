"""The jobs of speed.py in which a trained model answers real requests. A model that WORK has is not trained again."""

import argparse
import csv
import random
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from itertools import product
from pathlib import Path
from typing import Any

import peers
from jobs import CLASSIFIER, PUBLISHER, Answering, Classifying, Sampling, Starting
from processes import Dialogue, Server, converse, flags, read_rows, run, serve, write_rows

Row = dict[str, Any]
BENCH = Path(__file__).resolve().parent
SLICE = 125  # texts
TOPICS = ["a lighthouse", "bread", "the moon", "a bicycle", "bees", "winter", "a library", "rivers", "chess", "sleep"]


def trained_file(job: Answering, options: argparse.Namespace) -> Path:
    file = Path(options.work, f"{job.model}-{job.data}-q8_0.gguf")
    if not file.exists():
        rows = read_rows(options.data / job.data / "train.jsonl")
        drawn = [{key: row[key] for key in ("prompt", "completion")} for row in random.Random(0).sample(rows, job.rows)]
        data, out = write_rows(file.with_suffix(".jsonl"), drawn), file.with_suffix("")
        run(options.hone, "train", *flags(model=PUBLISHER + job.model, data=data, out=out, **job.settings))
        run(options.hone, "export", *flags(model=out / "model", out=file, type="q8_0"))
    return file


def chat(server: Server, prompt: str, **fields: object) -> tuple[str, int]:
    reply = server.post("chat/completions", messages=[{"role": "user", "content": prompt}], **fields)
    return reply["choices"][0]["message"]["content"], reply["usage"]["completion_tokens"]


def answering(job: Answering, options: argparse.Namespace) -> Iterator[Row]:
    """Each server gets each request once. The peer is the fastest of llama.cpp's servers."""
    file = trained_file(job, options)
    prompts = [row["prompt"] for row in read_rows(options.data / job.data / "test.jsonl")]
    random.Random(0).shuffle(prompts)
    commands: dict[str, list[object]] = {
        side: [getattr(options, side), "serve"] for side in options.sides if side != "peer"
    }
    for match, most in job.peer_drafts if "peer" in options.sides else []:
        commands[f"llama.cpp, {most} drafts after {match} tokens"] = peers.drafting(options, match, most)
    seconds: dict[str, list[float]] = {side: [] for side in commands}
    answers: dict[str, list[tuple[str, int]]] = {side: [] for side in commands}
    with ExitStack() as stack:
        servers = {
            side: stack.enter_context(serve(*command, *flags(model=file, threads=options.threads)))
            for side, command in commands.items()
        }
        for server in servers.values():
            for prompt in prompts[: job.earlier]:
                chat(server, prompt, max_tokens=job.tokens)
        for turn in range(options.rounds):
            asked = prompts[job.earlier + turn * job.requests :][: job.requests]
            for side, server in servers.items():
                begun = time.perf_counter()
                answers[side] += [chat(server, prompt, max_tokens=job.tokens) for prompt in asked]
                seconds[side].append((time.perf_counter() - begun) / len(asked))
    fastest = min(commands.keys() - options.sides, key=lambda side: sum(seconds[side]), default="")
    for side, turns in seconds.items():
        equal = sum(ours == theirs for ours, theirs in zip(answers["hone"], answers[side], strict=True))
        written = sum(tokens for _, tokens in answers[side])
        work = {"tokens": written / len(answers[side]), "equal_answers": equal / len(answers[side])}
        for each in turns:
            yield {"side": "peer" if side == fastest else side, "title": job.title, "milliseconds": 1000 * each, **work}


def sampling(job: Sampling, file: Path, options: argparse.Namespace) -> Iterator[Row]:
    """Free text, in which few drafts are right. Both sides get the same seeds, and must write the same texts."""

    def ask(server: Server, seed: int) -> tuple[str, int]:
        prompt = f"Write a short story about {TOPICS[seed % len(TOPICS)]}."
        return chat(server, prompt, temperature=1, seed=seed, max_tokens=job.tokens)

    with ExitStack() as stack:
        servers = {
            side: stack.enter_context(
                serve(options.hone, "serve", *flags(model=file, threads=options.threads, drafts=side == "hone"))
            )
            for side in ("hone", "peer")
        }
        first = 0
        for clients, requests in job.loads:
            turns = options.rounds * (8 if clients == 1 else 2)  # short turns cancel the machine's changes of speed
            for turn in range(-turns // 3, turns):  # the first turns only warm up
                seeds, first = range(first, first + requests), first + requests
                texts = []
                for side, server in sorted(servers.items(), reverse=turn % 2 == 1):
                    begun = time.perf_counter()
                    with ThreadPoolExecutor(clients) as pool:
                        texts.append(list(pool.map(ask, [server] * requests, seeds)))
                    speed = sum(tokens for _, tokens in texts[-1]) / (time.perf_counter() - begun)
                    title = f"free text, {clients} client{'s' * (clients > 1)}"
                    equal = sum(ours == theirs for ours, theirs in zip(texts[0], texts[-1], strict=True)) / requests
                    if turn >= 0:
                        yield {"side": side, "title": title, "tokens_per_s": speed, "equal_answers": equal}


def banking(name: str, options: argparse.Namespace) -> list[dict[str, str]]:
    with (options.data / "banking77" / f"{name}.csv").open(encoding="utf-8", newline="") as file:
        rows = [{"text": " ".join(row["text"].split()), "label": row["category"]} for row in csv.DictReader(file)]
    random.Random(0).shuffle(rows)
    return rows


def classifier_model(options: argparse.Namespace) -> Path:
    out = Path(options.work, "banking77")
    if not (out / "model").exists():
        data = write_rows(options.work / "banking77.jsonl", banking("train", options)[:1540])
        run(options.hone, "train", *flags(model=CLASSIFIER, data=data, out=out, overwrite=True))
    return out / "model"


def java(side: str, program: str, options: argparse.Namespace) -> list[object]:
    """The command that starts a program of this folder with a build of Hone. Java gets no options."""
    launcher = Path(getattr(options, side))
    run(launcher, "version")  # builds it
    tools = Path(run(launcher, "--print-jdk").output, "bin")
    built = launcher.parent / "cli/target"
    libraries = f"{built / 'classes'}:{(built / 'classpath').read_text(encoding='utf-8').strip()}"
    classes = options.work / f"classes-{side}"
    if not (classes / f"{program}.class").exists():
        api = ["-sourcepath", launcher.parent / "api/src/main/java"]  # the launcher does not build this module
        run(tools / "javac", "-proc:none", *api, "-cp", libraries, "-d", classes, BENCH / f"{program}.java")
    return [tools / "java", "-cp", f"{classes}:{libraries}", program]


def classifier(side: str, texts: list[str], quantisation: str, options: argparse.Namespace) -> list[object]:
    """The command of a side."""
    file = options.work / f"texts-{len(texts)}.txt"
    file.write_text("\n".join(texts), encoding="utf-8")
    if side == "peer":
        return [peers.interpreter(options), BENCH / "classify_onnx.py", options.work, file, quantisation]
    return [*java(side, "Classify", options), classifier_model(options), file, quantisation]


def classifying(job: Classifying, options: argparse.Namespace) -> Iterator[Row]:
    rows = banking("test", options)[: job.texts]
    texts = [row["text"] for row in rows]

    def measure(programs: dict[str, Dialogue], threads: int) -> Iterator[Row]:
        """The sides take turns after each slice, because the speed of a shared host changes within seconds."""
        seconds = dict.fromkeys(programs, 0.0)
        answers: dict[str, list[str]] = {side: [] for side in programs}
        for first, (side, program) in product(range(0, len(texts), SLICE), programs.items()):
            time_taken, *found = program.ask(f"{threads} {first} {min(first + SLICE, len(texts))}").split("\t")
            seconds[side] += float(time_taken)
            answers[side] += found
        for side, found in answers.items():
            right = sum(answer == row["label"] for answer, row in zip(found, rows, strict=False))
            accuracy = {"accuracy": right / len(rows)} if found else {}
            yield {"side": side, "texts_per_s": len(texts) / seconds[side], **accuracy}

    for quantisation, loads in job.loads.items():
        with ExitStack() as stack:
            programs = {
                side: stack.enter_context(converse(*classifier(side, texts, quantisation, options)))
                for side in options.sides
            }
            for threads in loads:
                title = f"classifier, {threads} thread{'s' * (threads > 1)}{', int8' * (quantisation == 'int8')}"
                for turn in range(-1, options.rounds):  # the first turn only warms up
                    measured = list(measure(programs, threads))
                    yield from ({"title": title, **row} for row in measured if turn >= 0)


def starting(job: Starting, file: Path, options: argparse.Namespace) -> Iterator[Row]:
    """The time from the start of a process to its first answer. Its table is only printed."""
    if not options.earlier:
        print(f"leaving out the start: it is compared with {job.peer}, which --earlier names", file=sys.stderr)
        return
    text = banking("test", options)[0]["text"]
    for turn in range(-1, options.rounds):  # the first turn fills the caches of the system and of the launcher
        for side in "hone", "earlier":
            with converse(*classifier(side, [text], "auto", options)) as program:
                times = {"classifier": time.perf_counter() - program.begun}
            with serve(getattr(options, side), "serve", *flags(model=file, threads=options.threads)) as server:
                chat(server, text, max_tokens=1)
                times["135 M server"] = time.perf_counter() - server.begun
            for title, seconds in times.items() if turn >= 0 else []:
                yield {"side": side, "title": f"first answer, {title}", "seconds": seconds}
