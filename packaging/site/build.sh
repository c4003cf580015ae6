#!/usr/bin/env bash
# Builds the pages and the Javadoc as a static site in packaging/site/target/site. `packaging/site/build.sh pages` leaves out the Javadoc.
set -euo pipefail
export NO_MKDOCS_2_WARNING=1
cd "$(dirname "$0")"
mkdir -p target
[ -x target/python/bin/mkdocs ] || { python3 -m venv target/python; target/python/bin/pip install -q -r requirements.txt; }
target/python/bin/mkdocs build --strict --clean # not -q: it hides the warnings from --strict
if [ "${1-}" != pages ]; then
  (cd ../.. && ./mvnw -B -ntp -q -T1 -Pspark,-suite -DskipTests package javadoc:aggregate)
  cp -r ../../target/reports/apidocs/. target/site/api
fi
echo "packaging/site/target/site/index.html"
