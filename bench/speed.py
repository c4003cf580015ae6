"""Measures Hone in turn with llama.cpp and TRL on a published Llama model, and writes the table of docs/performance.md.

Run it with the Python that has TRL, on an idle machine. WORK/speed.jsonl keeps the measurements, so a later call can
repeat some jobs. With --jobs and no job, it only writes the table.
"""

import argparse
import json
import re
import shlex
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from statistics import median
from typing import Any

Row = dict[str, Any]
BENCH = Path(__file__).resolve().parent
PAGE = BENCH.parent / "docs/performance.md"
JOBS = ("serve", "steps", "start", "sft", "grpo", "ppo")
SFT_ROWS = 4
PROMPT = 64  # tokens of the prompts in online/fixed.jsonl
GRPO_PROMPTS, GRPO_ANSWERS, GRPO_TOKENS = 4, 16, 64
PPO_ANSWERS, PPO_TOKENS = 4, 32
SERVED_PROMPT, SERVED_TOKENS = 45, 64


def lines(*command: object) -> list[str]:
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{shlex.join(done.args)} failed:\n{done.stderr[-3000:]}")
    return done.stdout.strip().split("\n")


def result(*command: object) -> Row:
    return dict(json.loads(lines(*command)[-1]))


def flags(**values: object) -> list[str]:
    return [word for name, value in values.items() for word in (f"--{name}", str(value))]


@contextmanager
def server(*command: object) -> Iterator[str]:
    """Starts a server on a free port, and gives its address when it answers."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    words = [str(word) for word in (*command, "--port", port)]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            address = f"http://127.0.0.1:{port}"
            while process.poll() is None:
                with suppress(OSError), urllib.request.urlopen(f"{address}/health", timeout=5):
                    break
                time.sleep(0.2)
            else:
                sys.exit(f"{shlex.join(words)} ended with {process.returncode}")
            yield address
        finally:
            process.terminate()


def serve(given: argparse.Namespace) -> Iterator[Row]:
    file = given.work / "smol.gguf"
    if not file.exists():
        lines(given.hone, "export", *flags(model=given.model, out=file, type="q8_0"))
    with ExitStack() as stack:
        ours = stack.enter_context(server(given.hone, "serve", *flags(model=file, quantisation="stored")))
        options = ["--parallel", 64, "--ctx-size", 16384, "--threads", given.threads]
        theirs = stack.enter_context(server(given.llama_server, "-m", file, *options))
        table = lines(sys.executable, BENCH / "serve/speed.py", ours, theirs, given.rounds)
    for line in table[1:]:
        clients, speed, peer_speed, _, wait, peer_wait = line.replace(",", "").split()
        yield {"side": "hone", "case": clients, "tokens_per_s": float(speed), "first_s": float(wait)}
        yield {"side": "peer", "case": clients, "tokens_per_s": float(peer_speed), "first_s": float(peer_wait)}


def steps(given: argparse.Namespace) -> Iterator[Row]:
    for line in lines(given.run, "StepBench", given.model, given.rounds, "nf4,int8", "16:100"):
        row = json.loads(line)
        yield {**row, "side": row["form"]}


def start(given: argparse.Namespace) -> Iterator[Row]:
    for turn in range(given.rounds + 1):  # the first start writes the class archive
        command = [given.hone, "generate", *flags(model=given.model, prompt="Hello", max_new_tokens=8)]
        begun = time.perf_counter()
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, bufsize=0) as process:
            written = process.stdout is not None and process.stdout.read(1)
            seconds = time.perf_counter() - begun
            process.communicate()
        if process.returncode != 0 or not written:
            sys.exit(f"{shlex.join(map(str, command))} failed or wrote no answer")
        if turn:
            yield {"side": "hone", "seconds": seconds}


def training(given: argparse.Namespace, data: Path, rows: int) -> list[str]:
    return flags(
        model=given.model,
        data=data,
        out=given.work / "run",
        max_steps=given.steps,
        per_device_train_batch_size=rows,
        threads=given.threads,
        dtype="fp32",
        shuffle_dataset="false",
        lr_scheduler_type="constant",
    )


def sft(given: argparse.Namespace) -> Iterator[Row]:
    data = given.work / "data/gsm8k_sft.jsonl"
    ours = training(given, data, SFT_ROWS) + flags(chat_template="none", max_length=512, learning_rate=2e-5)
    theirs = flags(mode="fp32", steps=given.steps, batch=SFT_ROWS, threads=given.threads)
    for _ in range(given.rounds):
        yield {**result(given.run, "SftBench", *ours), "side": "hone"}
        yield {**result(sys.executable, BENCH / "sft/peer.py", given.model, data, *theirs), "side": "peer"}
        if given.earlier:
            yield {**result(given.earlier, "SftBench", *ours), "side": "earlier"}


def rollouts(given: argparse.Namespace, answers: int, tokens: int) -> list[str]:
    own = flags(max_completion_length=tokens, min_new_tokens=tokens, learning_rate=1e-6)
    return training(given, given.prompts, answers) + own


def grpo(given: argparse.Namespace) -> Iterator[Row]:
    ours = rollouts(given, GRPO_ANSWERS, GRPO_TOKENS) + flags(num_generations=GRPO_ANSWERS // GRPO_PROMPTS)
    theirs = flags(method="grpo", mode="fp32", steps=given.steps, new=GRPO_TOKENS, threads=given.threads)
    for _ in range(given.rounds):
        yield {**result(given.run, "OnlineBench", "grpo", *ours), "side": "hone"}
        yield {**result(sys.executable, BENCH / "online/peer.py", given.model, given.prompts, *theirs), "side": "peer"}
        yield {**result(given.run, "OnlineBench", "grpo", *ours, "--int8_rollouts", "true"), "side": "int8"}
        if given.earlier:
            yield {**result(given.earlier, "OnlineBench", "grpo", *ours), "side": "earlier"}


def ppo(given: argparse.Namespace) -> Iterator[Row]:
    scorer = given.work / "reward-model"
    ours = rollouts(given, PPO_ANSWERS, PPO_TOKENS)
    ours += flags(reward_model=scorer, value_model=scorer, critic="separate", kl_coef=0.05, num_iterations=1)
    theirs = [given.ppo_python, BENCH / "online/ppo.py", given.model, scorer, given.prompts]
    theirs += [given.steps, PPO_ANSWERS, PPO_TOKENS]
    if not scorer.exists():
        lines(*theirs)
    for _ in range(given.rounds):
        yield {**result(given.run, "OnlineBench", "ppo", *ours), "side": "hone"}
        yield {**result(*theirs), "side": "peer"}
        if given.earlier:
            yield {**result(given.earlier, "OnlineBench", "ppo", *ours), "side": "earlier"}


def operations(model: Path) -> dict[str, float]:
    """The floating-point operations of the products with weights: for a token of SFT or of a server, or for a step."""
    config = json.loads((model / "config.json").read_text(encoding="utf-8"))
    width = config["hidden_size"]
    keys = width * config["num_key_value_heads"] / config["num_attention_heads"]
    layers = 2 * config["num_hidden_layers"] * width * (2 * width + 2 * keys + 3 * config["intermediate_size"])
    head = 2 * config["vocab_size"] * width

    def forward(prompts: int, answers: int, tokens: int) -> float:
        return float(prompts * PROMPT * layers + answers * tokens * (layers + head))

    policy = forward(PPO_ANSWERS, PPO_ANSWERS, PPO_TOKENS)
    return {
        "serve": layers + head + layers * SERVED_PROMPT / SERVED_TOKENS,
        "sft": 3 * (layers + head),
        "grpo": 4 * forward(GRPO_PROMPTS, GRPO_ANSWERS, GRPO_TOKENS),  # sampling, forward and backward
        # the same and the reference; the reward model, and the critic's values, forward and backward
        "ppo": 5 * policy + 5 * PPO_ANSWERS * (PROMPT + PPO_TOKENS) * layers,
    }


def table(rows: list[Row], work: dict[str, float]) -> Iterator[list[str]]:
    def value(job: str, side: str, key: str, case: str = "") -> float:
        own = [row for row in rows if (row["job"], row["side"]) == (job, side) and case in ("", row.get("case"))]
        return float(median(row[key] for row in own))

    def compared(job: str, side: str, key: str, case: str = "") -> list[str]:
        ours, theirs = value(job, side, key, case), value(job, "peer", key, case)
        shown = [f"{speed:.0f} tokens/s" if key == "tokens_per_s" else f"{1 / speed:.1f} s" for speed in (ours, theirs)]
        share = ours * work[job] / value("doctor", "hone", "fp32") / 1e9
        return [*shown, f"{ours / theirs:.2f}×", "" if case == "1" else f"{100 * share:.0f} %"]

    def times(ours: float, theirs: float, unit: str) -> list[str]:
        return [f"{ours:.1f} {unit}", f"{theirs:.1f} {unit}", f"{theirs / ours:.2f}×", "", ""]

    done = {row["job"] for row in rows}
    if "serve" in done:
        for clients in ("1", "16", "64"):
            name = f"server, {clients} client{'' if clients == '1' else 's'}"
            yield [name, "llama.cpp", *compared("serve", "hone", "tokens_per_s", clients), ""]
        waits = [value("serve", side, "first_s", "64") for side in ("hone", "peer")]
        yield ["first token, 64 clients", "llama.cpp", *times(waits[0], waits[1], "s")]
    for name, job, side, key in (
        ("SFT", "sft", "hone", "tokens_per_s"),
        ("GRPO step", "grpo", "hone", "steps_per_s"),
        ("GRPO step, `int8_rollouts`", "grpo", "int8", "steps_per_s"),
        ("PPO step", "ppo", "hone", "steps_per_s"),
        ("SFT, earlier build", "sft", "earlier", "tokens_per_s"),
        ("GRPO step, earlier build", "grpo", "earlier", "steps_per_s"),
        ("PPO step, earlier build", "ppo", "earlier", "steps_per_s"),
    ):
        if any((row["job"], row["side"]) == (job, side) for row in rows):
            memory = value(job, side, "peak_rss_mib") / value(job, "peer", "peak_rss_mib")
            yield [name, "TRL", *compared(job, side, key), f"{memory:.2f}×"]
    if "steps" in done:
        nf4, int8 = (value("steps", form, "step_ms") for form in ("nf4", "int8"))
        yield ["decode step in NF4, 16 rows", "Hone in int8", *times(nf4, int8, "ms")]
    if "start" in done:
        yield ["`hone generate`, first token", "", f"{value('start', 'hone', 'seconds'):.1f} s", "", "", "", ""]


def doctor(given: argparse.Namespace) -> Iterator[Row]:
    yield {**json.loads("\n".join(lines(given.hone, "doctor", "--json")))["gemm_gflops"], "side": "hone"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", type=Path, help="a folder, such as that of SmolLM2-135M-Instruct")
    parser.add_argument("gsm8k", type=Path, help="GSM8K's train.jsonl")
    parser.add_argument("work", type=Path)
    parser.add_argument("--llama-server", default="llama-server", help="must be built for this processor")
    parser.add_argument("--ppo-python", default=sys.executable, help="a Python with TRL 1.12")
    parser.add_argument("--jobs", nargs="*", choices=JOBS, default=JOBS)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--steps", type=int, default=2, help="of each training run; at least the first is not counted")
    parser.add_argument("--threads", type=int, default=2)
    parser.add_argument("--hone", default=BENCH.parent / "hone")
    parser.add_argument("--run", default=BENCH / "run", help="starts a class of this module")
    parser.add_argument("--earlier", help="as --run, in another clone: its training runs are measured, too")
    given = parser.parse_args()
    given.prompts = given.work / "data/online/fixed.jsonl"
    if not given.prompts.exists():
        data = given.work / "data"
        lines(sys.executable, BENCH / "sft/prepare.py", *flags(data=given.gsm8k, out=data, model=given.model))
        lines(sys.executable, BENCH / "online/prepare.py", data)
    file = given.work / "speed.jsonl"
    rows = [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()] if file.exists() else []
    for job in (doctor, serve, steps, start, sft, grpo, ppo):
        if job.__name__ in given.jobs or (job is doctor and given.jobs):
            rows = [row for row in rows if row["job"] != job.__name__]
            for row in job(given):
                rows.append({**row, "job": job.__name__})
                print(json.dumps(rows[-1]), flush=True)
            file.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    head = [["job", "against", "Hone", "peer", "speed", "share of the limit", "memory"], ["---"] * 7]
    text = "".join(f"| {' | '.join(cells)} |\n" for cells in [*head, *table(rows, operations(given.model))])
    page = PAGE.read_text(encoding="utf-8")
    page = re.sub(r"(?s)(?<=<!-- speed -->\n).*?(?=<!-- end -->)", text, page, count=1)
    PAGE.write_text(page, encoding="utf-8")
    print(text)


if __name__ == "__main__":
    main()
