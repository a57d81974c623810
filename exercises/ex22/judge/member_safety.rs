//! The critical checks of the single node's member table.

use crate::judge::member_model::{GRACE_ROUNDS, GRACE_TIMEOUTS, check_table};
use crate::judge::updates::{alive, any_update, mixed_members, update};
use crate::judge::{MODES, NEXT_PORT, PAST_U32_MS, PORT};
use ex22_protocol::{DEFAULT_FANOUT, MemberCall, Mode, Node, SELF, Script, State, Step, Update, steps::*};
use judge::{BURST, Case, Epilogue, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

const DETECTION_RULE: &str = "R9: `detect_failures` worsens the state of silent members, and changes nothing else.";

/// The timeout with which a history ends, in milliseconds.
const TIMEOUT_MS: u64 = 1500;
/// A heartbeat that the node does not reach by running rounds.
const HIGH_HEARTBEAT: u64 = 900;

/// After each history, all heartbeats stop, but gossip goes on until every member must be `Dead`.
const HEARTBEATS_STOP: Epilogue<Step> = Epilogue {
    pass_time: repeat_old_gossip,
    is_query: |step| matches!(step, Step::members {}),
};

/// Returns [`GRACE_TIMEOUTS`] of time, in which the node keeps receiving the updates of `history`
/// again, runs rounds and detects failures.
fn repeat_old_gossip(history: &[Step]) -> Vec<Step> {
    /// Less than the timeout, so that a node that takes old gossip for a sign of life never
    /// suspects.
    const PERIOD_MS: u64 = TIMEOUT_MS - 100;

    let mut old_updates = Vec::new();
    for step in history {
        if let Step::receive { updates } | Step::push { updates } | Step::push_pull { updates } = step {
            old_updates.extend_from_slice(updates);
        }
    }

    let mut steps = Vec::new();
    for period in 0..(GRACE_TIMEOUTS * TIMEOUT_MS).div_ceil(PERIOD_MS) {
        if period % 2 == 0 {
            steps.extend([receive(old_updates.clone()), round()]);
        } else {
            steps.extend([push_pull(old_updates.clone()), addressed_round()]);
        }
        steps.extend([advance(PERIOD_MS), detect(TIMEOUT_MS)]);
    }
    steps
}

/// Generates a `Push` or a `PushPull` of one to three of these updates.
fn messages(update: impl Strategy<Value = Update>) -> impl Strategy<Value = Step> {
    let deliveries: Vec<fn(Vec<Update>) -> Step> = vec![receive, push, push_pull, push_pull];
    (select(deliveries), vec(update, 1..4)).prop_map(|(deliver, updates)| deliver(updates))
}

/// Generates an update about one of three members. The few heartbeats make ties frequent.
fn updates_about_others() -> impl Strategy<Value = Update> {
    any_update(1..4, 0..5_u64)
}

/// Generates an update about the node itself, with a heartbeat near its own or far above.
fn updates_about_self() -> impl Strategy<Value = Update> {
    let heartbeats = select(vec![
        0,
        1,
        2,
        3,
        HIGH_HEARTBEAT,
        70_000,
        1 << 40,
        (1 << 53) + 1,
        1 << 63,
    ]);
    any_update(SELF..SELF + 1, heartbeats)
}

/// Returns the steps that create and announce the node.
fn start(mode: Mode) -> Vec<Step> {
    vec![node(mode, DEFAULT_FANOUT), announce(PORT)]
}

/// Checks histories of these steps on an announced node in any mode, each followed by `suffix`. A
/// violation names `rule`.
fn check_histories(
    property: &mut PropertyRunner<Script>,
    step: impl Strategy<Value = Step>,
    suffix: &[Step],
    rule: &str,
) -> Verdict {
    let check = |case: &Case<'_, Script>| check_table(case).map_err(|violation| violation.rule(rule));
    let histories = (select(&MODES), vec(step, 2..16)).prop_map(|(mode, steps)| [start(mode), steps].concat());

    // The empty history comes first, so that a missing method is reported whatever the seed.
    let empty_history = [start(Mode::PushPull), suffix.to_vec()].concat();
    property
        .every(shrink::never([empty_history]), check)
        .and_then(|| property.forall(with_suffix(histories, suffix), check))
}

/// Returns enough rounds for any refutation, and the steps that read the whole table.
fn final_reads() -> Vec<Step> {
    let mut steps = vec![round(); GRACE_ROUNDS];
    steps.extend([own(), members()]);
    steps
}

/// R3: whatever else a node does, its entry for a member is the update with the highest heartbeat,
/// and among those the worst state.
pub fn member_entries_never_revert_to_older_updates(property: &mut PropertyRunner<Script>) -> Verdict {
    const MINUTE_MS: u64 = 60_000;

    let step = prop_oneof![
        7 => messages(prop_oneof![8 => updates_about_others(), 1 => updates_about_self()]),
        2 => Just(members()),
        2 => select(vec![round(), pull(), announce(NEXT_PORT), advance(MINUTE_MS), set_fanout(1)]),
    ];
    let rule = "R3: the winning update is kept, and no member is forgotten.";
    check_histories(property.cases(64), step, &[round(), members()], rule)
}

/// R4, R2: a node stays `Alive` at the address that it announced last, and within a few rounds its
/// heartbeat exceeds any that it had or that others attribute to it.
pub fn node_refutes_updates_about_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => messages(prop_oneof![3 => updates_about_self(), 1 => updates_about_others()]),
        3 => Just(round()),
        2 => Just(own()),
        1 => (NEXT_PORT..NEXT_PORT + 3).prop_map(announce),
    ];
    let rule = "R4: a node keeps its own state and address, and its heartbeat exceeds all earlier ones.";
    check_histories(property.cases(64), step, &final_reads(), rule)
}

/// Generates a step of a history in which time passes and failures are detected.
fn step_with_time() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => messages(prop_oneof![8 => updates_about_others(), 1 => updates_about_self()]),
        6 => select(vec![100, 500, 700, 1200, 2400, 100_000]).prop_map(advance),
        6 => select(vec![300, 900, TIMEOUT_MS]).prop_map(detect),
        4 => Just(members()),
        3 => select(vec![addressed_round(), addressed_round(), round(), pull(), announce(NEXT_PORT)]),
    ]
}

/// R9, R17: `detect_failures` never suspects a member early, revives or removes one, or suspects
/// the node itself; and a member whose heartbeat has stopped ends up `Dead`.
pub fn detect_failures_marks_only_timed_out_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let suffix = [detect(TIMEOUT_MS), members(), own()];
    let forgets_the_dead_after_a_while = long_death(3, 120);
    let forgets_the_dead_of_a_large_table = long_death(BURST, 1);

    check_histories(property.cases(80), step_with_time(), &suffix, DETECTION_RULE)
        .and_then(|| property.every(shrink::by_steps([addressed_round_does_not_refute()]), check_table))
        .and_then(|| {
            property.cases(16).epilogue(HEARTBEATS_STOP);
            check_histories(property, step_with_time(), &suffix, DETECTION_RULE)
        })
        .and_then(|| property.every(shrink::never([revived_member_never_dies_again()]), check_detection))
        .and_then(|| property.every_unless_panic(long_times_are_truncated(), check_detection))
        .and_then(|| property.every_unless_panic([forgets_the_dead_after_a_while], check_detection))
        .and_then(|| property.burst(&forgets_the_dead_of_a_large_table, check_detection))
        .and_then(|| property.races(races_of_the_extensions(), check_table))
}

fn check_detection(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_table(case).map_err(|violation| violation.rule(DETECTION_RULE))
}

/// Returns a script in which the node must exceed a high heartbeat by `gossip_to_peers` alone.
fn addressed_round_does_not_refute() -> Vec<Step> {
    let mut script = vec![announce(PORT), receive(vec![alive(SELF, HIGH_HEARTBEAT)])];
    script.extend(vec![addressed_round(); GRACE_ROUNDS]);
    script.push(own());
    script
}

/// Returns a script in which the heartbeat of n1 stops twice, while others keep repeating it.
fn revived_member_never_dies_again() -> Vec<Step> {
    const SECOND_MS: u64 = 1000;

    let mut script = Vec::new();
    for heartbeat in [1, 2] {
        for _ in 0..(GRACE_TIMEOUTS * TIMEOUT_MS).div_ceil(SECOND_MS) {
            script.extend([
                receive(vec![alive(1, heartbeat)]),
                advance(SECOND_MS),
                detect(TIMEOUT_MS),
            ]);
        }
        script.push(members());
    }
    script
}

/// Returns a script in which `count` members die, and stay dead for `weeks` with a round in each.
/// This outlasts any grace period after which a node might forget them.
fn long_death(count: Node, weeks: usize) -> Vec<Step> {
    const WEEK_MS: u64 = 7 * 24 * 3_600_000;

    let mut script = vec![
        announce(PORT),
        receive(mixed_members(count)),
        advance(5000),
        detect(1000),
    ];
    for _ in 0..weeks {
        script.extend([advance(WEEK_MS), round(), detect(1000)]);
    }
    script.push(members());
    script
}

/// Returns silences that end just before long timeouts, on a node that is new or has run for long.
fn long_times_are_truncated() -> Vec<Vec<Step>> {
    const PAST_U16_MS: u64 = 70_000;

    let script = |uptime: u64, timeout: u64| {
        let start = [announce(PORT), advance(uptime), receive(vec![alive(1, 1)])];
        let almost_a_timeout = [advance(timeout - 10), detect(timeout), members()];
        [start, almost_a_timeout.clone(), almost_a_timeout].concat()
    };
    vec![
        script(0, PAST_U16_MS),
        script(0, PAST_U32_MS + 5),
        script(PAST_U32_MS + 5, 1000),
    ]
}

/// Returns a script in which two calls race on a node that has known n1 for `silence_ms`.
fn race_script(silence_ms: u64, first: MemberCall, second: MemberCall) -> Vec<Step> {
    let mut script = start(Mode::PushPull);
    script.extend([receive(vec![alive(1, 1)]), advance(silence_ms)]);
    script.push(race_members(first, second, Schedule::default()));
    script.extend(final_reads());
    script
}

/// Returns races of `detect_failures` and of `gossip_to_peers` with calls that write the table.
fn races_of_the_extensions() -> Vec<Vec<Step>> {
    use MemberCall::{AddressedRound, Detect, Push};
    const RACE_TIMEOUT_MS: u64 = 100;
    const SUSPECT_AFTER_MS: u64 = 150;
    const DEAD_AFTER_MS: u64 = 500;

    let revival = Push(vec![alive(1, 2), alive(2, 1), alive(SELF, HIGH_HEARTBEAT)]);
    let death = Push(vec![update(1, 1, State::Dead)]);
    vec![
        race_script(DEAD_AFTER_MS, Detect(RACE_TIMEOUT_MS), revival.clone()),
        race_script(SUSPECT_AFTER_MS, Detect(RACE_TIMEOUT_MS), death),
        race_script(0, AddressedRound, revival),
    ]
}

/// R14: calls that overlap on one node lose no update, address or refutation.
pub fn concurrent_membership_calls_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    use MemberCall::{Announce, Pull, Push, PushPull, Round};

    let newer = vec![alive(1, 5), alive(2, 5), alive(SELF, HIGH_HEARTBEAT)];
    let older = vec![alive(1, 3), alive(2, 3), alive(3, 1), alive(SELF, HIGH_HEARTBEAT / 2)];
    let pairs = [
        (Push(newer.clone()), Push(older.clone())),
        (Push(newer.clone()), PushPull(older)),
        (Push(newer.clone()), Pull),
        (Push(newer.clone()), Round),
        (Push(newer), Announce(NEXT_PORT)),
        (Round, Announce(NEXT_PORT)),
    ];

    let scripts = pairs.map(|(first, second)| race_script(0, first, second));
    property.races(scripts.into(), check_table)
}
