//! Recognises the adjustments that were converted to a new scale, which judge no newer work.

use std::collections::BTreeSet;
use std::mem;

use super::{adjustments_of, identify, parse_state};
use crate::judgement::{self, Judgements};
use crate::{Class, ClassState, Student};
use moulinette_model::adjustment::{Adjustment, Change, Decisions};
use moulinette_model::points::Points;

/// An adjustment of the saved state, and one that may be its converted form.
struct Pair<'a> {
    old: &'a Adjustment,
    new: &'a Adjustment,
    /// The difference between their numbers, as a fraction of the full mark.
    distance: f64,
}

/// Gives each of the `decisions` of `class` that converts one of `saved` the judgement of that one.
pub(crate) fn follow_conversions(
    class: &Class,
    saved: &ClassState,
    decisions: &Decisions,
    judgements: &mut Judgements,
) {
    if saved.adjustments == class.state.adjustments {
        return;
    }
    let saved_scale = saved.rubrics.scale();
    let Ok(saved_decisions) = parse_state(&class.dir, saved, saved_scale) else {
        return;
    };
    let scales = Scales {
        saved: saved_scale.maximum(),
        now: class.state.rubrics.scale().maximum(),
    };

    // The new name of one adjustment may be the old name of another.
    let mut converted = Judgements::new();
    for student in class.state.everyone() {
        let before = adjustments_of(student, &saved_decisions);
        let after = adjustments_of(student, decisions);

        let mut old_names = BTreeSet::new();
        let mut new_names = BTreeSet::new();
        for pair in scales.find_pairs(student, before, after, judgements) {
            let old_name = name_judgement(student, pair.old);
            let new_name = name_judgement(student, pair.new);
            if old_names.contains(&old_name) || new_names.contains(&new_name) {
                continue;
            }
            old_names.insert(old_name.clone());
            new_names.insert(new_name.clone());

            if old_name != new_name
                && let Some(mut judgement) = judgements.get(&old_name).cloned()
            {
                judgement.maximum = Some(scales.now);
                converted.insert(new_name, judgement);
            }
        }
    }
    judgements.extend(converted);
}

/// The full marks of the saved state and of this run.
struct Scales {
    saved: Points,
    now: Points,
}

impl Scales {
    /// Returns the possible conversions of a student's adjustments, the most exact first.
    fn find_pairs<'a>(
        &self,
        student: &Student,
        before: &'a [Adjustment],
        after: &'a [Adjustment],
        judgements: &Judgements,
    ) -> Vec<Pair<'a>> {
        // The numbers may also be converted in a later run than the scale. Then only those that
        // changed are candidates.
        let is_candidate = |adjustment: &Adjustment, other_side: &[Adjustment]| {
            let is_unchanged = other_side
                .iter()
                .any(|other| is_alike(other, adjustment) && other.change == adjustment.change);
            self.saved != self.now || !is_unchanged
        };

        let mut pairs = Vec::new();
        for old in before.iter().filter(|old| is_candidate(old, after)) {
            let judgement = judgements.get(&name_judgement(student, old));
            let old_maximum = judgement.and_then(|it| it.maximum).unwrap_or(self.saved);
            if old_maximum == self.now {
                continue;
            }

            for new in after {
                if is_alike(old, new) && is_candidate(new, before) {
                    let distance = (share(old, old_maximum) - share(new, self.now)).abs();
                    pairs.push(Pair { old, new, distance });
                }
            }
        }
        pairs.sort_by(|a, b| a.distance.total_cmp(&b.distance));
        pairs
    }
}

/// Returns whether two adjustments differ in nothing but their numbers and reasons.
fn is_alike(a: &Adjustment, b: &Adjustment) -> bool {
    let is_same_operation = mem::discriminant(&a.change) == mem::discriminant(&b.change);
    is_same_operation && a.exercise == b.exercise && a.attempt == b.attempt
}

fn share(adjustment: &Adjustment, maximum: Points) -> f64 {
    let (Change::Add(points) | Change::Subtract(points) | Change::Set(points)) = adjustment.change;
    points.number() / maximum.number()
}

fn name_judgement(student: &Student, adjustment: &Adjustment) -> String {
    let name = identify(student, adjustment);
    match adjustment.attempt {
        Some(number) => judgement::numbered(&name, number),
        None => name,
    }
}
