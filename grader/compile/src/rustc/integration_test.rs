//! Compiles an integration test as `cargo test` would, without any crate of the grader.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use super::{BuildError, Builder, Program, describe, flag, write};
use crate::diagnostics;
use crate::partial::Losses;

impl Builder<'_> {
    /// Compiles the crate root `root` and its `modules` against `library` and the allowed crates
    /// named in `crates`. The inner error is the compiler's first.
    pub fn integration_test(
        &self,
        root: &str,
        modules: &BTreeMap<String, String>,
        library: &Path,
        crates: &[String],
        edition: &str,
    ) -> Result<Result<Program, String>, BuildError> {
        let (folder, program) = (self.directory.join("tests"), self.out().join("replay"));
        write(&folder.join("replay.rs"), root)?;
        for (path, text) in modules {
            write(&folder.join(path), text)?;
        }
        let mut job = self.job("replay", self.directory);
        job.args
            .extend(["--test", "--edition", edition].map(OsString::from));
        job.args.push(flag(
            &format!("--extern={}=", self.suite.crate_name),
            library,
        ));
        for prebuilt in self
            .kit
            .allowed
            .iter()
            .filter(|it| crates.contains(&it.name))
        {
            job.args.push(flag(
                &format!("--extern={}=", prebuilt.name),
                &prebuilt.path,
            ));
        }
        job.args
            .extend([flag("-o", &program), folder.join("replay.rs").into()]);
        job.reads
            .extend([&folder, library.parent().unwrap_or(&folder)].map(Path::to_owned));
        let outcome = self.run(&job, &program)?;
        if outcome.termination.success() {
            return Ok(Ok(Program {
                path: self.keep(&program, "bin")?,
                lost: Losses::default(),
            }));
        }
        let first = diagnostics::read(&outcome.stderr)
            .into_iter()
            .find(|message| message.is_error());
        Ok(Err(first.map_or_else(
            || describe(&outcome),
            |message| message.rendered,
        )))
    }
}
