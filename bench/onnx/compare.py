"""Compares hone-onnx with hone-runtime on one classifier: their results, or their first answer and speed.

usage: compare.py {agree,speed} MODEL EXPORT TEXTS.csv [--java PROGRAM]

EXPORT is the result of `hone export --type onnx` for MODEL. TEXTS.csv has a column `text`.
Exit code 1: a class or a decision differs, a probability differs by more than 1e-4, or hone-onnx has 100 MB.
"""

import argparse
import csv
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
TOLERANCE = 1e-4
MOST_MEGABYTES = 100


def class_path(module: str) -> str:
    goals = ["package", "dependency:build-classpath", "-DincludeScope=runtime", "-Dmdep.outputFile=target/bench-path"]
    options = ["-B", "-q", "-P-checks", "-DskipTests", "-pl", f":hone-{module}", "-am"]
    subprocess.run([str(ROOT / "mvnw"), *options, *goals], cwd=ROOT, check=True)
    target = ROOT / "core" / module / "target"
    return f"{target / 'classes'}{os.pathsep}{(target / 'bench-path').read_text().strip()}"


def megabytes(path: str) -> float:
    entries = [Path(entry) for entry in path.split(os.pathsep)]
    return sum(file.stat().st_size for entry in entries for file in [entry, *entry.rglob("*")] if file.is_file()) / 1e6


def run(command: list[str], timed: int) -> tuple[float, list[list[str]]]:
    """The seconds until the first answer, and the fields of the further lines."""
    start = time.monotonic()
    environment = {**os.environ, "ORT_DISABLE_TELEMETRY": "1"}
    with subprocess.Popen([*command, str(timed)], stdout=subprocess.PIPE, text=True, env=environment) as process:
        assert process.stdout
        process.stdout.readline()
        seconds = time.monotonic() - start
        lines = [line.strip().split("\t") for line in process.stdout]
    if process.returncode:
        sys.exit(f"{command[-3]} failed with exit code {process.returncode}")
    return seconds, lines


def agree(commands: dict[str, list[str]]) -> bool:
    pairs = list(zip(run(commands["onnx"], 0)[1], run(commands["runtime"], 0)[1], strict=True))
    classes, decisions = (sum(one[field] == other[field] for one, other in pairs) for field in (0, 1))
    declined = sum(one[1] == "true" for one, _ in pairs)
    apart: float = max(
        abs(a - b) for one, other in pairs for a, b in zip(json.loads(one[2]), json.loads(other[2]), strict=True)
    )
    print(f"{len(pairs)} texts: {classes} equal classes, {decisions} equal decisions ({declined} declined)")
    print(f"probabilities differ by at most {apart:.1e}")
    return classes == decisions == len(pairs) and apart <= TOLERANCE


def speed(commands: dict[str, list[str]], texts: int, rounds: int) -> None:
    figures: dict[str, list[list[float]]] = {side: [] for side in commands}
    for _ in range(rounds):
        for side, command in commands.items():
            seconds, lines = run(command, texts)
            figures[side].append([seconds, *map(float, lines[-1])])
    print("| library | first answer | single calls | one batch |\n|---|---|---|---|")
    for side, rows in figures.items():
        first, single, batch = (median(row[column] for row in rows) for column in range(3))
        print(f"| `hone-{side}` | {first:.1f} s | {single:.0f} texts/s | {batch:.0f} texts/s |")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("job", choices=["agree", "speed"])
    for name in "model", "export", "data":
        parser.add_argument(name)
    parser.add_argument("--java", default="java", help="runs hone-onnx: Java 17 or newer, also an emulated one")
    parser.add_argument("--jdk", help="folder of a JDK 25; default: that of ./hone")
    parser.add_argument("--onnx-path", help="class path of hone-onnx; default: Maven builds it")
    parser.add_argument("--runtime-path", help="the same for hone-runtime")
    parser.add_argument("--threads", type=int, help="default: all cores")
    parser.add_argument("--texts", type=int, help="default: all for agree, 300 for speed")
    parser.add_argument("--rounds", type=int, default=3, help="processes of each library for speed")
    args = parser.parse_args()
    jdk = args.jdk or subprocess.check_output([ROOT / "hone", "--print-jdk"], text=True).strip()
    paths = {"onnx": args.onnx_path or class_path("onnx"), "runtime": args.runtime_path or class_path("runtime")}
    print(f"hone-onnx with its dependencies: {megabytes(paths['onnx']):.1f} MB", flush=True)
    threads = [f"-Dhone.threads={args.threads}"] if args.threads else []
    hone_java = [f"{jdk}/bin/java", "--add-modules=jdk.incubator.vector", "--enable-native-access=ALL-UNNAMED"]
    sides = [("runtime", "25", hone_java, args.model), ("onnx", "17", [args.java], args.export)]
    with tempfile.TemporaryDirectory() as work, Path(args.data).open(newline="", encoding="utf-8") as table:
        texts = Path(work, "texts")
        texts.write_text("\0".join([row["text"] for row in csv.DictReader(table)][: args.texts]), encoding="utf-8")
        commands = {}
        for side, release, java, model in sides:
            program = f"{side.title()}Side"
            path = ["-cp", f"{work}/{side}{os.pathsep}{paths[side]}"]
            javac = [f"{jdk}/bin/javac", "-J-XX:TieredStopAtLevel=1", "--release", release, "-d", f"{work}/{side}"]
            subprocess.run([*javac, *path, f"{HERE}/Side.java", f"{HERE}/{program}.java"], check=True)
            commands[side] = [*java, *threads, *path, program, model, str(texts)]
        if args.job == "speed":
            speed(commands, args.texts or 300, args.rounds)
        elif not agree(commands):
            return 1
    return int(megabytes(paths["onnx"]) >= MOST_MEGABYTES)


if __name__ == "__main__":
    sys.exit(main())
