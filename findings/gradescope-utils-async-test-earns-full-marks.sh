#!/usr/bin/env bash
# gradescope-utils 0.5.0: `@partial_credit` hides from unittest that a test is `async`. The test's
# body never runs, and the test earns full marks. With `@weight`, the same test rightly fails.
# Seen: "passed 10/10, failed 0/10".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

python3 -m pip install -q --no-compile --target packages gradescope-utils==0.5.0
export PYTHONPATH=$dir/packages
cat > grade.py <<'END'
import io, json, sys, unittest
from gradescope_utils.autograder_utils.decorators import partial_credit, weight
from gradescope_utils.autograder_utils.json_test_runner import JSONTestRunner

class Server(unittest.IsolatedAsyncioTestCase):
    @partial_credit(10)
    async def test_partial_credit(self, set_score=None):
        self.fail("wrong answer")

    @weight(10)
    async def test_weight(self):
        self.fail("wrong answer")

stream = io.StringIO()
suite = unittest.defaultTestLoader.loadTestsFromModule(sys.modules[__name__])
JSONTestRunner(stream=stream).run(suite)
tests = json.loads(stream.getvalue())["tests"]
print(", ".join("{status} {score:g}/{max_score:g}".format(**test) for test in tests))
END

seen=$(python3 grade.py)
echo "$seen"
[ "$seen" = 'passed 10/10, failed 0/10' ]
