//! The checks of a member's records. They allow the member to be late or cautious, but not
//! wrong.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Answers, INTERVAL, Peer, SELF, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Epilogue, PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::corners::{FEW, MANY, REACHABLE_COUNT, ordinary_ids};
use crate::judge::histories::{
    MakeRecord, peer_histories, plain_record, short_timeouts, unordered_updates, versioned_record,
};
use crate::judge::messages::{alive, all_in, ping, ping_req, report, silence, update, watch};
use crate::judge::model::holds_only_safe_records;
use crate::judge::progress::some_probe;
use crate::judge::scenario::Scenario;
use crate::judge::timers::with_optional_timers;
use crate::judge::{P1, P2, P3};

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

/// R4: an older update never replaces a newer one or revives a member, and a winning update is
/// never lost.
pub fn stale_updates_never_replace_newer_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .every(pairs_of_updates(), holds_only_safe_records)
        .and_then(|| check_unordered_updates(property, plain_record))
        .and_then(|| property.every(shrink::never(probe_overwrites_a_death()), holds_only_safe_records))
        .and_then(|| property.every(requests_revive_their_sender(), holds_only_safe_records))
        .and_then(|| precedence_corners(property))
}

/// Helper: checks the precedence of updates with high incarnations, other IDs and many members.
pub fn precedence_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::from_iter(boundary_values(1..=REACHABLE_COUNT).into_iter().map(incarnation_is_cut));
    scripts.push(ids_are_confused(ordinary_ids()));

    property
        .corners(|property| property.every(scripts, holds_only_safe_records))
        .and_then(|| property.burst(FEW, MANY, deaths_are_forgotten, holds_only_safe_records))
}

/// Returns a script in which p0 and its peers have these `ids`, and every second peer dies.
pub fn ids_are_confused(ids: Vec<String>) -> Vec<Step> {
    let named = ids.len() as Peer - 1;
    let deaths = gossip(P1, all_in(Dead, (P2..=named).step_by(2)));
    vec![rename(ids), sync(alive(P1..=named)), members(), deaths, members()]
}

/// Returns a script that compares `incarnation` with 0, with its predecessor and with itself.
pub fn incarnation_is_cut(incarnation: u64) -> Vec<Step> {
    vec![
        sync(alive([P1, P2])),
        report(P2, Alive, incarnation - 1),
        sync(vec![update(P2, Alive, incarnation)]),
        report(P2, Suspect, incarnation - 1),
        report(P2, Suspect, 0),
        members(),
        report(P2, Suspect, incarnation),
        members(),
    ]
}

/// Returns a script in which `count` members die, and then old gossip says that they are alive.
fn deaths_are_forgotten(count: Peer) -> Vec<Step> {
    let last = count + 1;
    let deaths = gossip(P1, all_in(Dead, P2..=last));
    let old_gossip = gossip(P1, alive(P2..=last));

    Scenario::configured(last, |config| config.piggyback = last)
        .then([members(), deaths, pass(1), old_gossip])
        .into_script()
}

/// R6: a record has the address and metadata of the updates that won.
pub fn winning_update_brings_its_address_and_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    check_unordered_updates(property, versioned_record)
}

fn check_unordered_updates(property: &mut PropertyRunner<Script>, make_record: MakeRecord) -> Verdict {
    property.epilogue(PEERS_FALL_SILENT).cases(128);
    property.forall(unordered_updates(make_record), holds_only_safe_records)
}

/// Returns scripts in which p1 dies or leaves while its probe is pending, before or after the direct
/// timeout.
fn probe_overwrites_a_death() -> Vec<Vec<Step>> {
    /// The member must not be dead already, or the statement would leave the update open.
    const LONG_SUSPICION: u32 = 200;
    const PAST_DIRECT_TIMEOUT_MS: u64 = INTERVAL * 3 / 10;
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

/// R9, R7, R12: no member is suspected, declared `Dead` or forgotten too early.
pub fn members_are_never_suspected_or_removed_early(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(early_timeouts().map(with_optional_timers), holds_only_safe_records);
    let verdict = verdict.and_then(|| timeout_corners(property));
    let verdict = property.require_progress(verdict, some_probe());

    let histories = peer_histories(short_timeouts()).prop_map(with_optional_timers);
    property.epilogue(TIMERS_RUN_OUT).cases(128);
    verdict.and_then(|| property.forall(histories, holds_only_safe_records))
}

/// Helper: checks that no timeout comes early with a short interval, a long retention, or after many
/// rounds.
pub fn timeout_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    /// This multiplier keeps the real clock from ending the suspicion.
    const LONG_SUSPICION: u32 = 2000;

    // In whole seconds, these intervals are 0.
    let mut scripts = Vec::from([200, 995].map(|interval| suspicion_is_cut(interval, LONG_SUSPICION)));

    // The retention is 5.9 s, and then just over 256 intervals.
    scripts.extend([retention_is_cut(100, 59, 57), retention_is_cut(INTERVAL, 257, 70)]);

    let seq_wraps = |rounds| with_optional_timers(Scenario::with_peers(2).then([pass(rounds)]).into_script());

    property
        .corners(|property| property.every(shrink::never(scripts), holds_only_safe_records))
        .and_then(|| property.sizes(FEW, seq_wraps, holds_only_safe_records))
}

/// Returns a script in which p2 is a suspect for a few rounds of `interval` ms.
pub fn suspicion_is_cut(interval: u64, multiplier: u32) -> Vec<Step> {
    let start = Scenario::configured(2, |config| {
        config.interval = interval;
        config.suspicion = multiplier;
    });
    with_optional_timers(start.then([silence(P2), report(P2, Suspect, 0), pass(8)]).into_script())
}

/// Returns a script in which p2 and p3 are gone for `rounds` of the `retention` intervals. A
/// member may hide p3, which has left, so old gossip shows whether p3 is forgotten.
pub fn retention_is_cut(interval: u64, retention: u16, rounds: u16) -> Vec<Step> {
    let start = Scenario::configured(3, |config| {
        config.interval = interval;
        config.retention = retention;
    });
    let departures = gossip(P1, vec![update(P2, Dead, 1), update(P3, Left, 1)]);
    let steps = [departures, members(), pass(rounds), report(P3, Alive, 0)];
    with_optional_timers(start.then(steps).into_script())
}

/// Returns scenarios in which a long suspicion of p2, the member's own or a reported one, must outlast
/// these `rounds` of `interval` ms.
pub fn suspicions_are_short(interval: u64, rounds: u16) -> [Scenario; 2] {
    let long_suspicion = || {
        let start = Scenario::configured(2, |config| {
            config.interval = interval;
            config.suspicion = 2000;
        });
        start.then([silence(P2)])
    };
    [
        long_suspicion().then([pass(rounds)]),
        long_suspicion().then([report(P2, Suspect, 0), pass(rounds)]),
    ]
}

/// Returns scripts in which a timeout is too short, or outlives its cause.
fn early_timeouts() -> [Vec<Step>; 4] {
    /// The default `probe_interval`. A suspicion may have a ceiling, so it must last only some seconds.
    const USUAL_INTERVAL: u64 = 1000;

    let [own_suspicion_is_short, reported_suspicion_is_short] = suspicions_are_short(USUAL_INTERVAL, 8);

    let refuted_suspect_dies = Scenario::with_peers(2).then([report(P2, Suspect, 0), report(P2, Alive, 1), pass(40)]);
    let returned_member_is_forgotten = Scenario::configured(2, |config| config.retention = 5).then([
        report(P2, Dead, 0),
        report(P2, Alive, 1),
        stored(P2),
        pass(12),
    ]);

    [
        own_suspicion_is_short,
        reported_suspicion_is_short,
        refuted_suspect_dies,
        returned_member_is_forgotten,
    ]
    .map(Scenario::into_script)
}

/// Returns scripts in which a late `Ping` or `PingReq` arrives from a member that is dead.
fn requests_revive_their_sender() -> [Vec<Step>; 2] {
    let requests = [ping(P2, 1), ping_reqs(vec![ping_req(P2, P1, 1)])];
    requests.map(|request| {
        Scenario::with_peers(2)
            .then([report(P2, Dead, 0), request])
            .into_script()
    })
}

/// Returns a script for each pair of states and each order of their incarnations. The second update
/// comes in a `Gossip` or a `Sync`, behind updates that are ignored or refuted. Old gossip then shows
/// whether a death has kept its force.
fn pairs_of_updates() -> Vec<Vec<Step>> {
    let states = [Alive, Suspect, Dead, Left];

    let mut scripts = Vec::new();
    for old in states {
        for new in states {
            for incarnation in [2, 3, 4] {
                let batch = vec![
                    update(P1, Alive, 0),
                    update(SELF, Suspect, 0),
                    update(P2, new, incarnation),
                ];
                for delivery in [gossip(P1, batch.clone()), sync(batch)] {
                    let steps = [report(P2, old, 3), delivery, members(), report(P2, Alive, incarnation)];
                    scripts.push(Scenario::with_peers(2).then(steps).into_script());
                }
            }
        }
    }
    scripts
}
