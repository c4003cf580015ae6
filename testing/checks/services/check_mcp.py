"""Trains with the tools of a server of MCP's official SDK, as a process and over HTTP: check_mcp.py HONE"""

import asyncio
import json
import sys
from typing import Any

import common

PROMPT = "Use the tools."
CALLS = [("add", {"a": 1, "b": 2}), ("add", {"a": "x"}), ("manual", {}), ("slow", {})]
RESULTS = ["3", "Field required", "Read me.", "at last"]
TOOLS = [{"type": "function", "function": {"name": name}} for name in ("add", "manual", "slow")]


def build() -> Any:
    from mcp import types
    from mcp.server.mcpserver import MCPServer

    def add(a: int, b: int) -> int:
        return a + b

    def manual() -> Any:
        file = types.TextResourceContents(uri="file:///manual.txt", text="Read me.")
        return types.EmbeddedResource(type="resource", resource=file)

    async def slow() -> str:
        await asyncio.sleep(22)  # the Java SDK's own limit is 20 s
        return "at last"

    server = MCPServer("check")
    for tool in (add, manual, slow):
        server.tool()(tool)
    return server


def dialogue() -> Any:
    calls = [{"type": "function", "function": {"name": name, "arguments": values}} for name, values in CALLS]
    turns = [{"role": "user", "content": PROMPT}, {"role": "assistant", "content": "", "tool_calls": calls}]
    return {"messages": turns, "tools": TOOLS}


def check() -> None:
    work = common.folder()
    policy = common.model(work, [dialogue(), dialogue()])
    data = common.write(work / "tasks.jsonl", [{"prompt": [{"role": "user", "content": PROMPT}], "tools": TOOLS}])
    # The model has not learnt its second reply, so the rewards differ.
    options = ["--reward", "length(target=2000)", "--max_turns", 2, "--tool_timeout", 120, "--temperature", 0.6]
    options += ["--num_generations", 3, "--per_device_train_batch_size", 3, "--max_completion_length", 900]
    process = f'mcp:"{sys.executable}" "{__file__}"'
    with common.server(__file__, work) as port:
        for name, environment in ("stdio", process + " stdio"), ("http", f"mcp:http://127.0.0.1:{port}/mcp?key=1"):
            common.grpo(policy, data, work / name, "--environment", environment, *options)
            episodes = [json.dumps(each) for each in common.read(work / name / "rollouts.jsonl")]
            assert any(all(result in each for result in RESULTS) for each in episodes), episodes
            print(f"{name}: the model reads results, a whole error, an embedded text and a result after 22 s")
    assert "/mcp?key=1" in (work / "server.log").read_text()
    output = common.grpo(policy, data, work / "crash", "--environment", process + " crash", *options, fails=True)
    assert "exit code 1" in output and "no settings file" in output, output
    print("a server that crashes: its error is shown")


if sys.argv[1] == "serve":
    build().run("streamable-http", host="127.0.0.1", port=int(sys.argv[2]))
elif sys.argv[1] == "stdio":
    print("A banner before the first message", flush=True)
    build().run()
elif sys.argv[1] == "crash":
    raise FileNotFoundError("no settings file")
else:
    check()
