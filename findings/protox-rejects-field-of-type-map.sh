#!/usr/bin/env bash
# protox 0.9.1 takes `map` at the start of a field for a keyword, even if no `<` follows. So a
# message called `map` cannot be the type of a field. The protoc of grpcio-tools 1.86.1 accepts the
# file.
# Seen: "protoc: accepted, protox: expected <, but found level".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

python3 -m pip install -q --no-compile --target packages grpcio-tools==1.86.1
export PYTHONPATH=$dir/packages
cat > game.proto <<'END'
syntax = "proto3";
message map {}
message game { map level = 1; }
END
mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
protox = "=0.9.1"
protox-parse = "=0.9.0"
END
cat > src/main.rs <<'END'
fn main() {
    match protox::compile(["game.proto"], ["."]) {
        Ok(_) => println!("accepted"),
        Err(error) => println!("{error}"),
    }
}
END

python3 -m grpc_tools.protoc -I. -ogame.pb game.proto
seen="protoc: accepted, protox: $(cargo run --quiet | tr -d "'")"
echo "$seen"
[ "$seen" = 'protoc: accepted, protox: expected <, but found level' ]
