//! Guards against vacuous passes by services that never grant a lock.

use ex05_protocol::{Answer, Response, Script, Step, Term, steps::*};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::model::{Aspect, predicate};

/// Enforces the `wanted` aspects on `scripts`, then requires that the service grants some lock.
pub fn check_aspects(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>>,
    wanted: &'static [Aspect],
) -> Verdict {
    let verdict = property.forall(scripts, predicate(wanted));
    require_grant(property, verdict)
}

/// Fails a vacuous pass: a new service must grant at least one of three different requests.
pub fn require_grant(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let ask =
        |(t, lock, client, term): (u8, &str, &str, Term)| try_acquire(t, lock.to_owned(), client.to_owned(), term);
    let script = [
        (0, "orders", "A", Term::Hours(1)),
        (1, "users", "B", Term::Default),
        (2, "été", "C", Term::Millis(5)),
    ];
    let text = "`try_acquire` grants no lock, although all are free";
    let progress = Progress::new(&script.map(ask), text, |seen| match seen {
        Response::try_acquire(answer) => matches!(answer.value, Answer::Acquired { .. }),
        _ => false,
    });
    property.require_progress(verdict, progress)
}
