//! Tests a toolchain before a kit is built with it. Succeeds only if the scheduler finds a known
//! race, and none in the repaired code.

#![allow(dead_code, reason = "the test uses only a part of the scheduler")]

use std::sync::Mutex;

#[path = "../src/schedule"]
mod schedule {
    mod hooks;
    pub mod scheduler;
    mod state;
    pub use state::Plan;
}

/// Returns whether some preemption makes two calls of `increment` lose an update.
fn loses_update(increment: fn(&Mutex<u32>)) -> bool {
    for point in 0..16 {
        let plan = schedule::Plan {
            pauses: [Some(point), None],
            ..Default::default()
        };
        let counter = Mutex::new(0);
        let mut operation = || schedule::scheduler::counted(true, || increment(&counter));
        schedule::scheduler::run(plan, [&mut operation.clone(), &mut operation], None);

        if counter.into_inner().unwrap() != 2 {
            return true;
        }
    }
    false
}

fn increment_racily(counter: &Mutex<u32>) {
    let value = *counter.lock().unwrap();
    *counter.lock().unwrap() = value + 1;
}

fn increment_atomically(counter: &Mutex<u32>) {
    *counter.lock().unwrap() += 1;
}

fn main() {
    assert!(loses_update(increment_racily), "a known race was not found");
    assert!(
        !loses_update(increment_atomically),
        "correct code lost an update"
    );
}
