#!/usr/bin/env bash
# Enters 1,000 comparisons by keys in four browsers (headless Chromium) at once. In the middle the server is killed and
# started again. Fails if a comparison is lost or stored twice. A script plays the annotators.
#
# usage: browsers.sh [COMPARISONS]
set -euo pipefail
root=$(cd "$(dirname "$0")/../../.." && pwd)
"$root/mvnw" -f "$root/pom.xml" -pl serve -am test -Dtest=AnnotateKillTest -Dsurefire.failIfNoSpecifiedTests=false \
  -Dhone.comparisons="${1:-1000}" -Dhone.browsers=4
