//! Decides which critical checks cap the points of an exercise.

use super::CheckScore;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::lint::UNTOUCHED;
use moulinette_model::verdict::Verdict;

/// Returns whether the critical check `id` caps the points if it has this `verdict`.
///
/// A test caps the points even if it did not compile or run, so that removing faulty code does not
/// help. A lint that did not run needs a finding, because unfinished work breaks no ban.
pub(crate) fn triggers_cap(id: &CheckId, verdict: Verdict, has_findings: bool) -> bool {
    match verdict {
        Verdict::NotRun | Verdict::NotCompiled if id.kind() == CheckKind::Lint => has_findings,
        _ => !verdict.is_pass(),
    }
}

impl CheckScore {
    /// Returns whether the check is critical, and has an outcome that caps the points.
    pub fn triggers_cap(&self) -> bool {
        self.critical && triggers_cap(&self.id, self.verdict, self.has_findings())
    }

    /// Returns whether the check is a lint that has found code which breaks its rule.
    pub(crate) fn has_findings(&self) -> bool {
        self.findings.iter().any(|it| it.rule != UNTOUCHED)
    }
}
