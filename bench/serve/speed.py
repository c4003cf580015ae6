"""Compares two servers with OpenAI's HTTP interface: tokens per second, and time to the first token.

hone serve --model model.gguf --quantisation stored --port 8000
llama-server -m model.gguf --port 8001 --parallel 64 --ctx-size 32768
python speed.py http://127.0.0.1:8000 http://127.0.0.1:8001 [ROUNDS]

Each round asks both servers in turn, with 1, 16 and 64 clients. Every answer has the full length. Prompts differ
in their first word, so that no server has them in its cache.
"""
import http.client
import json
import statistics
import sys
import threading
import time
import urllib.parse

servers = [urllib.parse.urlparse(address) for address in sys.argv[1:3]]
rounds = int(sys.argv[3]) if len(sys.argv) > 3 else 3
cases = {1: (4, 64), 16: (32, 64), 64: (64, 64)}  # clients: requests and tokens of each answer
words = "river stone window paper garden silver winter morning bridge candle forest letter".split()


def model(server):
    connection = http.client.HTTPConnection(server.hostname, server.port, timeout=60)
    connection.request("GET", "/v1/models")
    return json.loads(connection.getresponse().read())["data"][0]["id"]


def ask(server, name, turn, number, length, waits):
    prompt = " ".join(words[(number * 7 + i * (number % 5 + 1)) % len(words)] for i in range(40))
    body = {"model": name, "prompt": f"{turn}.{number} {prompt}", "max_tokens": length, "temperature": 0, "ignore_eos": True, "stream": True}
    connection = http.client.HTTPConnection(server.hostname, server.port, timeout=600)
    begun = time.perf_counter()
    connection.request("POST", "/v1/completions", json.dumps(body), {"Content-Type": "application/json"})
    response = connection.getresponse()
    if response.status != 200:
        raise SystemExit(f"{server.geturl()} answered {response.status}: {response.read()[:300]}")
    first = None
    for line in response:
        if line.startswith(b"data: {") and json.loads(line[6:])["choices"]:
            first = first or time.perf_counter()
    waits.append(first - begun)


def run(server, name, turn, clients):
    requests, length = cases[clients]
    numbers, waits, lock = iter(range(requests)), [], threading.Lock()

    def client():
        while True:
            with lock:
                number = next(numbers, None)
            if number is None:
                return
            ask(server, name, turn, number, length, waits)

    threads = [threading.Thread(target=client) for _ in range(clients)]
    begun = time.perf_counter()
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return requests * length / (time.perf_counter() - begun), statistics.median(waits)


names = [model(server) for server in servers]
found = {}
for turn in range(rounds + 1):  # the first round warms up
    for clients in cases if turn else (1, 16):
        for place in (0, 1) if turn % 2 else (1, 0):
            result = run(servers[place], names[place], turn, clients)
            if turn:
                found.setdefault((clients, place), []).append(result)
print("clients  tokens/s A  tokens/s B  A/B    first token A, B in seconds")
for clients in cases:
    (speed_a, wait_a), (speed_b, wait_b) = ([statistics.median(values) for values in zip(*found[clients, place])] for place in (0, 1))
    print(f"{clients:7}  {speed_a:10.1f}  {speed_b:10.1f}  {speed_a / speed_b:.2f}   {wait_a:.2f}, {wait_b:.2f}")
