"""Writes the table of the real model into docs/performance.md and says what became slower: real.py RESULTS_DIR PERFORMANCE.md (standard library only)

The ratio to the peer is compared, not the speed: the next machine may be another one. Exit code 1 where one fell by more than a twentieth.
"""
import datetime
import json
import pathlib
import re
import sys

from summarise import median, read, shown

TASKS = {"dpo": ("DPO", "pairs_per_s"),
         "generation-1-fixed": ("generation, 1 prompt", "tokens_per_s"),
         "generation-16-fixed": ("generation, 16 prompts", "tokens_per_s")}
BEGIN, END = "<!-- real model -->", "<!-- end -->"


def rows(results):
    for name, (title, unit) in TASKS.items():
        file = results / f"{name}.jsonl"
        runs = read(file) if file.exists() else {}
        ours = next((run for case, run in runs.items() if case[1] == "hone"), None)
        for (_, side, mode), theirs in runs.items():
            if ours and side != "hone":
                speed, memory = (median(ours, key) / median(theirs, key) for key in (unit, "peak_rss_mib"))
                yield (title, f"`{mode}`", f"{shown(median(ours, unit))} {unit.replace('_per_', '/')}", shown(median(theirs, unit)),
                       f"{speed:.2f}×", f"{memory:.2f}×")


def processor():
    info = pathlib.Path("/proc/cpuinfo").read_text() if pathlib.Path("/proc/cpuinfo").exists() else ""
    name = re.search(r"model name\s*: (.*)", info)
    kind = "bf16 instructions" if "avx512_bf16" in info or "amx_bf16" in info else "no bf16 instructions"
    return f"{info.count('processor')} cores, {name[1] if name else 'unknown'}, {kind}"


def main(results, page):
    text = page.read_text(encoding="utf-8")
    before, rest = text.split(BEGIN, 1)
    old, after = rest.split(END, 1)
    known = {tuple(cells[:2]): cells for cells in (re.split(r" *\| *", line.strip("| ")) for line in old.splitlines()) if len(cells) == 6}
    new = {row[:2]: row for row in rows(results)}
    table = ["| task | peer's mode | Hone | peer | faster by | memory |", "|---|---|---|---|---|---|"]
    table += ["| " + " | ".join(new.get(case, known.get(case))) + " |" for case in dict.fromkeys([*known, *new]) if case[0] not in ("task", "---")]
    head = f"{processor()}, {datetime.date.today()}:"
    page.write_text(f"{before}{BEGIN}\n{head}\n\n" + "\n".join(table) + f"\n{END}{after}", encoding="utf-8")
    slower = [(case, known[case][4], row[4]) for case, row in new.items()
              if case in known and float(row[4][:-1]) < 0.95 * float(known[case][4][:-1])]
    print("\n".join([*table, *(f"slower: {' '.join(case)}, {now}, was {was}" for case, was, now in slower)]))
    return 1 if slower else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*map(pathlib.Path, sys.argv[1:])))
