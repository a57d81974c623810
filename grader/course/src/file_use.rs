//! The files of a reference that its tests were seen to use: the table `[files]` of `tests.lock`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The result of an observation of the reference. Paths are relative to its folder.
///
/// Only files that [await a decision](crate::suite::Suite::undecided) are listed. One that is not
/// listed stays private.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FileUse {
    /// The exercise's key, if a test failed in the observation. That test may read more files once a
    /// setting lets it finish, so the observation is repeated when the key changes.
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
    /// Those of the files above that the solution's library or programs are compiled from too.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub compiled: BTreeSet<String>,
    /// The files that the solution opens of its own accord when it runs.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub solution: BTreeSet<String>,
    /// Whether the build script writes any file or sets any variable.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_script_outputs: bool,
    /// The outputs of that script that the starter or a public test includes, by path in
    /// `OUT_DIR`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub generated: BTreeSet<String>,
    /// The variables of that script that the starter or a public test is compiled with.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub variables: BTreeSet<String>,
}

impl FileUse {
    /// Returns whether nothing is recorded.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the files that any test uses, public or secret.
    pub fn of_tests(&self) -> BTreeSet<String> {
        let public = self.included.iter().chain(&self.read);
        public.chain(&self.secret).cloned().collect()
    }

    /// Removes `paths` from the files of the tests.
    pub(crate) fn remove_from_tests(&mut self, paths: &BTreeSet<String>) {
        for files in [&mut self.included, &mut self.read, &mut self.secret] {
            files.retain(|path| !paths.contains(path));
        }
    }
}

/// Returns whether a test crate keeps the file at `path`, under a name that no code spells out: a
/// snapshot of insta, or the saved cases of proptest.
pub fn is_kept_by_test_crate(path: &str) -> bool {
    path.ends_with(".snap") || path.contains("proptest-regressions")
}
