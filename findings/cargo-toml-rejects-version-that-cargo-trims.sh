#!/usr/bin/env bash
# cargo_toml 1.0.1: a space after the package's version makes the whole manifest unreadable. Cargo
# 1.95 trims the version, and builds the package without a warning.
# Seen: "cargo: [0.1.0], cargo_toml parses: false, without the space: true".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cargo --version | grep -F 'cargo 1.95.'
mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", version = "0.1.0 ", edition = "2024" }
[dependencies]
cargo_toml = "=1.0.1"
END
cat > src/main.rs <<'END'
fn main() {
    let text = include_str!("../Cargo.toml");
    let parses = |text: &str| cargo_toml::Manifest::from_str(text).is_ok();
    println!(
        "cargo: [{}], cargo_toml parses: {}, without the space: {}",
        env!("CARGO_PKG_VERSION"),
        parses(text),
        parses(&text.replace("0.1.0 ", "0.1.0")),
    );
}
END

seen=$(cargo run --quiet)
echo "$seen"
[ "$seen" = 'cargo: [0.1.0], cargo_toml parses: false, without the space: true' ]
