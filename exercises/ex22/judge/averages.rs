//! The results of averaging (R11 to R13). Comparisons allow for floating-point rounding.

use crate::judge::share_model::{Model, NODES, among_weighted_nodes, any_value, are_close, changes, exchanges};
use ex22_protocol::{Node, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

/// The allowed rounding error, as a fraction of the largest value in a script.
const RELATIVE_TOLERANCE: f64 = 1e-11;
/// A number that a comparison with a fixed epsilon takes for zero.
const TINY: f64 = 1e-20;

/// Compares each average and each reading of a node's shares with the model.
fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        model.apply(step);

        let tolerance = model.largest_value * RELATIVE_TOLERANCE;
        let is_within_tolerance = |expected: f64, actual: f64| (expected - actual).abs() <= tolerance;
        match (step, response) {
            (Step::average { node }, Response::average(actual)) => {
                let expected = model.average(*node);
                ensure!(
                    is_within_tolerance(expected, *actual),
                    Violation::new(at, format!("{expected:?}"), format!("{actual:?}"))
                );
            }
            (Step::shares { node }, Response::shares(actual)) => {
                let expected = model.shares(*node);
                let is_right = is_within_tolerance(expected.estimate, actual.estimate)
                    && are_close(expected.weight, actual.weight)
                    && is_within_tolerance(expected.local_value, actual.local_value);
                ensure!(
                    is_right,
                    Violation::new(at, format!("{expected:?}"), format!("{actual:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns steps that create n0, n1 and so on with these values.
fn create_nodes(values: &[f64]) -> Vec<Step> {
    (0..).zip(values).map(|(node, &initial)| value(node, initial)).collect()
}

/// R11: after an exchange, both nodes have the mean of their estimates.
pub fn exchange_gives_both_nodes_the_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(any_value(), 2).prop_map(|values| {
        let mut script = create_nodes(&values);
        script.extend([average(0), exchange(0, 1), average(0), average(1)]);
        script
    });

    // A comparison of prefixes confuses the names `n1` and `n10`.
    let exchange_of = |value_of_n1, value_of_n10| {
        vec![
            value(1, value_of_n1),
            value(10, value_of_n10),
            exchange(1, 10),
            average(1),
            shares(1),
            shares(10),
        ]
    };
    let mean_is_rounded = exchange_of(0.1, 0.7);
    let tiny_values_are_zero = exchange_of(TINY, 3.0 * TINY);
    let huge_values_overflow = exchange_of(1e300, -3e299);
    let close_values_are_not_exchanged = exchange_of(1.0, 1.000_000_000_5);
    let zero_sum_is_special = exchange_of(5.0, -5.0);
    let longer_name_cannot_start = vec![value(1, 8.0), exchange(10, 1), shares(1)];
    let fixed = [
        mean_is_rounded,
        tiny_values_are_zero,
        huge_values_overflow,
        close_values_are_not_exchanged,
        zero_sum_is_special,
        longer_name_cannot_start,
    ];

    property
        .cases(32)
        .forall(scripts, matches_model)
        .and_then(|| property.every(fixed, matches_model))
}

/// R11: successive exchanges bring all nodes to the cluster's mean.
pub fn exchanges_converge_to_the_cluster_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    const SIZE: Node = 8;

    // Pairing the nodes along each dimension of a cube gives every node the exact mean.
    let scripts = vec(any_value(), usize::from(SIZE)).prop_map(|values| {
        let mut script = create_nodes(&values);
        for dimension_bit in [4, 2, 1] {
            for node in 0..SIZE {
                if node & dimension_bit == 0 {
                    script.push(exchange(node, node | dimension_bit));
                }
            }
        }
        script.extend((0..SIZE).map(average));
        script
    });
    property.cases(12).forall(scripts, matches_model)
}

/// R13: weights are averaged like estimates, and `cluster_average` is `estimate / weight`, or 0 if
/// the weight is zero.
pub fn cluster_average_divides_estimate_by_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => exchanges(), 2 => NODES.prop_map(average)];

    let exchange_after = |create_n0, create_n1| {
        vec![
            create_n0,
            create_n1,
            exchange(0, 1),
            average(0),
            average(1),
            shares(0),
            shares(1),
        ]
    };
    let equal_estimates_are_skipped = exchange_after(weighted(0, 6.0, 1.0), weighted(1, 2.0, 3.0));
    let equal_averages_are_skipped = exchange_after(weighted(0, 6.0, 1.0), weighted(1, 6.0, 3.0));
    let weightless_peer_is_skipped = exchange_after(weighted(0, 0.0, 1.0), weighted(1, 0.0, 0.0));
    let divides_by_zero = exchange_after(weighted(0, 5.0, 0.0), weighted(1, 5.0, 0.0));
    let tiny_weight_is_zero = exchange_after(weighted(0, 5.0, TINY), weighted(1, 0.0, 0.0));
    let fixed = [
        equal_estimates_are_skipped,
        equal_averages_are_skipped,
        weightless_peer_is_skipped,
        divides_by_zero,
        tiny_weight_is_zero,
    ];

    property
        .cases(48)
        .forall(among_weighted_nodes(step), matches_model)
        .and_then(|| property.every(fixed, matches_model))
}

/// R13, R17: `set_local_value` adds the change of the local value to the estimate.
pub fn set_local_value_adjusts_the_estimate(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => exchanges(), 2 => changes(), 2 => NODES.prop_map(average)];
    let scripts = (vec(any_value(), NODES.len()), vec(step, 1..10))
        .prop_map(|(values, steps)| [create_nodes(&values), steps].concat());

    let tiny_change_is_ignored = vec![change(0, TINY), shares(0)];
    let mut fixed = [1.0, 0.0, 3.0].map(change_depends_on_the_weight).to_vec();
    fixed.push(tiny_change_is_ignored);

    property
        .cases(48)
        .forall(scripts, matches_model)
        .and_then(|| property.every(fixed, matches_model))
}

/// Returns a script in which a node with this `weight` changes its value before an exchange, after
/// the exchange, to the value that it already has, and to zero.
fn change_depends_on_the_weight(weight: f64) -> Vec<Step> {
    let mut script = vec![weighted(0, 8.0, weight)];
    script.extend([change(0, 2.0), average(0)]);
    script.extend([exchange(0, 1), change(0, 1.0), shares(0)]);
    script.extend([change(0, 1.0), change(0, 0.0), shares(0)]);
    script
}

/// R12: an exchange of a node with itself finishes and changes nothing.
pub fn an_exchange_with_oneself_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_value().prop_map(|initial| vec![value(0, initial), exchange(0, 0), average(0)]);
    property.cases(4).forall(scripts, matches_model)
}
