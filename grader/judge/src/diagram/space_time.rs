//! Turns an untrusted trace into a space-time diagram of bounded size.

use std::collections::{BTreeSet, HashSet};

use runner::Protocol;
use runner::trace::{self, Event as Traced};

use super::truncate::truncate;
use super::{Diagram, Event, SpaceTime, Step, Trace};
use crate::sanitize::sanitize;
use crate::subject::{Subject, Transcript};

/// The most nodes that a diagram may have. A script with more nodes gets no diagram.
const MAX_NODES: usize = 32;

/// Repeats a failing script with tracing on, and returns its diagram up to the step with index
/// `failed`. A trace lists the events that the driver records in each step, such as sent messages.
///
/// `subject` runs the submission, and `transcript` has its answers from the run that failed.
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
    // A repetition would wait in vain for just as long, so no diagram is made.
    if transcript.gave_up {
        return None;
    }

    // A step that crashed or hung has no answer and is not repeated.
    let answered_count = transcript.answers.len().min(failed + 1);
    let answers = &transcript.answers[..answered_count];
    let answered_steps = script.get(..answered_count)?;

    // Some exercises record no events. Tracing the reference reveals that, without the cost of
    // starting a process for the submission.
    let (_, reference_trace) = reference.trace(answered_steps)?;
    if reference_trace.iter().all(Vec::is_empty) {
        return None;
    }

    let (new_answers, trace) = subject.trace(answered_steps)?;
    // NaN differs from itself, so compare the encodings too.
    let is_same_run =
        new_answers == answers || postcard::to_stdvec(&new_answers) == postcard::to_stdvec(answers);
    if !is_same_run {
        return None;
    }

    let calls: Vec<String> = script
        .iter()
        .take(failed + 1)
        .map(ToString::to_string)
        .collect();
    from_trace(&calls, &trace)
}

/// Builds a space-time diagram, which shows the nodes of a distributed system and the messages
/// between them. `calls` holds the steps of a script as Rust code, and the last step failed.
/// `trace` holds the events that the driver recorded in each step.
///
/// Returns `None` if the trace has nothing but the nodes' states, has too few or too many nodes to
/// be worth drawing, or was cut off at the limit on events.
pub(crate) fn from_trace(calls: &[String], trace: &Trace) -> Option<Diagram> {
    let all_events: Vec<&Traced> = trace.iter().take(calls.len()).flatten().collect();
    let names = list_nodes(&all_events);

    let has_only_states = all_events
        .iter()
        .all(|event| matches!(event, Traced::State(..)));
    let has_drawable_size = (2..=MAX_NODES).contains(&names.len());
    let is_incomplete = all_events.len() >= trace::MAX_EVENTS;
    if has_only_states || !has_drawable_size || is_incomplete {
        return None;
    }

    // The trace is untrusted, so an event that reuses a message's ID or refers to an unknown ID is
    // dropped.
    let mut sent_ids = HashSet::new();
    let mut steps = Vec::new();
    for (index, call) in calls.iter().enumerate() {
        // The step that failed may have no trace.
        let traced = trace.get(index).map(Vec::as_slice).unwrap_or_default();
        let events = traced
            .iter()
            .filter_map(|event| convert_if_valid(event, &names, &mut sent_ids))
            .collect();
        steps.push(Step {
            number: index + 1,
            call: sanitize(call),
            events,
        });
    }

    let mut diagram = SpaceTime {
        nodes: names.iter().map(|name| sanitize(name)).collect(),
        truncated: false,
        earlier: Vec::new(),
        steps,
    };

    // Drop the first steps and events if there are too many to draw.
    truncate(&mut diagram);
    Some(Diagram::SpaceTime(diagram))
}

/// Returns the names of the nodes that `events` mention, sorted so that `n2` comes before `n10`.
fn list_nodes<'a>(events: &[&'a Traced]) -> Vec<&'a String> {
    let distinct: BTreeSet<&String> = events.iter().copied().flat_map(nodes_of).collect();
    let mut names = Vec::from_iter(distinct);
    names.sort_by_key(|&name| {
        let stem = name.trim_end_matches(|character: char| character.is_ascii_digit());
        (stem, name.len())
    });
    names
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

/// Converts an event that the untrusted runner traced into an event of a diagram. The names of
/// nodes become indices into `names`, which lists all nodes, and texts are escaped.
///
/// `sent_ids` collects the IDs of the messages sent so far. Returns `None` for an event that sends
/// a message under a used ID, or that delivers or loses a message that was never sent.
fn convert_if_valid(
    event: &Traced,
    names: &[&String],
    sent_ids: &mut HashSet<u32>,
) -> Option<Event> {
    let has_valid_id = match event {
        Traced::Send(id, ..) => sent_ids.insert(id.0),
        Traced::Deliver(id) | Traced::Lose(id) => sent_ids.contains(&id.0),
        _ => true,
    };
    if !has_valid_id {
        return None;
    }

    let converted = match event {
        Traced::Send(id, from, to, label) => Event::Send {
            id: id.0,
            from: index_of(names, from)?,
            to: index_of(names, to)?,
            label: sanitize(label),
        },
        Traced::Deliver(id) => Event::Deliver { id: id.0 },
        Traced::Lose(id) => Event::Lose { id: id.0 },
        Traced::Local(node, label) => Event::Local {
            node: index_of(names, node)?,
            label: sanitize(label),
        },
        Traced::State(node, text) => Event::State {
            node: index_of(names, node)?,
            text: sanitize(text),
        },
        Traced::Crash(node) => Event::Crash {
            node: index_of(names, node)?,
        },
        Traced::Restart(node) => Event::Restart {
            node: index_of(names, node)?,
        },
        Traced::Partition(groups) => Event::Partition {
            groups: convert_groups(groups, names),
        },
        Traced::Heal => Event::Heal,
        Traced::Note(label) => Event::Note {
            label: sanitize(label),
        },
    };
    Some(converted)
}

/// Converts the groups of a partition to indices into `names`. A node that is listed twice stays in
/// its first group, and empty groups are dropped.
fn convert_groups(groups: &[Vec<String>], names: &[&String]) -> Vec<Vec<usize>> {
    let mut listed = HashSet::new();
    let mut converted = Vec::new();
    for group in groups {
        let mut members = Vec::new();
        for name in group {
            if let Some(node) = index_of(names, name)
                && listed.insert(node)
            {
                members.push(node);
            }
        }
        if !members.is_empty() {
            converted.push(members);
        }
    }
    converted
}

fn index_of(names: &[&String], name: &str) -> Option<usize> {
    names.iter().position(|known| *known == name)
}

#[cfg(test)]
mod tests {
    use runner::trace::MessageId;

    use super::*;
    use crate::diagram::truncate::MAX_ITEMS;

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
