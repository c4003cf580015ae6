"""Reads the authors' files, and groups and draws rows."""

import csv
import io
import random
import re
import tomllib
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

type Row = dict[str, Any]
type Sources = dict[str, bytes]
type Files = Mapping[str, list[Row] | bytes]


def table(content: bytes, delimiter: str = ",") -> list[Row]:
    return list(csv.DictReader(io.StringIO(content.decode(), newline=""), delimiter=delimiter))


def single_spaced(text: str) -> str:
    return " ".join(text.split())


def wording(text: str) -> str:
    """A key for texts that differ only in case and marks."""
    return " ".join(re.findall("[a-z0-9']+", text.lower()))


def shuffled[T](items: Iterable[T], draw: random.Random) -> list[T]:
    result = list(items)
    draw.shuffle(result)
    return result


def groups[T](items: Iterable[T], key: Callable[[T], object]) -> list[list[T]]:
    found: dict[object, list[T]] = {}
    for item in items:
        found.setdefault(key(item), []).append(item)
    return list(found.values())


def distinct[T](items: Iterable[T], key: Callable[[T], object] = repr) -> list[T]:
    """The first item with each key."""
    return [group[0] for group in groups(items, key)]


def drawn(data_set: str, candidates: dict[str, list[Row]]) -> Files:
    """Takes the rows of draws.toml from each file's candidates."""
    draws = tomllib.loads(Path(__file__).with_name("draws.toml").read_text(encoding="utf-8"))[data_set]
    return {name: [rows[index] for index in draws[name]] for name, rows in candidates.items()}
