//! The harness: a small crate in every test program, which proves that libtest finished a test.
//!
//! `harness/lib.rs.in` explains how, and describes the messages.

use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

use fs_err as fs;
use runner::wire;

use moulinette_host::toolchain::Toolchain;
use moulinette_submission::sources::Sources;

/// The source code of the harness crate.
pub(crate) const SOURCE: &str = concat!(
    include_str!("harness/lib.rs.in"),
    include_str!("randomness.rs.in")
);

/// The file name of the compiled harness crate, which every kit has.
pub const LIBRARY: &str = "libmoulinette_harness.rlib";

/// The linker flag that redirects the start and the end of a test program, and the start of its
/// threads, to the harness.
pub(crate) const LINKER_FLAG: &str = "-Clink-arg=-Wl,--wrap=main,--wrap=exit,--wrap=pthread_create";

/// The line that the harness adds to standard error when a thread cannot be started.
///
/// A submission can print this line too. The line therefore excuses no failure, and only causes the
/// test to be repeated.
pub const THREAD_NOTICE: &str = "\u{1e}a thread was refused\n";

/// The environment variable that tells the harness the name of the test to report on.
pub const TEST_VARIABLE: &str = "MOULINETTE_TEST";

/// A failure to compile the harness.
#[derive(Debug, thiserror::Error)]
pub enum HarnessError {
    /// A file could not be written, or the compiler could not be started.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The compiler failed.
    #[error("cannot compile the test harness: {status}\n{log}")]
    Compiler {
        /// The compiler's exit status.
        status: ExitStatus,
        /// The compiler's standard error.
        log: String,
    },
}

/// Compiles the harness, the crate that is linked into every test program, into `directory`.
/// Returns the path of the library.
pub(super) fn compile(toolchain: &Toolchain, directory: &Path) -> Result<PathBuf, HarnessError> {
    let scratch = tempfile::tempdir_in(directory)?;
    fs::write(scratch.path().join("lib.rs"), SOURCE)?;

    // The students' handout stores one copy of the library for all exercises, so the path of the
    // temporary folder must not end up in it.
    let remap = format!(
        "--remap-path-prefix={}=.",
        scratch.path().canonicalize()?.display()
    );
    let output = Command::new(toolchain.trusted_rustc())
        .args([
            "lib.rs",
            "--crate-name=moulinette_harness",
            "--crate-type=rlib",
            "--edition=2024",
            "--cap-lints=allow",
            "-Cembed-bitcode=no",
            "-Ccodegen-units=1",
            &remap,
        ])
        // The harness's source reads these constants with `env!`.
        .env("DEBUG_VARIABLE", wire::DEBUG_VARIABLE)
        .env("OS_ERROR_NOTICE", runner::os_error::NOTICE)
        .env("THREAD_NOTICE", THREAD_NOTICE)
        .env("CONSEQUENCES", runner::panics::CONSEQUENCES.join("|"))
        .env(
            "OS_SHORTAGES",
            runner::os_error::SHORTAGES.concat().join("|"),
        )
        .current_dir(scratch.path())
        .stdin(Stdio::null())
        .output()?;
    if !output.status.success() {
        return Err(HarnessError::Compiler {
            status: output.status,
            log: String::from_utf8_lossy(&output.stderr).into_owned(),
        });
    }

    let library = directory.join(LIBRARY);
    fs::rename(scratch.path().join(LIBRARY), &library)?;
    Ok(library)
}

/// Returns the name under which tests import the harness. The name contains a digest of the
/// submission, so no submission can define or shadow that name.
pub fn alias(sources: &Sources) -> String {
    format!("harness_{:.16}", sources.digest().to_hex())
}

/// How a test ended, according to the harness.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TestResult {
    /// libtest counted the test as passed.
    Passed,
    /// libtest counted the test as failed.
    Failed,
    /// The test reached code that was disabled, because it does not compile with the submission.
    Unavailable,
}

/// The harness's report on one test.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reply {
    /// The result.
    pub result: TestResult,
    /// The file and line of the most relevant panic, such as `src/lib.rs:12`. May be empty.
    pub place: String,
    /// The message of the panic at `place`. For [`TestResult::Unavailable`], this is the compiler's
    /// error. May be empty.
    pub message: String,
}

/// Returns the arguments with which libtest runs only the test `name`.
pub fn arguments(name: &str) -> [&str; 6] {
    [
        "--exact",
        name,
        "--include-ignored",
        "--nocapture",
        "--test-threads=1",
        "--color=never",
    ]
}

/// The arguments with which libtest prints its tests for [`listed_tests`], and runs none.
pub const LIST_ARGUMENTS: [&str; 2] = ["--list", "--format=terse"];

/// Returns the names in the list of tests that libtest has `printed`.
pub fn listed_tests(printed: &[u8]) -> Vec<String> {
    String::from_utf8_lossy(printed)
        .lines()
        .filter_map(|line| line.strip_suffix(": test"))
        .map(str::to_owned)
        .collect()
}

/// Returns the message that the harness in a test process reads at startup: the secret `token` that
/// authenticates the harness's reply, and the exit statuses for a passed and a failed test.
pub fn request(token: u64) -> Vec<u8> {
    let passed = status(token, true);
    let failed = status(token, false);
    format!("{token:016x} {passed} {failed}").into_bytes()
}

/// Returns the exit status with which a test process must confirm the harness's reply. The status
/// depends on the secret `token`, so a submission cannot confirm a result with a fixed status.
pub fn status(token: u64, passed: bool) -> i32 {
    // Statuses 10 to 99 avoid those of the Rust runtime, shells and the launcher.
    10 + 2 * (wire::fold(token, 0) % 45) as i32 + i32::from(passed)
}

impl Reply {
    /// Parses the harness's reply, which a test process `sent` before it exited with `exit_status`.
    ///
    /// Returns `None` if the reply is malformed or may be forged by the submission. The reply must
    /// start with `token`, a secret that the grader gave the harness, and the exit status must be
    /// the status that is derived from the token and the result.
    pub fn authenticate(sent: &[u8], exit_status: i32, token: u64) -> Option<Self> {
        // The first line is `TOKEN RESULT`. The second has the place of a panic, such as
        // `src/lib.rs:12`, and the rest is its message. Both may be empty.
        let text = str::from_utf8(sent).ok()?;
        let after_token = text.strip_prefix(&format!("{token:016x} "))?;
        let (result_word, panic) = after_token.split_once('\n')?;
        let (place, message) = panic.split_once('\n')?;

        let result = match result_word {
            "passed" => TestResult::Passed,
            "failed" => TestResult::Failed,
            "unavailable" => TestResult::Unavailable,
            _ => return None,
        };
        if exit_status != status(token, result == TestResult::Passed) {
            return None;
        }

        Some(Self {
            result,
            place: place.to_owned(),
            message: message.to_owned(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Stands in for libtest. It fails a test on another thread, then ends as its argument says.
    const RUNNER: &str = r#"
        extern crate moulinette_harness;
        use std::{env, process, thread};
        fn main() -> process::ExitCode {
            let _ = thread::spawn(|| panic!("wrong answer")).join();
            match env::args().nth(1).unwrap().as_str() {
                "return 0" => 0.into(),
                "return 1" => 1.into(),
                "return 101" => 101.into(),
                "exit 101" => process::exit(101),
                "thread exits 0" => thread::spawn(|| process::exit(0)).join().unwrap(),
                "thread exits 101" => thread::spawn(|| process::exit(101)).join().unwrap(),
                _ => panic!("libtest has failed"),
            }
        }"#;

    #[test]
    fn only_the_end_of_libtest_gives_a_reply() {
        let place = tempfile::tempdir().unwrap();
        let folder = place.path();
        let toolchain = Toolchain::locate("rustc".as_ref(), folder).unwrap();
        compile(&toolchain, folder).unwrap();
        fs::write(folder.join("runner.rs"), RUNNER).unwrap();
        fs::write(folder.join("request"), request(7)).unwrap();
        let built = Command::new(toolchain.trusted_rustc())
            .args(["runner.rs", "--edition=2021", "-L.", LINKER_FLAG])
            .current_dir(folder)
            .status();
        assert!(built.unwrap().success());

        for (ending, expected) in [
            ("return 0", Some(TestResult::Passed)),
            ("return 101", Some(TestResult::Failed)),
            ("exit 101", Some(TestResult::Failed)),
            ("return 1", None),
            ("thread exits 0", None),
            ("thread exits 101", None),
            ("panic", None),
        ] {
            let status = Command::new("sh")
                .args(["-c", r#"exec ./runner "$0" 3<request 4>reply"#, ending])
                .env(TEST_VARIABLE, "test")
                .current_dir(folder)
                .status();
            let sent = fs::read(folder.join("reply")).unwrap();
            let reply = Reply::authenticate(&sent, status.unwrap().code().unwrap(), 7);

            let result = reply.as_ref().map(|reply| reply.result);
            assert_eq!(result, expected, "{ending}");
            if result == Some(TestResult::Failed) {
                assert_eq!(reply.unwrap().message, "wrong answer");
            }
        }
    }

    #[test]
    fn a_reply_needs_the_token_and_a_matching_status() {
        for token in (0..1000_u64).map(|n| n.wrapping_mul(0x9e37_79b9_7f4a_7c15)) {
            let passed = status(token, true);
            let failed = status(token, false);
            assert!((10..100).contains(&passed) && (10..100).contains(&failed));

            let result = |sent: &str, status| {
                Some(Reply::authenticate(sent.as_bytes(), status, token)?.result)
            };
            let pass = format!("{token:016x} passed\n\n");
            let failure = format!("{token:016x} failed\n\n");
            assert_eq!(result(&pass, passed), Some(TestResult::Passed));
            assert_eq!(result(&failure, failed), Some(TestResult::Failed));

            for (sent, status) in [
                (pass.as_str(), 0),
                (&pass, failed),
                (&failure, passed),
                (&format!("{failure}{pass}"), passed),
                (&format!("x{pass}"), passed),
                (&format!("{:016x} passed\n\n", token ^ 1), passed),
                (&pass[..20], passed),
                ("", passed),
            ] {
                assert_eq!(result(sent, status), None, "{sent:?} {status}");
            }
        }
    }
}
