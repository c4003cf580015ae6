"""Measures Hone in turn with its peers, and writes the tables of docs/performance.md.

Run it on an idle machine. It installs missing peers into WORK. WORK/speed.jsonl keeps the measurements, so a later
call can repeat some jobs. With --jobs and no job, it only writes the tables.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from itertools import pairwise, product
from pathlib import Path
from statistics import median
from typing import Any

import commands
import peers
import stages
import trained
from jobs import (
    JOBS,
    LARGE,
    PUBLISHER,
    REAL,
    SMALL,
    TRAINED,
    Answering,
    Classifying,
    Commands,
    Job,
    Load,
    Neighbour,
    Pipeline,
    Sampling,
    Serving,
    Stages,
    Starting,
    Training,
    rows,
    words,
)
from processes import Server, flags, read_rows, run, serve, write_rows

Row = dict[str, Any]
BENCH = Path(__file__).resolve().parent
PAGE = BENCH.parent / "docs/performance.md"
RLHF_TABLE, COMMANDS_TABLE = "stages of RLHF", "commands"
TOKEN_TOLERANCE = 0.03  # the sides may differ in an end token or a line break for each row


def gguf_file(model: str, kind: str, options: argparse.Namespace) -> Path:
    file = Path(options.work, f"{model}-{kind}.gguf")
    if file.exists():
        return file
    if model == LARGE:
        run(peers.interpreter(options), BENCH / "random_gguf.py", gguf_file(SMALL, "f16", options), file)
    elif kind == "f16":
        run(options.hone, "export", *flags(model=PUBLISHER + model, out=file, type=kind))
    else:
        run(peers.llama_program("llama-quantize", options), gguf_file(model, "f16", options), file, kind)
    return file


def tokens_per_second(server: Server, load: Load, mark: str) -> float:
    """The mark starts each prompt, so that no server has it in its cache."""

    def ask(client: int) -> int:
        prompt = f"{mark}.{client} {words(load.words)}"
        usage = server.post("completions", prompt=prompt, max_tokens=load.tokens, ignore_eos=True)["usage"]
        if usage["completion_tokens"] != load.tokens:
            sys.exit(f"{server.model} wrote {usage['completion_tokens']} tokens instead of {load.tokens}")
        return int(load.tokens if load.tokens > 1 else usage["prompt_tokens"])

    begun = time.perf_counter()
    with ThreadPoolExecutor(load.clients) as pool:
        return sum(pool.map(ask, range(load.clients))) / (time.perf_counter() - begun)


def serving(job: Serving, options: argparse.Namespace) -> Iterator[Row]:
    file = gguf_file(job.model, job.type, options)
    with file.open("rb") as stream:  # every side then finds it in the page cache
        while stream.read(1 << 24):
            pass
    name = f"serve {job.type.upper()}"
    with ExitStack() as stack:
        servers = {}
        for side in options.sides:
            if side == "peer":
                command = [
                    peers.llama_program("llama-server", options),
                    "--parallel",
                    job.slots,
                    "--ctx-size",
                    job.context,
                ]
            else:
                hone = getattr(options, side)
                # Drafts would copy the repeated words of these prompts, which says little about real requests.
                drafts = {"drafts": False} if "drafts" in run(hone, "config", "serve").output else {}
                command = [hone, "serve", *flags(**job.settings, **drafts)]
            server = servers[side] = stack.enter_context(serve(*command, *flags(model=file, threads=options.threads)))
            tokens_per_second(server, Load("", 1, 5, 1), "first")
            yield {"side": side, "title": f"{name}, first answer", "seconds": time.perf_counter() - server.begun}
            tokens_per_second(server, job.loads[0], "warm")
        for index, load in enumerate(job.loads):
            for turn in range(options.rounds):
                for side, server in servers.items():
                    speed = tokens_per_second(server, load, f"{turn}{index}")
                    yield {
                        "side": side,
                        "title": f"{name}, {load.title}",
                        "tokens_per_s": speed,
                        "gigabytes": server.gigabytes(),
                    }


def train(job: Training, side: str, options: argparse.Namespace) -> Row:
    """Runs one side in a new process. A step lasts from one line of metrics to the next, so it includes generation."""
    out = options.work / "run"
    shutil.rmtree(out, ignore_errors=True)
    kind = job.peer_rows if side == "peer" and job.peer_rows else job.rows
    data = write_rows(options.work / f"{kind}.jsonl", rows(kind, options.data, job.batch, options.steps))
    settings: Row = {"model": PUBLISHER + job.model, "data": str(data), "out": str(out), **job.settings}
    settings.update(max_steps=options.steps, per_device_train_batch_size=job.batch, logging_steps=1)
    settings.update(threads=options.threads, dtype=options.dtype)
    if job.method == "ppo":
        scorer = options.work / "reward-model"
        if not scorer.exists():
            run(peers.interpreter(options), BENCH / "peer.py", "scorer", json.dumps(settings | {"out": str(scorer)}))
        settings.update(reward_model=str(scorer), value_model=str(scorer))
    if side == "peer" and not job.peer_rows:
        trl = (
            peers.ppo_python(options.work, peers.interpreter(options))
            if job.method == "ppo"
            else [peers.interpreter(options)]
        )
        finished = run(*trl, BENCH / "peer.py", job.method, json.dumps(settings | job.peer_settings))
    else:
        hone = options.earlier if side == "earlier" else options.hone
        if job.method == "grpo" and "kl_samples" in run(hone, "config", "grpo").output:
            settings["kl_samples"] = 0  # TRL measures no KL without a penalty
        finished = run(hone, job.method, *flags(**settings, shuffle_dataset=False, samples=0, save_steps=0))
    steps = read_rows(out / "metrics.jsonl")
    if len(steps) != options.steps or any(step.get("frac_reward_zero_std") for step in steps):
        sys.exit(f"{job.title}: {side} left out a step, or had a group without an advantage; see {out}")
    seconds = median(end["time"] - start["time"] for start, end in pairwise(steps))
    # TRL's PPO logs no length. Without a stop token it writes all tokens.
    tokens = (
        steps[-1]["num_tokens"]
        if job.method == "sft"
        else steps[-1].get("completions/mean_length", settings["max_completion_length"])
    )
    return {"side": side, "title": job.title, "seconds": seconds, "gigabytes": finished.gigabytes, "tokens": tokens}


def training(job: Training, options: argparse.Namespace) -> Iterator[Row]:
    for _ in range(options.rounds):
        tokens = {}
        for side in options.sides:
            measured = train(job, side, options)
            tokens[side] = measured["tokens"]
            yield measured
        if min(tokens.values()) < (1 - TOKEN_TOLERANCE) * max(tokens.values()):
            sys.exit(f"{job.title}: the sides did not do the same work. Their tokens: {tokens}")


def beside_neighbour(job: Neighbour, options: argparse.Namespace) -> Iterator[Row]:
    with subprocess.Popen([sys.executable, "-c", "while True: pass"]) as neighbour:
        try:
            for _, part in product(range(options.rounds), job.jobs):
                for side, threads in ("hone", options.threads), ("peer", 1):
                    changes = {"sides": ["hone"], "threads": threads, "rounds": 1, "steps": job.steps}
                    for row in measure(part, argparse.Namespace(**vars(options) | changes)):
                        yield row | {"side": side, "title": f"{row['title']}, while another process runs"}
        finally:
            neighbour.kill()


def measure(job: Job, options: argparse.Namespace) -> Iterator[Row]:
    match job:
        case Serving():
            yield from serving(job, options)
        case Training():
            yield from training(job, options)
        case Stages():
            yield from stages.stages(job, options)
        case Pipeline():
            yield from stages.pipeline(job, options)
        case Neighbour():
            yield from beside_neighbour(job, options)
        case Answering():
            yield from trained.answering(job, options)
        case Classifying():
            yield from trained.classifying(job, options)
        case Sampling():
            yield from trained.sampling(job, gguf_file(SMALL, "q8_0", options), options)
        case Commands():
            yield from commands.commands(options)
        case Starting():
            yield from trained.starting(job, gguf_file(SMALL, "q8_0", options), options)


def recipe(name: str, options: argparse.Namespace) -> Iterator[Row]:
    """The verdict and the scores of each build. They are comparable only if both builds have the same task."""
    script = [sys.executable, BENCH / "recipes/run.py"]
    for side in ["hone", "earlier"] if options.earlier else ["hone"]:
        work = tempfile.mkdtemp(prefix=f"{name}-{side}-", dir=options.work)
        run(*script, "data", options.data, work)
        output = run("env", f"HONE={Path(getattr(options, side)).resolve()}", *script, name, work).output
        yield {"side": side, **json.loads(output.splitlines()[-1])}


def cells(ours: list[Row], theirs: list[Row]) -> list[str]:
    def medians(key: str) -> list[float]:
        return [median(row[key] for row in side) for side in (ours, theirs)]

    memory = [
        f"{median(row['gigabytes'] for row in side):.1f} GB" if side and "gigabytes" in side[0] else ""
        for side in (ours, theirs)
    ]
    if not theirs:
        return [f"{median(row['seconds'] for row in ours):.1f} s", "", "", *memory]
    for key, form in ("seconds", "{:.1f} s"), ("milliseconds", "{:,.0f} ms"):
        if key in ours[0]:
            hone, peer = medians(key)
            return [form.format(hone), form.format(peer), f"{peer / hone:.2f}×", *memory]
    unit = "texts" if "texts_per_s" in ours[0] else "tokens"
    hone, peer = medians(f"{unit}_per_s")
    return [f"{hone:.1f} {unit}/s", f"{peer:.1f}", f"{hone / peer:.2f}×", *memory]


def section(job: Job) -> tuple[str, str]:
    """The name of a job's table, and that of its peer."""
    if isinstance(job, Serving):
        return job.model, "llama.cpp"
    if isinstance(job, Training):
        return job.model, "Hone, different prompts" if job.peer_rows else "TRL"
    if isinstance(job, Stages | Pipeline):
        return RLHF_TABLE, "TRL"
    if isinstance(job, Commands):
        return COMMANDS_TABLE, job.peer
    return job.model if isinstance(job, Neighbour) else TRAINED, job.peer


def table(measurements: list[Row], model: str, against: str) -> str:
    lines = []
    for name, job in JOBS.items():
        place, peer = section(job)
        found = [row for row in measurements if row["job"] == name and place == model]
        for title in dict.fromkeys(row["title"] for row in found):
            sides = [
                [row for row in found if (row["title"], row["side"]) == (title, side)] for side in ("hone", against)
            ]
            if all(sides) or (isinstance(job, Commands) and against == "peer"):
                other = sides[1][0].get("name", peer) if sides[1] else peer
                lines.append([title, other if against == "peer" else against, *cells(*sides), str(len(sides[0]))])
    head = [["job", "against", "Hone", "peer", "speed", "Hone's memory", "peer's memory", "rounds"], ["---"] * 8]
    shown = [line[:5] + line[7:] if model == TRAINED else line for line in head + lines]  # these jobs measure no memory
    return "".join(f"| {' | '.join(line)} |\n" for line in shown) if lines else ""


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("data", type=Path, help="a folder with the data that README.md lists")
    parser.add_argument("work", type=Path)
    parser.add_argument("--llama", type=Path, help="a folder with llama.cpp's programs, built for this processor")
    parser.add_argument("--python", type=Path, help="a Python with the packages of requirements.txt")
    parser.add_argument("--jobs", nargs="*", choices=JOBS, help="default: all, unless you name recipes")
    parser.add_argument("--recipes", nargs="+", default=[], help="prints what each build of Hone learns in them")
    names = list(commands.COMMANDS)
    parser.add_argument("--commands", nargs="+", choices=names, default=names, help="rows of the job commands")
    parser.add_argument("--only", choices=("small", "large"), help="gives these commands only one of their inputs")
    parser.add_argument("--seed", type=int, default=0, help="draws the inputs of these commands")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--steps", type=int, default=2, help="of each training run; the first is not counted")
    parser.add_argument("--pairs", type=int, help="of xstest, for the jobs stages and rlhf; default: all")
    parser.add_argument("--threads", type=int, default=os.cpu_count())
    parser.add_argument("--dtype", choices=("fp32", "bf16"), default="fp32", help="of both sides in training")
    parser.add_argument("--hone", default=BENCH.parent / "hone")
    parser.add_argument("--earlier", help="the launcher of another build, as a further side; its table is only printed")
    parser.add_argument("--no-peer", action="store_true", help="leaves out the other programs, and stores nothing")
    options = parser.parse_args()
    if options.steps < 2 or options.rounds < 1:
        parser.error("expected at least 2 steps and 1 round")
    if options.jobs is None:
        options.jobs = [] if options.recipes else list(JOBS)
    options.sides = ["hone"] + ([] if options.no_peer else ["peer"]) + (["earlier"] if options.earlier else [])
    return options


def main() -> None:
    options = arguments()
    options.work.mkdir(parents=True, exist_ok=True)
    file = options.work / "speed.jsonl"
    measurements = read_rows(file) if file.exists() and not options.no_peer else []
    for name in options.jobs:
        titles = set()
        for row in measure(JOBS[name], options):
            if row["title"] not in titles:
                titles.add(row["title"])
                measurements = [old for old in measurements if (old["job"], old["title"]) != (name, row["title"])]
            measurements.append({"job": name, **row})
            print(json.dumps(measurements[-1]), flush=True)
            if not options.no_peer:
                write_rows(file, measurements)
    for name in options.recipes:
        for row in recipe(name, options):
            print(json.dumps(row), flush=True)
    page = PAGE.read_text(encoding="utf-8")
    for model in (TRAINED, REAL, SMALL, LARGE, RLHF_TABLE, COMMANDS_TABLE):
        if text := table(measurements, model, "peer"):
            page = re.sub(rf"(?s)(?<=<!-- {re.escape(model)} -->\n).*?(?=<!-- end -->)", text, page, count=1)
        print(text + table(measurements, model, "earlier"))
    PAGE.write_text(page, encoding="utf-8")


if __name__ == "__main__":
    main()
