#!/usr/bin/env bash
# snapbox 1.2.2, which matches the patterns of trycmd: a line `...` ends at the first line that fits
# the next line of the pattern, and no later line is tried. trycmd's manual equates `...` with a
# regular expression that would go on. So "anything, then a last line 7" depends on the skipped text.
# Seen: `...` and `7` match the lines "3", "7", but not the lines "7", "7".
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

fn main() {
    let pattern = Data::text("...\n7\n");
    let verdicts = ["3\n7\n", "7\n7\n"].map(|output| {
        NormalizeToExpected::new().redact().normalize(Data::text(output), &pattern) == pattern
    });
    println!("{verdicts:?}");
}
RUST
seen=$(cargo run -q)
echo "$seen"
[ "$seen" = '[true, false]' ]
