#!/usr/bin/env bash
# diffy 0.5.2: `apply` looks for a deletion without context one line too early, and then searches
# backwards first. So diffy's own patch from the lines `a b a` to `a b` deletes the wrong `a`, and
# reports success.
# Seen: "context 1: a b, context 0: b a".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
diffy = "=0.5.2"
END
cat > src/main.rs <<'END'
fn main() {
    let (old, new) = ("a\nb\na\n", "a\nb\n");
    let reports = [1, 0].map(|context| {
        let patch = diffy::DiffOptions::new().set_context_len(context).create_patch(old, new);
        let patched = diffy::apply(old, &patch).unwrap();
        format!("context {context}: {}", patched.trim().replace('\n', " "))
    });
    println!("{}", reports.join(", "));
}
END

seen=$(cargo run --quiet)
echo "$seen"
[ "$seen" = 'context 1: a b, context 0: b a' ]
