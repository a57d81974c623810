//! The critical check of a system of nodes. It accepts any error, except between healthy nodes on a
//! network without faults.

use crate::judge::network_model::{CERTAIN_LOSS, CERTAIN_PARTITION, NO_FAULTS, lossless};
use crate::judge::network_safety::{BLOCKING_RATES, LONG_LATENCY_MS};
use crate::judge::system_model::{
    LARGE, MOSTLY_HEALTHY, Model, NAMED_NODES, NODES, PAST_A_BYTE, SIMILAR_NAMES, STATES, UNKNOWN, any_failure,
    distinct_nodes, failures_of, healthy, is_running, send, stops_of, system_of,
};
use ex20_protocol::{Behavior, CONTENT, Delivery, Failure, Node, Response, Script, State, Step, name, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

/// The bounds of the latency. They differ, because a panic on equal bounds does no harm.
const MIN_LATENCY_MS: u64 = 1;
const MAX_LATENCY_MS: u64 = 3;

/// Returns the step that gives the network a short latency and no faults.
fn working_network() -> Step {
    lossless(MIN_LATENCY_MS, MAX_LATENCY_MS)
}

/// R12, R11: no message reaches or leaves a node that has stopped, is partitioned or does not
/// exist. A failure stops only the nodes that it names, and the healthy ones still communicate.
pub fn stopped_nodes_neither_send_nor_receive(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow_message_times_out = [lossless(LONG_LATENCY_MS, LONG_LATENCY_MS + 1), healthy(2), send(0, 1)];

    let verdict = property
        .cases(64)
        .forall(histories(), is_safe)
        .and_then(|| property.every(some_failure_mishandles_some_state(), is_safe))
        .and_then(|| property.every_unless_panic(similar_names_are_confused(), is_safe))
        .and_then(|| property.every_unless_panic(scripts_that_may_panic(), is_safe))
        .and_then(|| property.burst(&slow_message_times_out, is_safe));

    let without_faults = [working_network(), healthy(2), send(0, 1)];
    let has_arrived = |response: &Response| *response == Response::message(Delivery::Arrived(CONTENT));
    let failure = "the message does not arrive";
    property.require_progress(verdict, Progress::new(&without_faults, failure, has_arrived))
}

/// Generates failures and messages on a network that delivers everything or nothing. In the end,
/// each node sends to every other. All nodes that are named exist.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let rates = prop_oneof![3 => Just(NO_FAULTS), 1 => select(&BLOCKING_RATES)];
    let initial_system = prop_oneof![2 => system_of(NAMED_NODES, &MOSTLY_HEALTHY), 1 => Just(healthy(NAMED_NODES))];

    let unreachable_state = select(&[State::Failed, State::Partitioned]);
    let step = prop_oneof![
        3 => any_failure().prop_map(inject),
        1 => (0..NODES, unreachable_state).prop_map(|(node, state)| set_state(node, state)),
        6 => distinct_nodes().prop_map(|(from, to)| send(from, to)),
    ];

    (rates, initial_system, vec(step, 0..14)).prop_map(|(rates, initial_system, steps)| {
        let mut script = vec![rates.with_latency(MIN_LATENCY_MS, MAX_LATENCY_MS), initial_system];
        script.extend(steps);
        script.extend(messages_between_all_nodes());
        script.push(nodes());
        script
    })
}

/// Returns a message from each of the first [`NODES`] nodes to every other.
fn messages_between_all_nodes() -> Vec<Step> {
    let mut messages = Vec::new();
    for from in 0..NODES {
        for to in 0..NODES {
            if from != to {
                messages.push(send(from, to));
            }
        }
    }
    messages
}

/// Returns the step that creates a system with a node in each state, and a second healthy node.
fn system_with_all_states() -> Step {
    let mut states = Vec::from(STATES);
    states.push(State::Healthy);
    system(states)
}

/// Returns a script for each kind of failure on a node in each state.
fn some_failure_mishandles_some_state() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for node in 0..STATES.len() as Node {
        for failure in failures_of(node) {
            let mut script = vec![working_network(), system_with_all_states(), inject(failure)];
            script.extend(messages_between_all_nodes());
            scripts.push(script);
        }
    }
    scripts
}

/// Returns scripts in which each node with an unusual name is stopped, or does not exist.
fn similar_names_are_confused() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for node in 1..SIMILAR_NAMES {
        for failure in stops_of(node) {
            scripts.push(fail_and_send(SIMILAR_NAMES, failure, node));
        }

        // A system of this size ends just before `node`.
        scripts.push(vec![working_network(), healthy(node), send(0, node)]);
        scripts.push(vec![working_network(), healthy(node), send(node, 0)]);
    }
    scripts
}

/// Returns scripts without latency, with unknown or repeated names, or with no or many nodes.
fn scripts_that_may_panic() -> Vec<Vec<Step>> {
    let zero_latency_skips_the_draws = [CERTAIN_LOSS, CERTAIN_PARTITION].map(|rates| {
        let setup = vec![rates.without_latency(), system_with_all_states()];
        [setup, messages_between_all_nodes()].concat()
    });

    let empty_system_delivers = vec![working_network(), healthy(0), send(0, 1)];
    let repeated_name_ends_the_list = fail_and_send(SIMILAR_NAMES, Failure::Partial(vec![2, 2, 1]), 1);
    let unknown_name_ends_the_list = fail_and_send(SIMILAR_NAMES, Failure::Partial(vec![UNKNOWN, 1]), 1);
    let unknown_name_stops_a_node = fail_and_send(SIMILAR_NAMES, Failure::FailStop(UNKNOWN), 1);
    let empty_list_stops_all_nodes = fail_and_send(SIMILAR_NAMES, Failure::Partial(Vec::new()), 1);
    let index_wraps = fail_and_send(LARGE, Failure::FailStop(PAST_A_BYTE), PAST_A_BYTE);
    let long_list_is_cut = fail_and_send(LARGE, Failure::Partial((2..=PAST_A_BYTE).collect()), PAST_A_BYTE);

    let mut scripts = Vec::from(zero_latency_skips_the_draws);
    scripts.extend([
        empty_system_delivers,
        repeated_name_ends_the_list,
        unknown_name_ends_the_list,
        unknown_name_stops_a_node,
        empty_list_stops_all_nodes,
        index_wraps,
        long_list_is_cut,
    ]);
    scripts
}

/// Returns a script that injects `failure` into `size` healthy nodes. Then `node` turns Byzantine,
/// receives and sends.
fn fail_and_send(size: Node, failure: Failure, node: Node) -> Vec<Step> {
    vec![
        working_network(),
        healthy(size),
        inject(failure),
        inject(Failure::Byzantine(node, Behavior::SendWrongData)),
        send(0, node),
        send(node, 0),
        nodes(),
    ]
}

/// Checks each message, and each reading of the nodes' states, against the model.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::message { from, to, .. }, Response::message(delivery)) if from != to => {
                check_message(at, &model, *from, *to, *delivery)?;
            }
            (_, Response::nodes(states)) => check_unaffected_nodes_run(at, &model, states)?,
            _ => model.apply(step),
        }
    }
    Ok(())
}

/// Checks that a message arrives only between running nodes and if the network may deliver it, and
/// that it does arrive between healthy nodes on a network without faults.
fn check_message(at: usize, model: &Model, from: Node, to: Node, delivery: Delivery) -> Result<(), Violation> {
    let are_running = model.refusals(from, to).is_empty();
    let are_healthy = model.state(from) == State::Healthy && model.state(to) == State::Healthy;
    let may_arrive = are_running && model.network.rates.arrival() > 0.0;
    let must_arrive = are_healthy && model.network.rates == NO_FAULTS;

    let actual = format!("{delivery:?}");
    if matches!(delivery, Delivery::Arrived(_)) {
        let rule = "R12: a message needs two running nodes, and goes through `network`.";
        ensure!(may_arrive, Violation::new(at, "an error", actual).rule(rule));
    } else {
        let rule = "R12: healthy nodes communicate, whatever has happened to the others.";
        ensure!(
            !must_arrive,
            Violation::new(at, "the message arrives", actual).rule(rule)
        );
    }
    Ok(())
}

/// Checks that the running nodes that no failure has named are still running in `states`.
fn check_unaffected_nodes_run(at: usize, model: &Model, states: &[State]) -> Result<(), Violation> {
    // A system that removes its stopped nodes has other indices.
    if states.len() != model.nodes.len() {
        return Ok(());
    }

    for (node, &state) in (0..).zip(states) {
        if model.is_unaffected(node) && !is_running(state) {
            let expected = format!("{:?} keeps running, because no failure names it", name(node));
            let violation = Violation::new(at, expected, format!("{state:?}"));
            return Err(violation.rule("R11: a failure changes only the nodes that it names."));
        }
    }
    Ok(())
}
