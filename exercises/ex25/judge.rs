//! The hidden checks of EX25: atomicity of two-phase and three-phase commit for every combination of participants, recovery from
//! the log, and sagas that undo what they did.
//!
//! Small groups are enumerated: up to four participants, each with every habit that matters. The
//! properties speak of what participants heard and of what the coordinator says, never of how it
//! asked; time is virtual. Most of them hold for a coordinator of whom nobody hears anything, so
//! that one is refused by all. Groups without anybody, which a script that is cut down may have,
//! are passed over. `notes.md` says which other designs must pass, and what is left open.

mod recovery;
mod sagas;
mod three_phase;
mod two_phase;

use ex25_protocol::{Habit, Message, Run, Script, Step};
use judge::Violation;
use judge::generators::long_lengths;

judge::checks! {
    crate::driver::Driver;
    two_phase::the_result_is_the_decision,
    two_phase::a_commit_needs_every_vote,
    two_phase::an_abort_reaches_whoever_promised,
    two_phase::a_commit_reaches_everyone,
    two_phase::nobody_hears_two_decisions,
    two_phase::all_are_asked_at_once,
    two_phase::two_phases_wait_twice_at_most,
    two_phase::an_error_tells_its_cause,
    two_phase::transactions_are_decided_one_by_one,
    recovery::the_log_has_one_decision,
    recovery::decisions_are_logged_before_they_are_told,
    recovery::recovery_tells_what_was_decided,
    recovery::what_was_not_decided_is_aborted,
    recovery::no_crash_makes_two_decisions,
    recovery::recovery_finishes_every_transaction,
    recovery::survivors_of_two_phases_may_have_to_wait,
    three_phase::three_phases_come_in_order,
    three_phase::a_refusal_stops_before_the_second_phase,
    three_phase::a_refusal_is_an_error,
    three_phase::after_the_second_phase_all_commit,
    three_phase::nobody_hears_two_decisions_in_three_phases,
    three_phase::all_are_asked_at_once_in_three_phases,
    three_phase::three_phases_wait_three_times_at_most,
    three_phase::survivors_of_three_phases_decide,
    sagas::steps_run_in_order_until_one_fails,
    sagas::what_was_completed_is_undone_in_reverse,
    sagas::a_failing_compensation_stops_no_other,
    sagas::the_first_error_is_told,
    sagas::compensations_that_failed_are_named,
    sagas::events_tell_what_happened,
    sagas::a_state_follows_from_any_prefix,
    sagas::other_sagas_change_nothing,
    sagas::events_can_be_applied_one_by_one,
}

/// All groups of one to `most` participants with these habits.
fn groups(habits: &[Habit], most: usize) -> Vec<Vec<Habit>> {
    let mut all: Vec<Vec<Habit>> = Vec::new();
    let mut last = vec![Vec::new()];
    for _ in 0..most {
        last = last
            .iter()
            .flat_map(|group: &Vec<Habit>| habits.iter().map(|habit| [group.as_slice(), &[*habit]].concat()))
            .collect();
        all.extend(last.iter().cloned());
    }
    all
}

/// Returns large groups in which only the last participant votes against the transaction.
fn large_groups() -> Vec<Vec<Habit>> {
    long_lengths(65)
        .map(|size| [vec![Habit::Yes; size - 1], vec![Habit::No]].concat())
        .collect()
}

/// A script for some groups each: many short steps cost less than many scripts.
fn scripts(groups: Vec<Vec<Habit>>, step: fn(Vec<Habit>) -> Step) -> Vec<Vec<Step>> {
    groups
        .chunks(16)
        .map(|some| some.iter().cloned().map(step).collect())
        .collect()
}

/// Whether a participant heard something.
fn heard(run: &Run, place: usize, message: Message) -> bool {
    run.heard
        .iter()
        .any(|heard| usize::from(heard.place) == place && heard.message == message)
}

/// Both decisions must not be heard by anybody, nor by two.
fn one_decision(run: &Run, at: usize) -> Result<(), Violation> {
    let first = |message| run.heard.iter().find(|heard| heard.message == message);
    match (first(Message::Commit), first(Message::Abort)) {
        (Some(commit), Some(abort)) => {
            let text = format!(
                "p{} hears that the transaction commits, p{} that it aborts",
                commit.place, abort.place
            );
            Err(Violation::at(at, text))
        }
        _ => Ok(()),
    }
}

/// Whoever says nothing contradicts nobody and is never late: there is something to judge once anybody hears anything.
fn not_silent(is_silent: bool, at: usize) -> Result<(), Violation> {
    if is_silent {
        let text = "no participant hears anything: a transaction begins with asking all of them to vote";
        return Err(Violation::at(at, text));
    }
    Ok(())
}

/// Messages must be about the transaction.
fn of_the_transaction(run: &Run, at: usize) -> Result<(), Violation> {
    match run.heard.iter().find(|heard| heard.txn != Some(0)) {
        Some(stray) => Err(Violation::at(
            at,
            format!("what p{} hears is not about the transaction's id", stray.place),
        )),
        None => Ok(()),
    }
}
