//! Observes faults from within an invariant, because a runner may remove its faults after a run.

use std::sync::{Arc, Mutex};

use ex10::{
    ChaosStep, ClockSimulator, FailpointRegistry, FaultSpec, FaultTarget, FaultType, Invariant, InvariantViolation,
    NetworkSimulator,
};
use ex10_protocol::{AffectedPair, PAIRS, Pair, Plan, Symptom, WATCH};
use runner::aio::{Flavor, Runtime};
use runner::errors::ErrorVariant;

use super::{Driver, HOUR, faults, network, scenarios};

/// An invariant that always holds, and records the pairs that have a symptom.
struct Watcher {
    symptom: Symptom,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    registry: Arc<FailpointRegistry>,
    observations: Arc<Mutex<Vec<Vec<AffectedPair>>>>,
}

/// Returns every link among the nodes of `pair` and node 0.
fn links_of(pair: Pair) -> Vec<(String, String)> {
    let [first, second] = faults::nodes_of(pair);
    let nodes = [first, second, network::name(0)];

    let mut links = Vec::new();
    for from in &nodes {
        for to in nodes.iter().filter(|to| *to != from) {
            links.push((from.clone(), to.clone()));
        }
    }
    links
}

impl Watcher {
    async fn has_symptom(&self, pair: Pair) -> bool {
        let mut is_affected = false;
        match self.symptom {
            Symptom::LostMessages => {
                for (from, to) in links_of(pair) {
                    is_affected |= self.network.send(&from, &to, 0_u16).await.is_err();
                }
            }
            Symptom::LongLatency => {
                for (from, to) in links_of(pair) {
                    is_affected |= self.is_slow(from, to).await;
                }
            }
            Symptom::SkewedClock => is_affected = self.is_skewed(pair).await,
            Symptom::FailpointError => {
                is_affected = self.registry.maybe_fail(&faults::name(pair.into())).await.is_err();
            }
        }
        is_affected
    }

    async fn is_slow(&self, from: String, to: String) -> bool {
        self.network.get_latency(&from, &to).await > HOUR / 2
    }

    async fn is_skewed(&self, pair: Pair) -> bool {
        let node_time = self.clock.now_for_node(&faults::nodes_of(pair)[0]).await;
        node_time.abs_diff(self.clock.now().await) > HOUR / 2
    }

    fn affected_pairs(&self, runtime: &Runtime) -> Vec<AffectedPair> {
        (0..PAIRS)
            .filter(|pair| runtime.block_on(self.has_symptom(*pair)))
            .map(AffectedPair)
            .collect()
    }
}

impl Invariant for Watcher {
    fn check(&self) -> Result<(), InvariantViolation> {
        // The caller may be a task, in which no other runtime can start.
        let observe = || self.affected_pairs(&Runtime::new(Flavor::Paused));
        let pairs = std::thread::scope(|scope| scope.spawn(observe).join());

        let pairs = pairs.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        self.observations.lock().expect("no holder panics").push(pairs);
        Ok(())
    }

    fn name(&self) -> &str {
        WATCH
    }
}

/// Returns steps without a lasting effect that name every node.
fn name_every_node() -> Vec<ChaosStep> {
    let fault = FaultSpec {
        id: "nodes".to_owned(),
        fault_type: FaultType::NetworkDrop(0.0),
        target: FaultTarget::Nodes((0..=2 * PAIRS).map(network::name).collect()),
        duration: None,
        probability: 1.0,
    };
    vec![
        ChaosStep::InjectFault(fault),
        ChaosStep::RemoveFault("nodes".to_owned()),
    ]
}

/// Runs `plan`, and returns the pairs that have `symptom` at each check of [`WATCH`].
pub(super) fn run_watched(
    driver: &Driver,
    symptom: Symptom,
    plan: Vec<Plan>,
) -> Result<Vec<Vec<AffectedPair>>, ErrorVariant> {
    let observations = Arc::default();
    let watcher = Watcher {
        symptom,
        network: Arc::clone(driver.network()),
        clock: Arc::clone(driver.clock()),
        registry: Arc::clone(driver.registry()),
        observations: Arc::clone(&observations),
    };

    // The API has no list of nodes. A design may learn the nodes from traffic or from the scenario.
    watcher.affected_pairs(&driver.runtime);
    let mut steps = name_every_node();
    steps.extend(faults::steps(plan));

    driver
        .runtime
        .block_on(driver.runner().register_invariant(WATCH, watcher));
    scenarios::run_steps(driver, steps)?;
    Ok(observations.lock().expect("no holder panics").clone())
}
