//! Tells what the compile errors of an exercise have led to.

use super::ExerciseScore;
use moulinette_model::crates::{CrateRequest, RequestKind};
use moulinette_model::verdict::{FindingKind, REMOVED_ITEM, REPLACED_FUNCTION};

impl ExerciseScore {
    /// Returns the names of the functions that were graded as placeholders.
    pub fn replaced_functions(&self) -> Vec<&str> {
        self.list_names(REPLACED_FUNCTION)
    }

    /// Returns the names of the functions and `mod` lines that were left out.
    pub fn removed_items(&self) -> Vec<&str> {
        self.list_names(REMOVED_ITEM)
    }

    /// Returns the argument `name` of each finding with this `rule`.
    fn list_names(&self, rule: &str) -> Vec<&str> {
        let findings = self.findings.iter().filter(|it| it.rule == rule);
        let names = findings.filter_map(|it| it.message.args.get("name"));
        names.map(|name| name.text.as_str()).collect()
    }

    /// Returns the later release that the work asks for, if its first error concerns that crate.
    pub fn suspected_release(&self) -> Option<CrateRequest> {
        let (package, _) = self.errors.first()?.release.as_ref()?.split_once('@')?;
        self.crate_requests().find(|it| {
            it.kind() == RequestKind::LaterRelease && it.package.replace('-', "_") == package
        })
    }

    /// Returns whether the work has compile errors, in an exercise that defers such errors.
    pub(crate) fn must_fail_gates(&self) -> bool {
        self.findings
            .iter()
            .any(|it| it.kind == FindingKind::CompileError)
    }
}
