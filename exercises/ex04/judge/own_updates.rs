//! The checks of the updates that a member gossips about itself.

use std::collections::{BTreeMap, BTreeSet};

use ex04_protocol::State::{Alive, Suspect};
use ex04_protocol::{Action, Response, SELF, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::corners::{FEW, ordinary_ids};
use crate::judge::messages::{actions, alive, announced_incarnation, publish, report, update};
use crate::judge::{P1, P2};

/// The "few ticks" within which a member must gossip its update.
const GRACE_ROUNDS: u16 = 3;

/// R5: after a suspicion of itself, a member gossips `Alive` with a higher incarnation.
pub fn refutation_raises_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    check_announcements(property, event()).and_then(|| refutation_corners(property))
}

/// Helper: checks a refutation under another ID, and many refutations in a row.
pub fn refutation_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let accusation = |incarnation| report(SELF, Suspect, incarnation);
    let own_id_is_missed = |id| {
        let mut script = vec![rename(vec![id])];
        script.extend(opening());
        script.extend([accusation(0), pass(GRACE_ROUNDS)]);
        script
    };
    let scripts = ordinary_ids().into_iter().map(own_id_is_missed);

    // A peer can suspect an incarnation only after the member has had the time to gossip it.
    let refutations_run_out = |count: u16| {
        let mut script = opening();
        for incarnation in 0..u64::from(count) {
            script.extend([accusation(incarnation), pass(GRACE_ROUNDS)]);
        }
        script
    };
    let is_complete = |steps: &[&Step]| are_accusations_possible(steps) && steps.last() == Some(&&pass(GRACE_ROUNDS));
    let refutes_each = assuming(is_complete, announces_each_change);

    property
        .corners(|property| property.every(shrink::never(scripts), announces_each_change))
        .and_then(|| property.sizes(FEW, refutations_run_out, refutes_each))
}

/// R5: after a suspicion of itself or `update_metadata`, a member gossips `Alive` with a higher
/// incarnation than ever before.
pub fn update_metadata_raises_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let metadata_change = (select(vec!["a", "b"]), 0..9_u8).prop_map(|(key, value)| publish(key, &value.to_string()));
    check_announcements(property, prop_oneof![2 => event(), 1 => metadata_change])
}

fn check_announcements(property: &mut PropertyRunner<Script>, event: impl Strategy<Value = Step>) -> Verdict {
    let scripts = vec(event, 1..8).prop_map(|events| [opening(), with_possible_accusations(events)].concat());
    let ending = [pass(GRACE_ROUNDS)];

    property.cases(96).forall(
        with_suffix(scripts, &ending),
        assuming(are_accusations_possible, announces_each_change),
    )
}

/// Lowers each accusation in `steps` to an incarnation that the member has reached by then. Only the
/// member raises its incarnation, so no peer knows a higher one.
fn with_possible_accusations(mut steps: Vec<Step>) -> Vec<Step> {
    let mut reached = 0;
    let mut published = BTreeSet::new();
    for step in &mut steps {
        let mut must_announce = false;
        match step {
            Step::gossip { updates, .. } | Step::sync { updates } => {
                for accusation in updates.iter_mut().filter(|update| update.state == Suspect) {
                    accusation.incarnation = accusation.incarnation.min(reached);
                    must_announce |= accusation.incarnation == reached;
                }
            }
            Step::update_metadata { key, value } => must_announce = published.insert((key.clone(), value.clone())),
            _ => {}
        }
        reached += u64::from(must_announce);
    }
    steps
}

/// Returns whether shrinking has kept the steps that lead to the incarnation of each accusation.
fn are_accusations_possible(steps: &[&Step]) -> bool {
    let script = Vec::from_iter(steps.iter().copied().cloned());
    with_possible_accusations(script.clone()) == script
}

/// Returns the first step of each script, which gives the member peers to gossip to.
pub fn meet_peers() -> Step {
    sync(alive([P1, P2]))
}

/// Returns the steps that give the member peers, and show the incarnation at which it starts.
fn opening() -> Vec<Step> {
    vec![meet_peers(), sync_request(P1)]
}

/// Generates accusations, an echo of the member's first record, or a round.
fn event() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => accusing_message(),
        1 => Just(report(SELF, Alive, 0)),
        1 => Just(pass(1)),
    ]
}

/// Generates a `Sync` or `Gossip` whose updates are mostly accusations of the local member.
fn accusing_message() -> impl Strategy<Value = Step> {
    let accusation = (0..4_u64).prop_map(|number| update(SELF, Suspect, number));

    // An update that loses, or that has been refuted, must not end the handling of its message.
    let losing_update = Just(update(P1, Alive, 0));
    let updates = vec(prop_oneof![3 => accusation, 1 => losing_update], 1..4);

    (updates, any::<bool>()).prop_map(|(updates, is_sync)| if is_sync { sync(updates) } else { gossip(P1, updates) })
}

/// The announcements that a member has made about itself, and that it still owes.
#[derive(Default)]
struct Announcements {
    /// The incarnation at which the member started, or the highest that it has gossiped as `Alive`.
    sent: u64,
    /// The lowest incarnation that overrides all accusations and all older metadata.
    needed: u64,
    /// The member's current metadata.
    metadata: BTreeMap<String, String>,
}

/// Checks that, by the last step, the member has announced a high enough incarnation.
pub fn announces_each_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Without peers, which shrinking may remove, there is nobody to tell.
    let mut calls = case.steps().filter(|(_, step, _)| !matches!(step, Step::rename { .. }));
    let has_peers = calls.next().is_some_and(|(_, step, _)| *step == meet_peers());
    if !has_peers {
        return Ok(());
    }

    let mut announcements = Announcements::default();
    for (_, step, response) in case.steps() {
        if matches!(step, Step::sync_request { .. }) {
            announcements.sent = announcements.sent.max(synced_incarnation(response).unwrap_or(0));
        }
        announcements.raise_needed_incarnation(step);
        announcements.sent = announcements.sent.max(announced_incarnation(response).unwrap_or(0));
    }

    let last_step = case.steps().count() - 1;
    announcements.check_incarnation(last_step)
}

/// Returns the member's own incarnation in the `Sync`s of `response`, if they list the member.
fn synced_incarnation(response: &Response) -> Option<u64> {
    for action in actions(response) {
        if let Action::Sync { members, .. } = action
            && let Some(own) = members.iter().find(|member| member.peer == SELF)
        {
            return Some(own.incarnation);
        }
    }
    None
}

impl Announcements {
    /// Raises the needed incarnation if `step` accuses the member or changes its metadata.
    fn raise_needed_incarnation(&mut self, step: &Step) {
        match step {
            Step::gossip { updates, .. } | Step::sync { updates } => {
                for update in updates {
                    let is_accusation = update.peer == SELF && update.state != Alive;
                    if is_accusation {
                        self.needed = self.needed.max(update.incarnation + 1);
                    }
                }
            }
            Step::update_metadata { key, value } => {
                let old_value = self.metadata.insert(key.clone(), value.clone());
                if old_value.as_ref() != Some(value) {
                    self.needed = self.needed.max(self.sent.saturating_add(1));
                }
            }
            _ => {}
        }
    }

    /// Checks that the needed incarnation has been gossiped by the step `at`.
    fn check_incarnation(&self, at: usize) -> Result<(), Violation> {
        if self.sent >= self.needed {
            return Ok(());
        }

        let expected = format!(
            "a Gossip to a peer with p0 Alive (incarnation: {} or more)",
            self.needed
        );
        let actual = format!("no such Gossip has an incarnation above {}", self.sent);
        Err(Violation::new(at, expected, actual))
    }
}
