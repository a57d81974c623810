//! Messages on their own.

use ex18_protocol::{Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

/// R1: no two messages have the same id, however quickly they are made.
pub fn message_ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..400_u16).prop_map(|messages| vec![message_ids(messages)]);
    property.cases(16).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::message_ids { messages }, Response::message_ids(ids)) = (step, seen) else {
                continue;
            };
            if *ids != usize::from(*messages) {
                let text =
                    format!("{messages} messages must have {messages} ids, not {ids}: the time alone repeats itself");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R1: a message carries the time at which it was made, in milliseconds since 1970.
pub fn messages_are_dated(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![message_is_dated()], |case| match case.steps().next() {
        Some((at, _, Response::message_is_dated(false))) => {
            let text = "its time must be that of now, in milliseconds since 1970";
            Err(Violation::at(at, text))
        }
        _ => Ok(()),
    })
}
