"""A rule plays the annotator. It prefers answers that do not complain: "tired" and "not today" make an answer worse.

annotator.py rank URL KEY COUNT     ranks COUNT records, then waits until the trained model writes the answers
annotator.py win OURS THEIRS        share of completions in OURS that the rule prefers to those in THEIRS (hone generate --out)
"""
import json
import sys
import time
import urllib.error
import urllib.request
import uuid


def post(url, key, path, body):
    request = urllib.request.Request(url + path, json.dumps(body).encode(),
                                     {"Content-Type": "application/json", "Authorization": "Bearer " + key})
    with urllib.request.urlopen(request) as answer:
        return json.load(answer)


def get(url, key, path):
    with urllib.request.urlopen(urllib.request.Request(url + path, headers={"Authorization": "Bearer " + key})) as answer:
        return json.load(answer)


def complains(answer):
    return "tired" in answer or "not today" in answer


def rank(url, key, count):
    me = {"annotator": "rule"}
    done = 0
    while done < count:
        try:
            record = post(url, key, "/annotate/next", me)
        except urllib.error.URLError:  # the server is starting
            time.sleep(1)
            continue
        if not record["item"]:
            time.sleep(1)
            continue
        places = {}
        for place, answer in enumerate(record["answers"]):
            places.setdefault(complains(answer), []).append(place)
        post(url, key, "/annotate/judge", me | {"id": str(uuid.uuid4()), "item": record["item"], "state": "done",
                                                "groups": [places[worse] for worse in sorted(places)]})
        done += 1
    time.sleep(5)
    while get(url, key, "/annotate/status?annotator=rule")["news"].startswith("The model learns"):
        time.sleep(2)
    print(get(url, key, "/annotate/status?annotator=rule")["news"] or "The trained model writes the answers now.")


def win(ours, theirs):
    bad = [[complains(json.loads(line)["completion"]) for line in open(file, encoding="utf-8")] for file in (ours, theirs)]
    wins = sum(0.5 if a == b else a < b for a, b in zip(*bad, strict=True))
    print(f"wins {100 * wins / len(bad[0]):.0f} % of {len(bad[0])}; {100 * sum(bad[0]) / len(bad[0]):.0f} % of the answers complain")


if __name__ == "__main__":
    if sys.argv[1] == "rank":
        rank(sys.argv[2], sys.argv[3], int(sys.argv[4]))
    else:
        win(sys.argv[2], sys.argv[3])
