//! Derives the seeds that a submission's process gets from the seed of the grading.
//!
//! A submission can print its environment, so it must get nothing from which the private seed or
//! the inputs of another check follow. The inputs of hidden checks need no derived seed: they are
//! the output of a stream cipher whose key stays in the judge.

use std::ffi::OsString;

use moulinette_compile::child_limits::RANDOM_SEED_VARIABLE;
use moulinette_model::ids::{CheckId, ExerciseId};

/// Returns the seed of one test or case, which is a one-way function of the grading's `seed`.
///
/// The public seed 0 gives 0 for every check, so that `PROPTEST_RNG_SEED=0 cargo test` repeats the
/// inputs of a student's own grading.
pub(super) fn for_check(seed: u64, exercise: &ExerciseId, check: &CheckId) -> u64 {
    let name = format!("{exercise} {check}");

    // The XOR with `hash(0)` maps seed 0 to 0 without a special case.
    hash(seed, &name) ^ hash(0, &name)
}

/// Returns the environment variable that fixes the draws of `rand` in the process of `name`, which
/// is a check or a kind of runner. Each name gets other draws, also under the public seed.
pub(super) fn random_variable(seed: u64, name: &str) -> (OsString, OsString) {
    let value = hash(seed, &format!("random {name}"));
    (RANDOM_SEED_VARIABLE.into(), value.to_string().into())
}

fn hash(seed: u64, name: &str) -> u64 {
    let digest = blake3::hash(format!("{seed} {name}").as_bytes());
    let first_bytes = digest
        .as_bytes()
        .first_chunk()
        .expect("a digest has 32 bytes");
    u64::from_le_bytes(*first_bytes)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn derive(seed: u64, exercise: &str, check: &str) -> u64 {
        for_check(seed, &exercise.parse().unwrap(), &check.parse().unwrap())
    }

    #[test]
    fn each_check_has_its_own_seed_unless_the_seed_is_public() {
        let seeds = BTreeSet::from([
            7,
            derive(7, "lab", "spec/a"),
            derive(7, "lab", "spec/b"),
            derive(7, "other", "spec/a"),
            derive(8, "lab", "spec/a"),
        ]);
        assert_eq!(seeds.len(), 5);
        assert_eq!(derive(0, "lab", "spec/a"), 0);
    }
}
