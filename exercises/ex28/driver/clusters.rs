//! Converts containers and clusters between the protocol's types and the submission's types.

use ex28::integration_tests::{MultiNodeSetup, SetupError, TestContainerConfig};
use ex28_protocol::{Cluster, Container, Defect};
use runner::collections::to_btree_map;

fn to_config(container: Container) -> TestContainerConfig {
    TestContainerConfig {
        image: container.image,
        exposed_ports: container.ports,
        env_vars: container.variables.into_iter().collect(),
    }
}

/// Converts the submission's cluster to plain data.
fn from_setup(setup: MultiNodeSetup) -> Cluster {
    let mut nodes = Vec::new();
    for node in setup.nodes {
        nodes.push(Container {
            image: node.image,
            ports: node.exposed_ports,
            variables: to_btree_map(node.env_vars),
        });
    }
    Cluster {
        network: setup.network,
        nodes,
    }
}

/// Returns the arguments that start a container.
pub(super) fn run_args(container: Container, network: &str) -> Vec<String> {
    TestContainerConfig::run_args(&to_config(container), network)
}

pub(super) fn raft_cluster() -> Cluster {
    from_setup(MultiNodeSetup::three_node_raft())
}

pub(super) fn kafka_cluster() -> Cluster {
    from_setup(MultiNodeSetup::kafka_cluster())
}

/// Validates a cluster with the submission, and converts the error.
pub(super) fn validate(cluster: Cluster) -> Result<(), Defect> {
    let setup = MultiNodeSetup {
        nodes: cluster.nodes.into_iter().map(to_config).collect(),
        network: cluster.network,
    };

    MultiNodeSetup::validate(&setup).map_err(|error| match error {
        SetupError::NoNodes => Defect::NoNodes,
        SetupError::NoNetwork => Defect::NoNetwork,
        SetupError::NoImage(position) => Defect::NoImage(position),
        SetupError::BadPort(position, port) => Defect::BadPort(position, port),
        SetupError::DuplicateId(id) => Defect::DuplicateId(id),
    })
}
