//! Recovery from a log with more transactions than a bounded table or batch holds.

use std::collections::BTreeMap;
use std::ops::Range;

use ex25_protocol::Behavior::Yes;
use ex25_protocol::{FIRST_ORDINARY, Id, Message, Phase, Response, Script, name};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};

use crate::judge::logs::recover_once;

/// The numbers of the transactions in the log, all of which have ordinary IDs.
const TRANSACTIONS: Range<Id> = FIRST_ORDINARY..FIRST_ORDINARY + BURST;

/// Returns whether a transaction has a logged commit. Every hundredth transaction is undecided.
fn is_committed(txn: Id) -> bool {
    !txn.is_multiple_of(100)
}

/// Helper: checks that `recover` announces the right decision for each transaction of a long log.
pub fn check_long_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut records = Vec::new();
    for txn in TRANSACTIONS {
        records.push((txn, Phase::Prepare));
        if is_committed(txn) {
            records.push((txn, Phase::Commit));
        }
    }
    property.burst(&[recover_once(records, vec![Yes])], announces_every_decision)
}

/// Checks that the only participant receives the right decision for each of the [`TRANSACTIONS`],
/// and never the opposite.
fn announces_every_decision(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, Response::recover_all(recoveries))) = case.steps().next() else {
        return Ok(());
    };

    let mut inboxes = BTreeMap::<&str, Vec<Message>>::new();
    for request in recoveries.iter().flat_map(|recovery| &recovery.received) {
        inboxes.entry(&request.txn).or_default().push(request.message);
    }

    for txn in TRANSACTIONS {
        let (decision, opposite) = if is_committed(txn) {
            (Message::Commit, Message::Abort)
        } else {
            (Message::Abort, Message::Commit)
        };
        let id = name("txn", txn);
        let inbox = inboxes.remove(id.as_str()).unwrap_or_default();

        if !inbox.contains(&decision) || inbox.contains(&opposite) {
            let expected = format!("p0 receives {decision:?} for {id:?}");
            return Err(Violation::new(at, expected, format!("it receives {inbox:?}")));
        }
    }
    Ok(())
}
