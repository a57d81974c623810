//! Container and cluster configurations for integration tests.

use std::collections::HashMap;

/// The configuration of one container.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestContainerConfig {
    /// The image, with its tag.
    pub image: String,
    /// The ports on which it listens.
    pub exposed_ports: Vec<u16>,
    /// Its environment.
    pub env_vars: HashMap<String, String>,
}

/// Containers in one network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MultiNodeSetup {
    /// The containers.
    pub nodes: Vec<TestContainerConfig>,
    /// The network.
    pub network: String,
}

fn variables(all: &[(&str, &str)]) -> HashMap<String, String> {
    all.iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
        .collect()
}

impl MultiNodeSetup {
    /// Returns a setup with three Raft nodes on one network.
    #[must_use]
    pub fn three_node_raft() -> Self {
        let node = |id: &str| TestContainerConfig {
            image: "raft-node:latest".to_owned(),
            exposed_ports: vec![8080, 8081],
            env_vars: variables(&[("NODE_ID", id)]),
        };
        Self {
            nodes: ["1", "2", "3"].map(node).into(),
            network: "raft-network".to_owned(),
        }
    }

    /// Returns a setup with one Kafka broker and its ZooKeeper server.
    ///
    /// The images are pinned, because `cp-kafka` has no ZooKeeper mode from version 8.0 on.
    #[must_use]
    pub fn kafka_cluster() -> Self {
        let zookeeper = TestContainerConfig {
            image: "confluentinc/cp-zookeeper:7.9.0".to_owned(),
            exposed_ports: vec![2181],
            env_vars: variables(&[("ZOOKEEPER_CLIENT_PORT", "2181")]),
        };
        let broker = TestContainerConfig {
            image: "confluentinc/cp-kafka:7.9.0".to_owned(),
            exposed_ports: vec![9092],
            env_vars: variables(&[
                ("KAFKA_BROKER_ID", "1"),
                ("KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"),
                ("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka:9092"),
            ]),
        };
        Self {
            nodes: vec![zookeeper, broker],
            network: "kafka-network".to_owned(),
        }
    }
}
