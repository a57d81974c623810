//! The sizes and IDs that the corner checks share. The critical checks run their helpers too.

use ex04_protocol::{Peer, Script};
use judge::generators::{Alphabet, texts};
use judge::{PropertyRunner, Verdict};

use crate::judge::scenario::{Scenario, play};

/// The largest number of peers. The statement asks for over 1000 members.
pub const MANY: Peer = 1025;

/// The largest size for a script that takes quadratic time in a naive design.
pub const FEW: Peer = 257;

/// The length of the longest ID, in bytes.
const LONGEST_ID: usize = 257;

/// Returns similar IDs for p0 and its peers, some of which are easily misread in the name of a timer.
pub fn unusual_ids() -> Vec<String> {
    let mut ids = texts(Alphabet::Any, LONGEST_ID);
    ids.extend(["ab_1", "probe_timeout_a"].map(str::to_owned));
    ids
}

/// Helper: runs `scenarios` as corners.
pub fn play_corners(property: &mut PropertyRunner<Script>, scenarios: Vec<Scenario>) -> Verdict {
    property.corners(|property| play(property, scenarios))
}
