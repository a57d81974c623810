//! Renders steps as the lines of code that a report shows.

use crate::{
    AppendRequest, Call, Config, Entry, History, NodeIndex, NodeSet, Peer, Size, Slot, Timers, members, node_name,
};

/// The size of the largest cluster whose consecutive IDs are listed one by one.
const MAX_LISTED_IDS: u64 = 7;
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
    let nodes = size.nodes();
    let ids: Vec<u8> = (1..=nodes).collect();
    let variables: Vec<String> = ids.iter().map(|id| format!("mut n{id}")).collect();
    let variables = variables.join(", ");
    format!("let [{variables}] = {ids:?}.map(|id| RaftCore::new(config(id, 1..={nodes})));")
}

/// Renders the call of a timeout `method`, with the other nodes that `node` reaches.
pub fn timeout(node: NodeIndex, reach: NodeSet, method: &str) -> String {
    let mut others = members(reach);
    others.retain(|other| *other != node);

    let name = node_name(node);
    format!("{name}.{method}(); // {name} reaches {}", list_names(others))
}

/// Renders the step `crash_after`.
pub fn crash(node: NodeIndex, messages: u8) -> String {
    let name = node_name(node);
    let messages = messages.max(1);
    format!("// {name} will crash after sending or receiving {messages} message(s), and restart with its state")
}

/// Renders the step `heal`.
pub fn healing(reach: NodeSet, value: u32) -> String {
    let names = list_names(members(reach));
    format!("// {names} can talk: they elect a leader, it proposes {value} and sends heartbeats")
}

/// Renders the creation of a single node.
pub fn new_node(slot: Slot, config: &Config) -> String {
    let size = config.cluster.len() as u64;
    let has_consecutive_ids = config.cluster.iter().copied().eq(1..=size);
    let cluster = if has_consecutive_ids && size > MAX_LISTED_IDS {
        format!("(1..={size}).collect()")
    } else {
        format!("vec!{:?}", config.cluster)
    };

    let Timers { min, max, heartbeat } = config.timers;
    let timers = format!("election_timeout_min: {min}, election_timeout_max: {max}, heartbeat_interval: {heartbeat}");

    let literal = format!("RaftConfig {{ node_id: {}, cluster: {cluster}, {timers} }}", config.id);
    format!("let mut {} = RaftCore::<u32>::new({literal});", variable(slot))
}

/// Renders a look at the outputs of one `variant` of `RaftOutput`.
pub fn outputs(slot: Slot, variant: &str) -> String {
    format!("// {variant} in the outputs of {}'s last call", variable(slot))
}

/// Renders a call to the single node in `slot`.
pub fn call(slot: Slot, call: &Call) -> String {
    let node = variable(slot);
    match *call {
        Call::ElectionTimeout => format!("{node}.on_election_timeout();"),
        Call::HeartbeatTimeout => format!("{node}.on_heartbeat_timeout();"),
        Call::RequestVote { from, term, last } => {
            let last = format!("last_log_index: {}, last_log_term: {}", last.index, last.term);
            format!("{node}.handle_request_vote(RequestVoteRequest {{ term: {term}, candidate_id: {from}, {last} }})")
        }
        Call::VoteResponse { from, term, granted } => {
            let response = format!("RequestVoteResponse {{ term: {term}, vote_granted: {granted} }}");
            format!("{node}.handle_request_vote_response({from}, {response});")
        }
        Call::Append(part) => append(slot, &History::of(slot).request(part)),
        Call::Deliver(ref request) => append(slot, request),
        Call::AppendResponse { from, term, success } => append_response(&node, from, &term.to_string(), success),
        Call::Acknowledge { from } => append_response(&node, from, &format!("{node}.current_term()"), true),
        Call::Propose { value, count: 1 } => format!("{node}.propose({value})"),
        Call::Propose { value, count } => format!("for _ in 0..{count} {{ {node}.propose({value}); }}"),
    }
}

/// Renders heartbeats, and the positive responses of the follower `from`.
pub fn acknowledged(slot: Slot, from: Peer) -> String {
    let heartbeat = call(slot, &Call::HeartbeatTimeout);
    let response = call(slot, &Call::Acknowledge { from });
    format!("for _ in 0..=proposals {{ {heartbeat} {response} }}")
}

/// Renders the delivery of a response. `term` is a Rust expression.
fn append_response(node: &str, from: Peer, term: &str, success: bool) -> String {
    let fields = format!("term: {term}, success: {success}, ..hints_of_your_follower");
    format!("{node}.handle_append_entries_response({from}, AppendEntriesResponse {{ {fields} }});")
}

/// Renders the delivery of an `AppendEntries`.
pub fn append(slot: Slot, request: &AppendRequest) -> String {
    let fields = [
        format!("term: {}", request.term),
        format!("leader_id: {}", request.leader),
        format!("prev_log_index: {}", request.prev.index),
        format!("prev_log_term: {}", request.prev.term),
        format!("entries: {}", entries(&request.entries)),
        format!("leader_commit: {}", request.commit),
    ];

    let node = variable(slot);
    let fields = fields.join(", ");
    format!("{node}.handle_append_entries(AppendEntriesRequest {{ {fields} }})")
}

/// Renders a vector of entries. Three or more entries that differ only in their consecutive indices
/// are rendered as a range.
fn entries(entries: &[Entry]) -> String {
    let is_repetition = entries.windows(2).all(|pair| repeats(pair[0], pair[1]));
    if is_repetition && let [first, _, .., last] = entries {
        let entry = format!("LogEntry {{ term: {}, index, command: {} }}", first.term, first.value);
        return format!("({}..={}).map(|index| {entry}).collect()", first.index, last.index);
    }

    let mut literals = Vec::new();
    for Entry { index, term, value } in entries {
        literals.push(format!("LogEntry {{ term: {term}, index: {index}, command: {value} }}"));
    }
    format!("vec![{}]", literals.join(", "))
}

/// Returns whether `next` directly follows `entry`, and has the same term and command.
fn repeats(entry: Entry, next: Entry) -> bool {
    next.index == entry.index + 1 && next.term == entry.term && next.value == entry.value
}
