//! Tells what the compile errors of an exercise have led to.

use super::ExerciseScore;
use moulinette_model::crates::{CrateRequest, RequestKind};
use moulinette_model::verdict::{Finding, FindingKind, REMOVED_ITEM, REPLACED_FUNCTION};

impl ExerciseScore {
    /// Returns the names of the functions that were graded as placeholders.
    pub fn replaced_functions(&self) -> Vec<&str> {
        let replaced = self.name_findings(REPLACED_FUNCTION);
        replaced.map(|(name, _)| name).collect()
    }

    /// Returns each function or `mod` line that was left out, as `name (file:line)`. The line tells
    /// two items with one name apart.
    pub fn removed_items(&self) -> Vec<String> {
        let mut items = Vec::new();
        for (name, finding) in self.name_findings(REMOVED_ITEM) {
            items.push(format!("{name} ({}:{})", finding.file, finding.line));
        }
        items
    }

    /// Returns each finding with this `rule`, after the argument `name` of its message.
    fn name_findings(&self, rule: &'static str) -> impl Iterator<Item = (&str, &Finding)> {
        let findings = self.findings.iter().filter(move |it| it.rule == rule);
        findings.filter_map(|it| Some((it.message.args.get("name")?.text.as_str(), it)))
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
