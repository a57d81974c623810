//! A burst of requests, after which a replica must still remember the first ones.

use std::collections::BTreeSet;

use ex24_protocol::{Response, Script, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};

use crate::judge::messages::FIRST;

/// Helper: checks a backup that has executed more requests than a bounded log holds.
pub fn check_long_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        execute_many(BURST),
        executed(),
        FIRST.on_pre_prepare(),
        claimed_numbers(),
    ];
    property.burst(&script, forgets_nothing)
}

/// The property that the backup still has all requests of the burst in its log and in its dossier,
/// and gives none of their numbers to another request.
fn forgets_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        match response {
            Response::executed(log) if log.len() != usize::from(BURST) => {
                let expected = format!("{BURST} requests, because all replicas voted for each");
                return Err(Violation::new(at, expected, format!("{} requests", log.len()))
                    .rule("R6: every committed request is executed once, and `executed` returns them all."));
            }
            Response::pre_prepare(Some(vote)) => {
                let expected = "None, because that sequence number has another request";
                return Err(Violation::new(at, expected, format!("{vote:?}"))
                    .rule("R4: a backup prepares one request per sequence number and view."));
            }
            Response::claimed_numbers(numbers) => {
                let claimed = BTreeSet::from_iter(numbers);
                if let Some(seq) = (1..=u64::from(BURST)).find(|seq| !claimed.contains(seq)) {
                    let expected = format!("a checkpoint for sequence number {seq}");
                    return Err(Violation::new(at, expected, "none")
                        .rule("R12: a dossier names every prepared request, including the executed ones."));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
