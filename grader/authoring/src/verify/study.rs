//! Runs the checks of a `checks.rs` on the reference with many inputs. This finds rare panics, and
//! generators whose inputs test little.

use super::warnings::Warning;
use super::{Problem, cached};
use moulinette_course::catalog::Package;
use moulinette_course::checks;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_engine::run::study::{self, Answers, Study};

/// An event is rare if it happens in at most one of this many calls.
const RARE_ONE_IN: u32 = 20;

/// Returns the mistakes and the weaknesses of the exercise's `checks.rs`, if it has one.
pub(super) async fn examine(
    grader: &Grader,
    package: &Package,
) -> Result<(Vec<Problem>, Vec<Warning>), RunError> {
    let path = checks::path(&package.exercise.id);

    let mut problems = Vec::new();
    let mut warnings = Vec::new();
    for study in study_checks(grader, package).await? {
        if let Some(mistake) = &study.mistake {
            let message = format!("`{}` has a mistake: {mistake}", study.name);
            problems.push(Problem::new(&path, message));
        }
        if study.is_cut_short {
            warnings.push(warn_of_few_inputs(&study));
        }
        warnings.extend(find_weaknesses(&study));
    }
    Ok((problems, warnings))
}

/// Returns the study of each check, from the cache if possible.
async fn study_checks(grader: &Grader, package: &Package) -> Result<Vec<Study>, RunError> {
    let course = &grader.env.course;
    let names = checks::names(course, &package.exercise.id);
    if names.is_empty() {
        return Ok(Vec::new());
    }

    cached::with_kit(grader, package, "study", async |context| {
        study::reference(context, names).await
    })
    .await
}

fn warn_of_few_inputs(study: &Study) -> Warning {
    let count = study.answers.first().map_or(0, |answers| answers.calls);
    let message =
        "the reference is so slow that a rare panic may be missed; generate smaller inputs";
    let detail = format!("only {count} inputs were tried");
    Warning::new("few-inputs", &study.name, message).with_detail(detail)
}

fn find_weaknesses(study: &Study) -> Vec<Warning> {
    match study.answers.as_slice() {
        [] => Vec::new(),
        [call] => Vec::from_iter(examine_call(call)),
        [constructor, operations @ ..] => examine_sequences(constructor, operations),
    }
}

/// Returns the weakness of a check that makes a single call.
fn examine_call(answers: &Answers) -> Option<Warning> {
    let check = &answers.function;

    // A check without arguments is one example, and has one answer.
    if !answers.has_arguments {
        return None;
    }

    if answers.commonest.is_empty() && is_nearly_constant(answers) {
        let message = "the check returns nothing and has no `&mut` argument, so it notices only \
            panics; return the value to compare";
        return Some(Warning::new("same-answer", check, message));
    }
    if is_nearly_constant(answers) {
        let advice = "generate more inputs with other answers, for example by mixing valid and \
            invalid inputs with `prop_oneof!`";
        return Some(warn_of_same_answer(check, answers, advice));
    }

    let advice = "generate more valid inputs, and mix them with the others by `prop_oneof!`";
    warn_of_rare_success(check, answers, advice)
}

/// Returns the weaknesses of a check that calls a constructor and then operations.
fn examine_sequences(constructor: &Answers, operations: &[Answers]) -> Vec<Warning> {
    let check = &constructor.function;

    let advice = "operations run only after a success, so generate more valid arguments";
    if let Some(warning) = warn_of_rare_success(check, constructor, advice) {
        return vec![warning];
    }

    let advice = "add the operations that prepare it, give equal keys the same generator in all \
        `#[inputs]`, or narrow its generators";
    let mut warnings = Vec::new();
    for operation in operations {
        let subject = format!("{check}/{}", operation.function);

        // It is normal for an operation to succeed nearly always, and for one without arguments,
        // such as `capacity`, to be constant.
        let should_vary = operation.has_arguments
            && operation.successes.is_none()
            && !operation.commonest.is_empty();
        if should_vary && is_nearly_constant(operation) {
            warnings.push(warn_of_same_answer(&subject, operation, advice));
        }
        warnings.extend(warn_of_rare_success(&subject, operation, advice));
    }

    if warnings.is_empty() && operations.iter().all(is_nearly_constant) {
        let message = "each operation nearly always gives the same answer, so the state of the \
            object is hardly compared; add an operation that shows the state";
        warnings.push(Warning::new("same-answer", check, message));
    }
    warnings
}

fn warn_of_same_answer(subject: &str, answers: &Answers, advice: &str) -> Warning {
    let answer = &answers.commonest;
    let share = describe_share(answers.commonest_count, answers);
    let message = format!("the reference nearly always gives one answer; {advice}");
    Warning::new("same-answer", subject, message).with_detail(format!("`{answer}` in {share}"))
}

/// Returns a warning if the function hardly ever returns `Ok`, `Some` or `true`.
fn warn_of_rare_success(subject: &str, answers: &Answers, advice: &str) -> Option<Warning> {
    let successes = answers.successes.filter(|count| is_rare(*count, answers))?;

    let share = describe_share(successes, answers);
    let message = format!("the call rarely succeeds on the reference; {advice}");
    Some(Warning::new("rare-success", subject, message).with_detail(share))
}

fn is_nearly_constant(answers: &Answers) -> bool {
    is_rare(answers.calls - answers.commonest_count, answers)
}

fn is_rare(count: u32, answers: &Answers) -> bool {
    count <= answers.calls / RARE_ONE_IN
}

fn describe_share(count: u32, answers: &Answers) -> String {
    format!("{count} of {} calls", answers.calls)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns 1,000 answers of `function`, of which `count` are `commonest`.
    fn answers(function: &str, commonest: &str, count: u32, successes: Option<u32>) -> Answers {
        Answers {
            function: function.to_owned(),
            has_arguments: true,
            calls: 1000,
            successes,
            commonest: commonest.to_owned(),
            commonest_count: count,
        }
    }

    #[track_caller]
    fn assert_warns(answers: &[Answers], expected: &[&str]) {
        let warnings = find_weaknesses(&Study {
            name: answers[0].function.clone(),
            mistake: None,
            answers: answers.to_vec(),
            is_cut_short: false,
        });

        assert_eq!(warnings.len(), expected.len(), "{warnings:?}");
        for (warning, name) in warnings.iter().zip(expected) {
            assert!(format!("{warning:?}").contains(&format!("{name:?}")));
        }
    }

    #[test]
    fn a_single_call_needs_different_answers() {
        assert_warns(&[answers("f", "false", 900, Some(100))], &[]);
        assert_warns(&[answers("f", "0", 990, None)], &["same-answer/f"]);
        assert_warns(&[answers("f", "", 1000, None)], &["same-answer/f"]);
        assert_warns(&[answers("f", "Err(A)", 600, Some(9))], &["rare-success/f"]);
    }

    #[test]
    fn an_operation_may_always_succeed_but_must_not_always_fail() {
        let new = || answers("f", "", 1000, None);
        let put = || answers("put", "Ok(())", 1000, Some(1000));
        let get = |successes| answers("get", "None", 1000 - successes, Some(successes));

        assert_warns(&[new(), put(), get(300)], &[]);
        assert_warns(&[new(), put(), get(3)], &["rare-success/f/get"]);
        assert_warns(&[new(), put()], &["same-answer/f"]);
        assert_warns(
            &[new(), put(), answers("count", "0", 999, None)],
            &["same-answer/f/count"],
        );
    }
}
