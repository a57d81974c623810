//! Tells faults of the host from faults of the submission.
//!
//! A crash, a timeout or a compiler error without a location may have either cause. Before such a
//! failure is recorded, a small known-good *control program* is built and run with the same
//! compiler, kit, sandbox and limits. If it fails too, there is no mark and nothing is cached.
//! The control does not use the reference solution, which students do not have.

use std::collections::BTreeMap;
use std::sync::Arc;

use runner::wire::{self, Hello, SpecOutcome, SpecReply};
use tokio::sync::Mutex;

use super::error::RunError;
use crate::build::context::{Context, PrepareError};
use crate::build::programs::Executable;
use crate::build::reference;
use crate::build::rustc::{BuildError, BuildProfile};
use crate::build::scaffold::Scaffold;
use crate::host::scheduler::Stage;
use crate::model::exercise::Network;
use crate::model::ids::{CheckKind, ExerciseId};
use crate::model::run_results::{CheckRecord, CompileError, RunResults};
use crate::model::verdict::Verdict;
use crate::submission::load::Sources;
use sandbox::{Job, Outcome, Profile, Termination};

/// Errors that rustc reports at a line of source when it cannot load a crate or a module's file.
const LOAD_ERRORS: [&str; 8] = ["E0460", "E0461", "E0462", "E0463", "E0464", "E0514", "E0583", "E0786"];
/// The control program is trusted, so its token need not be secret.
const NONCE: u64 = 1;

/// Builds and runs control programs, and keeps one per exercise for reuse.
#[derive(Debug, Default)]
pub struct Control {
    programs: Mutex<BTreeMap<ExerciseId, Arc<Executable>>>,
}

/// The step at which the host may have caused a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Suspect {
    Running,
    Compiling,
}

impl Control {
    /// Confirms that the host works, if `results` contain a failure that it could have caused.
    ///
    /// The suspect step is repeated every time, because a host can break during a long run.
    pub async fn confirm(&self, context: &Context, results: &RunResults) -> Result<(), RunError> {
        let Some(suspect) = suspect(results) else { return Ok(()) };
        self.test(context, suspect).await
    }

    /// Passes on the result of a build. If the course's own code did not compile, the host is
    /// tested first, so that the error names the right cause.
    pub async fn diagnose<T>(&self, context: &Context, built: Result<T, PrepareError>) -> Result<T, RunError> {
        if let Err(PrepareError::Build(BuildError::Checks { .. })) = &built {
            self.test(context, Suspect::Compiling).await?;
        }
        Ok(built?)
    }

    async fn test(&self, context: &Context, suspect: Suspect) -> Result<(), RunError> {
        let id = &context.package.exercise.id;
        let reusable = self
            .programs
            .lock()
            .await
            .get(id)
            .filter(|_| suspect == Suspect::Running)
            .cloned();
        let job = move |context: &Context| {
            let control = reusable.map_or_else(|| build(context), Ok)?;
            run(context, &control).map(|()| control)
        };
        let control = context.job(Stage::Control, job).await?;
        self.programs.lock().await.insert(id.clone(), control);
        Ok(())
    }
}

fn suspect(results: &RunResults) -> Option<Suspect> {
    match results {
        RunResults::Unbuildable { errors, .. } => {
            (errors.is_empty() || !errors.iter().all(is_in_student_code)).then_some(Suspect::Compiling)
        }
        RunResults::Graded { checks, .. } => {
            // If only some checks were compiled, the compiler works and the submission lacks items.
            let functional = || checks.iter().filter(|check| check.id.kind() != CheckKind::Budget);
            let compiled = |check: &CheckRecord| check.verdict != Verdict::NotCompiled;
            let is_partial = functional().any(compiled) && !functional().all(compiled);
            checks
                .iter()
                .filter(|check| compiled(check) || !is_partial)
                .filter_map(suspect_check)
                .max()
        }
        RunResults::Missing | RunResults::Unfinished { .. } | RunResults::Refused { .. } => None,
    }
}

/// Errors without a code include those about unreadable files and libraries.
fn is_in_student_code(error: &CompileError) -> bool {
    error.line > 0 && !error.code.is_empty() && !LOAD_ERRORS.contains(&error.code.as_str())
}

fn suspect_check(check: &CheckRecord) -> Option<Suspect> {
    match check.verdict {
        Verdict::NotCompiled => Some(Suspect::Compiling),
        // A refused thread or socket shows up as an ordinary panic or `Err`.
        Verdict::Failed => {
            let text = format!("{check:?}");
            (text.contains("os error") || text.contains("Os {")).then_some(Suspect::Running)
        }
        verdict => (!verdict.earns()).then_some(Suspect::Running),
    }
}

fn build(context: &Context) -> Result<Arc<Executable>, RunError> {
    let exercise = &context.package.exercise;
    let (id, limits) = (exercise.id.crate_name(), exercise.limits.limits());
    let (bytes, threads) = (limits.memory / 2, (limits.tasks / 2).min(8));
    let loopback = exercise.network != Network::None;
    // rustc only loads the crates that are named.
    let crates = context.kit.allowed.iter().chain([&context.kit.protocol]);
    let imports: Vec<_> = crates.map(|library| format!("use {} as _;\n", library.name)).collect();
    let main = format!(
        "{}fn control() {{ {id}::use_resources({bytes}, {threads}, {loopback}) }}\n\
         static SPECS: &[(&str, fn())] = &[(\"control\", control)];\n\
         fn main() -> std::process::ExitCode {{\n    \
             runner::run(&runner::Runner {{ scripts: None, specs: SPECS, works: &[] }})\n\
         }}\n",
        imports.concat()
    );
    let plan = Scaffold {
        name: "control",
        main,
        checks: Vec::new(),
    };
    let sources = Sources {
        files: [(exercise.entry.clone(), include_str!("control/library.rs.in").to_owned())].into(),
        ..Sources::default()
    };
    let workdir = context.build_dir(BuildProfile::Checked)?;
    match reference::program(context, &workdir, sources, &plan, BuildProfile::Checked) {
        Ok(program) => Ok(Arc::new(Executable { program, workdir })),
        Err(BuildError::Checks { text, .. }) => Err(failure(context, &format!("does not compile: {text}"))),
        Err(error) => Err(RunError::Prepare(error.into())),
    }
}

/// Starts the program in both ways that a runner is started: directly, and as a judge does.
fn run(context: &Context, control: &Executable) -> Result<(), RunError> {
    let (exercise, workdir, sandbox) = (&context.package.exercise, context.workdir()?, context.sandbox());
    let mut hello = Vec::new();
    wire::send(&mut hello, &Hello { nonce: NONCE }).expect("writing to a Vec cannot fail");

    let mut job = Job::new(
        &control.program.path,
        workdir.scratch("run")?,
        exercise.limits.limits(),
        Profile::Run,
    );
    job.args = vec!["spec".into(), "control".into()];
    job.network = exercise.network;
    job.channel = Some(hello.clone());
    let outcome = sandbox.run(&job)?;
    require_pass(context, &outcome, &outcome.channel)?;

    let launcher = sandbox.launcher(&job)?;
    let mut job = Job::new(
        &launcher.argv()[0],
        workdir.scratch("judge")?,
        job.limits,
        Profile::Trusted,
    );
    job.args = launcher.argv()[1..].to_vec();
    job.stdin = hello;
    let outcome = sandbox.run(&job)?;
    require_pass(context, &outcome, &outcome.stdout)
}

fn require_pass(context: &Context, outcome: &Outcome, mut reply: &[u8]) -> Result<(), RunError> {
    if outcome.ending == Termination::Exited(wire::status(NONCE, true)) {
        return Ok(());
    }
    let how = match wire::receive(&mut reply, u16::MAX.into()) {
        Ok(Some(SpecReply {
            outcome: SpecOutcome::Failed { message, .. },
            ..
        })) => format!("panicked: {message}"),
        _ => format!("{}\n{}", outcome.ending, String::from_utf8_lossy(&outcome.stderr)),
    };
    Err(failure(context, &how))
}

fn failure(context: &Context, how: &str) -> RunError {
    RunError::Control {
        exercise: context.package.exercise.id.clone(),
        reason: format!("the control program {}", how.trim_end()),
    }
}
