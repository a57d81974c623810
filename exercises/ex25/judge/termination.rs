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

/// R13: 2PC survivors commit if one has committed, abort if one has aborted or has not voted, and
/// wait if all are ready.
pub fn two_phase_termination_blocks_only_if_all_are_ready(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::never(terminations(terminate_two, TWO_PHASE_AGREEMENT)),
        matches_reference,
    )
}

/// R13: 3PC survivors commit if one of them is `PreCommitted` or `Committed`, and abort otherwise.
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
