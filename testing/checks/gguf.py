"""Has llama.cpp and Hone answer the same prompts greedily, from the same GGUF files, and compares tokens and log-probs.

gguf.py LLAMA_SERVER HONE FOLDER MODEL...   a model's folder is written as FOLDER/NAME-TYPE.gguf first, a .gguf is read as it is
Prints, for each file, how many tokens are the same before the first that differs, and the largest difference of a log-prob
up to that one (a small one there is a tie); exit code 1 where it is above 0.5. llama.cpp rounds activations to 8 bits.
"""
import json
import pathlib
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request

PROMPTS = ["The capital of France is", "Once upon a time, there were 3 little", "def add(a, b):", "What is 7 + 5?"]
TOKENS = 24


def ask_hone(hone, file, folder):
    prompts = folder / "prompts.jsonl"
    prompts.write_text("".join(json.dumps({"prompt": prompt}) + "\n" for prompt in PROMPTS))
    out = subprocess.run([hone, "generate", "--model", file, "--data", prompts, "--json", "--chat_template", "none",
                          "--temperature", "0", "--max_new_tokens", str(TOKENS), "--dtype", "fp32"],
                         capture_output=True, text=True, check=True).stdout
    rows = sorted((json.loads(line) for line in out.splitlines() if line.startswith("{")), key=lambda row: row["row"])
    return [list(zip(row["token_ids"], row["policy_logprobs"])) for row in rows]


def ask(address, prompt, tokens):
    body = {"prompt": prompt, "n_predict": tokens, "temperature": 0, "n_probs": 1, "cache_prompt": False}
    request = urllib.request.Request(address, json.dumps(body).encode(), {"Content-Type": "application/json"})
    try:
        answer = json.load(urllib.request.urlopen(request)).get("completion_probabilities", [])
        return [(token["id"], float("inf") if token["logprob"] is None else token["logprob"]) for token in answer]
    except urllib.error.HTTPError:  # the server refuses what is no UTF-8, which models with random weights write
        return ask(address, prompt, tokens // 2) if tokens > 1 else []


def ask_llama(server, file):
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    running = subprocess.Popen([server, "-m", file, "--port", str(port), "-t", "2", "-c", "512", "-np", "1", "--no-warmup"],
                               stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    try:
        address = f"http://127.0.0.1:{port}"
        for _ in range(120):
            try:
                urllib.request.urlopen(address + "/health")
                break
            except OSError:
                if running.poll() is not None:
                    raise RuntimeError("llama.cpp: " + " | ".join(running.stderr.read().splitlines()[-4:]))
                time.sleep(0.5)
        return [ask(address + "/completion", prompt, TOKENS) for prompt in PROMPTS]
    finally:
        running.kill()
        running.wait()


server, hone, folder = sys.argv[1], sys.argv[2], pathlib.Path(sys.argv[3])
files = []
for model in map(pathlib.Path, sys.argv[4:]):
    if model.is_file():
        files.append(model)
        continue
    for kind in "f16", "q8_0", "q4_k":
        files.append(folder / f"{model.name}-{kind}.gguf")
        subprocess.run([hone, "export", "--model", model, "--out", files[-1], "--type", kind], check=True,
                       capture_output=True)
wrong = 0
for file in files:
    same, apart = [], 0.0
    for ours, theirs in zip(ask_hone(hone, file, folder), ask_llama(server, file)):
        count = next((i for i, (a, b) in enumerate(zip(ours, theirs)) if a[0] != b[0]), min(len(ours), len(theirs)))
        same.append(f"{count}/{min(len(ours), len(theirs))}")
        apart = max([apart] + [abs(a[1] - b[1]) for a, b in zip(ours[:count + 1], theirs[:count + 1])])
    wrong += apart > 0.5
    print(f"{file.name:32} same tokens {', '.join(same)}; log-probs differ by {apart:.3f} at most", flush=True)
sys.exit(wrong > 0)
