//! Tells the timeouts that name their call from the timeouts that do not.

use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::CheckScore;

/// Returns whether `check` is a public test that timed out in an unknown call.
pub(crate) fn lacks_call(check: &CheckScore) -> bool {
    let is_public_test = check.id.kind().is_test() && !check.secret;
    is_public_test && check.verdict == Verdict::TimedOut && !has_call(check)
}

/// Returns whether `check` timed out, and names the call that did not return. A budget does not
/// count, since its call may only be slow.
pub(crate) fn names_call(check: &CheckScore) -> bool {
    check.id.kind().is_functional() && check.verdict == Verdict::TimedOut && has_call(check)
}

fn has_call(check: &CheckScore) -> bool {
    check.reason.as_ref().is_some_and(|it| !it.call.is_empty())
}
