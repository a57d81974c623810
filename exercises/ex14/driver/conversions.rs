//! Converts between the types of the protocol and the types of the submission.

use ex14::{DhtError, KademliaMessage, Key, NodeAddr, NodeId};
use ex14_protocol::{ErrorKind, Id, Message, addresses, node_id};
use runner::errors::*;
use runner::sorting::sort;
use std::cell::RefCell;

thread_local! {
/// The addresses of all contacts, if the current script has set them.
pub(super) static SHARED_ADDRESSES: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
/// The first addresses in the current script that were not those of their contact.
pub(super) static WRONG_ADDRESSES: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

pub(super) fn contact(id: Id) -> NodeAddr {
    let shared = SHARED_ADDRESSES.with_borrow(Clone::clone);
    NodeAddr {
        id: NodeId(id.0),
        addresses: shared.unwrap_or_else(|| addresses(id)),
    }
}

/// Returns the ID of a contact that comes from the submission, and records wrong addresses.
pub(super) fn checked_id(node: &NodeAddr) -> Id {
    let is_wrong = SHARED_ADDRESSES.with_borrow(|shared| {
        let Some(shared) = shared else { return false };
        let lacks_one = shared.iter().any(|address| !node.addresses.contains(address));
        lacks_one || node.addresses.iter().any(|address| !shared.contains(address))
    });

    if is_wrong && WRONG_ADDRESSES.with_borrow(Option::is_none) {
        WRONG_ADDRESSES.set(Some(node.addresses.clone()));
    }
    Id(node.id.0)
}

/// Returns the ID and the address of the node with this number.
pub(super) fn member(number: u16) -> NodeAddr {
    contact(node_id(number))
}

pub(super) fn ids(nodes: &[NodeAddr]) -> Vec<Id> {
    nodes.iter().map(checked_id).collect()
}

pub(super) fn sorted_ids(nodes: &[NodeAddr]) -> Vec<Id> {
    let mut ids = ids(nodes);
    sort(&mut ids);
    ids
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
        _ => ErrorKind::Other(AnyError(&error).variant()),
    }
}

/// Converts `message` to the submission's type.
pub(super) fn to_api(message: Message) -> KademliaMessage {
    let contacts = |ids: Vec<Id>| ids.into_iter().map(contact).collect();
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
#[allow(unreachable_patterns, reason = "a submission may have more variants")]
pub(super) fn from_api(message: KademliaMessage) -> Option<Message> {
    let converted = match message {
        KademliaMessage::Ping => Message::Ping,
        KademliaMessage::Pong => Message::Pong,
        KademliaMessage::FindNode { target } => Message::FindNode(Id(target.0)),
        KademliaMessage::NodesFound { nodes } => Message::NodesFound(ids(&nodes)),
        KademliaMessage::Store { key, value } => Message::Store(Id(key.0), value),
        KademliaMessage::StoreAck => Message::StoreAck,
        KademliaMessage::FindValue { key } => Message::FindValue(Id(key.0)),
        KademliaMessage::ValueFound { value } => Message::ValueFound(value),
        KademliaMessage::ValueNotFound { closer_nodes } => Message::ValueNotFound(ids(&closer_nodes)),
        _ => return None,
    };
    Some(converted)
}
