#!/usr/bin/env bash
# cargo_toml 1.0.1: a file in `tests/` is discovered as a further target although a `[[test]]` has its
# name, or has its path with a leading `./`. Cargo 1.95 lists only the declared targets.
# Seen: `a a b renamed` from cargo_toml, and `a renamed` from cargo.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
cargo --version | grep -F 'cargo 1.95.'

mkdir -p lab/src lab/tests reader/src
touch lab/src/lib.rs lab/other.rs lab/tests/a.rs lab/tests/b.rs
cat > lab/Cargo.toml <<'END'
[package]
name = "lab"
edition = "2024"
[[test]]
name = "a"
path = "other.rs"
[[test]]
name = "renamed"
path = "./tests/b.rs"
END

cat > reader/Cargo.toml <<'END'
package = { name = "reader", edition = "2024" }
dependencies = { cargo_toml = "=1.0.1" }
END
cat > reader/src/main.rs <<'END'
fn main() {
    let manifest = cargo_toml::Manifest::from_path("lab/Cargo.toml").unwrap();
    let names: Vec<_> = manifest.test.into_iter().filter_map(|test| test.name).collect();
    println!("{}", names.join(" "));
}
END

by_crate=$(cargo run --quiet --manifest-path reader/Cargo.toml)
by_cargo=$(cargo metadata --no-deps --format-version 1 --manifest-path lab/Cargo.toml | python3 -c '
import json, sys
package = json.load(sys.stdin)["packages"][0]
print(*sorted(target["name"] for target in package["targets"] if target["kind"] == ["test"]))')
seen="$by_crate / $by_cargo"
echo "$seen"
[ "$seen" = 'a a b renamed / a renamed' ]
