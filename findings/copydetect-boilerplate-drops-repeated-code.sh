#!/usr/bin/env bash
# copydetect 0.5.0: with any boilerplate, even unrelated, code that a file repeats is matched only
# at its last occurrence. The cause is `intersect1d(assume_unique=True)` on repeated hashes.
# Seen, as the overlap of a file with itself, without and with boilerplate: [360, 60]
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -q --no-compile --target "$dir" copydetect==0.5.0 pygments==2.21.1 numpy==2.4.6
PYTHONPATH=$dir python3 - <<'PYTHON'
import io
from copydetect import CodeFingerprint, compare_files

def fingerprint(code, boilerplate=None):
    return CodeFingerprint("a.rs", 25, 1, boilerplate, fp=io.StringIO(code))

code = "".join(f"fn f{n}(a: u32, b: u32) -> u32 {{ (a + 1) * (b - 2) / 3 }}\n" for n in range(10))
unrelated = sorted(fingerprint("const TABLE: [i64; 4] = [1000, 2000, 3000, 4000];\n").hashes)
plain, filtered = fingerprint(code), fingerprint(code, unrelated)
assert unrelated and plain.hashes.isdisjoint(unrelated)
seen = [int(compare_files(file, file)[0]) for file in (plain, filtered)]
print(seen)
assert seen == [360, 60]
PYTHON
