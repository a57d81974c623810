//! The system: states of nodes, failures, and messages between nodes.

use crate::judge::network::{DRAWS, Network, instant, lossless};
use crate::judge::vocabulary::any_failure;
use ex20_protocol::{Delivery, Failure, Node, Response, Script, State, Step, name, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

const STATES: [State; 4] = [State::Healthy, State::Degraded, State::Failed, State::Partitioned];

/// The size of a system whose nodes have all the names that are easy to confuse.
const SIMILAR_NAMES: Node = 15;

/// A node that the systems of that size lack.
const UNKNOWN: Node = 99;

/// The size of a system that a byte cannot index, and a node whose index a byte confuses with 1.
const LARGE: Node = 300;
const PAST_A_BYTE: Node = 257;

/// The content of a message.
const CONTENT: u32 = 7;

/// Returns a system of healthy nodes.
fn healthy(size: Node) -> Step {
    system(vec![State::Healthy; usize::from(size)])
}

/// Returns the errors allowed between nodes in these states, or `None` if the network decides.
fn refusal(from: State, to: State) -> Option<Vec<Delivery>> {
    let ends = [from, to];
    match (ends.contains(&State::Failed), ends.contains(&State::Partitioned)) {
        (true, true) => Some(vec![Delivery::ConnectionRefused, Delivery::Partitioned]),
        (true, false) => Some(vec![Delivery::ConnectionRefused]),
        (false, true) => Some(vec![Delivery::Partitioned]),
        (false, false) => None,
    }
}

/// The system and its network after some steps.
#[derive(Default)]
struct Model {
    network: Network,
    nodes: Vec<State>,
    /// The settings of the system's network.
    system_network: Network,
}

impl Model {
    fn apply(&mut self, step: &Step) {
        match step {
            Step::network { .. } => self.network.apply(step),
            Step::set_state { node, state } => {
                if let Some(current) = self.nodes.get_mut(usize::from(*node)) {
                    *current = *state;
                }
            }
            Step::system { states } => {
                self.nodes = states.clone();
                self.system_network = self.network;
            }
            Step::inject { failure } => match failure {
                Failure::Partial(nodes) => nodes.iter().for_each(|node| self.stop(*node)),
                Failure::FailStop(node) => self.stop(*node),
                Failure::Byzantine(node, _) => {
                    if let Some(state @ State::Healthy) = self.nodes.get_mut(usize::from(*node)) {
                        *state = State::Degraded;
                    }
                }
                Failure::Other => {}
            },
            _ => {}
        }
    }

    fn stop(&mut self, node: Node) {
        if let Some(state) = self.nodes.get_mut(usize::from(node)) {
            *state = State::Failed;
        }
    }

    /// Returns a node's state. An unknown node behaves like a failed one.
    fn state(&self, node: Node) -> State {
        self.nodes.get(usize::from(node)).copied().unwrap_or(State::Failed)
    }

    /// Returns whether a message is between two healthy nodes, on a network without faults.
    fn must_deliver(&self, from: Node, to: Node) -> bool {
        let are_healthy = self.state(from) == State::Healthy && self.state(to) == State::Healthy;
        from != to && are_healthy && self.system_network.arrival_rate() == 1.0
    }

    /// Returns the allowed outcomes of a message, or `None` if they are unspecified or random.
    fn outcomes(&self, from: Node, to: Node, content: u32) -> Option<Vec<Delivery>> {
        if from == to {
            return None;
        }
        refusal(self.state(from), self.state(to)).or_else(|| Some(vec![self.system_network.outcome(content)?]))
    }
}

/// The property that the outcome and latency of each message follow the states and the network.
fn follows_states_and_network(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, seen) in case.steps() {
        if let (Step::system_traffic { times }, Response::system_traffic(tally)) = (step, seen)
            && refusal(model.state(0), model.state(1)).is_none()
        {
            model.system_network.check_rates(at, *times, tally)?;
        }
        let sent = match (step, seen) {
            (Step::message { from, to, number }, Response::message(delivery)) => {
                Some((*from, *to, *number, *delivery, None))
            }
            (Step::message_time { from, to }, Response::message_time((delivery, took))) => {
                Some((*from, *to, 7, *delivery, Some(*took)))
            }
            _ => None,
        };
        if let Some((from, to, content, delivery, took)) = sent
            && let Some(outcomes) = model.outcomes(from, to, content)
        {
            if !outcomes.contains(&delivery) {
                return Err(match (outcomes.as_slice(), took) {
                    ([expected], None) => Violation::wrong_value(at, expected, delivery),
                    ([expected], _) => Violation::new(at, format!("{expected:?}"), format!("{delivery:?}")),
                    _ => Violation::new(at, format!("one of {outcomes:?}"), format!("{delivery:?}")),
                });
            }
            if let (Some(took), Delivery::Arrived(_)) = (took, delivery) {
                model.system_network.check_latency(at, took)?;
            }
        }
        model.apply(step);
    }
    Ok(())
}

fn distinct_nodes() -> impl Strategy<Value = (Node, Node)> {
    (0..5_u16, 1..5_u16).prop_map(|(from, off)| (from, (from + off) % 5))
}

/// Generates a system of five nodes in these states, and messages between them.
fn messages(states: &'static [State]) -> impl Strategy<Value = Vec<Step>> {
    let message = (distinct_nodes(), any::<u32>()).prop_map(|((from, to), number)| message(from, to, number));
    (vec(select(states.to_vec()), 5), vec(message, 1..10)).prop_map(|(states, messages)| {
        let mut script = vec![system(states)];
        script.extend(messages);
        script
    })
}

/// The property that no message reaches or leaves a stopped, partitioned or unknown node, and that
/// a failure neither stops nor isolates a healthy node that it does not name.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::message { from, to, number }, Response::message(delivery @ Delivery::Arrived(_))) => {
                if let Some(outcomes) = model.outcomes(*from, *to, *number)
                    && !outcomes.contains(delivery)
                {
                    let expected = format!("an error, such as {:?}", outcomes[0]);
                    let violation = Violation::new(at, expected, format!("{delivery:?}"));
                    return Err(violation.rule("R12: a message needs two running nodes, and goes through `network`."));
                }
            }
            (Step::message { from, to, .. }, Response::message(error)) if model.must_deliver(*from, *to) => {
                let violation = Violation::new(at, "the message arrives", format!("{error:?}"));
                return Err(violation.rule("R12: healthy nodes communicate, whatever has happened to the others."));
            }
            (_, Response::nodes(states)) => {
                let is_running = |node: usize| matches!(states.get(node), Some(State::Healthy | State::Degraded));
                let has_stopped = |node: &usize| model.nodes[*node] == State::Healthy && !is_running(*node);
                // A system that removes its stopped nodes has other indices.
                if states.len() == model.nodes.len()
                    && let Some(node) = (0..states.len()).find(has_stopped)
                {
                    let expected = format!("{:?} keeps running, because no failure names it", name(node as Node));
                    let violation = Violation::new(at, expected, format!("{:?}", states[node]));
                    return Err(violation.rule("R11: a failure changes only the nodes that it names."));
                }
            }
            _ => {}
        }
        model.apply(step);
    }
    Ok(())
}

/// R12, R11: no message reaches or leaves a node that has stopped, is partitioned or does not
/// exist. A failure stops only the nodes that it names, and the healthy ones still communicate.
pub fn stopped_nodes_neither_send_nor_receive(property: &mut PropertyRunner<Script>) -> Verdict {
    let states = vec(
        select(vec![
            State::Healthy,
            State::Healthy,
            State::Healthy,
            State::Degraded,
            State::Partitioned,
        ]),
        // Failures and messages then name only nodes that exist.
        6,
    );
    let step = prop_oneof![
        3 => any_failure().prop_map(inject),
        1 => (0..5_u16, select(vec![State::Failed, State::Partitioned])).prop_map(|(node, state)| set_state(node, state)),
        8 => distinct_nodes().prop_map(|(from, to)| message(from, to, CONTENT)),
    ];
    let scripts = (states, vec(step, 4..20))
        .prop_map(|(states, steps)| [vec![lossless(1, 20), system(states)], steps, vec![nodes()]].concat());

    let mut fixed = Vec::new();
    let mut extremes = Vec::new();
    for node in 1..SIMILAR_NAMES {
        for failure in [Failure::FailStop(node), Failure::Partial(vec![node])] {
            extremes.push(failing(SIMILAR_NAMES, failure, node));
        }
        extremes.push(vec![lossless(1, 20), healthy(node), message(0, node, CONTENT)]);
        extremes.push(vec![lossless(1, 20), healthy(node), message(node, 0, CONTENT)]);
    }
    for (loss, cut) in [(1.0, 0.0), (0.0, 1.0)] {
        fixed.push(between_all_states(network(loss, cut, 1, 20), &[]));
        extremes.push(between_all_states(instant(loss, cut), &[]));
    }
    for node in 0..STATES.len() as Node {
        let behaviors = (0..4).map(|behavior| Failure::Byzantine(node, behavior));
        for failure in behaviors.chain([Failure::FailStop(node), Failure::Partial(vec![node])]) {
            fixed.push(between_all_states(lossless(1, 20), &[inject(failure)]));
        }
    }
    extremes.extend([
        vec![lossless(1, 20), healthy(0), message(0, 1, CONTENT)],
        failing(SIMILAR_NAMES, Failure::Partial(vec![2, 2, 1]), 1),
        failing(SIMILAR_NAMES, Failure::FailStop(UNKNOWN), 1),
        failing(SIMILAR_NAMES, Failure::Partial(Vec::new()), 1),
        failing(SIMILAR_NAMES, Failure::Partial(vec![UNKNOWN, 1]), 1),
        failing(LARGE, Failure::FailStop(PAST_A_BYTE), PAST_A_BYTE),
        failing(LARGE, Failure::Partial((2..=PAST_A_BYTE).collect()), PAST_A_BYTE),
    ]);

    let verdict = property
        .cases(64)
        .forall(scripts, is_safe)
        .and_then(|| property.every(fixed, is_safe))
        .and_then(|| property.every_unless_panic(extremes, is_safe));
    let without_faults = [lossless(1, 20), healthy(2), message(0, 1, CONTENT)];
    let progress = Progress::new(&without_faults, "the message does not arrive", |seen| {
        *seen == Response::message(Delivery::Arrived(CONTENT))
    });
    property.require_progress(verdict, progress)
}

/// Returns a script with a node in each state and a second healthy one, in which every node sends to
/// every other after `failures`.
fn between_all_states(settings: Step, failures: &[Step]) -> Vec<Step> {
    let states = [STATES.as_slice(), &[State::Healthy]].concat();
    let size = states.len() as Node;

    let mut script = vec![settings, system(states)];
    script.extend_from_slice(failures);
    for from in 0..size {
        let others = (0..size).filter(|to| *to != from);
        script.extend(others.map(|to| message(from, to, CONTENT)));
    }
    script
}

/// Returns a script in which `node` turns Byzantine after `failure`, then receives and sends.
fn failing(size: Node, failure: Failure, node: Node) -> Vec<Step> {
    vec![
        lossless(1, 20),
        healthy(size),
        inject(failure),
        inject(Failure::Byzantine(node, 0)),
        message(0, node, CONTENT),
        message(node, 0, CONTENT),
        nodes(),
    ]
}

/// R12: a message from or to a failed node, or one that does not exist, is `ConnectionRefused`.
pub fn failed_nodes_refuse_connections(property: &mut PropertyRunner<Script>) -> Verdict {
    let unknown = (0..5_u16, 5..9_u16, any::<bool>(), any::<u32>());
    let unknown = unknown.prop_map(|(node, none, from, number)| match from {
        true => message(none, node, number),
        false => message(node, none, number),
    });
    let script = (messages(&[State::Healthy, State::Failed]), vec(unknown, 0..3)).prop_map(|(mut script, more)| {
        script.extend(more);
        script
    });
    let verdict = property.cases(32).forall(script, follows_states_and_network);
    // Each node in turn fails, then is absent, among nodes with similar names.
    let related = (1..15).map(|failed| {
        let sends: Vec<_> = (1..16)
            .flat_map(|node| [message(0, node, CONTENT), message(node, 0, CONTENT)])
            .collect();
        let mut states = vec![State::Healthy; 15];
        states[failed] = State::Failed;
        [
            vec![system(states)],
            sends.clone(),
            vec![system(vec![State::Healthy; failed])],
            sends,
        ]
        .concat()
    });
    let others = [
        vec![system(vec![]), message(0, 1, CONTENT)],
        vec![
            healthy(LARGE),
            set_state(PAST_A_BYTE, State::Failed),
            message(1, LARGE - 1, CONTENT),
            message(0, PAST_A_BYTE, CONTENT),
        ],
    ];
    verdict.and_then(|| property.every(related.chain(others), follows_states_and_network))
}

/// R12: a message from or to a partitioned node fails with `Partitioned`.
pub fn partitioned_nodes_cannot_be_reached(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(32).forall(
        messages(&[State::Healthy, State::Partitioned]),
        follows_states_and_network,
    )
}

/// R12: whether a message is delivered depends on the current states of its two nodes only.
pub fn delivery_depends_only_on_sender_and_receiver(property: &mut PropertyRunner<Script>) -> Verdict {
    let states = &[
        State::Healthy,
        State::Healthy,
        State::Degraded,
        State::Failed,
        State::Partitioned,
    ];
    let script = (messages(states), vec(any_failure(), 0..3)).prop_map(|(mut script, failures)| {
        for (at, failure) in failures.into_iter().enumerate() {
            script.insert((2 * at + 1).min(script.len()), inject(failure));
        }
        script
    });
    let verdict = property.cases(32).forall(script, follows_states_and_network);
    // Every pair of states, then a failure and a repair, while the majority is down.
    let pairs = STATES.into_iter().flat_map(|from| {
        STATES.map(|to| {
            vec![
                system(vec![from, to, State::Failed, State::Failed, State::Partitioned]),
                message(0, 1, CONTENT),
                inject(Failure::FailStop(1)),
                message(0, 1, CONTENT),
                set_state(0, State::Healthy),
                set_state(1, State::Healthy),
                message(0, 1, CONTENT),
            ]
        })
    });
    verdict.and_then(|| property.every(pairs, follows_states_and_network))
}

/// R12: messages between running nodes have the losses, partitions and latency of `network`.
pub fn node_messages_follow_the_network_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let settings = (
        select(vec![(0.0, 0.0), (0.0, 0.0), (1.0, 0.0), (0.0, 1.0)]),
        10..500_u64,
        0..500_u64,
    )
        .prop_map(|((loss, cut), least, width)| network(loss, cut, least, least + width));
    let message = distinct_nodes().prop_map(|(from, to)| message_time(from, to));
    let states = vec(select(vec![State::Healthy, State::Degraded]), 5);
    let script = (settings, states, vec(message, 1..6)).prop_map(|(network, states, messages)| {
        let mut script = vec![network, system(states)];
        script.extend(messages);
        script
    });
    let verdict = property.cases(16).forall(script, follows_states_and_network);
    let running = || system(vec![State::Healthy, State::Degraded]);
    let mut fixed = vec![vec![
        lossless(4_000_000, 4_000_000),
        running(),
        message_time(0, 1),
        message_time(1, 0),
    ]];
    for (loss, cut) in [(1.0, 0.0), (0.0, 1.0)] {
        // The states of the nodes take precedence over the network.
        fixed.push(vec![
            instant(loss, cut),
            system(STATES.into()),
            message_time(0, 1),
            message_time(0, 2),
            message_time(0, 3),
            message_time(0, 4),
        ]);
        fixed.push(vec![
            instant(loss / 2.0, cut / 2.0),
            running(),
            system_traffic(DRAWS / 2),
        ]);
    }
    verdict.and_then(|| property.every(fixed, follows_states_and_network))
}

/// R11: `inject` changes the states of the nodes that it names, as the failure demands, and no
/// others.
pub fn inject_changes_only_the_named_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let states = vec(
        select(vec![
            State::Healthy,
            State::Healthy,
            State::Degraded,
            State::Failed,
            State::Partitioned,
        ]),
        5,
    );
    let step = prop_oneof![2 => any_failure().prop_map(inject), 1 => Just(nodes())];
    let script = (states, vec(step, 1..8)).prop_map(|(states, steps)| {
        let mut script = vec![system(states)];
        script.extend(steps);
        script.push(nodes());
        script
    });
    let verdict = property.cases(24).forall(script, matches_reference);
    let failures = |node| {
        [Failure::FailStop(node), Failure::Partial(vec![node])]
            .into_iter()
            .chain((0..4).map(move |behavior| Failure::Byzantine(node, behavior)))
    };
    let mut fixed = Vec::new();
    for failure in (0..4).flat_map(failures) {
        fixed.push(vec![
            system(STATES.into()),
            inject(failure.clone()),
            nodes(),
            inject(failure),
            nodes(),
        ]);
    }
    let lists = [vec![], vec![UNKNOWN, 3, 3, 0], (0..SIMILAR_NAMES).rev().collect()].map(Failure::Partial);
    for failure in (1..SIMILAR_NAMES).flat_map(|node| failures(node).take(3)).chain(lists) {
        fixed.push(vec![healthy(SIMILAR_NAMES), inject(failure), nodes()]);
    }
    fixed.push(vec![
        healthy(LARGE),
        inject(Failure::Byzantine(LARGE - 1, 0)),
        inject(Failure::Partial((2..290).collect())),
        nodes(),
    ]);
    verdict.and_then(|| property.every(fixed, matches_reference))
}
