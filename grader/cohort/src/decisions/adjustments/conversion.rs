//! Recognises adjustments whose numbers the instructor has converted to a new scale.
//!
//! When the scale goes from 100 to 20, the instructor rewrites `mark = 80` as `mark = 16`. That
//! looks like a new decision about the newest upload, although nobody has read that upload. So the
//! converted adjustment inherits the judgement of the adjustment that it replaces.

use std::collections::BTreeSet;
use std::mem;

use super::{adjustments_of, name_adjustment, parse_state};
use crate::class::judgement::{Judgements, with_attempt};
use crate::{Class, ClassState, Student};
use moulinette_model::adjustment::{Adjustment, Change, Decisions};
use moulinette_model::points::Points;

/// An adjustment of the saved state (`old`), and a current adjustment (`new`) that may be the same
/// adjustment converted to another scale.
struct Pair<'a> {
    old: &'a Adjustment,
    new: &'a Adjustment,
    /// The difference between the values of the old and the new adjustment, each taken as a
    /// fraction of its scale.
    distance: f64,
}

/// The marks for full points in the saved state and in this run.
struct Scales {
    saved: Points,
    current: Points,
}

/// Finds the adjustments that the instructor has only converted to a new scale, such as `mark = 80`
/// out of 100 to `mark = 16` out of 20.
///
/// A converted adjustment must stay with the same work, so it inherits the judgement of the old
/// adjustment. Returns these judgements, each under the name by which the converted adjustment will
/// look it up.
///
/// `saved` is the state before this run, and `decisions` is the present `adjustments.toml`.
pub(super) fn inherit_judgements(
    class: &Class,
    saved: &ClassState,
    decisions: &Decisions,
) -> Judgements {
    let mut inherited = Judgements::new();

    // Nothing was converted if the text of `adjustments.toml` is unchanged.
    if saved.adjustments == class.state.adjustments {
        return inherited;
    }
    let saved_scale = saved.rubrics.scale();
    let Ok(saved_decisions) = parse_state(&class.dir, saved, saved_scale) else {
        return inherited;
    };
    let scales = Scales {
        saved: saved_scale.maximum(),
        current: class.state.rubrics.scale().maximum(),
    };

    let judgements = &class.state.judgements;
    for student in class.state.everyone() {
        let before = adjustments_of(student, &saved_decisions);
        let after = adjustments_of(student, decisions);
        let pairs = scales.find_pairs(student, before, after, judgements);

        for (old_name, new_name) in choose_pairs(student, pairs) {
            if old_name != new_name
                && let Some(mut judgement) = judgements.get(&old_name).cloned()
            {
                judgement.maximum = Some(scales.current);
                inherited.insert(new_name, judgement);
            }
        }
    }
    inherited
}

impl Scales {
    /// Returns each pair of an old and a new adjustment of `student` in which the new adjustment
    /// may be the old adjustment converted to the current scale. `before` and `after` are the
    /// student's adjustments before and after this run.
    fn find_pairs<'a>(
        &self,
        student: &Student,
        before: &'a [Adjustment],
        after: &'a [Adjustment],
        judgements: &Judgements,
    ) -> Vec<Pair<'a>> {
        let mut pairs = Vec::new();
        for old in before.iter().filter(|old| self.is_candidate(old, after)) {
            // The scale may have changed in an earlier run, so ask the judgement for the old scale.
            let judgement = judgements.get(&name_judgement(student, old));
            let old_scale = judgement.and_then(|it| it.maximum).unwrap_or(self.saved);
            if old_scale == self.current {
                continue;
            }

            for new in after {
                if is_alike(old, new) && self.is_candidate(new, before) {
                    let distance = (fraction(old, old_scale) - fraction(new, self.current)).abs();
                    pairs.push(Pair { old, new, distance });
                }
            }
        }
        pairs
    }

    /// Returns whether `adjustment` may have taken part in a conversion to a new scale, as from 100
    /// to 20. It may be the adjustment either before or after the conversion.
    ///
    /// If `adjustment` is from before this run, `other_side` has the student's adjustments after
    /// the run, and vice versa.
    ///
    /// If this run changes the scale, every adjustment is a candidate. Otherwise an adjustment that
    /// is also in `other_side` has simply been left alone.
    fn is_candidate(&self, adjustment: &Adjustment, other_side: &[Adjustment]) -> bool {
        let is_unchanged = other_side
            .iter()
            .any(|other| is_alike(other, adjustment) && other.change == adjustment.change);
        self.saved != self.current || !is_unchanged
    }
}

/// Chooses among `pairs`, each of which is an old adjustment and a new adjustment that may be its
/// conversion to a new scale. The pairs with the closest values are chosen first, and each
/// adjustment is in at most one chosen pair. Returns the names of the old and the new judgement of
/// each chosen pair.
fn choose_pairs(student: &Student, mut pairs: Vec<Pair<'_>>) -> Vec<(String, String)> {
    pairs.sort_by(|a, b| a.distance.total_cmp(&b.distance));

    let mut taken_old_names = BTreeSet::new();
    let mut taken_new_names = BTreeSet::new();
    let mut chosen = Vec::new();
    for pair in pairs {
        let old_name = name_judgement(student, pair.old);
        let new_name = name_judgement(student, pair.new);
        if taken_old_names.contains(&old_name) || taken_new_names.contains(&new_name) {
            continue;
        }

        taken_old_names.insert(old_name.clone());
        taken_new_names.insert(new_name.clone());
        chosen.push((old_name, new_name));
    }
    chosen
}

/// Returns whether two adjustments differ in nothing but their numbers and reasons.
fn is_alike(a: &Adjustment, b: &Adjustment) -> bool {
    let is_same_operation = mem::discriminant(&a.change) == mem::discriminant(&b.change);
    is_same_operation && a.exercise == b.exercise && a.attempt == b.attempt
}

/// Returns the number in `adjustment` as a fraction of `scale`.
fn fraction(adjustment: &Adjustment, scale: Points) -> f64 {
    let (Change::Add(points) | Change::Subtract(points) | Change::Set(points)) = adjustment.change;
    points.number() / scale.number()
}

fn name_judgement(student: &Student, adjustment: &Adjustment) -> String {
    with_attempt(&name_adjustment(student, adjustment), adjustment.attempt)
}
