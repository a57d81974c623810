//! Turns an untrusted trace into a space-time diagram of bounded size.

use std::collections::{BTreeSet, HashSet};

use runner::Protocol;
use runner::trace::{self, Event as Traced};

use super::{Diagram, Event, SpaceTime, Step, Trace};
use crate::counterexample::sanitize;
use crate::subject::{Subject, Transcript};

/// Runs with more nodes are not drawn.
const MAX_NODES: usize = 32;
/// Longer runs lose their start. Steps and events count alike.
const MAX_ITEMS: usize = 300;

/// Repeats a failing script with tracing on, and draws it up to the step with index `failed`.
///
/// Returns `None` unless the subject answers exactly as in `transcript`, since the trace could
/// otherwise show a run that does not fail.
pub(crate) fn record<L: Protocol>(
    subject: &mut dyn Subject<L>,
    reference: &mut dyn Subject<L>,
    script: &[L::Step],
    transcript: &Transcript<L::Response>,
    failed: usize,
) -> Option<Diagram> {
    // A step that crashed or hung has no answer and is not repeated.
    let answers = &transcript.answers[..transcript.answers.len().min(failed + 1)];
    let answered = script.get(..answers.len())?;
    // Asking the reference first saves a process if the driver records nothing.
    if transcript.gave_up || reference.trace(answered)?.1.iter().all(Vec::is_empty) {
        return None;
    }
    let (repeated, trace) = subject.trace(answered)?;
    // NaN differs from itself, so compare the encodings too.
    if repeated != answers && postcard::to_stdvec(&repeated) != postcard::to_stdvec(answers) {
        return None;
    }
    let calls: Vec<String> = script
        .iter()
        .take(failed + 1)
        .map(ToString::to_string)
        .collect();
    from_trace(&calls, &trace)
}

/// Builds the diagram of `calls`, the last of which failed. Returns `None` if the trace is
/// incomplete, or has too few or too many nodes to be worth drawing.
pub(crate) fn from_trace(calls: &[String], trace: &Trace) -> Option<Diagram> {
    let traced = || trace.iter().take(calls.len()).flatten();
    let names: BTreeSet<&String> = traced().flat_map(nodes_of).collect();
    let is_static = traced().all(|event| matches!(event, Traced::State(..)));
    if is_static || !(2..=MAX_NODES).contains(&names.len()) || traced().count() >= trace::MAX_EVENTS
    {
        return None;
    }
    let mut names: Vec<&String> = names.into_iter().collect();
    // `n2` comes before `n10`.
    names.sort_by_key(|&name| {
        (
            name.trim_end_matches(|c: char| c.is_ascii_digit()),
            name.len(),
        )
    });
    let mut sent = HashSet::new();
    let steps = calls.iter().enumerate().map(|(at, call)| {
        let events = trace.get(at).into_iter().flatten();
        Step {
            number: at + 1,
            call: sanitize(call),
            events: events
                .filter_map(|event| validate(event, &names, &mut sent))
                .collect(),
        }
    });
    let mut diagram = SpaceTime {
        nodes: names.iter().map(|name| sanitize(name)).collect(),
        truncated: false,
        earlier: Vec::new(),
        steps: steps.collect(),
    };
    truncate(&mut diagram);
    Some(Diagram::SpaceTime(diagram))
}

fn nodes_of(event: &Traced) -> Vec<&String> {
    match event {
        Traced::Send(_, from, to, _) => vec![from, to],
        Traced::Local(node, _)
        | Traced::State(node, _)
        | Traced::Crash(node)
        | Traced::Restart(node) => vec![node],
        Traced::Partition(groups) => groups.iter().flatten().collect(),
        Traced::Deliver(_) | Traced::Lose(_) | Traced::Heal | Traced::Note(_) => Vec::new(),
    }
}

/// Converts an event, unless it reuses a message ID or refers to one that is not in `sent`.
fn validate(event: &Traced, names: &[&String], sent: &mut HashSet<u32>) -> Option<Event> {
    let index = |name: &String| names.iter().position(|known| *known == name);
    Some(match event {
        Traced::Send(id, from, to, label) => Event::Send {
            id: sent.insert(id.0).then_some(id.0)?,
            from: index(from)?,
            to: index(to)?,
            label: sanitize(label),
        },
        Traced::Deliver(id) => Event::Deliver {
            id: *sent.get(&id.0)?,
        },
        Traced::Lose(id) => Event::Lose {
            id: *sent.get(&id.0)?,
        },
        Traced::Local(node, label) => Event::Local {
            node: index(node)?,
            label: sanitize(label),
        },
        Traced::State(node, text) => Event::State {
            node: index(node)?,
            text: sanitize(text),
        },
        Traced::Crash(node) => Event::Crash { node: index(node)? },
        Traced::Restart(node) => Event::Restart { node: index(node)? },
        Traced::Partition(groups) => {
            let mut listed = HashSet::new();
            let members = |group: &Vec<String>| -> Vec<usize> {
                group
                    .iter()
                    .filter_map(index)
                    .filter(|node| listed.insert(*node))
                    .collect()
            };
            Event::Partition {
                groups: groups
                    .iter()
                    .map(members)
                    .filter(|group| !group.is_empty())
                    .collect(),
            }
        }
        Traced::Heal => Event::Heal,
        Traced::Note(label) => Event::Note {
            label: sanitize(label),
        },
    })
}

/// Keeps the last [`MAX_ITEMS`] steps and events, and the earlier events that are still in effect.
fn truncate(diagram: &mut SpaceTime) {
    let items: usize = diagram.steps.iter().map(|step| 1 + step.events.len()).sum();
    let mut surplus = items.saturating_sub(MAX_ITEMS);
    diagram.truncated = surplus > 0;
    let mut omitted = Vec::new();
    diagram.steps.retain_mut(|step| {
        let count = step.events.len();
        omitted.extend(step.events.drain(..surplus.min(count)));
        let is_kept = surplus <= count;
        surplus = surplus.saturating_sub(1 + count);
        is_kept
    });
    let kept = diagram.steps.iter().flat_map(|step| &step.events);
    let in_flight: HashSet<u32> = kept
        .filter_map(|event| match event {
            Event::Deliver { id } | Event::Lose { id } => Some(*id),
            _ => None,
        })
        .collect();
    let (mut has_state, mut has_status, mut has_network) = (HashSet::new(), HashSet::new(), false);
    omitted.reverse();
    omitted.retain(|event| match event {
        Event::Send { id, .. } => in_flight.contains(id),
        Event::State { node, .. } => has_state.insert(*node),
        Event::Crash { node } | Event::Restart { node } => has_status.insert(*node),
        Event::Partition { .. } | Event::Heal => !std::mem::replace(&mut has_network, true),
        _ => false,
    });
    omitted.reverse();
    diagram.earlier = omitted;
}

#[cfg(test)]
mod tests {
    use runner::trace::MessageId;

    use super::*;

    fn send(id: u32, to: &str) -> Traced {
        Traced::Send(MessageId(id), "n10".into(), to.into(), "a\nb".into())
    }

    fn draw(trace: &Trace) -> Option<SpaceTime> {
        match from_trace(&vec!["call".to_owned(); trace.len()], trace)? {
            Diagram::SpaceTime(diagram) => Some(diagram),
            Diagram::History(_) => None,
        }
    }

    #[test]
    fn invalid_events_are_dropped_and_texts_escaped() {
        let events = vec![
            Traced::Deliver(MessageId(1)),
            send(1, "n2"),
            send(1, "n2"),
            Traced::Lose(MessageId(7)),
        ];
        let diagram = draw(&vec![events]).unwrap();
        assert_eq!(diagram.nodes, ["n2", "n10"]);
        assert_eq!(
            diagram.steps[0].events,
            [Event::Send {
                id: 1,
                from: 1,
                to: 0,
                label: "a\\nb".into()
            }]
        );
    }

    #[test]
    fn one_node_or_too_many_are_not_drawn() {
        assert_eq!(draw(&vec![vec![send(1, "n10")]]), None);
        assert_eq!(
            draw(&vec![(0..40).map(|id| send(id, &id.to_string())).collect()]),
            None
        );
    }

    #[test]
    fn a_long_run_keeps_its_end_and_earlier_effects() {
        let state = |text: &str| Traced::State("n2".into(), text.into());
        let start = vec![
            send(1, "n2"),
            send(2, "n2"),
            state("old"),
            state("new"),
            Traced::Crash("n10".into()),
        ];
        let filler = vec![Traced::Note("round".into()); 1000];
        let diagram = draw(&vec![start, filler, vec![Traced::Deliver(MessageId(2))]]).unwrap();
        let sizes: Vec<_> = diagram
            .steps
            .iter()
            .map(|step| (step.number, step.events.len()))
            .collect();
        assert_eq!(sizes, [(2, MAX_ITEMS - 3), (3, 1)]);
        assert!(diagram.truncated);
        assert!(matches!(
            &diagram.earlier[..],
            [Event::Send { id: 2, .. }, Event::State { text, .. }, Event::Crash { node: 1 }] if text == "new"
        ));
    }
}
