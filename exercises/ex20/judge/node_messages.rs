//! Checks of the exact outcome of messages between nodes.

use crate::judge::network_model::{CERTAIN_LOSS, CERTAIN_PARTITION, DRAWS, NO_FAULTS, Rates};
use crate::judge::system_model::{MOSTLY_HEALTHY, Model, NODES, STATES, any_failure, distinct_nodes, send, system_of};
use ex20_protocol::State::{self, Degraded, Failed, Healthy, Partitioned};
use ex20_protocol::{CONTENT, Delivery, Node, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

/// Checks that the outcome and latency of each message follow the states and the network.
fn follows_states_and_network(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::message { from, to, content }, Response::message(delivery)) => {
                check_outcome(at, &allowed_outcomes(&model, *from, *to, *content), delivery)?;
            }
            (Step::timed_message { from, to }, Response::timed_message(timed)) if from != to => {
                check_outcome(at, &allowed_outcomes(&model, *from, *to, CONTENT), &timed.outcome)?;
                if matches!(timed.outcome, Delivery::Arrived(_)) {
                    model.network.check_latency(at, timed.took_ms)?;
                }
            }
            (Step::system_traffic { times }, Response::system_traffic(tally)) if model.refusals(0, 1).is_empty() => {
                model.network.rates.check_tally(at, *times, tally)?;
            }
            _ => model.apply(step),
        }
    }
    Ok(())
}

/// Returns the outcomes that a message may have. The list is empty if the outcome is random, or if
/// the statement leaves it open.
fn allowed_outcomes(model: &Model, from: Node, to: Node, content: u32) -> Vec<Delivery> {
    if from == to {
        return Vec::new();
    }

    let refusals = model.refusals(from, to);
    if refusals.is_empty() {
        Vec::from_iter(model.network.rates.certain_outcome(content))
    } else {
        refusals
    }
}

/// Checks that `actual` is one of the `allowed` outcomes. An empty list allows any outcome.
fn check_outcome(at: usize, allowed: &[Delivery], actual: &Delivery) -> Result<(), Violation> {
    if allowed.is_empty() || allowed.contains(actual) {
        return Ok(());
    }

    let expected = match allowed {
        [only] => format!("{only:?}"),
        _ => format!("one of {allowed:?}"),
    };
    Err(Violation::new(at, expected, format!("{actual:?}")))
}

/// Generates a message between two different nodes that exist.
fn any_message() -> impl Strategy<Value = Step> {
    (distinct_nodes(), any::<u32>()).prop_map(|((from, to), content)| message(from, to, content))
}

/// Generates a system whose nodes are in these `states`, followed by some generated steps.
fn histories(states: &'static [State], step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    (system_of(NODES, states), vec(step, 1..12)).prop_map(|(creation, steps)| [vec![creation], steps].concat())
}

/// R12: `send` returns `ConnectionRefused` exactly if either node is `Failed` or does not exist.
pub fn failed_nodes_refuse_connections(property: &mut PropertyRunner<Script>) -> Verdict {
    let known_and_unknown = || (0..NODES, NODES..NODES + 4);
    let step = prop_oneof![
        8 => any_message(),
        1 => known_and_unknown().prop_map(|(known, unknown)| send(known, unknown)),
        1 => known_and_unknown().prop_map(|(known, unknown)| send(unknown, known)),
    ];

    let empty_system_delivers = vec![system(vec![]), send(0, 1)];
    let name_matches_by_prefix = vec![system(vec![Healthy; 2]), send(0, 10), send(10, 0)];
    let fixed = [empty_system_delivers, name_matches_by_prefix];

    property
        .cases(32)
        .forall(histories(&[Healthy, Failed], step), follows_states_and_network)
        .and_then(|| property.every(fixed, follows_states_and_network))
}

/// R12: on a reliable network, `send` returns `Partitioned` exactly if either node is
/// `Partitioned`.
pub fn partitioned_nodes_cannot_be_reached(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = histories(&[Healthy, Partitioned], any_message());
    property.cases(32).forall(scripts, follows_states_and_network)
}

/// R12: the result of `send` follows the current states of its two nodes, and of no other node.
pub fn delivery_depends_only_on_sender_and_receiver(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![5 => any_message(), 1 => any_failure().prop_map(inject)];

    property.forall(histories(&MOSTLY_HEALTHY, step), follows_states_and_network)
}

/// R12: `send` checks its two nodes, and then has the losses, partitions and latency of `network`.
pub fn node_messages_follow_the_network_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let rates = select(&[NO_FAULTS, NO_FAULTS, CERTAIN_LOSS, CERTAIN_PARTITION]);
    let settings = (rates, 10..500_u64, 0..500_u64)
        .prop_map(|(rates, min_ms, width_ms)| rates.with_latency(min_ms, min_ms + width_ms));

    let step = distinct_nodes().prop_map(|(from, to)| timed_message(from, to));
    let history = histories(&[Healthy, Degraded], step);
    let generated = (settings, history).prop_map(|(settings, history)| [vec![settings], history].concat());

    property
        .cases(16)
        .forall(generated, follows_states_and_network)
        .and_then(|| property.every(unusual_networks(), follows_states_and_network))
}

/// Returns scripts with certain faults and with random faults.
fn unusual_networks() -> Vec<Vec<Step>> {
    let running_pair = || system(vec![Healthy, Degraded]);

    let network_error_hides_the_state = [CERTAIN_LOSS, CERTAIN_PARTITION].map(|rates| {
        let mut script = vec![rates.without_latency(), system(STATES.into())];
        script.extend((1..NODES).map(|to| timed_message(0, to)));
        script
    });
    let faults_are_drawn_twice = [Rates::of_loss(0.5), Rates::of_partition(0.5)]
        .map(|rates| vec![rates.without_latency(), running_pair(), system_traffic(DRAWS / 2)]);

    let mut scripts = Vec::from(network_error_hides_the_state);
    scripts.extend(faults_are_drawn_twice);
    scripts
}
