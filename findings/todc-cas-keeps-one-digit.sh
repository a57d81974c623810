#!/usr/bin/env bash
# todc-utils 0.1.1, reader of Jepsen logs: of the new value of a compare-and-swap, only the first
# digit is kept. After a swap from 1 to 23, a read of 23 is rejected and a read of 2 is accepted.
# Seen: "read 23: false, read 2: true".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cargo init -q --vcs none --name finding
cargo add -q todc-utils@=0.1.1
cat > src/main.rs <<'RUST'
use todc_utils::WGLChecker;
use todc_utils::specifications::etcd::{EtcdSpecification, history_from_log};

/// Writes the events of one client as a Jepsen log, and checks it.
fn accepts(events: &[&str]) -> bool {
    let log: String = events.iter().map(|event| format!("INFO  jepsen.util - 0 {event}\n")).collect();
    std::fs::write("history.log", log).unwrap();
    WGLChecker::<EtcdSpecification>::is_linearizable(history_from_log("history.log".into()))
}

fn main() {
    let swap = [":invoke :write 1", ":ok :write 1", ":invoke :cas [1 23]", ":ok :cas [1 23]", ":invoke :read nil"];
    let [right, wrong] = [":ok :read 23", ":ok :read 2"].map(|read| accepts(&[&swap[..], &[read]].concat()));
    println!("read 23: {right}, read 2: {wrong}");
}
RUST
seen=$(cargo run -q)
echo "$seen"
[ "$seen" = "read 23: false, read 2: true" ]
