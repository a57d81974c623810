//! Splits checks into batches that run concurrently.
//!
//! Batches can affect results, so they depend only on the exercise and never on the host.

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

/// The most judges that check one submission at once if the exercise has a network. Such checks
/// mostly sleep, so more of them can overlap.
const MAX_NETWORK_BATCHES: usize = 5;

/// The IDs of the checks that one job runs in order.
type Batch = Vec<CheckId>;

/// The batches of checks that run at the same time.
type Round = Vec<Batch>;

/// Splits public checks into rounds that run one after the other. The batches of one round run
/// concurrently.
///
/// Each batch has its own working directory. A hang shortens the time limits only in the same batch
/// and in later rounds.
pub(super) fn public_rounds(ids: &[CheckId], package: &Package) -> Vec<Round> {
    let Some((first, rest)) = ids.split_first() else {
        return Vec::new();
    };
    if ids.len() <= FAIL_FAST_BATCH || !may_split_public(package) {
        let only_round = vec![ids.to_vec()];
        return vec![only_round];
    }

    // The first test runs alone, so that a submission that always hangs gets the full time limit
    // only once. A submission that hangs in later tests gets the full limit once per batch.
    let first_round = vec![vec![first.clone()]];
    vec![first_round, round_robin(rest, PUBLIC_BATCHES)]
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

/// Splits hidden checks into batches, each for one judge process.
pub(super) fn hidden(ids: &[CheckId], network: Network) -> Vec<Batch> {
    let count = match network {
        Network::None => ids.len().div_ceil(FAIL_FAST_BATCH).min(MAX_HIDDEN_BATCHES),
        Network::Loopback => ids.len().min(MAX_NETWORK_BATCHES),
    };
    round_robin(ids, count)
}

/// Deals `ids` out to `count` batches in turn, because slow checks tend to be adjacent.
fn round_robin(ids: &[CheckId], count: usize) -> Vec<Batch> {
    (0..count)
        .map(|first| ids[first..].iter().step_by(count).cloned().collect())
        .collect()
}
