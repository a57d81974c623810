//! The time for which a member that is dead or has left stays listed.

use ex04_protocol::State::{self, Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, INTERVAL, Script, Update, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::messages::{alive, all_in, report, silence, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, PAST_A_WORD};

/// R16: a member is forgotten when it has been `Dead` or `Left` for `dead_retention`.
pub fn dead_members_are_removed_after_dead_retention(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for state in [Dead, Left] {
        for retention in 3..9 {
            let start = Scenario::configured(2, |config| config.retention = retention);
            let retention_has_the_wrong_length = then_forgets(start, update(P2, state, 0), retention);
            scenarios.push(retention_has_the_wrong_length);
        }
        scenarios.extend(earlier_state_affects_the_retention(state));
    }

    for (interval, retention) in [(50, 15), (1900, 9), (20_000_000, 260)] {
        let retention_ignores_the_interval = then_forgets(running(interval, retention), update(P2, Dead, 0), retention);
        scenarios.push(retention_ignores_the_interval);
    }

    for (peers, retention) in [(1, 3), (2, 0), (PAST_A_WORD, 3)] {
        let forgets_nobody_without_live_peers = Scenario::configured(peers, |config| config.retention = retention)
            .then([gossip(P1, all_in(Dead, 1..=peers)), pass(retention + 2)])
            .lists_exactly(vec![]);
        scenarios.push(forgets_nobody_without_live_peers);
    }
    play(property, scenarios)
}

/// Starts a scenario whose member knows p1 and p2, and has run for some rounds of `interval` ms.
/// `retention` is in rounds. Suspicions last long enough not to interfere.
fn running(interval: u64, retention: u16) -> Scenario {
    let scenario = Scenario::configured(2, |config| {
        config.interval = interval;
        config.retention = retention;
        config.suspicion = 9;
    });
    scenario.then([pass(5)])
}

/// Extends `scenario`: p1 gossips the `death` of p2, which must be listed until shortly before
/// `retention` rounds have passed, and be forgotten shortly after.
fn then_forgets(scenario: Scenario, death: Update, retention: u16) -> Scenario {
    /// The statement allows one interval either way, so each read keeps two rounds of distance.
    const MARGIN: u16 = 2;

    scenario
        .then([gossip(P1, vec![death]), pass(retention - MARGIN)])
        .lists(death)
        .then([pass(2 * MARGIN)])
        .lists_exactly(alive([P1]))
}

/// Returns scenarios in which p2 returns from the state `gone`, or enters that state after a return
/// or a suspicion.
fn earlier_state_affects_the_retention(gone: State) -> [Scenario; 3] {
    const RETENTION: u16 = 8;
    let returned = || running(INTERVAL, RETENTION).then([report(P2, gone, 0), pass(5), report(P2, Alive, 1)]);

    let returned_member_is_forgotten = returned().then([pass(RETENTION + 2)]).lists(update(P2, Alive, 1));

    let second_death_keeps_the_first_deadline = then_forgets(returned(), update(P2, gone, 1), RETENTION);
    let forgotten_member_cannot_rejoin = second_death_keeps_the_first_deadline
        .then([report(P2, Alive, 2)])
        .emits(pass(6), [Action::Ping(P2)])
        .lists(update(P2, Alive, 2));

    let suspected = running(INTERVAL, RETENTION).then([silence(P2), report(P2, Suspect, 0), pass(6)]);
    let retention_counts_from_the_suspicion = then_forgets(suspected, update(P2, gone, 0), RETENTION);

    [
        returned_member_is_forgotten,
        forgotten_member_cannot_rejoin,
        retention_counts_from_the_suspicion,
    ]
}
