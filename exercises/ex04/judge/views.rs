//! The queries that are derived from the list of members.

use ex04_protocol::State::{Alive, Dead, Left};
use ex04_protocol::{Peer, Response, SELF, Script, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample};

use crate::judge::messages::{alive, report};
use crate::judge::progress::some_effect;
use crate::judge::{P1, P3, P5, P6};

/// R2: `alive_members`, `cluster_size` and `is_alive` agree with `all_members`.
pub fn membership_queries_agree_with_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    // The statement does not say whether a suspect counts as alive, so no member is suspected.
    let states = sample::select(vec![Alive, Dead, Left]);
    let any_report =
        (P1..=P5, states, 1..4_u64).prop_map(|(peer, state, incarnation)| report(peer, state, incarnation));
    let scripts = (P1..=P5, vec(any_report, 0..6)).prop_map(|(peers, reports)| {
        let mut script = vec![sync(alive(1..=peers))];
        script.extend(reports);
        script.extend([members(), alive_members()]);
        script.extend((P1..=P6).map(is_alive));
        script
    });
    let verdict = property.cases(64).forall(scripts, queries_agree_with_the_list);

    let knows_peers = [sync(alive(P1..=P3)), is_alive(P1), alive_members(), members()];
    property.require_progress(verdict, some_effect(&knows_peers))
}

/// Checks each query against the latest read of `all_members`.
fn queries_agree_with_the_list(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut latest_list = None;
    for (at, step, response) in case.steps() {
        if let Response::members(members) = response {
            latest_list = Some(members);
        }
        let Some(members) = latest_list else {
            continue;
        };
        let live_peers = live_peers(members);
        let because = format!("because all_members() is {members:?}");

        match (step, response) {
            (Step::is_alive { peer }, Response::is_alive(actual)) if *peer != SELF => {
                let expected = live_peers.contains(peer);
                ensure!(
                    *actual == expected,
                    Violation::new(at, format!("{expected}, {because}"), actual)
                );
            }
            (_, Response::alive_members(actual)) => {
                let expected = format!("the peers {live_peers:?}, {because}");
                ensure!(
                    actual.peers == live_peers,
                    Violation::new(at, expected, format!("{:?}", actual.peers))
                );
                ensure!(actual.size_agrees, Violation::new(at, SIZE_AGREES, "it does not"));
            }
            _ => {}
        }
    }
    Ok(())
}

const SIZE_AGREES: &str = "cluster_size() counts the live members";

/// Returns the peers that `members` lists as `Alive`.
fn live_peers(members: &[Update]) -> Vec<Peer> {
    let live_members = members.iter().filter(|member| member.state == Alive);
    live_members.map(|member| member.peer).collect()
}
