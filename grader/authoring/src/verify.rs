//! Checks that references, templates, mutants and samples get their expected results.
//!
//! Verification uses the same phases as grading. A course is valid if verification finds no
//! problems, and its author has accepted each blocking warning.
//!
//! In these modules, a *case* is a [`VerifyCase`]: a crate together with the results that it must
//! get. It has nothing to do with the cases of a program.

use std::fmt;
use std::ops::Range;

use crate::leaks;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_model::rules::CourseRules;

mod batch;
mod cached;
mod cap;
pub mod case;
pub mod concepts;
pub mod core_api;
mod crates;
pub mod files;
mod function_bodies;
pub mod generated;
pub(crate) mod lazy;
mod margins;
mod metamutant;
pub mod mutants;
mod never_failed;
pub mod new_checks;
pub mod record;
mod reference_and_template;
mod results;
mod review;
pub mod samples;
pub mod seeds;
mod selection;
mod side_functions;
mod stages;
mod starter;
mod starter_result;
mod steps;
mod study;
mod translations;
mod unchanged;
mod walk;
mod warnings;
mod weaknesses;
mod written_tests;

use case::{Outcome, VerifyCase};
pub use crates::describe_unlocked_general;
pub use lazy::gaps;
use mutants::Mutant;
pub(crate) use reference_and_template::template_sources;
pub use results::score_results;
pub use review::Review;
pub use selection::Selection;
use starter_result::StarterResult;
pub(crate) use starter_result::is_compiling_the_task;
pub use unchanged::Unchanged;
pub use warnings::Warnings;
pub use weaknesses::{Assessment, Weaknesses};
use written_tests::Subject;

/// A fault in the course.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// The file or folder, relative to the course.
    location: String,
    /// The fault and its remedy.
    message: String,
}

impl Problem {
    fn new(location: impl Into<String>, message: impl ToString) -> Self {
        Self {
            location: location.into(),
            message: message.to_string(),
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.location, self.message)
    }
}

/// The result of verifying one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Verification {
    /// The faults found, apart from those of the [`Review`].
    pub problems: Vec<Problem>,
    /// The weaknesses found, apart from those of the [`Review`].
    pub weaknesses: Weaknesses,
    /// The judgement of all weaknesses.
    pub assessment: Assessment,
    /// A line for each budget, with the reference's measurement and the limit.
    pub budget_figures: Vec<String>,
    /// The results of the mutants in mutants.toml, each of which must be caught.
    pub mutants: Tally,
    /// The results of the variants of the reference that test the cap, which limits the points of
    /// work that fails a critical check.
    pub cap_cases: Tally,
    /// The results of the samples.
    pub samples: Tally,
    /// The number of mutants for which a student's report offers a `#[test]` that was shown to fail
    /// on the mutant and to pass on the reference. `None` if no test was tried, because the
    /// reference is wrong or was not selected, or if checks were left out.
    pub proven_tests: Option<usize>,
    /// Whether any case or lazy solution was graded.
    pub has_graded: bool,
    /// The number of verified crates whose results came from the cache.
    pub cached: usize,
    /// Whether checks were left out on mutants or samples, because the record vouches for them.
    pub is_narrowed: bool,
}

/// The number of verified crates of one kind, such as mutants, and how many of them got their
/// expected results. Displayed as `right/total`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    /// The number of crates that got their expected results.
    right: usize,
    /// The number of crates that were graded.
    pub total: usize,
}

impl Tally {
    fn of(outcomes: &[Outcome]) -> Self {
        Self {
            right: outcomes.iter().filter(|outcome| outcome.is_right()).count(),
            total: outcomes.len(),
        }
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.right, self.total)
    }
}

/// Verifies one exercise, whose files have had the `review`: grades the cases that `selection`
/// chooses. Returns the further problems and the counts of cases. `earlier` are the weaknesses that
/// the exercise had when it was last valid, and `unchanged` the results that still hold since then.
///
/// Here a *case* is a crate with the results that it must get: the reference, the starter, a mutant
/// (the reference with a deliberate mistake) or a sample submission.
pub async fn exercise(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    selection: Selection<'_>,
    review: &Review,
    earlier: Option<&Weaknesses>,
    unchanged: &Unchanged,
) -> Result<Verification, RunError> {
    let course = &grader.env.course;
    let id = &package.exercise.id;

    let mut problems = Vec::new();
    if let Some(reason) = grader.unsupported(package) {
        let message = format!("cannot be verified: {reason}");
        problems.push(Problem::new(format!("exercises/{id}"), message));
        return Ok(Verification {
            problems,
            ..Verification::default()
        });
    }

    // 1. Search the output of a build script for text from the solution.
    if has_script_outputs(package) {
        problems = find_leaks(grader, package).await?;
        problems.retain(|leak| !review.problems.contains(leak));
    }

    // 2. Grade the cases.
    let mut plan = Plan::new(course, package, rules, selection);
    let (mutants, samples) =
        plan.cases[plan.mutants.start..].split_at_mut(plan.samples.start - plan.mutants.start);
    let is_narrowed = unchanged.narrow(grader, package, mutants, samples);
    let outcomes = case::run(grader, package, &plan.cases).await?;

    let mut weaknesses = Weaknesses::default();
    let mut warnings = Vec::new();
    if let Some(outcome) = plan.starter_outcome(package, &outcomes) {
        weaknesses.starter = StarterResult::new(&outcome.checks, &outcome.errors);
        warnings.extend(starter::warn_of_signatures(
            course,
            package,
            &outcome.checks,
        ));
        problems.extend(check_errors_earn_nothing(grader, package).await?);
    }

    // 3. Make the further tests that rely on a correct reference.
    let mut proven_tests = None;
    let mut budget_figures = Vec::new();
    let is_reference_right = plan.has_reference && outcomes[REFERENCE].is_right();
    if is_reference_right {
        let reference = &outcomes[REFERENCE];
        budget_figures = reference_and_template::describe_budgets(reference);
        warnings.extend(reference_and_template::warn_of_lints(
            package, rules, reference,
        ));
        weaknesses.penalized_reference =
            reference_and_template::warn_of_penalties(package, rules, reference);

        // Compare the public checks with `cargo test` in a student's repository. That builds all
        // dependencies again, so a run of selected cases leaves this step out.
        if selection.is_everything() {
            for message in walk::differences(grader, package, rules).await? {
                problems.push(Problem::new(format!("templates/{id}"), message));
            }
            problems.extend(walk::check_starter(grader, package, rules).await?);
            warnings.extend(walk::warn_of_extension_tests(grader, package, rules).await?);
            warnings.extend(walk::warn_of_unknown_items(grader, package).await?);
        }

        // Run the checks of a `checks.rs` on the reference with many more inputs.
        let (mistakes, weak_checks) = study::examine(grader, package).await?;
        problems.extend(mistakes);
        warnings.extend(weak_checks);

        // Compare the steps of a hand-written protocol with those that the checks take.
        let (unused_steps, ungenerated_steps) = steps::examine(grader, package).await?;
        problems.extend(unused_steps);
        warnings.extend(ungenerated_steps);

        // Prove that each mutant's counterexample, and the test that a report offers for it, fail on
        // that mutant and pass on correct work.
        let subject = |index: usize| Subject {
            case: &plan.cases[index],
            version: outcomes[index].version.clone(),
        };
        let mutants = plan.mutants.clone().map(subject).collect();
        let is_correct = |index: &usize| outcomes[*index].passes_everything();
        let correct = plan
            .samples
            .clone()
            .filter(is_correct)
            .map(subject)
            .collect();
        let proof =
            written_tests::prove(grader, package, subject(REFERENCE), correct, mutants).await?;
        proven_tests = (!is_narrowed).then_some(proof.proven);
        problems.extend(proof.problems);
    }

    // 4. Report the cases that did not get their expected results, or came too close to a timeout.
    problems.extend(describe_wrong_outcomes(&plan.cases, &outcomes));

    let reference = selection.is_everything().then_some(REFERENCE);
    for index in plan.samples.clone().chain(reference) {
        let case = &plan.cases[index];
        problems.extend(margins::examine(grader, package, case, &outcomes[index]).await?);
    }

    // 5. Grade lazy solutions, unless the reference that they are derived from is wrong.
    if selection.has_lazy_solutions() && (is_reference_right || !plan.has_reference) {
        weaknesses.lazy = lazy::study(grader, package, rules).await?;
    }
    weaknesses.warnings = warnings;
    if let Some(earlier) = earlier {
        weaknesses.find_regressions(earlier);
    }

    let is_complete = is_reference_right && selection.is_everything();
    Ok(Verification {
        problems,
        assessment: weaknesses.assess(course, package, rules, review, is_complete),
        weaknesses,
        budget_figures,
        mutants: Tally::of(&outcomes[plan.mutants]),
        // These test the cap on the points of work that fails a critical check.
        cap_cases: Tally::of(&outcomes[plan.cap_cases]),
        samples: Tally::of(&outcomes[plan.samples]),
        proven_tests,
        has_graded: !outcomes.is_empty() || selection.has_lazy_solutions(),
        cached: outcomes.iter().filter(|outcome| outcome.cached).count(),
        is_narrowed,
    })
}

/// Returns a problem if the untouched starter would earn points by having its errors replaced.
pub async fn check_errors_earn_nothing(
    grader: &Grader,
    package: &Package,
) -> Result<Option<Problem>, RunError> {
    match grader.check_starter(package).await {
        Ok(()) => Ok(None),
        Err(RunError::Starter { percentage, .. }) => {
            let message = format!(
                "the starter would earn {percentage} % with its compile errors replaced, so `grade` \
                 gives no marks; correct the starter, or add `compile_error = 100` below \
                 `[penalties]` in rubrics/{}.toml",
                package.exercise.id
            );
            let location = reference_and_template::template_location(package);
            Ok(Some(Problem::new(location, message)))
        }
        Err(error) => Err(error),
    }
}

/// Returns whether students may get files that a build script writes.
fn has_script_outputs(package: &Package) -> bool {
    package.exercise.generated || !package.exercise.earlier.is_empty()
}

/// Returns a problem for each file that students get and that contains text from a solution.
pub async fn find_leaks(grader: &Grader, package: &Package) -> Result<Vec<Problem>, RunError> {
    // Only the output of a build script needs the kit, which may take long to build.
    let mut outputs = None;
    if has_script_outputs(package) {
        let label = format!(
            "script outputs {} {:?}",
            package.key, package.exercise.may_publish
        );
        let read = cached::with_kit(grader, package, &label, async |context| {
            Ok(leaks::read_script_outputs(&context.kit, package))
        });
        outputs = Some(read.await?);
    }

    let mut problems = Vec::new();
    for leak in leaks::find(&grader.env.course, package, outputs.as_ref()) {
        problems.push(Problem::new(&leak.location, leak.message()));
    }
    Ok(problems)
}

/// The result of verifying the part of an exercise that one assignment counts.
pub struct PartVerification {
    /// The faults of the reference.
    pub problems: Vec<Problem>,
    /// The faults of the starter, such as passing the tests. These leave the part valid, because
    /// the instructor chooses the tests in course.toml.
    pub warnings: Vec<Problem>,
}

/// Verifies the part of an exercise that one assignment counts. `package` has only the tests of
/// that part. The reference must pass them all.
pub async fn part(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<PartVerification, RunError> {
    let course = &grader.env.course;
    let reference = reference_and_template::reference_case(course, package, rules);
    let must_fail = Vec::new();
    let template = reference_and_template::template_case(course, package, must_fail);

    let mut cases = vec![reference];
    cases.extend(template);
    let outcomes = case::run(grader, package, &cases).await?;

    let found = describe_wrong_outcomes(&cases, &outcomes);
    let is_of_reference = |problem: &Problem| problem.location == cases[REFERENCE].location;
    let (problems, warnings) = found.into_iter().partition(is_of_reference);
    Ok(PartVerification { problems, warnings })
}

/// Returns a problem for each way in which a verified crate, such as a mutant, did not get its
/// expected results. `outcomes` has an element for each of `cases`.
fn describe_wrong_outcomes(cases: &[VerifyCase<'_>], outcomes: &[Outcome]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (case, outcome) in cases.iter().zip(outcomes) {
        for message in &outcome.differences {
            problems.push(Problem::new(&case.location, message));
        }
    }
    problems
}

/// The index of the reference among the crates of a [`Plan`], if the reference is selected.
const REFERENCE: usize = 0;

/// The crates that `verify` grades for one exercise, each with its expected results. The crates are
/// run as one list, so that similar crates can be compiled together.
struct Plan<'p> {
    cases: Vec<VerifyCase<'p>>,
    /// Whether the reference is selected. It is then the first of `cases`.
    has_reference: bool,
    /// The indices in `cases` of the mutants that mutants.toml declares.
    mutants: Range<usize>,
    /// The indices in `cases` of the mutants that test when points are capped.
    cap_cases: Range<usize>,
    /// The indices in `cases` of the samples.
    samples: Range<usize>,
}

impl<'p> Plan<'p> {
    /// Returns the cases that `verify` must grade for the exercise `package`, as far as `selection`
    /// chooses them. One invalid mutant leaves out all mutants, and one invalid sample all samples.
    /// The [`Review`] reports these faults.
    ///
    /// A case is a crate with the results that it must get. A mutant is the reference with a
    /// deliberate mistake, and a sample is an example submission.
    fn new(
        course: &Course,
        package: &'p Package,
        rules: &'p CourseRules,
        selection: Selection<'_>,
    ) -> Self {
        let mut mutants = Vec::new();
        let mut never_failed = Vec::new();
        if let Ok(valid) = mutants::read(course, package) {
            mutants = valid;

            // Every check must be seen to fail at least once. So the starter must fail each check
            // that no mutant or sample is declared to fail.
            never_failed = never_failed::checks(course, package, &mutants);
        }
        let sample_cases = samples::cases(course, package, rules).unwrap_or_default();

        // The reference and the starter (template) come first, and then the copies of the reference
        // in which side functions or later stages are unwritten.
        let reference = reference_and_template::reference_case(course, package, rules);
        let has_reference = selection.matches(&reference.location);
        let mut cases = vec![reference];
        if let Some(template) = reference_and_template::template_case(course, package, never_failed)
        {
            cases.push(template);
        }
        cases.extend(side_functions::cases(course, package));
        cases.extend(stages::cases(course, package));
        cases.retain(|case| selection.matches(&case.location));

        // Each mutant must be caught by its checks. A mutant may give a second case, which tests
        // the cap. A mutant that is declared `harmless` must keep all invariants, and a mutant
        // that is declared `safety` must violate an invariant.
        let mutant_cases = mutants.iter().map(Mutant::case).collect();
        let cap_cases = cap::mutant_cases(course, package, &mutants);

        // Append the other cases that are selected.
        let mutant_indices = append_selected(&mut cases, mutant_cases, selection);
        let cap_indices = append_selected(&mut cases, cap_cases, selection);
        let sample_indices = append_selected(&mut cases, sample_cases, selection);
        Self {
            mutants: mutant_indices,
            cap_cases: cap_indices,
            samples: sample_indices,
            cases,
            has_reference,
        }
    }

    /// Returns the starter's outcome among the `outcomes` of the cases, if the starter was selected.
    fn starter_outcome<'o>(
        &self,
        package: &Package,
        outcomes: &'o [Outcome],
    ) -> Option<&'o Outcome> {
        let location = reference_and_template::template_location(package);
        let index = self
            .cases
            .iter()
            .position(|case| case.location == location)?;
        outcomes.get(index)
    }
}

/// Appends to `cases`, the crates that `verify` will grade, the `candidates` that `selection`
/// chooses. Returns the range of indices that the appended crates have.
fn append_selected<'p>(
    cases: &mut Vec<VerifyCase<'p>>,
    mut candidates: Vec<VerifyCase<'p>>,
    selection: Selection<'_>,
) -> Range<usize> {
    candidates.retain(|case| selection.matches(&case.location));

    let start = cases.len();
    cases.extend(candidates);
    start..cases.len()
}
