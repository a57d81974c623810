//! Guards against vacuous passes by rings that give every key to one node, or to none.

use ex01_protocol::{Response, Script, steps::*};
use judge::{Progress, PropertyRunner, Verdict};

use crate::judge::{EQUAL_NODES, MANY_POINTS, ONE_COPY, RING, ring};

/// Fails a passing `verdict` unless each of two equal nodes is the primary of some key.
pub fn require_spread(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const KEYS: u16 = 200;

    let mut script = ring(RING, MANY_POINTS, ONE_COPY, &EQUAL_NODES);
    script.push(count_owners(RING, KEYS));

    let has_two_owners = |response: &Response| matches!(response, Response::count_owners(counts) if counts.len() > 1);
    let progress = Progress::new(&script, "two equal nodes do not share the keys", has_two_owners);
    property.require_progress(verdict, progress)
}
