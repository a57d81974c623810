//! The files of a reference that its tests were seen to use: the table `[files]` of `tests.lock`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The files of a reference that its tests use, as seen by compiling and running the tests once.
/// Paths are relative to the reference's folder.
///
/// Only [undecided](crate::suite::Suite::undecided) files are listed, which are the files that
/// students get only if a test uses them. An undecided file that is not listed stays private.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FileUse {
    /// The digest of the exercise's files at the time of the observation, if a test failed then.
    /// The failed test may read more files once a new setting lets it finish, so the observation is
    /// repeated when the digest changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failed_with: Option<String>,
    /// The files that the compiler reads for the code of a public test.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub included: BTreeSet<String>,
    /// The files that a public test reads when it runs, or whose path it passes to the solution.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub read: BTreeSet<String>,
    /// The files that only secret tests include or read.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub secret: BTreeSet<String>,
    /// The files in `included`, `read` or `secret` that are also compiled into the solution's
    /// library or programs.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub compiled: BTreeSet<String>,
    /// The files that the solution opens when it runs, although no test passed it their path.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub solution: BTreeSet<String>,
    /// Whether the reference's build script writes any file or sets any variable.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_script_outputs: bool,
    /// The files that the build script writes and that the starter or a public test includes. Paths
    /// are relative to `OUT_DIR`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub generated: BTreeSet<String>,
    /// The environment variables that the build script sets and that the starter or a public test
    /// reads at compile time.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub variables: BTreeSet<String>,
}

impl FileUse {
    /// Returns whether nothing is recorded.
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the files that any test uses, public or secret.
    pub fn of_tests(&self) -> BTreeSet<String> {
        let public = self.included.iter().chain(&self.read);
        public.chain(&self.secret).cloned().collect()
    }

    /// Removes `paths` from the lists `included`, `read` and `secret`.
    pub(crate) fn remove_from_tests(&mut self, paths: &BTreeSet<String>) {
        for files in [&mut self.included, &mut self.read, &mut self.secret] {
            files.retain(|path| !paths.contains(path));
        }
    }
}

/// Returns whether the file at `path` is managed by a testing library: a snapshot of insta, or the
/// saved failures of proptest. Tests use such a file although their code never names it.
pub fn is_kept_by_test_crate(path: &str) -> bool {
    path.ends_with(".snap") || path.contains("proptest-regressions")
}
