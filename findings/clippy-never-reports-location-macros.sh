#!/usr/bin/env bash
# clippy 0.1.95: `disallowed-macros` accepts `std::line`, `std::column` and `std::file` without a
# warning, but reports no plain call of them. Other built-in macros that give a literal are
# reported.
# Seen: "warnings: line 0 column 0 file 0 module_path 1 stringify 1".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

clippy-driver --version | grep -F 'clippy 0.1.95 '

seen=warnings:
for name in line column file module_path stringify; do
    echo "disallowed-macros = ['std::$name']" > clippy.toml
    echo "pub fn place() -> impl Copy { $name!() }" > lib.rs
    clippy-driver lib.rs --crate-type=lib --emit=metadata --error-format=short 2> log
    seen+=" $name $(grep -c ': warning:' log || true)"
done
echo "$seen"
[ "$seen" = 'warnings: line 0 column 0 file 0 module_path 1 stringify 1' ]
