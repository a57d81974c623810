//! The public tests: examples of the statement's requirements.

use ex28::fault_injection::{DatabaseService, FailPointError, FailPointRegistry};
use ex28::integration_tests::{MultiNodeSetup, TestContainerConfig};
use ex28::{CRDTCounter, TestingChallenges, fail_point};

/// R1: `challenges` names "Non-determinism" and "Race conditions".
#[test]
fn test_challenges_documented() {
    let challenges = TestingChallenges::challenges();
    assert!(challenges.iter().any(|c| c.contains("Non-determinism")));
    assert!(challenges.iter().any(|c| c.contains("Race conditions")));
}

/// R1: `strategies` is not empty.
#[test]
fn test_strategies_documented() {
    assert!(!TestingChallenges::strategies().is_empty());
}

fn counter(nodes: &[(u64, u64)]) -> CRDTCounter {
    let mut counter = CRDTCounter::new();
    for (node, count) in nodes {
        for _ in 0..*count {
            counter.increment(*node);
        }
    }
    counter
}

fn merged(a: &CRDTCounter, b: &CRDTCounter) -> CRDTCounter {
    let mut merged = a.clone();
    merged.merge(b);
    merged
}

/// Returns counters with overlapping and disjoint nodes.
fn counters() -> [CRDTCounter; 5] {
    [
        counter(&[]),
        counter(&[(1, 3)]),
        counter(&[(1, 5), (2, 1)]),
        counter(&[(3, 99), (9, 1)]),
        counter(&[(0, 1), (1, 1), (2, 1), (3, 1)]),
    ]
}

/// R2: the value is the sum over all nodes.
#[test]
fn test_crdt_counter_value() {
    assert_eq!(CRDTCounter::new().value(), 0);
    assert_eq!(counter(&[(1, 3), (2, 4)]).value(), 7);
}

/// R3: a merge brings the increments of another node.
#[test]
fn test_crdt_counter_merge() {
    assert_eq!(merged(&counter(&[(1, 2)]), &counter(&[(2, 1)])).value(), 3);
}

/// R3: merging is commutative.
#[test]
fn crdt_merge_commutative() {
    for a in &counters() {
        for b in &counters() {
            assert_eq!(merged(a, b).value(), merged(b, a).value());
        }
    }
}

/// R3: merging is idempotent.
#[test]
fn crdt_merge_idempotent() {
    for a in &counters() {
        assert_eq!(merged(a, a).value(), a.value());
    }
}

/// R3: merging is associative.
#[test]
fn crdt_merge_associative() {
    for a in &counters() {
        for b in &counters() {
            for c in &counters() {
                assert_eq!(merged(&merged(a, b), c).value(), merged(a, &merged(b, c)).value());
            }
        }
    }
}

/// R4: after `cfg` enables a point, `get` returns an enabled handle.
#[test]
fn test_fail_point_cfg() {
    let mut registry = FailPointRegistry::new();
    registry.cfg("test_point", true);
    let point = registry.get("test_point").unwrap();
    assert!(point.is_enabled());
}

/// R4: `get` finds only the points that were configured.
#[test]
fn test_unknown_fail_point() {
    let mut registry = FailPointRegistry::new();
    registry.cfg("test_point", false);
    assert!(registry.get("test_point").is_some());
    assert!(registry.get("other_point").is_none());
}

/// R5: `fail_point!` returns an error when the point fires.
#[test]
fn test_fail_point_macro() {
    fn guarded(registry: &FailPointRegistry) -> Result<u32, FailPointError> {
        fail_point!(registry, "guard");
        Ok(7)
    }
    let mut registry = FailPointRegistry::new();
    assert!(guarded(&registry).is_ok());
    registry.cfg("guard", true);
    assert!(matches!(guarded(&registry), Err(FailPointError::Triggered(name)) if name == "guard"));
}

/// R5: `fail_point!` runs its action when the point fires.
#[test]
fn test_fail_point_macro_runs_an_action() {
    let mut registry = FailPointRegistry::new();
    registry.cfg("guard", true);

    let mut actions = 0;
    fail_point!(registry, "guard", actions += 1);
    fail_point!(registry, "other", actions += 10);
    assert_eq!(actions, 1);
}

/// R6: a write fails while its point is on.
#[test]
fn test_fail_point_trigger() {
    let mut service = DatabaseService::new(FailPointRegistry::new());
    assert!(service.write("key", "value").is_ok());
    service.enable_fail("db_write_fail");
    assert!(service.write("key", "value").is_err());
}

/// R7: a container is described by its image, its ports and its environment.
#[test]
fn test_testcontainers_config() {
    let config = TestContainerConfig {
        image: "postgres:15".into(),
        exposed_ports: vec![5432],
        env_vars: [("POSTGRES_PASSWORD".into(), "test".into())].into(),
    };
    assert_eq!(config.exposed_ports[0], 5432);
}

/// R7: the Raft cluster has three nodes, and the Kafka cluster has a broker.
#[test]
fn test_multi_node_setup() {
    let cluster = MultiNodeSetup::three_node_raft();
    assert_eq!(cluster.nodes.len(), 3);
    let kafka = MultiNodeSetup::kafka_cluster();
    assert!(kafka.nodes.iter().any(|node| node.image.contains("kafka")));
}

/// R7: the Kafka cluster has a broker.
#[test]
fn test_kafka_cluster_has_a_broker() {
    let cluster = MultiNodeSetup::kafka_cluster();
    assert!(cluster.nodes.iter().any(|node| node.image.contains("kafka")));
}

/// R7: the Raft cluster has three nodes.
#[test]
fn test_raft_cluster_has_three_nodes() {
    assert_eq!(MultiNodeSetup::three_node_raft().nodes.len(), 3);
}

/// R7: the Raft nodes share a network, and each has an image, a port and its own environment.
#[test]
fn test_raft_nodes_are_distinct() {
    let cluster = MultiNodeSetup::three_node_raft();
    assert!(!cluster.network.is_empty());
    assert!(!cluster.nodes.is_empty());

    for (index, node) in cluster.nodes.iter().enumerate() {
        assert!(!node.image.is_empty());
        assert!(!node.exposed_ports.is_empty());
        for earlier in &cluster.nodes[..index] {
            assert_ne!(node.env_vars, earlier.env_vars);
        }
    }
}
