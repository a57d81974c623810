#!/usr/bin/env bash
# cargo_toml 1.0.1: `[dev_dependencies]` and `[build_dependencies]` are silently dropped. Cargo 1.95
# calls these spellings deprecated, but obeys them in every edition before 2024.
# Seen: "dependencies for cargo_toml: 0, for cargo: 2".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cargo --version | grep -F 'cargo 1.95.'
mkdir -p lab/src
touch lab/src/lib.rs
cat > lab/Cargo.toml <<'END'
package = { name = "lab", edition = "2021" }
[dev_dependencies]
itoa = "1"
[build_dependencies]
ryu = "1"
END

mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
cargo_toml = "=1.0.1"
END
cat > src/main.rs <<'END'
fn main() {
    let manifest = cargo_toml::Manifest::from_path("lab/Cargo.toml").unwrap();
    println!("{}", manifest.dev_dependencies.len() + manifest.build_dependencies.len());
}
END

by_cargo=$(cargo metadata --no-deps --format-version 1 --manifest-path lab/Cargo.toml | python3 -c '
import json, sys
print(len(json.load(sys.stdin)["packages"][0]["dependencies"]))')
seen="dependencies for cargo_toml: $(cargo run --quiet), for cargo: $by_cargo"
echo "$seen"
[ "$seen" = 'dependencies for cargo_toml: 0, for cargo: 2' ]
