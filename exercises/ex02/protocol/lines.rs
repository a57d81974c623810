//! Renders steps as the lines of code that a report shows. To fit a screen, a struct appears
//! without the name of its type.

use crate::{AppendRequest, Call, Config, History, NodeIndex, NodeSet, Peer, Size, Slot, Timers, members, node_name};

/// The number of letters from `a` to `z`.
const LETTERS: u8 = 26;

/// Returns the variable of a single node. The name has a letter, because a slot is not a node ID.
pub fn variable(slot: Slot) -> String {
    let letter = char::from(b'a' + slot % LETTERS);
    format!("node_{letter}")
}

/// Returns the names of `nodes`, separated by commas.
fn list_names(nodes: Vec<NodeIndex>) -> String {
    if nodes.is_empty() {
        return "nobody".to_owned();
    }
    let names: Vec<String> = nodes.into_iter().map(node_name).collect();
    names.join(", ")
}

/// Renders the creation of all nodes of a cluster.
pub fn new_cluster(size: Size) -> String {
    let names = list_names((0..size.nodes()).collect());
    format!("let [{names}] = configs.map(RaftCore::new);")
}

/// Renders the call of a timeout `method`, with the other nodes that `node` reaches.
pub fn timeout(node: NodeIndex, reach: NodeSet, method: &str) -> String {
    let mut others = members(reach);
    others.retain(|other| *other != node);

    let name = node_name(node);
    format!("{name}.{method}(); // connected to {}", list_names(others))
}

/// Renders the step `crash_after`.
pub fn crash(node: NodeIndex, messages: u8) -> String {
    let name = node_name(node);
    let messages = messages.max(1);
    format!("// {name} will crash after {messages} message(s), and restart with its state")
}

/// Renders the step `heal`.
pub fn healing(reach: NodeSet, value: u32) -> String {
    let names = list_names(members(reach));
    format!("// {names} are connected: election, propose({value}), heartbeats")
}

/// Renders the creation of a single node.
pub fn new_node(slot: Slot, config: &Config) -> String {
    let Timers { min, max, heartbeat } = config.timers;
    let timers = if config.timers == Timers::USUAL {
        "..".to_owned()
    } else {
        format!("election_timeout_min: {min}, election_timeout_max: {max}, heartbeat_interval: {heartbeat}")
    };

    let fields = format!("node_id: {}, cluster: {:?}, {timers}", config.id, config.cluster);
    format!("let {} = RaftCore::new({{ {fields} }});", variable(slot))
}

/// Renders a look at the outputs of one `variant` of `RaftOutput`.
pub fn outputs(slot: Slot, variant: &str) -> String {
    format!("// {variant} in the last outputs of {}", variable(slot))
}

/// Renders a call to the single node in `slot`.
pub fn call(slot: Slot, call: &Call) -> String {
    let node = variable(slot);
    match *call {
        Call::ElectionTimeout => format!("{node}.on_election_timeout();"),
        Call::HeartbeatTimeout => format!("{node}.on_heartbeat_timeout();"),
        Call::RequestVote { from, term, last } => {
            let last = format!("last_log_index: {}, last_log_term: {}", last.index, last.term);
            format!("{node}.handle_request_vote({{ term: {term}, candidate_id: {from}, {last} }})")
        }
        Call::VoteResponse { from, term, granted } => {
            let response = format!("{{ term: {term}, vote_granted: {granted} }}");
            format!("{node}.handle_request_vote_response({from}, {response});")
        }
        Call::Append(part) => append(slot, &History::of(slot).request(part)),
        Call::Deliver(ref request) => append(slot, request),
        Call::AppendResponse { from, term, success } => {
            format!("{node}.handle_append_entries_response({from}, {{ term: {term}, success: {success}, .. }});")
        }
        Call::Acknowledge { from } => {
            format!("{node}.handle_append_entries_response({from}, {{ success: true, .. }});")
        }
        Call::Propose { value, count: 1 } => format!("{node}.propose({value})"),
        Call::Propose { value, count } => format!("for _ in 0..{count} {{ {node}.propose({value}); }}"),
    }
}

/// Renders heartbeats, and the positive responses of the follower `from`.
pub fn acknowledged(slot: Slot, from: Peer) -> String {
    let response = call(slot, &Call::Acknowledge { from });
    format!("{response} // after on_heartbeat_timeout(), repeated until all is sent")
}

/// Renders the delivery of an `AppendEntries`.
pub fn append(slot: Slot, request: &AppendRequest) -> String {
    format!("{}.handle_append_entries({request:?})", variable(slot))
}
