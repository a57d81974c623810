//! Fixed scenarios for the checks in `precedence`.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::steps::*;
use ex04_protocol::{Action, Record, Request, Response, SELF, SPECIAL_NAMES, Step, Update};
use judge::generators::boundary_values;

use super::{record, report};
use crate::judge::scenario_builder::Scenario;
use crate::judge::{P1, P2, P8, P9, P10, PAST_A_BYTE, alive, news};

/// Large incarnations, similar names, new suspects and long messages.
pub fn newer_updates() -> Vec<Scenario> {
    let mut rising = Scenario::new(2);
    for incarnation in boundary_values(1..=u64::MAX - 1) {
        rising = rising
            .then([report(P2, Alive, incarnation)])
            .lists(news(P2, Alive, incarnation));
    }
    let mut all = vec![
        rising,
        Scenario::new(2)
            .then([report(P2, Alive, u64::MAX - 1)])
            .lists(news(P2, Alive, u64::MAX - 1)),
        Scenario::new(1)
            .then([report(P2, Suspect, 4)])
            .lists(news(P2, Suspect, 4)),
    ];
    let similar = alive(SPECIAL_NAMES.map(|(peer, _)| peer));
    all.push(
        Scenario::new(1)
            .then([gossip(P1, similar.clone())])
            .returns(members(), Response::members([alive([P1]), similar].concat())),
    );
    // Updates that are ignored or refuted must not end the processing of a message.
    let batch = vec![
        news(P1, Alive, 0),
        news(SELF, Suspect, 0),
        news(P9, Dead, 0),
        news(P2, Alive, 1),
        news(P2, Suspect, 2),
    ];
    all.extend(
        [gossip(P1, batch.clone()), sync(batch)].map(|step| Scenario::new(2).then([step]).lists(news(P2, Suspect, 2))),
    );
    for state in [Alive, Suspect, Dead, Left] {
        let update = news(P2, state, 1);
        all.push(
            Scenario::new(2)
                .then([gossip_record(Record {
                    update,
                    address: None,
                    metadata: None,
                })])
                .lists(update),
        );
    }
    all.push(
        Scenario::new(1)
            .then([gossip(P1, alive(1..=PAST_A_BYTE))])
            .returns(members(), Response::members(alive(1..=PAST_A_BYTE))),
    );
    all
}

/// Each specified pair of states.
pub fn equal_incarnations() -> Vec<Scenario> {
    [
        (Alive, Suspect, Suspect),
        (Suspect, Alive, Suspect),
        (Alive, Dead, Dead),
        (Alive, Left, Left),
        (Suspect, Dead, Dead),
        (Suspect, Left, Left),
    ]
    .into_iter()
    .flat_map(|(old, new, result)| each_delivery(news(P2, old, 3), news(P2, new, 3), news(P2, result, 3)))
    .collect()
}

/// Incarnations that a narrow or wrapping comparison puts in the wrong order.
pub fn older_updates() -> Vec<Scenario> {
    [(5, 4), (1 << 32, 7), ((1 << 53) + 1, 1 << 53), (u64::MAX - 1, 0)]
        .into_iter()
        .flat_map(|(high, low)| each_delivery(news(P2, Alive, high), news(P2, Suspect, low), news(P2, Alive, high)))
        .collect()
}

/// Old, equal and higher incarnations, a new address, and probes from a dead member.
pub fn revivals() -> Vec<Scenario> {
    let mut all = Vec::new();
    for gone in [news(P2, Dead, 3), news(P2, Left, 3)] {
        for (incarnation, result) in [(0, gone), (3, gone), (4, news(P2, Alive, 4))] {
            let update = news(P2, Alive, incarnation);
            all.extend(each_delivery(gone, update, result));
            all.push(
                Scenario::new(2)
                    .then([gossip(P1, vec![gone]), gossip_record(record(update, P8, &[]))])
                    .lists(result),
            );
        }
        // The `Ack` of p2 arrives after its death.
        all.push(
            Scenario::new(2)
                .then([
                    receive(P1, Request::PingReq(P1, P2, 7)),
                    gossip(P1, vec![gone]),
                    ping(P2, 1),
                    pass(3),
                ])
                .lists(gone),
        );
    }
    all
}

/// Repeated accusations with large incarnations, and two in one message.
pub fn accusations() -> Vec<Scenario> {
    let mut all = Vec::new();
    for state in [Suspect, Dead] {
        let refute = |scenario: Scenario, incarnation| {
            scenario.gossips(report(SELF, state, incarnation), news(SELF, Alive, incarnation + 1))
        };
        all.push(
            [0, 255, 65_535, u64::from(u32::MAX), 1 << 53, 1 << 63]
                .into_iter()
                .fold(Scenario::new(2), refute),
        );
        all.push(Scenario::new(2).gossips(
            gossip(
                P1,
                vec![news(SELF, state, 0), news(SELF, state, 900), news(P2, Alive, 0)],
            ),
            news(SELF, Alive, 901),
        ));
        all.push(refute(
            Scenario::new(2).then([report(P1, Dead, 0), report(P2, Left, 0)]),
            0,
        ));
    }
    all
}

/// Addresses and metadata that are replaced, emptied, omitted or outdated, in every state.
pub fn records() -> Vec<Scenario> {
    let first = record(news(P2, Alive, 3), P8, &[("a", "1"), ("b", "2")]);
    let after = |steps: Vec<Step>, expected| {
        Scenario::new(1)
            .then([gossip_record(first.clone())])
            .then(steps)
            .returns(stored(P2), Response::stored(Some(expected)))
    };
    let mut all = Vec::new();
    for update in [
        news(P2, Alive, 4),
        news(P2, Suspect, 3),
        news(P2, Dead, 3),
        news(P2, Left, 4),
    ] {
        for next in [record(update, P9, &[]), record(update, P10, &[("A", "é"), ("a", "")])] {
            all.extend([gossip_record, sync_record].map(|deliver| after(vec![deliver(next.clone())], next.clone())));
        }
        all.push(after(
            vec![gossip_record(Record {
                update,
                address: None,
                metadata: None,
            })],
            Record {
                update,
                ..first.clone()
            },
        ));
    }
    for update in [news(P2, Alive, 3), news(P2, Suspect, 2)] {
        all.push(after(
            vec![gossip_record(record(update, P9, &[("c", "3")]))],
            first.clone(),
        ));
    }
    let update = news(P2, Alive, 4);
    for state in [Suspect, Dead, Left] {
        for deliver in [gossip_record, sync_record] {
            let returned = record(update, P9, &[("a", "3")]);
            all.push(after(vec![report(P2, state, 3), deliver(returned.clone())], returned));
            let stale = record(news(P2, Alive, 3), P9, &[("a", "3")]);
            let kept = record(news(P2, state, 3), P8, &[("a", "1"), ("b", "2")]);
            let steps = vec![gossip_record(kept.clone()), deliver(stale)];
            all.push(after(steps, kept));
        }
    }
    all.push(after(
        vec![
            report(P2, Dead, 3),
            gossip_record(Record {
                update,
                address: Some(9),
                metadata: None,
            }),
        ],
        Record {
            update,
            address: Some(9),
            ..first.clone()
        },
    ));
    all.push(
        Scenario::new(2)
            .then([pass(3), gossip_record(first)])
            .emits(pass(6), [Action::Ping(P8)]),
    );
    all
}

/// Applies `old`, then `new` in a `Gossip` from a third party or the member itself, or in a `Sync`.
fn each_delivery(old: Update, new: Update, result: Update) -> [Scenario; 3] {
    [gossip(P1, vec![new]), gossip(P2, vec![new]), sync(vec![new])]
        .map(|step| Scenario::new(2).then([gossip(P1, vec![old]), step]).lists(result))
}
