#!/usr/bin/env bash
# Makes the pictures of the jobs tab and the chat: trains a small job through hone serve (two minutes), then opens the page in a Chromium.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
run=$(mktemp -d)
model=HuggingFaceTB/SmolLM2-135M-Instruct url=http://127.0.0.1:8137
awk 'NR % 2 == 0' "$root/examples/support-bot/src/main/model/tickets.csv" | tr -d '"' | sed -E \
  's/(.*),(.*)/{"messages": [{"role": "user", "content": "Which team answers this customer? \1"}, {"role": "assistant", "content": "\2"}]}/' >"$run/train.jsonl"
(cd "$run" && exec "$root/hone" serve --model $model --base_models "gpt-4*=$model" --port "${url##*:}") &
trap 'kill $!; wait; rm -r "$run"' EXIT
curl -fs --retry 120 --retry-delay 1 --retry-connrefused $url/health
file=$(curl -fs $url/v1/files -F purpose=fine-tune -F "file=@$run/train.jsonl" | grep -o 'file-[0-9A-Za-z]*' | head -n 1)
curl -fs $url/v1/fine_tuning/jobs -H 'Content-Type: application/json' \
  -d '{"model": "gpt-4.1-mini", "training_file": "'"$file"'", "suffix": "support", "hyperparameters": {"n_epochs": 2, "batch_size": 2, "learning_rate_multiplier": 5}}'
"$root/mvnw" -f "$root/pom.xml" -pl serve -am test -Dtest=PagePicturesTest -Dsurefire.failIfNoSpecifiedTests=false -Dhone.server=$url
