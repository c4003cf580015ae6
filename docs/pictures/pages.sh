#!/usr/bin/env bash
# Makes the pictures of the board and the annotation page: runs the quickstart (two minutes), then uses the pages with a Chromium.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
run=$(mktemp -d)
(cd "$run" && "$root/hone" quickstart </dev/null)
"$root/mvnw" -f "$root/pom.xml" -pl serve -am test -Dtest=PagePicturesTest -Dsurefire.failIfNoSpecifiedTests=false -Dhone.quickstart="$run/hone-quickstart"
rm -r "$run"
