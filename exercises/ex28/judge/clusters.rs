//! Containers and clusters.

use crate::judge::similar_names;
use ex28_protocol::{Cluster, Container, Defect, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use std::collections::{BTreeMap, BTreeSet};

/// The ends of the range of ports, and ports that are equal modulo a power of two.
const TRICKY_PORTS: [u16; 8] = [65_535, 1, 257, 256, 65, 1025, 32_768, 32_769];

/// The variables that identify a node.
const IDS: [&str; 2] = ["NODE_ID", "KAFKA_BROKER_ID"];

fn container() -> impl Strategy<Value = Container> {
    let image = select(vec!["postgres:15", "redis:7", "raft-node", "host:5000/a/b:V1"]).prop_map(str::to_owned);
    let variable = (
        select(vec!["A", "POSTGRES_PASSWORD", "MODE"]).prop_map(str::to_owned),
        "[a-z=]{0,4}",
    );
    let variables =
        vec(variable, 0..4).prop_map(|all| all.into_iter().collect::<BTreeMap<_, _>>().into_iter().collect());
    let ports = proptest::collection::btree_set(1..9999_u16, 0..4);
    (image, ports, variables).prop_map(|(image, ports, variables)| (image, ports.into_iter().collect(), variables))
}

/// R9, R11: `run_args` returns `run`, `--rm`, the options for the network, variables and ports, and
/// the image, one word per element.
pub fn run_args_lists_network_variables_ports_and_image(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (container(), "[a-z]{1,6}").prop_map(|(container, network)| vec![args(container, network)]);
    let values = ["", " a b ", "a=b,c;d", "\"$A\" 'é'\\\n", "80", "-e"];
    let mut containers = Vec::from(values.map(|value| node(&[80], &[("A", value), ("a.b", value), ("a", "1")])));
    containers.push(node(&[65_535, 1, 32_768, 8080, 80], &[("A", &"x".repeat(300))]));
    containers.push((
        "image".to_owned(),
        (1..=65).collect(),
        (0..65).map(|index| (format!("V{index}"), "1".to_owned())).collect(),
    ));
    let networks =
        ["host", "bridge", "default", "none", "My_net-1.a"].map(|name| args(node(&[80], &[]), name.to_owned()));
    let fixed = containers
        .into_iter()
        .map(|container| args(container, "net".to_owned()))
        .chain(networks);
    property
        .cases(32)
        .forall(script, has_the_arguments)
        .and_then(|| check_steps(property, fixed, has_the_arguments))
}

/// The property that `run_args` returns the reference's arguments, with the options in any order.
fn has_the_arguments(case: &judge::Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::args(actual), Response::args(expected)) = (actual, expected) else {
            continue;
        };
        let image = &expected[expected.len() - 1..];
        let Some(options) = actual
            .strip_prefix(&expected[..2])
            .and_then(|rest| rest.strip_suffix(image))
        else {
            return Err(Violation::new(
                at,
                format!("[\"run\", \"--rm\", .., {:?}]", image[0]),
                format!("{actual:?}"),
            ));
        };
        let mut options: Vec<_> = options.chunks(2).collect();
        for option in expected[2..].chunks_exact(2) {
            let Some(index) = options.iter().position(|found| *found == option) else {
                return Err(Violation::new(
                    at,
                    format!("{option:?} among the options"),
                    format!("{actual:?}"),
                ));
            };
            options.remove(index);
        }
        if let Some(extra) = options.iter().min() {
            return Err(Violation::new(
                at,
                "each option once, and no others",
                format!("an extra {extra:?}"),
            ));
        }
    }
    Ok(())
}

fn node(ports: &[u16], variables: &[(&str, &str)]) -> Container {
    let variables = variables
        .iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    ("image:1".to_owned(), ports.to_vec(), variables.collect())
}

/// Returns a step that validates a cluster of these nodes.
fn validation(nodes: Vec<Container>) -> Step {
    validate(Cluster {
        network: "net".to_owned(),
        nodes,
    })
}

/// Returns nodes that have both kinds of ID, numbered from 0.
fn numbered(count: usize) -> Vec<Container> {
    (0..count)
        .map(|id| id.to_string())
        .map(|id| node(&[80], &IDS.map(|name| (name, id.as_str()))))
        .collect()
}

/// Returns all the defects of a cluster.
fn defects(cluster: &Cluster) -> Vec<Defect> {
    let mut defects = Vec::new();
    if cluster.nodes.is_empty() {
        defects.push(Defect::NoNodes);
    }
    if cluster.network.is_empty() {
        defects.push(Defect::NoNetwork);
    }
    let mut ids = BTreeSet::new();
    for (at, (image, ports, variables)) in cluster.nodes.iter().enumerate() {
        if image.is_empty() {
            defects.push(Defect::NoImage(at));
        }
        let mut seen = BTreeSet::new();
        for port in ports {
            if *port == 0 || !seen.insert(port) {
                defects.push(Defect::BadPort(at, *port));
            }
        }
        for name in IDS {
            // If a variable is given twice, the last value counts.
            let value = variables.iter().rev().find(|(found, _)| found == name);
            if let Some((_, value)) = value
                && !ids.insert((name, value.clone()))
            {
                defects.push(Defect::DuplicateId(value.clone()));
            }
        }
    }
    defects
}

fn variable<'a>(container: &'a Container, name: &str) -> Option<&'a str> {
    let found = container.2.iter().find(|(found, _)| found == name);
    found.map(|(_, value)| value.as_str())
}

/// R10: `three_node_raft` is a valid cluster of three nodes with one image, ports and distinct
/// `NODE_ID`s.
pub fn three_node_raft_has_distinct_node_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![raft()]], |case| {
        for (at, _, seen) in case.steps() {
            let Response::raft(cluster) = seen else { continue };
            let violation =
                |expected: &str, actual: &dyn std::fmt::Debug| Err(Violation::new(at, expected, format!("{actual:?}")));
            let ids: BTreeSet<_> = cluster.nodes.iter().map(|node| variable(node, "NODE_ID")).collect();
            let images: BTreeSet<_> = cluster.nodes.iter().map(|node| &node.0).collect();
            if cluster.nodes.len() != 3 || ids.len() != 3 || ids.contains(&None) {
                return violation(
                    "three distinct NODE_IDs",
                    &Vec::from_iter(cluster.nodes.iter().map(|node| variable(node, "NODE_ID"))),
                );
            }
            if images.len() != 1 || cluster.nodes.iter().any(|node| node.1.is_empty()) {
                return violation("the same image and at least one port on every node", &cluster.nodes);
            }
            if let Some(defect) = defects(cluster).first() {
                return violation("a cluster without defects", defect);
            }
        }
        Ok(())
    })
}

/// Returns whether `image` is Confluent's `cp-kafka` from version 8.0 on. No tag means `latest`.
fn lacks_zookeeper_mode(image: &str) -> bool {
    let name = image.rsplit('/').next().unwrap_or(image);
    let (name, tag) = name.split_once(':').unwrap_or((name, "latest"));
    let major = tag.split('.').next().and_then(|major| major.parse::<u32>().ok());
    name == "cp-kafka" && major.is_none_or(|major| major >= 8)
}

/// R10: `kafka_cluster` is a valid cluster whose brokers can use ZooKeeper and connect to a port
/// that it exposes.
pub fn kafka_cluster_connects_brokers_to_zookeeper(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![kafka()]], |case| {
        for (at, _, seen) in case.steps() {
            let Response::kafka(cluster) = seen else { continue };
            let violation =
                |expected: &str, actual: &dyn std::fmt::Debug| Err(Violation::new(at, expected, format!("{actual:?}")));
            let brokers: Vec<_> = cluster
                .nodes
                .iter()
                .filter(|node| variable(node, "KAFKA_BROKER_ID").is_some())
                .collect();
            if brokers.is_empty() || brokers.iter().any(|node| !node.0.contains("kafka")) {
                return violation(
                    "brokers with a KAFKA_BROKER_ID and \"kafka\" in their image",
                    &cluster.nodes,
                );
            }
            if let Some(broker) = brokers.iter().find(|broker| lacks_zookeeper_mode(&broker.0)) {
                return violation(
                    "a cp-kafka image with a version tag below 8.0, which removed ZooKeeper mode",
                    &broker.0,
                );
            }
            let zookeepers: Vec<_> = cluster
                .nodes
                .iter()
                .filter(|node| node.0.contains("zookeeper"))
                .collect();
            let finds = |broker: &&&Container| {
                let address = variable(broker, "KAFKA_ZOOKEEPER_CONNECT").unwrap_or_default();
                let port = address
                    .rsplit_once(':')
                    .and_then(|(_, port)| port.split('/').next()?.parse::<u16>().ok());
                zookeepers
                    .iter()
                    .any(|zookeeper| port.is_some_and(|port| zookeeper.1.contains(&port)))
            };
            if !brokers.iter().all(|broker| finds(&broker)) {
                return violation(
                    "a KAFKA_ZOOKEEPER_CONNECT with a port that ZooKeeper exposes",
                    &cluster.nodes,
                );
            }
            if let Some(defect) = defects(cluster).first() {
                return violation("a cluster without defects", defect);
            }
        }
        Ok(())
    })
}

/// Generates valid clusters.
fn valid_cluster() -> impl Strategy<Value = Cluster> {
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

/// R10, R11: `validate` accepts a cluster without defects.
pub fn validate_accepts_valid_clusters(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = vec![
        vec![node(&[], &[]); 2],
        vec![node(&TRICKY_PORTS, &[]); 2],
        vec![node(&[80], &[(IDS[0], "1")]), node(&[80], &[(IDS[1], "1")])],
        numbered(2),
    ];
    for name in IDS {
        let values = similar_names("a")
            .into_iter()
            .chain(["1", "01", "10", "257", "4294967297"].map(str::to_owned));
        fixed.push(
            values
                .map(|value| node(&[], &[(name, &value)]))
                .chain([node(&[], &[])])
                .collect(),
        );
        for other in [format!("{name}S"), format!("LEADER_{name}"), name.to_lowercase()] {
            fixed.push(vec![node(&[], &[(&other, "1")]); 2]);
        }
    }
    fixed.push(numbered(260));
    let verdict = property
        .cases(32)
        .forall(
            valid_cluster().prop_map(|cluster| vec![validate(cluster)]),
            reports_a_defect,
        )
        .and_then(|| check_steps(property, fixed.into_iter().map(validation), reports_a_defect));

    let progress = Progress::new(
        &[validation(Vec::new()), validation(vec![node(&[0], &[])])],
        "a cluster without nodes and a node with port 0 are accepted too",
        |seen| matches!(seen, Response::validate(Err(_))),
    );
    property.require_progress(verdict, progress)
}

/// The property that `validate` reports one of the defects, if there is any.
fn reports_a_defect(case: &judge::Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::validate { cluster }, Response::validate(found)) = (step, seen) else {
            continue;
        };
        let defects = defects(cluster);
        if found
            .as_ref()
            .err()
            .map_or(defects.is_empty(), |defect| defects.contains(defect))
        {
            continue;
        }
        return Err(match defects.len() {
            0 | 1 => Violation::wrong_value(at, defects.first().map_or(Ok(()), Err), found),
            _ => Violation::new(at, format!("an error among {defects:?}"), format!("{found:?}")),
        });
    }
    Ok(())
}

/// R10, R11: `validate` rejects a defective cluster and reports one of its defects.
pub fn validate_reports_a_defect_of_an_invalid_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let broken = (valid_cluster(), 0..6_u8, any::<u8>()).prop_map(|(mut cluster, how, which)| {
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
    let ports: [&[u16]; 6] = [
        &[0],
        &[80, 0, 90],
        &[90, 80, 90],
        &[1, 2, 2, 3],
        &[65_535; 3],
        &Vec::from_iter((1..70).chain([68])),
    ];
    let mut defective = ports.map(|ports| node(ports, &[])).to_vec();
    defective.push((String::new(), Vec::new(), Vec::new()));
    let mut fixed = vec![Vec::new()];
    for node in &defective {
        fixed.extend([vec![node.clone()], [numbered(2), vec![node.clone()]].concat()]);
    }
    for [name, other] in [IDS, [IDS[1], IDS[0]]] {
        for value in ["", "0", "007", "Node A"] {
            let first = (
                "other".to_owned(),
                vec![90],
                node(&[], &[(name, value), (other, "x")]).2,
            );
            fixed.push(vec![
                first,
                node(&[], &[]),
                node(&[80], &[(name, "z")]),
                node(&[], &[(name, value), (other, "y")]),
            ]);
        }
        fixed.push(vec![node(&[80], &[(name, "1")]); 3]);
    }
    fixed.extend([node(&[0], &[]), node(&[], &[(IDS[0], "0")])].map(|last| [numbered(260), vec![last]].concat()));
    let unnamed = [1, 2].map(|count| {
        validate(Cluster {
            network: String::new(),
            nodes: numbered(count),
        })
    });
    property.cases(32).forall(broken, reports_a_defect).and_then(|| {
        check_steps(
            property,
            unnamed.into_iter().chain(fixed.into_iter().map(validation)),
            reports_a_defect,
        )
    })
}

/// Checks steps that are independent of each other. Long ones run last and are not shrunk, which
/// would take minutes.
fn check_steps(
    property: &mut PropertyRunner<Script>,
    steps: impl IntoIterator<Item = Step>,
    predicate: impl Fn(&judge::Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let (short, long): (Vec<_>, Vec<_>) = steps.into_iter().partition(|step| step.to_string().len() < 1000);
    let verdict = property.every(short.chunks(8).map(<[Step]>::to_vec), &predicate);
    verdict.and_then(|| property.every(shrink::never(long.chunks(1)), &predicate))
}
