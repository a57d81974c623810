//! Generators that several checks share.

use ex10_protocol::{Fault, Kind, Lifetime, NODES, Node, Plan, Step, steps::*};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::CERTAIN;
use crate::judge::calls::send_one;
use crate::judge::plans::{action, run_plan};

pub const KINDS: [Kind; 3] = [Kind::Bidirectional, Kind::AsymmetricAtoB, Kind::AsymmetricBtoA];

/// The number of nodes between which the critical checks send messages.
pub const PROBED_NODES: Node = 4;
/// The number of nodes that generated rules name. With so few nodes, rules often overlap.
pub const RULE_NODES: Node = 3;

/// Generates one of `names`.
pub fn named(names: &'static [&'static str]) -> impl Strategy<Value = String> {
    select(names).prop_map(str::to_owned)
}

/// Generates the sender or the receiver of a rule. `None` matches any node.
pub fn endpoint() -> impl Strategy<Value = Option<Node>> {
    option::of(0..RULE_NODES)
}

/// Returns the steps that send one message on each link between the probed nodes.
pub fn probe_links() -> Vec<Step> {
    let mut steps = Vec::new();
    for from in 0..PROBED_NODES {
        for to in 0..PROBED_NODES {
            if from != to {
                steps.push(send_one(from, to));
            }
        }
    }
    steps
}

/// The group of a partition that a node is in.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Group {
    A,
    B,
    Neither,
}

/// Generates a partition with one of the `lifetimes`. Its groups are disjoint, may be empty, and
/// often leave some nodes out.
pub fn any_partition(lifetimes: &'static [Lifetime]) -> impl Strategy<Value = Step> {
    let group_of_each_node = vec(select(&[Group::A, Group::B, Group::Neither]), usize::from(NODES));

    (group_of_each_node, select(&KINDS), select(lifetimes))
        .prop_map(|(groups, kind, life)| partition(members(&groups, Group::A), members(&groups, Group::B), kind, life))
}

/// Returns the nodes that are in the group `wanted`.
fn members(group_of_each_node: &[Group], wanted: Group) -> Vec<Node> {
    let is_member = |node: &Node| group_of_each_node[usize::from(*node)] == wanted;
    (0..NODES).filter(is_member).collect()
}

/// Like [`any_partition`], but both groups have a node. A partition with an empty group blocks
/// nothing, so a panic on it does no harm.
pub fn effective_partition(lifetimes: &'static [Lifetime]) -> impl Strategy<Value = Step> {
    let group_sizes = select(&[[1, 1], [1, 1], [1, 2], [2, 1], [2, 2], [1, 3], [3, 1]]);
    let nodes = Just(Vec::from_iter(0..PROBED_NODES)).prop_shuffle();

    (nodes, group_sizes, select(&KINDS), select(lifetimes)).prop_map(|(nodes, [size_a, size_b], kind, life)| {
        let (group_a, others) = nodes.split_at(size_a);
        partition(group_a.to_vec(), others[..size_b].to_vec(), kind, life)
    })
}

/// Generates a partition, a latency or a certain loss among the first `node_count` nodes.
pub fn network_fault(node_count: Node) -> impl Strategy<Value = Fault> {
    let nodes = |sizes| subsequence(Vec::from_iter(0..node_count), sizes).prop_shuffle();
    prop_oneof![
        2 => (select(&KINDS), nodes(2..=4)).prop_map(|(kind, nodes)| Fault::NetworkPartition(kind, nodes)),
        1 => (1..50_000_u32, nodes(1..=1)).prop_map(|(micros, nodes)| Fault::NetworkLatency(micros, nodes)),
        1 => nodes(1..=2).prop_map(|nodes| Fault::NetworkDrop(CERTAIN, nodes)),
    ]
}

pub fn any_action() -> impl Strategy<Value = Plan> {
    (1..=3_u32).prop_map(action)
}

pub fn action_or_wait() -> impl Strategy<Value = Plan> {
    prop_oneof![2 => any_action(), 1 => (0..50_000_u32).prop_map(Plan::Wait)]
}

/// Generates the steps of a scenario: `simple_step`s, some of them in nested loops.
pub fn plan_of(simple_step: impl Strategy<Value = Plan> + 'static) -> impl Strategy<Value = Vec<Plan>> {
    const MAX_DEPTH: u32 = 3;
    const TYPICAL_SIZE: u32 = 12;
    const TYPICAL_BODY: u32 = 4;

    let step = simple_step.prop_recursive(MAX_DEPTH, TYPICAL_SIZE, TYPICAL_BODY, |inner| {
        (0..4_u32, vec(inner, 0..4)).prop_map(|(count, body)| Plan::Loop(count, body))
    });
    vec(step, 0..6)
}

/// Generates the call that runs one of `plans`.
pub fn run_of(plans: impl Strategy<Value = Vec<Plan>>) -> impl Strategy<Value = Step> {
    plans.prop_map(|plan| run_plan(&plan))
}
