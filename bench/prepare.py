#!/usr/bin/env python3
"""Fetches published data sets, and writes the rows that the benchmarks read from their folder DATA.

    bench/prepare.py DATA                        # all data sets
    bench/prepare.py DATA --sets e2e xstest
    bench/prepare.py DATA --sources DIR          # without a network

published/sources.toml has the commits and checksums. Downloads stay in memory, because E2E's ratings have columns about
the raters. The rows keep their authors' licences, so do not commit them.
"""

import argparse
import hashlib
import json
import sys
from pathlib import Path

from published import answers, classes, feedback, sources
from published.rows import Row

# The other data sets are copied.
CONVERSIONS = {
    "begin-wow": feedback.begin,
    "brighter-zh": classes.brighter,
    "clinc": classes.clinc,
    "commongen": answers.commongen,
    "diaasq-zh": classes.diaasq,
    "e2e": feedback.e2e,
    "feedbackqa": classes.feedbackqa,
    "geoquery": answers.geoquery,
    "imdb-pairs": feedback.imdb,
    "nlupp-banking": classes.nlupp,
    "pandalm": feedback.pandalm,
    "snips": answers.snips,
    "xstest": feedback.xstest,
}


def encoded(content: list[Row] | bytes) -> bytes:
    if isinstance(content, bytes):
        return content
    return "".join(json.dumps(row, ensure_ascii=False) + "\n" for row in content).encode()


def write(folder: Path, files: dict[str, bytes]) -> None:
    for name, content in files.items():
        partial = folder / f"{name}.partial"
        partial.parent.mkdir(parents=True, exist_ok=True)
        partial.write_bytes(content)
        print(f"  wrote {partial.replace(folder / name)}")


def main() -> None:
    known = sources.data_sets()
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path, metavar="DATA")
    parser.add_argument("--sets", nargs="+", choices=known, default=list(known), metavar="SET", help=", ".join(known))
    parser.add_argument("--sources", type=Path, metavar="DIR", help="a folder with the authors' files")
    options = parser.parse_args()
    chosen = {name: known[name] for name in options.sets}
    needed = list(dict.fromkeys(file for data_set in chosen.values() for file in data_set.files))
    contents = sources.read(needed, options.sources) if options.sources else sources.fetch(needed)
    for name, data_set in chosen.items():
        print(f"{name}: {data_set.credit}\n  licence: {data_set.licence}")
        files = {file.name: contents[file] for file in data_set.files}
        if name in CONVERSIONS:
            files = {file: encoded(content) for file, content in CONVERSIONS[name](files).items()}
        output = hashlib.sha256(b"".join(files[file] for file in sorted(files))).hexdigest()
        if output != data_set.output:
            sys.exit(
                f"The rows of {name} differ from the measured rows, whose checksum is known. "
                f'To accept them, set output = "{output}" in bench/published/sources.toml.'
            )
        try:
            write(options.data / name, files)
        except OSError as failure:
            sys.exit(f"{options.data / name} could not be written ({failure}). Give another folder as DATA.")


if __name__ == "__main__":
    main()
