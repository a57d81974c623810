//! Checks of a service that threads share through an `Arc<Mutex<_>>`.

use ex05_protocol::{Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

/// R11: threads that share a service hold a lock one at a time, with increasing tokens.
pub fn threads_hold_a_lock_one_at_a_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..5_u8, 1..12_u8).prop_map(|(threads, times)| vec![contest(threads, times)]);
    property.cases(32).forall(scripts, |case| {
        for (at, _, seen) in case.steps() {
            let Response::contest(contest) = seen else { continue };
            ensure!(
                !contest.tokens.is_empty(),
                Violation::new(at, "a grant, because the lock is free", "no thread acquired it")
            );
            ensure!(
                contest.holders <= 1,
                Violation::new(at, "one holder at a time", "several threads held the lock at once")
            );
            ensure!(
                contest.refused == 0,
                Violation::new(
                    at,
                    "every release by the holder succeeds",
                    "a release returned an error"
                )
            );
            ensure!(
                contest.tokens.is_sorted_by(|a, b| a < b),
                Violation::new(at, "strictly increasing tokens", "a token repeated or decreased")
            );
        }
        Ok(())
    })
}
