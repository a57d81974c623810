//! The hidden checks of EX21: three ways to replicate, asked by scripts.
//!
//! Where the statement determines an answer it is compared with the reference's
//! (`matches_reference`). What it leaves open is never compared: who is elected, versions, how long
//! a write takes. For these there are properties that replay the script.
//!
//! The clock of the runtime is paused, so a lag of hours costs nothing, and tasks of one thread take turns where tokio has them
//! yield: a race or a deadlock that a script shows, it shows each time.
//!
//! # Other designs considered
//! - Followers fed by a task each, by a task for each write, or by mailboxes with arrival times that are emptied when somebody
//!   looks. Hence nothing is asked of a follower between the end of its lag and much later, and handles are never kept.
//! - Hints for every absent node at every write, as Cassandra keeps them, or only where the quorum is a sloppy one. Hence what a
//!   node that was away holds is looked at when that makes no difference: after a read, an anti-entropy, or if all writes that it
//!   missed were sloppy.
//! - Reads of exactly `R` nodes, and of all that are there.
//! - Leaders that remember what they changed, or what all agreed on, or that count versions in vectors.

mod conflicts;
mod elections;
mod failover;
mod handoff;
mod modes;
mod quorums;
mod regions;
mod repair;
mod versions;

use ex21_protocol::{Script, Step};
use proptest::{collection::vec, prelude::*};

judge::checks! {
    crate::driver::Driver;
    elections::nodes_are_described,
    elections::nobody_writes_without_a_leader,
    elections::exactly_one_node_leads,
    elections::elections_at_the_same_time_end,
    modes::synchronous_writes_are_everywhere,
    modes::asynchronous_writes_do_not_wait,
    modes::semi_synchronous_writes_reach_enough,
    modes::semi_synchronous_writes_wait_for_no_more,
    modes::too_few_followers_refuse_a_write,
    modes::nobody_is_ahead_of_its_lag,
    modes::followers_catch_up,
    versions::versions_grow_with_each_write,
    versions::a_late_write_replaces_nothing_newer,
    versions::the_leader_reads_what_was_written,
    versions::writes_at_the_same_time_leave_equal_copies,
    failover::an_election_keeps_confirmed_writes,
    failover::a_new_leader_goes_on,
    failover::nodes_that_join_later_catch_up,
    regions::leaders_are_described,
    regions::a_write_stays_with_its_leader,
    regions::leaders_agree_on_the_last_write,
    regions::conflicting_writes_are_merged,
    regions::a_later_write_is_no_conflict,
    conflicts::the_last_write_wins,
    conflicts::a_tie_ends_the_same_everywhere,
    conflicts::merging_depends_on_the_values_alone,
    quorums::impossible_quorums_are_refused,
    quorums::writes_reach_every_node_that_is_there,
    quorums::nodes_tell_whether_they_answer,
    quorums::ring_versions_grow_with_each_write,
    quorums::reads_and_writes_overlap,
    quorums::too_few_nodes_answer_no_read,
    quorums::ring_writes_at_the_same_time_leave_equal_copies,
    handoff::one_node_is_enough_to_write,
    handoff::those_who_are_there_keep_the_value,
    handoff::hints_wait_for_the_absent,
    handoff::hints_are_handed_over,
    handoff::an_old_hint_replaces_nothing_newer,
    repair::a_read_repairs_nodes_that_are_behind,
    repair::a_read_repairs_nodes_that_have_nothing,
    repair::anti_entropy_makes_all_nodes_equal,
    repair::repairs_at_the_same_time_end,
    repair::the_absent_are_not_touched,
}

/// A script that begins with these steps, and goes on with up to so many others.
fn after(beginning: Vec<Step>, steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;

/// Milliseconds enough for everything to arrive, also if one write after another takes its lag: scripts have a dozen writes.
const LONG: u32 = 8_000;
