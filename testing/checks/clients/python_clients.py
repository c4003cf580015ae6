"""Calls a server with OpenAI's package and its Agents SDK. Each answer must pass the package's strict types.

hone serve --model MODEL
OPENAI_BASE_URL=http://127.0.0.1:8000/v1 OPENAI_API_KEY=none python python_clients.py

The model can have random weights, because the checks concern only the form of its answers.
"""

import asyncio
import datetime
import decimal
import ipaddress
import uuid
from typing import Annotated, Any, Literal

from agents import Agent, ModelSettings, Runner, function_tool, set_default_openai_client, set_tracing_disabled
from openai import AsyncOpenAI, OpenAI
from pydantic import AnyUrl, Field, TypeAdapter, create_model

Verdict: Any = create_model("Verdict", good=(bool, ...), colour=(Literal["red", "green"], ...))
TYPES: list[Any] = [
    datetime.datetime,
    datetime.timedelta,
    ipaddress.IPv6Address,
    uuid.UUID,
    AnyUrl,
    decimal.Decimal,
    set[Literal["a", "b", "c"]],
    tuple[bool, Literal[1]],
    dict[Literal["a", "b"], bool],
    Annotated[int, Field(multiple_of=7, gt=0, lt=100)],
]


def weather(city: Literal["Oslo", "Rome"]) -> str:
    """The weather of a city."""
    return "rain in " + city


def package(client: OpenAI, model: str) -> None:
    first = client.responses.create(model=model, input="Hi", max_output_tokens=8)
    with client.responses.stream(model=model, input="More", previous_response_id=first.id, text_format=Verdict) as s:
        assert isinstance(s.get_final_response().output_parsed, Verdict)
    messages: Any = [{"role": "user", "content": "Hi"}]
    client.chat.completions.create(model=model, messages=messages, max_tokens=4, logprobs=True, top_logprobs=2)
    with client.chat.completions.stream(model=model, messages=messages, response_format=Verdict) as chat:
        assert isinstance(chat.get_final_completion().choices[0].message.parsed, Verdict)
    client.completions.create(model=model, prompt="Hi", logprobs=0)
    for kind in TYPES:
        adapter = TypeAdapter(kind)
        form: Any = {"type": "json_schema", "json_schema": {"name": "a", "schema": adapter.json_schema()}}
        answer = client.chat.completions.create(
            model=model, messages=messages, response_format=form, n=3, temperature=1, seed=1, max_tokens=60
        )
        texts = [choice.message.content or "" for choice in answer.choices if choice.finish_reason == "stop"]
        print(kind, [adapter.validate_json(text) for text in texts])


async def sdk(model: str) -> None:
    set_tracing_disabled(True)
    set_default_openai_client(AsyncOpenAI(_strict_response_validation=True), use_for_tracing=False)
    assert isinstance((await Runner.run(Agent("default", output_type=Verdict), "Hi")).final_output, Verdict)
    settings = ModelSettings(tool_choice="required")
    agent = Agent("tools", model=model, tools=[function_tool(weather)], model_settings=settings, output_type=Verdict)
    agent.tool_use_behavior = "stop_on_first_tool"
    streamed = Runner.run_streamed(agent, "Weather?")
    async for _ in streamed.stream_events():
        pass
    assert str(streamed.final_output).startswith("rain in "), streamed.final_output


if __name__ == "__main__":
    strict = OpenAI(_strict_response_validation=True)
    name = strict.models.list().data[0].id
    package(strict, name)
    asyncio.run(sdk(name))
    print("all calls work")
