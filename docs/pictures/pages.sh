#!/usr/bin/env bash
# Makes the pictures of a pipeline's report, the board and the annotation page, with a Chromium.
# usage: pages.sh RUN      RUN is the folder of the job xstest-granite-rated of bench/rlhf.py
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
run=$(cd "$1" && pwd)
options=(--headless --disable-background-networking --hide-scrollbars '--window-size=1100,1275')
if [ "$(id -u)" -eq 0 ]; then options+=(--no-sandbox); fi
chromium "${options[@]}" --screenshot="$root/docs/pictures/pipeline.png" "file://$run/pipeline.html"
"$root/testing/run" 'PagePicturesTest#board' -Dhone.rlhf="$run"
