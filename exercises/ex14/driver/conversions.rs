//! Converts between the types of the protocol and the types of the submission.

use ex14::{DhtError, KademliaMessage, Key, NodeAddr, NodeId};
use ex14_protocol::{Contact, ErrorKind, Id, Message, addresses, node_id};
use runner::sorting::sort;

pub(super) fn contact(id: Id, address_set: u8) -> NodeAddr {
    NodeAddr {
        id: NodeId(id.0),
        addresses: addresses(address_set),
    }
}

/// Returns the ID and the address of the node with this number.
pub(super) fn member(number: u16) -> NodeAddr {
    // The address sets from 1 to 254 have exactly one address.
    let address_set = 1 + (number % 254) as u8;
    contact(node_id(number), address_set)
}

/// Returns a different key for each number.
pub(super) fn numbered_key(number: u32) -> Key {
    let mut bytes = [0; 32];
    bytes[..4].copy_from_slice(&number.to_le_bytes());
    Key(bytes)
}

pub(super) fn ids(nodes: &[NodeAddr]) -> Vec<Id> {
    nodes.iter().map(|node| Id(node.id.0)).collect()
}

pub(super) fn sorted_contacts(nodes: &[NodeAddr]) -> Vec<Contact> {
    let mut contacts = Vec::new();
    for node in nodes {
        contacts.push(Contact {
            id: Id(node.id.0),
            addresses: node.addresses.clone(),
        });
    }
    sort(&mut contacts);
    contacts
}

/// Returns the label of a message in diagrams.
pub(super) fn label(message: &KademliaMessage) -> &'static str {
    match message {
        KademliaMessage::Ping => "Ping",
        KademliaMessage::Pong => "Pong",
        KademliaMessage::FindNode { .. } => "FindNode",
        KademliaMessage::NodesFound { .. } => "NodesFound",
        KademliaMessage::Store { .. } => "Store",
        KademliaMessage::StoreAck => "StoreAck",
        KademliaMessage::FindValue { .. } => "FindValue",
        KademliaMessage::ValueFound { .. } => "ValueFound",
        _ => "ValueNotFound",
    }
}

pub(super) fn error_kind(error: DhtError) -> ErrorKind {
    match error {
        DhtError::NotFound => ErrorKind::NotFound,
        DhtError::Network(_) => ErrorKind::Network,
        DhtError::BootstrapFailed => ErrorKind::BootstrapFailed,
    }
}

/// Converts `message` to the submission's type. All listed contacts get the same address.
pub(super) fn to_api(message: Message) -> KademliaMessage {
    let contacts = |ids: Vec<Id>| ids.into_iter().map(|id| contact(id, 1)).collect();
    match message {
        Message::Ping => KademliaMessage::Ping,
        Message::Pong => KademliaMessage::Pong,
        Message::FindNode(target) => KademliaMessage::FindNode {
            target: NodeId(target.0),
        },
        Message::NodesFound(nodes) => KademliaMessage::NodesFound { nodes: contacts(nodes) },
        Message::Store(key, value) => KademliaMessage::Store { key: Key(key.0), value },
        Message::StoreAck => KademliaMessage::StoreAck,
        Message::FindValue(key) => KademliaMessage::FindValue { key: Key(key.0) },
        Message::ValueFound(value) => KademliaMessage::ValueFound { value },
        Message::ValueNotFound(nodes) => KademliaMessage::ValueNotFound {
            closer_nodes: contacts(nodes),
        },
    }
}

/// Converts a message of the submission, and drops the addresses of the listed contacts.
pub(super) fn from_api(message: KademliaMessage) -> Message {
    match message {
        KademliaMessage::Ping => Message::Ping,
        KademliaMessage::Pong => Message::Pong,
        KademliaMessage::FindNode { target } => Message::FindNode(Id(target.0)),
        KademliaMessage::NodesFound { nodes } => Message::NodesFound(ids(&nodes)),
        KademliaMessage::Store { key, value } => Message::Store(Id(key.0), value),
        KademliaMessage::StoreAck => Message::StoreAck,
        KademliaMessage::FindValue { key } => Message::FindValue(Id(key.0)),
        KademliaMessage::ValueFound { value } => Message::ValueFound(value),
        KademliaMessage::ValueNotFound { closer_nodes } => Message::ValueNotFound(ids(&closer_nodes)),
    }
}
