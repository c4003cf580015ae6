"""The jobs of speed.py: their models, rows and settings."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from processes import read_rows

PUBLISHER = "HuggingFaceTB/"
SMALL, REAL, LARGE = "SmolLM2-135M-Instruct", "SmolLM2-1.7B-Instruct", "random-qwen3-8b"
CLASSIFIER = "sentence-transformers/all-MiniLM-L6-v2"
TRAINED = "trained models"  # the name of their table
WORDS = ["river", "stone", "window", "paper", "garden", "silver", "winter", "morning", "bridge", "candle", "forest"]


@dataclass
class Load:
    """Each client sends one prompt. With one new token, the speed counts the tokens of the prompt."""

    title: str
    clients: int
    words: int
    tokens: int


@dataclass
class Serving:
    model: str
    type: str
    loads: list[Load]
    slots: int = 16  # of llama.cpp
    context: int = 8192  # of llama.cpp, for all slots
    settings: dict[str, Any] = field(default_factory=dict)


@dataclass
class Training:
    title: str
    model: str
    method: str
    rows: str
    batch: int
    settings: dict[str, Any] = field(default_factory=dict)
    peer_settings: dict[str, Any] = field(default_factory=dict)
    peer_rows: str = ""  # if given, the peer is Hone on these rows


@dataclass
class Stages:
    """The settings of each stage, by its method."""

    title: str
    model: str
    stages: dict[str, dict[str, Any]]


@dataclass
class Pipeline:
    title: str
    model: str


@dataclass
class Neighbour:
    """Runs jobs while another process uses one core."""

    model: str
    jobs: list[Serving | Training]
    steps: int = 10
    peer: str = "Hone with one thread"


@dataclass
class Answering:
    """A model learns some rows of a folder in DATA, and answers the test rows one at a time."""

    title: str
    model: str
    data: str
    rows: int
    settings: dict[str, Any] = field(default_factory=dict)
    earlier: int = 40  # requests before the measurement
    requests: int = 30  # of a round
    tokens: int = 90
    peer_drafts: tuple[tuple[int, int], ...] = ((0, 0), (2, 3), (4, 3), (4, 7))  # as in peers.drafting
    peer: str = "llama.cpp with its best drafts"


@dataclass
class Sampling:
    loads: list[tuple[int, int]]  # clients, and requests of a round
    tokens: int = 64
    peer: str = "Hone without drafts"


@dataclass
class Classifying:
    loads: dict[str, list[int]]  # numbers of threads, by quantisation
    texts: int = 1000
    peer: str = "ONNX Runtime"


@dataclass
class Starting:
    peer: str = "another build of Hone"


@dataclass
class Commands:
    peer: str = "no products"


Job = Serving | Training | Stages | Pipeline | Neighbour | Answering | Sampling | Classifying | Starting | Commands


def answers(tokens: int) -> dict[str, Any]:
    return {"max_completion_length": tokens, "min_new_tokens": tokens, "learning_rate": 1e-6}


ONE_CLIENT = Load("1 client", 1, 40, 48)
PLAIN = {"chat_template": "none"}
LORA = {"train_mode": "lora", "lora_r": 16, "lora_dropout": 0}
QLORA = LORA | {"train_mode": "qlora"}
GROUPS = {"num_generations": 4, "reward": "length(1000, unit=characters)"}
CRITIC = {"critic": "separate", "kl_coef": 0.05, "num_iterations": 1}
HALVES = {"per_device_train_batch_size": 2, "gradient_accumulation_steps": 2}  # TRL in fp32 then fits into 24 GB
SMALL_LOADS = [Load("1 client", 1, 40, 128), Load("16 clients", 16, 40, 64), Load("64 clients", 64, 40, 64)]

ADAPTER = LORA | {"lora_r": 32, "learning_rate": 5e-4}
# A tenth of the steps that `hone rlhf` makes on these pairs, with its batches. Equal lengths make the work equal.
RLHF = {
    "sft": ADAPTER | {"per_device_train_batch_size": 4, "max_steps": 27},
    "reward": ADAPTER | {"per_device_train_batch_size": 8, "max_steps": 19},
    "grpo": answers(24)
    | ADAPTER
    | {"per_device_train_batch_size": 32, "num_generations": 8, "beta": 0.05, "max_steps": 3},
}

BRIEF = {"num_train_epochs": 1, "eval_split": 0, "verdict": False, "samples": 0}

JOBS: dict[str, Job] = {
    "serve-q8": Serving(
        REAL, "q8_0", [ONE_CLIENT, Load("16 clients", 16, 40, 32), Load("a prompt of 400 words", 1, 400, 1)]
    ),
    "serve-q4": Serving(REAL, "q4_k_m", [ONE_CLIENT]),
    "lora": Training("LoRA step, 4 short rows", REAL, "sft", "calls", 4, LORA),
    "lora-system": Training("LoRA step, 4 rows with one system prompt", REAL, "sft", "system-380", 4, LORA, HALVES),
    "qlora-grpo": Training("GRPO step with QLoRA", REAL, "grpo", "requests", 8, QLORA | GROUPS | answers(32)),
    "small-serve": Serving(SMALL, "q8_0", SMALL_LOADS, 64, 16384, {"quantisation": "stored"}),
    "small-sft": Training("SFT step", SMALL, "sft", "solutions", 4, PLAIN),
    "small-grpo": Training("GRPO step", SMALL, "grpo", "problems", 16, PLAIN | GROUPS | answers(64)),
    "small-ppo": Training("PPO step", SMALL, "ppo", "problems", 4, PLAIN | CRITIC | answers(32)),
    "small-system": Training(
        "LoRA step, 8 rows with one system prompt",
        SMALL,
        "sft",
        "system-400",
        8,
        {"train_mode": "lora"},
        peer_rows="different-400",
    ),
    "stages": Stages("SFT, reward model and GRPO", SMALL, RLHF),
    "rlhf": Pipeline("`hone rlhf` on xstest", SMALL),
    "neighbour": Neighbour(
        SMALL,
        [Training("LoRA step, 4 short rows", SMALL, "sft", "calls", 4, LORA), Serving(SMALL, "q8_0", [ONE_CLIENT])],
    ),
    "large-serve": Serving(LARGE, "q4_k_m", [Load("1 client", 1, 10, 24)]),
    "classify": Classifying({"auto": [1, 16], "int8": [16]}),
    "snips": Answering("135 M, Snips", SMALL, "snips", 200),
    "geoquery": Answering("135 M, GeoQuery", SMALL, "geoquery", 574),
    "real-snips": Answering("1.7 B, Snips", REAL, "snips", 64, BRIEF, 12, 4, peer_drafts=((0, 0), (2, 3))),
    "free-text": Sampling([(1, 1), (16, 16)]),
    "start": Starting(),
    "commands": Commands(),
}


def words(count: int, first: int = 0) -> str:
    """A text with one token for each word."""
    return " ".join(WORDS[(first + 5 * index) % len(WORDS)] for index in range(count))


def rows(kind: str, data: Path, batch: int, steps: int) -> list[dict[str, Any]]:
    count = batch * steps
    if kind in ("solutions", "problems"):
        texts = [f"{row['question']}\n{row['answer']}" for row in read_rows(data / "gsm8k/train.jsonl")[:count]]
        return [{"text": text} if kind == "solutions" else {"prompt": " ".join(text.split()[:44])} for text in texts]
    chats = []
    name, _, length = kind.partition("-")
    for index, row in enumerate(read_rows(data / "snips/train.jsonl")[:count]):
        chat = {"prompt": [{"role": "user", "content": row["prompt"]}]}
        if length and index >= batch:  # the first step only warms up
            chat["prompt"].insert(
                0, {"role": "system", "content": words(int(length), index if name == "different" else 0)}
            )
        if name != "requests":
            chat["completion"] = [{"role": "assistant", "content": row["completion"]}]
        chats.append(chat)
    return chats
