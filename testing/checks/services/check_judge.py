"""Labels rows with a judge behind uvicorn with httptools: check_judge.py HONE"""

import os
import sys
from typing import Any

import common
import uvicorn
from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse

KEY = "sk-made-up-for-this-check"
busy = [True]


def error(status: int, message: str, **headers: str) -> Any:
    return JSONResponse({"error": {"message": message}}, status, headers)


def completions(body: dict[str, Any], request: Request) -> Any:
    """The name of the model selects the habit of a real service."""
    name = body["model"]
    if name == "locked":
        return error(401, "Incorrect API key provided: " + request.headers["Authorization"].split()[1])
    if name == "reasoner" and ("max_tokens" in body or "temperature" in body):
        return error(400, "Unsupported parameter: 'max_tokens'. Use 'max_completion_tokens' instead.")
    if name == "busy" and busy and busy.pop():
        return error(429, "Rate limit reached", **{"Retry-After": "3"})
    if name == "cut":
        return {"choices": [{"message": {"content": "<think>I need a score: 1 to 10"}, "finish_reason": "length"}]}
    score = 10 if "Paris" in body["messages"][-1]["content"] else 1
    return {"choices": [{"message": {"content": f"<think>score: 5?</think>Score: {score}"}, "finish_reason": "stop"}]}


def check() -> None:
    work = common.folder()
    rows = [{"prompt": "The capital of France?", "completion": city} for city in ("Paris", "Rome")]
    data = common.write(work / "rows.jsonl", rows)
    os.environ["JUDGE_KEY"] = KEY
    with common.server(__file__, work) as port:

        def label(name: str, fails: bool = False) -> str:
            judge = f'judge(url="http://127.0.0.1:{port}/v1?api-version=1", model={name}, token_env=JUDGE_KEY)'
            out = work / f"{name}.jsonl"
            output: str = common.hone("label", "--data", data, "--judge", judge, "--out", out, fails=fails)
            assert fails or [row["score"] for row in common.read(out)] == [1, 0], output
            print(f"{name}: {output.strip()}")
            return output

        label("plain")
        label("reasoner")
        assert "retrying in 3.00 s" in label("busy")
        assert "raise max_tokens" in label("cut", fails=True)
        locked = label("locked", fails=True)
        assert "Incorrect API key provided: ***" in locked and KEY not in locked
    print("uvicorn", uvicorn.__version__, "with httptools: all checks passed")


if sys.argv[1] == "serve":
    app = FastAPI()
    app.post("/v1/chat/completions")(completions)
    uvicorn.run(app, host="127.0.0.1", port=int(sys.argv[2]), http="httptools")
else:
    check()
