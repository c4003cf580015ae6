"""Compares the names and shapes of Hone's parameters with those of transformers, without weights.

java -cp HONE_JARS testing/checks/configs/Shapes.java FOLDER | python testing/checks/configs/check.py

FOLDER has copies of published config.json files, under any names. The repositories ai-dynamo/aiconfigurator
(model_configs) and sgl-project/ome (pkg/hfutil/modelconfig/testdata) have such copies. Families that one of the two
programs does not know are skipped. The exit code is 1 if Hone refuses another file, or if parameters differ.
"""

import json
import re
import sys
from collections import Counter
from pathlib import Path
from typing import Any

import torch
import transformers as hf
from transformers.initialization import no_init_weights

Shapes = dict[str, list[int]]

# Hone uses the names in the files. transformers changes some of them while it loads.
RENAMED = [
    (r"^(model\.|bert\.|roberta\.)?(language_model\.|text_model\.)?", ""),
    (r"block_sparse_moe", "mlp"),
    (r"router\.layer\.", "router."),
    (r"^embed_out\.", "lm_head."),
]
EXPERT = re.compile(r"(.*experts)\.(\d+)\.(\w+)\.(weight|bias)")
OTHER_PARTS = re.compile(r"vision|visual|audio|_projector|connector|^pooler\.|^mtp\.")


def renamed(shapes: Shapes) -> Shapes:
    result = {}
    for stored, shape in shapes.items():
        name = stored
        for pattern, replacement in RENAMED:
            name = re.sub(pattern, replacement, name)
        if not OTHER_PARTS.search(name):
            result[name] = shape
    return result


def stacked(shapes: Shapes, family: str) -> Shapes:
    """Joins the matrices of single experts, as transformers holds them."""
    result: Shapes = {}
    inner = "up_proj" if family == "nemotron_h" else "gate_up_proj"
    for name, shape in shapes.items():
        match = EXPERT.fullmatch(name)
        if not match:
            result[name] = shape
            continue
        parent, index, projection, kind = match.groups()
        joined = ("down_proj" if projection in ("down_proj", "w2") else inner) + ("_bias" if kind == "bias" else "")
        rows, *columns = shape[::-1] if family == "gpt_oss" else shape
        stack = result.setdefault(f"{parent}.{joined}", [0, 0, *columns])
        stack[0] = int(index) + 1
        stack[1] += rows if index == "0" else 0
    return result


def expected(file: str) -> Shapes:
    config = hf.AutoConfig.from_pretrained(file, trust_remote_code=False)
    kind = hf.AutoModelForImageTextToText if hasattr(config, "text_config") else hf.AutoModelForCausalLM
    if type(config) in hf.MODEL_FOR_MASKED_LM_MAPPING:
        kind = hf.AutoModel
    with torch.device("meta"), no_init_weights():
        model = kind.from_config(config, attn_implementation="eager", trust_remote_code=False)
    tensors = model.state_dict()
    return {name: list(value.shape) for name, value in tensors.items() if name not in model.all_tied_weights_keys}


def compare(line: dict[str, Any]) -> tuple[str, str]:
    family = json.loads(Path(line["file"]).read_text(encoding="utf-8")).get("model_type")
    if line.get("refused", "").startswith("model_type is"):
        return "skipped", f"Hone does not know {family}"
    if line.get("refused", "").startswith("is_causal is false"):
        return "skipped", "an embedding model that attends in both directions"
    if family not in hf.CONFIG_MAPPING:
        return "skipped", f"transformers does not know {family}"
    try:
        theirs = renamed(expected(line["file"]))
    except Exception as error:  # its checks raise many types
        return "skipped", f"transformers refuses it: {error!r:.150}"
    if "refused" in line:
        return "BAD", line["refused"]
    ours = renamed(stacked(line["shapes"], family))
    wrong = [name for name in sorted(ours | theirs) if ours.get(name) != theirs.get(name)]
    details = [f"{name} is {ours.get(name)}, expected {theirs.get(name)}" for name in wrong[:3]]
    return "BAD" if wrong else "equal", "; ".join(details)


def main() -> int:
    hf.logging.set_verbosity_error()
    counts: Counter[str] = Counter()
    for line in map(json.loads, sys.stdin):
        result, reason = compare(line)
        counts[result] += 1
        print(f"{result:8}{Path(line['file']).stem} {reason}")
    print(dict(counts))
    return int(counts["BAD"] > 0 or counts["equal"] == 0)


if __name__ == "__main__":
    sys.exit(main())
