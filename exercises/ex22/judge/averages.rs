//! The results of averaging (R9, R10). Comparisons allow for floating-point rounding.

use crate::judge::share_model::{Model, NODES, among_weighted_nodes, any_value, are_close, create_nodes, exchanges};
use ex22_protocol::{Node, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

/// The allowed rounding error, as a fraction of the largest value in a script.
const RELATIVE_TOLERANCE: f64 = 1e-11;

/// Compares each average and each reading of a node's shares with the model.
pub fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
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

/// R9: `exchange` gives both nodes their mean, which `cluster_average` then returns.
pub fn exchanges_converge_to_the_cluster_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    const SIZE: Node = 8;

    // Pairing the nodes along each dimension of a cube gives every node the exact mean.
    let scripts = vec(prop_oneof![3 => any_value(), 1 => Just(0.0)], usize::from(SIZE)).prop_map(|values| {
        let mut script = create_nodes(&values);
        for dimension_bit in [4, 2, 1] {
            for node in 0..SIZE {
                if node & dimension_bit == 0 {
                    script.extend([exchange(node, node | dimension_bit), average(node)]);
                }
            }
        }
        script.extend((0..SIZE).flat_map(|node| [shares(node), average(node)]));
        script
    });
    property.cases(12).forall(scripts, matches_model)
}

/// R9: `exchange` averages just `estimate` and `weight`; `cluster_average` is their ratio, or 0 at
/// weight 0.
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
    let fixed = [equal_estimates_are_skipped, equal_averages_are_skipped];

    property
        .cases(48)
        .forall(among_weighted_nodes(step), matches_model)
        .and_then(|| property.every(fixed, matches_model))
}

/// R10: `exchange` of a node with itself finishes and changes nothing.
pub fn an_exchange_with_oneself_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_value().prop_map(|initial| vec![value(0, initial), exchange(0, 0), shares(0)]);
    property.cases(4).forall(scripts, matches_model)
}
