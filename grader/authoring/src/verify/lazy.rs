//! Grades *lazy solutions*: the reference, with do-nothing bodies in the student's functions.
//!
//! [`functions`] finds those functions, and [`bodies`] proposes bodies such as `{ None }`.
//! [`program`] compiles all bodies together. [`one_function`] then tries the bodies one at a time,
//! and [`all_functions`] searches for the best *wholly lazy* solution, which replaces them all.
//!
//! Lazy work is taken to be tidy. It passes the lints and gets no penalties, since a student can
//! avoid those without solving anything.

use serde::{Deserialize, Serialize};

use super::warnings::Warning;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_engine::run::result_cache::Key;
use moulinette_model::ids::CheckKind;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;

mod all_functions;
mod bodies;
mod experiment;
mod functions;
mod one_function;
mod program;
mod solution;
mod summary;
mod types;

use experiment::{Experiment, Passes, Subject};
pub(super) use summary::Summary;

/// The results of the lazy solutions of one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Study {
    /// The best wholly lazy solution, if there is any.
    best: Option<Best>,
    warnings: Vec<Warning>,
}

/// The wholly lazy solution with the highest mark.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Best {
    /// The percentage of the points that checks give.
    pub(crate) mark: Points,
    /// Whether lazy bodies pass every check other than the lints.
    pub(crate) passes_every_check: bool,
    /// The bodies that earn the mark, for a message. Empty if no check that passes calls any.
    bodies: String,
}

/// Grades the lazy solutions of an exercise, unless the results are cached. The reference must pass
/// its checks.
pub(super) async fn study(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<Study, RunError> {
    // 1. Find the student's functions, and propose lazy bodies.
    let subject = read_subject(grader, package, rules);
    if subject.functions.is_empty() {
        return Ok(Study::default());
    }
    let key = cache_key(&subject);
    if let Some(cache) = &grader.cache
        && let Some(study) = cache.get_value(key)
    {
        return Ok(study);
    }

    // 2. Compile the bodies that have the right type.
    let experiment = match Experiment::prepare(&subject).await? {
        Ok(experiment) => experiment,
        Err(failure) => return Ok(describe_failed_build(&failure)),
    };

    // 3. Try the bodies all together, and one at a time.
    let (together, alone) = tokio::try_join!(
        all_functions::find(&experiment),
        one_function::find(&experiment)
    )?;

    // 4. Describe the results.
    let mut study = Study {
        best: None,
        warnings: describe_functions(&subject, &alone, together.as_ref()),
    };
    if let Some(together) = &together {
        study.best = Some(describe_best(&subject, together).await?);
        study.warnings.extend(describe_checks(&subject, together));
    }
    for (check, reason) in experiment.faults.borrow().iter() {
        let cause = reason.lines().next().unwrap_or_default();
        let message = format!("the check breaks on lazy work, which then gets no mark: {cause}");
        study.warnings.push(Warning::new("broken", check, message));
    }

    if let Some(cache) = &grader.cache
        && !experiment.is_undecided.get()
    {
        cache.insert_value(key, &study);
    }
    Ok(study)
}

/// Returns the best wholly lazy work for an exercise, if there is any. The starter is lazy work too,
/// and passes the checks `passed_by_starter`. The reference must pass its checks.
pub(crate) async fn find_best(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    passed_by_starter: &Passes,
) -> Result<Option<Best>, RunError> {
    let subject = read_subject(grader, package, rules);
    if !subject.functions.is_empty()
        && let Ok(experiment) = Experiment::prepare(&subject).await?
        && let Some(together) = all_functions::find(&experiment).await?
    {
        let mut best = describe_best(&subject, &together).await?;
        best.mark = best.mark.max(subject.mark(passed_by_starter));
        return Ok(Some(best));
    }
    Ok(None)
}

fn read_subject<'a>(
    grader: &'a Grader,
    package: &'a Package,
    rules: &'a CourseRules,
) -> Subject<'a> {
    let reference = reference::sources(&grader.env.course, package);
    let starter = reference::starter(&grader.env.course, package);

    let targets = package.suite.targets.iter();
    let roots: Vec<&str> = targets.map(|target| target.path.as_str()).collect();
    let functions = functions::find(&reference, &starter, &roots, package.suite.has_cases);
    Subject {
        grader,
        package,
        rules,
        reference,
        functions,
    }
}

/// Returns the key of everything that a study depends on. Unlike the results of checks, a study
/// depends on the rubric, which guides the search.
fn cache_key(subject: &Subject<'_>) -> Key {
    let Subject {
        grader,
        package,
        rules,
        reference,
        functions,
    } = subject;
    let results_key = grader.cache_key(package, reference, &Scope::All);
    let inputs = format!("{results_key} {:?} {rules:?} {functions:?}", package.rubric);
    Key::new(
        reference.digest(),
        &["lazy", env!("CARGO_PKG_VERSION"), &inputs],
    )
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
        best: None,
        warnings: vec![Warning::new("lazy-work", "not-graded", message)],
    }
}

async fn describe_best(
    subject: &Subject<'_>,
    together: &all_functions::Findings,
) -> Result<Best, RunError> {
    let mark = subject.mark_with_lints(&together.passes).await?;
    let checks = subject.counted_checks();

    Ok(Best {
        mark,
        passes_every_check: checks.iter().all(|id| together.passes.contains(id)),
        bodies: solution::describe(&subject.functions, &together.bodies),
    })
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
        let message = format!(
            "this function ({}:{}) loses no points with the body `{}`",
            function.file, function.line, function.bodies[body]
        );
        warnings.push(Warning::new("lazy", &function.name, message));
    }

    for unnoticed in &alone.unnoticed {
        // The checks that wholly lazy work passes have warnings of their own.
        let mut checks = unnoticed.checks.clone();
        checks.retain(|check| together.is_none_or(|found| !found.fooled.contains_key(check)));
        let callers = match checks.as_slice() {
            [] => continue,
            [only] => format!("`{only}` calls"),
            [first, second] => format!("`{first}` and `{second}` call"),
            [first, others @ ..] => format!("`{first}` and {} other checks call", others.len()),
        };

        let function = &subject.functions[unnoticed.function];
        let message = format!(
            "{callers} this function, but only the tests notice the body `{}`",
            function.bodies[unnoticed.body]
        );
        warnings.push(Warning::new("unnoticed", &function.name, message));
    }
    warnings
}

/// Returns a warning for each hidden check, budget and case that wholly lazy work passes.
fn describe_checks(subject: &Subject<'_>, together: &all_functions::Findings) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for (check, bodies) in &together.fooled {
        // A test has one input, so some constant passes it in most exercises.
        if check.kind() != CheckKind::Spec {
            let bodies = solution::describe(&subject.functions, bodies);
            let message = format!("lazy work passes this check, with {bodies}");
            warnings.push(Warning::new("lazy", check, message));
        }
    }
    warnings
}
