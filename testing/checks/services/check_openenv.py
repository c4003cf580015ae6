"""Trains in an OpenEnv server with its defaults, which allow one connection: check_openenv.py HONE"""

import json
import sys
import time
from typing import Any

import common

PROMPT = "Pick a column."
ROW = {"prompt": PROMPT, "size": 5, "code": "5", "rules": {"hard": True}, "seed": 11}
SECONDS = 1  # of a step


def serve(port: int) -> None:
    import uvicorn
    from openenv.core.env_server import Action, Environment, Observation, State, create_app

    class Move(Action):  # type: ignore[misc]
        column: int

    class Board(Environment):  # type: ignore[misc]
        def reset(self, seed: Any = None, size: Any = None, code: Any = None, rules: Any = None) -> Any:
            with open("resets.jsonl", "a") as file:
                print(json.dumps({"size": size, "code": code, "rules": rules, "seed": seed}), file=file)
            return Observation()

        def step(self, action: Move) -> Any:
            time.sleep(SECONDS)
            return Observation(done=True, reward=float(action.column == 3))

        @property
        def state(self) -> Any:
            return State()

    uvicorn.run(create_app(Board, Move, Observation), host="127.0.0.1", port=port)


def check() -> None:
    work = common.folder()
    replies = {"3": 1, '{"column": 3}': 1, "I choose 3": 0}
    turns = [[{"role": "user", "content": PROMPT}, {"role": "assistant", "content": reply}] for reply in replies]
    policy = common.model(work, [{"messages": each} for each in turns])
    data = common.write(work / "tasks.jsonl", [ROW])
    with common.server(__file__, work) as port:
        # The last of 24 episodes waits longer than tool_timeout.
        options = "--max_turns 1 --tool_timeout 8 --num_generations 24 --per_device_train_batch_size 24"
        options += " --max_completion_length 40"
        common.grpo(policy, data, work / "run", "--environment", f"ws://127.0.0.1:{port}", *options.split())
    episodes = common.read(work / "run" / "rollouts.jsonl")
    assert len(episodes) == 24 and all(each["reward"] in (0, 1) for each in episodes), episodes
    seen = {(each["completion"], each["reward"]) for each in episodes}
    assert seen >= set(replies.items()), seen
    resets = common.read(work / "resets.jsonl")
    assert all({"prompt": PROMPT, **each} == ROW for each in resets), resets
    print("OpenEnv: all 24 episodes have a reward, invalid actions earn 0, and reset gets the types of the row")


if sys.argv[1] == "serve":
    serve(int(sys.argv[2]))
else:
    check()
