//! Chooses the private seed with which a class is graded.

use crate::{CliError, Common, output};
use moulinette_cohort::{self as cohort, CohortError};

/// Returns the seed that the user has `given`, or else a random seed. Warns if the given seed is
/// short enough to guess.
pub(crate) fn given_or_random(given: Option<u64>, common: &Common) -> Result<u64, CliError> {
    let Some(seed) = given else {
        return Ok(cohort::random_seed().map_err(CohortError::Host)?);
    };

    warn_if_short(seed, "leave `--seed` out, or give 19 random digits", common);
    Ok(seed)
}

/// Prints a warning that ends with the `remedy`, if `seed` is short enough to guess.
pub(crate) fn warn_if_short(seed: u64, remedy: &str, common: &Common) {
    if seed < cohort::MIN_PRIVATE_SEED {
        let problem =
            "the seed is short enough to guess, which reveals the inputs of hidden checks";
        output::warn(&format!("{problem}; {remedy}"), common);
    }
}
