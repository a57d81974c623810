#!/usr/bin/env bash
# clippy 0.1.95: if two entries of `disallowed-types` are paths of one item, the later entry
# silently replaces the earlier entry and its reason, even for code that spells the earlier path.
# Seen: "alone: rule-one, with the other path: rule-two".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

clippy-driver --version | grep -F 'clippy 0.1.95 '

echo 'pub fn count(_: std::collections::HashMap<u8, u8>) {}' > lib.rs
reasons() {
    echo "disallowed-types = [$1]" > clippy.toml
    clippy-driver lib.rs --crate-type=lib --emit=metadata 2>&1 | grep -o 'rule-[a-z]*'
}
first='{ path = "std::collections::HashMap", reason = "rule-one" }'
second='{ path = "std::collections::hash_map::HashMap", reason = "rule-two" }'
seen="alone: $(reasons "$first"), with the other path: $(reasons "$first, $second")"
echo "$seen"
[ "$seen" = 'alone: rule-one, with the other path: rule-two' ]
