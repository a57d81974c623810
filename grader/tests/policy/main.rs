//! Builds small crates with the real compiler and sandbox, without a kit or any checks.
#![expect(clippy::unwrap_used, reason = "a panic fails the test")]

use std::collections::BTreeMap;
use std::fs;

use moulinette_compile::kit::ExerciseKit;
use moulinette_compile::rustc::{BuildError, Builder, Compiled, Emit, OUT};
use moulinette_course::suite::Suite;
use moulinette_host::toolchain::Toolchain;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::Exercise;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome};
use moulinette_submission::policy::{Admission, scan};
use sandbox::{ProcessSandbox, Sandbox, SandboxMode};
use tempfile::TempDir;

mod compiler_faults;
mod crates;

fn real_sandbox() -> ProcessSandbox {
    ProcessSandbox::new(env!("CARGO_BIN_EXE_moulinette").into(), SandboxMode::Auto).unwrap()
}

/// A toolchain, and a temporary folder that sandboxed jobs can reach.
struct Fixture {
    scratch: TempDir,
    toolchain: Toolchain,
}

impl Fixture {
    fn new() -> Self {
        let scratch = TempDir::new().unwrap();
        let toolchain = Toolchain::locate("rustc".as_ref(), scratch.path()).unwrap();
        let toolchain = toolchain.for_jobs(&real_sandbox(), scratch.path()).unwrap();
        Self { scratch, toolchain }
    }

    /// Loads and compiles a crate. Of two files with the same path, the later one is used.
    fn compile(
        &self,
        sandbox: &dyn Sandbox,
        files: &[(&str, &[u8])],
    ) -> Result<Compiled, BuildError> {
        let submission = TempDir::new().unwrap();
        for (path, bytes) in files {
            let path = submission.path().join("ex00").join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
        let text = "id = 'ex00'\ntitle = 'T'\nsummary = 'S'\nentry = 'src/lib.rs'\nrequirement = []\n\
                    allowed_lints = ['non_camel_case_types']";
        let exercise: Exercise = toml::from_str(text).unwrap();
        let course = BTreeMap::from([(exercise.id.clone(), exercise.clone())]);
        let mut loaded =
            load::read(submission.path(), &course, &[], &[], &LoadLimits::default()).unwrap();
        let Some(LoadOutcome::Received(sources)) = loaded.exercises.remove(&exercise.id) else {
            panic!("not loaded")
        };
        let Admission::Admitted(admitted) = scan(sources, &exercise) else {
            panic!("refused")
        };
        let workdir = Workdir::create(self.scratch.path()).unwrap();
        workdir.scratch(OUT).unwrap();
        let kit = ExerciseKit {
            dependencies: self.toolchain.root().join("bin"),
            ..ExerciseKit::default()
        };
        let suite = Suite {
            crate_name: "ex00".to_owned(),
            ..Suite::default()
        };
        let builder = Builder {
            exercise: &exercise.id,
            suite: &suite,
            toolchain: &self.toolchain,
            kit: &kit,
            sandbox,
            directory: workdir.path(),
            limits: exercise.limits.compiling(),
            incremental: None,
            is_measured: false,
            has_debug_info: false,
            control: None,
            exhausted: None,
            reached_limits: &std::sync::Mutex::default(),
        };
        builder.submission(&admitted, Emit::Code)
    }
}
