//! The public checks: examples of the requirements.

use ex23::{
    DynamicPartitionScheme, FixedPartitionScheme, GlobalSecondaryIndex, HorizontalPartition, HotSpotDetector,
    LocalSecondaryIndex, PartitionKey, PartitionRebalancer, PartitionRouter, PartitionStrategy, Partitioner,
    RebalanceStrategy, ScatterGather, SecondaryIndexType, VerticalPartition,
};
use std::collections::HashMap;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

struct TestKey(i64);

impl PartitionKey for TestKey {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

/// R1: both partition types have the stated public fields.
#[test]
fn test_partition_types() {
    let rows = HorizontalPartition {
        partition_id: 1,
        data: vec!["alice", "bob"],
    };
    assert_eq!(rows.clone().data.len(), 2);
    let names = vec!["alice".to_owned(), "bob".to_owned()];
    let columns = VerticalPartition {
        partition_id: 2,
        columns: vec!["name".to_owned()],
        data: HashMap::from([("name".to_owned(), names)]),
    };
    assert_eq!(columns.data[&columns.columns[0]][1], "bob");
}

/// R2: a key goes to the partition of its range.
#[test]
fn test_range_partitioning() {
    let boundaries = vec![100, 200, 300];
    let partitioner = Partitioner::new(PartitionStrategy::Range { boundaries }, 4);
    let keys = [50, 150, 250];
    let found = keys.map(|key| partitioner.partition_for_key(&TestKey(key)));
    assert_eq!(found, [0, 1, 2]);
}

/// R3: a key always has the same partition.
#[test]
fn test_hash_partitioning() {
    let partitioner = Partitioner::new(PartitionStrategy::Hash { num_partitions: 4 }, 4);
    let found = partitioner.partition_for_key(&TestKey(100));
    assert_eq!(found, partitioner.partition_for_key(&TestKey(100)));
    assert!(found < 4);
}

/// R4: a key always has the same partition on a ring.
#[test]
fn test_consistent_hashing() {
    let partitioner = Partitioner::new(PartitionStrategy::ConsistentHash { virtual_nodes: 50 }, 4);
    let found = partitioner.partition_for_key(&TestKey(100));
    assert_eq!(found, partitioner.partition_for_key(&TestKey(100)));
    assert!(found < 4);
}

/// R5: a partition that is used far more than the others is hot.
#[test]
fn test_hot_spot_detection() {
    let mut detector = HotSpotDetector::new(2.0);
    for (partition, times) in [(0, 100), (1, 10), (2, 10)] {
        for _ in 0..times {
            detector.record_access(partition);
        }
    }
    assert!(detector.detect_hot_spots().contains(&0));
}

/// R6: `get_node` returns the last assigned node, and `None` for an unassigned or nonexistent
/// partition.
#[test]
fn test_fixed_partitions() {
    let mut scheme = FixedPartitionScheme::new(2);
    scheme.assign_partition(1, "lille".to_owned());
    scheme.assign_partition(1, "paris".to_owned());
    scheme.assign_partition(2, "lyon".to_owned());
    assert_eq!(scheme.get_node(1).map(String::as_str), Some("paris"));
    assert_eq!(scheme.get_node(0), None);
    assert_eq!(scheme.get_node(2), None);
}

/// R7: a partition that is too large splits.
#[test]
fn test_dynamic_partition_split() {
    let mut scheme = DynamicPartitionScheme::new(100, 10);
    scheme.partitions[0].size = 150;
    assert!(scheme.maybe_split(0).is_some());
    assert_eq!(scheme.partitions.len(), 2);
}

/// R7: two empty partitions merge.
#[test]
fn test_dynamic_partition_merge() {
    let mut scheme = DynamicPartitionScheme::new(100, 10);
    scheme.partitions[0].size = 150;
    assert!(scheme.maybe_split(0).is_some());

    scheme.partitions[0].size = 0;
    scheme.partitions[1].size = 0;
    assert!(scheme.maybe_merge(0));
    assert_eq!(scheme.partitions.len(), 1);
}

/// R8: a plan moves partitions to a new node.
#[test]
fn test_rebalancing() {
    let current: HashMap<u32, String> = (0..8).map(|partition| (partition, "old".to_owned())).collect();
    let nodes = ["old".to_owned(), "new".to_owned()];
    let moves = PartitionRebalancer::new(RebalanceStrategy::MinimumMovement).plan_rebalance(&current, &nodes);
    assert!(!moves.is_empty());
    for (partition, from, to) in moves {
        assert!(partition < 8);
        assert_eq!((from.as_str(), to.as_str()), ("old", "new"));
    }
}

/// R10: a key is on the node of its partition.
#[test]
fn test_partition_lookup() {
    let boundaries = vec![5];
    let mut router = PartitionRouter::new(Partitioner::new(PartitionStrategy::Range { boundaries }, 2));
    assert_eq!(router.lookup(&TestKey(7)), None);
    router.update_routing(1, "paris".to_owned());
    assert_eq!(router.lookup(&TestKey(7)).map(String::as_str), Some("paris"));
    assert_eq!(router.lookup(&TestKey(3)), None);
}

/// R11: `SecondaryIndexType` has both variants.
#[test]
fn test_index_types() {
    let kinds = [SecondaryIndexType::Local, SecondaryIndexType::Global];
    assert!(matches!(kinds.clone()[1], SecondaryIndexType::Global));
}

/// R11: a local index finds the entries of all partitions.
#[test]
fn test_local_secondary_index() {
    let mut index: LocalSecondaryIndex<String, u64> = LocalSecondaryIndex::new();
    index.index(0, "status".to_owned(), 1);
    index.index(0, "status".to_owned(), 2);
    index.index(1, "status".to_owned(), 3);
    assert_eq!(index.query(&"status".to_owned()).len(), 3);
}

/// R11: a global index finds the entries of all partitions.
#[test]
fn test_global_secondary_index() {
    let mut index: GlobalSecondaryIndex<String, u64> = GlobalSecondaryIndex::new();
    index.index(0, "active".to_owned(), 1);
    index.index(1, "active".to_owned(), 2);
    assert_eq!(index.query(&"active".to_owned()).map(Vec::len), Some(2));
}

/// Polls a future until it is ready.
fn block_on<T>(future: impl Future<Output = T>) -> T {
    let mut future = pin!(future);
    let mut context = Context::from_waker(Waker::noop());
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut context) {
            return output;
        }
    }
}

/// R12: `gather` returns the response of each partition given to `scatter`.
#[test]
fn test_scatter_gather() {
    let mut gathering = ScatterGather::new();
    block_on(gathering.scatter(&[3, 1], |partition| async move { partition * 10 }));
    block_on(gathering.scatter(&[2], |partition| async move { partition * 10 }));
    let mut answers: Vec<u32> = gathering.gather();
    answers.sort_unstable();
    assert_eq!(answers, [10, 20, 30]);
}
