//! Compiles an integration test as `cargo test` would, without any crate of the grader.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use super::failed_call::{describe, error_messages};
use super::{BuildError, Builder, Program, extern_flag, flag, write};
use crate::partial::Losses;

/// The reason why the compiler did not build an integration test.
#[derive(Debug, thiserror::Error)]
pub enum TestRejected {
    /// The compiler reported errors.
    #[error("{rendered}")]
    Error {
        /// The first error, as the compiler prints it.
        rendered: String,
    },
    /// The compiler ended without reporting an error.
    #[error("{ending}")]
    Unfinished {
        /// A description of how the compiler ended.
        ending: String,
    },
}

impl Builder<'_> {
    /// Compiles a test crate against `library` and the allowed crates named in `dependency_names`.
    ///
    /// `root_source` is the text of its root file, and `modules` has the text of its other files by
    /// path. The crate is always named `replay`.
    ///
    /// If the test does not compile, the inner error holds the compiler's first error, or else says
    /// how the compiler ended.
    pub fn integration_test(
        &self,
        root_source: &str,
        modules: &BTreeMap<String, String>,
        library: &Path,
        dependency_names: &[String],
        edition: &str,
    ) -> Result<Result<Program, TestRejected>, BuildError> {
        let folder = self.directory.join("tests");
        let root_file = folder.join("replay.rs");
        write(&root_file, root_source)?;
        for (path, text) in modules {
            write(&folder.join(path), text)?;
        }

        let output = self.out().join("replay");
        let mut job = self.job("replay", self.directory);
        job.args
            .extend(["--test", "--edition", edition].map(OsString::from));
        job.args.push(extern_flag(&self.suite.crate_name, library));
        for prebuilt in &self.kit.allowed {
            if dependency_names.contains(&prebuilt.name) {
                self.link_crate(&mut job, &prebuilt.name, &prebuilt.path);
            }
        }
        job.args.extend([flag("-o", &output), root_file.into()]);
        job.reads.push(folder.clone());
        job.reads
            .push(library.parent().unwrap_or(&folder).to_owned());

        let outcome = self.run(&job, &output)?;
        if !outcome.termination.success() {
            let rejected = match error_messages(&outcome).into_iter().next() {
                Some(first) => TestRejected::Error {
                    rendered: first.rendered,
                },
                None => TestRejected::Unfinished {
                    ending: describe(&outcome),
                },
            };
            return Ok(Err(rejected));
        }

        Ok(Ok(Program {
            path: self.keep(&output, "bin")?,
            lost: Losses::default(),
        }))
    }
}
