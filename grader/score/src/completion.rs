//! Finds out whether a submission lacks the declarations of its exercise's completion.
//!
//! Such work may follow the course text exactly, so its mark is a range. The lower bound counts the
//! checks that could not be built as failed, as the starter's stubs would make them fail.

use std::collections::BTreeSet;

use crate::checks;
use crate::scorecard::MissingCompletion;
use moulinette_model::ids::CheckId;
use moulinette_model::result::ExerciseResult;
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::Verdict;

/// Returns the exercise's completion, if the submission lacks it.
pub(crate) fn find_missing(result: &ExerciseResult<'_>) -> Option<MissingCompletion> {
    let completion = result.exercise.completion.as_ref()?;
    let cause = match &result.results {
        RunResults::Graded { checks, .. } => {
            let mut uncompiled = checks
                .iter()
                .filter(|it| it.verdict == Verdict::NotCompiled);
            let check = uncompiled.find(|it| result.exercise.is_completion_check(&it.id))?;
            let is_secret = result
                .checks
                .iter()
                .any(|it| it.id == check.id && it.is_secret);
            if is_secret {
                check.to_secret().detail
            } else {
                check.detail.clone()
            }
        }
        RunResults::BuildFailed { errors, .. } => {
            let error = errors.iter().find(|it| completion.is_contradicted_by(it))?;
            format!("{}: {}", error.file, error.message)
        }
        RunResults::Missing | RunResults::Unfinished { .. } | RunResults::Refused { .. } => {
            return None;
        }
    };

    Some(MissingCompletion {
        cause,
        text: completion.text.default_wording().to_owned(),
        text_translations: completion.text.translations(),
        declarations: completion.declarations.clone(),
    })
}

/// Returns the checks that could pass once a missing completion is added: the checks that did not
/// compile, and the budgets that need those checks.
pub(crate) fn list_waiting_checks(result: &ExerciseResult<'_>) -> BTreeSet<CheckId> {
    let mut completed = result.clone();
    let RunResults::Graded {
        checks: records, ..
    } = &mut completed.results
    else {
        return result.checks.iter().map(|check| check.id.clone()).collect();
    };
    for record in records {
        if record.verdict.lacks_code() {
            record.verdict = Verdict::Inconclusive;
        }
    }

    let mut waiting = checks::list(&completed);
    waiting.retain(|check| check.verdict == Verdict::Inconclusive);
    waiting.into_iter().map(|check| check.id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scorecard::Scorecard;
    use crate::testing::{Subject, check_id, criterion, points, session, subject};
    use crate::{gates, score};
    use moulinette_model::exercise::{Completion, FunctionSteps};
    use moulinette_model::gate::GateOutcome;
    use moulinette_model::rules::CourseRules;
    use moulinette_model::run_results::CompileError;

    fn with_completion() -> Subject {
        let criteria = vec![
            criterion("main", 70.0, &["spec/declared", "hidden/main"]),
            criterion("rest", 30.0, &["spec/right", "spec/wrong"]),
        ];
        let mut subject = subject("ex00", criteria);
        let weightless = [(check_id("spec/declared"), "weight 0".into())];
        subject.rubric = subject.rubric.void(weightless.into()).unwrap();
        subject.exercise.completion = Some(Completion {
            text: "Add a node.".into(),
            declarations: "fn add_node();".to_owned(),
            check: Some(check_id("spec/declared")),
            files: vec!["proto/tasks.proto".to_owned()],
            crates: vec!["tonic".to_owned()],
        });
        subject
    }

    fn grade(declared: Verdict, main: Verdict, rules: &CourseRules) -> Scorecard {
        let subject = with_completion();
        let verdicts = [
            ("spec/declared", declared),
            ("hidden/main", main),
            ("spec/wrong", Verdict::Failed),
        ];
        let result = subject.graded(Verdict::Passed, &verdicts, Vec::new());
        score(&[result], rules, &session())
    }

    #[test]
    fn missing_completion_gives_a_range_from_the_mark_of_the_stubs() {
        let rules = CourseRules::default();
        let with_stubs = grade(Verdict::Passed, Verdict::Failed, &rules);
        let without = grade(Verdict::NotCompiled, Verdict::NotCompiled, &rules);

        assert!(!with_stubs.provisional);
        assert_eq!(without.mark, with_stubs.mark);
        assert_eq!(without.mark_at_most, Some(points(85.0)));
        assert_eq!(without.exercises[0].voided, []);

        let gate = gates::fail_under(&without, 50.0, &rules);
        assert_eq!(gate.outcome, GateOutcome::Failed);
    }

    #[test]
    fn only_inconclusive_checks_can_save_a_gate() {
        let subject = with_completion();
        let verdicts = [
            ("spec/right", Verdict::Passed),
            ("spec/wrong", Verdict::Inconclusive),
        ];
        let result = subject.graded(Verdict::NotCompiled, &verdicts, Vec::new());
        let rules = CourseRules::default();
        let card = score(&[result], &rules, &session());
        assert_eq!(card.mark_at_most, Some(points(100.0)));

        let outcome = |threshold| gates::fail_under(&card, threshold, &rules).outcome;
        assert_eq!(outcome(30.0), GateOutcome::Undecided);
        assert_eq!(outcome(30.01), GateOutcome::Failed);
    }

    #[test]
    fn other_missing_items_give_a_final_mark() {
        let rules = CourseRules::default();
        let card = grade(Verdict::Passed, Verdict::NotCompiled, &rules);

        assert!(!card.provisional);
        assert_eq!(card.exercises[0].missing_completion, None);
    }

    #[test]
    fn failed_build_is_provisional_only_if_it_contradicts_the_completion() {
        for (file, incompatible_crate, at_most) in [
            ("src/lib.rs", None, None),
            ("Cargo.toml", Some("rand"), None),
            ("Cargo.toml", Some("tonic"), Some(100.0)),
            ("proto/tasks.proto", None, Some(100.0)),
        ] {
            let error = CompileError {
                file: file.to_owned(),
                line: 1,
                code: String::new(),
                message: String::new(),
                rendered: String::new(),
                incompatible_crate: incompatible_crate.map(str::to_owned),
                ..CompileError::default()
            };
            let subject = with_completion();
            let result = subject.with(RunResults::BuildFailed {
                errors: vec![error],
                findings: Vec::new(),
            });

            let card = score(&[result], &CourseRules::default(), &session());
            assert_eq!(card.mark_at_most, at_most.map(points), "{file}");
        }
    }

    #[test]
    fn upper_bound_leaves_out_the_checks_of_unwritten_functions() {
        let criteria = vec![
            criterion("core", 40.0, &["hidden/core", "spec/core"]),
            criterion("side", 20.0, &["hidden/side"]),
            criterion("cost", 10.0, &["budget/core"]),
            criterion("rest", 30.0, &["spec/declared"]),
        ];
        let mut subject = subject("ex00", criteria);
        let needs = [(check_id("budget/core"), [check_id("hidden/core")].into())];
        subject.rubric = subject.rubric.with_budget_needs(needs.into());

        let needed_by = |checks: &[&str]| FunctionSteps {
            steps: Vec::new(),
            needed_by: checks.iter().map(ToString::to_string).collect(),
        };
        let exercise = &mut subject.exercise;
        exercise.completion = with_completion().exercise.completion;
        exercise.core_steps = [("put".into(), needed_by(&["hidden/core", "spec/core"]))].into();
        exercise.side = [("len".into(), needed_by(&["hidden/side"]))].into();

        let error = CompileError {
            incompatible_crate: Some("tonic".to_owned()),
            ..CompileError::default()
        };
        let failed_build = subject.with(RunResults::BuildFailed {
            errors: vec![error],
            findings: Vec::new(),
        });
        let partial_build = subject.graded(Verdict::NotCompiled, &[], Vec::new());

        for mut result in [failed_build, partial_build] {
            for (unwritten, at_most) in [("helper", 100.0), ("len", 80.0), ("put", 50.0)] {
                result.placeholders = [unwritten.to_owned()].into();
                let card = score(&[result.clone()], &CourseRules::default(), &session());
                assert_eq!(card.mark_at_most, Some(points(at_most)), "{unwritten}");
            }
        }
    }

    #[test]
    fn required_completion_makes_the_lower_bound_final() {
        let rules = CourseRules {
            requires_completions: true,
            ..CourseRules::default()
        };
        let card = grade(Verdict::NotCompiled, Verdict::NotCompiled, &rules);

        assert_eq!((card.mark, card.mark_at_most), (Some(points(15.0)), None));
        assert!(card.exercises[0].missing_completion.is_some());
    }
}
