#!/usr/bin/env bash
# cargo_toml 1.0.1: the `license-file` of `[workspace.package]` replaces a package's own value, although
# the package does not inherit the key. Cargo 1.95 keeps the package's value.
# Seen: `SHARED` from cargo_toml, and `OWN` from cargo.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
cargo --version | grep -F 'cargo 1.95.'

mkdir -p lab/src lab/tests reader/src
touch lab/src/lib.rs lab/OWN lab/SHARED
cat > lab/Cargo.toml <<'END'
[package]
name = "lab"
edition = "2024"
license-file = "OWN"
[workspace.package]
license-file = "SHARED"
END

cat > reader/Cargo.toml <<'END'
package = { name = "reader", edition = "2024" }
dependencies = { cargo_toml = "=1.0.1" }
END
cat > reader/src/main.rs <<'END'
fn main() {
    let manifest = cargo_toml::Manifest::from_path("lab/Cargo.toml").unwrap();
    println!("{}", manifest.package().license_file().unwrap().display());
}
END

by_crate=$(cargo run --quiet --manifest-path reader/Cargo.toml)
by_cargo=$(cargo metadata --no-deps --format-version 1 --manifest-path lab/Cargo.toml | python3 -c '
import json, sys
package = json.load(sys.stdin)["packages"][0]
print(package["license_file"])')
seen="$by_crate / $by_cargo"
echo "$seen"
[ "$seen" = 'SHARED / OWN' ]
