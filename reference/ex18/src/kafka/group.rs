//! Consumer groups: membership, partition assignment and read offsets.

use std::collections::HashMap;

/// A unique consumer ID.
pub(super) type MemberId = u64;

/// Identifies a group. A consumer without a group ID gets a private group.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum GroupKey {
    Named(String),
    Alone(MemberId),
}

/// The starting point of a group with no stored offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Start {
    Earliest,
    Latest,
}

/// A consumer group. Its offsets are kept when members leave.
#[derive(Debug, Default)]
pub(super) struct Group {
    /// The members, in joining order.
    members: Vec<Member>,
    /// For each topic the next offset to read in each of its partitions.
    positions: HashMap<String, Vec<u64>>,
}

#[derive(Debug)]
struct Member {
    id: MemberId,
    topics: Vec<String>,
}

impl Group {
    /// Initializes the group's offsets for `topic` if it has none. `ends` yields the end offset of
    /// each partition.
    pub(super) fn begin(&mut self, topic: &str, ends: impl Iterator<Item = u64>, start: Start) {
        if !self.positions.contains_key(topic) {
            let first = ends.map(|end| if start == Start::Latest { end } else { 0 });
            self.positions.insert(topic.to_owned(), first.collect());
        }
    }

    pub(super) fn join(&mut self, id: MemberId, topics: Vec<String>) {
        match self.members.iter_mut().find(|member| member.id == id) {
            Some(member) => member.topics = topics,
            None => self.members.push(Member { id, topics }),
        }
    }

    pub(super) fn leave(&mut self, id: MemberId) {
        self.members.retain(|member| member.id != id);
    }

    /// Returns the `(topic, partition)` pairs assigned to a member.
    ///
    /// Of a topic's `n` subscribers, the `r`-th gets partitions `r`, `r + n`, `r + 2n` and so on.
    /// This is recomputed on each call, so membership changes rebalance automatically.
    pub(super) fn owned_by(&self, id: MemberId, partitions: impl Fn(&str) -> Option<usize>) -> Vec<(String, usize)> {
        let mut owned = Vec::new();
        let Some(member) = self.members.iter().find(|member| member.id == id) else {
            return owned;
        };
        for topic in &member.topics {
            let subscribers = || self.members.iter().filter(|other| other.topics.contains(topic));
            let rank = subscribers().position(|other| other.id == id).unwrap_or_default();
            let count = partitions(topic).unwrap_or_default();
            let own = (rank..count).step_by(subscribers().count().max(1));
            owned.extend(own.map(|partition| (topic.clone(), partition)));
        }
        owned
    }

    /// Returns the next offset to read, initializing it to 0 if there is none.
    pub(super) fn position(&mut self, topic: &str, partition: usize) -> &mut u64 {
        let positions = self.positions.entry(topic.to_owned()).or_default();
        if positions.len() <= partition {
            positions.resize(partition + 1, 0);
        }
        &mut positions[partition]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owners(members: u64, partitions: usize) -> Vec<Vec<usize>> {
        let mut group = Group::default();
        (0..members).for_each(|id| group.join(id, vec!["t".to_owned()]));
        let owned = |id| group.owned_by(id, |_| Some(partitions));
        (0..members)
            .map(|id| owned(id).into_iter().map(|(_, partition)| partition).collect())
            .collect()
    }

    #[test]
    fn each_partition_has_one_reader() {
        assert_eq!(owners(1, 3), [[0, 1, 2]]);
        assert_eq!(owners(2, 3), [vec![0, 2], vec![1]]);
        assert_eq!(owners(3, 2), [vec![0], vec![1], vec![]]);
    }

    #[test]
    fn a_position_is_given_once() {
        let mut group = Group::default();
        group.begin("t", [4, 2].into_iter(), Start::Latest);
        group.begin("t", [9, 9].into_iter(), Start::Latest);
        assert_eq!([*group.position("t", 0), *group.position("t", 1)], [4, 2]);
        assert_eq!(*group.position("new", 3), 0);
    }
}
