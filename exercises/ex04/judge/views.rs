//! The queries that are derived from the list of members, and random selection.

use std::collections::BTreeSet;

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Peer, Response, SELF, Script, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*, sample};

use crate::judge::messages::{alive, report, update};
use crate::judge::progress::some_effect;
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3, P4, P5, P6, P7, P10, PAST_A_BYTE, PAST_A_WORD};

/// R3: `alive_members`, `cluster_size` and `is_alive` agree with `all_members`.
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
    let queries_differ_on_suspects = [
        sync(alive([P1])),
        gossip(P2, vec![update(P1, Suspect, 0)]),
        alive_members(),
        is_alive(P1),
    ];
    property
        .require_progress(verdict, some_effect(&knows_peers))
        .and_then(|| play(property, [2, PAST_A_BYTE].map(size_miscounts_a_suspect).into()))
        .and_then(|| {
            property.every(
                shrink::never([queries_differ_on_suspects]),
                is_alive_agrees_with_alive_members,
            )
        })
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
                ensure!(actual.size_agrees, Violation::new(at, SIZE_AGREES, "they differ"));
            }
            _ => {}
        }
    }
    Ok(())
}

const SIZE_AGREES: &str = "cluster_size() == alive_members().len()";

/// Returns the peers that `members` lists as `Alive`.
fn live_peers(members: &[Update]) -> Vec<Peer> {
    let live_members = members.iter().filter(|member| member.state == Alive);
    live_members.map(|member| member.peer).collect()
}

/// Returns a scenario in which one of `peers` peers is a suspect, whom `cluster_size` must count
/// exactly if `alive_members` lists the suspect.
fn size_miscounts_a_suspect(peers: Peer) -> Scenario {
    let size_agrees = |response: &Response| matches!(response, Response::alive_members(alive) if alive.size_agrees);
    Scenario::with_peers(peers)
        .then([report(P2, Suspect, 0)])
        .expect(alive_members(), SIZE_AGREES, size_agrees)
}

/// Checks each `is_alive` against the latest `alive_members`.
fn is_alive_agrees_with_alive_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut listed: &[Peer] = &[];
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::alive_members(alive)) => listed = &alive.peers,
            (Step::is_alive { peer }, Response::is_alive(actual)) => {
                let expected = listed.contains(peer);
                ensure!(
                    *actual == expected,
                    Violation::new(at, format!("{expected}, as in alive_members()"), actual)
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R5: `select_random` returns `count` distinct eligible members, or all if there are fewer.
pub fn select_random_returns_distinct_eligible_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let excluded = sample::subsequence(Vec::from_iter(P1..=P7), 0..7);
    let selection = (excluded, 0..9_u16).prop_map(|(exclude, count)| select(exclude, count));
    let scripts = (P1..=P7, vec(selection, 1..8)).prop_map(|(peers, selections)| {
        // An update about the local member must not make it eligible.
        let echo = report(SELF, Alive, 0);
        [vec![sync(alive(1..=peers)), echo], selections].concat()
    });

    property
        .cases(48)
        .forall(scripts, selects_distinct_eligible_peers)
        .and_then(|| play(property, selections_of_all_eligible_peers()))
}

/// Checks each selection, in a script whose `Sync` introduces only live peers.
fn selects_distinct_eligible_peers(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut peers = BTreeSet::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::sync { updates } | Step::gossip { updates, .. }, _) => {
                // Other states arise only from shrinking.
                if updates.iter().any(|update| update.state != Alive) {
                    return Ok(());
                }
                peers.extend(live_peers(updates));
                peers.remove(&SELF);
            }
            (Step::select { exclude, count }, Response::select(selected)) => {
                let mut eligible = peers.clone();
                eligible.retain(|peer| !exclude.contains(peer));
                let expected_count = eligible.len().min(usize::from(*count));

                let distinct = BTreeSet::from_iter(selected.iter().copied());
                let has_duplicates = distinct.len() < selected.len();
                let is_correct = selected.len() == expected_count && !has_duplicates && distinct.is_subset(&eligible);

                let expected = format!("{expected_count} distinct peers from {eligible:?}");
                ensure!(is_correct, Violation::new(at, expected, format!("{selected:?}")));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns scenarios whose `count` leaves no choice, because it covers all eligible peers.
fn selections_of_all_eligible_peers() -> Vec<Scenario> {
    let in_every_state = || {
        Scenario::with_peers(5).then([
            report(P2, Suspect, 0),
            report(P3, Dead, 0),
            report(P4, Left, 0),
            report(P5, Dead, 0),
            report(P5, Alive, 1),
            report(P6, Suspect, 0),
        ])
    };
    let active = [P1, P2, P5, P6];

    let panics_without_peers = then_selects(Scenario::with_peers(0), select(vec![], 3), []);
    let misjudges_a_state = then_selects(in_every_state(), select(vec![], 9), active);
    let subtracts_ineligible_exclusions = then_selects(in_every_state(), select(vec![SELF, P3, P10], 4), active);
    let limits_the_count = then_selects(
        Scenario::with_peers(PAST_A_WORD),
        select(vec![P1], 256),
        P2..=PAST_A_WORD,
    );

    let all_but_two = Vec::from_iter(P3..=PAST_A_BYTE);
    let gives_up_after_misses = then_selects(Scenario::with_peers(PAST_A_BYTE), select(all_but_two, 2), [P1, P2]);

    vec![
        panics_without_peers,
        misjudges_a_state,
        subtracts_ineligible_exclusions,
        limits_the_count,
        gives_up_after_misses,
    ]
}

/// Extends `scenario` with a `selection` that must return the `expected` peers, in any order.
fn then_selects(scenario: Scenario, selection: Step, expected: impl IntoIterator<Item = Peer>) -> Scenario {
    let expected = Vec::from_iter(expected);
    scenario.expect(selection, &format!("in any order, {expected:?}"), move |response| {
        let Response::select(selected) = response else {
            return false;
        };
        selected.len() == expected.len() && expected.iter().all(|peer| selected.contains(peer))
    })
}

/// R5: `select_random` chooses at random among all eligible members.
pub fn select_random_can_return_every_member(property: &mut PropertyRunner<Script>) -> Verdict {
    const PEERS: Peer = 6;
    /// A uniform choice of two peers misses a peer with a probability below 10^-10.
    const SELECTIONS: usize = 64;

    let mut script = vec![sync(alive(1..=PEERS))];
    for _ in 0..SELECTIONS {
        script.extend([pass(1), select(Vec::new(), 2)]);
    }

    property.every(shrink::never([&script]), |case| {
        let mut seen = BTreeSet::<Peer>::new();
        for (_, _, response) in case.steps() {
            if let Response::select(selected) = response {
                seen.extend(selected);
            }
        }

        let expected = format!("each of the {PEERS} peers appears in some of the {SELECTIONS} selections");
        ensure!(
            seen.len() >= usize::from(PEERS),
            Violation::new(script.len() - 1, expected, format!("only {seen:?} do"))
        );
        Ok(())
    })
}
