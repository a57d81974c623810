//! Splits checks into batches that run concurrently.
//!
//! Each check has its own processes, folder and limits, so its batch does not affect its verdict.

use moulinette_course::catalog::Package;
use moulinette_model::exercise::Network;
use moulinette_model::ids::{CheckId, CheckKind};

/// The number of checks that run before the grader looks for a failure, if it is to stop at the
/// first failure.
pub(super) const FAIL_FAST_BATCH: usize = 6;

/// The number of public checks of one submission that can run at once.
const PUBLIC_BATCHES: usize = 2;

/// The most judges that check one submission at once. An odd number would leave one of two CPUs idle
/// during the last batch.
const MAX_HIDDEN_BATCHES: usize = 4;

/// The most judges for the checks of invariants, and again for the other checks, if the exercise has a
/// network or real deadlines. Such checks mostly sleep, so more of them can overlap.
const MAX_SLEEPING_BATCHES: usize = 5;

/// The IDs of the checks that one job runs in order.
type Batch = Vec<CheckId>;

/// Splits public checks into batches.
pub(super) fn public(ids: &[CheckId], package: &Package) -> Vec<Batch> {
    let is_split = ids.len() > FAIL_FAST_BATCH && may_split_public(package);
    let count = if is_split { PUBLIC_BATCHES } else { 1 };
    round_robin(ids, count.min(ids.len()))
}

/// Returns whether running the exercise's public checks concurrently is safe and worth it.
fn may_split_public(package: &Package) -> bool {
    // Network tests may share the host's ports.
    let uses_network = package.exercise.network != Network::None;
    // A secret test could signal to a public one.
    let has_secret_tests = package.suite.tests.iter().any(|test| test.is_secret);
    // Hidden checks take most of the time anyway.
    let has_hidden_checks = package
        .checks
        .iter()
        .any(|check| check.id.kind() == CheckKind::Hidden);

    !uses_network && !has_secret_tests && !has_hidden_checks
}

/// Splits hidden checks into batches, each for one judge process. Batches start in order.
pub(super) fn hidden(ids: &[CheckId], package: &Package) -> Vec<Batch> {
    let sleeps = package.exercise.network != Network::None || package.has_real_deadlines();
    if !sleeps {
        let count = ids.len().div_ceil(FAIL_FAST_BATCH).min(MAX_HIDDEN_BATCHES);
        return round_robin(ids, count);
    }

    // The checks of invariants have the most scripts, and so sleep longest. Nothing waits behind them.
    let of_invariants = package.invariant_checks();
    let (long, short): (Vec<_>, Vec<_>) = ids
        .iter()
        .cloned()
        .partition(|id| of_invariants.contains(id));

    let mut batches = round_robin(&long, long.len().min(MAX_SLEEPING_BATCHES));
    batches.extend(round_robin(&short, short.len().min(MAX_SLEEPING_BATCHES)));
    batches
}

/// Deals `ids` out to `count` batches in turn, because slow checks tend to be adjacent.
fn round_robin(ids: &[CheckId], count: usize) -> Vec<Batch> {
    (0..count)
        .map(|first| ids[first..].iter().step_by(count).cloned().collect())
        .collect()
}
