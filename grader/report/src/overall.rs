//! Wording about a grading as a whole, shared by all formats. Callers escape the text.

use std::collections::BTreeMap;

use moulinette_model::command_line;
use moulinette_model::exact::Exact;
use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::points::Points;
use moulinette_model::rounding::Direction;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::{ExerciseScore, Score, Scorecard, State, VoidedCheck};

use super::{completion, crates, escape, gates, hand_marks, view};

/// Maximum number of ignored folders that are named.
const MAX_IGNORED: usize = 10;
/// The most characters that are shown of a note about the upload. Longer notes are truncated.
const MAX_NOTE_CHARS: usize = 400;

/// Returns the headline of a report, which states the overall mark, its letter and whether it
/// passes, or else that there is no mark.
///
/// A gate is a condition such as `--fail-under`. If one is not met, the headline names it instead
/// of saying whether the mark passes.
pub(crate) fn headline(card: &Scorecard) -> String {
    headline_with(card, None)
}

/// Returns the [`headline`], with `remark` in brackets after the mark.
pub(crate) fn headline_with(card: &Scorecard, remark: Option<&str>) -> String {
    let Some(mark) = card.mark else {
        // A complete scorecard without a mark is a preview from the command `watch`.
        return if card.incomplete {
            tr!("no-mark")
        } else {
            tr!("no-mark-preview", command = command_line::grade_again())
        };
    };

    // Hand marks are points that an instructor gives. While they are awaited, the mark covers only
    // the automatic checks.
    let label = if card.automatic_only {
        "mark-automatic"
    } else {
        "mark"
    };
    // Inconclusive checks give the mark an upper bound, and it is then shown as a range.
    let range = view::range((mark, card.mark_at_most));
    let mut parts = vec![tr!(label, mark = range, scale = card.scale)];
    if let Some(remark) = remark {
        parts[0] += &format!(" ({remark})");
    }
    if let Some(letter) = &card.letter {
        parts.push(tr!("mark-letter", letter = letter));
    }

    // Say whether the mark passes, unless a gate is unmet or the mark is only partial. The mark is
    // partial while hidden checks are withheld or hand marks are awaited.
    let unmet_gates_text = gates::verdict(card);
    let has_unmet_gates = unmet_gates_text.is_some();
    if card.withheld_until.is_some() {
        parts.push(tr!("without-hidden"));
    } else if !has_unmet_gates && !card.automatic_only {
        let outcome = if card.passed {
            "mark-passed"
        } else if card.is_pass_undecided() {
            "mark-undecided"
        } else {
            "mark-not-passed"
        };
        parts.push(tr!(outcome, threshold = card.pass_mark));
    }

    if card.provisional {
        parts.push(tr!("provisional"));
    }
    if let Some(text) = unmet_gates_text {
        parts.push(text);
    }
    parts.join(", ")
}

/// Returns a sentence that lists the exercises that were not submitted, if there are any. Four or
/// more consecutively numbered exercises are written as a range.
pub(crate) fn missing(card: &Scorecard) -> Option<String> {
    let runs = card.exercises.chunk_by(|previous, next| {
        let is_consecutive = previous
            .id
            .number()
            .is_some_and(|number| next.id.number() == Some(number + 1));
        is_consecutive && previous.state == next.state
    });

    let mut names = Vec::new();
    for run in runs.filter(|run| run[0].state == State::Missing) {
        match run {
            [first, _, _, .., last] => names.push(tr!("range", first = first.id, last = last.id)),
            _ => names.extend(run.iter().map(|exercise| exercise.id.to_string())),
        }
    }

    if names.is_empty() {
        return None;
    }
    Some(tr!("not-submitted", names = names.join(", ")))
}

/// Returns a line with the mean of the submitted exercises, if the mark also counts missing ones.
pub(crate) fn submitted_mean(card: &Scorecard) -> Option<String> {
    let submitted = view::submitted(card).count();
    let total = card.exercises.len();
    if card.mark.is_none() || submitted == total {
        return None;
    }

    let mean = view::range(card.submitted_mean()?);
    Some(tr!(
        "submitted-mean",
        submitted = submitted,
        total = total,
        mark = mean,
        scale = card.scale
    ))
}

/// Gives each weight in the mean that is not 1, unless all weights are equal.
fn describe_weights(card: &Scorecard) -> Option<String> {
    let first = card.exercises.first()?;
    if card.exercises.iter().all(|it| it.weight == first.weight) {
        return None;
    }

    let mut parts = Vec::new();
    for exercise in card.exercises.iter().filter(|it| it.weight.number() != 1.0) {
        parts.push(format!(
            "{} ×{}",
            exercise.id,
            tr!("number", value = exercise.weight.number())
        ));
    }
    Some(tr!("weights-notice", weights = parts.join(", ")))
}

/// Returns the weighted mean of the exercises in percent, from which the overall mark starts.
pub(crate) fn mean_of_exercises(card: &Scorecard) -> Exact {
    let exercises = card.exercises.iter();
    Exact::mean(exercises.map(|it| (it.exact.clone(), it.weight)))
}

/// Returns the overall mark before its adjustments, if there is a mark.
pub(crate) fn unadjusted_mark(card: &Scorecard) -> Option<Points> {
    let mark = card.mark?;
    let mut adjustments = card.adjustments.iter();
    let first = adjustments.find(|it| it.exercise.is_none());
    Some(first.map_or(mark, |it| it.before))
}

/// Returns whether the overall mark stops at the maximum, although bonuses lift the mean of the
/// exercises higher.
pub(crate) fn is_bonus_limited(card: &Scorecard) -> bool {
    let Some(unadjusted) = unadjusted_mark(card) else {
        return false;
    };
    let mean = mean_of_exercises(card);
    if card.scale.mark(&mean) <= card.scale.maximum() {
        return false;
    }

    // A scorecard does not store the course's limit, so compare the mean with its next step: the
    // late deduction, or else the rounding.
    if let Some(late) = card.late_deduction {
        return late.before < card.scale.mark(&mean);
    }
    let rounded = card.rounding.map(|it| it.apply(&mean, card.scale));
    unadjusted < card.scale.mark(rounded.as_ref().unwrap_or(&mean))
}

/// Says that the overall mark stops at the maximum, if it [does](is_bonus_limited).
fn describe_bonus_limit(card: &Scorecard) -> Option<String> {
    let mean = card.scale.mark(&mean_of_exercises(card));
    is_bonus_limited(card).then(|| tr!("bonus-limit", mean = mean, scale = card.scale))
}

/// States the late rule that applied to `exercises`. The rule is stated once for each due date.
pub(crate) fn describe_late_rules<'c>(
    exercises: impl IntoIterator<Item = &'c ExerciseScore>,
    scale: Scale,
) -> Vec<String> {
    let mut ids_by_rule: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for exercise in exercises {
        let late = exercise.late.as_ref();
        if let Some(rule) = late.and_then(|late| view::late_rule(late, scale)) {
            let ids = ids_by_rule.entry(rule).or_default();
            ids.push(exercise.id.as_str());
        }
    }
    if ids_by_rule.len() == 1 {
        return ids_by_rule.into_keys().collect();
    }

    let mut lines = Vec::new();
    for (rule, ids) in ids_by_rule {
        lines.push(tr!("labelled", label = ids.join(", "), text = rule));
    }
    lines.sort();
    lines
}

/// Says what lateness has cost the overall mark, since the marks of the exercises do not show that.
fn describe_late_deduction(card: &Scorecard) -> Option<String> {
    let late = card.late_deduction?;
    Some(tr!(
        "late-deduction",
        days = tr!("days", count = late.days),
        before = late.before,
        after = late.after
    ))
}

/// Says how the overall mark is rounded, since the marks of the exercises are not.
pub(crate) fn describe_rounding(card: &Scorecard) -> Option<String> {
    let rounding = card.rounding?;
    let message = match rounding.direction {
        Direction::Nearest => "rounding-nearest",
        Direction::Up => "rounding-up",
        Direction::Down => "rounding-down",
    };
    Some(tr!(message, step = rounding.step))
}

/// Returns the notices that only say how the overall mark is computed from the exercises.
pub(crate) fn footnotes(card: &Scorecard) -> Vec<String> {
    let mut notes = Vec::from_iter(describe_weights(card));
    notes.extend(describe_bonus_limit(card));
    notes.extend(describe_late_rules(&card.exercises, card.scale));
    notes.extend(describe_rounding(card));
    notes
}

/// Names the exercises that could not be graded, with one line per reason.
pub(crate) fn ungraded(card: &Scorecard) -> Vec<String> {
    let mut by_reason: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for exercise in card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Unfinished)
    {
        by_reason
            .entry(view::ungraded_reason(exercise))
            .or_default()
            .push(exercise.id.as_str());
    }
    by_reason
        .iter()
        .map(|(reason, ids)| tr!("not-graded", names = ids.join(", "), reason = reason))
        .collect()
}

/// Returns the messages about the grading as a whole, which every format must show.
pub(crate) fn notices(card: &Scorecard) -> Vec<String> {
    let mut lines = crates::describe_lacking(&card.exercises);
    lines.extend(list_notices(card, hand_marks::lines(card), |_, _| true));
    for exercise in &card.exercises {
        let declarations = completion::markdown(exercise);
        lines.extend(declarations.lines().map(str::to_owned));
    }
    lines
}

/// Returns the messages about the grading as a whole ([`notices`]) without the hand marks and the
/// missing completions, for a format that shows those in sections of their own.
pub(crate) fn general_notices(card: &Scorecard) -> Vec<String> {
    [
        crates::describe_lacking(&card.exercises),
        closing_notices(card),
    ]
    .concat()
}

/// Returns the [`general_notices`] that a terminal shows at the end: all but the lacking crates.
pub(crate) fn closing_notices(card: &Scorecard) -> Vec<String> {
    list_notices(card, Vec::new(), |_, _| true)
}

/// Returns the [`closing_notices`] for a summary, which names a check that does not count only if
/// the check could be taken for a loss of points.
pub(crate) fn summary_notices(card: &Scorecard) -> Vec<String> {
    list_notices(card, Vec::new(), |exercise, voided| {
        let has_failure = exercise.state == State::Graded && !view::is_solved(exercise);
        has_failure && !voided.check.verdict.is_pass()
    })
}

/// Says that the `voided` checks of `exercise` do not count, with one sentence for each reason.
pub(crate) fn describe_voided<'c>(
    exercise: &ExerciseScore,
    voided: impl Iterator<Item = &'c VoidedCheck>,
) -> Vec<String> {
    let mut by_reason: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for voided in voided {
        let names = by_reason.entry(&voided.reason).or_default();
        names.push(voided.check.id.to_string());
    }

    let mut sentences = Vec::new();
    for (reason, names) in by_reason {
        sentences.push(tr!(
            "voided",
            exercise = exercise.id,
            check = names.join(", "),
            reason = reason
        ));
    }
    sentences
}

/// Returns the messages about the grading as a whole: ungraded exercises, warnings about the
/// sandbox and the upload, voided checks, adjustments, and remarks on how to read the mark.
/// `hand_marks` has the lines about hand marks to include, and is empty if the report shows them
/// elsewhere. `is_named` selects the voided checks.
fn list_notices(
    card: &Scorecard,
    hand_marks: Vec<String>,
    is_named: fn(&ExerciseScore, &VoidedCheck) -> bool,
) -> Vec<String> {
    let mut lines = ungraded(card);
    if let Some(warning) = &card.sandbox.warning {
        lines.push(tr!("warning", text = translate_stored(warning)));
    }
    for note in &card.notes {
        let text = escape::truncate(&translate_stored(note), MAX_NOTE_CHARS);
        lines.push(tr!("note", text = text));
    }
    lines.extend(describe_weights(card));
    lines.extend(describe_bonus_limit(card));
    lines.extend(describe_late_deduction(card));
    lines.extend(describe_late_rules(&card.exercises, card.scale));
    lines.extend(describe_rounding(card));
    if !card.ignored.is_empty() {
        lines.push(ignored_folders(&card.ignored));
    }
    lines.extend(
        card.exercises
            .iter()
            .filter_map(crates::describe_extra_crates),
    );

    // A voided check is one that the rubric excludes from the mark.
    for exercise in &card.exercises {
        let voided = exercise.voided.iter().filter(|it| is_named(exercise, it));
        lines.extend(describe_voided(exercise, voided));
    }
    lines.extend(hand_marks);
    if card.automatic_only {
        lines.push(tr!("hand-notice"));
    }
    lines.extend(adjustments(card));

    if let Some(time) = &card.withheld_until {
        lines.push(tr!("withheld", time = time));
    }
    for exercise in card.exercises.iter().filter(|it| it.awaits_completion()) {
        lines.push(tr!("completion-notice", exercise = exercise.id));
    }

    let low_limits = card.list_low_limits();
    for message in &low_limits {
        lines.push(tr!("provisional-cause", text = translate_stored(message)));
    }
    if card.has_inconclusive_check() && low_limits.is_empty() {
        lines.push(tr!("provisional-notice"));
    }
    lines
}

/// Names the first few folders that were ignored.
fn ignored_folders(folders: &[String]) -> String {
    let mut names = Vec::new();
    for folder in folders.iter().take(MAX_IGNORED) {
        names.push(escape::truncate(folder, view::MAX_INLINE_CHARS));
    }
    if folders.len() > MAX_IGNORED {
        names.push("...".to_owned());
    }
    tr!("ignored", names = names.join(", "))
}

/// Describes each manual adjustment.
fn adjustments(card: &Scorecard) -> Vec<String> {
    let mut lines = Vec::new();
    for applied in &card.adjustments {
        let line = match &applied.exercise {
            Some(id) => tr!(
                "adjusted-exercise",
                exercise = id,
                before = applied.before,
                after = applied.after,
                reason = applied.reason
            ),
            None => tr!(
                "adjusted-mark",
                before = applied.before,
                after = applied.after,
                reason = applied.reason
            ),
        };
        lines.push(line);
    }
    lines
}

/// Returns a line with two totals: the points that were decided inside the submission's process,
/// where malicious code could forge them, and the points that were decided outside. Only scorecards
/// for instructors have this data.
pub(crate) fn forgeable_points_line(card: &Scorecard) -> Option<String> {
    let mut inside = Vec::new();
    let mut outside = Vec::new();
    for exercise in &card.exercises {
        if exercise.state == State::Graded
            && let Some(trust) = exercise.trust
        {
            inside.push(trust.inside);
            outside.push(trust.outside);
        }
    }

    if inside.is_empty() {
        return None;
    }
    Some(tr!(
        "trust",
        inside = total(&inside),
        outside = total(&outside)
    ))
}

/// Formats the sum of `scores` as `12 of 20`.
fn total(scores: &[Score]) -> String {
    let earned: Points = scores.iter().map(|score| score.earned).sum();
    let possible: Points = scores.iter().map(|score| score.possible).sum();
    tr!("part-of", part = earned, total = possible)
}
