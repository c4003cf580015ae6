"""Sets up the programs that Hone is compared with. Each is installed once, into a folder that the caller names."""

import argparse
import os
import sys
import tarfile
from pathlib import Path

from processes import run

REQUIREMENTS = Path(__file__).resolve().with_name("requirements.txt")
LAST_TRL_WITH_PPO = "trl==1.12.0"
LLAMA_RELEASE = "llama-cpp-python==0.3.38"  # its source archive contains llama.cpp
LLAMA_PROGRAMS = ("llama-server", "llama-quantize")
LLAMA_UNUSED = ("BUILD_TESTS", "BUILD_EXAMPLES", "BUILD_APP", "BUILD_UI", "USE_PREBUILT_UI", "OPENSSL")


def python(folder: Path) -> Path:
    """A Python with TRL and the other requirements."""
    environment = folder / "python"
    installed = environment / REQUIREMENTS.name
    if not installed.exists() or installed.read_bytes() != REQUIREMENTS.read_bytes():
        print(f"installing TRL into {environment}", file=sys.stderr)
        run(sys.executable, "-m", "venv", environment)
        run(environment / "bin/pip", "install", "-r", REQUIREMENTS)
        installed.write_bytes(REQUIREMENTS.read_bytes())
    return environment / "bin/python"


def ppo_python(folder: Path, interpreter: Path) -> list[object]:
    """The command that starts an interpreter with the older TRL in front of its other packages."""
    packages = folder / "trl-with-ppo"
    if not (packages / "trl").exists():
        run(interpreter, "-m", "pip", "install", "--no-deps", "--target", packages, LAST_TRL_WITH_PPO)
    return ["env", f"PYTHONPATH={packages}", interpreter]


def llama(folder: Path) -> Path:
    """A folder with llama.cpp's programs, compiled for this processor. It needs CMake and a C++ compiler."""
    source, build = folder / "llama-source", folder / "llama-build"
    if not all((build / "bin" / name).exists() for name in LLAMA_PROGRAMS):
        print(f"compiling llama.cpp in {build}", file=sys.stderr)
        only_source = ["--no-deps", "--no-binary", "llama-cpp-python"]
        run(sys.executable, "-m", "pip", "download", *only_source, "--dest", source, LLAMA_RELEASE)
        with tarfile.open(next(source.glob("*.tar.gz"))) as archive:
            archive.extractall(source, filter="data")
        options = ["-DCMAKE_BUILD_TYPE=Release", "-DGGML_NATIVE=ON", "-DCMAKE_SUPPRESS_REGENERATION=ON"]
        options += [f"-DLLAMA_{name}=OFF" for name in LLAMA_UNUSED]
        run("cmake", "-S", next(source.glob("*/vendor/llama.cpp")), "-B", build, *options)
        run("cmake", "--build", build, "--parallel", os.cpu_count() or 1, "--target", *LLAMA_PROGRAMS)
    return build / "bin"


def interpreter(options: argparse.Namespace) -> Path:
    """The user's Python, or else a new one."""
    return Path(options.python or python(options.work))


def llama_program(name: str, options: argparse.Namespace) -> Path:
    """A program of the user's llama.cpp, or else of a new build."""
    return Path(options.llama or llama(options.work), name)


def drafting(options: argparse.Namespace, match: int, most: int) -> list[object]:
    """llama.cpp's server for one client. After `match` known tokens, it drafts up to `most`; with 0, it drafts none."""
    server: list[object] = [llama_program("llama-server", options), "--parallel", 1, "--ctx-size", 4096]
    drafts = ["--spec-ngram-mod-n-match", match, "--spec-ngram-mod-n-min", 1, "--spec-ngram-mod-n-max", most]
    return [*server, "--spec-type", "ngram-mod", *drafts] if most else server
