//! Checks of the two predefined clusters.

use std::collections::BTreeSet;

use ex28_protocol::{Cluster, Container, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};

use crate::judge::validation::{BROKER_ID, NODE_ID, defects};

/// Checks the cluster that the step with this index has returned.
type ClusterCheck = fn(usize, &Cluster) -> Result<(), Violation>;

/// Requires that the cluster that `step` returns passes `check_nodes`, and has no defect.
fn check_cluster(property: &mut PropertyRunner<Script>, step: Step, check_nodes: ClusterCheck) -> Verdict {
    property.every([vec![step]], |case| {
        for (at, _, response) in case.steps() {
            let (Response::raft_cluster(cluster) | Response::kafka_cluster(cluster)) = response else {
                continue;
            };

            check_nodes(at, cluster)?;
            if let Some(defect) = defects(cluster).first() {
                return Err(Violation::new(at, "a cluster without defects", format!("{defect:?}")));
            }
        }
        Ok(())
    })
}

/// R10: `three_node_raft` is a valid cluster of three nodes with one image, ports and distinct
/// `NODE_ID`s.
pub fn three_node_raft_has_distinct_node_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    check_cluster(property, raft_cluster(), check_raft_nodes)
}

/// Requires three nodes with distinct IDs, the same image and some port.
fn check_raft_nodes(at: usize, cluster: &Cluster) -> Result<(), Violation> {
    let nodes = &cluster.nodes;

    let ids: Vec<Option<&String>> = nodes.iter().map(|node| node.variables.get(NODE_ID)).collect();
    let distinct_ids: BTreeSet<&String> = ids.iter().copied().flatten().collect();
    ensure!(
        nodes.len() == 3 && distinct_ids.len() == 3,
        Violation::new(at, "three distinct NODE_IDs", format!("{ids:?}"))
    );

    let have_same_image = nodes.iter().all(|node| node.image == nodes[0].image);
    let all_have_ports = nodes.iter().all(|node| !node.ports.is_empty());
    let expected = "the same image and at least one port on every node";
    ensure!(
        have_same_image && all_have_ports,
        Violation::new(at, expected, format!("{nodes:?}"))
    );
    Ok(())
}

/// R10: `kafka_cluster` is a valid cluster whose brokers can use ZooKeeper and connect to a port
/// that it exposes.
pub fn kafka_cluster_connects_brokers_to_zookeeper(property: &mut PropertyRunner<Script>) -> Verdict {
    check_cluster(property, kafka_cluster(), check_kafka_nodes)
}

/// Requires at least one broker, and that each broker can reach a ZooKeeper node.
fn check_kafka_nodes(at: usize, cluster: &Cluster) -> Result<(), Violation> {
    let nodes = &cluster.nodes;
    let brokers: Vec<&Container> = nodes
        .iter()
        .filter(|node| node.variables.contains_key(BROKER_ID))
        .collect();

    let all_run_kafka = brokers.iter().all(|broker| broker.image.contains("kafka"));
    let expected = "brokers with a KAFKA_BROKER_ID and \"kafka\" in their image";
    ensure!(
        !brokers.is_empty() && all_run_kafka,
        Violation::new(at, expected, format!("{nodes:?}"))
    );

    let mut zookeeper_ports: Vec<u16> = Vec::new();
    for node in nodes {
        if node.image.contains("zookeeper") {
            zookeeper_ports.extend(&node.ports);
        }
    }

    for broker in brokers {
        let expected = "a cp-kafka image with a version tag below 8.0, which removed ZooKeeper mode";
        ensure!(
            !lacks_zookeeper_mode(&broker.image),
            Violation::new(at, expected, format!("{:?}", broker.image))
        );

        let reaches_zookeeper = connect_port(broker).is_some_and(|port| zookeeper_ports.contains(&port));
        let expected = "a KAFKA_ZOOKEEPER_CONNECT with a port that ZooKeeper exposes";
        ensure!(reaches_zookeeper, Violation::new(at, expected, format!("{nodes:?}")));
    }
    Ok(())
}

/// Returns the port in a broker's `KAFKA_ZOOKEEPER_CONNECT`, which is `host:port` or
/// `host:port/path`.
fn connect_port(broker: &Container) -> Option<u16> {
    let address = broker.variables.get("KAFKA_ZOOKEEPER_CONNECT")?;
    let (_, port_and_path) = address.rsplit_once(':')?;
    let port = port_and_path.split('/').next()?;
    port.parse().ok()
}

/// Returns whether `image` is Confluent's `cp-kafka` from version 8.0 on. No tag means `latest`.
fn lacks_zookeeper_mode(image: &str) -> bool {
    let name_and_tag = image.rsplit('/').next().unwrap_or(image);
    let (name, tag) = name_and_tag.split_once(':').unwrap_or((name_and_tag, "latest"));

    let major_version = tag.split('.').next().unwrap_or(tag);
    let is_before_version_8 = major_version.parse::<u32>().is_ok_and(|major| major < 8);
    name == "cp-kafka" && !is_before_version_8
}
