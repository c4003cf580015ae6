"""The agent of ThreeWays.java, written with OpenAI's Agents SDK. It uses the SDK's default, the Responses API.

HONE_AGENT_KEY=KEY python sdk_agent.py http://127.0.0.1:PORT

It fetches tasks from a run with --environment agents:PORT until the run has ended.
"""

import asyncio
import os
import sys
import zlib
from typing import Any

from agents import Agent, AgentsException, RunContextWrapper, Runner, function_tool, set_tracing_disabled
from agents.models.openai_responses import OpenAIResponsesModel
from openai import APIConnectionError, APIStatusError, AsyncOpenAI

WORKERS = 32
Facts = dict[str, str]
OTHERS = {
    "friend": ["Ada", "Ben", "Cleo", "Dan", "Eve", "Finn", "Gus", "Hana", "Ida"],
    "pet": ["ant", "bee", "cat", "dog", "eel", "fox", "goat", "hen", "ibis"],
    "home": ["attic", "barn", "cave", "dune", "field", "garden", "hut"],
}


def look_up(facts: Facts, known: str, wanted: str, name: str) -> str:
    """A question that does not lead to the task's answer has an answer, too."""
    if name == facts[known]:
        return facts[wanted]
    wrong = [each for each in OTHERS[wanted] if each not in facts.values()]
    return wrong[zlib.crc32((name + str(facts)).encode()) % len(wrong)]


async def friend(run: RunContextWrapper[Facts], of: str) -> str:
    """The friend of a person"""
    return look_up(run.context, "person", "friend", of)


async def pet(run: RunContextWrapper[Facts], of: str) -> str:
    """The pet of a person"""
    return look_up(run.context, "owner", "pet", of)


async def home(run: RunContextWrapper[Facts], of: str) -> str:
    """The home of a person or a pet"""
    return look_up(run.context, "pet", "home", of)


TOOLS: list[Any] = [function_tool(each) for each in (friend, pet, home)]


async def play(client: AsyncOpenAI, task: dict[str, Any]) -> float:
    model = OpenAIResponsesModel("policy", client.with_options(base_url=task["base_url"], api_key=task["api_key"]))
    try:
        result = await Runner.run(Agent("villager", model=model, tools=TOOLS), task["messages"], context=task["facts"])
    except AgentsException, APIStatusError:  # the model called an unknown tool, or a limit has ended the episode
        return 0.0
    return float(result.final_output == task["facts"]["home"])


async def work(client: AsyncOpenAI) -> None:
    while True:
        try:
            task: Any = await client.post("/sessions", cast_to=object, body={})
            reward = await play(client, task)
            await client.post(f"/sessions/{task['id']}/reward", cast_to=object, body={"reward": reward})
        except APIConnectionError:
            return
        except APIStatusError as refused:
            if refused.status_code not in (409, 503):  # the episode has ended, or there is no task yet
                raise


async def main() -> None:
    set_tracing_disabled(True)
    async with AsyncOpenAI(base_url=sys.argv[1], api_key=os.environ["HONE_AGENT_KEY"]) as client:
        await asyncio.gather(*(work(client) for _ in range(WORKERS)))


if __name__ == "__main__":
    asyncio.run(main())
