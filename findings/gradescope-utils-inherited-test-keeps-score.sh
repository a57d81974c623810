#!/usr/bin/env bash
# gradescope-utils 0.5.0: `set_score` stores the score on the function, which all classes that
# inherit the test share. Of two equally wrong solutions, the solution that is tested after a right
# solution fails with full marks.
# Seen: "failed 0/10, passed 10/10, failed 10/10".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

python3 -m pip install -q --no-compile --target packages gradescope-utils==0.5.0
export PYTHONPATH=$dir/packages
cat > grade.py <<'END'
import io, json, sys, unittest
from gradescope_utils.autograder_utils.decorators import partial_credit
from gradescope_utils.autograder_utils.json_test_runner import JSONTestRunner

class Sorting:
    @partial_credit(10)
    def test_sorts(self, set_score=None):
        self.assertEqual(self.sort([2, 1]), [1, 2])
        set_score(10)

class Part1(Sorting, unittest.TestCase):
    sort = list

class Part2(Sorting, unittest.TestCase):
    sort = sorted

class Part3(Sorting, unittest.TestCase):
    sort = list

stream = io.StringIO()
suite = unittest.defaultTestLoader.loadTestsFromModule(sys.modules[__name__])
JSONTestRunner(stream=stream).run(suite)
tests = json.loads(stream.getvalue())["tests"]
print(", ".join("{status} {score:g}/{max_score:g}".format(**test) for test in tests))
END

seen=$(python3 grade.py)
echo "$seen"
[ "$seen" = 'failed 0/10, passed 10/10, failed 10/10' ]
