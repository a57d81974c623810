//! The decisions that surviving participants take without a coordinator.

use ex25_protocol::SurvivorState::{self, *};
use ex25_protocol::{Phase, Response, Script, Step, ThreePhase, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference};

use crate::judge::check_steps;
use crate::judge::lists::{lists_up_to, long_lists};

/// The states that can occur together without a unanimous vote.
const WITHOUT_AGREEMENT: &[SurvivorState] = &[Initial, Ready, Aborted];
/// The states that can occur together after a unanimous vote in two-phase commit.
const TWO_PHASE_AGREEMENT: &[SurvivorState] = &[Ready, Committed];
/// The states that can occur together after a unanimous vote in three-phase commit.
const THREE_PHASE_AGREEMENT: &[SurvivorState] = &[Ready, PreCommitted, Committed];

const TWO_PHASE_RULE: &str =
    "R8: survivors follow one that has decided, abort if one has not voted, and otherwise wait.";
const THREE_PHASE_RULE: &str = "R11: survivors commit if one is `PreCommitted` or `Committed`, and otherwise abort.";

/// R8: 2PC survivors commit if one has committed, abort if one has aborted or has not voted, and
/// wait if all are ready.
pub fn two_phase_termination_blocks_only_if_all_are_ready(property: &mut PropertyRunner<Script>) -> Verdict {
    check_steps(
        property,
        terminations(terminate_two, TWO_PHASE_AGREEMENT),
        matches_reference,
    )
}

/// R11: 3PC survivors commit if one of them is `PreCommitted` or `Committed`, and abort otherwise.
pub fn three_phase_termination_commits_only_after_pre_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    check_steps(
        property,
        terminations(terminate_three, THREE_PHASE_AGREEMENT),
        matches_reference,
    )
}

/// R8, R11: `terminate` never returns a decision that a crashed participant may contradict, and it
/// does decide when a survivor knows the decision.
pub fn termination_never_contradicts_the_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = terminations(terminate_two, TWO_PHASE_AGREEMENT);
    steps.extend(terminations(terminate_three, THREE_PHASE_AGREEMENT));
    let mut verdict = check_steps(property, steps, takes_only_safe_decisions);

    for terminate in [terminate_two, terminate_three] {
        let one_survivor_knows = [terminate(vec![Ready, Committed]), terminate(vec![Ready, Aborted])];
        let decides = Progress::new(&one_survivor_knows, "the survivors never decide", is_final_decision);
        verdict = property.require_progress(verdict, decides);
    }
    verdict
}

/// Returns the step `terminate` for each group of up to four survivors whose states can occur
/// together, and for large groups in which all but the last survivor are ready. `after_agreement`
/// has the states that are possible after a unanimous vote.
fn terminations(terminate: fn(Vec<SurvivorState>) -> Step, after_agreement: &[SurvivorState]) -> Vec<Step> {
    const MAX_SURVIVORS: usize = 4;

    let mut groups = lists_up_to(WITHOUT_AGREEMENT, MAX_SURVIVORS);
    groups.extend(lists_up_to(after_agreement, MAX_SURVIVORS));
    for &last in WITHOUT_AGREEMENT.iter().chain(after_agreement) {
        groups.extend(long_lists(Ready, last));
    }
    groups.into_iter().map(terminate).collect()
}

/// Returns whether `response` of a `terminate` is a commit or an abort.
fn is_final_decision(response: &Response) -> bool {
    matches!(
        response,
        Response::terminate_two(Some(Phase::Commit | Phase::Abort))
            | Response::terminate_three(ThreePhase::DoCommit | ThreePhase::Abort)
    )
}

/// Checks that no `terminate` takes a decision that an unreachable participant may have
/// contradicted. Waiting is always safe.
fn takes_only_safe_decisions(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::terminate_two { states }, Response::terminate_two(Some(phase))) => match phase {
                Phase::Commit if !states.contains(&Committed) => return Err(unsafe_commit(at).rule(TWO_PHASE_RULE)),
                Phase::Abort if !rules_out_a_commit(states) => return Err(unsafe_abort(at).rule(TWO_PHASE_RULE)),
                _ => {}
            },
            (Step::terminate_three { states }, Response::terminate_three(phase)) => {
                let knows_of_agreement = states.contains(&PreCommitted) || states.contains(&Committed);
                let commits = matches!(phase, ThreePhase::PreCommit | ThreePhase::DoCommit);
                let aborts = *phase == ThreePhase::Abort;

                if commits && !knows_of_agreement {
                    return Err(unsafe_commit(at).rule(THREE_PHASE_RULE));
                }
                if aborts && knows_of_agreement && !rules_out_a_commit(states) {
                    return Err(unsafe_abort(at).rule(THREE_PHASE_RULE));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns whether a survivor has aborted or has not voted, so that no participant has committed.
fn rules_out_a_commit(states: &[SurvivorState]) -> bool {
    states.contains(&Aborted) || states.contains(&Initial)
}

fn unsafe_commit(at: usize) -> Violation {
    Violation::new(
        at,
        "no commit, because another participant may have aborted",
        "a commit",
    )
}

fn unsafe_abort(at: usize) -> Violation {
    Violation::new(
        at,
        "no abort, because another participant may have committed",
        "an abort",
    )
}
