//! Services that never grant a lock. Most laws are about locks that are held, so they hold for whoever holds none.

use ex05_protocol::{Answer, Response, Script, Step, Term, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::model::{Aspect, law};

/// Runs scripts under a law about these aspects; then some lock has to be granted. A law about [`Aspect::Grant`] sees that by itself.
pub fn always(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>>,
    wanted: &'static [Aspect],
) -> Verdict {
    let verdict = property.forall(scripts, law(wanted));
    unless_silent(property, verdict)
}

/// The verdict on a law, unless that passed because there is nothing to judge. Three clients ask a new service for a lock each, and for
/// leases of all kinds: whoever grants one of them does something, whatever else may be wrong.
fn unless_silent(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let ask =
        |(t, lock, client, term): (u8, &str, &str, Term)| try_acquire(t, lock.to_owned(), client.to_owned(), term);
    let script = [
        (0, "orders", "A", Term::Hours(1)),
        (1, "users", "B", Term::Default),
        (2, "été", "C", Term::Millis(5)),
    ];
    let text = "no lock is ever granted, though all are free: before `try_acquire` grants one, nothing here can show";
    property.require_progress(verdict, &script.map(ask), text, |seen| match seen {
        Response::try_acquire(answer) => matches!(answer.value, Answer::Acquired { .. }),
        _ => false,
    })
}
