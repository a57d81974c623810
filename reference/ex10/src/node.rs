//! Node names, and the filters that rules apply to them.

/// The name of a node.
pub type NodeId = String;

/// Returns whether a rule's sender and receiver filters match a message. `None` matches any node.
pub(crate) fn matches_route(rule_from: &Option<NodeId>, rule_to: &Option<NodeId>, from: &NodeId, to: &NodeId) -> bool {
    rule_from.as_ref().is_none_or(|node| node == from) && rule_to.as_ref().is_none_or(|node| node == to)
}
