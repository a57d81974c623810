#!/usr/bin/env bash
# todc-utils 0.1.1, etcd specification: a read that timed out says nothing about the register, yet
# it is accepted only if the register holds a value. Before the first write it is a violation.
# Seen: "before a write: false, after a write: true".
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
    let (read, write) = ([":invoke :read nil", ":fail :read :timed-out"], [":invoke :write 1", ":ok :write 1"]);
    let [before, after] = [[read, write], [write, read]].map(|events| accepts(&events.concat()));
    println!("before a write: {before}, after a write: {after}");
}
RUST
seen=$(cargo run -q)
echo "$seen"
[ "$seen" = "before a write: false, after a write: true" ]
