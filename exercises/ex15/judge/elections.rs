//! Reads the elections of a simulated cluster from a script, with the nodes that ran in each.

use std::collections::BTreeSet;

use ex15_protocol::{Crash, MAX_DELIVERIES, Node, Outcome, Response, Script, Step};
use judge::{Case, Violation, ensure};

/// A step that delivers messages: the start of an election, or a round of timeouts.
pub struct Election {
    /// The index of the step.
    pub at: usize,
    /// The nodes that run after the step.
    pub live: BTreeSet<u64>,
    /// The running nodes that started the election.
    pub starters: Vec<u64>,
    /// Whether all crashes were announced, or the timeouts have elapsed.
    pub is_final: bool,
    /// The result.
    pub outcome: Outcome,
}

impl Election {
    /// Requires that the nodes have stopped sending messages.
    pub fn require_quiet(&self) -> Result<(), Violation> {
        let actual = format!("messages are still in flight after {MAX_DELIVERIES} deliveries");
        ensure!(
            self.outcome.is_quiet,
            Violation::new(self.at, "the nodes stop sending", actual)
        );
        Ok(())
    }

    /// Requires that no two nodes have become leader.
    pub fn require_at_most_one_winner(&self) -> Result<(), Violation> {
        let winners = BTreeSet::from_iter(self.outcome.winners.iter().copied().map(Node));
        let actual = format!("nodes {winners:?} became leader");
        ensure!(
            winners.len() <= 1,
            Violation::new(self.at, "at most one leader", actual)
        );
        Ok(())
    }

    /// Requires that `leader()` is `expected_leader` on every running node.
    pub fn require_leader_everywhere(&self, expected_leader: Option<u64>) -> Result<(), Violation> {
        let all_agree = self
            .outcome
            .leaders
            .iter()
            .all(|(_, leader)| *leader == expected_leader);
        let expected = format!("leader() is {:?} on every running node", expected_leader.map(Node));
        ensure!(
            all_agree,
            Violation::new(self.at, expected, format!("{:?}", self.outcome))
        );
        Ok(())
    }
}

/// The cluster of a script, as far as the steps determine it.
#[derive(Default)]
struct Cluster {
    live: BTreeSet<u64>,
    has_unnoticed_crash: bool,
    /// The nodes that started the last election. Empty after a later crash or restart.
    starters: Vec<u64>,
    timeout_rounds: u32,
}

impl Cluster {
    /// Updates the running nodes and the current election with the effect of `step`.
    fn apply(&mut self, step: &Step) {
        match step {
            Step::cluster { ids, .. } => {
                *self = Self::default();
                self.live.extend(ids);
            }
            Step::crash { id, kind } => {
                self.stop(*id, *kind);
                self.forget_election();
            }
            Step::revive { id } => {
                self.live.insert(*id);
                self.has_unnoticed_crash = false;
                self.forget_election();
            }
            Step::elect { starters, .. } => self.start_election(starters),
            Step::time_out_all { .. } => self.timeout_rounds += 1,
            _ => {}
        }
    }

    /// Stops a node. An announcement also reveals all earlier crashes.
    fn stop(&mut self, id: u64, kind: Crash) {
        let was_running = self.live.remove(&id);
        if kind == Crash::Announced {
            self.has_unnoticed_crash = false;
        } else if was_running {
            self.has_unnoticed_crash = true;
        }
    }

    /// Begins a new election, which the running nodes among `starters` start.
    fn start_election(&mut self, starters: &[u64]) {
        self.forget_election();
        self.starters = starters.iter().copied().filter(|id| self.live.contains(id)).collect();
    }

    fn forget_election(&mut self) {
        self.starters.clear();
        self.timeout_rounds = 0;
    }
}

/// Ends `script` before the first step that leaves a node without peers, a case that the statement
/// leaves open.
pub fn until_a_node_is_alone(mut script: Vec<Step>) -> Vec<Step> {
    let mut cluster = Cluster::default();
    let end = script.iter().position(|step| {
        cluster.apply(step);
        cluster.live.len() < 2
    });
    script.truncate(end.unwrap_or(script.len()));
    script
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
    let mut elections: Vec<Election> = Vec::new();
    for (at, step, response) in case.steps() {
        // If shrinking has removed the timeouts, the next election may need several rounds of them.
        let awaits_timeouts = elections.last().is_some_and(|election| !election.is_final);
        if awaits_timeouts && !matches!(step, Step::time_out_all { .. }) {
            break;
        }
        cluster.apply(step);

        // A public test makes a node without peers send messages, so it need not win.
        if cluster.live.len() < 2 {
            break;
        }

        if let Response::elect(outcome) | Response::time_out_all(outcome) = response {
            elections.push(Election {
                at,
                live: cluster.live.clone(),
                starters: cluster.starters.clone(),
                is_final: !cluster.has_unnoticed_crash || cluster.timeout_rounds > 0,
                outcome: outcome.clone(),
            });
        }
    }
    elections
}
