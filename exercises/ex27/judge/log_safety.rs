//! The critical check of a single log.

use ex27_protocol::{LONG, LONG_ENTRIES, Part, Response, Script, steps::*};
use judge::{Progress, PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::log_generators::{NO_COMMIT, NO_QUERIES, WHOLE, requests};
use crate::judge::log_histories::histories;
use crate::judge::log_observations::{log_is_safe, observed};
use crate::judge::log_scripts::{
    conflict_is_overlooked, long_request_is_cut_short, second_snapshot_shifts_the_indices,
};

/// R6, R8, R5, R9: a log loses only conflicting entries, and acknowledges and commits only the
/// leader's entries.
pub fn log_keeps_what_it_acknowledges(property: &mut PropertyRunner<Script>) -> Verdict {
    let as_follower = requests(WHOLE, NO_QUERIES).prop_map(observed);
    let in_both_roles = histories(None).prop_map(observed);
    let with_snapshots = (1..4_u16).prop_flat_map(|threshold| histories(Some(threshold)).prop_map(observed));

    let long_log_drops_entries = vec![write(LONG, 1); LONG_ENTRIES as usize];
    let fixed = [
        long_request_is_cut_short(NO_COMMIT, NO_QUERIES),
        long_request_is_cut_short(LONG_ENTRIES, NO_QUERIES),
        conflict_is_overlooked(NO_QUERIES),
        vec![long_log_drops_entries, second_snapshot_shifts_the_indices()],
    ];
    let fixed = shrink::never(fixed.concat().into_iter().map(observed));

    let verdict = property
        .forall(as_follower, log_is_safe)
        .and_then(|| property.forall(in_both_roles, log_is_safe))
        .and_then(|| property.forall(with_snapshots, log_is_safe))
        .and_then(|| property.every(fixed, log_is_safe));
    require_a_commit(property, verdict)
}

/// Fails a passing `verdict` if a log with a deposed leader's entries commits no entry of the next
/// leader.
fn require_a_commit(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const COUNT: u64 = 3;

    // A log that stores one entry per request gets each entry at the start of a request.
    let mut script = vec![replicate(LONG, Part::of_term(1).sending(COUNT))];
    for prev in 0..COUNT {
        let part = Part::of_term(2).after(prev).sending(COUNT - prev).committing(COUNT);

        // A log may remove a conflict at the first attempt, and store entries only at the second.
        script.extend(vec![replicate(LONG, part); 2]);
    }

    let has_committed = |response: &Response| matches!(response, Response::commit_index(1..));
    let progress = Progress::new(
        &observed(script),
        "the log commits no entry of the new leader",
        has_committed,
    );
    property.require_progress(verdict, progress)
}
