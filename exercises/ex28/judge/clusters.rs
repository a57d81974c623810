//! Containers and clusters.

use ex28_protocol::{Cluster, Container, Flaw, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use std::collections::{BTreeMap, BTreeSet};

fn container() -> impl Strategy<Value = Container> {
    let image = select(vec!["postgres:15", "redis:7", "raft-node:latest"]).prop_map(str::to_owned);
    let variable = (
        select(vec!["A", "POSTGRES_PASSWORD", "MODE"]).prop_map(str::to_owned),
        "[a-z=]{0,4}",
    );
    let variables =
        vec(variable, 0..4).prop_map(|all| all.into_iter().collect::<BTreeMap<_, _>>().into_iter().collect());
    let ports = proptest::collection::btree_set(1..9999_u16, 0..4);
    (image, ports, variables).prop_map(|(image, ports, variables)| (image, ports.into_iter().collect(), variables))
}

/// R9, R11: `run_args` gives `run --rm`, `--network NET`, each variable as `-e NAME=VALUE`, each port as `-p PORT`, last the image.
pub fn containers_are_started_as_described(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (container(), "[a-z]{1,6}").prop_map(|(container, network)| vec![args(container, network)]);
    property.cases(64).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::args { container, network }, Response::args(found)) = (step, seen) else {
                continue;
            };
            let (image, ports, variables) = container;
            let object = |text: String| Err(Violation::at(at, text));
            let Some(options) = found.strip_prefix(["run".to_owned(), "--rm".to_owned()].as_slice()) else {
                return object(format!("{found:?} does not begin with run --rm"));
            };
            let Some((last, options)) = options.split_last() else {
                return object("there is no image".to_owned());
            };
            if last != image {
                return object(format!("the last argument is {last:?}, it must be the image {image:?}"));
            }
            let mut pairs: Vec<(&str, &str)> = Vec::new();
            for pair in options.chunks(2) {
                let [name, value] = pair else {
                    return object(format!("{pair:?} is no option with a value"));
                };
                pairs.push((name, value));
            }
            pairs.sort_unstable();
            let mut right: Vec<(String, String)> = vec![("--network".to_owned(), network.clone())];
            right.extend(
                variables
                    .iter()
                    .map(|(name, value)| ("-e".to_owned(), format!("{name}={value}"))),
            );
            right.extend(ports.iter().map(|port| ("-p".to_owned(), port.to_string())));
            right.sort_unstable();
            if !pairs
                .iter()
                .copied()
                .eq(right.iter().map(|(name, value)| (name.as_str(), value.as_str())))
            {
                return object(format!(
                    "the options are {pairs:?}, they must be {right:?}, in whatever order"
                ));
            }
        }
        Ok(())
    })
}

/// What is wrong with a cluster: all of it.
fn flaws(cluster: &Cluster) -> Vec<Flaw> {
    let mut flaws = Vec::new();
    if cluster.nodes.is_empty() {
        flaws.push(Flaw::NoNodes);
    }
    if cluster.network.is_empty() {
        flaws.push(Flaw::NoNetwork);
    }
    let mut ids = BTreeSet::new();
    for (at, (image, ports, variables)) in cluster.nodes.iter().enumerate() {
        if image.is_empty() {
            flaws.push(Flaw::NoImage(at));
        }
        let mut seen = BTreeSet::new();
        for port in ports {
            if *port == 0 || !seen.insert(port) {
                flaws.push(Flaw::BadPort(at, *port));
            }
        }
        for name in ["NODE_ID", "KAFKA_BROKER_ID"] {
            // Of a variable that is given twice, the last one counts.
            let value = variables.iter().rev().find(|(found, _)| found == name);
            if let Some((_, value)) = value
                && !ids.insert((name, value.clone()))
            {
                flaws.push(Flaw::DuplicateId(value.clone()));
            }
        }
    }
    flaws
}

fn variable<'a>(container: &'a Container, name: &str) -> Option<&'a str> {
    let found = container.2.iter().find(|(found, _)| found == name);
    found.map(|(_, value)| value.as_str())
}

/// R10: `three_node_raft` has three nodes of one image, with ports, in a network, each with another `NODE_ID`.
pub fn raft_nodes_differ(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![raft()], |case| {
        for (at, _, seen) in case.steps() {
            let Response::raft(cluster) = seen else { continue };
            let object = |text: &str| Err(Violation::at(at, text));
            let ids: BTreeSet<_> = cluster.nodes.iter().map(|node| variable(node, "NODE_ID")).collect();
            let images: BTreeSet<_> = cluster.nodes.iter().map(|node| &node.0).collect();
            if cluster.nodes.len() != 3 || ids.len() != 3 || ids.contains(&None) {
                return object("there must be three nodes with three NODE_IDs");
            }
            if images.len() != 1 || cluster.nodes.iter().any(|node| node.1.is_empty()) {
                return object("the nodes must have one image, and ports");
            }
            if let Some(flaw) = flaws(cluster).first() {
                return object(&format!("`validate` must refuse this cluster: {flaw:?}"));
            }
        }
        Ok(())
    })
}

/// R10: `kafka_cluster` has a broker, and tells it a port that its ZooKeeper exposes.
pub fn kafka_finds_its_zookeeper(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![kafka()], |case| {
        for (at, _, seen) in case.steps() {
            let Response::kafka(cluster) = seen else { continue };
            let object = |text: &str| Err(Violation::at(at, text));
            let brokers: Vec<_> = cluster
                .nodes
                .iter()
                .filter(|node| variable(node, "KAFKA_BROKER_ID").is_some())
                .collect();
            if brokers.is_empty() || brokers.iter().any(|node| !node.0.contains("kafka")) {
                return object("there must be a broker, with a KAFKA_BROKER_ID and an image of Kafka");
            }
            let keepers: Vec<_> = cluster
                .nodes
                .iter()
                .filter(|node| node.0.contains("zookeeper"))
                .collect();
            let finds = |broker: &&&Container| {
                let address = variable(broker, "KAFKA_ZOOKEEPER_CONNECT").unwrap_or_default();
                let port = address
                    .rsplit_once(':')
                    .and_then(|(_, port)| port.split('/').next()?.parse::<u16>().ok());
                keepers
                    .iter()
                    .any(|keeper| port.is_some_and(|port| keeper.1.contains(&port)))
            };
            if !brokers.iter().all(|broker| finds(&broker)) {
                return object("KAFKA_ZOOKEEPER_CONNECT of a broker must end with a port that the ZooKeeper exposes");
            }
            if let Some(flaw) = flaws(cluster).first() {
                return object(&format!("`validate` must refuse this cluster: {flaw:?}"));
            }
        }
        Ok(())
    })
}

/// Clusters that can work: nodes with and without identities, all different.
fn working() -> impl Strategy<Value = Cluster> {
    let node = (container(), select(vec!["NODE_ID", "KAFKA_BROKER_ID", "OTHER_ID"]));
    (vec(node, 1..5), "[a-z]{1,6}").prop_map(|(nodes, network)| {
        let numbered = nodes.into_iter().enumerate();
        let named = numbered.map(|(at, ((image, ports, mut variables), name))| {
            variables.push((name.to_owned(), at.to_string()));
            (image, ports, variables)
        });
        Cluster {
            network,
            nodes: named.collect(),
        }
    })
}

/// R10, R11: `validate` accepts a cluster in which nothing is wrong.
pub fn clusters_that_can_work_are_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    let twins = |first: &str, second: &str| {
        let node = |name: &str| ("image:1".to_owned(), vec![80], vec![(name.to_owned(), "1".to_owned())]);
        Cluster {
            network: "net".to_owned(),
            nodes: vec![node(first), node(second)],
        }
    };
    let special = prop_oneof![
        Just(twins("NODE_ID", "KAFKA_BROKER_ID")),
        Just(twins("OTHER", "OTHER")),
        Just(twins("NODE_ID", "OTHER"))
    ];
    let script = prop_oneof![3 => working().boxed(), 1 => special.boxed()].prop_map(|cluster| vec![validate(cluster)]);
    property.cases(64).forall(script, judged)
}

/// A refusal must name something that is wrong, and nothing wrong must be accepted.
fn judged(case: &judge::Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::validate { cluster }, Response::validate(found)) = (step, seen) else {
            continue;
        };
        let flaws = flaws(cluster);
        let text = match found {
            Ok(()) if !flaws.is_empty() => format!("it is accepted, and {flaws:?} is wrong"),
            Err(flaw) if !flaws.contains(flaw) => format!("it is refused for {flaw:?}; what is wrong is {flaws:?}"),
            _ => continue,
        };
        return Err(Violation::at(at, text));
    }
    Ok(())
}

/// R10, R11: `validate` refuses a cluster in which something is wrong, and names something that is.
pub fn what_cannot_work_is_named(property: &mut PropertyRunner<Script>) -> Verdict {
    let broken = (working(), 0..6_u8, any::<u8>()).prop_map(|(mut cluster, how, which)| {
        let at = usize::from(which) % cluster.nodes.len();
        let node = &mut cluster.nodes[at];
        match how {
            0 => cluster.nodes.clear(),
            1 => cluster.network.clear(),
            2 => node.0.clear(),
            3 => node.1.push(0),
            4 => node.1.extend([4000, 4000]),
            _ => {
                let name = if which % 2 == 0 { "NODE_ID" } else { "KAFKA_BROKER_ID" };
                let twin = (
                    "image:1".to_owned(),
                    vec![80],
                    vec![(name.to_owned(), "twin".to_owned())],
                );
                cluster.nodes.extend([twin.clone(), twin]);
            }
        }
        vec![validate(cluster)]
    });
    property.cases(96).forall(broken, judged)
}
