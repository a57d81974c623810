//! Histories whose clocks have large counters or many nodes.

use ex00_protocol::{FIRST_TIMESTAMP, Slot, Step, steps::*};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{compare_all_pairs, receive_empty_clock};
use crate::judge::scenarios::Size;
use crate::judge::{FIRST, MANY_NODES, SECOND};

/// The clock that sends the messages of a history.
const SENDER: Slot = FIRST;
/// The clock that receives the messages of a history.
const RECEIVER: Slot = SECOND;
/// The node of [`RECEIVER`] in a history with a growing sender.
const RECEIVING_NODE: &str = "z";

/// Returns a history in which a sender's clock grows in stages, and a receiver gets a message after
/// each stage. The history ends by comparing every clock that the sender or the receiver has had.
fn growing_sender(stages: &[Size]) -> Vec<Step> {
    let mut script = Vec::new();
    let mut compared = vec![SENDER];
    let mut free_slot = FIRST_TIMESTAMP;

    for added_ticks in stages {
        let message = free_slot;
        let after_reception = free_slot + 1;
        free_slot += 2;

        script.push(added_ticks.add_to(SENDER));
        script.push(clone_to(SENDER, message));
        script.push(merge(RECEIVER, message, RECEIVING_NODE.into()));
        script.push(clone_to(RECEIVER, after_reception));
        compared.extend([message, after_reception]);
    }

    // One more event on each side makes the two final clocks concurrent.
    script.push(tick(SENDER, "n0".into()));
    script.push(receive_empty_clock(RECEIVER, RECEIVING_NODE));
    compared.push(RECEIVER);

    script.extend(compare_all_pairs(&compared));
    script
}

/// Generates histories whose sender grows to tens of nodes, with counters of one or two digits.
pub fn growing_histories() -> impl Strategy<Value = Vec<Step>> {
    let stage = (1..40_u16, 1..12_u32).prop_map(|(nodes, ticks)| Size { nodes, ticks });

    vec(stage, 2..5).prop_map(|stages| growing_sender(&stages))
}

/// Returns a history in which a counter is sent just before and after it outgrows one digit, one
/// byte and two bytes. The history catches a counter that is kept as text or in a small integer.
pub fn counter_outgrows_small_types() -> Vec<Step> {
    const SENT_COUNTERS: [u32; 7] = [9, 10, 255, 256, 65_535, 65_536, 65_537];

    let mut stages = Vec::new();
    let mut previous_counter = 0;
    for counter in SENT_COUNTERS {
        stages.push(Size::with_ticks(counter - previous_counter));
        previous_counter = counter;
    }

    growing_sender(&stages)
}

/// Returns a history in which the sender's clock gets more nodes than one byte can count, and then
/// more than 1024 nodes. The history catches a clock that has a fixed capacity.
pub fn nodes_outgrow_small_buffers() -> Vec<Step> {
    const SENT_NODE_COUNTS: [u16; 3] = [60, 256, MANY_NODES];

    growing_sender(&SENT_NODE_COUNTS.map(Size::with_nodes))
}
