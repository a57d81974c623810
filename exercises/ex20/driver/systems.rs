//! Failure injection and messages between nodes.

use super::{Driver, Settings, messages, vocabulary};
use ex20::{DistributedSystem, Node, NodeState};
use ex20_protocol::{Delivery, Failure, State, Tally, Timed, name};
use runner::trace;

/// The size of the largest system whose diagram shows all nodes.
const SMALL_SYSTEM: usize = 6;

fn node_state(state: State) -> NodeState {
    match state {
        State::Healthy | State::Other => NodeState::Healthy,
        State::Degraded => NodeState::Degraded,
        State::Failed => NodeState::Failed,
        State::Partitioned => NodeState::Partitioned,
    }
}

/// Returns a system with a node for each of `states`, and a network with these `settings`.
pub(super) fn new_system(settings: Settings, states: Vec<State>) -> DistributedSystem {
    let mut nodes = Vec::new();
    for (number, state) in (0..).zip(states) {
        nodes.push(Node {
            id: name(number),
            state: node_state(state),
        });
    }

    let network = messages::configure(messages::new_network(), settings);
    DistributedSystem { nodes, network }
}

/// Returns the system, creating an empty one if necessary.
fn current(driver: &mut Driver) -> &mut DistributedSystem {
    let settings = driver.settings;
    driver.system.get_or_insert_with(|| new_system(settings, Vec::new()))
}

pub(super) fn inject(driver: &mut Driver, failure: Failure) {
    current(driver).inject(&vocabulary::to_failure_mode(failure));
    if trace::is_on() {
        trace_states(driver);
    }
}

/// Traces the states of the nodes. Large systems show only those that are not healthy.
pub(super) fn trace_states(driver: &mut Driver) {
    let states = nodes(driver);
    for (state, node) in states.iter().zip(0..) {
        if states.len() <= SMALL_SYSTEM || *state != State::Healthy {
            trace::state(format_args!("{:?}", name(node)), format_args!("{state:?}"));
        }
    }
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
pub(super) fn nodes(driver: &mut Driver) -> Vec<State> {
    let state = |node: &Node| match &node.state {
        NodeState::Healthy => State::Healthy,
        NodeState::Degraded => State::Degraded,
        NodeState::Failed => State::Failed,
        NodeState::Partitioned => State::Partitioned,
        _ => State::Other,
    };
    current(driver).nodes.iter().map(state).collect()
}

/// Sends `content` between two nodes of the system.
pub(super) fn send(driver: &mut Driver, from: u16, to: u16, content: u32) -> Timed<Delivery> {
    let settings = driver.settings;
    let system = driver.system.get_or_insert_with(|| new_system(settings, Vec::new()));

    let sent = driver.runtime.block_on(async {
        let before = messages::start_timing();
        let answer = system.send(&name(from), &name(to), content).await;
        messages::timed(messages::delivery(answer), before)
    });

    trace_message(from, to, &sent.outcome);
    sent
}

/// Records a message for the diagram, labelled with its `outcome`.
fn trace_message(from: u16, to: u16, outcome: &Delivery) {
    let id = trace::send(
        format_args!("{:?}", name(from)),
        format_args!("{:?}", name(to)),
        format_args!("{outcome:?}"),
    );
    match outcome {
        Delivery::Arrived(_) => trace::deliver(id),
        _ => trace::lose(id),
    }
}

/// Sends `times` numbered messages from node 0 to node 1.
pub(super) fn traffic(driver: &mut Driver, times: u16) -> Tally {
    let mut outcomes = Vec::new();
    for number in 0..u32::from(times) {
        outcomes.push(send(driver, 0, 1, number).outcome);
    }
    messages::tally(&outcomes)
}
