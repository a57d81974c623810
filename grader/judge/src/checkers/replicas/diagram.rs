//! Derives a space-time diagram from a script on replicas, for drivers that record no trace.
//!
//! Merges become messages. The state of a replica is known only where the script reads it.

use runner::Protocol;
use runner::trace::{Event, MessageId};

use super::{COPIES, Replicas, Slot};
use crate::diagram::{self, Diagram, Trace};
use crate::property::{Case, Violation};

/// The effect that one step of a script has on the replicas.
enum Action {
    Copy { from: Slot, to: Slot },
    Merge { into: Slot, from: Slot },
    Read(Slot, String),
    Write(Slot),
}

impl<L: Protocol> Replicas<L> {
    /// Attaches to `violation` a diagram of `case`, a script with its responses. The first argument
    /// of every step must be the number of the replica on which the step acts.
    pub fn illustrate(&self, case: &Case<'_, L>, violation: Violation) -> Violation {
        let diagram = self.diagram(case, violation.step);
        violation.diagram(diagram)
    }

    /// Returns a space-time diagram of `case`, a script with its responses, up to the step with
    /// index `failed`.
    fn diagram(&self, case: &Case<'_, L>, failed: usize) -> Option<Diagram> {
        let mut calls = Vec::new();
        let mut actions = Vec::new();
        for (_, step, response) in case.steps().take(failed + 1) {
            calls.push(step.to_string());
            actions.push(self.classify(step, response)?);
        }
        draw(&calls, &actions)
    }

    /// Finds out whether `step` copies, merges, reads or writes a replica. `self` can build the
    /// steps that copy, merge and read, so `step` is compared with each of those, built from its
    /// own arguments. Any other step counts as a write.
    ///
    /// Returns `None` if the step has no first argument.
    fn classify(&self, step: &L::Step, response: &L::Response) -> Option<Action> {
        // A step is encoded as its variant's index, followed by its arguments.
        let bytes = postcard::to_stdvec(step).ok()?;
        let (_variant, arguments) = postcard::take_from_bytes::<u32>(&bytes).ok()?;
        let (slot, other_arguments) = postcard::take_from_bytes::<Slot>(arguments).ok()?;

        let action = match *other_arguments {
            [to] if *step == (self.copy)(slot, to) => Action::Copy { from: slot, to },
            [from] if *step == (self.merge)(slot, from) => Action::Merge { into: slot, from },
            _ if (self.look)(slot).contains(step) => Action::Read(slot, L::show(response)),
            _ => Action::Write(slot),
        };
        Some(action)
    }
}

/// Draws a script on replicas as a space-time diagram, in which copies and merges appear as
/// messages. `calls` has the text of each step, and `actions` has its effect. Actions refer to
/// slots, each of which holds a replica or a copy of its state.
///
/// Returns `None` if the script is not worth drawing, for example because it has only one replica.
fn draw(calls: &[String], actions: &[Action]) -> Option<Diagram> {
    // The trace has the events to draw for each step.
    let mut trace: Trace = vec![Vec::new(); actions.len()];
    // Consecutive reads of one slot together show its state.
    let mut read_values: Vec<&str> = Vec::new();

    for (step, action) in actions.iter().enumerate() {
        match action {
            // A copy into a slot that is never read or changed is a message in flight. It is drawn
            // later, by the step that delivers it to a replica.
            Action::Copy { to, .. } if is_message(actions, *to) => {}
            Action::Copy { from, to } => {
                add_message(&mut trace, actions, step, *from, *to, "clone")
            }
            Action::Merge { into, from } => {
                add_message(&mut trace, actions, step, *from, *into, "merge")
            }
            Action::Read(slot, value) => {
                let previous = actions[..step].last();
                let continues_read =
                    matches!(previous, Some(Action::Read(other, _)) if other == slot);
                if !continues_read {
                    read_values.clear();
                }
                read_values.push(value);

                let state = format!("last read: {}", read_values.join(", "));
                trace[step].push(Event::Local(name(*slot), format!("read: {value}")));
                trace[step].push(Event::State(name(*slot), state));
            }
            Action::Write(slot) => {
                let label = without_receiver(&calls[step]).to_owned();
                trace[step].push(Event::Local(name(*slot), label));
            }
        }
    }
    diagram::from_trace(calls, &trace)
}

/// Adds to `trace` a message that carries a replica's state from the slot `from` to the slot `to`.
/// A slot is a numbered place for such a state. The message arrives in the script's step with the
/// index `step`.
fn add_message(
    trace: &mut Trace,
    actions: &[Action],
    step: usize,
    from: Slot,
    to: Slot,
    label: &str,
) {
    let id = MessageId(step as u32);
    let (sender, sent_at) = origin(actions, from, step);
    trace[sent_at].push(Event::Send(id, name(sender), name(to), label.to_owned()));
    trace[step].push(Event::Deliver(id));
}

/// Shortens `c0.put(1);` to `put(1)`.
fn without_receiver(call: &str) -> &str {
    let method = call.split_once('.').map_or(call, |(_, method)| method);
    method.trim_end_matches(';')
}

/// Returns whether `slot` stands for a message in flight, and not for a replica. A slot is a
/// numbered place that holds a state. A message's slot only receives copies: no action reads it,
/// writes to it or merges into it.
fn is_message(actions: &[Action], slot: Slot) -> bool {
    actions.iter().all(|action| match action {
        Action::Merge { into: used, .. } | Action::Read(used, _) | Action::Write(used) => {
            *used != slot
        }
        Action::Copy { .. } => true,
    })
}

/// Returns the replica that sent the state which `slot` holds at `step`, and the index of the step
/// in which it was sent. If `slot` stands for a message in flight, the state is followed back
/// through the copies that made it.
fn origin(actions: &[Action], slot: Slot, step: usize) -> (Slot, usize) {
    if !is_message(actions, slot) {
        return (slot, step);
    }

    for (earlier_step, action) in actions[..step].iter().enumerate().rev() {
        if let Action::Copy { from, to } = action
            && *to == slot
        {
            return origin(actions, *from, earlier_step);
        }
    }
    (slot, step)
}

fn name(slot: Slot) -> String {
    if slot < COPIES {
        format!("replica {slot}")
    } else {
        format!("copy {slot}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagram::Event::{Deliver, Send};

    #[test]
    fn a_copy_that_is_only_merged_is_a_delayed_message() {
        let actions = [
            Action::Copy {
                from: 0,
                to: COPIES,
            },
            Action::Write(0),
            Action::Merge {
                into: 1,
                from: COPIES,
            },
        ];
        let Some(Diagram::SpaceTime(diagram)) = draw(&vec![String::new(); 3], &actions) else {
            panic!("two replicas are drawn")
        };
        assert_eq!(diagram.nodes, ["replica 0", "replica 1"]);
        assert!(matches!(
            diagram.steps[0].events[..],
            [Send {
                id: 2,
                from: 0,
                to: 1,
                ..
            }]
        ));
        assert_eq!(diagram.steps[2].events, [Deliver { id: 2 }]);
    }
}
