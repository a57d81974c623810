//! The lines that lead from the marks of the exercises to the overall mark: the limit on bonuses,
//! lateness, rounding and adjustments.

use super::{Line, Table, adjustment, change, deduction};
use crate::{overall, view};
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::Points;
use moulinette_score::scorecard::{LateDeduction, Score, Scorecard};

/// Returns the lines that end a table of the exercises. Returns `None` if there is no overall mark,
/// or if that is the mark of the only exercise.
pub(crate) fn summarize(card: &Scorecard) -> Option<Table<'static>> {
    let result = result(card)?;
    let mut lines = list_steps(card);
    if lines.is_empty() {
        return (!is_one_exercise(card)).then_some(Table { lines, result });
    }

    let has_row_with_mean = is_one_exercise(card) && view::listed(card).next().is_some();
    if !has_row_with_mean {
        let mean = find_mean(card);
        let first = Line {
            label: tr!("breakdown-mean"),
            amount: mean.into(),
            value: decimal(mean.number()),
            ..Line::default()
        };
        lines.insert(0, first);
    }
    Some(Table { lines, result })
}

/// Returns whether the overall mark starts from the mark of a single exercise.
pub(super) fn is_one_exercise(card: &Scorecard) -> bool {
    matches!(card.exercises.as_slice(), [only] if card.marks_of(only).0 == find_mean(card))
}

/// Returns whether further lines lead from the mark of the only exercise to the overall mark.
pub(super) fn continues_exercise(card: &Scorecard) -> bool {
    is_one_exercise(card) && !list_steps(card).is_empty()
}

fn find_mean(card: &Scorecard) -> Points {
    card.scale.mark(&overall::mean_of_exercises(card))
}

/// Returns the changes from the mean of the exercises to the overall mark, in the order of the
/// computation.
pub(super) fn list_steps(card: &Scorecard) -> Vec<Line<'static>> {
    let Some(unadjusted) = overall::unadjusted_mark(card) else {
        return Vec::new();
    };

    let mut lines = Vec::new();
    let mut mark = find_mean(card);
    if overall::is_bonus_limited(card) {
        let label = tr!("breakdown-bonus-limit", scale = card.scale);
        lines.push(change(label, mark, card.scale.maximum()));
        mark = card.scale.maximum();
    }
    if let Some(late) = card.late_deduction {
        lines.push(lateness(card, late));
        mark = late.after;
    }
    if mark != unadjusted {
        lines.push(Line {
            is_loss: false,
            ..change(tr!("breakdown-rounding"), mark, unadjusted)
        });
    }

    let adjustments = card.adjustments.iter().filter(|it| it.exercise.is_none());
    lines.extend(adjustments.map(adjustment));
    lines
}

fn lateness(card: &Scorecard, late: LateDeduction) -> Line<'static> {
    let cause = tr!("breakdown-late", days = tr!("days", count = late.days));
    let mut line = deduction(cause, late.before.saturating_sub(late.after));

    // Exercises whose overall mark pays for lateness have the same due date.
    if let Some(of_exercise) = card.exercises.iter().find_map(|it| it.late.as_ref()) {
        let (kind, due) = view::describe_due_date(of_exercise);
        line.detail = tr!("breakdown-due", due = due, kind = kind);
    }
    line
}

/// Returns the line with the overall mark, if there is such a mark.
pub(super) fn result(card: &Scorecard) -> Option<Line<'static>> {
    let earned = card.mark?;
    let possible = card.scale.maximum();
    let label = if card.automatic_only {
        tr!("breakdown-automatic-part")
    } else if card.provisional {
        tr!("breakdown-provisional-mark")
    } else {
        tr!("breakdown-overall-mark")
    };

    let mut line = Line {
        label,
        value: view::short_range((earned, card.mark_at_most)),
        score: Some(Score { earned, possible }),
        ..Line::default()
    };
    if card.withheld_until.is_some() {
        line.label += &format!(" ({})", tr!("without-hidden"));
    }
    Some(line)
}
