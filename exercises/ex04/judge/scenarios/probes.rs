//! Fixed scenarios for the checks in `probes`.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::steps::*;
use ex04_protocol::{Action, Answers, INTERVAL, Request, Response, SELF, name};
use judge::generators::long_lengths;

use super::{is_change, report};
use crate::judge::scenario_builder::Scenario;
use crate::judge::{
    LIKE_A_TIMER, P1, P2, P3, P4, P5, P9, P10, UPPERCASE, WITH_PUNCTUATION, WITH_UNDERSCORES, alive, news,
};

/// More peers than a set of 64 bits holds.
const MANY_PEERS: u16 = 66;

/// Repeated pings with extreme numbers, from a member at a new address in every state.
pub fn pings() -> Vec<Scenario> {
    [Alive, Suspect, Dead, Left]
        .map(|state| {
            [u64::MAX, 7, 7, 0]
                .into_iter()
                .fold(Scenario::new(2).then([report(P2, state, 0)]), |scenario, seq| {
                    scenario.emits(receive(P9, Request::Ping(P2, seq)), [Action::Ack(P9, seq, SELF)])
                })
        })
        .into()
}

/// Suspects, late and returning members, and a large cluster.
pub fn probe_targets() -> Vec<Scenario> {
    vec![
        Scenario::with(4, |config| config.suspicion = 30)
            .then([
                pass(2),
                behave(P2, Answers::Never),
                report(P2, Suspect, 0),
                report(P3, Dead, 0),
                report(P4, Left, 0),
                pass(5),
                report(P3, Alive, 1),
                report(P4, Alive, 1),
                sync_request(P5),
            ])
            .emits(pass(12), (1..=5).map(Action::Ping)),
        Scenario::with(MANY_PEERS, |config| (config.fanout, config.piggyback) = (1, MANY_PEERS))
            .emits(pass(2 * MANY_PEERS + 2), (1..=MANY_PEERS).map(Action::Ping)),
    ]
}

/// The name and delay of the timer.
pub fn probe_timers() -> Vec<Scenario> {
    [(P1, 50), (UPPERCASE, 1000), (WITH_PUNCTUATION, 400_500)]
        .map(|(peer, interval)| {
            Scenario::with(0, |config| config.interval = interval)
                .then([sync(alive([peer])), pass(2), behave(peer, Answers::Never), tick()])
                .returns(
                    timer(format!("probe_timeout_{}", name(peer))),
                    Response::timer(Some(interval / 5)),
                )
        })
        .into()
}

/// A long run, and a probe that overlaps a relayed one.
pub fn healthy_peers() -> Vec<Scenario> {
    vec![
        Scenario::new(1).never(pass(300), "p1 stays Alive", is_change),
        Scenario::new(1)
            .then([pass(1), receive(P9, Request::PingReq(P9, P1, 2)), tick(), wait(1000)])
            .lists(news(P1, Alive, 0)),
    ]
}

/// Similar names, a second failure, and failures without working relays.
pub fn failures() -> Vec<Scenario> {
    let mut all = Vec::new();
    for peer in [P10, UPPERCASE, WITH_UNDERSCORES, WITH_PUNCTUATION, LIKE_A_TIMER] {
        all.push(
            Scenario::new(1)
                .then([sync(alive([peer])), pass(2), behave(peer, Answers::Never), pass(16)])
                .lists(news(peer, Dead, 0))
                .lists(news(P1, Alive, 0)),
        );
    }
    all.push(
        Scenario::new(2)
            .then([behave(P2, Answers::Never), pass(16), report(P2, Alive, 7), pass(16)])
            .lists(news(P2, Dead, 7)),
    );
    all.push(
        Scenario::new(2)
            .then([
                behave(P2, Answers::ToOthers),
                pass(8),
                behave(P2, Answers::Never),
                pass(16),
            ])
            .lists(news(P2, Dead, 0)),
    );
    all.push(
        Scenario::new(3)
            .then([pass(1)])
            .then((1..=3).map(|peer| behave(peer, Answers::Never)))
            .then([pass(24)])
            .returns(
                members(),
                Response::members((1..=3).map(|peer| news(peer, Dead, 0)).collect()),
            ),
    );
    all
}

/// Other intervals, late and second suspicions, and new members that are suspects.
pub fn suspicions() -> Vec<Scenario> {
    let suspected = |interval, suspicion| {
        Scenario::with(2, |config| (config.interval, config.suspicion) = (interval, suspicion)).then([
            pass(10),
            behave(P2, Answers::Never),
            report(P2, Suspect, 0),
        ])
    };
    let mut all = Vec::from([(50, 4), (1900, 8), (100_000, 70)].map(|(interval, ticks)| {
        suspected(interval, ticks)
            .then([pass(ticks - 1)])
            .lists(news(P2, Suspect, 0))
            .then([pass(2 * ticks + 3)])
            .lists(news(P2, Dead, 0))
    }));
    all.push(
        suspected(1000, 8)
            .then([pass(5), report(P2, Alive, 1), report(P2, Suspect, 1), pass(7)])
            .lists(news(P2, Suspect, 1))
            .then([pass(19)])
            .lists(news(P2, Dead, 1)),
    );
    all.push(
        suspected(1000, 3)
            .then([pass(1), report(P2, Suspect, 1), pass(11)])
            .lists(news(P2, Dead, 1)),
    );
    all.push(
        suspected(1000, 3)
            .then([pass(1), report(P2, Left, 0), pass(11)])
            .lists(news(P2, Left, 0)),
    );
    all.push(
        suspected(1000, 3)
            .then([behave(P3, Answers::Never), report(P3, Suspect, 5), pass(2)])
            .lists(news(P3, Suspect, 5))
            .then([pass(9)])
            .lists(news(P3, Dead, 5)),
    );
    let many = |state| (2..=40).map(|peer| news(peer, state, 0)).collect::<Vec<_>>();
    all.push(
        Scenario::with(40, |config| config.suspicion = 1)
            .then((2..=40).map(|peer| behave(peer, Answers::Never)))
            .then([gossip(P1, many(Suspect)), pass(9)])
            .returns(members(), Response::members([alive([P1]), many(Dead)].concat())),
    );
    all
}

/// A refutation shortly before the deadline.
pub fn late_refutation() -> Vec<Scenario> {
    vec![
        Scenario::with(2, |config| config.suspicion = 5)
            .then([pass(2), report(P2, Suspect, 0), pass(3), report(P2, Alive, 1), pass(16)])
            .lists(news(P2, Alive, 1)),
    ]
}

/// `Ack`s that do not match, many relays, and the length of both timeouts.
pub fn timeouts() -> Vec<Scenario> {
    let silent = |peers| {
        Scenario::new(peers)
            .then([pass(1)])
            .then((1..=peers).map(|peer| behave(peer, Answers::Never)))
            .then([tick()])
    };
    let mut all = Vec::from([Answers::WithWrongSeq, Answers::WithWrongName].map(|answers| {
        Scenario::new(2)
            .then([pass(4), behave(P1, answers)])
            .emits(pass(6), [Action::PingReq(P2, P1)])
    }));
    all.push(
        Scenario::with(10, |config| config.indirect = 9)
            .then([behave(P1, Answers::ToOthers)])
            .emits(pass(22), (2..=10).map(|peer| Action::PingReq(peer, P1))),
    );
    all.push(
        Scenario::new(3).never(pass(8), "no PingReq, because all answer", |output| {
            matches!(output, Action::PingReq(..))
        }),
    );
    all.push(silent(1).then([wait(200)]).lists(news(P1, Suspect, 0)));
    all.push(
        silent(4)
            .never(wait(399), "no suspicion before two probe_timeouts of 200 ms", is_change)
            .then([wait(601), pass(1)])
            .expect(members(), "a suspected member", |seen| {
                *seen != Response::members(alive(1..=4))
            }),
    );
    all
}

/// Few and many relays. A suspicion counts even if it is lifted within the round.
pub fn indirect_answers() -> Vec<Scenario> {
    [2, 3, 5]
        .map(|peers| {
            Scenario::new(peers)
                .then([pass(1), behave(P1, Answers::ToOthers)])
                .never(pass(24), "p1 stays Alive", is_change)
        })
        .into()
}

/// Suspected targets, unknown or moved requesters, reused numbers, and a tick before the `Ack`.
pub fn relays() -> Vec<Scenario> {
    [(Alive, 1, 9), (Suspect, 1, 9), (Alive, 2, 2)]
        .map(|(state, peers, from)| {
            [0, 2, 2].into_iter().fold(
                Scenario::with(peers, |config| config.suspicion = 9).then([pass(7), report(P1, state, 0)]),
                |scenario, seq| {
                    scenario
                        .emits(receive(P9, Request::PingReq(from, P1, seq)), [Action::Ping(P1)])
                        .emits(tick(), [Action::Ack(P9, seq, P1)])
                        .then([wait(1000)])
                },
            )
        })
        .into()
}

/// Many requests at once.
pub fn many_relays() -> Vec<Scenario> {
    long_lengths(257)
        .map(|count| {
            let requests: Vec<_> = (0..count as u16)
                .map(|index| (3 + index % 2, 1 + index / 2 % 2, u64::from(index / 2)))
                .collect();
            Scenario::new(4).emits(
                ping_reqs(requests.clone()),
                requests
                    .into_iter()
                    .map(|(from, target, seq)| Action::Ack(from, seq, target)),
            )
        })
        .collect()
}

/// A member dies or leaves while its probe is pending, before or after the direct timeout.
pub fn deaths_during_probes() -> Vec<Scenario> {
    // The member must not be dead already, or the statement would leave the update open.
    const LONG_SUSPICION: u16 = 30;

    let mut all = Vec::new();
    for state in [Dead, Left] {
        for (answers, elapsed) in [(Answers::Never, 0), (Answers::Never, 300), (Answers::ToOthers, 0)] {
            // The tick can probe only p1. Then p2 joins, and can relay.
            all.push(Scenario::with(1, |config| config.suspicion = LONG_SUSPICION).then([
                behave(P1, answers),
                tick(),
                sync(alive([P2])),
                wait(elapsed),
                gossip(P2, vec![news(P1, state, 0)]),
                wait(INTERVAL - elapsed),
            ]));
        }
    }
    all
}

/// A `PingReq` arrives while the member's own probe is pending, perhaps with the same `seq`.
pub fn relays_during_probes() -> Vec<Scenario> {
    // Enough rounds to probe p1, which is reachable only through the others.
    const ROUNDS: u64 = 8;

    let scenario = |first_seq| {
        let seqs = first_seq..first_seq + ROUNDS;
        let rounds = seqs.flat_map(|seq| [tick(), ping_req(P3, P2, seq, true), wait(INTERVAL), members()]);
        Scenario::new(3).then([behave(P1, Answers::ToOthers)]).then(rounds)
    };
    // Most members number their probes from 0 or 1.
    [0, 1].map(scenario).into()
}

/// A target that answered before and is now silent, while others answer.
pub fn unanswered_relays() -> Vec<Scenario> {
    [Answers::Never, Answers::WithWrongName]
        .map(|answers| {
            // Passing on an `Ack` under the name of the member that sent it vouches for nobody else.
            let is_ack = |output: &Action| matches!(output, Action::Ack(_, _, from) if *from != P3);
            Scenario::new(3)
                .then([pass(3), ping_req(P1, P2, 4, true), behave(P2, answers)])
                .never(receive(P1, Request::PingReq(P1, P2, 5)), "no Ack", is_ack)
                .never(pass(8), "no Ack, because p2 has not responded", is_ack)
        })
        .into()
}
