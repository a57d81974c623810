//! Builds the test programs of an exercise with a submission, or lists them on the reference.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::context::{Context, PrepareError};
use super::macros::Macros;
use super::partial::Disabled;
use super::rustc::{BuildError, Builder, Crates, TestProgram};
use super::{harness, reference, units};
use moulinette_course::listing::{Listed, Listing, TargetKind};
use moulinette_course::suite::Suite;
use moulinette_host::workdir::Workdir;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::policy::Admitted;

/// The test programs of one submission, deleted when this is dropped.
#[derive(Debug)]
pub struct Tests {
    /// Each selected program by its index in the listing, or the reason why it does not compile.
    pub programs: BTreeMap<usize, Result<TestProgram, String>>,
    /// The submission's own crates.
    pub crates: Crates,
    /// The submission.
    pub admitted: Admitted,
    /// The directory that they were built in.
    pub workdir: Arc<Workdir>,
}

/// Returns the indices of the programs that have a test in `scope`. With all tests, that includes
/// the programs that only have to compile.
pub(super) fn selected(suite: &Suite, scope: &Scope) -> BTreeSet<usize> {
    let tests = suite.tests.iter().filter(|test| scope.contains(&test.id));
    let mut indices: BTreeSet<_> = tests.filter_map(|test| test.program).collect();
    if suite.tests.iter().all(|test| scope.contains(&test.id)) {
        // A handout has no files for secret tests.
        let has_file = |listed| {
            suite.target(listed).is_some_and(|target| {
                target.kind != TargetKind::Test || suite.files.contains_key(&target.path)
            })
        };
        let programs = suite.listing.programs.iter().enumerate();
        let empty = programs.filter(|(_, listed)| listed.tests.is_empty() && has_file(listed));
        indices.extend(empty.map(|(index, _)| index));
    }
    indices
}

/// Builds the programs with these indices.
pub(super) fn build(
    context: &Context,
    builder: &Builder<'_>,
    admitted: &Admitted,
    crates: &Crates,
    indices: &BTreeSet<usize>,
) -> Result<BTreeMap<usize, Result<TestProgram, String>>, BuildError> {
    let suite = &context.package.suite;
    let mut order = Vec::from_iter(
        indices
            .iter()
            .map(|index| (*index, &suite.listing.programs[*index])),
    );
    // A submission's macro could include the compiler's output in a later, public test.
    order.sort_by_key(|(_, listed)| suite.is_secret(listed));
    let mut programs = BTreeMap::new();
    for (index, listed) in order {
        let program = match build_one(builder, admitted, crates, listed) {
            Err(BuildError::Checks { text, errors, .. }) => {
                Err(errors.first().map_or(text, |it| it.message.clone()))
            }
            program => Ok(program?),
        };
        let mut found = program.iter().flat_map(|program| &program.listed);
        if let Some(name) = found.find(|name| !listed.tests.contains(name))
            && reference::is_reference(context, admitted)
        {
            let path = Listing::path(&context.package.exercise.id);
            let text = format!("`{path}` lacks the test `{name}`; delete that file");
            return Err(builder.checks_error(&text, Vec::new()));
        }
        programs.insert(index, program);
    }
    Ok(programs)
}

pub(super) fn build_one(
    builder: &Builder<'_>,
    admitted: &Admitted,
    crates: &Crates,
    listed: &Listed,
) -> Result<TestProgram, BuildError> {
    let unknown = || {
        builder.checks_error(
            &format!("there is no target `{}`", listed.target),
            Vec::new(),
        )
    };
    let target = builder.suite.target(listed).ok_or_else(unknown)?;
    match listed.kind {
        TargetKind::Lib | TargetKind::Bin => {
            builder.unit_test_program(admitted, crates, (target, listed))
        }
        TargetKind::Test => builder.test_program(admitted, crates, target),
        TargetKind::Doc => builder.doctest_program(admitted, crates, listed),
    }
}

/// Builds every test target with the reference, and returns the tests that the programs list.
///
/// # Errors
///
/// Returns [`BuildError::Checks`] if the reference or a part of its tests does not compile.
pub fn list(context: &Context) -> Result<Listing, PrepareError> {
    let package = &context.package;
    let (suite, workdir) = (&package.suite, context.build_dir()?);
    let builder = context.builder(&workdir);
    let sources = reference::sources(&context.env.course, package);
    let (admitted, crates) = reference::crates(&builder, &package.exercise, sources)?;
    let invalid = |problem| reference::invalid(&package.exercise, problem);
    let code = &admitted.sources().files;
    let may_have_unit_tests = code.values().any(|text| text.contains("test"));
    let mut programs = Vec::new();
    for target in suite.targets.iter().filter(|target| target.has_tests) {
        let mut listed = Listed {
            kind: target.kind,
            target: target.name.clone(),
            ..Listed::default()
        };
        let is_unit = target.kind != TargetKind::Test;
        if is_unit && !may_have_unit_tests {
            continue;
        } else if is_unit {
            listed.unit_tests = builder
                .extract_unit_tests(&admitted, target)
                .map_err(invalid)?;
        }
        let program =
            build_one(&builder, &admitted, &crates, &listed).map_err(|error| match error {
                BuildError::Refused(findings) => {
                    reference::rejection(&package.exercise, &RunResults::Refused { findings })
                }
                error => error,
            })?;
        if is_unit {
            units::check_complete(&listed.unit_tests, &program.listed)
                .map_err(|error| invalid(error.to_string()))?;
        }
        // A test whose body does not compile is still listed, and can be voided. Anything else
        // that was disabled may have been the source of further tests.
        if let Some(Disabled {
            file, name, loss, ..
        }) = program.lost.parts.iter().find(|part| !part.is_listed)
        {
            let part = if name.is_empty() {
                "a macro call".to_owned()
            } else {
                format!("`{name}`")
            };
            let problem = format!("{part} in `{file}` does not compile: {loss}");
            return Err(
                invalid(units::clean(&problem, &harness::alias(admitted.sources()))).into(),
            );
        }
        listed.ignored = builder.list_tests(&program.path, &["--ignored"])?;
        listed.ignored.dedup();
        listed.tests = program.listed.into_iter().collect();
        // Test code without tests still has to compile.
        let has_code = !is_unit || !listed.unit_tests.items.is_empty();
        programs.extend((has_code || !listed.tests.is_empty()).then_some(listed));
    }
    if let Some(library) = suite.library().filter(|library| library.has_doctests) {
        programs.extend(
            builder
                .list_doctests(&admitted, &crates, library)?
                .map_err(invalid)?,
        );
    }
    Ok(Listing {
        digest: suite.listing.digest.clone(),
        tested_macros: Macros::of(code.values()).redefined(),
        programs,
    })
}
