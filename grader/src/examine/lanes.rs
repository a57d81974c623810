//! Checks in lanes: several of one exercise run at once.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::thread;

use crate::model::exercise::Network;
use crate::model::ids::{CheckId, CheckKind};
use crate::model::run_results::CheckRecord;
use crate::run::JudgeError;
use crate::run::checks::Checking;

/// How many checks are judged between two looks, where one that is lost ends the examination.
pub(super) const FEW: usize = 6;

/// What may be at work at once on one exercise, by the ends of its directories' names.
pub(super) const LANES: [&str; 3] = ["", "-beside", "-waiting"];

/// How many of them do. Some checks wait, for a lease to end or for tasks to meet; others run meanwhile. Where sockets are, time is real, and
/// checks wait for so long that it pays on one core.
pub(super) fn lanes(network: Network, parallel: bool) -> usize {
    match (network, parallel) {
        (Network::Loopback, _) => 3,
        (Network::None, true) => 2,
        (Network::None, false) => 1,
    }
}

/// Judges checks in as many lanes as there are, and gives the records in the order of the checks.
///
/// Lanes take checks in runs that grow shorter towards the end, and begin with the last: an exercise ends with what needs threads, many nodes or real
/// time, and a slow check that comes late leaves the other lanes with nothing to do. What a check asks depends on its name and the seed alone: it does
/// not matter which lane it runs in, nor after which others.
pub(super) fn in_lanes(lanes: &[Checking<'_>], checks: &[&CheckId]) -> Result<Vec<CheckRecord>, JudgeError> {
    let left = Mutex::new(checks.len());
    let next = || {
        let mut left = left.lock().unwrap_or_else(PoisonError::into_inner);
        // One lane takes all of them: a judge that runs on need not start its runner again.
        let share = if lanes.len() == 1 {
            *left
        } else {
            left.div_ceil(3 * lanes.len())
        };
        let run = *left - share..*left;
        *left = run.start;
        (!run.is_empty()).then_some(run)
    };
    let work = |lane: &Checking<'_>| {
        let mut judged = Vec::new();
        while let Some(run) = next() {
            let (public, hidden): (Vec<usize>, Vec<usize>) = run.partition(|at| checks[*at].kind() == CheckKind::Spec);
            for at in public {
                judged.push((at, lane.spec(checks[at].name())?));
            }
            let names: Vec<&str> = hidden.iter().map(|at| checks[*at].name()).collect();
            judged.extend(hidden.into_iter().zip(lane.hidden(&names)?));
        }
        Ok(judged)
    };
    let judged = thread::scope(|scope| {
        let judges: Vec<_> = lanes.iter().map(|lane| scope.spawn(|| work(lane))).collect();
        let ended = judges
            .into_iter()
            .map(|judge| judge.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        ended.collect::<Result<Vec<_>, JudgeError>>()
    })?;
    let judged: BTreeMap<usize, CheckRecord> = judged.into_iter().flatten().collect();
    Ok(judged.into_values().collect())
}
