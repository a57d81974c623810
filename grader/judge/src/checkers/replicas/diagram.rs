//! Derives a space-time diagram from a script on replicas, for drivers that record no trace.
//!
//! Merges become messages. The state of a replica is known only where the script reads it.

use runner::Protocol;
use runner::trace::{Event, MessageId};

use super::{COPIES, Replicas, Slot};
use crate::diagram::{self, Diagram};
use crate::property::{Case, Violation};

/// The effect of a step.
enum Action {
    Copy { from: Slot, to: Slot },
    Merge { into: Slot, from: Slot },
    Read(Slot, String),
    Write(Slot),
}

impl<L: Protocol> Replicas<L> {
    /// Attaches a diagram of `case` to `violation`. The first argument of every step must be the
    /// slot on which it acts.
    pub fn illustrate(&self, case: &Case<'_, L>, violation: Violation) -> Violation {
        let diagram = self.diagram(case, violation.step);
        violation.diagram(diagram)
    }

    fn diagram(&self, case: &Case<'_, L>, failed: usize) -> Option<Diagram> {
        let (mut calls, mut actions) = (Vec::new(), Vec::new());
        for (_, step, response) in case.steps().take(failed + 1) {
            calls.push(step.to_string());
            actions.push(self.classify(step, response)?);
        }
        draw(&calls, &actions)
    }

    fn classify(&self, step: &L::Step, response: &L::Response) -> Option<Action> {
        // A step is encoded as its variant's index, followed by its arguments.
        let bytes = postcard::to_stdvec(step).ok()?;
        let ((_, first), rest) = postcard::take_from_bytes::<(u32, Slot)>(&bytes).ok()?;
        Some(match *rest {
            [to] if *step == (self.copy)(first, to) => Action::Copy { from: first, to },
            [from] if *step == (self.merge)(first, from) => Action::Merge { into: first, from },
            _ if (self.look)(first).contains(step) => Action::Read(first, L::show(response)),
            _ => Action::Write(first),
        })
    }
}

fn draw(calls: &[String], actions: &[Action]) -> Option<Diagram> {
    let mut trace = vec![Vec::new(); actions.len()];
    let mut values: Vec<&str> = Vec::new();
    for (at, action) in actions.iter().enumerate() {
        let mut transfer = |from: Slot, to: Slot, label: &str| {
            let (id, (sender, sent_at)) = (MessageId(at as u32), origin(actions, from, at));
            trace[sent_at].push(Event::Send(id, name(sender), name(to), label.to_owned()));
            trace[at].push(Event::Deliver(id));
        };
        match action {
            Action::Copy { to, .. } if is_message(actions, *to) => {}
            Action::Copy { from, to } => transfer(*from, *to, "copy"),
            Action::Merge { into, from } => transfer(*from, *into, "merge"),
            Action::Read(slot, value) => {
                if !matches!(actions[..at].last(), Some(Action::Read(previous, _)) if previous == slot)
                {
                    values.clear();
                }
                values.push(value);
                trace[at].push(Event::Local(name(*slot), format!("read {value}")));
                trace[at].push(Event::State(
                    name(*slot),
                    format!("last read: {}", values.join(", ")),
                ));
            }
            Action::Write(slot) => {
                let method = calls[at]
                    .split_once('.')
                    .map_or(&*calls[at], |(_, method)| method);
                trace[at].push(Event::Local(
                    name(*slot),
                    method.trim_end_matches(';').to_owned(),
                ));
            }
        }
    }
    diagram::from_trace(calls, &trace)
}

/// Returns whether `slot` is never changed or read, so that a copy in it is a message in flight.
fn is_message(actions: &[Action], slot: Slot) -> bool {
    actions.iter().all(|action| match action {
        Action::Merge { into: used, .. } | Action::Read(used, _) | Action::Write(used) => {
            *used != slot
        }
        Action::Copy { .. } => true,
    })
}

/// Returns the replica and the step from which the content of `slot` at step `at` was sent.
fn origin(actions: &[Action], slot: Slot, at: usize) -> (Slot, usize) {
    let copied = actions[..at]
        .iter()
        .enumerate()
        .rev()
        .find_map(|(at, action)| match action {
            Action::Copy { from, to } if *to == slot && is_message(actions, slot) => {
                Some(origin(actions, *from, at))
            }
            _ => None,
        });
    copied.unwrap_or((slot, at))
}

fn name(slot: Slot) -> String {
    format!("{} {slot}", if slot < COPIES { "replica" } else { "copy" })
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
