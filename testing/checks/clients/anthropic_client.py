"""Holds a conversation with a tool call through Anthropic's Python client, whole and streamed, and counts tokens.

    hone serve --model MODEL --served_model_name local      # its chat template must support tools
    python testing/checks/clients/anthropic_client.py http://127.0.0.1:8000 local

It needs the package anthropic. HONE_API_KEY has the server's key, if it has one.
"""

import os
import sys
from typing import Any

import anthropic

CITY = {"type": "object", "properties": {"city": {"enum": ["Oslo", "Rome"]}}, "required": ["city"]}
TOOLS = [{"name": "weather", "description": "Returns the weather in a city.", "input_schema": CITY}]


def ask(client: anthropic.Anthropic, streams: bool, **request: Any) -> anthropic.types.Message:
    if not streams:
        return client.messages.create(**request)
    with client.messages.stream(**request) as stream:
        return stream.get_final_message()


def converse(client: anthropic.Anthropic, model: str, streams: bool) -> list[object]:
    messages: list[dict[str, Any]] = [{"role": "user", "content": "What is the weather in Oslo?"}]
    common = {"model": model, "max_tokens": 60, "tools": TOOLS, "messages": messages, "extra_body": {"temperature": 0}}
    common["thinking"] = {"type": "disabled"}  # reasoning could use up max_tokens
    first = ask(client, streams, tool_choice={"type": "tool", "name": "weather"}, **common)
    call = first.content[-1]
    assert (first.stop_reason, call.type, call.name) == ("tool_use", "tool_use", "weather"), first
    result = {"type": "tool_result", "tool_use_id": call.id, "content": "Rain, 7 degrees."}
    messages += [{"role": "assistant", "content": first.content}, {"role": "user", "content": [result]}]
    second = ask(client, streams, tool_choice={"type": "none"}, **common)
    assert second.content[-1].text, second
    return [call.input, second.content[-1].text, second.stop_reason, second.usage.output_tokens]


def use_options(client: anthropic.Anthropic, model: str) -> None:
    """Sends the options of a coding agent, and compares the reply's prompt tokens with their count."""
    request: dict[str, Any] = {
        "model": model,
        "messages": [{"role": "user", "content": "What is the weather in Oslo?"}],
        "thinking": {"type": "adaptive"},
        "output_config": {"effort": "high"},
        "context_management": {"edits": [{"type": "clear_thinking_20251015", "keep": "all"}]},
    }
    with client.beta.messages.stream(max_tokens=20, **request) as stream:
        reply = stream.get_final_message()
    assert all(block.signature for block in reply.content if block.type == "thinking"), reply
    count = client.beta.messages.count_tokens(**request)
    assert count.input_tokens == reply.usage.input_tokens, (count, reply)
    plain = client.messages.create(model=model, max_tokens=20, messages=request["messages"])
    assert all(block.type != "thinking" for block in plain.content), plain
    print("blocks with and without thinking:", [[block.type for block in each.content] for each in (reply, plain)])


def main(url: str, model: str) -> None:
    client = anthropic.Anthropic(base_url=url, api_key=os.environ.get("HONE_API_KEY", "none"))
    whole = converse(client, model, streams=False)
    streamed = converse(client, model, streams=True)
    assert whole == streamed, (whole, streamed)
    use_options(client, model)
    print(f"anthropic {anthropic.__version__}: passed with {whole}")


if __name__ == "__main__":
    main(*sys.argv[1:])
