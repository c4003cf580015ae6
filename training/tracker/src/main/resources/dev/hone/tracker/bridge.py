"""Passes a run to a Python tracker with the interface of wandb: bridge.py MODULE. Reads one JSON object a line."""
import importlib
import json
import sys

tracker = importlib.import_module(sys.argv[1])
first = json.loads(sys.stdin.readline())
run = tracker.init(**first)
print("\nhone-ready", json.dumps(getattr(run, "name", None) or first["name"]), flush=True)
for line in sys.stdin:
    row = json.loads(line)
    tracker.log(row["metrics"], step=row["step"])
tracker.finish()
