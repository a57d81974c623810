//! The lines that watch mode shows between gradings: the progress, the keys and the hint.

use moulinette_model::command_line;
use moulinette_model::locale::tr;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

use super::update::Overview;
use crate::next_step::{self, NextStep};
use crate::page::{self, BOLD, DIM, PASSED, PLAIN, Page};
use crate::{failures, practice, view};

/// The width of the progress bar, in columns.
const BAR_CELLS: usize = 10;

/// Writes a progress bar, and the next thing to do.
pub(super) fn write_overview(page: &mut Page, overview: Overview<'_>) {
    let Overview {
        current,
        file,
        finished,
        total,
        ..
    } = overview;
    let count = tr!("watch-overview", done = finished.len(), total = total) + "  ";
    let full = BAR_CELLS * finished.len() / total.max(1);
    let room = page.width.saturating_sub(count.chars().count() + BAR_CELLS);
    page.row(&[
        (BOLD, &count),
        (PASSED, &"█".repeat(full)),
        (DIM, &"░".repeat(BAR_CELLS.saturating_sub(full))),
        (PLAIN, &page::clip(&format!("  {}", file.display()), room)),
    ]);

    if !finished.contains(current) {
        return;
    }
    if finished.len() < total {
        page.text(0, PASSED, &tr!("watch-finished", exercise = current));
    } else {
        let command = command_line::grade_again();
        page.text(0, PASSED, &tr!("watch-all-finished", command = command));
    }
}

/// Writes the keys and their meanings.
pub(super) fn write_keys(page: &mut Page) {
    page.row(&[
        (DIM, &tr!("watch-keys")),
        (BOLD, "  h "),
        (PLAIN, &tr!("watch-key-hint")),
        (BOLD, "  r "),
        (PLAIN, &tr!("watch-key-replay")),
        (BOLD, "  d "),
        (PLAIN, &tr!("watch-key-diagram")),
        (BOLD, "  s "),
        (PLAIN, &tr!("watch-key-statement")),
        (BOLD, "  n "),
        (PLAIN, &tr!("watch-key-next")),
        (BOLD, "  q "),
        (PLAIN, &tr!("watch-key-quit")),
    ]);
}

/// Returns the paragraphs of the hint on the first thing to fix in `exercise`.
pub(super) fn hint(card: &Scorecard, exercise: &ExerciseScore) -> Vec<String> {
    if exercise.state != State::Graded {
        return vec![tr!("watch-hint-errors")];
    }
    let failure = match next_step::choose(exercise) {
        Some(NextStep::Fix(failure)) => failure,
        Some(NextStep::Write(_)) => {
            return [
                view::stage_lines(exercise),
                view::stage_requirements(exercise),
            ]
            .concat();
        }
        None => return vec![tr!("watch-hint-solved")],
    };

    let mut lines = Vec::new();
    let has_course = true;
    for requirement in failures::likely_requirements(exercise, failure.first()) {
        lines.push(view::requirement(requirement));
        lines.extend(view::hint(card, exercise, requirement, has_course));
    }
    if lines.is_empty() {
        lines.push(tr!("watch-hint-none"));
    }
    lines
}

/// Returns the paragraphs of the hint on the extensions of `exercise`, of which a check is open. If
/// no result is wrong, the hint is the first requirement that is left to write.
pub(super) fn hint_on_extension(card: &Scorecard, exercise: &ExerciseScore) -> Vec<String> {
    if practice::has_wrong_result(exercise) {
        return hint(card, exercise);
    }

    let mut lines = Vec::new();
    for check in exercise.open().take(1) {
        let requirements = failures::likely_requirements(exercise, check);
        lines.extend(requirements.into_iter().map(view::requirement));
        if check.verdict == Verdict::NotCompiled {
            lines.push(check.detail.clone());
        }
    }
    lines
}
