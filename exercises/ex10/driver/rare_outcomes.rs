//! Looks for the outcomes of probabilities that are close to 0 or 1. Each search ends at its first
//! success, so only a wrong submission makes all [`MOST_DRAWS`] draws.

use std::cell::OnceCell;
use std::sync::Arc;
use std::time::Duration;

use ex10::{
    ChaosStep, DropRule, Failpoint, FailpointAction, FailpointCondition, FaultSpec, FaultTarget, FaultType,
    LatencyConfig, LatencyRule, NetworkConfig, NetworkSimulator,
};
use ex10_protocol::{Chance, EventKind, MOST_DRAWS};

use super::{DEFAULT_SEED, Driver, HOUR, faults, network, runner_config, scenarios};

/// Returns whether `draw` gives both outcomes.
fn has_both_outcomes(draw: &dyn Fn() -> bool) -> bool {
    let first = draw();
    (1..MOST_DRAWS).any(|_| draw() != first)
}

/// Returns whether a failpoint that fires at `rate` both fires and passes.
pub(super) fn of_condition(driver: &Driver, rate: f64) -> bool {
    const NAME: &str = "rare";

    let failpoint = Failpoint {
        name: NAME.to_owned(),
        action: FailpointAction::Return("e".to_owned()),
        condition: Some(FailpointCondition::WithProbability(rate)),
        count: None,
    };
    driver.runtime.block_on(driver.registry().register(failpoint));
    has_both_outcomes(&|| driver.runtime.block_on(driver.registry().maybe_fail(NAME)).is_ok())
}

/// Returns whether a new network, whose only fault is `chance` at `rate`, gives both outcomes.
pub(super) fn of_network(driver: &Driver, chance: Chance, rate: f64) -> bool {
    let rate_of = |wanted| if chance == wanted { rate } else { 0.0 };
    let config = NetworkConfig {
        base_latency: Duration::ZERO,
        jitter: Duration::ZERO,
        base_drop_rate: rate_of(Chance::BaseDropRate),
        bandwidth: None,
    };
    let network = NetworkSimulator::new(config, Some(DEFAULT_SEED));
    let [from, to] = [0, 1].map(network::name);

    if chance == Chance::LatencyProbability {
        let rule = LatencyRule {
            from: None,
            to: None,
            latency: LatencyConfig::Fixed(HOUR),
            probability: rate,
        };
        driver.runtime.block_on(network.add_latency(rule));
        return has_both_outcomes(&|| driver.runtime.block_on(network.get_latency(&from, &to)) > HOUR / 2);
    }

    if chance != Chance::BaseDropRate {
        let rule = DropRule {
            from: None,
            to: None,
            drop_rate: rate_of(Chance::DropRate),
            corrupt_rate: rate_of(Chance::CorruptRate),
        };
        driver.runtime.block_on(network.add_drop_rule(rule));
    }
    has_both_outcomes(&|| driver.runtime.block_on(network.send(&from, &to, 0_u16)).is_ok())
}

/// Returns whether some runner injects a fault that has the probability `rate`.
pub(super) fn of_injection(driver: &mut Driver, rate: f64) -> bool {
    const ATTEMPTS_PER_RUN: u32 = 500;

    let attempt = |id| {
        ChaosStep::InjectFault(FaultSpec {
            id: faults::name(id),
            fault_type: FaultType::NetworkDrop(1.0),
            target: FaultTarget::Node(network::name(1)),
            duration: None,
            probability: rate,
        })
    };

    // Each run of one runner may start from the same seed.
    for run in 1..=MOST_DRAWS / ATTEMPTS_PER_RUN {
        driver.network = OnceCell::from(Arc::new(network::create(run.into(), 0, 0, 0)));
        driver.runner = OnceCell::from(driver.create_runner(runner_config(run.into())));

        let Ok(report) = scenarios::run_steps(driver, (0..ATTEMPTS_PER_RUN).map(attempt).collect()) else {
            return false;
        };
        if report.events.iter().any(|event| event.kind == EventKind::FaultInjected) {
            return true;
        }
    }
    false
}
