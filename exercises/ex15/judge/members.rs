//! The members of a `ClusterManager`. Only nodes that have sent heartbeats are judged, and only
//! soon after a heartbeat or after a long silence, where all formulas for phi agree.

use std::collections::BTreeMap;

use ex15_protocol::{Node, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::corners::{FEW, VERY_FEW, first_ids, ordinary_ids};
use crate::judge::readings::{ENOUGH_INTERVALS, KNOWN_RHYTHM};
use crate::judge::{LONG_SILENCE, Property, SILENT_INTERVALS, check_fixed, distinct_ids};

/// A silence that is short even if all members share one detector, as in the course text.
const SHORT_SILENCE_MS: u32 = 100;
/// The default `num_shards`.
const USUAL_SHARDS: u32 = 64;

/// Enough heartbeats for a detector that waits for some samples.
pub const BEATS: u8 = ENOUGH_INTERVALS as u8 + 1;
/// Enough heartbeats in a row for a manager that is slow to learn a rhythm, or to trust again.
const MANY_BEATS: u8 = KNOWN_RHYTHM as u8 + 1;
/// The default `heartbeat_interval`, in milliseconds.
pub const USUAL_INTERVAL_MS: u32 = 1000;
/// The local node, where its ID does not matter.
pub const LOCAL: u64 = 5000;

/// Returns the step that creates the manager `id`, which expects a heartbeat every second.
pub fn usual_manager(id: u64) -> Step {
    manager(id, USUAL_INTERVAL_MS, USUAL_SHARDS)
}

/// The heartbeats of one node.
#[derive(Default)]
struct Sender {
    beats: u32,
    /// The heartbeats since the node last missed one.
    beats_in_a_row: u32,
    silence_ms: u32,
}

impl Sender {
    fn has_known_rhythm(&self) -> bool {
        self.beats >= BEATS.into()
    }
}

/// The heartbeats that a script has delivered.
#[derive(Default)]
struct Heartbeats {
    /// The time between two rounds of `beat_regularly`.
    interval_ms: u32,
    senders: BTreeMap<u64, Sender>,
    /// The longest interval between two heartbeats of any one node.
    longest_interval_ms: u32,
}

impl Heartbeats {
    fn apply(&mut self, step: &Step) {
        match step {
            Step::manager { millis, .. } => self.interval_ms = *millis,
            Step::pass { millis } => self.pass(*millis),
            Step::beat_regularly { ids, times } => {
                for _ in 0..*times {
                    self.pass(self.interval_ms);
                    ids.iter().for_each(|id| self.beat(*id));
                }
            }
            _ => {}
        }
    }

    fn pass(&mut self, time_ms: u32) {
        for sender in self.senders.values_mut() {
            sender.silence_ms += time_ms;
        }
    }

    fn beat(&mut self, id: u64) {
        let sender = self.senders.entry(id).or_default();
        self.longest_interval_ms = self.longest_interval_ms.max(sender.silence_ms);
        if sender.silence_ms >= 2 * self.interval_ms {
            sender.beats_in_a_row = 0;
        }
        sender.beats += 1;
        sender.beats_in_a_row += 1;
        sender.silence_ms = 0;
    }

    fn is_on_time(&self, sender: &Sender) -> bool {
        if sender.has_known_rhythm() {
            sender.silence_ms <= trusted_silence_ms(self.senders.len(), self.interval_ms)
        } else {
            sender.silence_ms <= SHORT_SILENCE_MS
        }
    }

    fn is_silent(&self, sender: &Sender) -> bool {
        sender.has_known_rhythm() && sender.silence_ms / SILENT_INTERVALS >= self.longest_interval_ms
    }
}

/// Returns the longest silence that every manager must trust. A detector that all members share
/// learns the true interval only from a sole sender.
fn trusted_silence_ms(sender_count: usize, interval_ms: u32) -> u32 {
    if sender_count == 1 {
        interval_ms * 3 / 4
    } else {
        SHORT_SILENCE_MS
    }
}

/// Returns whether a script starts by creating a valid manager. Shrinking may change that step.
fn creates_its_manager(case: &Case<'_, Script>) -> bool {
    matches!(case.steps().next(), Some((_, Step::manager { millis: 1.., .. }, _)))
}

/// The rule by which a script's checks are judged.
#[derive(Clone, Copy, PartialEq)]
enum Rule {
    /// The invariant I1. A manager may wait for a rhythm, also after an outage, confirm a suspicion
    /// by a second check, and keep out a member that it has removed.
    Invariant,
    /// The requirement R6, which leaves no such room.
    Requirement,
}

/// The property that a manager trusts the members that are on time, and no silent member.
fn trusts_only_live_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_trust(case, Rule::Invariant)
}

/// The property that each check trusts the members that were just heard, and no silent member.
pub fn trusts_exactly_the_live_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_trust(case, Rule::Requirement)
}

fn check_trust(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    if !creates_its_manager(case) {
        return Ok(());
    }

    let mut heartbeats = Heartbeats::default();
    // The members that the manager has removed, if it need not take them back.
    let mut removed = Vec::new();
    let mut checks_in_a_row = 0;
    let is_strict = rule == Rule::Requirement;
    for (at, step, response) in case.steps() {
        heartbeats.apply(step);
        let Response::check(members) = response else {
            checks_in_a_row = 0;
            continue;
        };
        checks_in_a_row += 1;

        for (&id, sender) in &heartbeats.senders {
            let is_trusted = members.contains(&(Node(id), State::Trusted));
            let violation = |state: State| {
                let expected = format!("n{id} is {state:?} after {} ms of silence", sender.silence_ms);
                let actual = match members.iter().find(|(node, _)| node.0 == id) {
                    Some(member) => format!("{member:?}"),
                    None => format!("n{id} is not among the {} members", members.len()),
                };
                Violation::new(at, expected, actual)
            };

            let is_settled = sender.beats_in_a_row >= MANY_BEATS.into();
            let is_judged = is_strict || (is_settled && !removed.contains(&id));
            if is_judged && heartbeats.is_on_time(sender) {
                ensure!(is_trusted, violation(State::Trusted));
            }
            if heartbeats.is_silent(sender) && (is_strict || (is_settled && checks_in_a_row > 1)) {
                ensure!(!is_trusted, violation(State::Suspected));
            }
            if !is_trusted && !members.contains(&(Node(id), State::Suspected)) {
                removed.push(id);
            }
        }
    }
    Ok(())
}

/// Generates the ID of the local node, and the IDs of one to four other nodes.
fn local_and_others() -> impl Strategy<Value = (u64, Vec<u64>)> {
    distinct_ids(0..40, 2..6)
        .prop_shuffle()
        .prop_map(|ids| (ids[0], ids[1..].to_vec()))
}

/// Generates a period in which some of `nodes` send heartbeats, followed by one or two checks.
fn periods(nodes: Vec<u64>, seconds: u8) -> impl Strategy<Value = Vec<Step>> {
    let pauses_ms = 0..=trusted_silence_ms(nodes.len(), 1000 * u32::from(seconds));
    let senders = subsequence(nodes.clone(), 1..=nodes.len());
    (senders, MANY_BEATS..MANY_BEATS + 20, pauses_ms, 1..=2_usize).prop_map(|(senders, times, pause_ms, checks)| {
        [
            vec![beat_regularly(senders, times), pass(pause_ms)],
            vec![check(); checks],
        ]
        .concat()
    })
}

/// R6: `check_members_at` trusts a member that is on time, and suspects or removes a silent member.
pub fn check_members_suspects_only_silent_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let seconds = prop_oneof![1 => Just(1), 2 => 2..=10_u8];
    let parts = (local_and_others(), seconds).prop_flat_map(|((local, others), seconds)| {
        (
            Just(manager(local, 1000 * u32::from(seconds), USUAL_SHARDS)),
            vec(periods(others, seconds), 2..5),
        )
    });
    let scripts = parts.prop_map(|(creation, periods)| {
        [
            vec![creation],
            periods.concat(),
            vec![pass(100 * LONG_SILENCE), check(), check()],
        ]
        .concat()
    });
    property
        .cases(64)
        .forall(scripts, trusts_only_live_members)
        .and_then(|| member_corners(property, MANY_BEATS, trusts_only_live_members))
}

/// Helper: checks `holds` on managers with boundary IDs, parts of a second, many members, and members
/// that return. A member sends this many `beats` before it is judged.
pub fn member_corners(property: &mut PropertyRunner<Script>, beats: u8, holds: Property) -> Verdict {
    const OUTAGES: usize = 6;
    const QUICK_SILENT_MEMBERS: u16 = 17;
    const MOST_SILENT_MEMBERS: u16 = 33;
    const INTERVALS_MS: [u32; 2] = [500, 5900];

    let mut scripts = Vec::from(INTERVALS_MS.map(|interval_ms| interval_is_cut(interval_ms, beats)));
    for ids in ordinary_ids() {
        scripts.push(silence_and_return(ids[1], vec![ids[0], ids[2]], beats, beats));
    }

    let mut returns_run_out = vec![usual_manager(LOCAL)];
    for _ in 0..OUTAGES {
        returns_run_out.extend([beat_regularly(vec![1], MANY_BEATS), check()]);
        returns_run_out.extend([pass(LONG_SILENCE), check(), check()]);
    }
    returns_run_out.extend([beat_regularly(vec![1], beats), check()]);
    returns_run_out.extend([pass(100 * LONG_SILENCE), check(), check()]);

    let mut long_suspicion_is_final = vec![usual_manager(LOCAL), beat_regularly(vec![1], beats), pass(LONG_SILENCE)];
    long_suspicion_is_final.extend(vec![check(); FEW.into()]);
    long_suspicion_is_final.extend([beat_regularly(vec![1], beats), check()]);
    scripts.extend([returns_run_out, long_suspicion_is_final]);

    let suspicions_are_limited = |count| silence_and_return(LOCAL, first_ids(count), beats, beats);
    let members_are_limited = |count| {
        let latest_is_regular = beat_regularly(vec![u64::from(count)], beats);
        vec![
            usual_manager(LOCAL),
            beat_regularly(first_ids(count), 1),
            latest_is_regular,
            check(),
        ]
    };

    property
        .corners(|property| property.every(scripts, holds))
        .and_then(|| property.burst(QUICK_SILENT_MEMBERS, MOST_SILENT_MEMBERS, suspicions_are_limited, holds))
        .and_then(|| property.burst(VERY_FEW, FEW, members_are_limited, holds))
}

/// Returns a script in which all `senders` fall silent after `beats` heartbeats, and then the first
/// sends `later_beats` more.
pub fn silence_and_return(local: u64, senders: Vec<u64>, beats: u8, later_beats: u8) -> Vec<Step> {
    let first = vec![senders[0]];
    vec![
        usual_manager(local),
        beat_regularly(senders, beats),
        check(),
        pass(LONG_SILENCE),
        check(),
        check(),
        beat_regularly(first, later_beats),
        check(),
    ]
}

/// Returns a script in which the only member has this `heartbeat_interval`, and falls silent after
/// `beats` heartbeats.
pub fn interval_is_cut(interval_ms: u32, beats: u8) -> Vec<Step> {
    vec![
        manager(LOCAL, interval_ms, USUAL_SHARDS),
        beat_regularly(vec![1], beats),
        pass(trusted_silence_ms(1, interval_ms)),
        check(),
        pass(SILENT_INTERVALS * interval_ms),
        check(),
        check(),
    ]
}

/// R8: `trigger_election` does not make the local node leader over a higher live member.
pub fn trigger_election_yields_to_a_higher_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![usual_manager(2), beat_regularly(vec![1, 7], BEATS), trigger_election()];
    check_fixed(property, &[script], |case| match case.steps().next_back() {
        Some((at, _, Response::trigger_election(Some(Node(2))))) => {
            Err(Violation::new(at, "Some(n7) or None", "Some(n2)"))
        }
        _ => Ok(()),
    })
}

/// The property that each `detection_delay` is longer than the one before.
fn delays_grow(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier_ms = 0;
    for (at, _, response) in case.steps() {
        let Response::detection_delay(delay) = response else {
            continue;
        };

        let delay_ms = delay.unwrap_or(u32::MAX);
        let expected = "a later suspicion than with the lower threshold";
        ensure!(
            delay_ms > earlier_ms,
            Violation::new(at, expected, format!("{delay:?}"))
        );
        earlier_ms = delay_ms;
    }
    Ok(())
}

/// R6: `check_members_at` suspects a silent member, and does so later with a higher
/// `phi_threshold`.
pub fn check_members_uses_the_configured_phi_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    check_fixed(property, &[vec![detection_delay(20), detection_delay(90)]], delays_grow)
}

/// The property that a subscriber sees each node that was just heard.
pub fn publishes_live_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !creates_its_manager(case) {
        return Ok(());
    }

    let mut heartbeats = Heartbeats::default();
    for (at, step, response) in case.steps() {
        heartbeats.apply(step);
        let Response::published(ids) = response else { continue };

        for (id, sender) in &heartbeats.senders {
            let is_missing = sender.silence_ms == 0 && !ids.contains(&Node(*id));
            ensure!(
                !is_missing,
                Violation::new(at, format!("a list with n{id}"), format!("{ids:?}"))
            );
        }
    }
    Ok(())
}

/// R7: a subscriber sees each new member, even if nobody had subscribed when the member came.
pub fn subscribers_see_each_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = local_and_others().prop_map(|(local, others)| {
        let mut script = vec![usual_manager(local)];
        for count in 1..=others.len() {
            script.extend([beat_regularly(others[..count].to_vec(), BEATS), check(), published()]);
        }
        script
    });
    property.cases(16).forall(scripts, publishes_live_members)
}
