"""Runs Hone with its Windows natives under Wine: the quickstart, and the quick tests of system, files and commands.

    apt-get install wine wine64 binutils-mingw-w64-x86-64
    ./mvnw -DskipTests package
    python testing/checks/windows/check.py --runtime WINDOWS_JDK_25 --work DIR

JAVA_HOME must be a JDK 25 for Linux. Wine allows some things that Windows refuses, so a pass is not a proof.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
CLONE = HERE.parents[2]
TESTS = r"dev\.hone\.(config\.io|text\.data|tensor\.(system|threads)|train\.checkpoint|cli\.(main|command))\..*Test"
NATIVE = re.compile(r"(.*/repository)/(.+)/([^/]+)/([^/]+)/\3-\4-(linux-x86_64|linux_amd64)\.jar")
OPTIONS = [
    "--enable-native-access=ALL-UNNAMED",
    "--sun-misc-unsafe-memory-access=allow",
    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
    "-XX:+UseSerialGC",
    "-XX:ActiveProcessorCount=1",  # Wine cannot report the processors of a process
    "-Djava.awt.headless=true",
    "-Djunit.jupiter.extensions.autodetection.enabled=true",
    "-Djunit.jupiter.execution.timeout.default=5m",
]


def built_classpath() -> list[str]:
    modules = ["core/config", "core/text", "core/tensor", "cli"]
    modules += [f"training/{name}" for name in ("train", "eval", "plan", "run")]
    entries = [str(CLONE / module / "target" / kind) for module in modules for kind in ("classes", "test-classes")]
    return entries + (CLONE / "testing/suite/target/test-classpath").read_text().strip().split(":")


def for_windows(entry: str) -> str:
    """Replaces a jar of Linux natives by that for Windows. DuckDB and zstd have all platforms in their plain jars."""
    native = NATIVE.fullmatch(entry)
    if not native:
        return entry
    _, group, artifact, version, platform = native.groups()
    classifier = ["windows-x86_64"] if platform == "linux-x86_64" else []
    jar = Path(entry).with_name("-".join([artifact, version, *classifier]) + ".jar")
    if not jar.exists():
        name = ":".join([group.replace("/", "."), artifact, version, "jar", *classifier])
        command = ["./mvnw", "-q", "-N", "dependency:get", "-Dtransitive=false", f"-Dartifact={name}"]
        subprocess.run(command, cwd=CLONE, check=True)
    return str(jar)


def prepare_runtime(source: Path, work: Path) -> Path:
    """Copies the runtime, and works around two functions that Wine 8 lacks."""
    binaries = work / "runtime/bin"
    library = binaries / "bcryptprimitives.dll"
    if not library.exists():
        subprocess.run(["wine", "winecfg", "-v", "win10"], check=True)
        shutil.copytree(source, binaries.parent, dirs_exist_ok=True)
        net = binaries / "net.dll"
        net.write_bytes(net.read_bytes().replace(b"GetAnycastIpAddressTable", b"GetUnicastIpAddressTable"))
        exports = work / "random.def"
        exports.write_text("LIBRARY bcryptprimitives\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n")
        empty = work / "empty.o"
        subprocess.run(["x86_64-w64-mingw32-as", "-o", empty], input=b"", check=True)
        subprocess.run(["x86_64-w64-mingw32-ld", "--shared", "-e", "0", "-o", library, empty, exports], check=True)
    return binaries / "java.exe"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runtime", type=Path, required=True, help="a JDK or runtime 25 for Windows")
    parser.add_argument("--work", type=Path, required=True, help="folder for Wine's files, the runs and the logs")
    parser.add_argument("--classpath", help="classes, tests and libraries for Linux; default: those of the build")
    parser.add_argument("--tests", default=TESTS, help="pattern of the test classes, or CLASS#METHOD")
    parser.add_argument("--only", nargs="+", choices=["doctor", "launch", "quickstart", "tests"])
    arguments = parser.parse_args()
    work = arguments.work.resolve()
    folder = work / "Meine Läufe"
    folder.mkdir(parents=True, exist_ok=True)
    os.environ.update(WINEPREFIX=str(work / "prefix"), WINEDEBUG="-all", HF_HUB_OFFLINE="1", LC_ALL="C.UTF-8")
    java = prepare_runtime(arguments.runtime, work)
    entries = arguments.classpath.split(":") if arguments.classpath else built_classpath()
    javac = Path(os.environ["JAVA_HOME"], "bin/javac")
    subprocess.run([javac, "-cp", ":".join(entries), "-d", work / "classes", HERE / "UnderWine.java"], check=True)
    classpath = ";".join("Z:" + for_windows(entry) for entry in [str(work / "classes"), *entries])
    (work / "options").write_text("\n".join([*OPTIONS, "-cp", f'"{classpath}"']))
    shutil.rmtree(folder / "quickstart", ignore_errors=True)
    checks = [
        (["doctor"], folder, 0, "windows-x86_64"),
        (["launch", "--devices", "2", "sft"], folder, 2, "WSL 2"),
        (["quickstart", "--out", "quickstart"], folder, 0, "quickstart"),
        (["tests", arguments.tests], CLONE / "testing/suite", 0, "tests successful"),
    ]
    failed = False
    for words, place, expected, text in checks:
        if arguments.only and words[0] not in arguments.only:
            continue
        log = work / f"{words[0]}.log"
        with log.open("wb") as out:
            command = ["wine", str(java), f"@Z:{work}/options", "UnderWine", *words]
            code = subprocess.run(command, cwd=place, input=b"", stdout=out, stderr=out, check=False).returncode
        passed = code == expected and text.encode() in log.read_bytes()
        print(f"{words[0]}: {'passed' if passed else 'FAILED'} with exit code {code}; see {log}", flush=True)
        failed |= not passed
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
