//! Checks of a single Paxos instance whose acceptors may stop.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Decision, LONG, Response, Script, Slot, Step, ValueId, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::vacuity::About;
use crate::judge::{PAST_64, PAST_U8, is_majority, slot};

/// R11: if a majority of acceptors is up, the first proposed value is chosen.
pub fn propose_succeeds_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 0..4_u64, 1..=7_u16, any::<ValueId>()).prop_flat_map(|(i, proposer, acceptors, value_id)| {
        stopped(i, acceptors, 0, (acceptors - 1) / 2).prop_map(move |stopped| {
            [
                vec![instance(i, proposer, acceptors)],
                stopped,
                vec![decide(i, value_id)],
            ]
            .concat()
        })
    });
    property
        .cases(128)
        .forall(prop_oneof![script, rival_values()], decides)
        .and_then(|| {
            let unusual = [(0, 0, 1), (1, 1, 0), (u64::MAX, 9, LONG)].map(|(id, learners, value_id)| {
                vec![instance_with(0, id, 3, learners), decide(0, value_id), decide(0, 2)]
            });
            property.every(
                [(PAST_64, PAST_64 / 2 - 1), (PAST_U8 + 1, PAST_U8 / 2)]
                    .map(after_failures)
                    .into_iter()
                    .chain(unusual),
                decides,
            )
        })
}

/// R11: once a value is chosen, later proposals never return another one.
pub fn chosen_value_never_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [1, 0, LONG].map(|first| {
        let rivals = (0..5).flat_map(|acceptor| [decide(0, 10), fail(0, acceptor), decide(0, 2)]);
        [instance(0, 0, 5), decide(0, first)]
            .into_iter()
            .chain(rivals)
            .collect()
    });

    let verdict = property
        .cases(96)
        .forall(rival_values(), is_safe)
        .and_then(|| property.tolerating_panics(&edge_calls(), |property| property.every(scripts.to_vec(), is_safe)))
        .and_then(|| property.every_unless_panic(small_instances(), is_safe));
    property.require_progress(verdict, About::Decisions.progress())
}

/// Returns the calls on which a panic does no harm: a proposal without any acceptor, and the failure
/// of an acceptor that has already stopped.
fn edge_calls() -> [Vec<Step>; 3] {
    let fail_all = vec![fail(0, 0), fail(0, 1), fail(0, 2)];
    let calls = [
        fail_all.clone(),
        [vec![decide(0, 1)], fail_all].concat(),
        vec![fail(0, 0); 4],
    ];
    calls.map(|calls| [vec![instance(0, 0, 3)], calls, vec![decide(0, 2)]].concat())
}

/// Returns two proposals to each small instance, with or without learners, whose first acceptors
/// have stopped.
fn small_instances() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for acceptors in 1..=4 {
        for learners in [0, 1, 5] {
            for failed in 0..=acceptors {
                let mut script = vec![instance_with(0, 1, acceptors, learners)];
                script.extend((0..failed).map(|acceptor| fail(0, acceptor)));
                script.extend([decide(0, 1), decide(0, 2)]);
                scripts.push(script);
            }
        }
    }
    scripts
}

/// Generates proposals of several values, between which a minority of acceptors stops.
fn rival_values() -> impl Strategy<Value = Vec<Step>> {
    (slot(), 3..=5_u16).prop_flat_map(|(i, acceptors)| {
        let stopped = stopped(i, acceptors, 0, (acceptors - 1) / 2);
        (stopped, vec(1..9_u64, 2..5)).prop_map(move |(stopped, values)| {
            let mut stopping = stopped.into_iter();
            let proposals = values
                .into_iter()
                .flat_map(|value_id| [Some(decide(i, value_id)), stopping.next()]);
            let proposals: Vec<Step> = proposals.flatten().collect();
            [vec![instance(i, 0, acceptors)], proposals].concat()
        })
    })
}

/// R11: nothing is chosen unless more than half of the acceptors are up.
pub fn propose_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=7_u16, 1..=2_usize).prop_flat_map(|(i, acceptors, times)| {
        stopped(i, acceptors, acceptors.div_ceil(2), acceptors).prop_map(move |stopped| {
            let proposals = vec![decide(i, 1), decide(i, 2)];
            [
                vec![instance(i, 0, acceptors)],
                vec![stopped; times].concat(),
                proposals,
            ]
            .concat()
        })
    });
    let verdict = property.tolerating_panics(&edge_calls(), |property| property.cases(96).forall(script, is_safe));
    property
        .require_progress(verdict, About::Decisions.progress())
        .and_then(|| {
            property.every(
                [(2, 1), (4, 2), (PAST_64, PAST_64 / 2), (PAST_U8 + 1, PAST_U8 / 2 + 1)]
                    .map(after_failures)
                    .to_vec(),
                is_safe,
            )
        })
}

/// R11: stopping a stopped or unknown acceptor changes nothing.
pub fn failing_a_stopped_acceptor_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=5_u16).prop_flat_map(|(i, acceptors)| {
        let unknown_failures = vec(
            (acceptors..acceptors + 3).prop_map(move |acceptor_id| fail(i, acceptor_id)),
            0..4,
        );
        let again = (stopped(i, acceptors, 0, acceptors), 1..4_usize);
        let again = again.prop_map(|(stopped, times)| vec![stopped; times].concat());
        (unknown_failures, again).prop_map(move |(unknown_failures, again)| {
            let proposals = vec![decide(i, 3)];
            [vec![instance(i, 0, acceptors)], unknown_failures, again, proposals].concat()
        })
    });
    property.cases(96).forall(script, decides).and_then(|| {
        property.every(
            [1, 64, 256, u16::MAX]
                .map(|unknown| vec![instance(0, 0, 1), fail(0, unknown), decide(0, 1)])
                .to_vec(),
            decides,
        )
    })
}

/// Generates failures of `least` to `most` acceptors.
fn stopped(i: Slot, acceptors: u16, least: u16, most: u16) -> impl Strategy<Value = Vec<Step>> {
    let all: Vec<u16> = (0..acceptors).collect();
    let some = subsequence(all, usize::from(least)..=usize::from(most)).prop_shuffle();
    some.prop_map(move |some| some.into_iter().map(|acceptor| fail(i, acceptor)).collect())
}

/// The model of an instance.
struct Model {
    acceptors: u16,
    stopped: BTreeSet<u16>,
    chosen: Option<ValueId>,
    proposed: BTreeSet<ValueId>,
}

impl Model {
    fn new(acceptors: u16) -> Self {
        Self {
            acceptors,
            stopped: BTreeSet::new(),
            chosen: None,
            proposed: BTreeSet::new(),
        }
    }

    fn has_majority(&self) -> bool {
        let total = usize::from(self.acceptors);
        is_majority(total - self.stopped.len(), total)
    }

    /// Returns whether an answer preserves agreement and validity. Every refusal does.
    fn is_safe(&self, decision: Decision) -> bool {
        match (decision, self.chosen) {
            (Decision::Chosen(value_id), Some(first)) => value_id == first,
            (Decision::Chosen(value_id), None) => self.has_majority() && self.proposed.contains(&value_id),
            _ => true,
        }
    }

    /// Returns whether an answer is one that the statement allows.
    fn is_exact(&self, value_id: ValueId, decision: Decision) -> bool {
        match decision {
            Decision::Chosen(chosen) => self.is_safe(decision) && chosen == self.chosen.unwrap_or(value_id),
            Decision::NoQuorum => !self.has_majority(),
            Decision::Conflict(_) => false,
        }
    }
}

/// The property that every answer is one that the statement allows.
fn decides(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_decisions(case, Model::is_exact)
}

/// The property that only a majority chooses, and only one proposed value.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_decisions(case, |model, _, decision| model.is_safe(decision))
}

fn check_decisions(case: &Case<'_, Script>, permits: fn(&Model, ValueId, Decision) -> bool) -> Result<(), Violation> {
    let mut instances = BTreeMap::<Slot, Model>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            // Only shrinking produces this invalid input.
            (Step::instance { acceptors: 0, .. }, _) => return Ok(()),
            (Step::instance { i, acceptors, .. } | Step::instance_with { i, acceptors, .. }, _) => {
                instances.insert(*i, Model::new(*acceptors));
            }
            (Step::fail { i, acceptor }, _) => {
                if let Some(known) = instances.get_mut(i)
                    && *acceptor < known.acceptors
                {
                    known.stopped.insert(*acceptor);
                }
            }
            (Step::decide { i, value_id }, Response::decide(decision)) => {
                let Some(known) = instances.get_mut(i) else { continue };
                known.proposed.insert(*value_id);
                if !permits(known, *value_id, *decision) {
                    return Err(match (known.has_majority(), known.chosen) {
                        (true, first) => {
                            Violation::wrong_value(at, Decision::Chosen(first.unwrap_or(*value_id)), decision)
                        }
                        (false, None) => Violation::wrong_value(at, Decision::NoQuorum, decision),
                        (false, Some(first)) => {
                            Violation::new(at, format!("NoQuorum or Chosen({first})"), format!("{decision:?}"))
                        }
                    });
                }
                if let Decision::Chosen(chosen) = decision {
                    known.chosen = Some(*chosen);
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns proposals to an instance whose last `failed` acceptors have stopped.
fn after_failures((acceptors, failed): (u16, u16)) -> Vec<Step> {
    let failures = (acceptors - failed..acceptors).map(|acceptor| fail(0, acceptor));
    [instance(0, 1, acceptors)]
        .into_iter()
        .chain(failures)
        .chain([decide(0, 1), decide(0, 2)])
        .collect()
}
