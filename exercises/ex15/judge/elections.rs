//! Reads the elections of a simulated cluster from a script, with the nodes that ran in each.

use std::collections::BTreeSet;

use ex15_protocol::{Outcome, Response, Script, Step};
use judge::Case;

/// A step that delivers messages: the start of an election, or a round of timeouts.
pub struct Election {
    /// The index of the step.
    pub at: usize,
    /// The nodes that run after the step.
    pub live: BTreeSet<u64>,
    /// The running nodes that started the election.
    pub starters: Vec<u64>,
    /// The node that crashed in the middle of the election, if one did.
    pub victim: Option<u64>,
    /// The number of rounds of timeouts in a row, up to this step.
    pub timeout_rounds: u32,
    /// Whether all crashes were announced, or the timeouts have elapsed.
    pub is_final: bool,
    /// The result.
    pub outcome: Outcome,
}

/// The cluster of a script, as far as the steps determine it.
#[derive(Default)]
struct Cluster {
    live: BTreeSet<u64>,
    has_unnoticed_crash: bool,
    /// The nodes that started the last election. Empty after a later crash or restart.
    starters: Vec<u64>,
    victim: Option<u64>,
    timeout_rounds: u32,
}

impl Cluster {
    fn apply(&mut self, step: &Step) {
        match step {
            Step::cluster { ids, .. } => {
                *self = Self::default();
                self.live.extend(ids);
            }
            Step::crash { id, is_noticed } => {
                self.stop(*id, *is_noticed);
                self.start_election(&[], None);
            }
            Step::revive { id } => {
                self.live.insert(*id);
                self.has_unnoticed_crash = false;
                self.start_election(&[], None);
            }
            Step::elect { starters, .. } => self.start_election(starters, None),
            Step::elect_with_crash { starters, victim, .. } => {
                self.stop(*victim, false);
                self.start_election(starters, Some(*victim));
            }
            Step::expire { .. } => self.timeout_rounds += 1,
            _ => {}
        }
    }

    fn stop(&mut self, id: u64, is_noticed: bool) {
        let was_running = self.live.remove(&id);
        if is_noticed {
            self.has_unnoticed_crash = false;
        } else if was_running {
            self.has_unnoticed_crash = true;
        }
    }

    fn start_election(&mut self, starters: &[u64], victim: Option<u64>) {
        self.starters = starters.iter().copied().filter(|id| self.live.contains(id)).collect();
        self.victim = victim;
        self.timeout_rounds = 0;
    }
}

/// Returns the elections of a script. Returns none if shrinking has made the script invalid, by
/// removing the step that creates the cluster or by repeating an ID.
pub fn elections(case: &Case<'_, Script>) -> Vec<Election> {
    let Some((_, Step::cluster { ids, .. }, _)) = case.steps().next() else {
        return Vec::new();
    };
    if BTreeSet::from_iter(ids).len() < ids.len() {
        return Vec::new();
    }

    let mut cluster = Cluster::default();
    let mut elections = Vec::new();
    for (at, step, response) in case.steps() {
        cluster.apply(step);

        if let Response::elect(outcome) | Response::elect_with_crash(outcome) | Response::expire(outcome) = response {
            elections.push(Election {
                at,
                live: cluster.live.clone(),
                starters: cluster.starters.clone(),
                victim: cluster.victim,
                timeout_rounds: cluster.timeout_rounds,
                is_final: !cluster.has_unnoticed_crash || cluster.timeout_rounds > 0,
                outcome: outcome.clone(),
            });
        }
    }
    elections
}
