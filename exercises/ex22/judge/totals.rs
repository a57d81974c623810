//! Exchanges that overlap finish and keep the totals.

use crate::judge::share_model::{Model, NODE_COUNT, NODES, among_new_nodes, are_close, distinct_nodes};
use ex22_protocol::{AverageCall, PausedExchange, Response, Script, Shares, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, with_suffix};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;
use std::ops::Range;

/// The locks at which a task may yield during an exchange. 0 stands for no lock.
const PAUSES: Range<u16> = 0..9;

/// Returns the steps that read the shares of all three nodes.
fn all_shares() -> Vec<Step> {
    NODES.map(shares).collect()
}

/// The sums of the shares of several nodes.
struct Totals {
    estimate: f64,
    weight: f64,
}

impl Totals {
    fn of(nodes: &[Shares]) -> Self {
        Self {
            estimate: nodes.iter().map(|shares| shares.estimate).sum(),
            weight: nodes.iter().map(|shares| shares.weight).sum(),
        }
    }
}

/// Checks the sums of the estimates and of the weights, if the script ends with [`all_shares`].
fn check_totals(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    let mut actual_shares = Vec::new();
    let mut last_read = 0;
    for (at, step, response) in case.steps() {
        model.apply(step);
        if let Response::shares(shares) = response {
            actual_shares.push(*shares);
            last_read = at;
        }
    }
    if actual_shares.len() != NODES.len() {
        return Ok(());
    }

    let expected_shares: Vec<Shares> = NODES.map(|node| model.shares(node)).collect();
    let expected = Totals::of(&expected_shares);
    let actual = Totals::of(&actual_shares);
    if are_close(expected.estimate, actual.estimate) && are_close(expected.weight, actual.weight) {
        return Ok(());
    }

    let expected = format!(
        "sum of estimate: {:.3}, sum of weight: {:.3}",
        expected.estimate, expected.weight
    );
    let actual = format!(
        "sum of estimate: {:.3}, sum of weight: {:.3}",
        actual.estimate, actual.weight
    );
    Err(Violation::new(last_read, expected, actual))
}

/// Returns a script that runs `steps` on three nodes with different shares, and reads the shares.
fn on_three_nodes(steps: &[Step]) -> Vec<Step> {
    let nodes = [value(0, 8.0), value(1, 16.0), value(2, 64.0)];
    [&nodes[..], steps, &all_shares()].concat()
}

fn race(first: AverageCall, second: AverageCall) -> Step {
    race_averages(first, second, Schedule::default())
}

/// Returns races of two exchanges in opposite directions, in a chain, and with the same peer.
fn racing_exchanges() -> Vec<Vec<Step>> {
    use AverageCall::Exchange;

    let rivals = [Exchange(1, 0), Exchange(1, 2), Exchange(2, 1)];
    rivals
        .map(|rival| on_three_nodes(&[race(Exchange(0, 1), rival)]))
        .into()
}

/// Returns a script in which each node exchanges with the next node in a cycle. The tasks run at
/// the same time, and all yield at the same lock.
fn cycle_of_exchanges(pause_at_lock: u16) -> Vec<Step> {
    let mut exchanges = Vec::new();
    for node in NODES {
        let peer = (node + 1) % NODE_COUNT;
        exchanges.push(PausedExchange {
            node,
            peer,
            pause_at_lock,
        });
    }
    on_three_nodes(&[together(exchanges)])
}

/// Generates a step with two to five concurrent exchanges, each of which yields at a random lock.
fn concurrent_exchanges() -> impl Strategy<Value = Step> {
    let exchange = (distinct_nodes(), PAUSES).prop_map(|((node, peer), pause_at_lock)| PausedExchange {
        node,
        peer,
        pause_at_lock,
    });
    vec(exchange, 2..=5).prop_map(together)
}

/// R10: calls of `exchange` that overlap finish, and keep the sums of `estimate` and of `weight`.
pub fn concurrent_exchanges_conserve_the_totals(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = among_new_nodes(concurrent_exchanges());

    let verdict = property
        .races(racing_exchanges(), check_totals)
        .and_then(|| property.every(PAUSES.map(cycle_of_exchanges), check_totals))
        .and_then(|| {
            property
                .cases(12)
                .forall(with_suffix(scripts, &all_shares()), check_totals)
        });
    require_movement(property, verdict)
}

/// Fails a vacuous pass by exchanges that do nothing.
fn require_movement(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [value(0, 8.0), value(1, 0.0), exchange(0, 1), shares(1)];
    let has_moved = |response: &Response| matches!(response, Response::shares(shares) if shares.estimate != 0.0);

    let progress = Progress::new(&script, "an exchange changes nothing", has_moved);
    property.require_progress(verdict, progress)
}
