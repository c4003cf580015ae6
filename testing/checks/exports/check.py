"""Opens exported GGUF files in llama.cpp and Ollama, and compares both with transformers.

usage: check.py [--llama FOLDER] [--ollama PROGRAM] [--only PATTERN] [--colour] DIR

It needs transformers, Pillow and gguf. Log-probs also need torch and torchvision; `--only llama_decoding` does not.
It checks these files below DIR:
  NAME.gguf            tokens, decoded text and log-probs against the folder NAME, merged or run/model beside it;
                       types against llama-quantize
  mmproj-NAME.gguf     log-probs after a picture; with --colour the model must name the picture's colour instead
  NAME.gguf.Modelfile  Ollama's prompts against the folder's chat template
  NAME.instructions    Ollama's prompts against NAME.jinja

GgufExportTest and OllamaTemplateTest write such files with -Dhone.exports.out=DIR, JourneysTest with
-Dhone.journeys.out=DIR. Both servers listen on loopback, and Ollama's cloud features are off.
Exit code 1: a check failed.
"""

from __future__ import annotations

import argparse
import base64
import io
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

import gguf
import jinja2
import transformers
from PIL import Image

with suppress(ImportError):
    import torch

    torch.set_grad_enabled(False)

TEXTS = [
    "The capital of France is Paris, and the river that runs through it is the Seine. It's in",
    "for (int i = 0; i < 10; i++) {\n    System.out.println(i * i);\n}",
    "In 1969, 2 people walked on the moon; 3 + 4 = 7.",
    "Größe, naïve, 東京 and Москва.",
]
INDENTED = [
    "def f(x):\n    if x:\n        return [\n            1,\n        ]\n\n\n  # two\n\treturn  0",
    "a" + "".join("\n" + " " * width + "b" for width in (1, 3, 7, 16, 17, 33)),
]
# llama-server's parser for Gemma 4 must find these tokens in a reply.
MARKS = ["<|channel>", "<channel|>", "<|tool_call>", "<tool_call|>", "<tool_response|>", '<|"|>']
# By general.file_type: the name, and the mean difference of log-probs that hone export allows for it.
TYPES = {
    1: ("F16", 0.02),
    7: ("Q8_0", 0.3),
    14: ("Q4_K", 1.0),
    15: ("Q4_K_M", 1.0),
    17: ("Q5_K_M", 0.7),
    18: ("Q6_K", 0.5),
}
PROPERTIES = {
    "city": {"type": "string", "description": "A town & its <country>"},
    "days": {"type": "array", "description": "Days from now", "items": {"type": "integer"}},
    "unit": {"type": "string", "description": "In °", "enum": ["C", "F"]},
}
SCHEMA = {"type": "object", "properties": PROPERTIES, "required": ["city"]}
TOOLS = [
    {"type": "function", "function": {"name": name, "description": f"Forecasts {name}", "parameters": SCHEMA}}
    for name in ("rain", "wind", "snow")
]
CALL = {
    "id": "call00001",
    "type": "function",
    "function": {"name": "wind", "arguments": {"city": "Köln", "days": [1, 2]}},
}
SYSTEM = [{"role": "system", "content": "Be brief."}]
ASK = [{"role": "user", "content": "Is it {{windy}}?"}]
REPLY = [{"role": "assistant", "content": "A little."}]
USE: list[Any] = [
    {"role": "assistant", "content": "", "tool_calls": [CALL]},
    {"role": "tool", "content": '{"speed": 3}', "tool_call_id": "call00001", "name": "wind", "tool_name": "wind"},
]
CHATS = [ASK, SYSTEM + ASK, (ASK + REPLY) * 5 + ASK, SYSTEM + ASK + REPLY + ASK]
TOOL_CHATS = [ASK, SYSTEM + ASK + REPLY + ASK, ASK + USE, SYSTEM + ASK + USE * 3 + REPLY + ASK + USE]
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class CheckError(Exception):
    """A program refuses a file, or computes something else."""


def require(holds: bool, problem: str) -> None:
    if not holds:
        raise CheckError(problem)


def post(address: str, **body: object) -> dict[str, Any]:
    request = urllib.request.Request(address, json.dumps(body).encode(), {"Content-Type": "application/json"})
    try:
        return dict(json.load(HTTP.open(request, timeout=600)))
    except urllib.error.HTTPError as error:
        raise CheckError(error.read().decode()[:400]) from error


def run(*command: object, env: dict[str, str] | None = None) -> None:
    done = subprocess.run([str(word) for word in command], capture_output=True, env=env, check=False)
    require(done.returncode == 0, done.stderr.decode(errors="replace")[-400:])


def free_port() -> int:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return int(free.getsockname()[1])


@contextmanager
def serving(command: list[str], health: str, log: Path, env: dict[str, str]) -> Iterator[None]:
    with log.open("w") as out, subprocess.Popen(command, stdout=out, stderr=out, env=env) as server:
        try:
            for _ in range(1200):
                require(server.poll() is None, f"the server has stopped, see {log}")
                try:
                    HTTP.open(health, timeout=60).close()
                    break
                except OSError:
                    time.sleep(0.1)
            yield
        finally:
            server.terminate()


class Export:
    """A GGUF file with the folder from which it was written."""

    def __init__(self, file: Path, folder: Path) -> None:
        self.file, self.folder = file, folder
        self.projector = file.with_name("mmproj-" + file.name)
        self.modelfile = file.with_name(file.name + ".Modelfile")
        self.tokenizer = transformers.PreTrainedTokenizerFast.from_pretrained(folder)
        self.reader = gguf.GGUFReader(file)
        self.type, self.bound = TYPES[self.reader.fields["general.file_type"].contents()]
        self.architecture = self.reader.fields["general.architecture"].contents()
        self.texts = [text for text in TEXTS if text.isascii() or self.tokenizer.tokenize("ö")]  # tiny ones lack bytes

    def model(self, wider: int = 0) -> torch.nn.Module:
        config = transformers.AutoConfig.from_pretrained(self.folder)
        if wider:
            config.get_text_config().sliding_window += wider
        loader = (
            transformers.AutoModelForImageTextToText
            if hasattr(config, "vision_config")
            else transformers.AutoModelForCausalLM
        )
        return loader.from_pretrained(self.folder, config=config, dtype=torch.float32, attn_implementation="eager")

    def judge(self, differences: list[float]) -> str:
        require(bool(differences), "no log-probs came back")
        mean = sum(map(abs, differences)) / len(differences)
        result = f"{self.type} log-probs differ by {mean:.4f}"
        require(mean <= self.bound, result)
        return result


def log_probs(model: torch.nn.Module, ids: list[int]) -> torch.Tensor:
    return model(input_ids=torch.tensor([ids])).logits[0].log_softmax(-1)


def picture(colour: str, side: int = 48) -> tuple[Image.Image, str]:
    image = Image.new("RGB", (side, side), colour)
    image.paste("white", (0, 0, 9, 5))
    data = io.BytesIO()
    image.save(data, "PNG")
    return image, base64.b64encode(data.getvalue()).decode()


@contextmanager
def llama_server(programs: Path, export: Export, *options: str) -> Iterator[str]:
    port = free_port()
    address = f"http://127.0.0.1:{port}"
    command = [str(programs / "llama-server"), "-m", str(export.file), "--host", "127.0.0.1", "--port", str(port)]
    command += ["-t", "1", "-c", "2048", "-np", "1", "-ngl", "0", "-fa", "off", "--no-warmup", "--offline", *options]
    with serving(
        command, address + "/health", export.file.with_suffix(".log"), {**os.environ, "LLAMA_MEDIA_MARKER": "<picture>"}
    ):
        yield address


def next_token(address: str, export: Export, prompt: object, expected: torch.Tensor) -> list[float]:
    """The server refuses to write half a character, so a bias selects a letter. Log-probs do not include it."""
    bias = [[export.tokenizer.convert_tokens_to_ids("a"), 100]]
    answer = post(address + "/completion", prompt=prompt, n_predict=1, n_probs=10, logit_bias=bias, cache_prompt=False)
    return [
        top["logprob"] - float(expected[top["id"]]) for top in answer["completion_probabilities"][0]["top_logprobs"]
    ]


def llama_text(programs: Path, export: Export) -> str:
    model = export.model()
    differences = []
    with llama_server(programs, export) as address:
        for text in export.texts:
            ids = export.tokenizer.encode(text)
            found = post(address + "/tokenize", content=text, add_special=True)["tokens"]
            require(found == ids, f"{text!r} has the tokens {found}, expected {ids}")
            expected = log_probs(model, ids)
            for length in len(ids) // 2, len(ids):
                differences += next_token(address, export, ids[:length], expected[length - 1])
    return "same tokens, " + export.judge(differences)


def llama_decoding(programs: Path, export: Export) -> str:
    """Compares the tokens of texts, and the text that llama.cpp prints for them and for each added token."""
    tokenizer = export.tokenizer
    rows = len(export.reader.fields["tokenizer.ggml.tokens"].data)
    added = {token: index for token, index in tokenizer.get_added_vocab().items() if index < rows}
    texts = export.texts + INDENTED
    # A token that removes the white space after it does so in llama.cpp only if the model has the right name.
    texts += [f"{token.content}\nHi" for token in tokenizer.added_tokens_decoder.values() if token.rstrip]
    start = tokenizer.encode("a", add_special_tokens=False)  # decoders differ in a text's first space
    with llama_server(programs, export) as address:

        def compare(ids: list[int]) -> None:
            found = post(address + "/detokenize", tokens=start + ids)["content"].lstrip(" ")
            expected = tokenizer.decode(start + ids, clean_up_tokenization_spaces=False).lstrip(" ")
            require(found == expected, f"{ids} is printed as {found!r}, expected {expected!r}")

        for text in texts:
            ids = tokenizer.encode(text, add_special_tokens=False)
            found = post(address + "/tokenize", content=text)["tokens"]
            require(found == ids, f"{text!r} has the tokens {found}, expected {ids}")
            compare(ids)
        for index in added.values():
            compare([index])
        for mark in added.keys() & MARKS:
            reply = post(address + "/completion", prompt=start, n_predict=1, logit_bias=[[added[mark], 100]])["content"]
            require(reply == mark, f"a reply has {reply!r} for the token {mark}")
    return f"same tokens and text for {len(texts)} texts, same text for {len(added)} added tokens"


def llama_types(programs: Path, export: Export) -> str:
    with tempfile.TemporaryDirectory() as folder:
        run(programs / "llama-quantize", "--allow-requantize", export.file, Path(folder, "again.gguf"), export.type, 1)
        expected = {(each.name, each.tensor_type.name) for each in gguf.GGUFReader(Path(folder, "again.gguf")).tensors}
    other = expected - {(each.name, each.tensor_type.name) for each in export.reader.tensors}
    require(not other, f"llama-quantize chooses {sorted(other)}")
    return f"the types of {len(expected)} tensors are those of {export.type}"


def llama_picture(programs: Path, export: Export) -> str:
    processor = transformers.AutoProcessor.from_pretrained(export.folder)
    model = export.model()
    family = model.config.model_type
    if family.startswith("gemma4"):  # llama.cpp writes the published names of these tokens
        processor.boi_token, processor.eoi_token = "<|image>", "<image|>"
    marker = processor.boi_token if family == "gemma3" else processor.image_token
    if marker == "<|image_pad|>":
        marker = f"<|vision_start|>{marker}<|vision_end|>"
    image, data = picture("red", getattr(model.config.vision_config, "image_size", 48))  # needs no scaling
    inputs = processor(text=f"See{marker}It", images=[image], return_tensors="pt")
    if family == "gemma4_unified":  # transformers has two masks for it; llama.cpp and Hone use that of generation
        embeddings = model.get_input_embeddings()(inputs["input_ids"])
        inputs["attention_mask"] = model.create_masks_for_generate(
            model.config, embeddings, inputs["attention_mask"], None, None, inputs["mm_token_type_ids"]
        )
    expected = model(**inputs).logits[0, -1].log_softmax(-1)
    count = str(int((inputs["input_ids"] == model.config.image_token_id).sum()))
    limits = ["--image-min-tokens", count, "--image-max-tokens", count] if family.startswith("gemma4") else []
    text = "See\n\n<picture>\n\nIt" if family == "gemma3" else "See<picture>It"
    with llama_server(programs, export, "--mmproj", str(export.projector), *limits) as address:
        differences = next_token(address, export, {"prompt_string": text, "multimodal_data": [data]}, expected)
    if family in ("llava", "idefics3", "smolvlm"):
        return "opens; log-probs not compared, because llama.cpp arranges this family's patches in its own way"
    return export.judge(differences)


def llama_colour(programs: Path, export: Export) -> str:
    image = {"type": "image_url", "image_url": {"url": "data:image/png;base64," + picture("green")[1]}}
    question = {
        "role": "user",
        "content": [image, {"type": "text", "text": "What is the main colour of this picture?"}],
    }
    with llama_server(programs, export, "--mmproj", str(export.projector)) as address:
        answer = post(address + "/v1/chat/completions", messages=[question], temperature=0, max_tokens=16)
    text = answer["choices"][0]["message"]["content"]
    require("green" in text.lower(), f"a green picture is described as {text!r}")
    return repr(text)


class Ollama:
    """A server with its own port, home and models."""

    def __init__(self, program: Path, log: Path, stack: ExitStack) -> None:
        self.program = program
        self.home = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.address = f"http://127.0.0.1:{free_port()}"
        self.env = {
            "HOME": str(self.home),
            "OLLAMA_HOST": self.address,
            "OLLAMA_NO_CLOUD": "1",
            "OLLAMA_MAX_LOADED_MODELS": "1",
        }
        stack.enter_context(serving([str(program), "serve"], self.address, log, self.env))

    def version(self) -> list[int]:
        text = json.load(HTTP.open(self.address + "/api/version", timeout=60))["version"]
        return [int(number) for number in re.findall(r"\d+", text)]

    def create(self, modelfile: Path | str) -> None:
        if isinstance(modelfile, str):
            (self.home / "Modelfile").write_text(modelfile)
            modelfile = self.home / "Modelfile"
        run(self.program, "create", "exported", "-f", modelfile, env=self.env)

    def ask(self, route: str, **body: object) -> dict[str, Any]:
        options = {"num_predict": 4, "num_thread": 1, "temperature": 0}
        return post(
            f"{self.address}/api/{route}", model="exported", stream=False, truncate=False, options=options, **body
        )

    def prompts(self, render: Callable[[Any, Any], str], begin: str) -> str:
        cases: list[tuple[Any, Any]] = [(chat, None) for chat in CHATS]
        if render(ASK, TOOLS) != render(ASK, None):
            cases += [(chat, TOOLS) for chat in TOOL_CHATS]
        count = 0
        for turns, tools in cases:
            # Some templates find the last question by its text.
            chat = [
                {**turn, "content": f"{n}. {turn['content']}"} if turn in ASK else turn for n, turn in enumerate(turns)
            ]
            found = self.ask("chat", messages=chat, tools=tools, _debug_render_only=True)["_debug_info"][
                "rendered_template"
            ]
            try:
                expected = render(chat, tools).removeprefix(begin)
            except jinja2.TemplateError, TypeError:
                continue
            if USE[0] in chat and "Köln" not in expected:  # the template expects calls as text
                require("Köln" in found, "the call is missing")
                continue
            found = found.removeprefix("<bos>")  # Ollama's renderer for Gemma 4 writes it
            at = max(0, len(os.path.commonprefix([found, expected])) - 30)
            require(found == expected, f"the prompt has {found[at : at + 100]!r}, expected {expected[at : at + 100]!r}")
            count += 1
        return f"{count} equal prompts" + (", with tools" if len(cases) > len(CHATS) else "")


def renderer(export: Export, **variables: str) -> Callable[[Any, Any], str]:
    def render(chat: list[Any], tools: list[Any] | None) -> str:
        options = {"tools": tools, "tokenize": False, "add_generation_prompt": True, **variables}
        if ASK[0]["content"] not in export.tokenizer.apply_chat_template(ASK, **options):  # it reads only parts
            chat = [{**turn, "content": [{"type": "text", "text": turn["content"]}]} for turn in chat]
        return str(export.tokenizer.apply_chat_template(chat, **options))

    return render


def ollama_model(ollama: Ollama, export: Export) -> str:
    own_engine = ollama.version() < [0, 30]  # later versions run llama-server
    sees = export.projector.exists() and not (own_engine and export.architecture.startswith(("qwen35", "gemma4")))
    complete = export.modelfile.exists() and sees == export.projector.exists()
    ollama.create(export.modelfile if complete else f"FROM {export.file}\n" + sees * f"FROM {export.projector}\n")
    # The sliding windows of Ollama's own engine have one token more.
    model = export.model(wider=own_engine and export.architecture in ("gemma3", "gemma4", "gpt-oss") and not sees)
    differences = []
    for text in export.texts:
        ids = export.tokenizer.encode(text)
        answer = ollama.ask("generate", prompt=text, raw=True, format="json", logprobs=True, top_logprobs=10)
        count = answer.get("prompt_eval_count", len(ids))
        require(count == len(ids), f"{text!r} has {count} tokens, expected {len(ids)}")
        expected = log_probs(model, ids)[-1].topk(10)
        if answer.get("logprobs"):  # the format avoids half characters, and does not change log-probs
            found = [top["logprob"] for top in answer["logprobs"][0]["top_logprobs"]]
            differences += (torch.tensor(found) - expected.values).tolist()
    result = export.judge(differences)
    if complete and export.tokenizer.chat_template:
        result += ", " + ollama.prompts(renderer(export), export.tokenizer.decode(export.tokenizer.encode("")[:1]))
    return result


def ollama_template(ollama: Ollama, carrier: Export, instructions: Path) -> str:
    ollama.create(f"FROM {carrier.file}\n{instructions.read_text()}")
    source = instructions.with_suffix(".jinja").read_text()
    return ollama.prompts(renderer(carrier, chat_template=source, bos_token="", eos_token="</s>"), "")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--llama", type=Path, help="folder with llama-server and llama-quantize")
    parser.add_argument("--ollama", type=Path, help="the program ollama")
    parser.add_argument("--only", default="", help="pattern for the lines to check")
    parser.add_argument("--colour", action="store_true", help="for trained models that see")
    parser.add_argument("dir", type=Path)
    args = parser.parse_args()
    root = args.dir.resolve()
    transformers.logging.set_verbosity_error()
    transformers.logging.disable_progress_bar()
    results = []

    def check(file: Path, function: Callable[..., str], *inputs: object) -> None:
        title = f"{function.__name__} {file.relative_to(root)}"
        if re.search(args.only, title):
            try:
                print(f"ok     {title}: {function(*inputs)}", flush=True)
                results.append(True)
            except (
                CheckError,
                AttributeError,
                ImportError,
                NameError,
                RuntimeError,
                OSError,
                ValueError,
                jinja2.TemplateError,
            ) as error:
                print(f"FAILED {title}: {error}", flush=True)
                results.append(False)

    with ExitStack() as stack:
        ollama = Ollama(args.ollama, root / "ollama.log", stack) if args.ollama else None
        carrier = None
        for file in sorted(root.rglob("*.gguf")):
            folders = [
                folder
                for folder in (file.with_suffix(""), file.with_name("merged"), file.parent / "run/model")
                if (folder / "config.json").exists()
            ]
            if file.name.startswith("mmproj-"):
                continue
            if not folders:
                print(f"skipped {file.relative_to(root)}: no folder to compare with")
                continue
            export = Export(file, folders[0])
            if args.llama:
                check(file, llama_decoding, args.llama, export)
                check(file, llama_text, args.llama, export)
                if export.type in ("Q4_K_M", "Q5_K_M", "Q6_K"):
                    check(file, llama_types, args.llama, export)
                if export.projector.exists():
                    check(file, llama_colour if args.colour else llama_picture, args.llama, export)
            if ollama:
                check(file, ollama_model, ollama, export)
            if file.name == "llama.gguf":
                carrier = export
        for file in sorted(root.rglob("*.instructions")) if ollama else []:
            require(carrier is not None, "the templates need a model: run GgufExportTest with the same folder")
            check(file, ollama_template, ollama, carrier, file)
    print(f"{sum(results)} of {len(results)} checks passed")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
