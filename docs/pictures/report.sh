#!/usr/bin/env bash
# Makes the pictures of reports: trains on the FAQ of the examples, runs the quickstart, and photographs both with a Chromium.
set -euo pipefail
hone=$(cd "$(dirname "$0")/../.." && pwd)/hone
pictures=$(cd "$(dirname "$0")" && pwd)
run=$(mktemp -d)
(cd "$run" && "$hone" quickstart </dev/null)
cp -r "$(dirname "$hone")/examples" "$run"
(cd "$run" && "$hone" train --model HuggingFaceTB/SmolLM2-135M-Instruct --data examples/faq.csv --eval_data examples/faq-test.csv --out facts)
for picture in report:facts evaluation:hone-quickstart/grpo-answers; do
  "${1:-chromium}" --headless --no-sandbox --hide-scrollbars --window-size=1100,900 --screenshot="$pictures/${picture%:*}.png" \
    "file://$run/${picture#*:}/report.html"
done
rm -r "$run"
