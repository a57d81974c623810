//! The queries that are derived from the list of members.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Peer, Response, SELF, Script, Step, Update, name, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample};
use runner::Protocol;

use crate::judge::messages::{alive, report};
use crate::judge::progress::some_listed_peer;
use crate::judge::{P1, P5, P6};

/// R2: `alive_members` returns the live members of `all_members`.
pub fn alive_members_returns_the_live_members(property: &mut PropertyRunner<Script>) -> Verdict {
    check_queries(property, vec![alive_members()])
}

/// R2: `cluster_size` is the number of live members in `all_members`.
pub fn cluster_size_counts_the_live_members(property: &mut PropertyRunner<Script>) -> Verdict {
    check_queries(property, vec![cluster_size()])
}

/// R2: `is_alive` is true for the live members of `all_members`, and for no other peer.
pub fn is_alive_is_true_for_the_live_members(property: &mut PropertyRunner<Script>) -> Verdict {
    check_queries(property, (P1..=P6).map(is_alive).collect())
}

/// Checks the `queries` after updates about known members.
fn check_queries(property: &mut PropertyRunner<Script>, queries: Vec<Step>) -> Verdict {
    let states = sample::select(vec![Alive, Suspect, Dead, Left]);
    let any_report =
        (P1..=P5, states, 1..4_u64).prop_map(|(peer, state, incarnation)| report(peer, state, incarnation));
    let scripts = vec(any_report, 0..6)
        .prop_map(move |reports| [vec![sync(alive(P1..=P5))], reports, vec![members()], queries.clone()].concat());

    let verdict = property.cases(32).forall(scripts, queries_agree_with_the_list);
    property.require_progress(verdict, some_listed_peer())
}

/// Checks each query against the latest read of `all_members`. Suspects may count as alive, if all
/// queries agree on that.
pub fn queries_agree_with_the_list(case: &Case<'_, Script>) -> Result<(), Violation> {
    queries_agree(case, false).or_else(|violation| queries_agree(case, true).or(Err(violation)))
}

fn queries_agree(case: &Case<'_, Script>, counts_suspects: bool) -> Result<(), Violation> {
    let mut latest_list = None;
    for (at, step, response) in case.steps() {
        if let Response::members(members) = response {
            latest_list = Some(members);
        }
        let Some(members) = latest_list else {
            continue;
        };
        let live_peers = live_peers(members, counts_suspects);

        let (agrees, expected) = match (step, response) {
            (Step::is_alive { peer }, Response::is_alive(actual)) if *peer != SELF => {
                let is_live = live_peers.contains(peer);
                (*actual == is_live, is_live.to_string())
            }
            (_, Response::alive_members(actual)) => {
                let names: Vec<String> = live_peers.into_iter().map(name).collect();
                (*actual == names, format!("{names:?}"))
            }
            (_, Response::cluster_size(actual)) => {
                let count = live_peers.len();
                let expected = format!("{count}, or {} with the local member", count + 1);
                ([count, count + 1].contains(actual), expected)
            }
            _ => continue,
        };
        ensure!(agrees, Violation::new(at, expected, Script::show(response)));
    }
    Ok(())
}

/// Returns the peers that `members` lists as alive.
fn live_peers(members: &[Update], counts_suspects: bool) -> Vec<Peer> {
    let is_live = |member: &&Update| member.state == Alive || (counts_suspects && member.state == Suspect);
    let live_members = members.iter().filter(is_live);
    live_members.map(|member| member.peer).collect()
}
