//! The property of multi-leader replication. The accepted writes determine the leaders' data after
//! `replicate`, so the reference serves as the model.

use ex21_protocol::{Resolver, Response, Script, Step, WriteResult};
use judge::{Progress, PropertyRunner, Verdict, Violation};

use crate::judge::Case;
use crate::judge::scripts::*;

const STORED: &str = "R10: a write is accepted only if a leader stores it.";
const REPLICATED: &str =
    "R11: after `replicate`, each leader has the last write of a key, or what the resolver makes of a conflict.";

/// The response to a write that a leader accepts.
const ACCEPTED: Response = Response::put_at(Some(WriteResult::Accepted));

/// Checks that the leaders have the reference's data right after each `replicate`.
pub fn replicates_like_reference(case: &Case<'_>) -> Result<(), Violation> {
    let mut is_replicated = false;
    for (at, step, actual) in case.steps() {
        let expected = &case.expected()[at];

        let is_needless_refusal = *expected == ACCEPTED && *actual != ACCEPTED;
        if is_needless_refusal {
            // The reference's data says nothing about a history without this write.
            return Ok(());
        }

        let accepts_unknown_leader = *actual == ACCEPTED && *expected != ACCEPTED;
        if accepts_unknown_leader {
            return Err(Violation::new(at, "an error, because there is no such leader", "Ok(())").rule(STORED));
        }

        let is_observation = matches!(step, Step::leader_copies { .. } | Step::leader_sizes {});
        if !is_observation {
            is_replicated = matches!(step, Step::replicate {});
        } else if is_replicated && actual != expected {
            return Err(case.wrong_response(at).rule(REPLICATED));
        }
    }
    Ok(())
}

/// Helper: checks that a write to one leader reaches another.
pub fn require_replication(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        multi_leader(Resolver::LastWrite, 2),
        with_value(put_at(0, KEY), "v1"),
        replicate(),
        leader_copies(KEY),
    ];
    let progress = Progress::new(
        &script,
        "the write is not on both leaders",
        |response| matches!(response, Response::leader_copies(copies) if copies.len() == 2),
    );
    property.require_progress(Verdict::Passed, progress)
}

/// Returns a write that must be refused, because its leader does not exist.
pub fn write_to_unknown_leader() -> [Step; 2] {
    [multi_leader(Resolver::LastWrite, 1), with_value(put_at(1, KEY), "v1")]
}
