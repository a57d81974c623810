//! Checks of `LWWRegister::timestamp`. Times may come from the wall clock, so messages do not quote
//! times.

use ex03_protocol::{Response, Script, steps::*};
use judge::replicas::traffic::some;
use judge::{PropertyRunner, Verdict, Violation, ensure, with_suffix};

use crate::judge::register::write;
use crate::judge::{A, B, Case, UNMERGED};

/// R5: `timestamp` has the time of the winning write, and grows with each `set`.
pub fn timestamps_grow_with_each_set(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [
        register_set(A, 1),
        register_timestamp(A),
        register_set(B, 2),
        register_timestamp(B),
        register_merge(A, B),
        register_timestamp(A),
        register_set(A, 3),
        register_timestamp(A),
    ];
    property.forall(with_suffix(some(write(UNMERGED)), &ending), timestamps_follow_writes)
}

/// Compares the four timestamps of a script. Their replica IDs are free, because the fields in the
/// course text cannot hold both the register's own ID and the winner's ID.
fn timestamps_follow_writes(case: &Case<'_>) -> Result<(), Violation> {
    let mut reads = Vec::new();
    for (at, _, response) in case.steps() {
        if let Response::register_timestamp(stamp) = response {
            reads.push((at, stamp));
        }
    }
    let [(_, own), (_, other), (merged_at, merged), (rewritten_at, rewritten)] = reads[..] else {
        return Ok(());
    };

    ensure!(
        merged.time == own.time.max(other.time),
        Violation::new(merged_at, "the larger time of the two writes", "another time")
            .rule("R5: after `merge`, `timestamp` has the time of the winning write.")
    );
    ensure!(
        rewritten > merged,
        Violation::new(
            rewritten_at,
            "a larger timestamp than before",
            "an equal or smaller timestamp"
        )
        .rule("R5: `set` takes a timestamp above all that the register has made or merged.")
    );
    Ok(())
}
