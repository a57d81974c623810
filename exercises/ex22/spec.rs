//! The public checks: examples of the requirements that you can read and run.

use ex22::{
    AggregateGossip, ChitchatCluster, ClusterState, GossipMessage, GossipMode, GossipProtocol, MemberInfo, MemberState,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::HashMap;
use std::time::{Duration, SystemTime};

/// Builds an update about a member.
fn news(id: &str, heartbeat: u64, state: MemberState) -> MemberInfo {
    MemberInfo {
        id: id.to_string(),
        address: format!("{id}:7000"),
        state,
        heartbeat,
        metadata: HashMap::new(),
        last_seen: SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() as u64,
    }
}

/// A node that has announced itself.
async fn announced(id: &str, mode: GossipMode) -> GossipProtocol {
    let node = GossipProtocol::new(id.to_string(), mode);
    node.announce(format!("{id}:7000")).await;
    node
}

/// R1: after `announce`, a node is its own first member.
#[tokio::test]
async fn test_gossip_announce() {
    let gossip = GossipProtocol::new("node1".to_string(), GossipMode::PushPull);
    gossip.announce("127.0.0.1:8000".to_string()).await;

    let members = gossip.members().await;
    assert_eq!(members.len(), 1);
    assert_eq!(members[0].id, "node1");
}

/// R3: unknown nodes in a `Push` become members.
#[tokio::test]
async fn test_gossip_merge() {
    let node1 = GossipProtocol::new("node1".to_string(), GossipMode::PushPull);
    let node2 = GossipProtocol::new("node2".to_string(), GossipMode::PushPull);
    node1.announce("127.0.0.1:8001".to_string()).await;
    node2.announce("127.0.0.1:8002".to_string()).await;

    node2.handle_data(GossipMessage::Push(node1.members().await)).await;

    let members = node2.members().await;
    assert_eq!(members.len(), 2);
}

/// R9: after `exchange`, both nodes have the same `cluster_average`.
#[tokio::test]
async fn test_aggregate_gossip() {
    let node1 = AggregateGossip::new("node1".to_string(), 10.0);
    let node2 = AggregateGossip::new("node2".to_string(), 20.0);

    node1.exchange(&node2).await;

    let avg1 = node1.cluster_average().await;
    let avg2 = node2.cluster_average().await;
    assert!((avg1 - avg2).abs() < 0.001);
}

/// R11: `self_node_state` has the keys that `set` wrote.
#[tokio::test]
async fn test_chitchat_state() {
    let cluster = ChitchatCluster::new("node1".to_string());
    cluster.set("service".to_string(), "api".to_string()).await;

    let state = cluster.self_node_state().await.unwrap();
    assert_eq!(state.key_values.get("service"), Some(&"api".to_string()));
}

/// R12: `merge` adopts the keys of other nodes.
#[tokio::test]
async fn test_chitchat_merge() {
    let cluster1 = ChitchatCluster::new("node1".to_string());
    let cluster2 = ChitchatCluster::new("node2".to_string());
    cluster1.set("key1".to_string(), "value1".to_string()).await;
    cluster2.set("key2".to_string(), "value2".to_string()).await;

    let mut state1 = ClusterState::default();
    state1.nodes.clone_from(&cluster1.state.read().await.nodes);
    cluster2.merge(&state1).await;

    let states = cluster2.node_states().await;
    assert_eq!(states.len(), 2);
}

/// R1: `new` gives a node with the default settings and no members.
#[tokio::test]
async fn test_new_node() {
    let gossip = GossipProtocol::new("a".to_string(), GossipMode::Pull);
    assert_eq!(gossip.node_id, "a");
    assert_eq!(gossip.gossip_interval, Duration::from_secs(1));
    assert_eq!(gossip.fanout, 3);
    assert!(matches!(gossip.mode, GossipMode::Pull));
    assert!(gossip.members.read().await.is_empty());
}

/// R3: the higher heartbeat wins in any order of arrival.
#[tokio::test]
async fn test_later_heartbeat_wins() {
    let gossip = GossipProtocol::new("a".to_string(), GossipMode::Push);
    for heartbeat in [3, 7, 5] {
        let late = news("b", heartbeat, MemberState::Alive);
        gossip.handle_data(GossipMessage::Push(vec![late])).await;
    }
    let members = gossip.members().await;
    let known = members.iter().find(|member| member.id == "b").unwrap();
    assert_eq!(known.heartbeat, 7);
}

/// R4: `Pull` and `PushPull` are answered with all members.
#[tokio::test]
async fn test_pull_and_push_pull() {
    let gossip = announced("a", GossipMode::Pull).await;
    let GossipMessage::Push(told) = gossip.handle_data(GossipMessage::Pull).await else {
        panic!("a `Pull` is answered with a `Push`");
    };
    assert_eq!(told.len(), 1);

    let exchange = GossipMessage::PushPull(vec![news("b", 1, MemberState::Alive)]);
    let GossipMessage::Push(told) = gossip.handle_data(exchange).await else {
        panic!("a `PushPull` is answered with a `Push`");
    };
    assert!(told.iter().any(|member| member.id == "a"));
    assert_eq!(gossip.members().await.len(), 2);
}

/// R5: `select_peers` returns `fanout` other members that are `Alive`.
#[tokio::test]
async fn test_select_peers() {
    let gossip = announced("a", GossipMode::Push).await;
    let others = ["b", "c", "d", "e", "f"].map(|id| news(id, 1, MemberState::Alive));
    gossip.handle_data(GossipMessage::Push(others.to_vec())).await;
    let dead = vec![news("f", 2, MemberState::Dead)];
    gossip.handle_data(GossipMessage::Push(dead)).await;

    for _ in 0..50 {
        let peers = gossip.select_peers().await;
        assert_eq!(peers.len(), 3);
        assert!(peers.iter().all(|peer| peer.id != "a" && peer.id != "f"));
    }
}

/// R6: `gossip_round` makes one message of the node's mode for each peer.
#[tokio::test]
async fn test_gossip_round() {
    for mode in [GossipMode::Push, GossipMode::Pull, GossipMode::PushPull] {
        let gossip = announced("a", mode.clone()).await;
        let others = ["b", "c"].map(|id| news(id, 1, MemberState::Alive));
        gossip.handle_data(GossipMessage::Push(others.to_vec())).await;

        let messages = gossip.gossip_round().await;
        assert_eq!(messages.len(), 2);
        for message in &messages {
            match (&mode, message) {
                (GossipMode::Push, GossipMessage::Push(told)) => assert_eq!(told.len(), 3),
                (GossipMode::Pull, GossipMessage::Pull) => {}
                (GossipMode::PushPull, GossipMessage::PushPull(told)) => assert_eq!(told.len(), 3),
                _ => panic!("this message is not of the node's mode"),
            }
        }
    }
}

/// R7: two nodes converge when each has heard of the other.
#[tokio::test]
async fn test_convergence() {
    let a = announced("a", GossipMode::PushPull).await;
    let b = announced("b", GossipMode::PushPull).await;
    assert!(!a.check_convergence(&b).await);

    let answer = b.handle_data(GossipMessage::PushPull(a.members().await)).await;
    a.handle_data(answer).await;
    assert!(a.check_convergence(&b).await);
    assert!(b.check_convergence(&a).await);
}

/// R4: messages implement `Serialize` and `Deserialize`.
#[test]
fn test_messages_are_data() {
    fn value<T: Clone + std::fmt::Debug + Serialize + DeserializeOwned>() {}
    value::<GossipMessage>();
    value::<MemberInfo>();
    value::<MemberState>();
}
