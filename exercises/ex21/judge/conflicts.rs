//! Conflicts on their own: what stays of two values.

use std::collections::{BTreeMap, BTreeSet};

use ex21_protocol::{Response, Rival, Rule, Script, Settled, Step, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::Case;

/// Writes of so many leaders.
fn rivals(leaders: std::ops::Range<usize>) -> impl Strategy<Value = Vec<Rival>> {
    vec((1..4_i64, 1..4_u64), leaders).prop_map(|numbers| {
        let rivals = (0..).zip(numbers);
        let rivals = rivals.map(|(leader, (time, version))| Rival { leader, time, version });
        rivals.collect()
    })
}

/// The same writes in three orders; two, if there are only two.
fn in_any_order(rule: Rule, rivals: Vec<Rival>) -> Vec<Step> {
    let reversed: Vec<Rival> = rivals.iter().rev().copied().collect();
    let mut turned = rivals.clone();
    turned.rotate_left(1);
    vec![resolve(rule, rivals), resolve(rule, reversed), resolve(rule, turned)]
}

/// R12: of two writes with different times the later one stays as it is.
pub fn the_last_write_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (rivals(2..4), Just(vec![10, 20, 30]).prop_shuffle()).prop_map(|(mut rivals, times)| {
        for (rival, time) in rivals.iter_mut().zip(times) {
            rival.time = time;
        }
        vec![resolve(Rule::LastWrite, rivals)]
    });
    property.cases(48).forall(script, one_of_the_latest)
}

/// R12: where times are equal one of the writes stays, always the same one, whichever comes first.
pub fn a_tie_ends_the_same_everywhere(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (rivals(2..4), 1..4_i64).prop_map(|(mut rivals, time)| {
        rivals.iter_mut().for_each(|rival| rival.time = time);
        in_any_order(Rule::LastWrite, rivals)
    });
    property.cases(96).forall(script, |case| {
        one_of_the_latest(case).and_then(|()| settled_alike(case))
    })
}

/// R13: a merge says what the function makes of both values, at the later of the two times, in a version larger than both; and it
/// is the same whichever comes first.
pub fn merging_depends_on_the_values_alone(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = rivals(2..3).prop_map(|rivals| in_any_order(Rule::Union, rivals));
    property.cases(64).forall(script, |case| {
        for (at, rivals, settled) in settled(case) {
            let [one, other] = rivals else { continue };
            let both = format!("v{}+v{}", one.leader.min(other.leader), one.leader.max(other.leader));
            let text = if settled.value != both {
                format!("the function makes `{both}` of them")
            } else if settled.time != one.time.max(other.time) {
                "its time must be the later of the two: the clock of who merges says nothing".to_owned()
            } else if settled.version <= one.version.max(other.version) {
                "its version must be larger than both".to_owned()
            } else {
                continue;
            };
            return Err(Violation::at(at, text));
        }
        settled_alike(case)
    })
}

/// Each conflict of a script between different leaders, and what stayed. Versions begin with 1.
fn settled<'a>(case: &Case<'a>) -> impl Iterator<Item = (usize, &'a [Rival], &'a Settled)> {
    let steps: Vec<_> = case.steps().collect();
    let conflicts = steps.into_iter().filter_map(|(at, step, seen)| match (step, seen) {
        (Step::resolve { rivals, .. }, Response::resolve(Some(settled))) => Some((at, rivals.as_slice(), settled)),
        _ => None,
    });
    conflicts.filter(|(_, rivals, _)| {
        let leaders: BTreeSet<u8> = rivals.iter().map(|rival| rival.leader).collect();
        leaders.len() == rivals.len() && rivals.iter().all(|rival| rival.version > 0)
    })
}

/// One of the writes stays as it is, and none is later.
fn one_of_the_latest(case: &Case<'_>) -> Result<(), Violation> {
    for (at, rivals, settled) in settled(case) {
        let latest = rivals.iter().map(|rival| rival.time).max();
        let is_one = rivals.iter().filter(|rival| Some(rival.time) == latest).any(|rival| {
            *settled
                == Settled {
                    value: name('v', rival.leader),
                    origin: name('l', rival.leader),
                    time: rival.time,
                    version: rival.version,
                }
        });
        if !is_one {
            return Err(Violation::at(at, "the latest write must stay, as it is"));
        }
    }
    Ok(())
}

/// The same writes, in whichever order, leave the same.
fn settled_alike(case: &Case<'_>) -> Result<(), Violation> {
    let mut known: BTreeMap<Vec<Rival>, &Settled> = BTreeMap::new();
    for (at, rivals, settled) in settled(case) {
        let mut sorted = rivals.to_vec();
        sorted.sort_unstable();
        let first = known.entry(sorted).or_insert(settled);
        if *first != settled {
            let text = format!(
                "in another order the same writes left `{}` of `{}`: replicas would differ",
                first.value, first.origin
            );
            return Err(Violation::at(at, text));
        }
    }
    Ok(())
}
