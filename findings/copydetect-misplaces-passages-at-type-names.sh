#!/usr/bin/env bash
# copydetect 0.5.0: a matching passage that starts at the name of a declared type is mapped to the
# wrong place, here inside the comments above. `filter_code` stores the length of a `Name.Class` token
# instead of the running offset. Seen, for a passage that starts at 247: [[10, 309]]
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -q --no-compile --target "$dir" copydetect==0.5.0 pygments==2.21.1 numpy==2.4.6
PYTHONPATH=$dir python3 - <<'PYTHON'
import io
from copydetect import CodeFingerprint, compare_files

shared = "Never {}\nfn f(a: u32, b: u32) -> u32 { (a + 1) * (b - 2) / 3 }\n"
head = "// An ordinary comment.\n" * 10
files = [f"{head}{keyword} {shared}" for keyword in ("struct", "enum")]
first, second = (CodeFingerprint("a.rs", 25, 1, fp=io.StringIO(code)) for code in files)
seen = compare_files(first, second)[2][0].T.tolist()
print(seen)
assert seen == [[10, 309]]
PYTHON
