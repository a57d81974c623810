//! The critical check of the entries that a single node commits and applies. The node may commit
//! later than the statement asks, but never earlier.

use ex02_protocol::{Entries, Role, Script};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::corners::{FEW, Probe, follower_corners, leader_corners};
use crate::judge::getters::SKIP_NOTHING;
use crate::judge::inspection::{backlogs, check_rule, inspected_scenario, progress_in};
use crate::judge::model::{Event, Model, term_at};
use crate::judge::scenarios::replication;

const MONOTONY_RULE: &str = "R6: `commit_index` never decreases.";
const APPLYING_RULE: &str = "R6: `ApplyCommands` has each committed entry of the log once, in order, without gaps.";
const OLD_TERM_RULE: &str =
    "R8: a leader commits an entry of an earlier term only together with an entry of its current term.";
const LEADER_RULE: &str =
    "R8: a leader commits only entries that a majority holds, by the successes of its current term.";
const FOLLOWER_RULE: &str =
    "R6: a follower commits no further than `leader_commit` and the last entry that a request has verified.";

/// R6, R8: a node commits only entries that it knows to be safe, and applies these entries once and
/// in order.
pub fn commit_covers_only_safe_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let unverified_tail_is_committed = inspected_scenario(replication::following);
    let old_entries_are_counted = inspected_scenario(replication::inheriting);
    let match_index_outlives_its_term = inspected_scenario(replication::leading_twice);
    let fixed = [
        unverified_tail_is_committed,
        old_entries_are_counted,
        match_index_outlives_its_term,
        backlogs(),
    ];

    let probe = Probe::inspecting(check_commit, SKIP_NOTHING);
    let verdict = check_rule(property, check_commit, SKIP_NOTHING, &fixed)
        .and_then(|| follower_corners(property, &probe))
        .and_then(|| leader_corners(property, &probe))
        .and_then(|| probe.batches(property, replication::inheriting, FEW));
    let progress = progress_in(replication::following, SKIP_NOTHING, "nothing is committed", |node| {
        node.commit > 0
    });
    property.require_progress(verdict, progress)
}

/// Requires that the commit index does not decrease, that the node applies the next entries of its
/// log, and that the node neither commits nor applies an unsafe entry.
fn check_commit(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    if after.commit < before.commit {
        let expected = format!("commit_index() >= {}", before.commit);
        return Err(Violation::new(at, expected, after.commit).rule(MONOTONY_RULE));
    }

    let not_yet_applied = after.log.get(model.applied_count..).unwrap_or_default();
    if !not_yet_applied.starts_with(&after.applied) {
        let expected = format!("the entries of the log from index {} on", model.applied_count + 1);
        let actual = format!("ApplyCommands({})", Entries(&after.applied));
        return Err(Violation::new(at, expected, actual).rule(APPLYING_RULE));
    }

    let last_applied = (model.applied_count + after.applied.len()) as u64;
    let highest_index = after.commit.max(last_applied);
    if highest_index > model.safe_commit {
        let effect = if after.commit == highest_index {
            format!("commit_index() == {highest_index}")
        } else {
            format!("ApplyCommands({})", Entries(&after.applied))
        };

        let (rule, actual) = match (after.role, term_at(&after.log, highest_index)) {
            (Role::Leader, Some(term)) if term < after.term => (
                OLD_TERM_RULE,
                format!("{effect} // entry of term {term}, leader of term {}", after.term),
            ),
            (Role::Leader, _) => {
                let holders = model.count_holders(highest_index);
                let nodes = model.cluster.len();
                (
                    LEADER_RULE,
                    format!("{effect} // entry held by {holders} of {nodes} nodes"),
                )
            }
            _ => (FOLLOWER_RULE, effect),
        };
        let expected = format!("nothing committed after index {}", model.safe_commit);
        return Err(Violation::new(at, expected, actual).rule(rule));
    }
    Ok(())
}
