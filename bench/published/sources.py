"""Gets the files of sources.toml from GitHub or from a folder, and verifies their checksums."""

import hashlib
import sys
import tomllib
from dataclasses import dataclass
from http.client import HTTPException
from pathlib import Path
from urllib.parse import quote
from urllib.request import urlopen

HOST = "https://raw.githubusercontent.com"


@dataclass(frozen=True)
class Source:
    name: str
    address: str
    sha256: str

    def verified(self, content: bytes) -> bytes:
        if hashlib.sha256(content).hexdigest() != self.sha256:
            raise ValueError(f"its checksum is not {self.sha256}")
        return content


@dataclass(frozen=True)
class DataSet:
    credit: str
    licence: str
    output: str
    files: list[Source]


def data_sets() -> dict[str, DataSet]:
    known = {}
    for name, entry in tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8")).items():
        files = [
            Source(entry.get("names", {}).get(path, Path(path).name), f"{HOST}/{folder}/{quote(path)}", sha256)
            for folder, checksums in entry["files"].items()
            for path, sha256 in checksums.items()
        ]
        known[name] = DataSet(entry["credit"], entry["licence"], entry["output"], files)
    return known


def fetch(files: list[Source]) -> dict[Source, bytes]:
    contents = {}
    for file in files:
        print(f"fetching {file.address}", flush=True)
        try:
            with urlopen(file.address, timeout=60) as response:
                contents[file] = file.verified(response.read())
        except (OSError, HTTPException, ValueError) as failure:
            sys.exit(
                f"{file.name} could not be fetched ({failure}). "
                "Save these files in one folder, and give it as --sources:"
                + "".join(f"\n  {each.name} from {each.address}" for each in files)
            )
    return contents


def read(files: list[Source], folder: Path) -> dict[Source, bytes]:
    contents, problems = {}, []
    for file in files:
        try:
            contents[file] = file.verified((folder / file.name).read_bytes())
        except (OSError, ValueError) as failure:
            problems.append(f"\n  {file.name} from {file.address} ({getattr(failure, 'strerror', failure)})")
    if problems:
        sys.exit(f"--sources {folder} lacks these files. Save them there, with unchanged line ends:{''.join(problems)}")
    return contents
