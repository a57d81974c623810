//! The answer to a `SyncRequest`.

use ex04_protocol::{Script, Update, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::messages::{alive, sync_to};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2};

/// R1: a `SyncRequest` is answered with a `Sync` of all live peers.
pub fn sync_request_is_answered_with_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let scenarios = [2, 5, 12, 70].map(|peers| {
        let is_complete = move |sent: &[Update]| alive(P2..=peers).iter().all(|member| sent.contains(member));
        let expected = format!("a Sync to p1, with the members from p2 to p{peers}");
        Scenario::with_peers(peers).expect(sync_request(P1), &expected, move |response| {
            sync_to(response, P1).is_some_and(is_complete)
        })
    });
    play(property, scenarios.into())
}
