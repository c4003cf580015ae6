"""Validates the requests of Hone's samplers, and the replies of the test server, with the classes of vLLM and SGLang.

    pip install pydantic msgspec
    pip install --no-deps --target packages vllm==0.35.0 sglang==1.0.1
    ./mvnw -pl :hone-serve -am test -Dtest=SamplerRunTest -Dsurefire.failIfNoSpecifiedTests=false -DexcludedGroups= \\
        -Dhone.exchanges=$PWD/exchanges.jsonl
    python protocols.py packages exchanges.jsonl

Only the modules with these classes are loaded. Their other imports get placeholders, so no GPU library is needed.
Routes without a class are compared with the source of their handler. The exit code is 1 if anything is invalid.
"""

import collections
import dataclasses
import importlib
import importlib.abc
import importlib.machinery
import json
import pathlib
import re
import sys
import types
from collections.abc import Callable, Sequence
from typing import Any

import msgspec
import pydantic
from pydantic_core import core_schema

REAL = re.compile(
    r"vllm\.(entrypoints\.(openai\.completion|generate\.base|serve\.(engine|lora|tokenize))\.protocol"
    r"|envs|exceptions|logprobs|outputs|utils|utils\.collection_utils)"
    r"|sglang\.(api\.v1\.api_types|srt\.(managers\.io_struct|sampling\.sampling_params|entrypoints\.openai\.protocol"
    r"|environ|utils\.(field_validators|msgspec_utils)|lora\.lora_registry))"
)
REPLACED = ("vllm", "sglang", "torch", "numpy", "zmq", "openai", "PIL")

Json = dict[str, Any]
Check = Callable[[Any], object]


class PlaceholderType(type):
    """Lets a placeholder stand in annotations and expressions."""

    def __getattr__(cls, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return PlaceholderType(name, (Placeholder,), {})

    def __getitem__(cls, item: object) -> Any:
        return cls


class Placeholder(metaclass=PlaceholderType):
    """Something from a module that is not loaded. It rejects every value, so it cannot hide a mistake."""

    def __init_subclass__(cls, **keywords: object) -> None:
        pass

    def __init__(self, *arguments: object, **keywords: object) -> None:
        pass

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return Placeholder

    @classmethod
    def __get_pydantic_core_schema__(cls, source: object, handler: object) -> Any:
        return core_schema.is_instance_schema(cls)


class PlaceholderModule(types.ModuleType):
    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        if REAL.fullmatch(f"{self.__name__}.{name}"):
            return importlib.import_module(f"{self.__name__}.{name}")
        if name == "config":  # a decorator of vLLM's data classes
            return lambda *given, **_: given[0] if given else lambda made: made
        return PlaceholderType(name, (Placeholder,), {})


class Finder(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    def __init__(self, packages: pathlib.Path) -> None:
        self.packages = packages

    def find_spec(
        self, fullname: str, path: Sequence[str] | None, target: types.ModuleType | None = None
    ) -> importlib.machinery.ModuleSpec | None:
        if fullname.split(".")[0] not in REPLACED or REAL.fullmatch(fullname):
            return None
        spec = importlib.machinery.ModuleSpec(fullname, self, is_package=True)
        spec.submodule_search_locations = [str(self.packages / fullname.replace(".", "/"))]
        return spec

    def create_module(self, spec: importlib.machinery.ModuleSpec) -> types.ModuleType:
        return PlaceholderModule(spec.name)

    def exec_module(self, module: types.ModuleType) -> None:
        pass


def require_known(value: Json, fields: Any) -> None:
    """The servers ignore unknown fields, so a misspelt one would have no effect."""
    unknown = set(value) - set(fields)
    if unknown:
        raise ValueError(f"unknown fields {sorted(unknown)}")


def model(kind: Any) -> Check:
    def check(value: Json) -> None:
        kind.model_validate(value)
        require_known(value, kind.model_fields)

    return check


def struct(kind: Any) -> Check:
    def check(value: Json) -> None:
        for field in msgspec.structs.fields(kind):
            if field.required or field.name in value:
                msgspec.convert(value[field.name], field.type)
        require_known(value, kind.__struct_fields__)

    return check


def handler(file: pathlib.Path, route: str) -> Check:
    """Requires that the handler of a route names each field."""
    source = file.read_text().split(f'"{route}"', 1)[1].split("\n@router.")[0].split("\n@app.")[0]
    return lambda value: require_known(value, re.findall(r"\w+", source))


def text(value: object) -> None:
    if not isinstance(value, str):
        raise TypeError("expected plain text")


def vllm_checks(packages: pathlib.Path) -> dict[str, tuple[Check, Check]]:
    completion, engine, lora, tokenize = (
        importlib.import_module(f"vllm.entrypoints.{name}.protocol")
        for name in ("openai.completion", "serve.engine", "serve.lora", "serve.tokenize")
    )
    routers = packages / "vllm/entrypoints"
    cache = handler(routers / "serve/dev/cache/api_router.py", "/reset_prefix_cache")
    version = handler(routers / "rl/online/api_router.py", "/update_weight_version")
    rpc = handler(routers / "serve/dev/rpc/api_router.py", "/collective_rpc")
    worker = (packages / "vllm/v1/worker/gpu_worker.py").read_text()

    def call(value: Json) -> None:
        rpc(value)
        signature = worker.split(f"def {value['method']}(", 1)[1].split("->")[0]
        require_known(value["kwargs"], re.findall(r"(\w+):", signature))

    def completed(value: Json) -> None:
        model(completion.CompletionResponse)(value)
        model(completion.CompletionResponseChoice)(value["choices"][0])

    return {
        "/v1/models": (model(pydantic.create_model("Nothing")), model(engine.ModelList)),
        "/v1/completions": (model(completion.CompletionRequest), completed),
        "/detokenize": (model(tokenize.DetokenizeRequest), model(tokenize.DetokenizeResponse)),
        "/v1/load_lora_adapter": (model(lora.LoadLoRAAdapterRequest), text),
        "/v1/unload_lora_adapter": (model(lora.UnloadLoRAAdapterRequest), text),
        "/collective_rpc": (call, rpc),
        "/reset_prefix_cache?reset_running_requests=true": (lambda _: cache({"reset_running_requests": True}), cache),
        "/update_weight_version": (version, version),
    }


def sglang_checks(packages: pathlib.Path) -> dict[str, tuple[Check, Check]]:
    api, inputs, sampling, openai = (
        importlib.import_module(f"sglang.{name}")
        for name in (
            "api.v1.api_types",
            "srt.managers.io_struct",
            "srt.sampling.sampling_params",
            "srt.entrypoints.openai.protocol",
        )
    )
    server = packages / "sglang/srt/entrypoints/http_server.py"

    def generate(value: Json) -> None:
        api.GenerateRequest.from_json_value(value)
        pydantic.TypeAdapter(inputs.GenerateReqInput).validate_python(value)
        require_known(value, [field.name for field in dataclasses.fields(inputs.GenerateReqInput)])
        sampling.SamplingParams(**value["sampling_params"]).verify(vocab_size=512)

    def generated(value: Json) -> None:
        api.GenerateResponse.from_json_value(value)
        require_known(value, api.GenerateResponse.__struct_fields__)
        require_known(value["meta_info"], api.GenerateMetaInfo.__struct_fields__)

    return {
        "/v1/models": (model(pydantic.create_model("Nothing")), model(openai.ModelList)),
        "/generate": (generate, generated),
        "/detokenize": (model(openai.DetokenizeRequest), model(openai.DetokenizeResponse)),
        "/load_lora_adapter": (struct(inputs.LoadLoRAAdapterReqInput), struct(inputs.LoRAUpdateOutput)),
        "/unload_lora_adapter": (struct(inputs.UnloadLoRAAdapterReqInput), struct(inputs.LoRAUpdateOutput)),
        "/update_weights_from_disk": (
            struct(inputs.UpdateWeightFromDiskReqInput),
            handler(server, "/update_weights_from_disk"),
        ),
    }


def main(packages: pathlib.Path, exchanges: pathlib.Path) -> int:
    sys.meta_path.insert(0, Finder(packages))
    checks = {"vllm": vllm_checks(packages), "sglang": sglang_checks(packages)}
    counts: collections.Counter[tuple[str, str]] = collections.Counter()
    problems: set[str] = set()
    for line in exchanges.read_text().split("\n")[:-1]:
        exchange = json.loads(line)
        server = "sglang" if exchange["server"] == "sglang" else "vllm"  # hone serve has vLLM's routes
        route = exchange["route"]
        counts[server, route] += 1
        for part, check in zip(("request", "reply"), checks[server][route], strict=True):
            try:
                check(exchange[part])
            except Exception as problem:
                problems.add(f"{server} {route}, {part}: {str(problem)[:300]}")
    for server, routes in checks.items():
        for route in routes:
            print(f"{counts[server, route]:6} {server} {route}")
            if not counts[server, route]:
                problems.add(f"{server} {route}: no request")
    print("\n".join(sorted(problems)) or "all requests and replies are valid")
    return 1 if problems else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2])))
