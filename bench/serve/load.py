"""Sends requests to `hone serve`, some of them malformed, oversized or broken off, and checks every answer.

hone serve --model MODEL --chat_template chatml --max_request_mb 1 --models second=MODEL,third=MODEL
python load.py http://127.0.0.1:8000 PID [REQUESTS]

PID is the server's process. Its memory may grow by 10 % after the first 1,000 requests. Growth counts only anonymous
pages, because the system can drop the pages of libraries at any time. Each answer must begin with its own prompt.
The requests go to all models of the server in turn. A third of them are broken off, as streams or during a whole answer.
"""
import collections
import http.client
import json
import pathlib
import random
import sys
import threading
import time
import urllib.parse

address = urllib.parse.urlparse(sys.argv[1])
process = int(sys.argv[2])
total = int(sys.argv[3]) if len(sys.argv) > 3 else 10_000
headers = {"Content-Type": "application/json"}
results = collections.Counter()
lock = threading.Lock()
numbers = iter(range(total))
sizes = []


def memory(kind):
    status = pathlib.Path(f"/proc/{process}/status").read_text()
    return int(status.split(kind + ":")[1].split()[0]) // 1024


def send(connection, path, body):
    connection.request("POST", path, body, headers)
    response = connection.getresponse()
    return response.status, response.read()


def ask(number, model):
    kind = number % 9
    connection = http.client.HTTPConnection(address.hostname, address.port, timeout=600)
    try:
        if kind == 0:
            status, _ = send(connection, "/v1/chat/completions", '{"model": ' + "[" * random.randrange(1, 500))
            return "broken" if status == 400 else f"broken: {status}"
        if kind == 1:
            status, _ = send(connection, "/v1/chat/completions", " " * (2 << 20))
            return "oversized" if status == 413 else f"oversized: {status}"
        body = {"model": model, "prompt": f"request {number}:", "max_tokens": 8, "echo": True, "temperature": 1, "seed": number}
        if kind == 3:
            connection.request("POST", "/v1/completions", json.dumps(body | {"max_tokens": 30, "ignore_eos": True}), headers)
            return "cancelled"
        if kind == 5:
            status, answer = send(connection, "/v1/responses", json.dumps({"model": model, "input": body["prompt"], "max_output_tokens": 8}))
            return "answered" if status == 200 and json.loads(answer)["model"] == model else f"wrong: {status} {answer[:200]}"
        if kind in (2, 4):
            connection.request("POST", "/v1/completions", json.dumps(body | {"stream": True, "max_tokens": 1000, "ignore_eos": True}), headers)
            connection.getresponse().read(50)
            return "cancelled"
        while True:
            status, answer = send(connection, "/v1/completions", json.dumps(body))
            if status != 429:
                break
            time.sleep(0.2)
        right = status == 200 and json.loads(answer)["choices"][0]["text"].startswith(body["prompt"])
        return "answered" if right else f"wrong: {status} {answer[:200]}"
    except OSError as failure:
        return f"lost: {kind} {failure!r}"
    finally:
        connection.close()


def work(models):
    while True:
        with lock:
            number = next(numbers, None)
        if number is None:
            return
        result = ask(number, models[number // 9 % len(models)])
        with lock:
            results[result] += 1
            done = sum(results.values())
            if done % 1000 == 0:
                sizes.append((memory("VmRSS"), memory("RssAnon")))
                print(f"{done} requests, {sizes[-1][0]} MB, {sizes[-1][1]} MB of them anonymous", flush=True)


connection = http.client.HTTPConnection(address.hostname, address.port)
connection.request("GET", "/v1/models")
models = [model["id"] for model in json.loads(connection.getresponse().read())["data"]]
threads = [threading.Thread(target=work, args=(models,)) for _ in range(32)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
print(dict(results))
assert set(results) <= {"answered", "broken", "oversized", "cancelled"} and sum(results.values()) == total
if sizes:
    growth = (sizes[-1][1] - sizes[0][1]) / sizes[0][0]
    print(f"growth: {growth:.1%}")
    assert growth <= 0.1
