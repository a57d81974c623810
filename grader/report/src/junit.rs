//! JUnit XML with one suite per exercise and one test case per check.
//!
//! Artemis expects the names of the model solution's cases from every student, and drops skipped
//! cases. The names therefore never depend on the result or the language, and only `notes` is ever
//! skipped. GitLab shows only the text of an element, and Artemis does so unless there is a
//! `message` attribute, so there is none.

use std::time::Duration;

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use moulinette_model::gate::GateOutcome;
use moulinette_model::locale::translate_stored;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, Scorecard, State};

use super::failures::Failure;
use super::{escape, overall, view};

const PASSED: Option<NonSuccessKind> = None;
const FAILED: Option<NonSuccessKind> = Some(NonSuccessKind::Failure);
const ERROR: Option<NonSuccessKind> = Some(NonSuccessKind::Error);

/// Renders the scorecard as JUnit XML. `directory` is the submission's path in the repository.
///
/// `card` is prepared for display. Numeric properties come from `stored`, and keep its units.
pub(crate) fn render(card: &Scorecard, stored: &Scorecard, directory: &str) -> String {
    let mut report = Report::new("moulinette");
    report.set_time(duration(card.timing.wall_ms));

    for exercise in &card.exercises {
        report.add_test_suite(suite(card, stored, exercise, directory));
    }
    report.add_test_suite(overall_suite(card));

    report.to_string().expect("the report is valid UTF-8")
}

/// Returns the JUnit test suite about the grading as a whole. Its test case `result` passes if the
/// grading is complete and no gate is unmet, whatever the mark.
fn overall_suite(card: &Scorecard) -> TestSuite {
    let mut lines = vec![overall::headline(card)];
    let result = match card.unmet_gates() {
        _ if card.incomplete => case("result", ERROR, &lines),
        None => case("result", PASSED, &[]),
        Some(GateOutcome::Failed) => case("result", FAILED, &super::unmet_gates(card)),
        Some(_) => case("result", ERROR, &super::unmet_gates(card)),
    };
    lines.extend(overall::notices(card));

    let mut suite = TestSuite::new("moulinette");
    for mut case in [result, notes(&lines)] {
        case.set_classname("moulinette");
        suite.add_test_case(case);
    }
    suite
}

/// Returns the JUnit test suite of an exercise, with the exercise's percentage, cap and lateness as
/// properties. `directory` is the submission's path in the repository.
fn suite(
    card: &Scorecard,
    stored: &Scorecard,
    exercise: &ExerciseScore,
    directory: &str,
) -> TestSuite {
    let mut suite = TestSuite::new(exercise.id.as_str());
    if exercise.state != State::Unfinished {
        suite.add_property(("percentage", exercise.percentage.to_string().as_str()));
    }
    // This upper bound is the percentage if every inconclusive check passed.
    if let Some(at_most) = exercise.percentage_at_most {
        suite.add_property(("percentage_at_most", at_most.to_string().as_str()));
    }
    // The points are capped if a critical check did not pass.
    if let Some(cap) = stored.exercise(&exercise.id).and_then(|it| it.cap.as_ref()) {
        suite.add_property(("uncapped", cap.uncapped.to_string().as_str()));
    }
    if let Some(late) = &exercise.late {
        suite.add_property(("late", view::lateness(late).as_str()));
    }

    let timing = card.timing.exercises.get(&exercise.id);
    suite.set_time(duration(timing.map_or(0.0, |timing| timing.wall_ms)));

    // An empty file name stands for the exercise's root file, such as `src/lib.rs`.
    let entry_file = escape::line(&view::repository_path(directory, exercise, ""));
    for mut case in cases(card, exercise) {
        case.set_classname(exercise.id.as_str());
        if exercise.state != State::Missing {
            case.extra.insert("file".into(), entry_file.as_str().into());
        }
        suite.add_test_case(case);
    }
    suite
}

/// Returns the JUnit test cases of an exercise: one per check, then `submission`, which fails if
/// the exercise is capped or was not graded, and `notes`, which only carries text.
fn cases(card: &Scorecard, exercise: &ExerciseScore) -> Vec<TestCase> {
    let mut cases = Vec::new();
    for check in &exercise.checks {
        cases.push(check_case(card, exercise, check));
    }
    for id in &exercise.missing_checks {
        cases.push(case(&id.to_string(), FAILED, &[view::summary(exercise)]));
    }

    let mut remarks = vec![view::exercise_headline(card, exercise)];
    remarks.extend(view::deductions(exercise));
    if exercise.state == State::Graded {
        cases.push(graded_submission(exercise));
        remarks.extend(view::findings(exercise).into_iter().map(view::finding));
    } else {
        cases.push(ungraded_submission(card, exercise));
    }

    cases.push(notes(&remarks));
    cases
}

/// Returns the JUnit test case `submission` of a graded exercise, which passes unless the mark is
/// capped or the work has compile errors.
fn graded_submission(exercise: &ExerciseScore) -> TestCase {
    if !exercise.errors.is_empty() {
        let lines = Vec::from_iter(exercise.errors.iter().flat_map(view::compile_error));
        return case("submission", FAILED, &lines);
    }

    match view::cap(exercise) {
        None => case("submission", PASSED, &[]),
        Some(cap) if exercise.is_cap_undecided() => case("submission", ERROR, &[cap]),
        Some(cap) => case("submission", FAILED, &[cap]),
    }
}

/// Returns the JUnit test case `submission` for an exercise that was not graded, with the reason.
fn ungraded_submission(card: &Scorecard, exercise: &ExerciseScore) -> TestCase {
    let mut lines = vec![view::summary(exercise)];
    for error in &exercise.errors {
        lines.extend(view::compile_error(error));
    }
    for finding in view::findings(exercise) {
        lines.push(view::finding(finding));
    }

    let is_nothing_submitted = view::submitted(card).next().is_none();
    if is_nothing_submitted {
        lines.extend(card.notes.iter().map(translate_stored));
    }

    let kind = if exercise.state == State::Unfinished {
        ERROR
    } else {
        FAILED
    };
    case("submission", kind, &lines)
}

/// Returns the JUnit test case of a check, with the verdict as its type and the description of the
/// failure as its text.
fn check_case(card: &Scorecard, exercise: &ExerciseScore, check: &CheckScore) -> TestCase {
    let kind = match check.verdict {
        Verdict::Passed => PASSED,
        _ if exercise.state == State::Unfinished => ERROR,
        Verdict::Inconclusive | Verdict::Crashed => ERROR,
        Verdict::Failed
        | Verdict::TimedOut
        | Verdict::Exhausted
        | Verdict::NotCompiled
        | Verdict::Unwritten
        | Verdict::NotRun => FAILED,
    };
    let lines = match exercise.state {
        State::Graded => view::failure(card, exercise, &Failure::from_check(check)),
        _ => vec![view::summary(exercise)],
    };

    let mut case = case(&check.id.to_string(), kind, &lines);
    case.status.set_type(check.verdict.as_str());

    let exercise_timing = card.timing.exercises.get(&exercise.id);
    let timing = exercise_timing.and_then(|timing| timing.checks.get(&check.id));
    case.set_time(duration(timing.map_or(0.0, |timing| timing.wall_ms)));
    case
}

/// Returns the JUnit test case `notes`. It is marked as skipped, so that `lines` are shown without
/// counting as a failure.
fn notes(lines: &[String]) -> TestCase {
    with_text("notes", TestCaseStatus::skipped(), lines)
}

/// Creates a JUnit test case whose text is `lines`. `kind` is `None` for a pass, which has no text.
fn case(name: &str, kind: Option<NonSuccessKind>, lines: &[String]) -> TestCase {
    let status = match kind {
        Some(kind) => TestCaseStatus::non_success(kind),
        None => TestCaseStatus::success(),
    };
    with_text(name, status, lines)
}

fn with_text(name: &str, mut status: TestCaseStatus, lines: &[String]) -> TestCase {
    let lines: Vec<String> = lines.iter().map(|line| escape::line(line)).collect();
    status.set_description(lines.join("\n"));
    TestCase::new(escape::line(name), status)
}

fn duration(ms: f64) -> Duration {
    Duration::try_from_secs_f64(ms / 1e3).unwrap_or_default()
}
