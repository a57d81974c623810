//! The output of the command `replay`, and the way in which other reports suggest that command.

use std::path::Path;

use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::reason::{self, Facts};
use super::terminal::{Diagnostic, Trace};
use super::{Options, escape, find_shown_check, view};
use moulinette_model::check::CheckInfo;
use moulinette_model::command_line::CommandLine;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::CheckKind;
use moulinette_model::locale::{self, TextKind, Translator, tr};
use moulinette_model::run_results::{CheckRecord, Replayed, RunResults};
use moulinette_model::verdict::Verdict;
use moulinette_model::{advise, command_line};
use moulinette_score::scorecard::{Audience, CheckScore, ExerciseScore, Scorecard};

/// The most lines that are shown of the output of one call. The last lines are kept, since they
/// hold the backtrace.
const MAX_OUTPUT_LINES: usize = 200;
/// The most characters that are shown of one line of a call's output.
const MAX_OUTPUT_CHARS: usize = 2000;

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
pub(crate) fn write_advice(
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

/// The facts about a check's earlier result that the command `replay` takes from a scorecard. They
/// include no text of the scorecard.
#[derive(Debug, Clone, Copy)]
pub struct Before {
    /// Whether the check passed.
    pub passed: bool,
    /// Whether a counterexample was stored.
    pub has_script: bool,
}

/// Renders the output of the command `replay`: each call with what it printed and returned, then
/// the new verdict of `check`.
///
/// `before` describes the check in the earlier grading. A replay runs the counterexample that was
/// stored then, or the whole check if there is none. `replayed` has the new result and the calls.
pub fn render(
    exercise: &Exercise,
    check: &CheckInfo,
    before: Before,
    replayed: &Replayed,
    options: &Options,
) -> String {
    let translator = Translator::new(&exercise.phrases, locale::current());
    let Replayed { record, calls } = &translate(replayed, &translator);

    let mut page = Page::new(options);
    page.text(0, BOLD, &format!("{} {}", exercise.id, check.id));
    page.blank();

    let ran_whole_check = calls.is_empty() && !before.has_script;
    if ran_whole_check {
        page.text(0, DIM, &tr!("replay-whole-check"));
    }

    for (number, call) in (1..).zip(calls) {
        page.row(&[(DIM, &format!("{number:3}  ")), (PLAIN, &call.call)]);
        write_output(&mut page, &call.output);
        if !call.result.is_empty() {
            page.text(5, DIM, &format!("=> {}", call.result));
        }
    }

    let summary = translator.translate(&check.summary);
    let rule = reason::sentence(record.reason.as_deref(), &summary);
    let rows = Facts::of_record(record, rule).rows();
    let mut diagnostic = Diagnostic::of_record(record, &rows);
    if !calls.is_empty() {
        // The calls are listed above, so only a failing call that is not the last call is named.
        let reason = record.reason.as_ref();
        let fails_at_end = calls
            .last()
            .zip(reason)
            .is_some_and(|(last, it)| it.call.ends_with(&last.call));
        diagnostic.trace = if fails_at_end {
            Trace::default()
        } else {
            Trace::new(None, None, &rows)
        };
    }
    diagnostic.write_all(&mut page, 5);
    page.blank();

    write_verdict(&mut page, before, record);
    page.finish()
}

fn translate(replayed: &Replayed, translator: &Translator<'_>) -> Replayed {
    let mut calls = replayed.calls.clone();
    for call in &mut calls {
        call.call = translator.translate_code(&call.call);
        call.result = translator.translate(&call.result);
    }

    let record = translate_record(&replayed.record, translator);
    Replayed { record, calls }
}

/// Translates the result of a check that is in no scorecard yet.
pub fn translate_record(record: &CheckRecord, translator: &Translator<'_>) -> CheckRecord {
    let mut translate_text =
        |text: &mut String, kind: TextKind| *text = kind.translate(text, translator);

    let mut record = record.clone();
    if let Some(reason) = &mut record.reason {
        reason.visit_texts(record.id.kind(), &mut translate_text);
    }
    if let Some(example) = &mut record.counterexample {
        example.visit_texts(&mut translate_text);
    }
    record
}

/// Writes the last lines that a call printed.
fn write_output(page: &mut Page, output: &str) {
    let lines: Vec<String> = escape::lines(output.trim_matches('\n')).collect();
    let omitted = lines.len().saturating_sub(MAX_OUTPUT_LINES);
    if omitted > 0 {
        page.code(5, DIM, &tr!("replay-omitted", count = omitted));
    }

    for line in &lines[omitted..] {
        let shown = escape::truncate(line, MAX_OUTPUT_CHARS);
        page.row(&[(DIM, "     | "), (WARNING, &shown)]);
    }
}

/// Writes the outcome of a replay: how the new verdict in `record` compares with the verdict
/// `before`, in the earlier grading.
fn write_verdict(page: &mut Page, before: Before, record: &CheckRecord) {
    let (style, verdict) = match record.verdict {
        // Only the stored counterexample was run, so other scripts of the check may still fail.
        Verdict::Passed if before.has_script => (
            PASSED,
            tr!("replay-case-passes", command = command_line::grade_again()),
        ),
        Verdict::Passed => (PASSED, tr!("replay-passes")),
        Verdict::Inconclusive => (WARNING, tr!("replay-inconclusive")),
        _ if before.passed => (FAILED, tr!("replay-now-fails")),
        _ => (FAILED, tr!("replay-still-fails")),
    };
    page.text(0, style, &verdict);
}

/// Renders the reason why a replay could not run the submission: its compiler errors, or the
/// findings for which it was refused.
pub fn rejected(results: &RunResults, options: &Options) -> String {
    let mut page = Page::new(options);
    page.text(0, FAILED, &tr!("replay-rejected"));
    let lines = match results {
        RunResults::BuildFailed { errors, .. } => {
            errors.iter().flat_map(view::compile_error).collect()
        }
        RunResults::Refused { findings } => findings.iter().map(view::finding).collect(),
        _ => Vec::new(),
    };
    for line in &lines {
        page.code(2, PLAIN, line);
    }
    page.finish()
}
