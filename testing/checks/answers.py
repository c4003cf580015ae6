"""Compares the grades of AnswerGraderTest with those of math-verify (pip install math-verify), and prints each difference.

    python testing/checks/answers.py training/reward/src/test/resources/dev/hone/reward/answer/pairs.tsv
"""

import logging
import re
import sys

from math_verify import parse, verify

PLAIN = re.compile(r"[\d.,/-]+|[A-Za-z ]{4,}")


def grade(reference, answer):
    maths = "\\boxed" not in reference and "####" not in reference and not PLAIN.fullmatch(reference)
    expected, found = parse(f"${reference}$" if maths else reference), parse(answer)
    if not expected or not found:
        return "unread"
    return "RIGHT" if verify(expected, found) else "WRONG"


def main(path):
    logging.disable(logging.CRITICAL)
    pairs = [line.rstrip("\n").split("\t") for line in open(path, encoding="utf-8")]
    same = 0
    for expected, reference, answer in pairs:
        found = grade(reference.replace("⏎", "\n"), answer.replace("⏎", "\n"))
        same += found == expected
        if found != expected:
            print(expected, found, reference, answer, sep="\t")
    print(f"{same} of {len(pairs)} grades are equal")


if __name__ == "__main__":
    main(sys.argv[1])
