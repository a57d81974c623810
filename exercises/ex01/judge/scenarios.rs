//! Fixed scripts for inputs that the random ones lack: similar IDs, uneven weights, many nodes and
//! long membership histories.

use ex01_protocol::{HEAVY, SIMILAR, Slot, Step, steps::*};

use crate::judge::{RING, ring};

/// The slot for single-node rings.
const ALONE: Slot = 100;

/// More nodes, or rounds of changes, than a `u8` counts.
const PAST_U8: u16 = 260;

/// Enough nodes for more than 10,000 points, if each unit of weight has five.
const MANY_NODES: u16 = 1100;

/// Returns scripts that run `queries` between membership changes. Small rings come first.
pub fn all(replication: u8, queries: &[Step]) -> Vec<Vec<Step>> {
    let mut scripts = small(replication, queries);
    scripts.push(changes(1, replication, &[0, 3, 6, HEAVY], queries));
    scripts.push(changes(1, replication, &Vec::from_iter(0..PAST_U8), queries));
    let mut long = [ring(RING, 1, replication, &[0, 1, 2]), queries.to_vec()].concat();
    long.extend((0..PAST_U8).flat_map(|round| [remove_node(RING, round % 3), add_node(RING, round % 3)]));
    long.extend_from_slice(queries);
    scripts.push(long);
    scripts
}

/// Like [`all`], but only with small rings, which are also emptied and used again.
pub fn small(replication: u8, queries: &[Step]) -> Vec<Vec<Step>> {
    let script = |nodes: Vec<u16>| {
        let mut script = changes(3, replication, &nodes, queries);
        let removals = nodes.iter().map(|n| remove_node(RING, *n));
        for change in removals.chain([add_node(RING, nodes[1]), add_node(RING, nodes[0])]) {
            script.push(change);
            script.extend_from_slice(queries);
        }
        script
    };
    vec![script(vec![0, 1, 10, 11]), script(SIMILAR.collect())]
}

/// Returns a script that runs `queries` while a ring grows very large and then loses all but its
/// newest nodes, and again on a new ring of those.
pub fn growth(replication: u8, queries: &[Step]) -> Vec<Step> {
    let virtual_nodes = 5;
    let nodes = Vec::from_iter((0..MANY_NODES).filter(|n| !SIMILAR.contains(n)));
    let (oldest, newest) = nodes.split_at(nodes.len() - 3);

    let mut script = ring(RING, virtual_nodes, replication, &[]);
    for joining in oldest.chunks(100).chain([newest]) {
        script.extend(joining.iter().map(|n| add_node(RING, *n)));
        script.extend_from_slice(queries);
    }

    script.extend(oldest.iter().map(|n| remove_node(RING, *n)));
    script.extend_from_slice(queries);

    script.extend(ring(RING, virtual_nodes, replication, newest));
    script.extend_from_slice(queries);
    script
}

/// Like [`all`], but each script first reads the points of each of its nodes.
pub fn with_points(replication: u8, queries: &[Step]) -> Vec<Vec<Step>> {
    let prefixed = |script: Vec<Step>| {
        let Step::create { virtual_nodes, .. } = script[0] else {
            unreachable!("a scenario first creates its ring")
        };
        let nodes = script[1..].iter().map_while(|step| match step {
            Step::add_node { n, .. } => Some(*n),
            _ => None,
        });
        [read_points(virtual_nodes, replication, &Vec::from_iter(nodes)), script].concat()
    };
    all(replication, queries).into_iter().map(prefixed).collect()
}

/// Returns steps that read the points of each node on a ring of its own.
pub fn read_points(virtual_nodes: u16, replication: u8, nodes: &[u16]) -> Vec<Step> {
    let read = |n: &u16| [ring(ALONE, virtual_nodes, replication, &[*n]), vec![points(ALONE)]].concat();
    nodes.iter().flat_map(read).collect()
}

/// Returns `query` for evenly spaced positions, including both ends of the hash space.
pub fn around(query: impl Fn(u64) -> Step) -> Vec<Step> {
    (0..=15).map(|part| query(u64::MAX / 15 * part)).collect()
}

fn changes(virtual_nodes: u16, replication: u8, nodes: &[u16], queries: &[Step]) -> Vec<Step> {
    let (first, second, last) = (nodes[0], nodes[1], nodes[nodes.len() - 1]);
    let phases = [
        ring(RING, virtual_nodes, replication, nodes),
        vec![remove_node(RING, first)],
        // The member count stays the same, which exposes caches that depend on it.
        vec![remove_node(RING, last), add_node(RING, first)],
        vec![remove_node(RING, last), add_node(RING, second)],
        vec![add_node(RING, last)],
        Vec::new(),
    ];
    phases.join(queries)
}
