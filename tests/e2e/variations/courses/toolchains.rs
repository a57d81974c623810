//! Toolchains that behave differently from the one that runs these tests.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use moulinette_engine::run::self_test::test_verdicts;
use moulinette_host::toolchain::Toolchain;
use sandbox::{Job, Launcher, Layer, Outcome, ProcessSandbox, Profile, Sandbox, SandboxError};

use super::{Graded, MANIFEST, course};
use crate::support::{cache, command, finish, in_process, scratch};

/// A cargo that keeps metadata out of its libraries. The flag has had two names, and a cargo
/// without either does so by default.
const CARGO_WITHOUT_METADATA: &str = r#"#!/bin/sh
export RUSTC_BOOTSTRAP=1
case $("$REAL_CARGO" -Zhelp) in
*no-embed-metadata*) exec "$REAL_CARGO" -Zno-embed-metadata "$@" ;;
*embed-metadata*) exec "$REAL_CARGO" -Zembed-metadata=no "$@" ;;
*) exec "$REAL_CARGO" "$@" ;;
esac
"#;

/// Imitates a libtest that does not find some tests, and therefore succeeds without running them.
struct SkippingSandbox {
    real: ProcessSandbox,
    /// A part of the names of those tests.
    skipped: &'static str,
}

impl Sandbox for SkippingSandbox {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        let mut job = job.clone();
        if job.profile == Profile::Run {
            for argument in &mut job.args {
                if argument.to_string_lossy().contains(self.skipped) {
                    *argument = "absent".into();
                }
            }
        }
        self.real.run(&job)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        self.real.launcher(job)
    }

    fn layers(&self) -> &[Layer] {
        self.real.layers()
    }

    fn has_loopback(&self) -> bool {
        self.real.has_loopback()
    }
}

#[test]
fn a_toolchain_that_passes_a_failing_test_fails_its_self_test() {
    for (skipped, test) in [("::known", "test"), ("::doctest", "doctest")] {
        let real = in_process::sandbox();
        let sandbox = SkippingSandbox { real, skipped };
        let installed = Toolchain::locate("rustc".as_ref(), cache()).unwrap();
        let toolchain = installed.for_jobs(&sandbox, cache()).unwrap();

        let error = test_verdicts(&toolchain, &sandbox, &std::env::temp_dir()).unwrap_err();

        let expected = format!("a failing {test} got the verdict `passed` instead of `failed`");
        assert_eq!(error.to_string(), expected);
    }
}

#[test]
fn only_a_passed_self_test_is_remembered() {
    let place = scratch();
    let toolchain = Toolchain::locate("rustc".as_ref(), place.path()).unwrap();

    assert_eq!(toolchain.self_test_once("first", || Err(1)), Err(1));
    assert_eq!(
        toolchain.self_test_once("first", || Ok::<_, u8>(())),
        Ok(())
    );
    assert_eq!(toolchain.self_test_once("first", || Err(2)), Ok(()));
    assert_eq!(toolchain.self_test_once("second", || Err(3)), Err(3));
}

#[test]
fn crates_whose_metadata_is_outside_the_library_can_be_used() {
    let manifest = format!("{MANIFEST}[dependencies]\nouter.path = '../../crates/outer'\n");
    let library = "pub fn get() -> u8 { outer::get() }";
    let course = course(
        "",
        &[
            ("Cargo.toml", &manifest),
            ("src/lib.rs", library),
            (
                "tests/a.rs",
                "#[test] fn get() { assert_eq!(lists::get(), 7); }",
            ),
        ],
    );
    course.write(
        "course/crates",
        &[
            (
                "outer/Cargo.toml",
                "package = { name = 'outer', edition = '2021' }\ndependencies.inner.path = '../inner'",
            ),
            ("outer/src/lib.rs", "pub use inner::get;"),
            ("inner/Cargo.toml", "package = { name = 'inner', edition = '2021' }"),
            ("inner/src/lib.rs", "pub fn get() -> u8 { 7 }"),
        ],
    );
    course.write(
        "student/lists",
        &[("Cargo.toml", &manifest), ("src/lib.rs", library)],
    );
    course.write("", &[("cargo", CARGO_WITHOUT_METADATA)]);
    let cargo = course.path().join("cargo");
    fs::set_permissions(&cargo, Permissions::from_mode(0o755)).unwrap();

    let mut grade = command();
    grade.args("grade student --course course --format json".split(' '));
    grade.current_dir(course.path());
    grade.env("CARGO", cargo).env("REAL_CARGO", env!("CARGO"));

    Graded(finish(grade).expect(0).json()).assert_verdicts("get=passed");
}
