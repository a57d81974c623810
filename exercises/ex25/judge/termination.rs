//! The decisions that surviving participants take without a coordinator.

use ex25_protocol::SurvivorState::{self, *};
use ex25_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::lists::lists_up_to;

/// The states that can occur together without a unanimous vote.
const WITHOUT_AGREEMENT: &[SurvivorState] = &[Initial, Ready, Aborted];
/// The states that can occur together after a unanimous vote in two-phase commit.
const TWO_PHASE_AGREEMENT: &[SurvivorState] = &[Ready, Committed];
/// The states that can occur together after a unanimous vote in three-phase commit.
const THREE_PHASE_AGREEMENT: &[SurvivorState] = &[Ready, PreCommitted, Committed];

/// R13: `terminate` gives `Commit` if one is `Committed`, `None` if all are `Ready`, and otherwise
/// `Abort`.
pub fn two_phase_termination_blocks_only_if_all_are_ready(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::never(terminations(terminate_two, TWO_PHASE_AGREEMENT)),
        matches_reference,
    )
}

/// R13: `terminate` gives `DoCommit` if one is `PreCommitted` or `Committed`, and otherwise
/// `Abort`.
pub fn three_phase_termination_commits_only_after_pre_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::never(terminations(terminate_three, THREE_PHASE_AGREEMENT)),
        matches_reference,
    )
}

/// Returns a script for each group of up to four survivors whose states can occur together.
/// `after_agreement` has the states that are possible after a unanimous vote.
fn terminations(terminate: fn(Vec<SurvivorState>) -> Step, after_agreement: &[SurvivorState]) -> Vec<Vec<Step>> {
    const MAX_SURVIVORS: usize = 4;

    let mut groups = lists_up_to(WITHOUT_AGREEMENT, MAX_SURVIVORS);
    groups.extend(lists_up_to(after_agreement, MAX_SURVIVORS));
    groups.into_iter().map(|group| vec![terminate(group)]).collect()
}
