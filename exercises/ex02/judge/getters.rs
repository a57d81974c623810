//! Spares a check the getters whose values the check ignores, so that an unwritten getter fails only
//! the checks that need it.

use ex02_protocol::{Getter, Step, steps::*};

/// For a check that needs every getter.
pub const SKIP_NOTHING: &[Getter] = &[];
/// For a check that ignores `commit_index`.
pub const SKIP_COMMIT_INDEX: &[Getter] = &[Getter::CommitIndex];

/// Returns `script` with steps that skip the `getters`. These steps follow the first step, which
/// creates the node or the cluster.
pub fn skipping(getters: &[Getter], mut script: Vec<Step>) -> Vec<Step> {
    script.splice(1..1, getters.iter().copied().map(skip_getter));
    script
}
