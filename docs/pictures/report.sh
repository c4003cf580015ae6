#!/usr/bin/env bash
# Makes the picture of a report: runs the quickstart (two minutes) and photographs its first stage with a Chromium.
set -euo pipefail
hone=$(cd "$(dirname "$0")/../.." && pwd)/hone
picture=$(cd "$(dirname "$0")" && pwd)/report.png
run=$(mktemp -d)
(cd "$run" && "$hone" quickstart </dev/null)
"${1:-chromium}" --headless --no-sandbox --hide-scrollbars --window-size=1100,900 --screenshot="$picture" "file://$run/hone-quickstart/sft/report.html"
rm -r "$run"
