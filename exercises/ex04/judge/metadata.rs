//! The metadata that a member reports for its peers.

use ex04_protocol::State::Alive;
use ex04_protocol::{Response, Script, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::P2;
use crate::judge::messages::{record, update};
use crate::judge::scenario::{Scenario, play};

/// R6: `get_metadata` returns the metadata of the member's latest update, or `None` for an unknown
/// member.
pub fn get_metadata_returns_the_latest_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenario = Scenario::with_peers(1).returns(metadata(P2), Response::metadata(None));
    for (incarnation, role) in [(1, "follower"), (2, "leader")] {
        let latest = record(update(P2, Alive, incarnation), P2, &[("role", role)]);
        let expected = Response::metadata(latest.metadata.clone());
        scenario = scenario.then([gossip_record(latest)]).returns(metadata(P2), expected);
    }
    play(property, vec![scenario])
}
