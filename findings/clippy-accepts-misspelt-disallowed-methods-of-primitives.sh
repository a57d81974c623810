#!/usr/bin/env bash
# clippy 0.1.95: a path in `disallowed-methods` that names nothing gets a warning only if a loaded
# crate has the name of its first segment. A misspelt method of a primitive type is accepted silently.
# Seen, in warnings: `std::mem::swop` 1, `slice::sorte` 0, and 1 if the checked crate is called `slice`.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
clippy-driver --version | grep -F 'clippy 0.1.95 '
touch lib.rs
warnings() {
    echo "disallowed-methods = ['$1']" > clippy.toml
    clippy-driver lib.rs --crate-type=lib --crate-name="$2" --emit=metadata > log 2>&1
    grep -c '^warning: `' log || true
}
seen="$(warnings std::mem::swop example) $(warnings slice::sorte example) $(warnings slice::sorte slice)"
echo "$seen"
[ "$seen" = '1 0 1' ]
