//! The length of a suspicion, and its end by a refutation.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{INTERVAL, Peer, Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::bounds::longest_suspicion;
use crate::judge::messages::{alive, all_in, report, silence, state_of, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3};

/// R13: each unrefuted suspicion ends in `Dead` after at least `suspicion_multiplier` intervals,
/// and at most (1 + log2 n) times as many.
pub fn suspect_becomes_dead_after_the_suspicion_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More than the longest suspicion among three members.
    const REPEATS: usize = 8;

    let mut scenarios = Vec::new();
    for peers in [1, 3, 4, 7] {
        for multiplier in 1..7 {
            scenarios.push(suspicion_has_the_wrong_length(peers, multiplier));
        }
    }
    scenarios.extend(deadlines());

    let mut duplicate_extends_the_suspicion = vec![sync(alive([P1, P2])), silence(P2)];
    for _ in 0..REPEATS {
        duplicate_extends_the_suspicion.extend([report(P2, Suspect, 0), pass(1), members()]);
    }

    play(property, scenarios).and_then(|| {
        property.every(
            shrink::never([duplicate_extends_the_suspicion]),
            p2_is_dead_at_some_point,
        )
    })
}

/// Returns a scenario in which p1, one of `peers` peers, is suspected. p1 must still be `Suspect`
/// just before the lower bound of R13, and `Dead` after the upper bound.
fn suspicion_has_the_wrong_length(peers: Peer, multiplier: u16) -> Scenario {
    // Both reads leave one interval of tolerance, for members that count time in ticks.
    let too_early = multiplier - 1;
    let too_late = longest_suspicion(peers + 1, multiplier) + 2;

    // The statement does not say whether an `Ack` lifts a suspicion, so p1 never answers.
    Scenario::configured(peers, |config| config.suspicion = multiplier)
        .then([silence(P1), report(P1, Suspect, 0), pass(too_early)])
        .lists(update(P1, Suspect, 0))
        .then([pass(too_late - too_early)])
        .lists(update(P1, Dead, 0))
}

/// Checks that some read shows p2 as `Dead`. Later reads may differ, because the effect of a
/// suspicion on a dead member is unspecified.
fn p2_is_dead_at_some_point(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (_, _, response) in case.steps() {
        if let Response::members(members) = response
            && state_of(members, P2) == Some(Dead)
        {
            return Ok(());
        }
    }

    let last_step = case.steps().count() - 1;
    Err(Violation::new(
        last_step,
        "p2 is Dead within 6 intervals of the first suspicion",
        "it is not Dead after 8",
    ))
}

/// Starts a scenario in which p2 falls silent after some rounds of `interval` ms, and is suspected.
/// `multiplier` is the `suspicion_multiplier`.
fn p2_suspected(interval: u64, multiplier: u16) -> Scenario {
    let scenario = Scenario::configured(2, |config| {
        config.interval = interval;
        config.suspicion = multiplier;
    });
    scenario.then([pass(10), silence(P2), report(P2, Suspect, 0)])
}

/// Returns scenarios in which a suspicion may get the wrong deadline, or none.
pub fn deadlines() -> Vec<Scenario> {
    /// More suspects than a set of 32 bits holds.
    const MANY_PEERS: Peer = 40;

    let mut scenarios = Vec::new();
    for (interval, multiplier) in [(50, 4), (1900, 8), (100_000, 70)] {
        let deadline_ignores_the_interval = p2_suspected(interval, multiplier)
            .then([pass(multiplier - 1)])
            .lists(update(P2, Suspect, 0))
            .then([pass(2 * multiplier + 3)])
            .lists(update(P2, Dead, 0));
        scenarios.push(deadline_ignores_the_interval);
    }

    let second_suspicion_keeps_the_first_deadline = p2_suspected(INTERVAL, 8)
        .then([pass(5), report(P2, Alive, 1), report(P2, Suspect, 1), pass(7)])
        .lists(update(P2, Suspect, 1))
        .then([pass(19)])
        .lists(update(P2, Dead, 1));
    let newer_suspicion_has_no_deadline = p2_suspected(INTERVAL, 3)
        .then([pass(1), report(P2, Suspect, 1), pass(11)])
        .lists(update(P2, Dead, 1));
    let deadline_overwrites_a_departure = p2_suspected(INTERVAL, 3)
        .then([pass(1), report(P2, Left, 0), pass(11)])
        .lists(update(P2, Left, 0));
    let new_suspect_has_no_deadline = p2_suspected(INTERVAL, 3)
        .then([silence(P3), report(P3, Suspect, 5), pass(2)])
        .lists(update(P3, Suspect, 5))
        .then([pass(9)])
        .lists(update(P3, Dead, 5));

    let suspects = P2..=MANY_PEERS;
    let one_suspect_dies_per_tick = Scenario::configured(MANY_PEERS, |config| config.suspicion = 1)
        .then(suspects.clone().map(silence))
        .then([gossip(P1, all_in(Suspect, suspects.clone())), pass(9)])
        .lists_exactly([alive([P1]), all_in(Dead, suspects)].concat());

    scenarios.extend([
        second_suspicion_keeps_the_first_deadline,
        newer_suspicion_has_no_deadline,
        deadline_overwrites_a_departure,
        new_suspect_has_no_deadline,
        one_suspect_dies_per_tick,
    ]);
    scenarios
}

/// R13: a member that refutes a suspicion in time is not declared dead.
pub fn refutation_cancels_the_suspicion_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for peers in [1, 2, 5] {
        for multiplier in 2..6 {
            let mut deadline_outlives_the_refutation =
                Scenario::configured(peers, |config| config.suspicion = multiplier)
                    .then([report(P1, Suspect, 0), report(P1, Alive, 1)]);
            for _ in 0..longest_suspicion(peers + 1, multiplier) + 4 {
                deadline_outlives_the_refutation = deadline_outlives_the_refutation
                    .then([pass(1)])
                    .lists(update(P1, Alive, 1));
            }
            scenarios.push(deadline_outlives_the_refutation);
        }
    }

    scenarios.push(late_refutation_is_ignored());
    play(property, scenarios)
}

/// Returns a scenario in which p2 refutes a suspicion shortly before the deadline.
fn late_refutation_is_ignored() -> Scenario {
    Scenario::configured(2, |config| config.suspicion = 5)
        .then([pass(2), report(P2, Suspect, 0), pass(3), report(P2, Alive, 1), pass(16)])
        .lists(update(P2, Alive, 1))
}
