//! The build phase: compiles a submission into test programs, for public checks, and a runner, for
//! hidden checks and budgets.
//!
//! A *budget* is a check on performance, and a *bench* is a runner that has the workloads which
//! budgets measure. The `scope` is the set of checks that were selected for grading.
//!
//! Budgets are measured without debug assertions. Most submissions have none, and their library is
//! compiled once. The others get a second library and runner for their budgets.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::context::{Context, PrepareError};
use super::interface;
use super::own_code::OwnCode;
use super::partial::Losses;
use super::prebuilt;
use super::program_stand_in::{self, Unavailable};
use super::reference::{self, is_reference};
use super::runners::{BuiltRunners, Runners};
use super::rustc::{
    BuildError, Builder, Compilation, Crates, Emit, Executable, NotCompiled, Program, Purpose,
};
use super::scaffold::Parts;
use super::signatures::{self, WrongSignature};
use super::suite::{self, Tests};
use crate::rustc::is_test_data;
use moulinette_course::rust::placeholders;
use moulinette_course::suite::Suite;
use moulinette_course::suite::listing::TargetKind;
use moulinette_host::scheduler::Phase;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::{CheckRecord, CompileError, RunResults, UnwrittenFunction};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Finding;
use moulinette_submission::load::Sources;
use moulinette_submission::policy::Admitted;

/// The output of a build step, or the final results of a submission that the step rejected.
pub type Built<T> = Result<T, RunResults>;

/// The programs built from a submission. Each is absent if no selected check needs it.
#[derive(Debug, Clone, Default)]
pub struct Programs {
    /// The test programs, which run the public checks.
    pub tests: Option<Arc<Tests>>,
    /// The runner, which executes the scripts of the hidden checks.
    pub runner: Option<Arc<Executable>>,
    /// The bench, which runs the workloads of budgets, or the reason why the bench does not
    /// compile. The bench is usually the same program as `runner`.
    pub bench: Option<Result<Arc<Executable>, NotCompiled>>,
    /// The exercise's programs that are missing or do not compile.
    pub unavailable: Unavailable,
    /// The findings of the policy and the compiler.
    pub findings: Vec<Finding>,
    /// The paths of the Rust files that the student wrote, as panics name them.
    pub own_files: Arc<BTreeSet<String>>,
    /// The exercise's own files, in which reports point to functions.
    pub own_code: Arc<OwnCode>,
    /// The functions whose whole body is a placeholder. Empty if the exercise has no side functions.
    pub placeholders: Arc<BTreeSet<String>>,
    /// The unwritten functions in the exercise's own files, for reports.
    pub unwritten: Arc<Vec<UnwrittenFunction>>,
    /// The compiler calls that have built the student's code, for the lints.
    pub compilations: Compilations,
    /// The functions that the checks cannot call as they were written.
    pub wrong_signatures: Arc<Vec<WrongSignature>>,
    /// The compiler's errors in the code that was removed before this build.
    pub deferred_errors: Vec<CompileError>,
}

impl Programs {
    /// Returns whether the submission and the test programs have compiled unchanged, so that no check
    /// has affected the result of a test.
    pub fn has_plain_tests(&self) -> bool {
        let mut programs = self.tests.iter().flat_map(|tests| tests.programs.values());
        let are_whole = programs.all(|it| it.as_ref().is_ok_and(|it| it.lost.is_empty()));
        are_whole && self.deferred_errors.is_empty()
    }

    /// Returns whether the runner and the bench have added nothing to the findings or to the input
    /// of the lints. A grading that knows the results of their checks can then do without them.
    pub fn has_plain_runner(&self) -> bool {
        let mut calls = self.compilations.calls.iter();
        let is_linted = calls.any(|call| call.purpose == Purpose::Budgets);

        let is_plain = |executable: &Arc<Executable>| executable.program.lost.is_empty();
        let has_plain_bench = self.bench.iter().all(|it| it.as_ref().is_ok_and(is_plain));
        let are_whole = self.runner.iter().all(is_plain) && has_plain_bench;
        are_whole && !is_linted && self.deferred_errors.is_empty()
    }

    /// Returns the results of the submission, given the record of each check that has run.
    pub fn to_results(&self, mut checks: Vec<CheckRecord>) -> RunResults {
        let mut findings = self.findings.clone();
        findings.extend(signatures::explain(&mut checks, &self.wrong_signatures));

        RunResults::Graded {
            checks,
            findings,
            unwritten: self.unwritten.to_vec(),
            errors: self.deferred_errors.clone(),
        }
    }
}

/// The compiler calls that have built a submission. Empty if the exercise has no lints.
#[derive(Debug, Clone, Default)]
pub struct Compilations {
    /// The calls, of which the library's is the first.
    pub(crate) calls: Vec<Compilation>,
    /// The directories with the crates that the calls import.
    workdirs: Vec<Arc<Workdir>>,
}

/// Whether backtraces have line numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DebugInfo {
    With,
    Without,
}

/// Compiles the submission `admitted` into the programs that the checks in `scope` need. The inner
/// error is the final result of a submission that is refused or does not compile.
pub async fn compile(
    context: &Context,
    admitted: Admitted,
    scope: &Scope,
) -> Result<Built<Programs>, PrepareError> {
    let scope = scope.clone();
    let job = move |context: &Context| build_all(context, &admitted, &scope);
    context.job(Phase::Build, job).await
}

/// Like [`compile`] for public and hidden checks, but backtraces have line numbers.
pub async fn compile_for_debugging(
    context: &Context,
    admitted: Admitted,
    scope: Scope,
) -> Result<Built<Programs>, PrepareError> {
    let job =
        move |context: &Context| build_in_new_dir(context, &admitted, &scope, DebugInfo::With);
    context.job(Phase::Build, job).await
}

/// Returns the policy's findings and the compiler's warnings that [`compile`] would report, without
/// generating code.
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
    context.job(Phase::Build, lint).await
}

/// Type-checks the code of `admitted`, and returns the file and the line of every error.
pub async fn locate_errors(
    context: &Context,
    admitted: Admitted,
) -> Result<Vec<(String, u32)>, PrepareError> {
    let check = move |context: &Context| {
        let workdir = context.build_dir()?;
        Ok(context.builder(&workdir).locate_errors(&admitted)?)
    };
    context.job(Phase::Build, check).await
}

/// Compiles the submission `admitted`, which has passed the policy, into the programs for the
/// checks in `scope`, the checks selected for grading. The test programs and the runner come first.
/// A separate bench follows if the runner cannot measure the budgets.
///
/// The inner error is the final result of a submission that is refused or does not compile. If only
/// the bench fails to build, its error is stored in `bench`, and the other checks still run.
fn build_all(
    context: &Context,
    admitted: &Admitted,
    scope: &Scope,
) -> Result<Built<Programs>, PrepareError> {
    let has_public_or_hidden_checks =
        needs_tests(context, scope) || needs(context, scope, CheckKind::Hidden);
    // Lints give no points for code that does not compile, so they need the build too. With only
    // budgets selected, just the bench is built, below.
    let mut programs = if has_public_or_hidden_checks || needs(context, scope, CheckKind::Lint) {
        match build_in_new_dir(context, admitted, scope, DebugInfo::Without)? {
            Ok(programs) => programs,
            Err(rejected) => return Ok(Err(rejected)),
        }
    } else {
        Programs {
            findings: admitted.findings().to_vec(),
            own_files: own_files(admitted),
            ..Programs::default()
        }
    };

    // The build above has set `bench` if its runner can measure the budgets.
    if programs.bench.is_none() && needs(context, scope, CheckKind::Budget) {
        let bench = build_bench(context, admitted, &mut programs.compilations)?;
        programs.bench = Some(bench.map_err(bench_error));
    }
    Ok(Ok(programs))
}

/// Returns whether the checks selected by `scope` include a check of this `kind`.
fn needs(context: &Context, scope: &Scope, kind: CheckKind) -> bool {
    let mut checks = context.package.checks.iter();
    checks.any(|check| check.id.kind() == kind && scope.contains(&check.id))
}

/// Returns whether the checks selected by `scope` include a cargo test or a case.
fn needs_tests(context: &Context, scope: &Scope) -> bool {
    needs(context, scope, CheckKind::Spec) || needs(context, scope, CheckKind::Case)
}

/// Returns whether the library and the runner of `admitted` are built so that they can be measured.
pub(super) fn is_measured(context: &Context, admitted: &Admitted) -> bool {
    context.package.workload.is_some() && can_be_measured(admitted)
}

/// Returns whether the submission certainly behaves the same with and without debug assertions.
/// Budgets can then be measured on a build that has debug assertions.
fn can_be_measured(admitted: &Admitted) -> bool {
    // Debug assertions also make the standard library check the preconditions of unsafe functions.
    if admitted.exercise().may_use(Module::Unsafe)
        || !admitted
            .path_crates()
            .iter()
            .all(|(_, it)| can_be_measured(it))
    {
        return false;
    }

    let sources = admitted.sources();
    let code = sources.files.values().map(String::as_str);
    // `include!` can turn any text file into code.
    let text_assets = sources
        .assets
        .values()
        .filter_map(|bytes| str::from_utf8(bytes).ok());
    !code
        .chain(text_assets)
        .any(|text| text.contains("debug_assert"))
}

/// Calls [`build_checks`] in a new working directory. If the checks do not compile with the
/// submission but do compile with the reference, the result is a failed build of the submission,
/// and not an error of the course.
pub(super) fn build_in_new_dir(
    context: &Context,
    admitted: &Admitted,
    scope: &Scope,
    debug_info: DebugInfo,
) -> Result<Built<Programs>, PrepareError> {
    let workdir = Arc::new(context.build_dir()?);
    let builder = Builder {
        has_debug_info: debug_info == DebugInfo::With,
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

/// Returns whether the checks in `scope` compile with the reference solution. The caller has found
/// that they do not compile with the submission `admitted`, so `true` means that the submission is
/// at fault, and `false` that the course is.
///
/// A course without references is assumed to have been verified before it was published.
fn checks_are_valid(
    context: &Context,
    admitted: &Admitted,
    scope: &Scope,
) -> Result<bool, PrepareError> {
    let package = &context.package;
    let sources = reference::sources(&context.env.course, package);
    if sources.files.is_empty() {
        return Ok(true);
    }

    // If the submission is the reference itself, the build would only fail again.
    if is_reference(context, admitted) {
        return Ok(false);
    }

    let context = &context.for_reference();
    let workdir = Arc::new(context.build_dir()?);

    let solution = reference::admit(&package.exercise, sources)?;
    match build_checks(
        context,
        &context.builder(&workdir),
        &workdir,
        &solution,
        scope,
    ) {
        Err(BuildError::Checks { .. }) => Ok(false),
        Err(other) => Err(other.into()),
        // The inner result is an error if the reference itself is refused or does not compile.
        Ok(programs) => Ok(programs.is_ok()),
    }
}

/// Compiles the submission `admitted` in `workdir`, and builds the test programs and the runner for
/// the checks selected by `scope`. If the runner can measure the budgets too, the runner is also
/// returned as the bench.
///
/// The inner error is the final result of a submission that the policy refuses or that does not
/// compile.
pub(super) fn build_checks(
    context: &Context,
    builder: &Builder<'_>,
    workdir: &Arc<Workdir>,
    admitted: &Admitted,
    scope: &Scope,
) -> Result<Built<Programs>, BuildError> {
    let package = &context.package;
    // A measured build has no debug assertions. This choice ignores `scope`, so that selecting
    // other checks cannot change a verdict.
    let is_measured = is_measured(context, admitted);

    // This builder compiles the submission's crates and the runner. The test programs are never
    // measured, so they are compiled with the unchanged `builder`.
    let runner_builder = Builder {
        is_measured,
        ..*builder
    };

    let selected_tests = suite::selected(&package.suite, scope);
    let has_hidden_checks = needs(context, scope, CheckKind::Hidden);
    let builds_bench = needs(context, scope, CheckKind::Budget) && is_measured;

    // The unit tests of the first crate, usually the library, compile that crate again from source.
    // So if only these tests are selected, nothing needs the machine code from this build. It is
    // then enough to check the code, like `cargo check`.
    let may_start_own_program =
        package.exercise.starts_programs() && package.suite.programs().next().is_some();
    let needs_code = has_hidden_checks
        || builds_bench
        || may_start_own_program
        || needs(context, scope, CheckKind::Case)
        || !are_tests_of_first_crate(&package.suite, &selected_tests);
    let emit = if needs_code {
        Emit::Code
    } else {
        Emit::Metadata
    };
    let (crates, mut findings) = match runner_builder.crates(admitted, emit)? {
        Ok(built) => built,
        Err(rejected) => return Ok(Err(rejected)),
    };

    // Only a student's work may have a program that does not compile.
    let unavailable = crates.unavailable.clone();
    let errors = program_stand_in::list_errors(&unavailable);
    if !errors.is_empty() && is_reference(context, admitted) {
        return Ok(Err(RunResults::BuildFailed { errors, findings }));
    }

    // Cases need no test program, since they run a program among `crates`.
    let build_tests = || {
        if !needs_tests(context, scope) {
            return Ok((BTreeMap::new(), Vec::new()));
        }

        // The runner takes longer to build than the tests, so the signatures are compared here.
        let programs = suite::build(context, builder, admitted, &crates, &selected_tests)?;
        let notes = compare_signatures(context, builder, admitted, &crates)?;
        Ok((programs, notes))
    };
    let runners = Runners {
        context,
        builder: &runner_builder,
        workdir,
        crates: &crates,
    };
    // Watch mode shows the results of the tests before it builds the runner.
    let defers_runner = builder.incremental.is_some() && needs_tests(context, scope);
    let builds_runner = has_hidden_checks && !defers_runner;
    let built = runners.build_beside(builds_runner, builds_bench, build_tests);
    let (BuiltRunners { runner, bench }, (programs, notes)) = match built {
        Ok(built) => built,
        Err(BuildError::Refused(findings)) => return Ok(Err(RunResults::Refused { findings })),
        Err(error) => return Err(error),
    };

    findings.extend(notes);

    let wrong_signatures = signatures::find_in(context, admitted, runner.as_deref(), &programs);

    let mut compilations = Compilations::default();
    compilations.add(&crates.compilations, workdir);

    let mut tests = None;
    if needs_tests(context, scope) {
        let built = programs.values().flatten();
        compilations.add(built.flat_map(|program| &program.compilation), workdir);

        tests = Some(Arc::new(Tests {
            programs,
            crates,
            admitted: admitted.clone(),
            workdir: Arc::clone(workdir),
        }));
    }

    let own_code = OwnCode::of(admitted);
    Ok(Ok(Programs {
        tests,
        runner,
        bench: bench.map(Ok),
        unavailable,
        findings,
        own_files: own_files(admitted),
        placeholders: find_placeholders(&package.exercise, admitted.sources()),
        unwritten: Arc::new(placeholders::locate(&own_code.files)),
        own_code: Arc::new(own_code),
        compilations,
        wrong_signatures: Arc::new(wrong_signatures),
        deferred_errors: Vec::new(),
    }))
}

/// Returns the value of [`Programs::placeholders`] for `sources`.
pub fn find_placeholders(exercise: &Exercise, sources: &Sources) -> Arc<BTreeSet<String>> {
    if exercise.listed_functions().next().is_none() {
        return Arc::default();
    }

    // A function of a path crate counts unless the exercise defines the same name.
    let mut names = placeholders::find(&sources.files);
    if !sources.path_crates.is_empty() {
        names.extend(placeholders::find(&sources.all_files()));
    }
    Arc::new(names)
}

/// Returns the functions of `[side]` and `[core_steps]` that are placeholders in `sources`.
pub fn list_placeholders(exercise: &Exercise, sources: &Sources) -> BTreeSet<String> {
    let all = find_placeholders(exercise, sources);
    let listed = exercise.listed_functions().map(|(name, _)| name);
    listed.filter(|name| all.contains(*name)).cloned().collect()
}

/// Returns a note for each signature that the student has changed in a way that can fool a test.
/// An incremental build and a build for debugging give no mark, and so get no notes.
fn compare_signatures(
    context: &Context,
    builder: &Builder<'_>,
    admitted: &Admitted,
    crates: &Crates,
) -> Result<Vec<Finding>, BuildError> {
    let is_ungraded = builder.incremental.is_some() || builder.has_debug_info;
    if is_ungraded || is_reference(context, admitted) {
        return Ok(Vec::new());
    }

    interface::compare(context, builder, crates)
}

impl Compilations {
    /// Adds `calls`, which were made in `workdir`.
    fn add<'c>(
        &mut self,
        calls: impl IntoIterator<Item = &'c Compilation>,
        workdir: &Arc<Workdir>,
    ) {
        for call in calls {
            self.calls.push(call.clone());
            self.workdirs.push(Arc::clone(workdir));
        }
    }
}

/// Returns the paths of the submission's Rust files, except those that the course's tests replace.
pub(super) fn own_files(admitted: &Admitted) -> Arc<BTreeSet<String>> {
    let mut paths = BTreeSet::from_iter(admitted.sources().all_files().into_keys());
    paths.retain(|path| !is_test_data(admitted, path));
    Arc::new(paths)
}

/// Returns whether all `selected` test programs have the same target kind as the suite's first
/// target. That target is usually the library, so this usually means that only the library's unit
/// tests are selected.
///
/// `selected` holds indices of test programs in the listing. Returns `false` if it is empty.
fn are_tests_of_first_crate(suite: &Suite, selected: &BTreeSet<usize>) -> bool {
    let first_kind = suite
        .targets
        .first()
        .map_or(TargetKind::Lib, |target| target.kind);
    let programs = &suite.listing.programs;
    !selected.is_empty()
        && selected
            .iter()
            .all(|index| programs[*index].kind == first_kind)
}

/// Compiles the submission `admitted` without debug assertions, and builds a bench that serves only
/// the budgets. This is needed if the runner of the hidden checks cannot also serve the budgets,
/// for example because it was compiled with debug assertions.
///
/// The inner error is the result of a submission that is refused or does not compile in this build.
/// The calls of the compiler are added to `compilations`.
fn build_bench(
    context: &Context,
    admitted: &Admitted,
    compilations: &mut Compilations,
) -> Result<Built<Arc<Executable>>, PrepareError> {
    let workdir = Arc::new(context.build_dir()?);
    // If the submission is the reference, reuse the baseline. That is the prebuilt bench of the
    // reference, with the same sources, flags and compiler.
    if is_reference(context, admitted) {
        let program = Program {
            path: prebuilt::baseline(context)?,
            lost: Losses::default(),
        };
        return Ok(Ok(Arc::new(Executable { program, workdir })));
    }

    let builder = Builder {
        is_measured: true,
        ..context.builder(&workdir)
    };
    let (mut crates, findings) = match builder.crates(admitted, Emit::Code)? {
        Ok(built) => built,
        Err(rejected) => return Ok(Err(rejected)),
    };
    for compilation in &mut crates.compilations {
        compilation.purpose = Purpose::Budgets;
    }
    compilations.add(&crates.compilations, &workdir);

    let runners = Runners {
        context,
        builder: &builder,
        workdir: &workdir,
        crates: &crates,
    };
    match runners.build(Parts::Workloads) {
        Ok(bench) => Ok(Ok(bench)),
        Err(BuildError::Checks { errors, .. }) => {
            // The submission is at fault only if the workloads compile with the reference. If they
            // do not, building the baseline fails, and that error is returned instead.
            prebuilt::baseline(context)?;
            Ok(Err(RunResults::BuildFailed { errors, findings }))
        }
        Err(error) => Err(error.into()),
    }
}

/// Returns the reason to show for the budgets of a submission whose bench was `rejected`.
fn bench_error(rejected: RunResults) -> NotCompiled {
    if let RunResults::BuildFailed { errors, .. } = rejected
        && let Some(first) = errors.into_iter().next()
    {
        return NotCompiled::FirstError(first);
    }
    NotCompiled::WithoutDebugAssertions
}
