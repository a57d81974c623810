//! Grades *lazy solutions*: the reference, with do-nothing bodies in the student's functions.
//!
//! [`functions`] finds those functions, and [`bodies`] proposes bodies such as `{ None }`.
//! [`answers`] adds bodies that always give one of the reference's commonest answers.
//! [`program`] compiles all bodies together. [`one_function`] then tries the bodies one at a time,
//! and [`all_functions`] searches for the best *wholly lazy* solution, which replaces them all.
//!
//! Lazy work is taken to be tidy. It passes the lints and gets no penalties, since a student can
//! avoid those without solving anything.

use std::cell::RefCell;

use serde::{Deserialize, Serialize};

use super::warnings::Warning;
use crate::names::list_some;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_engine::run::result_cache::Key;
use moulinette_model::ids::CheckKind;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::load::Sources;

mod all_functions;
mod answers;
mod bodies;
mod experiment;
mod functions;
pub mod gaps;
mod literal;
mod one_function;
mod program;
mod side_functions;
mod solution;
mod summary;
mod types;

pub(super) use experiment::Passes;
use experiment::{Comparisons, Experiment, Subject};
use functions::Function;

/// The results of the lazy solutions of one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Study {
    /// The best wholly lazy solution, if there is any.
    best: Option<Best>,
    /// The functions of the starter that no check calls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    untested: Vec<String>,
    /// The functions of the starter that lose points with every lazy body.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) well_tested: Vec<String>,
    /// The tests that call none of the student's functions.
    #[serde(skip_serializing_if = "Passes::is_empty")]
    pub(super) idle_tests: Passes,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<Warning>,
}

/// The wholly lazy solution with the highest mark.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Best {
    /// The checks that the solution passes, without the lints.
    passes: Passes,
    /// The lints that the grader would count for the solution.
    #[serde(default, skip_serializing_if = "Passes::is_empty")]
    lints: Passes,
    /// Whether lazy bodies pass every check other than the lints.
    passes_every_check: bool,
    /// Whether a body repeats an answer of the reference.
    repeats_answers: bool,
    /// The bodies that earn the mark, for a message. Empty if no check that passes calls any.
    bodies: String,
}

impl Study {
    /// Returns whether a function loses no points with a lazy body.
    pub(super) fn has_lazy_body(&self, function: &str) -> bool {
        let name = format!("lazy/{function}");
        self.warnings.iter().any(|warning| warning.name() == name)
    }
}

impl Best {
    /// Returns whether this work makes the exercise invalid. Repeated answers do not, since they
    /// pass every exercise that has one test for each function.
    fn is_invalidating(&self) -> bool {
        self.passes_every_check && !self.repeats_answers
    }
}

/// Grades the lazy solutions of an exercise, unless the results are cached. The reference must pass
/// its checks.
pub(crate) async fn study(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<Study, RunError> {
    // 1. Find the student's functions, and propose lazy bodies.
    let mut subject = read_subject(grader, package, rules);
    if subject.functions.is_empty() {
        return Ok(Study::default());
    }
    let key = cache_key(&subject);
    if let Some(cache) = &grader.cache
        && let Some((mut study, comparisons)) = cache.get_value::<(Study, Comparisons)>(key)
        && subject.agrees_with(&comparisons)
    {
        if let Some(best) = &mut study.best {
            best.lints = subject.list_earned_lints(&best.passes).await?;
        }
        return Ok(study);
    }

    // 2. Compile the bodies that have the right type.
    answers::add_bodies(&mut subject).await?;
    let experiment = match Experiment::prepare(&subject).await? {
        Ok(experiment) => experiment,
        Err(failure) => {
            let study = describe_failed_build(&failure);
            if let Some(cache) = &grader.cache
                && failure.is_decided()
            {
                cache.insert_value(key, &(&study, Comparisons::new()));
            }
            return Ok(study);
        }
    };

    // 3. Try the bodies all together, and one at a time.
    let (together, alone, capping) = tokio::try_join!(
        all_functions::find(&experiment),
        one_function::find(&experiment),
        side_functions::find(&experiment)
    )?;

    // 4. Describe the results.
    let mut study = Study {
        best: None,
        untested: list_untested(&experiment, &alone),
        well_tested: list_well_tested(&subject, &alone),
        idle_tests: experiment.list_idle_tests(),
        warnings: describe_functions(&subject, &alone, together.as_ref()),
    };
    study.warnings.extend(capping);
    if let Some(together) = &together {
        study.best = Some(describe_best(&subject, together).await?);
        study.warnings.extend(describe_checks(&subject, together));
    }
    // Work that passes everything is reported once, and not for each function and check.
    if study
        .best
        .as_ref()
        .is_some_and(|best| best.passes_every_check)
    {
        study.warnings.clear();
    }
    for (check, reason) in experiment.faults.borrow().iter() {
        let cause = reason.lines().next().unwrap_or_default();
        let message = "the check breaks on lazy work, which then gets no final mark";
        study
            .warnings
            .push(Warning::new("broken", check, message).with_detail(cause));
    }

    if let Some(cache) = &grader.cache
        && !experiment.is_undecided.get()
    {
        cache.insert_value(key, &(&study, subject.comparisons.take()));
    }
    Ok(study)
}

fn read_subject<'a>(
    grader: &'a Grader,
    package: &'a Package,
    rules: &'a CourseRules,
) -> Subject<'a> {
    let reference = reference::sources(&grader.env.course, package);
    read_solution(grader, package, rules, reference)
}

/// Like [`read_subject`], with any right solution as the `reference`.
fn read_solution<'a>(
    grader: &'a Grader,
    package: &'a Package,
    rules: &'a CourseRules,
    reference: Sources,
) -> Subject<'a> {
    let starter = reference::starter(&grader.env.course, package);

    let targets = package.suite.targets.iter();
    let roots: Vec<&str> = targets.map(|target| target.path.as_str()).collect();
    let functions = functions::find(&reference, &starter, &roots, package.suite.has_cases);
    Subject {
        grader,
        package,
        rules,
        reference,
        roots,
        functions,
        comparisons: RefCell::default(),
    }
}

/// Returns the key of everything that a study depends on, apart from the rubric.
fn cache_key(subject: &Subject<'_>) -> Key {
    let Subject {
        grader,
        package,
        reference,
        functions,
        ..
    } = subject;
    let counted = Scope::Only(subject.counted_checks());
    let describe = |it: &Function| format!("{} {:?} {}", it.name, it.bodies, it.is_in_starter);
    let inputs = Vec::from_iter(functions.iter().map(describe));

    let label = format!(
        "study of lazy work {} {inputs:?}",
        env!("CARGO_PKG_VERSION")
    );
    grader
        .verdict_key(package, reference, &counted)
        .with(&label)
}

/// Returns the study of an exercise whose reference does not compile with the lazy bodies added.
fn describe_failed_build(failure: &RunResults) -> Study {
    let mut lines = reference::describe_rejection(failure);
    // The first line names the kind of failure, and each further line is an error.
    lines.truncate(2);
    let message = format!(
        "no lazy solutions were graded, because their bodies cannot be added to the reference: {}",
        lines.join(": ")
    );

    Study {
        warnings: vec![Warning::new("lazy-work", "not-graded", message)],
        ..Study::default()
    }
}

async fn describe_best(
    subject: &Subject<'_>,
    together: &all_functions::Findings,
) -> Result<Best, RunError> {
    let lints = subject.list_earned_lints(&together.passes).await?;
    let checks = subject.counted_checks();

    Ok(Best {
        passes: together.passes.clone(),
        lints,
        passes_every_check: checks.iter().all(|id| together.passes.contains(id)),
        repeats_answers: together
            .bodies
            .iter()
            .any(|(&function, &body)| subject.functions[function].is_answer(body)),
        bodies: solution::describe(&subject.functions, &together.bodies),
    })
}

/// Returns the names of the starter's functions that no check calls.
fn list_untested(experiment: &Experiment<'_>, alone: &one_function::Findings) -> Vec<String> {
    let mut names = Vec::new();
    for &index in alone.survivors.keys() {
        if experiment.is_untested(index) {
            names.push(experiment.subject.functions[index].name.clone());
        }
    }
    names
}

/// Returns the names of the starter's functions that lose points with every lazy body.
fn list_well_tested(subject: &Subject<'_>, alone: &one_function::Findings) -> Vec<String> {
    let mut names = Vec::new();
    for (index, function) in subject.functions.iter().enumerate() {
        if function.is_in_starter && !alone.survivors.contains_key(&index) {
            names.push(function.name.clone());
        }
    }
    names
}

/// Returns a warning for each function whose lazy body loses no points, or is noticed only by tests.
fn describe_functions(
    subject: &Subject<'_>,
    alone: &one_function::Findings,
    together: Option<&all_functions::Findings>,
) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for (&index, &body) in &alone.survivors {
        let function = &subject.functions[index];
        let message = "a function loses no points with a lazy body; add a test that the body fails";
        let body = solution::shorten(&function.bodies[body]);
        let detail = format!("`{body}` in {}", function.file);
        warnings.push(Warning::new("lazy", &function.name, message).with_detail(detail));
    }

    for unnoticed in &alone.unnoticed {
        // The checks that wholly lazy work passes have warnings of their own.
        let mut checks = unnoticed.checks.clone();
        checks.retain(|check| together.is_none_or(|found| !found.fooled.contains_key(check)));
        if checks.is_empty() {
            continue;
        }

        let function = &subject.functions[unnoticed.function];
        let message = "other checks call a function, but only the tests notice a lazy body";
        let body = solution::shorten(&function.bodies[unnoticed.body]);
        let detail = format!("`{body}` passes {}", list_some(checks));
        warnings.push(Warning::new("unnoticed", &function.name, message).with_detail(detail));
    }
    warnings
}

/// Returns a warning for each hidden check and budget that wholly lazy work passes.
fn describe_checks(subject: &Subject<'_>, together: &all_functions::Findings) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for (check, bodies) in &together.fooled {
        // A test or a case has one input, so some constant passes it in most exercises.
        if matches!(check.kind(), CheckKind::Hidden | CheckKind::Budget) {
            let bodies = solution::describe(&subject.functions, bodies);
            let message =
                "lazy work passes a check; let the check demand an answer that takes work";
            warnings.push(Warning::new("lazy-check", check, message).with_detail(bodies));
        }
    }
    warnings
}
