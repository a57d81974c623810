//! Checks of `MultiNodeSetup::validate`.

use std::collections::BTreeSet;

use ex28_protocol::{Cluster, Container, Defect, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::sample::{Index, select};
use proptest::{collection::vec, prelude::*};

use crate::judge::containers::{NETWORK_PATTERN, check_steps, container, valid_container};
use crate::judge::{one_of, similar_names};

pub const NODE_ID: &str = "NODE_ID";
pub const BROKER_ID: &str = "KAFKA_BROKER_ID";

/// More nodes than one byte can number.
const MANY_NODES: usize = 260;

/// The ends of the range of ports, and ports that are equal modulo a power of two.
const TRICKY_PORTS: [u16; 8] = [65_535, 1, 257, 256, 65, 1025, 32_768, 32_769];

/// Returns all the defects of a cluster.
pub fn defects(cluster: &Cluster) -> Vec<Defect> {
    let mut defects = Vec::new();
    if cluster.nodes.is_empty() {
        defects.push(Defect::NoNodes);
    }
    if cluster.network.is_empty() {
        defects.push(Defect::NoNetwork);
    }

    let mut earlier_ids = BTreeSet::new();
    for (position, node) in cluster.nodes.iter().enumerate() {
        if node.image.is_empty() {
            defects.push(Defect::NoImage(position));
        }

        let mut earlier_ports = BTreeSet::new();
        for &port in &node.ports {
            let is_repeated = !earlier_ports.insert(port);
            if port == 0 || is_repeated {
                defects.push(Defect::BadPort(position, port));
            }
        }

        for variable in [NODE_ID, BROKER_ID] {
            let Some(id) = node.variables.get(variable) else {
                continue;
            };
            let is_repeated = !earlier_ids.insert((variable, id));
            if is_repeated {
                defects.push(Defect::DuplicateId(id.clone()));
            }
        }
    }
    defects
}

/// Requires that `validate` reports one of a cluster's defects, and accepts a cluster without any.
fn reports_a_defect(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::validate { cluster }, Response::validate(result)) = (step, response) else {
            continue;
        };

        let defects = defects(cluster);
        let is_right = match result {
            Ok(()) => defects.is_empty(),
            Err(reported) => defects.contains(reported),
        };
        if is_right {
            continue;
        }

        return Err(match &defects[..] {
            [] => Violation::wrong_value(at, Ok::<(), Defect>(()), result),
            [only] => Violation::wrong_value(at, Err::<(), _>(only), result),
            several => Violation::new(at, format!("an error among {several:?}"), format!("{result:?}")),
        });
    }
    Ok(())
}

/// Returns a step that validates a cluster of these nodes, whose network has a name.
fn validate_nodes(nodes: Vec<Container>) -> Step {
    validate(Cluster {
        network: "net".to_owned(),
        nodes,
    })
}

/// Returns a node without ports and variables.
fn bare_node() -> Container {
    container(&[], &[])
}

/// Returns nodes that have both kinds of ID, numbered from 0.
fn numbered_nodes(count: usize) -> Vec<Container> {
    let mut nodes = Vec::new();
    for number in 0..count {
        let id = number.to_string();
        nodes.push(container(&[80], &[(NODE_ID, &id), (BROKER_ID, &id)]));
    }
    nodes
}

/// Generates a valid cluster. Each node has its position as the value of some ID variable.
fn valid_cluster() -> impl Strategy<Value = Cluster> {
    let node_and_variable = (valid_container(), one_of(&[NODE_ID, BROKER_ID, "OTHER_ID"]));

    (vec(node_and_variable, 1..5), NETWORK_PATTERN).prop_map(|(drawn, network)| {
        let mut nodes = Vec::new();
        for (position, (mut node, variable)) in drawn.into_iter().enumerate() {
            node.variables.insert(variable, position.to_string());
            nodes.push(node);
        }
        Cluster { network, nodes }
    })
}

/// Returns the nodes of valid clusters that an overly strict `validate` rejects.
fn nearly_defective_clusters() -> Vec<Vec<Container>> {
    let ports_or_ids_are_required = vec![bare_node(); 2];
    let ports_are_compared_loosely = vec![container(&TRICKY_PORTS, &[]); 2];
    let kinds_of_id_are_mixed = vec![
        container(&[80], &[(NODE_ID, "1")]),
        container(&[80], &[(BROKER_ID, "1")]),
    ];
    let mut clusters = vec![
        ports_or_ids_are_required,
        ports_are_compared_loosely,
        kinds_of_id_are_mixed,
        numbered_nodes(2),
        numbered_nodes(MANY_NODES),
    ];

    let mut similar_ids = similar_names("a");
    similar_ids.extend(["1", "01", "10", "257", "4294967297"].map(str::to_owned));

    for variable in [NODE_ID, BROKER_ID] {
        let mut similar_ids_are_confused = vec![bare_node()];
        for id in &similar_ids {
            similar_ids_are_confused.push(container(&[], &[(variable, id)]));
        }
        clusters.push(similar_ids_are_confused);

        for similar_variable in [
            format!("{variable}S"),
            format!("LEADER_{variable}"),
            variable.to_lowercase(),
        ] {
            let other_variable_counts_as_id = vec![container(&[], &[(&similar_variable, "1")]); 2];
            clusters.push(other_variable_counts_as_id);
        }
    }
    clusters
}

/// R10, R11: `validate` accepts a cluster without defects.
pub fn validate_accepts_valid_clusters(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = valid_cluster().prop_map(|cluster| vec![validate(cluster)]);
    let fixed = nearly_defective_clusters().into_iter().map(validate_nodes).collect();
    let verdict = property
        .cases(32)
        .forall(scripts, reports_a_defect)
        .and_then(|| check_steps(property, fixed, reports_a_defect));

    let progress = Progress::new(
        &[validate_nodes(Vec::new()), validate_nodes(vec![container(&[0], &[])])],
        "a cluster without nodes and a node with port 0 are accepted too",
        |response| matches!(response, Response::validate(Err(_))),
    );
    property.require_progress(verdict, progress)
}

/// A change that makes a valid cluster defective.
#[derive(Debug, Clone, Copy)]
enum Damage {
    RemoveNodes,
    RemoveNetwork,
    RemoveImage,
    AddPortZero,
    RepeatPort,
    /// Adds two nodes with the same value of this variable.
    RepeatId(&'static str),
}

/// Applies `damage` to a cluster. Damage to a single node goes to the node that `victim` chooses.
fn damage_cluster(mut cluster: Cluster, damage: Damage, victim: Index) -> Cluster {
    let node = victim.get_mut(&mut cluster.nodes);
    match damage {
        Damage::RemoveNodes => cluster.nodes.clear(),
        Damage::RemoveNetwork => cluster.network.clear(),
        Damage::RemoveImage => node.image.clear(),
        Damage::AddPortZero => node.ports.push(0),
        Damage::RepeatPort => node.ports.extend([4000, 4000]),
        Damage::RepeatId(variable) => {
            let twin = container(&[80], &[(variable, "twin")]);
            cluster.nodes.extend([twin.clone(), twin]);
        }
    }
    cluster
}

/// Returns the nodes of clusters with one defective node: alone, and after valid nodes.
fn clusters_with_a_defective_node() -> Vec<Vec<Container>> {
    let late_repetition: Vec<u16> = (1..70).chain([68]).collect();
    let bad_ports: [&[u16]; 6] = [
        &[0],
        &[80, 0, 90],
        &[90, 80, 90],
        &[1, 2, 2, 3],
        &[65_535; 3],
        &late_repetition,
    ];

    let mut defective_nodes = bad_ports.map(|ports| container(ports, &[])).to_vec();
    defective_nodes.push(Container {
        image: String::new(),
        ..bare_node()
    });

    let mut clusters = Vec::new();
    for node in defective_nodes {
        clusters.push(vec![node.clone()]);
        clusters.push([numbered_nodes(2), vec![node]].concat());
    }
    clusters.push([numbered_nodes(MANY_NODES), vec![container(&[0], &[])]].concat());
    clusters
}

/// Returns the nodes of clusters with a repeated ID: in distant nodes that differ in all else, in
/// three equal nodes, and after many nodes.
fn clusters_with_a_repeated_id() -> Vec<Vec<Container>> {
    let mut clusters = Vec::new();
    for (variable, other_variable) in [(NODE_ID, BROKER_ID), (BROKER_ID, NODE_ID)] {
        for id in ["", "0", "007", "Node A"] {
            let mut first = container(&[90], &[(variable, id), (other_variable, "x")]);
            first.image = "other".to_owned();
            let unrelated = container(&[80], &[(variable, "z")]);
            let last = container(&[], &[(variable, id), (other_variable, "y")]);

            clusters.push(vec![first, bare_node(), unrelated, last]);
        }
        clusters.push(vec![container(&[80], &[(variable, "1")]); 3]);
    }
    clusters.push([numbered_nodes(MANY_NODES), vec![container(&[], &[(NODE_ID, "0")])]].concat());
    clusters
}

/// R10, R11: `validate` rejects a defective cluster and reports one of its defects.
pub fn validate_reports_a_defect_of_an_invalid_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let damage = select(vec![
        Damage::RemoveNodes,
        Damage::RemoveNetwork,
        Damage::RemoveImage,
        Damage::AddPortZero,
        Damage::RepeatPort,
        Damage::RepeatId(NODE_ID),
        Damage::RepeatId(BROKER_ID),
    ]);
    let scripts = (valid_cluster(), damage, any::<Index>())
        .prop_map(|(cluster, damage, victim)| vec![validate(damage_cluster(cluster, damage, victim))]);

    let mut fixed = vec![validate_nodes(Vec::new())];
    for count in [1, 2] {
        fixed.push(validate(Cluster {
            network: String::new(),
            nodes: numbered_nodes(count),
        }));
    }
    fixed.extend(clusters_with_a_defective_node().into_iter().map(validate_nodes));
    fixed.extend(clusters_with_a_repeated_id().into_iter().map(validate_nodes));

    property
        .cases(32)
        .forall(scripts, reports_a_defect)
        .and_then(|| check_steps(property, fixed, reports_a_defect))
}
