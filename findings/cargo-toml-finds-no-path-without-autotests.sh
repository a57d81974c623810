#!/usr/bin/env bash
# cargo_toml 1.0.1: with `autotests = false`, a `[[test]]` that has only a name gets no path. Cargo
# 1.95 still infers the path of a declared test from its name.
# Seen: `None` from cargo_toml, and `tests/a.rs` from cargo.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
cargo --version | grep -F 'cargo 1.95.'

mkdir -p lab/src lab/tests reader/src
touch lab/src/lib.rs lab/tests/a.rs
cat > lab/Cargo.toml <<'END'
[package]
name = "lab"
edition = "2024"
autotests = false
[[test]]
name = "a"
END

cat > reader/Cargo.toml <<'END'
package = { name = "reader", edition = "2024" }
dependencies = { cargo_toml = "=1.0.1" }
END
cat > reader/src/main.rs <<'END'
fn main() {
    let manifest = cargo_toml::Manifest::from_path("lab/Cargo.toml").unwrap();
    println!("{:?}", manifest.test[0].path);
}
END

by_crate=$(cargo run --quiet --manifest-path reader/Cargo.toml)
by_cargo=$(cargo metadata --no-deps --format-version 1 --manifest-path lab/Cargo.toml | python3 -c '
import json, sys
package = json.load(sys.stdin)["packages"][0]
print(package["targets"][1]["src_path"].split("/lab/")[-1])')
seen="$by_crate / $by_cargo"
echo "$seen"
[ "$seen" = 'None / tests/a.rs' ]
