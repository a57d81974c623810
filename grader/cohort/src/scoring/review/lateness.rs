//! Finds the students whose mark is 0 because their work was late.

use crate::{Remark, RemarkKind, Row};
use moulinette_model::locale::msg;
use moulinette_model::points::Points;
use moulinette_score::scorecard::Scorecard;

/// Returns a remark if the work of `card` earned points, and lateness took them all. `row` has the
/// student's mark.
pub(super) fn review(row: &Row<'_>, card: &Scorecard) -> Option<Remark> {
    if row.mark != Some(Points::ZERO) || row.is_set_by_hand {
        return None;
    }

    let overall = card.late_deduction;
    let empties_mark = overall.is_some_and(|it| it.before > it.after && it.after == Points::ZERO);
    let mut exercises = card.exercises.iter().filter_map(|it| it.late.as_ref());
    let empties_exercise = exercises.any(|it| it.lost > Points::ZERO && it.kept_percent == 0.0);

    let is_cause = empties_mark || empties_exercise;
    is_cause.then(|| Remark::new(RemarkKind::Overdue, msg!("remark-late-zero")))
}
