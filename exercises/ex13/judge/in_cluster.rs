//! Runs scripts on a cluster.

use ex13_protocol::{Script, Step, steps::*};
use judge::{Case, Epilogue, Progress, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::generators::{get_a, set_a};
use crate::judge::model::keeps_data;

/// After each history the cluster runs on without requests, and then every read is repeated. This
/// shows the harm of a timer or a background task that a request or a shutdown has left behind.
pub const CLUSTER_RUNS_ON: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![idle(3000)],
    is_query: |step| {
        matches!(
            step,
            Step::get { .. } | Step::get_at_follower { .. } | Step::get_isolated { .. } | Step::get_stopped { .. }
        )
    },
};

/// Like `forall` and `every`, but a script that starts no cluster gets a cluster of three nodes.
/// Shrinking keeps that first step, so that every counterexample shows its set-up.
pub trait InCluster {
    fn forall_in_cluster(
        &mut self,
        scripts: impl Strategy<Value = Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict;

    fn every_in_cluster(
        &mut self,
        scripts: Vec<Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict;
}

impl InCluster for PropertyRunner<'_, Script> {
    fn forall_in_cluster(
        &mut self,
        scripts: impl Strategy<Value = Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict {
        let scripts = scripts.prop_map(with_cluster);
        self.forall(scripts, |case| check_if_started(case, &property))
    }

    fn every_in_cluster(
        &mut self,
        scripts: Vec<Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict {
        let scripts: Vec<_> = scripts.into_iter().map(with_cluster).collect();
        self.every(scripts, |case| check_if_started(case, &property))
    }
}

fn starts_cluster(step: &Step) -> bool {
    matches!(step, Step::start_cluster { .. })
}

/// Makes `script` begin with the start of a three-node cluster, unless it starts its own cluster.
fn with_cluster(mut script: Vec<Step>) -> Vec<Step> {
    if !script.iter().any(starts_cluster) {
        script.insert(0, start_cluster(3));
    }
    script
}

/// Checks `property`, but passes a script from which shrinking has removed `start_cluster`. The
/// shrinker then keeps that step.
fn check_if_started(
    case: &Case<'_, Script>,
    property: &dyn Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let is_started = case.steps().any(|(_, step, _)| starts_cluster(step));
    if is_started { property(case) } else { Ok(()) }
}

/// Returns the requirement that a cluster without faults serves a write and a read.
pub fn serves_requests() -> Progress<'static, Script> {
    Progress::checked_by(&with_cluster(vec![set_a(1), get_a()]), keeps_data)
}
