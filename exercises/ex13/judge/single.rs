//! The check of a cluster of one node.

use ex13_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

/// R1: a node that `new` has created leads after 500 ms, whatever its ID, and goes on leading.
pub fn single_node_becomes_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..100_u16, 0..3000_u16).prop_map(|(id, extra_ms)| vec![lone(id, extra_ms)]);
    property.cases(6).forall(scripts, matches_reference)
}
