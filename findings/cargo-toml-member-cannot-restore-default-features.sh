#!/usr/bin/env bash
# cargo_toml 1.0.1: `default-features = true` on an inherited dependency is dropped, so the workspace's
# `false` stays. Cargo 1.95 turns the default features on again.
# Seen: `false` from cargo_toml, and `True` from cargo.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
cargo --version | grep -F 'cargo 1.95.'

mkdir -p lab/src lab/tests reader/src
touch lab/src/lib.rs
cat > lab/Cargo.toml <<'END'
[package]
name = "lab"
edition = "2024"
[dependencies]
log = { workspace = true, default-features = true }
[workspace.dependencies]
log = { version = "0.4", default-features = false }
END

cat > reader/Cargo.toml <<'END'
package = { name = "reader", edition = "2024" }
dependencies = { cargo_toml = "=1.0.1" }
END
cat > reader/src/main.rs <<'END'
fn main() {
    let manifest = cargo_toml::Manifest::from_path("lab/Cargo.toml").unwrap();
    println!("{}", manifest.dependencies["log"].detail().unwrap().default_features);
}
END

by_crate=$(cargo run --quiet --manifest-path reader/Cargo.toml)
by_cargo=$(cargo metadata --no-deps --format-version 1 --manifest-path lab/Cargo.toml | python3 -c '
import json, sys
package = json.load(sys.stdin)["packages"][0]
print(package["dependencies"][0]["uses_default_features"])')
seen="$by_crate / $by_cargo"
echo "$seen"
[ "$seen" = 'false / True' ]
