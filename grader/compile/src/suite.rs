//! Builds the test programs of an exercise with a submission, or lists them on the reference.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use sandbox::{Outcome, Resource, Termination};

use super::context::{Context, PrepareError};
use super::macros::Macros;
use super::rustc::{BuildError, Builder, Crates, NotCompiled, TestProgram};
use super::{harness, reference, units};
use moulinette_course::suite::listing::{Listed, Listing, TargetKind};
use moulinette_course::suite::{Suite, Target};
use moulinette_host::workdir::Workdir;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::policy::Admitted;

/// The test programs of one submission. Their files are deleted when this value is dropped.
#[derive(Debug)]
pub struct Tests {
    /// Each selected program by its index in the listing, or the reason why it does not compile.
    pub programs: BTreeMap<usize, Result<TestProgram, NotCompiled>>,
    /// The submission's compiled library and programs.
    pub crates: Crates,
    /// The submission that the test programs were built with.
    pub admitted: Admitted,
    /// The directory that the test programs were built in.
    pub workdir: Arc<Workdir>,
}

/// Returns the indices in the listing of the test programs that have a test in `scope`.
///
/// If `scope` has all tests, the result also has the programs without tests, because `cargo test`
/// requires them to compile.
pub(super) fn selected(suite: &Suite, scope: &Scope) -> BTreeSet<usize> {
    let tests = suite.tests.iter().filter(|test| scope.contains(&test.id));
    let mut indices: BTreeSet<_> = tests.filter_map(|test| test.program).collect();

    let has_all_tests = suite.tests.iter().all(|test| scope.contains(&test.id));
    if has_all_tests {
        for (index, listed) in suite.listing.programs.iter().enumerate() {
            // Examples that are not tests have `ignore`, so cargo does not compile them either.
            let must_compile =
                listed.tests.is_empty() && listed.kind != TargetKind::Doc && !listed.needs_secrets;
            if must_compile && has_sources(suite, listed) {
                indices.insert(index);
            }
        }
    }
    indices
}

/// Returns whether the course has the sources of the test program `listed`. A handout lacks the
/// files of secret tests.
fn has_sources(suite: &Suite, listed: &Listed) -> bool {
    let Some(target) = suite.target(listed) else {
        return false;
    };
    target.kind != TargetKind::Test || suite.files.contains_key(&target.path)
}

/// Builds the test programs at these `indices` of the exercise's listing (`tests.lock`) against the
/// submission. Returns for each index the program, or the reason why it does not compile.
pub(super) fn build(
    context: &Context,
    builder: &Builder<'_>,
    admitted: &Admitted,
    crates: &Crates,
    indices: &BTreeSet<usize>,
) -> Result<BTreeMap<usize, Result<TestProgram, NotCompiled>>, BuildError> {
    let suite = &context.package.suite;
    let listings = &suite.listing.programs;
    // Secret programs, whose sources students must not see, come last. Otherwise a submission's
    // macro could include their compiler output in a public test that is built later.
    let mut order: Vec<usize> = indices.iter().copied().collect();
    order.sort_by_key(|index| suite.is_secret(&listings[*index]));

    let mut programs = BTreeMap::new();
    let mut exhausted = OnceLock::<Outcome>::new();
    for index in order {
        // Each program has its own time and memory, but the disk limit is for the whole build.
        let reached_limit = exhausted.get().map(|outcome| outcome.termination);
        if reached_limit != Some(Termination::Exhausted(Resource::Disk)) {
            exhausted = OnceLock::new();
        }
        let builder = &Builder {
            exhausted: Some(&exhausted),
            ..*builder
        };

        let listed = &listings[index];
        let program = match build_one(builder, admitted, crates, listed) {
            Ok(program) => {
                // If the submission is the reference and has a test that `tests.lock` lacks, that
                // file is out of date, which is an error.
                check_listing_is_current(context, admitted, listed, &program)?;
                Ok(program)
            }

            // The tests do not compile even in part, which costs only this program's checks.
            Err(BuildError::Checks { text, errors, .. }) => match errors.into_iter().next() {
                Some(first) => Err(NotCompiled::FirstError(first)),
                None => Err(NotCompiled::Other { reason: text }),
            },
            Err(error) => return Err(error),
        };
        programs.insert(index, program);
    }
    Ok(programs)
}

/// Fails if `program` was built with the reference and has a test that `tests.lock` lacks.
fn check_listing_is_current(
    context: &Context,
    admitted: &Admitted,
    listed: &Listed,
    program: &TestProgram,
) -> Result<(), BuildError> {
    let suite = &context.package.suite;
    let unlisted = program
        .listed
        .iter()
        .find(|name| suite.tests_of_target(listed).all(|known| known != *name));
    if let Some(name) = unlisted
        && reference::is_reference(context, admitted)
    {
        let exercise = &context.package.exercise;
        let path = Listing::path(&exercise.id);
        let problem = format!("`{path}` lacks the test `{name}`; delete that file");
        return Err(reference::invalid(exercise, problem));
    }
    Ok(())
}

/// Builds the test program that `listed` describes, against the submission `admitted` and its
/// compiled `crates`. Unit tests, integration tests and doctests are each built in their own way.
pub(super) fn build_one(
    builder: &Builder<'_>,
    admitted: &Admitted,
    crates: &Crates,
    listed: &Listed,
) -> Result<TestProgram, BuildError> {
    let Some(target) = builder.suite.target(listed) else {
        let problem = format!("there is no target `{}`", listed.target);
        return Err(builder.checks_error(&problem, Vec::new()));
    };

    let is_secret = builder.suite.is_secret(listed);
    let program = match listed.kind {
        TargetKind::Lib | TargetKind::Bin => {
            builder.unit_test_program(admitted, crates, target, listed)?
        }
        TargetKind::Test if builder.suite.work_roots.contains(&target.path) => {
            builder.work_test_program(admitted, crates, target, is_secret)?
        }
        TargetKind::Test => builder.test_program(admitted, crates, target, is_secret)?,
        TargetKind::Doc => builder.doctest_program(admitted, crates, listed)?,
    };

    offer_programs(builder, admitted, crates, &program)?;
    Ok(program)
}

/// Gives a test `program` that may start programs a script that stands in for cargo. The tests also
/// find the programs from `env!("CARGO_MANIFEST_DIR")`, in that folder or in the folder above.
pub(super) fn offer_programs(
    builder: &Builder<'_>,
    admitted: &Admitted,
    crates: &Crates,
    program: &TestProgram,
) -> Result<(), BuildError> {
    if admitted.exercise().starts_programs() {
        let not_written = |source| BuildError::Write {
            path: builder.directory.to_owned(),
            source,
        };
        crates
            .write_cargo(&builder.suite.package)
            .map_err(not_written)?;

        // A program that was not compiled has no folder.
        let folders = program.root.ancestors().take(2);
        for folder in folders.filter(|folder| folder.starts_with(builder.directory)) {
            crates.link_programs(folder).map_err(not_written)?;
        }
    }
    Ok(())
}

/// Builds every test target of an exercise with the reference, and returns the listing: the test
/// programs, each with the tests that it reports.
///
/// # Errors
///
/// Returns [`BuildError::Checks`] if the reference or a part of its tests does not compile.
pub fn list(context: &Context) -> Result<Listing, PrepareError> {
    let package = &context.package;
    let suite = &package.suite;
    let workdir = context.build_dir()?;
    let builder = context.builder(&workdir);
    let sources = reference::sources(&context.env.course, package);
    let (solution, crates) = reference::crates(&builder, &package.exercise, sources)?;

    let solution_files = &solution.sources().files;

    // A library or a program needs no test build if the word `test` occurs nowhere in the
    // reference.
    let may_have_unit_tests = solution_files.values().any(|text| text.contains("test"));
    let mut programs = Vec::new();
    for target in suite.targets.iter().filter(|target| target.has_tests) {
        let is_integration_test = target.kind == TargetKind::Test;
        if !is_integration_test && !may_have_unit_tests {
            continue;
        }

        let listed = list_target(&builder, &solution, &crates, target)?;
        // Keep a program that has test code but no tests, because that code must still compile.
        let has_test_code = is_integration_test || !listed.unit_tests.items.is_empty();
        if has_test_code || !listed.tests.is_empty() {
            programs.push(listed);
        }
    }

    if let Some(library) = suite.library()
        && library.has_doctests
    {
        programs.extend(builder.list_doctests(&solution, &crates, library)?);
    }

    Ok(Listing {
        digest: suite.listing.digest.clone(),
        // If the reference redefines a standard macro, the tests must call the student's version.
        tested_macros: Macros::of(solution_files.values()).redefined(),
        programs,
        ..Listing::default()
    })
}

/// Builds the tests of one Cargo `target` with the reference `solution`, and returns the target's
/// record for the listing: the names of its tests, and the code of its unit tests. `crates` are the
/// reference's compiled crates.
fn list_target(
    builder: &Builder<'_>,
    solution: &Admitted,
    crates: &Crates,
    target: &Target,
) -> Result<Listed, BuildError> {
    let exercise = solution.exercise();
    // The tests of a library or a program are unit tests.
    let has_unit_tests = target.kind != TargetKind::Test;
    let mut listing_entry = Listed {
        kind: target.kind,
        target: target.name.clone(),
        ..Listed::default()
    };

    // Copy the code of the unit tests out of the reference, to insert it into submissions later.
    if has_unit_tests {
        listing_entry.unit_tests = builder.extract_unit_tests(solution, target)?;
    }

    let program = match build_one(builder, solution, crates, &listing_entry) {
        Ok(program) => program,
        Err(BuildError::Refused(findings)) => {
            return Err(reference::rejection(
                exercise,
                &RunResults::Refused { findings },
            ));
        }
        Err(error) => return Err(error),
    };
    if has_unit_tests {
        // Fail if the program has a test that was not extracted, since submissions would lack it.
        units::check_complete(&listing_entry.unit_tests, &program.listed)
            .map_err(|problem| reference::invalid(exercise, problem))?;
    }

    // Fail if disabling code that does not compile may have removed tests from the list.
    check_no_test_is_lost(solution, &program)?;

    listing_entry.ignored = builder.list_tests(&program.path, &["--ignored"])?;
    listing_entry.ignored.dedup();
    listing_entry.tests = program.listed.into_iter().collect();
    Ok(listing_entry)
}

/// Fails if code of the reference's test `program` was disabled because it does not compile, and
/// that code may define further tests or is a compile-time assertion. The listing would then be
/// incomplete.
///
/// A single test or function that does not compile is no error here. The test is still listed, and
/// the instructor can skip it.
fn check_no_test_is_lost(solution: &Admitted, program: &TestProgram) -> Result<(), BuildError> {
    let mut parts = program.lost.parts.iter();
    let Some(disabled) = parts.find(|part| part.may_hide_tests || part.is_assertion) else {
        return Ok(());
    };

    let part = if disabled.name.is_empty() {
        "a macro call".to_owned()
    } else {
        format!("`{}`", disabled.name)
    };
    let problem = format!(
        "{part} in `{}` does not compile: {}",
        disabled.file, disabled.loss
    );

    let cleaned = units::hide_grader_edits(&problem, &harness::alias(solution.sources()));
    Err(reference::invalid(solution.exercise(), cleaned))
}
