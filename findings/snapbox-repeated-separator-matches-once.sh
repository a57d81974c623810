#!/usr/bin/env bash
# snapbox 1.2.2, which matches the patterns of trycmd: if the same text stands between several `[..]`,
# one occurrence in the output can serve for all. So a pattern for three fields accepts two fields.
# Seen: `[..],[..],[..]` matches "1,2,3" and "1,2", but not "1"; `10[..]10` matches "10".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
mkdir src
cat > Cargo.toml <<'TOML'
[package]
name = "probe"
edition = "2024"
[dependencies]
snapbox = { version = "=1.2.2", default-features = false }
TOML
cat > src/main.rs <<'RUST'
use snapbox::{Data, filter::NormalizeToExpected};

fn matches(pattern: &str, output: &str) -> bool {
    let pattern = Data::text(pattern);
    NormalizeToExpected::new().redact().normalize(Data::text(output), &pattern) == pattern
}

fn main() {
    let fields = ["1,2,3\n", "1,2\n", "1\n"].map(|output| matches("[..],[..],[..]\n", output));
    println!("{fields:?} {}", matches("10[..]10\n", "10\n"));
}
RUST
seen=$(cargo run -q)
echo "$seen"
[ "$seen" = '[true, true, false] true' ]
