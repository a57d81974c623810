//! The build stage: compiles a submission into test programs, for public checks, and a runner, for
//! hidden checks and budgets.
//!
//! Budgets are measured without debug assertions. Most submissions have none, and their library is
//! compiled once. The others get a second library and runner for their budgets.

use std::sync::Arc;

use super::context::{Context, PrepareError};
use super::partial::Losses;
use super::prebuilt;
use super::reference::{self, is_reference};
use super::rustc::{BuildError, Builder, Emit, Executable, Program};
use super::scaffold::{self, Parts};
use super::suite::{self, Tests};
use moulinette_course::listing::TargetKind;
use moulinette_host::scheduler::Stage;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::Module;
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Finding;
use moulinette_submission::policy::Admitted;

/// The output of a build step, or the final results of a submission that the step rejected.
pub type Built<T> = Result<T, RunResults>;

/// The programs built from a submission. Each is absent if no selected check needs it.
#[derive(Debug, Clone, Default)]
pub struct Programs {
    /// Run the public checks.
    pub tests: Option<Arc<Tests>>,
    /// Runs the hidden checks.
    pub runner: Option<Arc<Executable>>,
    /// Runs the workloads of budgets, and is usually the same program as `runner`. Holds the
    /// compiler's first error if it does not compile.
    pub bench: Option<Result<Arc<Executable>, String>>,
    /// The findings of the policy and the compiler.
    pub findings: Vec<Finding>,
}

/// Builds the programs that the checks in `scope` need.
pub async fn compile(
    context: &Context,
    admitted: Admitted,
    scope: &Scope,
) -> Result<Built<Programs>, PrepareError> {
    let scope = scope.clone();
    let job = move |context: &Context| {
        let mut built = Ok(Programs {
            findings: admitted.findings().to_vec(),
            ..Programs::default()
        });
        if needs(context, &scope, CheckKind::Spec) || needs(context, &scope, CheckKind::Hidden) {
            built = build_in_new_dir(context, &admitted, &scope, false)?;
        }
        if let Ok(programs @ Programs { bench: None, .. }) = &mut built
            && needs(context, &scope, CheckKind::Budget)
        {
            programs.bench =
                Some(build_bench(context, &admitted)?.map_err(|rejected| first_error(&rejected)));
        }
        Ok(built)
    };
    context.job(Stage::Build, job).await
}

/// Like [`compile`] for public and hidden checks, but backtraces have line numbers.
pub async fn compile_for_debugging(
    context: &Context,
    admitted: Admitted,
    scope: Scope,
) -> Result<Built<Programs>, PrepareError> {
    let job = move |context: &Context| build_in_new_dir(context, &admitted, &scope, true);
    context.job(Stage::Build, job).await
}

/// Returns the findings that [`compile`] would, without generating code.
pub async fn lint(
    context: &Context,
    admitted: Admitted,
) -> Result<Built<Vec<Finding>>, PrepareError> {
    let lint = move |context: &Context| {
        let workdir = context.build_dir()?;
        let built = context
            .builder(&workdir)
            .crates(&admitted, Emit::Metadata)?;
        Ok(built.map(|(_, findings)| findings))
    };
    context.job(Stage::Build, lint).await
}

fn needs(context: &Context, scope: &Scope, kind: CheckKind) -> bool {
    let mut checks = context.package.checks.iter();
    checks.any(|check| check.id.kind() == kind && scope.contains(&check.id))
}

/// Returns whether the submission behaves the same with and without debug assertions.
fn can_be_measured(admitted: &Admitted) -> bool {
    let (sources, exercise) = (admitted.sources(), admitted.exercise());
    let included = sources
        .assets
        .values()
        .filter_map(|bytes| str::from_utf8(bytes).ok());
    let mut texts = sources.files.values().map(String::as_str).chain(included);
    // Debug assertions also make the standard library check the preconditions of unsafe functions.
    !exercise.may_use(Module::Unsafe) && !texts.any(|text| text.contains("debug_assert"))
}

pub(super) fn build_in_new_dir(
    context: &Context,
    admitted: &Admitted,
    scope: &Scope,
    has_debug_info: bool,
) -> Result<Built<Programs>, PrepareError> {
    let workdir = Arc::new(context.build_dir()?);
    let builder = Builder {
        has_debug_info,
        ..context.builder(&workdir)
    };
    match build_checks(context, &builder, &workdir, admitted, scope) {
        // Errors in generic code and clashing symbols only show when the whole program is built.
        Err(BuildError::Checks { errors, .. }) if checks_are_valid(context, admitted, scope)? => {
            let findings = admitted.findings().to_vec();
            Ok(Err(RunResults::BuildFailed { errors, findings }))
        }
        built => Ok(built?),
    }
}

/// Returns whether the checks in `scope`, which do not compile with `admitted`, do with the
/// reference. A course without references is assumed to have been verified before it was published.
fn checks_are_valid(
    context: &Context,
    admitted: &Admitted,
    scope: &Scope,
) -> Result<bool, PrepareError> {
    let package = &context.package;
    let sources = reference::sources(&context.env.course, package);
    if sources.files.is_empty() || is_reference(context, admitted) {
        return Ok(sources.files.is_empty());
    }
    let (workdir, reference) = (
        Arc::new(context.build_dir()?),
        reference::admit(&package.exercise, sources)?,
    );
    match build_checks(
        context,
        &context.builder(&workdir),
        &workdir,
        &reference,
        scope,
    ) {
        Err(BuildError::Checks { .. }) => Ok(false),
        built => Ok(built?.is_ok()),
    }
}

/// Builds the programs for the public and hidden checks in `scope`, in `workdir`. If the runner can
/// measure the budgets too, it is also returned as the bench.
pub(super) fn build_checks(
    context: &Context,
    builder: &Builder<'_>,
    workdir: &Arc<Workdir>,
    admitted: &Admitted,
    scope: &Scope,
) -> Result<Built<Programs>, BuildError> {
    let package = &context.package;
    // The flags must not depend on the scope, since verdicts must not.
    let measured = Builder {
        is_measured: package.workload.is_some() && can_be_measured(admitted),
        ..*builder
    };
    let (selected, is_judged, has_budgets) = (
        suite::selected(&package.suite, scope),
        needs(context, scope, CheckKind::Hidden),
        needs(context, scope, CheckKind::Budget) && measured.is_measured,
    );
    // Unit tests compile their own crate again, so then its machine code is not needed.
    let first = package
        .suite
        .targets
        .first()
        .map_or(TargetKind::Lib, |target| target.kind);
    let is_own = |index: &usize| package.suite.listing.programs[*index].kind == first;
    let is_unused =
        !is_judged && !has_budgets && !selected.is_empty() && selected.iter().all(is_own);
    let emit = if is_unused {
        Emit::Metadata
    } else {
        Emit::Code
    };
    let (crates, findings) = match measured.crates(admitted, emit)? {
        Ok(built) => built,
        Err(rejected) => return Ok(Err(rejected)),
    };
    let mut programs = Programs {
        findings,
        ..Programs::default()
    };
    let build_runner = |parts| {
        let program = measured.program(&scaffold::runner(package, parts), &crates)?;
        let workdir = Arc::clone(workdir);
        Ok(Arc::new(Executable { program, workdir }))
    };
    // The allocator's counters are atomic, so a race would preempt threads at every allocation.
    if has_budgets && !(context.kit.has_races && scaffold::counts_allocations(package)) {
        match build_runner(if is_judged {
            Parts::Both
        } else {
            Parts::Workloads
        }) {
            // An error that only the workloads cause must cost only the budgets.
            Err(BuildError::Checks { .. }) => {}
            runner => programs.bench = Some(Ok(runner?)),
        }
    }
    if is_judged {
        let shared = programs.bench.iter().flatten().next().cloned();
        programs.runner = Some(shared.map_or_else(|| build_runner(Parts::Driver), Ok)?);
    }
    if needs(context, scope, CheckKind::Spec) {
        let built = match suite::build(context, builder, admitted, &crates, &selected) {
            Err(BuildError::Refused(findings)) => return Ok(Err(RunResults::Refused { findings })),
            built => built?,
        };
        programs.tests = Some(Arc::new(Tests {
            programs: built,
            crates,
            admitted: admitted.clone(),
            workdir: Arc::clone(workdir),
        }));
    }
    Ok(Ok(programs))
}

/// Builds a library and a runner that serve only the budgets.
fn build_bench(
    context: &Context,
    admitted: &Admitted,
) -> Result<Built<Arc<Executable>>, PrepareError> {
    let workdir = Arc::new(context.build_dir()?);
    // The reference's own bench is the baseline: same sources, flags and compiler.
    let program = if is_reference(context, admitted) {
        Program {
            path: prebuilt::baseline(context)?,
            lost: Losses::default(),
        }
    } else {
        let builder = Builder {
            is_measured: true,
            ..context.builder(&workdir)
        };
        let (crates, findings) = match builder.crates(admitted, Emit::Code)? {
            Ok(built) => built,
            Err(rejected) => return Ok(Err(rejected)),
        };
        match builder.program(
            &scaffold::runner(&context.package, Parts::Workloads),
            &crates,
        ) {
            // The baseline shows that the workloads compile with the reference.
            Err(BuildError::Checks { errors, .. }) => {
                return prebuilt::baseline(context)
                    .map(|_| Err(RunResults::BuildFailed { errors, findings }));
            }
            program => program?,
        }
    };
    Ok(Ok(Arc::new(Executable { program, workdir })))
}

fn first_error(rejected: &RunResults) -> String {
    match rejected {
        RunResults::BuildFailed { errors, .. } if !errors.is_empty() => errors[0].message.clone(),
        _ => "the submission does not compile without debug assertions".to_owned(),
    }
}
