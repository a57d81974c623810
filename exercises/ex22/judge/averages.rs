//! Gossip averaging. Comparisons allow for floating-point rounding.

use crate::judge::fixed;
use ex22_protocol::{AverageCall, Node, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;
use std::collections::BTreeMap;

/// The estimate, weight and local value of each node.
#[derive(Default)]
struct Model {
    nodes: BTreeMap<Node, (f64, f64, f64)>,
}

impl Model {
    fn of(&self, n: Node) -> (f64, f64, f64) {
        self.nodes.get(&n).copied().unwrap_or((0.0, 1.0, 0.0))
    }

    fn exchange(&mut self, n: Node, peer: Node) {
        let (one, other) = (self.of(n), self.of(peer));
        let mean = |one: f64, other: f64| (one + other) / 2.0;
        let (estimate, weight) = (mean(one.0, other.0), mean(one.1, other.1));
        self.nodes.insert(n, (estimate, weight, one.2));
        self.nodes.insert(peer, (estimate, weight, other.2));
    }

    fn after(&mut self, step: &Step) {
        match step {
            Step::value { n, value } => drop(self.nodes.insert(*n, (*value, 1.0, *value))),
            Step::weighted { n, value, weight } => {
                self.nodes.insert(*n, (value * weight, *weight, *value));
            }
            Step::change { n, value } => {
                let (estimate, weight, local) = self.of(*n);
                self.nodes.insert(*n, (estimate + value - local, weight, *value));
            }
            Step::exchange { n, peer } => self.exchange(*n, *peer),
            Step::race_averages { a, b, .. } => {
                for call in [*a, *b] {
                    match call {
                        AverageCall::Exchange(n, peer) => self.exchange(n, peer),
                        AverageCall::Change(n, value) => self.after(&change(n, value)),
                    }
                }
            }
            _ => {}
        }
    }

    fn average(&self, n: Node) -> f64 {
        let (estimate, weight, _) = self.of(n);
        if weight > 0.0 { estimate / weight } else { 0.0 }
    }
}

/// Compares sums of values up to 1000, allowing for rounding.
fn are_close(one: f64, other: f64) -> bool {
    (one - other).abs() < 1e-6
}

/// Compares averages and shares with the model. The tolerance scales with the script's values.
fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut model, mut scale) = (Model::default(), 0.0_f64);
    for (at, step, seen) in case.steps() {
        model.after(step);
        scale = model.nodes.values().fold(scale, |scale, node| scale.max(node.2.abs()));
        let is_close = |one: f64, other: f64| (one - other).abs() <= scale * 1e-11;
        match (step, seen) {
            (Step::average { n }, Response::average(actual)) if !is_close(model.average(*n), *actual) => {
                return Err(Violation::new(
                    at,
                    format!("{:?}", model.average(*n)),
                    format!("{actual:?}"),
                ));
            }
            (Step::shares { n }, Response::shares(actual)) => {
                let expected = model.of(*n);
                ensure!(
                    is_close(expected.0, actual.0) && are_close(expected.1, actual.1) && is_close(expected.2, actual.2),
                    Violation::new(at, format!("{expected:?}"), format!("{actual:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

fn number() -> impl Strategy<Value = f64> {
    (-100..=100_i32).prop_map(f64::from)
}

/// Returns steps that give these values to n0, n1 and so on.
fn with_values(values: &[f64]) -> Vec<Step> {
    (0..).zip(values).map(|(n, one)| value(n, *one)).collect()
}

/// Generates an exchange between two distinct nodes.
fn exchange_of(nodes: Node) -> impl Strategy<Value = Step> {
    (0..nodes, 1..nodes).prop_map(move |(n, further)| exchange(n, (n + further) % nodes))
}

/// R11: after an exchange, both nodes have the mean of their estimates.
pub fn exchange_gives_both_nodes_the_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (number(), number()).prop_map(|(one, other)| {
        let mut script = with_values(&[one, other]);
        script.extend([average(0), exchange(0, 1), average(0), average(1)]);
        script
    });
    property
        .cases(32)
        .forall(script, matches_model)
        .and_then(|| property.every(fixed::means(), matches_model))
}

/// R11: successive exchanges bring all nodes to the cluster's mean.
pub fn exchanges_converge_to_the_cluster_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(number(), 8).prop_map(|values| {
        let mut script = with_values(&values);
        for distance in [4, 2, 1] {
            let pairs = (0..8_u16).filter(|n| n & distance == 0);
            script.extend(pairs.map(|n| exchange(n, n | distance)));
        }
        script.extend((0..8).map(average));
        script
    });
    property.cases(12).forall(script, matches_model)
}

/// R13: weights are averaged like estimates, and `cluster_average` is `estimate / weight`, or 0 if
/// the weight is zero.
pub fn cluster_average_divides_estimate_by_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    let node = (number(), (0..5_u16).prop_map(f64::from));
    let exchanges = vec(
        prop_oneof![3 => exchange_of(3), 2 => (0..3_u16).prop_map(average)],
        1..10,
    );
    let script = (vec(node, 3), exchanges).prop_map(|(nodes, exchanges)| {
        let nodes = (0..).zip(nodes);
        let mut script: Vec<Step> = nodes.map(|(n, (value, weight))| weighted(n, value, weight)).collect();
        script.extend(exchanges);
        script
    });
    property
        .cases(48)
        .forall(script, matches_model)
        .and_then(|| property.every(fixed::weights(), matches_model))
}

/// R13, R17: `set_local_value` adds the change of the local value to the estimate.
pub fn set_local_value_adjusts_the_estimate(property: &mut PropertyRunner<Script>) -> Verdict {
    let changing = (0..3_u16, number()).prop_map(|(n, value)| change(n, value));
    let step = prop_oneof![3 => exchange_of(3), 2 => changing, 2 => (0..3_u16).prop_map(average)];
    let script = (vec(number(), 3), vec(step, 1..10)).prop_map(|(values, steps)| {
        let mut script = with_values(&values);
        script.extend(steps);
        script
    });
    property
        .cases(48)
        .forall(script, matches_model)
        .and_then(|| property.every(fixed::changes(), matches_model))
}

/// R12: an exchange of a node with itself finishes and changes nothing.
pub fn an_exchange_with_oneself_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = number().prop_map(|one| vec![value(0, one), exchange(0, 0), average(0)]);
    property.cases(4).forall(script, matches_model)
}

/// Reads the shares of the three nodes that the checks of totals use.
fn all_shares() -> [Step; 3] {
    [0, 1, 2].map(shares)
}

/// Checks the sums of the estimates and of the weights, if the script ends with [`all_shares`].
fn check_totals(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    let (mut last, mut read) = (0, Vec::new());
    for (at, step, response) in case.steps() {
        model.after(step);
        if let Response::shares(shares) = response {
            last = at;
            read.push(*shares);
        }
    }
    let total = |shares: &[(f64, f64, f64)]| {
        shares
            .iter()
            .fold((0.0, 0.0), |sum, share| (sum.0 + share.0, sum.1 + share.1))
    };
    let (expected, actual) = (total(&[0, 1, 2].map(|n| model.of(n))), total(&read));
    if read.len() != 3 || (are_close(expected.0, actual.0) && are_close(expected.1, actual.1)) {
        return Ok(());
    }
    Err(Violation::new(
        last,
        format!(
            "the estimates add up to {:.3} and the weights to {:.3}",
            expected.0, expected.1
        ),
        format!("they add up to {:.3} and {:.3}", actual.0, actual.1),
    ))
}

/// Generates three nodes with various weights, then these steps.
fn among_three(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let node = (number(), (0..4_u16).prop_map(f64::from));
    (vec(node, 3), vec(step, 1..10)).prop_map(|(nodes, steps)| {
        let nodes = (0..).zip(nodes).map(|(n, (value, weight))| weighted(n, value, weight));
        nodes.chain(steps).collect()
    })
}

/// Returns a script that runs `steps` on three nodes with different shares, and reads the shares.
fn on_three_nodes(steps: &[Step]) -> Vec<Step> {
    let nodes = [weighted(0, 8.0, 1.0), weighted(1, 16.0, 3.0), weighted(2, 64.0, 7.0)];
    [&nodes[..], steps, &all_shares()].concat()
}

fn race(a: AverageCall, b: AverageCall) -> Step {
    race_averages(a, b, Schedule::default())
}

/// R11: exchanges finish and keep the sums of the estimates and of the weights, and repeated
/// exchanges bring two nodes together.
pub fn exchanges_conserve_the_totals(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (0..3_u16, 0..3_u16).prop_map(|(n, peer)| exchange(n, peer));
    // In the last start, the estimates are equal and the weights are not.
    let starts = [(8.0, 0.0, 0.0), (-8.0, 5.0, 1.0), (6.0, 2.0, 3.0)];
    let reads = all_shares();
    let scripts = with_suffix(among_three(step), &reads);

    // A node that panics when it is told to exchange with itself loses nothing. A deadlock is no
    // panic of this probe, so it still fails the scripts.
    let verdict = property.tolerating_panics(&[[exchange_with_itself(0)]], |property| {
        property.cases(48).forall(scripts, check_totals)
    });
    starts.into_iter().fold(verdict, |verdict, (own, other, weight)| {
        let script = [
            vec![value(0, own), weighted(1, other, weight)],
            vec![exchange(0, 1); 30],
            vec![shares(0), shares(1)],
        ];
        verdict.and_then(|| property.every(shrink::never([script.concat()]), check_closeness))
    })
}

fn check_closeness(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut last = case.steps().rev();
    match (last.next(), last.next()) {
        (Some((at, _, Response::shares(other))), Some((_, _, Response::shares(own))))
            if !((own.0 - other.0).abs() < 0.1 && (own.1 - other.1).abs() < 0.1) =>
        {
            let expected = format!("an estimate near {} and a weight near {}, like n0", own.0, own.1);
            Err(Violation::new(at, expected, format!("{} and {}", other.0, other.1)))
        }
        _ => Ok(()),
    }
}

/// R13, R17: `set_local_value` moves the sum of the estimates by the change of the value, also
/// during another call.
pub fn set_local_value_adjusts_the_sum_of_estimates(property: &mut PropertyRunner<Script>) -> Verdict {
    use AverageCall::{Change, Exchange};
    let changing = (0..3_u16, number()).prop_map(|(n, value)| change(n, value));
    let races = vec![
        on_three_nodes(&[race(Change(0, 2.0), Exchange(0, 1))]),
        on_three_nodes(&[race(Change(1, 2.0), Exchange(0, 1))]),
        // The last change makes the total independent of the order.
        on_three_nodes(&[race(Change(0, 2.0), Change(0, 4.0)), change(0, 1.0)]),
    ];
    let reads = all_shares();
    let scripts = with_suffix(among_three(prop_oneof![exchange_of(3), changing]), &reads);
    let adjusts_totals = |case: &Case<'_, Script>| {
        let rule = "R13: the sum of the estimates changes by exactly what `set_local_value` adds.";
        check_totals(case).map_err(|violation| violation.rule(rule))
    };

    property
        .cases(32)
        .forall(scripts, adjusts_totals)
        .and_then(|| property.races(races, adjusts_totals))
}

/// Returns races of two exchanges in opposite directions, in a chain, and with the same peer.
fn racing_exchanges() -> Vec<Vec<Step>> {
    let script = |(n, peer)| on_three_nodes(&[race(AverageCall::Exchange(0, 1), AverageCall::Exchange(n, peer))]);
    [(1, 0), (1, 2), (2, 1)].map(script).into()
}

/// R12: concurrent exchanges finish, even in a cycle, and keep the sums of the estimates and of the
/// weights.
pub fn concurrent_exchanges_conserve_the_totals(property: &mut PropertyRunner<Script>) -> Verdict {
    let cycle = |pause| on_three_nodes(&[together(vec![(0, 1, pause), (1, 2, pause), (2, 0, pause)])]);
    let verdict = property
        .races(racing_exchanges(), check_totals)
        .and_then(|| property.every((0..9).map(cycle), check_totals));
    require_movement(property, verdict)
}

/// R12: two concurrent exchanges have the result of one after the other.
pub fn exchanges_are_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.atomic(racing_exchanges());
    require_movement(property, verdict)
}

/// Fails a vacuous pass by exchanges that do nothing.
fn require_movement(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [value(0, 8.0), value(1, 0.0), exchange(0, 1), shares(1)];
    let has_moved = |response: &Response| matches!(response, Response::shares(shares) if shares.0 != 0.0);
    let progress = Progress::new(&script, "an exchange changes nothing", has_moved);
    property.require_progress(verdict, progress)
}
