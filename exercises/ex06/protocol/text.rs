//! Formats the parts of the calls that reports show.

use crate::{Client, Reader, Slot, Step, key_bytes, offset_entries, topic_name};

/// Formats the creation of a broker whose configuration differs from the default in `fields`.
pub fn new_broker_text(fields: &str) -> String {
    format!("let mut broker = MessageBroker::new(BrokerConfig {{ {fields}, .. }});")
}

/// Formats a call of `create_topic`.
pub fn create_text(topic: Slot, partitions: u16, retention_ms: Option<u64>, max_size: Option<usize>) -> String {
    let name = topic_name(topic);
    let limits = match (retention_ms, max_size) {
        (None, None) => "..".to_owned(),
        (Some(_), None) => format!("retention_ms: {retention_ms:?}, .."),
        _ => format!("retention_ms: {retention_ms:?}, max_message_size: {max_size:?}"),
    };
    format!("broker.create_topic(TopicConfig {{ name: {name:?}, partitions: {partitions}, {limits} }})")
}

/// Formats a topic as the argument of a call.
pub fn topic_text(topic: Slot) -> String {
    format!("{:?}", topic_name(topic))
}

/// Formats a group and a consumer as the first two arguments of a call.
pub fn client_text(client: Client) -> String {
    format!("{:?}, {:?}", client.group_id(), client.consumer_id())
}

/// Formats the group and the consumer of `reader` as the first two arguments of a call.
pub fn reader_text(reader: &Reader) -> String {
    format!("{:?}, {:?}", reader.group, reader.consumer)
}

/// Formats the arguments that all seeks share.
pub fn seek_text(client: Client, topic: Slot, partition: u32) -> String {
    format!("{}, {}, {partition}", client_text(client), topic_text(topic))
}

/// Formats a call of `join_group`, given the text of its last two arguments.
pub fn join_text(client: Client, subscription: &str) -> String {
    let group = client.group_id();
    let consumer = client.consumer_id();
    format!("broker.join_group({group:?}, {consumer:?}, {subscription})")
}

/// Formats a call of `leave_group`.
pub fn leave_text(client: Client) -> String {
    format!("broker.leave_group({})", client_text(client))
}

/// Formats a call of `poll`.
pub fn poll_text(client: Client, max: usize) -> String {
    format!("broker.poll({}, {max}, ..)", client_text(client))
}

/// Formats a call of `method` with the offset of the `nth` message that `client` holds.
pub fn nth_held_text(method: &str, client: Client, nth: u8) -> String {
    let offset = match nth {
        0 => "/* first held offset */".to_owned(),
        _ => format!(
            "/* offset of held message no. {}, wrapping around */",
            u16::from(nth) + 1
        ),
    };
    format!("broker.{method}({}, {offset})", client_text(client))
}

/// Formats a call of `method` with an offset in partition 0 of each listed topic.
pub fn offsets_text(method: &str, client: Client, offsets: &[(Slot, u64)]) -> String {
    let entries = offset_entries(offsets);
    format!("broker.{method}({}, HashMap::from({entries:?}))", client_text(client))
}

/// Formats the key of a message.
pub fn key_text(key: Option<u8>) -> String {
    match key {
        Some(key) => format!("Some(b\"{}\")", key_bytes(key).escape_ascii()),
        None => "None".to_owned(),
    }
}

/// Formats the messages of a batch, given their keys. A run of equal keys is shown once.
pub fn batch_text(keys: &[Option<u8>]) -> String {
    let mut messages = Vec::new();
    for run in keys.chunk_by(|key, next_key| key == next_key) {
        let message = format!("Message {{ key: {}, .. }}", key_text(run[0]));
        match run.len() {
            1 => messages.push(message),
            count => messages.push(format!("{message} /* {count} times */")),
        }
    }
    messages.join(", ")
}

/// Formats a message of which only the key matters.
pub fn message_text(key: Option<u8>) -> String {
    match key {
        Some(key) => format!("/* key \"{}\" */", key_bytes(key).escape_ascii()),
        None => "/* no key */".to_owned(),
    }
}

/// Returns the lines that precede a printed script.
pub fn setup_lines(script: &[Step]) -> Vec<String> {
    let mut lines = vec!["let mut broker = MessageBroker::new(BrokerConfig::default());"];
    if joins_unknown_topic(script) {
        lines.push("// Topics that do not exist are left out of the calls of `join_group`.");
    }
    runner::default_setup(script, &lines)
}

/// Returns whether a step `join` names a topic that the driver does not pass on.
fn joins_unknown_topic(script: &[Step]) -> bool {
    let mut existing: Vec<Slot> = Vec::new();
    for step in script {
        match step {
            Step::create { topic, .. } | Step::create_with { topic, .. } => existing.push(*topic),
            Step::delete { topic } => existing.retain(|other| other != topic),
            Step::join { topics, .. } if topics.iter().any(|topic| !existing.contains(topic)) => return true,
            _ => {}
        }
    }
    false
}
