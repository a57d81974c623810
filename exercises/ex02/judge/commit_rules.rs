//! The critical check of the entries that a single node commits and applies. The node may commit
//! later than the statement asks, but never earlier.

use ex02_protocol::{Entries, Role, Script, Step, steps::committed};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::NODE;
use crate::judge::inspected_calls::inspected;
use crate::judge::inspection::{backlogs, check_rule, inspected_scenario};
use crate::judge::model::{Event, Model, enforce};
use crate::judge::progress::Milestone;
use crate::judge::scenarios::{SMALL_SETUP, observe, replication};

/// The highest index for which `is_committed` is asked. It lies beyond the logs of short scenarios.
const LAST_QUERIED_INDEX: u64 = 8;

const APPLYING_RULE: &str = "R6: committed entries stay committed, and are applied once and in order.";
const LEADER_RULE: &str = "R8: a leader commits only up to an entry of its term that a majority has acknowledged.";
const FOLLOWER_RULE: &str =
    "R6: a follower commits only entries that a leader has committed and that are known to match its log.";

/// R6, R8: a node commits only entries that it knows to be safe and never takes a commit back. It
/// applies only such entries, once and in order, and `is_committed` is true for no others.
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

    let verdict = check_rule(property, check_commit, &fixed);
    let verdict = property.require_progress(verdict, Milestone::Commit.progress());

    // `is_committed` is no core operation, and a panic beyond the log commits nothing.
    let scripts = stored_entry_counts_as_committed();
    verdict.and_then(|| property.every_unless_panic(scripts, |case| enforce(check_commit, case)))
}

/// Returns scripts that ask a follower or a leader, after each call, whether one index is
/// committed.
fn stored_entry_counts_as_committed() -> Vec<Vec<Step>> {
    let histories = [
        replication::following(SMALL_SETUP),
        replication::leading_twice(SMALL_SETUP),
    ]
    .concat();

    let mut scripts = Vec::new();
    for index in 1..=LAST_QUERIED_INDEX {
        for history in &histories {
            let calls = inspected(history.clone());
            scripts.push(observe(calls, &[committed(NODE, index)]));
        }
    }
    scripts
}

/// Requires that the commit index does not decrease, that the node applies the next entries of its
/// log, and that the node neither commits nor applies an unsafe entry.
fn check_commit(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Event { at, before, after, .. } = *event;
    if after.commit < before.commit {
        let expected = format!("a commit index of at least {}", before.commit);
        return Err(Violation::new(at, expected, after.commit).rule(APPLYING_RULE));
    }

    let not_yet_applied = after.log.get(model.applied_count..).unwrap_or_default();
    if !not_yet_applied.starts_with(&after.applied) {
        let expected = format!("the entries of the log from index {} on", model.applied_count + 1);
        let actual = format!("it applies {}", Entries(&after.applied));
        return Err(Violation::new(at, expected, actual).rule(APPLYING_RULE));
    }

    let last_applied = (model.applied_count + after.applied.len()) as u64;
    let highest_index = after.commit.max(last_applied);
    if highest_index > model.safe_commit {
        let rule = match after.role {
            Role::Leader => LEADER_RULE,
            Role::Follower | Role::Candidate => FOLLOWER_RULE,
        };
        let expected = format!("nothing committed after index {}", model.safe_commit);
        let actual = format!("it commits or applies index {highest_index}");
        return Err(Violation::new(at, expected, actual).rule(rule));
    }
    Ok(())
}
