//! Safety of `MultiPaxos`. These checks follow the submission's answers, and accept every refusal.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Decision, LONG, Response, Script, Step, ValueId, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::leader::{outages, with_faults};
use crate::judge::vacuity::About;
use crate::judge::{LONG_HISTORY, Mismatch, is_majority, mismatch};

/// Pairs of proposer IDs that truncation to 8 or 32 bits confuses.
const SIMILAR_LEADERS: [[u64; 2]; 2] = [[1, (1 << u8::BITS) + 1], [u64::MAX, u32::MAX as u64]];

/// The number of entries that a message shows at each end of a long log.
const SHOWN_ENTRIES: usize = 8;

/// R12, R9: the log has each chosen value once and in order, and its entries never change, whatever
/// the failures, recoveries and leaders.
pub fn log_entries_never_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prop_oneof![
        4 => shifting_majorities().prop_map(observe_log),
        1 => with_faults().prop_map(observe_log),
        1 => shifting_majorities().prop_map(observe_log_of_equal_values),
    ];
    let has_safe_log = |case: &Case<'_, Script>| {
        let rule = "R12: the log holds each chosen value once and in order, and nothing else.";
        is_safe(case).map_err(|violation| violation.rule(rule))
    };

    let verdict = property
        .tolerating_panics(&edge_calls(), |property| {
            property.cases(300).forall(scripts, has_safe_log)
        })
        .and_then(|| property.every(interrupted_appends(), has_safe_log))
        .and_then(|| property.every(unusual_values(), has_safe_log))
        .and_then(|| property.every_unless_panic(similar_leaders().map(observe_log), has_safe_log))
        .and_then(|| property.every_unless_panic([needless_recoveries()].map(observe_log), has_safe_log))
        .and_then(|| property.burst(&lagging_acceptor(), has_safe_log));
    property.require_progress(verdict, About::Entries.progress())
}

/// R12: without a majority, no value is chosen or added to the log.
pub fn append_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..=6_u16, 0..3_usize).prop_flat_map(|(total, before)| {
        let up = subsequence(Vec::from_iter(0..total), 0..=usize::from(total / 2));
        up.prop_map(move |up| {
            let healthy = vec![(Vec::from_iter(0..total), 1); before];
            observe_log(script_of(total, &[healthy, vec![(up, 1); 2]].concat()))
        })
    });
    let verdict = property.tolerating_panics(&edge_calls(), |property| {
        property
            .cases(96)
            .forall(script, is_safe)
            .and_then(|| property.every(outages().into_iter().map(observe_log), is_safe))
    });
    property.require_progress(verdict, About::Entries.progress())
}

/// R13: a proposer gets no value chosen after another leader's without running phase 1, even if
/// acceptors have restarted.
pub fn takeover_needs_phase_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let restarts = (1..=5_u16, vec((0..3_u64, any::<bool>()), 3..9)).prop_map(|(total, turns)| {
        let mut script = vec![new_log(0, total)];
        for (leader, restarts) in turns {
            let restarted = (0..total).filter(|_| restarts);
            script.extend(restarted.flat_map(|acceptor| [stop(0, acceptor), recover(0, acceptor)]));
            script.push(append(0, leader));
        }
        script
    });
    let scripts = prop_oneof![restarts, shifting_majorities()].prop_map(observe_prepares);
    let verdict = property
        .cases(128)
        .forall(scripts, takeovers_prepare)
        .and_then(|| property.every_unless_panic(similar_leaders().map(observe_prepares), takeovers_prepare))
        .and_then(|| property.every_unless_panic([needless_recoveries()].map(observe_prepares), takeovers_prepare));
    property.require_progress(verdict, About::Entries.progress())
}

/// Returns the calls on which a panic does no harm: an append without any acceptor, and a failure
/// or a recovery that changes nothing.
fn edge_calls() -> [Vec<Step>; 4] {
    let stop_all = vec![stop(0, 0), stop(0, 1), stop(0, 2)];
    let calls = [
        [stop_all.clone(), vec![append(0, 1)]].concat(),
        [vec![append(0, 1)], stop_all, vec![append(0, 1)]].concat(),
        [vec![stop(0, 0); 4], vec![append(0, 1)]].concat(),
        vec![recover(0, 0), append(0, 1)],
    ];
    calls.map(|calls| [vec![new_log(0, 3)], calls].concat())
}

/// Returns histories in which two leaders with similar IDs alternate.
fn similar_leaders() -> [Vec<Step>; 2] {
    SIMILAR_LEADERS.map(|[first, second]| {
        let rounds = [first, second, first, first, second, second].map(|leader| (vec![0, 1, 2], leader));
        script_of(3, &rounds)
    })
}

/// Returns a history in which acceptors that are already up are recovered before each append.
fn needless_recoveries() -> Vec<Step> {
    let mut script = vec![new_log(0, 3)];
    for leader in [1, 2, 1, 1, 0] {
        script.extend((0..3).map(|acceptor| recover(0, acceptor)));
        script.push(append(0, leader));
    }
    script
}

/// Returns a history in which an acceptor misses a burst of entries, and is then needed by a new
/// leader and by the old one.
fn lagging_acceptor() -> Vec<Step> {
    let last = ValueId::from(BURST);

    let mut script = vec![new_log(0, 3), stop(0, 0)];
    script.extend((1..=last).map(|value_id| append_value(0, 1, value_id)));
    script.extend([log(0), recover(0, 0), stop(0, 1)]);
    for (leader, value_id) in [2, 1, 1].into_iter().zip(last + 1..) {
        script.push(append_value(0, leader, value_id));
    }
    script.push(log(0));
    script
}

/// The acceptors that are up during an append, and its leader.
type Round = (Vec<u16>, u64);

/// Returns the appends of `rounds`, with the failures and recoveries between them.
fn script_of(total: u16, rounds: &[Round]) -> Vec<Step> {
    let all = Vec::from_iter(0..total);
    let (mut script, mut before) = (vec![new_log(0, total)], &all);
    for (up, leader) in rounds {
        script.extend(before.iter().filter(|a| !up.contains(a)).map(|a| stop(0, *a)));
        script.extend(up.iter().filter(|a| !before.contains(a)).map(|a| recover(0, *a)));
        script.push(append(0, *leader));
        before = up;
    }
    script
}

/// Generates appends that each reach another set of acceptors: a minority, a bare majority or all.
/// A leader usually stays for several of them.
fn shifting_majorities() -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![2 => Just(3_u16), 1 => 4..=5_u16].prop_flat_map(|total| {
        let (all, half) = (Vec::from_iter(0..total), usize::from(total / 2));
        let up = prop_oneof![
            3 => subsequence(all.clone(), 1..=half),
            5 => subsequence(all.clone(), half + 1),
            1 => Just(all),
        ];
        let change = prop_oneof![3 => Just(0), 2 => 1..3_u64];
        vec((up, change), 4..13).prop_map(move |mut rounds| {
            let mut leader = 0;
            for (_, change) in &mut rounds {
                leader = (leader + *change) % 3;
                *change = leader;
            }
            script_of(total, &rounds)
        })
    })
}

/// Returns the histories of three acceptors in which an append reaches only one of them, and two
/// appends to majorities follow, under the same or other leaders.
fn interrupted_appends() -> Vec<Vec<Step>> {
    let majorities = [vec![0, 1], vec![0, 2], vec![1, 2], vec![0, 1, 2]];
    let mut scripts = Vec::new();
    for leaders in [[1, 1, 1], [1, 1, 2], [1, 2, 0], [1, 2, 1]] {
        for alone in 0..3 {
            for (second, third) in majorities
                .iter()
                .flat_map(|one| majorities.iter().map(move |other| (one, other)))
            {
                let mut rounds = vec![
                    (vec![0, 1, 2], 1),
                    (vec![alone], leaders[0]),
                    (second.clone(), leaders[1]),
                ];
                // A replaced leader needs two appends to take over.
                rounds.extend(vec![(third.clone(), leaders[2]); 2]);
                scripts.push(observe_log(script_of(3, &rounds)));
            }
        }
    }
    scripts
}

/// Returns a history with equal, empty and long values, and one with a long log.
fn unusual_values() -> Vec<Vec<Step>> {
    let values = [(1, 7), (1, 7), (1, 0), (1, LONG), (1, 7), (2, 7), (3, 0), (3, 0)];
    let unusual = values.map(|(leader, value_id)| [append_value(0, leader, value_id), log(0)]);
    let mut long: Vec<Step> = (1..LONG_HISTORY).map(|value_id| append_value(0, 1, value_id)).collect();
    long.extend([log(0), stop(0, 0), append_value(0, 2, LONG_HISTORY), log(0)]);
    [unusual.concat(), long]
        .map(|steps| [vec![new_log(0, 3)], steps].concat())
        .to_vec()
}

/// Replaces each append by the steps that `replace` returns for its leader and a value of its own.
fn number_values(script: Vec<Step>, replace: fn(u64, ValueId) -> Vec<Step>) -> Vec<Step> {
    let (mut numbered, mut value_id) = (Vec::new(), 0);
    for step in script {
        match step {
            Step::append { leader, .. } => {
                value_id += 1;
                numbered.extend(replace(leader, value_id));
            }
            other => numbered.push(other),
        }
    }
    numbered
}

/// Gives each append a value of its own, and reads the log before and after it.
fn observe_log(script: Vec<Step>) -> Vec<Step> {
    number_values(script, |leader, value_id| {
        vec![log(0), append_value(0, leader, value_id), log(0)]
    })
}

/// Like [`observe_log`], but with only two values, one of which is empty.
fn observe_log_of_equal_values(script: Vec<Step>) -> Vec<Step> {
    number_values(script, |leader, value_id| {
        vec![append_value(0, leader, value_id / 2 % 2), log(0)]
    })
}

/// Gives each append a value of its own, and reads the count of phase 1 runs after it.
fn observe_prepares(script: Vec<Step>) -> Vec<Step> {
    number_values(script, |leader, value_id| vec![append_and_count(0, leader, value_id)])
}

/// Formats a log, without the middle of a long one.
fn format_log(entries: &[ValueId]) -> String {
    let length = entries.len();
    if length <= 3 * SHOWN_ENTRIES {
        return format!("{entries:?}");
    }

    let first = &entries[..SHOWN_ENTRIES];
    let last = &entries[length - SHOWN_ENTRIES..];
    format!("{first:?} ... {last:?} ({length} entries)")
}

/// The calls made to a log, and its answers.
#[derive(Default)]
struct History {
    total: u16,
    stopped: BTreeSet<u16>,
    /// The number of times that each value may appear in the log.
    allowed: BTreeMap<ValueId, usize>,
    /// Values that a majority cannot have accepted yet. A recovery or another append may send them
    /// again.
    refused: Vec<ValueId>,
    /// The values whose own append returned them as chosen.
    acknowledged: Vec<ValueId>,
    /// The log as it was last read.
    entries: Vec<ValueId>,
}

impl History {
    fn allow_refused(&mut self) {
        for value_id in self.refused.drain(..) {
            *self.allowed.entry(value_id).or_default() += 1;
        }
    }

    fn check_append(&mut self, value_id: ValueId, decision: Decision) -> Result<(), Mismatch> {
        let total = usize::from(self.total);
        let up = total - self.stopped.len();
        self.refused.push(value_id);
        if !is_majority(up, total) {
            if decision == Decision::Chosen(value_id) {
                let expected = format!("no choice, because {up} of {total} acceptors are up");
                return Err(mismatch(expected, format!("{decision:?}")));
            }
            return Ok(());
        }
        let conflicting = self.refused.pop_if(|_| matches!(decision, Decision::Conflict(_)));
        self.allow_refused();
        self.refused.extend(conflicting);
        match decision {
            Decision::Chosen(chosen) if chosen == value_id => self.acknowledged.push(value_id),
            Decision::Chosen(chosen) if !self.allowed.contains_key(&chosen) => {
                return Err(mismatch("a value that was appended", format!("{decision:?}")));
            }
            _ => {}
        }
        Ok(())
    }

    fn check_log(&mut self, entries: &[ValueId]) -> Result<(), Mismatch> {
        let fail = |expected: String| Err(mismatch(expected, format_log(entries)));
        if !entries.starts_with(&self.entries) {
            return fail(format!(
                "a log that starts with {}, as before",
                format_log(&self.entries)
            ));
        }
        let mut allowed = self.allowed.clone();
        for value_id in entries {
            match allowed.get_mut(value_id) {
                Some(left @ 1..) => *left -= 1,
                Some(_) => return fail(format!("value {value_id} no more often than it was chosen")),
                None => return fail(format!("a log without {value_id}, which no majority has accepted")),
            }
        }
        let mut rest = entries.iter();
        if !self
            .acknowledged
            .iter()
            .all(|value_id| rest.any(|entry| entry == value_id))
        {
            return fail(format!(
                "a log with the chosen values {}, in that order",
                format_log(&self.acknowledged)
            ));
        }
        self.entries = entries.to_vec();
        Ok(())
    }
}

/// The property that the log only grows, and holds what was chosen and nothing else.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut history = History::default();
    for (at, step, response) in case.steps() {
        let mut result = Ok(());
        match (step, response) {
            (Step::new_log { acceptors, .. }, _) => history.total = *acceptors,
            (Step::stop { acceptor, .. }, _) if *acceptor < history.total => {
                history.stopped.insert(*acceptor);
            }
            (Step::recover { acceptor, .. }, _) => {
                history.stopped.remove(acceptor);
                history.allow_refused();
            }
            (Step::append_value { value_id, .. }, Response::append_value(decision)) => {
                result = history.check_append(*value_id, *decision);
            }
            (_, Response::log(entries)) => result = history.check_log(entries),
            _ => {}
        }
        result.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
    }
    Ok(())
}

/// The property that a change of leader comes with a run of phase 1.
///
/// A wrong or missing count alone never violates it: a replaced leader that is refused needs no
/// count, and a first takeover is checked only if the very first election was counted.
fn takeovers_prepare(case: &Case<'_, Script>) -> Result<(), Violation> {
    // For each proposer, whether its last append was chosen.
    let mut was_chosen = BTreeMap::<u64, bool>::new();
    // The leader of the last chosen append, and the count after it.
    let mut last: Option<(u64, u64)> = None;
    let mut is_counting = false;
    for (at, step, response) in case.steps() {
        let (Step::append_and_count { leader, .. }, Response::append_and_count((decision, count))) = (step, response)
        else {
            continue;
        };
        let is_chosen = matches!(decision, Decision::Chosen(_));
        is_counting |= was_chosen.is_empty() && is_chosen && *count > 0;
        let must_count = was_chosen.insert(*leader, is_chosen).unwrap_or(is_counting);
        if is_chosen
            && let Some((rival, before)) = last.replace((*leader, *count))
            && rival != *leader
            && must_count
            && *count == before
        {
            return Err(Violation::new(
                at,
                format!("a refusal or a new run of phase 1, because proposer {rival} has appended an entry"),
                format!("{decision:?}, and the count of phase 1 runs is still {count}"),
            ));
        }
    }
    Ok(())
}
