//! Fixed scenarios for the checks in `membership`.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::steps::*;
use ex04_protocol::{Action, Peer, Request, Response, SELF, Update};
use judge::Violation;

use super::{is_change, record, report};
use crate::judge::scenario_builder::{Scenario, actions};
use crate::judge::{P1, P2, P3, P4, P5, P6, P8, P9, P10, PAST_A_BYTE, alive, news};

/// More seeds than a set of 64 bits holds.
const MANY_SEEDS: u16 = 65;

/// More peers than a message with 1000 or 1024 records holds.
const PAST_A_BATCH: u16 = 1025;

/// Many seeds, some of them known, and a second attempt.
pub fn repeated_bootstrap() -> Vec<Scenario> {
    let ask = |scenario: Scenario| {
        scenario.emits(
            bootstrap((1..=MANY_SEEDS).collect()),
            (1..=MANY_SEEDS).map(Action::SyncRequest),
        )
    };
    vec![
        ask(ask(Scenario::new(2))),
        Scenario::new(1)
            .then([bootstrap(vec![])])
            .emits(pass(1), [Action::Ping(P1)]),
    ]
}

/// Members in every state, a large table, metadata, and a requester at a new address.
pub fn full_syncs() -> Vec<Scenario> {
    let mixed = vec![news(P2, Suspect, 3), news(P3, Dead, 4), news(P4, Left, 1 << 40)];
    let answers = |scenario: Scenario, expected: Vec<Update>| {
        scenario.check(receive(P9, Request::Sync(P1)), move |at, seen| {
            let Some(Action::Sync(_, sent)) = actions(seen)
                .iter()
                .find(|output| matches!(output, Action::Sync(P9, _)))
            else {
                return Some(Violation::new(at, "a Sync to the address of p9", format!("{seen:?}")));
            };
            let missing = expected.iter().find(|member| sent.binary_search(member).is_err())?;
            Some(Violation::new(
                at,
                format!("a Sync with {missing:?}"),
                format!("{} members: {sent:?}", sent.len()),
            ))
        })
    };
    let full = record(news(P2, Alive, 1), P8, &[("a", "1"), ("b", "")]);
    vec![
        answers(
            Scenario::new(4).then([sync_request(P1), gossip(P1, mixed.clone())]),
            mixed,
        ),
        answers(Scenario::new(2).then([report(P1, Dead, 0)]), alive([SELF, 2])),
        Scenario::new(1)
            .then([sync_record(full.clone()), sync_request(P1)])
            .returns(last_sent(P2), Response::last_sent(Some(full))),
        answers(Scenario::new(PAST_A_BATCH), alive(2..=PAST_A_BATCH)),
    ]
}

/// Known requesters, and a new one at the address of another member.
pub fn requesters() -> Vec<Scenario> {
    let mut all = Vec::from(
        [(Alive, 5), (Suspect, 2), (Dead, 0), (Left, 3)].map(|(state, incarnation)| {
            Scenario::new(2)
                .then([report(P2, state, incarnation), sync_request(P2)])
                .lists(news(P2, state, incarnation))
        }),
    );
    let joined = record(news(P10, Alive, 0), P1, &[]);
    all.push(
        Scenario::new(1)
            .then([receive(P1, Request::Sync(P10))])
            .returns(stored(P10), Response::stored(Some(joined)))
            .lists(news(P1, Alive, 0)),
    );
    all
}

/// `cluster_size` with a suspect, and in a large cluster.
pub fn view_sizes() -> Vec<Scenario> {
    [2, PAST_A_BYTE]
        .map(|peers| {
            Scenario::new(peers).then([report(P2, Suspect, 0)]).expect(
                ex04_protocol::steps::alive(),
                "cluster_size() == alive_members().len()",
                |seen| matches!(seen, Response::alive((_, true))),
            )
        })
        .into()
}

/// Repeated and batched changes, and forgetting.
pub fn notifications() -> Vec<Scenario> {
    let mut repeated = Scenario::with(2, |config| config.retention = 3);
    for (old, new, incarnation) in [
        (Alive, Suspect, 0),
        (Suspect, Alive, 1),
        (Alive, Suspect, 1),
        (Suspect, Dead, 1),
        (Dead, Alive, 2),
        (Alive, Left, 2),
        (Left, Alive, 3),
        (Alive, Dead, 3),
    ] {
        repeated = repeated.emits(report(P2, new, incarnation), [Action::Changed(P2, old, new)]);
    }
    let deaths = (2..=70).map(|peer| news(peer, Dead, 0)).collect();
    vec![
        repeated.never(pass(6), "no MembershipChange", is_change),
        Scenario::new(70).emits(
            gossip(P1, deaths),
            (2..=70).map(|peer| Action::Changed(peer, Alive, Dead)),
        ),
    ]
}

/// Members in every state, exclusions that are not members, and large selections.
pub fn selections() -> Vec<Scenario> {
    let selects = |scenario: Scenario, step, expected: Vec<Peer>| {
        scenario.expect(step, &format!("in any order, {expected:?}"), move |seen| {
            let Response::select(drawn) = seen else { return false };
            drawn.len() == expected.len() && expected.iter().all(|peer| drawn.contains(peer))
        })
    };
    let mixed = || {
        Scenario::new(5).then([
            report(P2, Suspect, 0),
            report(P3, Dead, 0),
            report(P4, Left, 0),
            report(P5, Dead, 0),
            report(P5, Alive, 1),
            report(P6, Suspect, 0),
        ])
    };
    vec![
        selects(Scenario::new(0), select(vec![], 3), vec![]),
        selects(mixed(), select(vec![], 9), vec![1, 2, 5, 6]),
        selects(mixed(), select(vec![0, 3, 10], 4), vec![1, 2, 5, 6]),
        selects(Scenario::new(70), select(vec![1], 256), (2..=70).collect()),
        selects(
            Scenario::new(PAST_A_BYTE),
            select((3..=PAST_A_BYTE).collect(), 2),
            vec![1, 2],
        ),
    ]
}
