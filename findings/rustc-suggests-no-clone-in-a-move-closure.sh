#!/usr/bin/env bash
# rustc 1.95.0: the machine-applicable `.clone()` for a use after a move (E0382) disappears if the
# code is inside a `move` closure, even when the closure captures nothing. A tool that wraps code in
# such a closure and applies rustc's fixes thus loses this fix.
# Seen: the fix is offered inside `||`, and is not offered inside `move ||`.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
rustc --version | grep -F 'rustc 1.95.0 '

count_fixes() {
  cat > main.rs <<RUST
fn consume(_: String) {}
fn main() {
    let run = $1 || { let text = String::new(); consume(text); text.len() };
    run();
}
RUST
  rustc --edition 2024 --error-format json main.rs 2> messages || true
  grep -F '"code":"E0382"' messages > error || echo 'no E0382'
  grep -cF '".clone()","suggestion_applicability":"MachineApplicable"' error || true
}

seen="$(count_fixes '') $(count_fixes move)"
echo "$seen"
[ "$seen" = '1 0' ]
