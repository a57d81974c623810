#!/usr/bin/env bash
# porcupine-rs 0.3.0: when the time limit ends the search, `check_operations_timeout` answers
# Unknown, but `check_operations_info_timeout` answers Illegal, although the history is
# linearizable. The model here counts 100 successive increments, and takes 10 ms for each.
# Seen: "no limit: Ok, timeout: Unknown, info and timeout: Illegal".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cargo init -q --vcs none --name finding
cargo add -q porcupine-rs@=0.3.0
cat > src/main.rs <<'RUST'
use porcupine_rs::*;
use std::time::Duration;

#[derive(Clone)]
struct Counter;

impl Model for Counter {
    type State = i64;
    type Op = i64;
    type Metadata = ();

    fn init() -> i64 {
        0
    }

    fn step(count: &i64, returned: &i64) -> (bool, i64) {
        std::thread::sleep(Duration::from_millis(10));
        (count == returned, count + 1)
    }
}

fn main() {
    let increment = |op| Operation::<Counter> { client_id: None, call_time: 2 * op, return_time: 2 * op + 1, op, metadata: None };
    let history: Vec<_> = (0..100).map(increment).collect();
    let limit = Duration::from_millis(50);
    println!(
        "no limit: {:?}, timeout: {:?}, info and timeout: {:?}",
        check_operations_info(&history).0,
        check_operations_timeout(&history, limit),
        check_operations_info_timeout(&history, limit).0
    );
}
RUST
seen=$(cargo run -q)
echo "$seen"
[ "$seen" = "no limit: Ok, timeout: Unknown, info and timeout: Illegal" ]
