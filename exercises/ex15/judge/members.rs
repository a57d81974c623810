//! The members of a `ClusterManager`. Only nodes that have sent heartbeats are judged, and only
//! soon after a heartbeat or after a long silence, where all formulas for phi agree.

use std::collections::BTreeMap;

use ex15_protocol::{Node, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::manager_corners::member_corners;
use crate::judge::{LONG_SILENCE, SILENT_INTERVALS, check_fixed, distinct_ids};

/// A silence that is short even if all members share one detector, as in the course text.
const SHORT_SILENCE_MS: u32 = 100;
/// The default `num_shards`.
pub const USUAL_SHARDS: u32 = 64;

/// Enough heartbeats for a detector that waits for some samples.
pub const BEATS: u8 = 14;

/// Returns the step that creates the manager `id`, which expects a heartbeat every second.
pub fn usual_manager(id: u64) -> Step {
    manager(id, 1000, USUAL_SHARDS)
}

/// The heartbeats of one node.
#[derive(Default)]
struct Sender {
    beats: u32,
    silence_ms: u32,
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
        sender.beats += 1;
        sender.silence_ms = 0;
    }

    fn is_on_time(&self, sender: &Sender) -> bool {
        let has_known_rhythm = sender.beats >= BEATS.into();
        if has_known_rhythm {
            sender.silence_ms <= trusted_silence_ms(self.senders.len(), self.interval_ms)
        } else {
            sender.silence_ms <= SHORT_SILENCE_MS
        }
    }

    fn is_silent(&self, sender: &Sender) -> bool {
        sender.beats >= BEATS.into() && sender.silence_ms / SILENT_INTERVALS >= self.longest_interval_ms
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

/// The property that a check trusts the members that are on time, and no silent member.
pub fn trusts_only_live_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_trust(case, true)
}

/// Like [`trusts_only_live_members`], and a heartbeat must bring back a member that was removed.
pub fn trusts_exactly_the_live_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_trust(case, false)
}

fn check_trust(case: &Case<'_, Script>, may_stay_removed: bool) -> Result<(), Violation> {
    if !creates_its_manager(case) {
        return Ok(());
    }

    let mut heartbeats = Heartbeats::default();
    // The members that the manager has removed, if it need not take them back.
    let mut removed = Vec::new();
    for (at, step, response) in case.steps() {
        heartbeats.apply(step);
        let Response::check(members) = response else { continue };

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

            if heartbeats.is_on_time(sender) && !removed.contains(&id) {
                ensure!(is_trusted, violation(State::Trusted));
            }
            if heartbeats.is_silent(sender) {
                ensure!(!is_trusted, violation(State::Suspected));
            }
            if may_stay_removed && !is_trusted && !members.contains(&(Node(id), State::Suspected)) {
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
    (senders, BEATS..120, pauses_ms, 1..=2_usize).prop_map(|(senders, times, pause_ms, checks)| {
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
            vec![pass(100 * LONG_SILENCE), check()],
        ]
        .concat()
    });
    property
        .cases(64)
        .forall(scripts, trusts_only_live_members)
        .and_then(|| member_corners(property, trusts_only_live_members))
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
