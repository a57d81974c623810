#!/usr/bin/env bash
# proptest 1.12.0: a value of an exclusive range of negative floats shrinks to the range's end,
# which the range excludes. The reported counterexample is then no valid input.
# Seen: "-9.0..-1.0 shrinks to -1.0".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cargo init -q --vcs none --name finding
cargo add -q proptest@=1.12.0 --no-default-features --features std
cat > src/main.rs <<'RUST'
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

fn main() {
    let range = -9.0..-1.0_f64;
    let mut tree = range.new_tree(&mut TestRunner::deterministic()).unwrap();
    while tree.simplify() {}
    println!("{range:?} shrinks to {:?}", tree.current());
}
RUST
seen=$(cargo run -q)
echo "$seen"
[ "$seen" = "-9.0..-1.0 shrinks to -1.0" ]
