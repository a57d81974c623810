//! Fixed scenarios for the checks in `gossip`.

use std::collections::{BTreeMap, BTreeSet};

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::steps::*;
use ex04_protocol::{Action, Answers, Response, SELF, Update};

use super::{record, report};
use crate::judge::scenario_builder::{Scenario, actions};
use crate::judge::{P1, P2, P3, P4, P7, P9, alive, news};

/// The member's own update counts towards the limit.
pub fn full_queue() -> Vec<Scenario> {
    vec![
        Scenario::with(6, |config| config.piggyback = 2)
            .then([report(SELF, Suspect, 0)])
            .never(
                pass(3),
                "at most 2 updates per Gossip",
                |output| matches!(output, Action::Gossip(_, updates) if updates.len() > 2),
            ),
    ]
}

/// Every kind of update, a second update about a member, the fan-out, and a larger cluster.
pub fn retransmissions() -> Vec<Scenario> {
    let mut all = Vec::new();
    for update in [
        news(P2, Alive, 2),
        news(P2, Suspect, 1),
        news(P2, Dead, 1),
        news(P2, Left, 1),
        news(P7, Alive, 0),
    ] {
        for step in [gossip(P1, vec![update]), sync(vec![news(P1, Alive, 0), update])] {
            let answers = if update.state == Suspect {
                Answers::Never
            } else {
                Answers::Always
            };
            let start = Scenario::with(5, |config| config.suspicion = 9).then([
                pass(2),
                report(P2, Alive, 1),
                pass(2),
                behave(P2, answers),
                step,
            ]);
            all.push(retransmits(start, update, 3));
        }
    }
    let full = record(news(P2, Alive, 1), P2, &[("a", "1"), ("b", "2")]);
    all.push(
        Scenario::new(4)
            .then([gossip_record(full.clone()), pass(1)])
            .returns(last_sent(P2), Response::last_sent(Some(full))),
    );
    all.push(
        Scenario::with(9, |config| config.fanout = 6)
            .then([report(P2, Alive, 1)])
            .expect(pass(1), "a Gossip to 6 distinct members", |seen| {
                let receivers = actions(seen).iter().filter_map(|output| match output {
                    Action::Gossip(to, _) => Some(to),
                    _ => None,
                });
                receivers.collect::<BTreeSet<_>>().len() >= 6
            }),
    );
    all.push(retransmits(
        Scenario::with(64, |config| config.piggyback = 256).then([report(P9, Alive, 1)]),
        news(P9, Alive, 1),
        7,
    ));
    all
}

/// A second refutation is retransmitted for as long as the first.
pub fn refutations() -> Vec<Scenario> {
    vec![
        [0, 900]
            .into_iter()
            .fold(Scenario::new(5).then([pass(4)]), |scenario, incarnation| {
                retransmits(
                    scenario.then([report(SELF, Suspect, incarnation)]),
                    news(SELF, Alive, incarnation + 1),
                    3,
                )
            }),
    ]
}

/// Updates of every kind expire, even if duplicates keep arriving.
pub fn echoes() -> Vec<Scenario> {
    vec![
        Scenario::new(4)
            .then([report(P3, Dead, 0), report(P4, Left, 0)])
            .then((0..17).flat_map(|_| [gossip(P1, vec![news(P2, Alive, 1), news(SELF, Suspect, 0)]), pass(1)]))
            .never(
                pass(2),
                "no update is still sent after 17 ticks",
                |output| matches!(output, Action::Gossip(_, updates) if !updates.is_empty()),
            ),
    ]
}

/// Other intervals, a death after a suspicion or a return, rejoining, and many deaths at once.
pub fn retentions() -> Vec<Scenario> {
    let start = |interval, retention| {
        Scenario::with(2, |config| {
            (config.interval, config.retention, config.suspicion) = (interval, retention, 9)
        })
        .then([pass(5)])
    };
    let expires = |scenario: Scenario, gone, ticks: u16| {
        scenario
            .then([gossip(P1, vec![gone]), pass(ticks - 2)])
            .lists(gone)
            .then([pass(4)])
            .returns(members(), Response::members(alive([P1])))
    };
    let mut all = Vec::from(
        [(50, 15), (1900, 9), (20_000_000, 260)]
            .map(|(interval, ticks)| expires(start(interval, ticks), news(P2, Dead, 0), ticks)),
    );
    for state in [Dead, Left] {
        let returned = || start(1000, 8).then([report(P2, state, 0), pass(5), report(P2, Alive, 1)]);
        all.push(returned().then([pass(10)]).lists(news(P2, Alive, 1)));
        all.push(
            expires(returned(), news(P2, state, 1), 8)
                .then([report(P2, Alive, 2)])
                .emits(pass(6), [Action::Ping(P2)])
                .lists(news(P2, Alive, 2)),
        );
        all.push(expires(
            start(1000, 8).then([behave(P2, Answers::Never), report(P2, Suspect, 0), pass(6)]),
            news(P2, state, 0),
            8,
        ));
    }
    for (peers, retention) in [(1, 3), (2, 0), (70, 3)] {
        let deaths = (1..=peers).map(|peer| news(peer, Dead, 0)).collect();
        all.push(
            Scenario::with(peers, |config| config.retention = retention)
                .then([gossip(P1, deaths), pass(retention + 2)])
                .returns(members(), Response::members(vec![])),
        );
    }
    all
}

/// Several, repeated, empty and long values, and changes after a refutation.
pub fn own_records() -> Vec<Scenario> {
    let (mut scenario, mut entries) = (Scenario::new(2), BTreeMap::new());
    let long = "é".repeat(1025);
    for (key, value) in [("a", "1"), ("A", " 2"), ("a", "3"), ("a", ""), ("", "4"), ("b", &long)] {
        entries.insert(key.to_owned(), value.to_owned());
        let expected = Vec::from_iter(entries.clone());
        scenario = scenario.then([set_metadata(key.to_owned(), value.to_owned())]).expect(
            last_sent(SELF),
            &format!("the address of p0 and the metadata {expected:?}"),
            move |seen| {
                let Response::last_sent(Some(sent)) = seen else {
                    return false;
                };
                sent.address == Some(SELF) && sent.metadata.as_ref() == Some(&expected)
            },
        );
        // Neither an accusation nor an echo may change the member's own record.
        if key == "A" {
            scenario = scenario
                .then([Alive, Suspect].map(|state| gossip_record(record(news(SELF, state, 2), SELF, &[("old", "0")]))));
        }
    }
    vec![
        scenario,
        Scenario::new(2)
            .then([report(SELF, Suspect, 300)])
            .gossips(update_metadata(1, 1), news(SELF, Alive, 302))
            .gossips(update_metadata(1, 1), news(SELF, Alive, 303))
            .gossips(pass(1), news(SELF, Alive, 303))
            .gossips(leave(), news(SELF, Left, 303)),
    ]
}

/// An accusation does not undo a departure.
pub fn accused_after_leaving() -> Vec<Scenario> {
    vec![
        Scenario::new(2)
            .then([pass(2), leave(), report(SELF, Suspect, 9), report(SELF, Dead, 20)])
            .never(pass(40), "no Ping after leave()", |output| {
                matches!(output, Action::Ping(_))
            }),
    ]
}

/// Expects each of the next `ticks` ticks to gossip `update`.
fn retransmits(scenario: Scenario, update: Update, ticks: u16) -> Scenario {
    (0..ticks).fold(scenario, |scenario, _| scenario.gossips(pass(1), update))
}
