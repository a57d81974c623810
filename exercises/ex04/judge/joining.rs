//! The answer to a `SyncRequest`.

use ex04_protocol::{Action, Response, Script, Update, steps::*};
use judge::{PropertyRunner, Verdict};
use runner::Protocol;

use crate::judge::messages::{actions, alive};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2};

/// R1: `handle_message` answers a `SyncRequest` with a `Sync` of all live peers.
pub fn sync_request_is_answered_with_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let scenarios = [2, 5, 12, 1100].map(|peers| {
        let expected = format!("a Sync to p1, with the members from p2 to p{peers}");
        Scenario::with_peers(peers).expect(sync_request(P1), &expected, Script::show, move |response| {
            alive(P2..=peers).iter().all(|member| is_synced(response, member))
        })
    });
    play(property, scenarios.into())
}

/// Returns whether `response` sends `member` to p1 in a `Sync`. A long list may come in parts.
fn is_synced(response: &Response, member: &Update) -> bool {
    let has_member = |action: &Action| matches!(action, Action::Sync { to: P1, members } if members.contains(member));
    actions(response).iter().any(has_member)
}
