#!/usr/bin/env bash
# Makes the pictures of reports: runs the quickstart (two minutes) and photographs a training and an evaluation with a Chromium.
set -euo pipefail
hone=$(cd "$(dirname "$0")/../.." && pwd)/hone
pictures=$(cd "$(dirname "$0")" && pwd)
run=$(mktemp -d)
(cd "$run" && "$hone" quickstart </dev/null)
for picture in report:sft evaluation:grpo-answers; do
  "${1:-chromium}" --headless --no-sandbox --hide-scrollbars --window-size=1100,900 --screenshot="$pictures/${picture%:*}.png" \
    "file://$run/hone-quickstart/${picture#*:}/report.html"
done
rm -r "$run"
