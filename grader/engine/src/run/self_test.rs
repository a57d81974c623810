//! The self-test of a toolchain: runs tests whose verdicts are known, and refuses the toolchain if
//! a verdict is wrong.

use std::ffi::OsString;
use std::path::Path;

use sandbox::{Job, Profile, Sandbox};
use tokio::sync::OnceCell;

use super::error::VerdictTestError;
use super::public::Execution;
use super::{RunError, control};
use moulinette_compile::context::Context;
use moulinette_compile::harness;
use moulinette_compile::rustc::{KnownTest, build_known_tests, known_tests, known_tests_digest};
use moulinette_host::scheduler::Phase;
use moulinette_host::toolchain::Toolchain;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::ProcessLimits;

/// The number of failed self-tests after which a toolchain is refused. A single failure may be the
/// host's fault.
const MAX_FAILURES: usize = 3;

/// The CPU time of each test, in milliseconds. It leaves room for a busy or emulated host.
const CPU_MS: u64 = 30_000;

/// The tests are trusted, so their token need not be secret.
const TOKEN: u64 = 1;

/// Fails unless the toolchain of `context` passes its self-test. A success is remembered in the cache.
pub(crate) async fn require_pass(context: &Context) -> Result<(), RunError> {
    // A process has one toolchain, so all its gradings wait for the same self-test.
    static PASSED: OnceCell<()> = OnceCell::const_new();

    let owned = context.clone();
    let job = move || {
        let toolchain = &owned.env.toolchain;
        toolchain.self_test_once(&known_tests_digest(), || test_with_control(&owned))
    };
    PASSED
        .get_or_try_init(|| context.queue.run(Phase::Kit, job))
        .await?;
    Ok(())
}

/// Repeats a failed self-test, and blames the toolchain only if the host can run other programs.
fn test_with_control(context: &Context) -> Result<(), RunError> {
    let env = &context.env;
    let mut failures = 0;
    while let Err(reason) = test_verdicts(&env.toolchain, context.sandbox(), &env.scratch) {
        control::run(context)?;

        failures += 1;
        if failures == MAX_FAILURES {
            return Err(RunError::Toolchain {
                toolchain: env.toolchain.describe(),
                reason: Box::new(reason),
            });
        }
    }
    Ok(())
}

/// Compiles and runs the known tests in a new folder below `scratch`, and fails if a test does not
/// get its known verdict.
pub fn test_verdicts(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    scratch: &Path,
) -> Result<(), VerdictTestError> {
    let workdir = Workdir::create(scratch)?;
    let program = build_known_tests(toolchain, sandbox, &workdir)?;
    let folder = workdir.scratch("run")?;
    let limits = ProcessLimits {
        cpu_ms: CPU_MS,
        ..ProcessLimits::default()
    };

    // Grading asks each test program for its tests, so the list must be right too.
    let mut job = Job::new(program, folder, limits.limits(), Profile::Run);
    job.args = harness::LIST_ARGUMENTS.map(OsString::from).into();
    let listed = harness::listed_tests(&sandbox.run(&job)?.stdout);

    for (name, test) in known_tests() {
        if !listed.contains(&name) {
            return Err(VerdictTestError::Unlisted(test.description));
        }

        // Run the test in a process of its own, like a public check.
        job.args = harness::arguments(&name).map(OsString::from).into();
        job.env = vec![(harness::TEST_VARIABLE.into(), name.into())];
        job.channel = Some(harness::request(TOKEN));

        let execution = Execution::new(sandbox.run(&job)?, TOKEN, None);
        compare(&test, &execution)?;
    }
    Ok(())
}

/// Fails unless `execution` has the result that is known for `test`.
fn compare(test: &KnownTest, execution: &Execution) -> Result<(), VerdictTestError> {
    let (verdict, detail) = execution.verdict("the test");
    if verdict != test.verdict {
        return Err(VerdictTestError::Verdict {
            test: test.description,
            expected: test.verdict,
            actual: verdict,
        });
    }
    if !detail.contains(test.message) {
        return Err(VerdictTestError::Message(test.description));
    }
    Ok(())
}
