#!/usr/bin/env bash
# junitparser 5.0.3 reads only test cases inside a `<testsuite>`. The JUnit reporter of Node.js 20
# writes top-level tests directly below `<testsuites>`. So `verify` accepts a failed run, and
# `merge` drops its failure.
# Seen: "failures: 1, status of verify: 0, failures after merge: 0".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

node --version | grep '^v20\.'
python3 -m pip install -q --no-compile --target packages junitparser==5.0.3
export PYTHONPATH=$dir/packages
cat > sum.test.js <<'END'
const assert = require("node:assert");
const test = require("node:test");

test("adds", () => assert.equal(1 + 1, 3));
END
node --test --test-reporter=junit sum.test.js > run.xml || true

status=0
python3 -m junitparser verify run.xml || status=$?
python3 -m junitparser merge run.xml merged.xml
count() { grep -c '<failure' "$1" || true; }
seen="failures: $(count run.xml), status of verify: $status"
seen+=", failures after merge: $(count merged.xml)"
echo "$seen"
[ "$seen" = 'failures: 1, status of verify: 0, failures after merge: 0' ]
