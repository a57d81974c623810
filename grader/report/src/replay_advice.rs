//! The way in which reports suggest the command `replay`.

use std::path::Path;

use super::page::{DIM, Page};
use super::{Options, find_shown_check};
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::CheckKind;
use moulinette_model::locale::tr;
use moulinette_model::verdict::Verdict;
use moulinette_model::{advise, command_line};
use moulinette_score::scorecard::{Audience, CheckScore, ExerciseScore, Scorecard};

/// Returns an introductory phrase and the command line that runs `check` again, if the check ran
/// and failed, and the reader has all that the command needs.
pub(super) fn suggestion(
    card: &Scorecard,
    exercise: &ExerciseScore,
    check: &CheckScore,
    options: &Options,
) -> Option<(String, CommandLine)> {
    let has_no_result = matches!(
        check.verdict,
        Verdict::NotRun | Verdict::NotCompiled | Verdict::Unwritten | Verdict::Inconclusive
    );
    let has_passed = check.verdict.is_pass();
    // A lint runs no code, and its findings are already in the scorecard.
    if has_passed || has_no_result || check.id.kind() == CheckKind::Lint {
        return None;
    }

    // Without its script, a hidden check needs the seed, which a student's scorecard may lack.
    let example = check.counterexample.as_ref();
    let has_script = example.is_some_and(|example| example.script.is_some());
    let needs_seed = check.id.kind() == CheckKind::Hidden && !has_script;
    if !options.has_course || (needs_seed && card.audience == Audience::Student) {
        return None;
    }

    // If the counterexample can be written as a test, the phrase offers that too.
    let label = match &check.counterexample {
        Some(example) if example.test.is_some() => tr!("replay-offer-test"),
        _ => tr!("replay-offer"),
    };

    let mut command = match &options.card_file {
        Some(file) => advise!("replay {} -e {} --check {}", file, exercise.id, check.id),
        None => advise!("replay -e {} --check {}", exercise.id, check.id),
    };

    // Append the path of the submission that is being graded, unless it is the current directory,
    // which is the default.
    if let Some(submission) = command_line::context().submission
        && submission != Path::new(".")
    {
        command = command.value(submission.display());
    }
    Some((label, command))
}

/// Names the command that replays the failure which a report on `exercise` starts with, if any.
pub(crate) fn write(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    options: &Options,
) {
    let shown = find_shown_check(exercise);
    let Some((_, mut command)) = shown.and_then(|it| suggestion(card, exercise, it, options))
    else {
        return;
    };

    // The last grading has the check and the submission.
    if options.card_file.is_none() {
        command = advise!("replay {}", exercise.id);
    }
    page.text(0, DIM, &tr!("replay-advice", command = command));
}
