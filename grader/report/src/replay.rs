//! The output of the command `replay`.

use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::reason::{self, Facts};
use super::terminal::{Diagnostic, Trace};
use super::{Options, escape, view};
use moulinette_model::check::CheckInfo;
use moulinette_model::command_line;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::{self, TextKind, Translator, tr};
use moulinette_model::run_results::{CheckRecord, Replayed, RunResults};
use moulinette_model::verdict::Verdict;

/// The most lines that are shown of the output of one call. The last lines are kept, since they
/// hold the backtrace.
const MAX_OUTPUT_LINES: usize = 200;
/// The most characters that are shown of one line of a call's output.
const MAX_OUTPUT_CHARS: usize = 2000;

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
