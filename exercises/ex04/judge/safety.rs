//! The critical checks of a member's records. They allow the member to be late or cautious, but not
//! wrong.

use ex04_protocol::State::{Dead, Left};
use ex04_protocol::{Answers, INTERVAL, Script, Step, steps::*};
use judge::{Epilogue, PropertyRunner, Verdict, shrink};

use crate::judge::bursts::{LARGE_CLUSTER, many_deaths, many_keys};
use crate::judge::histories::{peer_histories, short_timeouts, unordered_updates, updates_that_add_nobody};
use crate::judge::messages::{alive, ping_req, relayed_ack, silence, update, watch};
use crate::judge::model::holds_only_safe_records;
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3, precedence_scenarios, probes, suspicion};

/// The `seq` of another member's probe, unlike the numbers that the member has used itself.
const RELAYED_SEQ: u64 = 77;

/// Enough rounds for a silent peer to be suspected, or for a short suspicion or retention to end.
const EPILOGUE_ROUNDS: u16 = 8;

/// After each history, p2 and p3 stop answering, and then their records are read again.
const PEERS_FALL_SILENT: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![silence(P2), silence(P3), pass(EPILOGUE_ROUNDS)],
    is_query: |step| matches!(step, Step::stored { .. }),
};

/// After each history, the timers that are still running expire while the members are watched.
const TIMERS_RUN_OUT: Epilogue<Step> = Epilogue {
    pass_time: |_| watch(EPILOGUE_ROUNDS),
    is_query: |step| matches!(step, Step::stored { .. }),
};

/// Returns the scripts of all `groups` of scenarios, without their expectations.
fn scripts_of(groups: impl IntoIterator<Item = Vec<Scenario>>) -> Vec<Vec<Step>> {
    groups.into_iter().flatten().map(Scenario::into_script).collect()
}

/// R6, R8: an older update never replaces a newer one or revives a member, and a newer `Alive`,
/// `Dead` or `Left` is never lost.
pub fn stale_updates_never_replace_newer_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    let table_has_a_fixed_size = vec![Scenario::with_peers(LARGE_CLUSTER)];
    let fixed = scripts_of([
        precedence_scenarios::equal_incarnations(),
        precedence_scenarios::older_updates(),
        precedence_scenarios::revivals(),
        precedence_scenarios::newer_updates(),
        table_has_a_fixed_size,
    ]);

    let verdict = property.tolerating_panics(&updates_that_add_nobody(), |property| {
        let verdict = property.every(fixed, holds_only_safe_records);

        property.epilogue(PEERS_FALL_SILENT).cases(128);
        verdict.and_then(|| property.forall(unordered_updates(), holds_only_safe_records))
    });
    verdict
        .and_then(|| property.every(shrink::never(probe_overwrites_a_death()), holds_only_safe_records))
        .and_then(|| property.burst(&many_keys(), holds_only_safe_records))
        .and_then(|| property.burst(&many_deaths(), holds_only_safe_records))
}

/// Returns scripts in which p1 dies or leaves while its probe is pending, before or after the direct
/// timeout.
fn probe_overwrites_a_death() -> Vec<Vec<Step>> {
    /// The member must not be dead already, or the statement would leave the update open.
    const LONG_SUSPICION: u16 = 30;
    const PAST_DIRECT_TIMEOUT_MS: u64 = 300;
    let answers_and_delays = [
        (Answers::Never, 0),
        (Answers::Never, PAST_DIRECT_TIMEOUT_MS),
        (Answers::ToOthers, 0),
    ];

    let mut scripts = Vec::new();
    for state in [Dead, Left] {
        for (answers, elapsed) in answers_and_delays {
            // The tick can probe only p1. Then p2 joins, and can relay.
            let scenario = Scenario::configured(1, |config| config.suspicion = LONG_SUSPICION).then([
                behave(P1, answers),
                tick(),
                sync(alive([P2])),
                wait(elapsed),
                gossip(P2, vec![update(P1, state, 0)]),
                wait(INTERVAL - elapsed),
            ]);
            scripts.push(scenario.into_script());
        }
    }
    scripts
}

/// R13, R11, R12, R16: a member that answers, directly or through a relay, is not suspected. None
/// is declared dead before its suspicion has lasted, or forgotten before `dead_retention`.
pub fn members_are_never_suspected_or_removed_early(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = scripts_of([
        probes::timely_ack_is_missed(),
        suspicion::deadlines(),
        relayed_probe_replaces_the_own_probe(),
    ]);
    let verdict = property.every(fixed, holds_only_safe_records);

    property.epilogue(TIMERS_RUN_OUT).cases(128);
    let check_histories = |property: &mut PropertyRunner<Script>| {
        property.forall(peer_histories(short_timeouts()), holds_only_safe_records)
    };
    verdict
        .and_then(|| property.tolerating_panics(&updates_that_add_nobody(), check_histories))
        .and_then(|| play(property, relay_loses_an_ack()))
}

/// Returns scenarios in which a `PingReq` arrives while the member's own probe is pending, perhaps
/// with the same `seq`.
fn relayed_probe_replaces_the_own_probe() -> Vec<Scenario> {
    /// Enough rounds to probe p1, which is reachable only through the others.
    const ROUNDS: u64 = 8;

    let mut scenarios = Vec::new();
    // Most members number their probes from 0 or 1.
    for first_seq in [0, 1] {
        let mut scenario = Scenario::with_peers(3).then([behave(P1, Answers::ToOthers)]);
        for seq in first_seq..first_seq + ROUNDS {
            let request = ping_reqs(vec![ping_req(P3, P2, seq)]);
            scenario = scenario.then([tick(), request, wait(INTERVAL), members()]);
        }
        scenarios.push(scenario);
    }
    scenarios
}

/// Returns scenarios in which the member must relay `Ack`s. Without a working relay, others would
/// suspect a member that only they cannot reach.
fn relay_loses_an_ack() -> Vec<Scenario> {
    let first = ping_req(P1, P2, RELAYED_SEQ);
    let same_target = ping_req(P3, P2, RELAYED_SEQ + 1);
    let same_seq = ping_req(P3, P1, RELAYED_SEQ);

    let mut scenarios = Vec::new();
    for requests in [vec![first], vec![first, same_target, same_seq]] {
        let acks = requests.iter().copied().map(relayed_ack);
        scenarios.push(Scenario::with_peers(3).emits(ping_reqs(requests.clone()), acks));
    }
    scenarios
}
