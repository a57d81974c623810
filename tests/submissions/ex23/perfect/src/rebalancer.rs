//! Loads and moves.

use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher, RandomState};

/// Counts accesses.
pub struct HotSpotDetector {
    counts: BTreeMap<u32, u64>,
    ratio: f64,
}

impl HotSpotDetector {
    /// Knows none.
    pub fn new(threshold_ratio: f64) -> Self {
        Self {
            counts: BTreeMap::new(),
            ratio: threshold_ratio,
        }
    }

    /// One more.
    pub fn record_access(&mut self, partition: u32) {
        *self.counts.entry(partition).or_default() += 1;
    }

    /// Those above the mean times the ratio.
    pub fn detect_hot_spots(&self) -> Vec<u32> {
        let total: u64 = self.counts.values().sum();
        let mut hot = Vec::new();
        for (partition, count) in self.counts.iter().rev() {
            if (count * self.counts.len() as u64) as f64 > self.ratio * total as f64 {
                hot.push(*partition);
            }
        }
        hot
    }
}

/// Aims.
#[derive(Debug, Clone)]
pub enum RebalanceStrategy {
    /// Even.
    MinimumMovement,
    /// By strength.
    ProportionalCapacity,
    /// By chance.
    Random,
}

/// Plans.
pub struct PartitionRebalancer {
    strategy: RebalanceStrategy,
    capacities: HashMap<String, u32>,
}

/// What each node has, by its place in the list; strangers are not in it.
type Held = Vec<Vec<u32>>;

impl PartitionRebalancer {
    /// Equal nodes.
    pub fn new(strategy: RebalanceStrategy) -> Self {
        Self {
            strategy,
            capacities: HashMap::new(),
        }
    }

    /// Nodes of these strengths.
    pub fn with_capacities(capacities: HashMap<String, u32>) -> Self {
        Self {
            strategy: RebalanceStrategy::ProportionalCapacity,
            capacities,
        }
    }

    /// Moves.
    pub fn plan_rebalance(&self, current: &HashMap<u32, String>, nodes: &[String]) -> Vec<(u32, String, String)> {
        if nodes.is_empty() {
            return vec![];
        }
        let mut held: Held = vec![vec![]; nodes.len()];
        let mut homeless = vec![];
        for (partition, from) in current {
            match nodes.iter().position(|node| node == from) {
                Some(at) => held[at].push(*partition),
                None => homeless.push(*partition),
            }
        }
        match self.strategy {
            RebalanceStrategy::MinimumMovement => level(&mut held, homeless),
            RebalanceStrategy::ProportionalCapacity => self.share(&mut held, homeless, nodes),
            RebalanceStrategy::Random => {
                held = vec![vec![]; nodes.len()];
                let dice = RandomState::new();
                for partition in current.keys() {
                    held[dice.hash_one(partition) as usize % nodes.len()].push(*partition);
                }
            }
        }
        let mut moves = vec![];
        for (to, partitions) in nodes.iter().zip(held) {
            for partition in partitions {
                let from = &current[&partition];
                if from != to {
                    moves.push((partition, from.clone(), to.clone()));
                }
            }
        }
        moves
    }

    /// Rounds down, then gives the first nodes one more each.
    fn share(&self, held: &mut Held, mut homeless: Vec<u32>, nodes: &[String]) {
        let partitions = held.iter().map(Vec::len).sum::<usize>() + homeless.len();
        let capacity = |node: &String| self.capacities.get(node).map_or(1, |capacity| *capacity as usize);
        let total: usize = nodes.iter().map(capacity).sum();
        let mut due: Vec<usize> = nodes.iter().map(|node| partitions * capacity(node) / total).collect();
        let rounded = nodes
            .iter()
            .zip(&due)
            .map(|(node, due)| due * total != partitions * capacity(node));
        let rounded: Vec<bool> = rounded.collect();
        let mut left = partitions - due.iter().sum::<usize>();
        for (due, rounded) in due.iter_mut().zip(rounded) {
            if rounded && left > 0 {
                *due += 1;
                left -= 1;
            }
        }
        for (own, due) in held.iter_mut().zip(&due) {
            homeless.extend(own.drain((*due).min(own.len())..));
        }
        for (own, due) in held.iter_mut().zip(&due) {
            let missing = due - own.len();
            own.extend(homeless.drain(..missing));
        }
    }
}

/// Moves one partition at a time from the fullest to the emptiest node.
fn level(held: &mut Held, homeless: Vec<u32>) {
    let emptiest = |held: &Held| (0..held.len()).min_by_key(|at| held[*at].len()).unwrap_or_default();
    for partition in homeless {
        let at = emptiest(held);
        held[at].push(partition);
    }
    loop {
        let (low, high) = (
            emptiest(held),
            (0..held.len()).max_by_key(|at| held[*at].len()).unwrap_or_default(),
        );
        if held[high].len() <= held[low].len() + 1 {
            return;
        }
        if let Some(partition) = held[high].pop() {
            held[low].push(partition);
        }
    }
}
