//! Runs a history on the submission's logical clocks, one for each process.

use ex26::{LamportClock, LamportTimestamp, VectorClock};
use ex26_protocol::{Event, Happening, PROCESSES, Stamp};
use runner::trace;
use std::collections::HashMap;

/// Returns the Lamport timestamp of each event of `history`.
pub(super) fn stamp_of_each_event(history: &[Happening]) -> Vec<Stamp> {
    let mut clocks: Vec<LamportClock> = (0..PROCESSES).map(LamportClock::new).collect();
    let mut messages: HashMap<usize, LamportTimestamp> = HashMap::new();

    let mut stamps = Vec::new();
    for (at, happening) in history.iter().enumerate() {
        let node_id = happening.process;
        let clock = &mut clocks[node_id as usize];

        if let Some(sent_at) = happening.sent_at {
            clock.receive(&messages[&sent_at]);
            stamps.push(Stamp {
                time: clock.time(),
                node_id,
            });
        } else if matches!(happening.event, Event::Send(_)) {
            let message = clock.send();
            stamps.push(super::to_stamp(&message));
            messages.insert(at, message);
        } else {
            stamps.push(Stamp {
                time: clock.tick(),
                node_id,
            });
        }
    }
    stamps
}

/// Returns the vector clock of the acting process after each event of `history`. `VectorClock` need
/// not be `Clone`, so each prefix of the history is run from the start.
pub(super) fn vector_clock_of_each_event(history: &[Happening]) -> Vec<VectorClock> {
    let mut clocks = Vec::new();
    for (at, happening) in history.iter().enumerate() {
        let mut clock_of_each_process = final_vector_clocks(&history[..=at]);
        clocks.push(clock_of_each_process.swap_remove(happening.process as usize));
    }

    if trace::is_on() {
        trace_vector_clocks(history, &clocks);
    }
    clocks
}

/// Returns the vector clock of each process at the end of `history`.
fn final_vector_clocks(history: &[Happening]) -> Vec<VectorClock> {
    let mut clocks: Vec<VectorClock> = (0..PROCESSES).map(VectorClock::new).collect();
    let mut messages: HashMap<usize, HashMap<u32, u64>> = HashMap::new();

    for (at, happening) in history.iter().enumerate() {
        let clock = &mut clocks[happening.process as usize];

        if let Some(sent_at) = happening.sent_at {
            clock.receive(&messages[&sent_at]);
        } else if matches!(happening.event, Event::Send(_)) {
            messages.insert(at, clock.send());
        } else {
            clock.tick();
        }
    }
    clocks
}

/// Returns the count that `clock` has for each process.
pub(super) fn counts(clock: &VectorClock) -> Vec<u64> {
    (0..PROCESSES).map(|node| clock.clock_entry(node)).collect()
}

/// Records `history` for a diagram that shows the vector clock after each event.
fn trace_vector_clocks(history: &[Happening], clocks: &[VectorClock]) {
    let states: Vec<String> = clocks.iter().map(|clock| format!("{:?}", counts(clock))).collect();
    super::trace_history(history, &states);
}
