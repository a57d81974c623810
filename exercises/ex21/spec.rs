//! The public checks: examples of the requirements.

use chrono::{Duration, Utc};
use ex21::{
    ConflictResolver, ConflictableValue, LeaderlessCluster, MultiLeaderCluster, QuorumNode, ReplicaNode,
    ReplicationError, ReplicationMode, SingleLeaderCluster, VersionedValue,
};
use std::sync::Arc;

fn replica(id: &str) -> ReplicaNode {
    ReplicaNode {
        id: id.into(),
        data: Arc::default(),
        is_leader: false,
        replication_lag: 0,
    }
}

fn quorum_node(id: &str) -> QuorumNode {
    QuorumNode {
        id: id.into(),
        data: Arc::default(),
        available: true,
        hints: Arc::default(),
    }
}

/// Returns a cluster of `a`, `b` and `c`, of which any two are a quorum.
async fn three_nodes() -> LeaderlessCluster {
    let cluster = LeaderlessCluster::new(3, 2, 2);
    for id in ["a", "b", "c"] {
        cluster.add_node(quorum_node(id)).await;
    }
    cluster
}

/// R1: `add_node` and `set_available` are declared as in the statement.
#[test]
fn test_completion_is_declared() {
    let _never_called = async |single: &SingleLeaderCluster, leaderless: &LeaderlessCluster| {
        let replica = ReplicaNode {
            id: "a".into(),
            data: Arc::default(),
            is_leader: false,
            replication_lag: 0,
        };
        single.add_node(replica).await;

        let node = QuorumNode {
            id: "a".into(),
            data: Arc::default(),
            available: true,
            hints: Arc::default(),
        };
        leaderless.add_node(node).await;
        leaderless.set_available("a", false).await;
    };
}

/// R2: a synchronous cluster can be created.
#[tokio::test]
async fn test_single_leader_sync() {
    let _cluster = SingleLeaderCluster::new(ReplicationMode::Synchronous);
}

/// R7: the later of two writes wins.
#[test]
fn test_conflict_resolution_lww() {
    let cluster = MultiLeaderCluster::new(ConflictResolver::LastWriteWins);
    let old = ConflictableValue {
        value: "old".into(),
        version: 1,
        timestamp: Utc::now() - Duration::seconds(10),
        origin: "node1".into(),
    };
    let new = ConflictableValue {
        value: "new".into(),
        version: 1,
        timestamp: Utc::now(),
        origin: "node2".into(),
    };
    assert_eq!(cluster.resolve_conflict(&old, &new).value, "new");
}

/// R9: a cluster keeps its quorums.
#[test]
fn test_quorum_config() {
    let cluster = LeaderlessCluster::new(5, 3, 3);
    assert_eq!(cluster.read_quorum, 3);
    assert_eq!(cluster.write_quorum, 3);
}

/// R1: a cluster without nodes has no leader.
#[tokio::test(start_paused = true)]
async fn test_empty_cluster_has_no_leader() {
    let cluster = SingleLeaderCluster::new(ReplicationMode::Synchronous);
    assert_eq!(cluster.elect_leader().await, None);
    assert_eq!(cluster.read_from_leader("k").await, None);

    let result = cluster.write("k".into(), "v".into()).await;
    assert!(matches!(result, Err(ReplicationError::NoLeader)), "{result:?}");
}

/// R1: one of the nodes is elected, and then serves writes and reads.
#[tokio::test(start_paused = true)]
async fn test_elected_leader_serves_requests() {
    let cluster = SingleLeaderCluster::new(ReplicationMode::Synchronous);
    cluster.add_node(replica("a")).await;
    cluster.add_node(replica("b")).await;
    assert!(matches!(cluster.elect_leader().await.as_deref(), Some("a" | "b")));

    cluster.write("k".into(), "v".into()).await.unwrap();
    assert_eq!(cluster.read_from_leader("k").await.as_deref(), Some("v"));
    assert_eq!(cluster.read_from_leader("other").await, None);
}

/// R10: with `R = 2`, `read` finds a write while two nodes are available, but not with one node.
#[tokio::test(start_paused = true)]
async fn test_quorum_read_and_write() {
    let cluster = three_nodes().await;
    cluster.write("k".into(), "v".into()).await.unwrap();

    cluster.set_available("c", false).await;
    assert_eq!(cluster.read("k").await.as_deref(), Some("v"));
    assert_eq!(cluster.read("other").await, None);

    cluster.set_available("b", false).await;
    assert_eq!(cluster.read("k").await, None);
}

/// R11: with fewer than `W` available nodes, a write is accepted and leaves a hint.
#[tokio::test(start_paused = true)]
async fn test_sloppy_write_leaves_a_hint() {
    let cluster = LeaderlessCluster::new(2, 1, 2);
    let holder = quorum_node("a");
    let hints = Arc::clone(&holder.hints);
    cluster.add_node(holder).await;
    cluster.add_node(quorum_node("b")).await;

    cluster.set_available("b", false).await;
    cluster.write("k".into(), "v".into()).await.unwrap();

    let hints = hints.read().await;
    let hint = hints.iter().find(|hint| hint.target_node == "b").expect("a hint for b");
    assert_eq!(hint.key, "k");
    assert_eq!(hint.value.value, "v");
}

/// R13: `anti_entropy` copies a key to a node that lacks the key.
#[tokio::test(start_paused = true)]
async fn test_anti_entropy_copies_a_missing_key() {
    let written = VersionedValue {
        value: "v".into(),
        version: 1,
        timestamp: Utc::now(),
    };
    let informed = quorum_node("a");
    informed.data.write().await.insert("k".into(), written);
    let empty = quorum_node("b");
    let data = Arc::clone(&empty.data);

    let cluster = LeaderlessCluster::new(2, 2, 1);
    cluster.add_node(informed).await;
    cluster.add_node(empty).await;
    for _ in 0..4 {
        cluster.anti_entropy().await;
        tokio::time::sleep(std::time::Duration::from_secs(60)).await;
    }

    let data = data.read().await;
    assert_eq!(data.get("k").map(|held| held.value.as_str()), Some("v"));
}

/// R3: `ReplicationError` has the variants of the statement.
#[test]
fn test_errors_are_declared() {
    let _ = [ReplicationError::QuorumNotReached, ReplicationError::ConflictDetected];
}
