#!/usr/bin/env bash
# rustc 1.95.0 on x86-64: RUSTC_BOOTSTRAP=1, which tools set to get a `-Z` flag, also changes what
# stable `cfg` predicates mean. Unstable processor features become visible, so such a tool sees
# other code than the ordinary build.
# Seen: `cfg!(target_feature = "x87")` is false, and true with the variable.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
rustc --version | grep -F 'rustc 1.95.0 '
echo 'fn main() { print!("{}", cfg!(target_feature = "x87")) }' > main.rs
rustc main.rs -o plain
RUSTC_BOOTSTRAP=1 rustc main.rs -o bootstrapped
seen="$(./plain) $(./bootstrapped)"
echo "$seen"
[ "$seen" = 'false true' ]
