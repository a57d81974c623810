//! The protocol of EX14: IDs, buckets, routing tables and simulated networks.
//!
//! Nodes have numbers. For `m` up to 8, the first `2^m` nodes have distinct `m`-bit prefixes, so
//! bucket sizes do not depend on chance. Nodes 256 to 511 differ only in their last byte.

use std::fmt;

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

/// The bucket size of a node, and the number of nodes that store a value.
pub const K: usize = 20;

/// The first of the nodes whose IDs differ only in their last byte.
pub const FIRST_SIMILAR: u16 = 256;

/// The number of a node that sends requests but belongs to no network.
pub const REQUESTER: u16 = 200;

/// The bytes of an identifier or of a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id(pub [u8; 32]);

impl Id {
    /// Returns the number of the node that has this ID, if there is one.
    fn node_number(self) -> Option<u16> {
        let Id([first_byte, .., last_byte]) = self;
        let number_if_ordinary = u16::from(first_byte.reverse_bits());
        let number_if_similar = FIRST_SIMILAR + u16::from(last_byte);
        [number_if_ordinary, number_if_similar]
            .into_iter()
            .find(|number| self == node_id(*number))
    }

    /// Returns the first and the last digits. Contacts of a table start with repeats of one byte,
    /// so the digits after those repeats are kept.
    fn abbreviate(self) -> String {
        let Id(bytes) = self;
        let repeats = bytes.iter().take_while(|byte| **byte == bytes[0]).count();
        match repeats {
            0..29 => format!("0x{}..{:02x}", hex(&bytes[..repeats + 2]), bytes[31]),
            32 => format!("[{:#04x}; 32]", bytes[0]),
            _ => format!("0x{}", hex(&bytes)),
        }
    }

    /// Returns the text of the `Key` with these bytes.
    fn key_text(self) -> String {
        let digits = self.abbreviate();
        match self.node_number() {
            Some(number) if number < FIRST_SIMILAR => format!("Key({digits} /* n{number}.id */)"),
            _ => format!("Key({digits})"),
        }
    }
}

impl fmt::Debug for Id {
    /// Formats a node of a network by its number, and any other ID by its digits.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.node_number() {
            Some(number) => write!(f, "n{number}"),
            None => f.write_str(&self.abbreviate()),
        }
    }
}

/// The result of `xor_distance`, which is shown with all its digits.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Distance(pub [u8; 32]);

impl fmt::Debug for Distance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "0x{}", hex(&self.0))
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns the text of `bytes`, with long repetitions written like `[1; 70000]`.
#[must_use]
pub fn bytes_text(bytes: &[u8]) -> String {
    let runs = bytes.chunk_by(|left, right| left == right);
    let runs: Vec<String> = runs.map(|run| format!("[{}; {}]", run[0], run.len())).collect();
    let is_long = bytes.len() > 8;
    match runs.len() {
        1 if is_long => runs.concat(),
        2..=4 if is_long => format!("[{}].concat()", runs.join(", ")),
        _ => format!("{bytes:?}"),
    }
}

/// The results of `Dht::store`, and of a `fetch` of the returned key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stored {
    /// The key that `store` returned.
    pub key: Id,
    /// The result of `fetch`.
    pub fetched: Result<Vec<u8>, ErrorKind>,
}

impl fmt::Debug for Stored {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = self.key.key_text();
        match &self.fetched {
            Ok(data) => write!(f, "({key}, Ok({}))", bytes_text(data)),
            Err(error) => write!(f, "({key}, Err({error:?}))"),
        }
    }
}

/// A `KademliaMessage` without the addresses of its contacts.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// `Ping`.
    Ping,
    /// `Pong`.
    Pong,
    /// `FindNode`.
    FindNode(Id),
    /// `NodesFound`.
    NodesFound(Vec<Id>),
    /// `Store`.
    Store(Id, Vec<u8>),
    /// `StoreAck`.
    StoreAck,
    /// `FindValue`.
    FindValue(Id),
    /// `ValueFound`.
    ValueFound(Vec<u8>),
    /// `ValueNotFound`.
    ValueNotFound(Vec<Id>),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ping => f.write_str("Ping"),
            Self::Pong => f.write_str("Pong"),
            Self::FindNode(target) => write!(f, "FindNode {{ target: {target:?} }}"),
            Self::NodesFound(nodes) => write!(f, "NodesFound {{ nodes: {nodes:?} }}"),
            Self::Store(key, value) => write!(f, "Store {{ key: {}, value: {} }}", key.key_text(), bytes_text(value)),
            Self::StoreAck => f.write_str("StoreAck"),
            Self::FindValue(key) => write!(f, "FindValue {{ key: {} }}", key.key_text()),
            Self::ValueFound(value) => write!(f, "ValueFound {{ value: {} }}", bytes_text(value)),
            Self::ValueNotFound(nodes) => write!(f, "ValueNotFound {{ closer_nodes: {nodes:?} }}"),
        }
    }
}

/// The kind of an error.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorKind {
    /// `NotFound`.
    NotFound,
    /// Any other error.
    Other(ErrorVariant),
}

impl fmt::Debug for ErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotFound => f.write_str("NotFound"),
            Self::Other(error) => write!(f, "{error:?}"),
        }
    }
}

/// The result and the requests of a lookup.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// The returned nodes, in order.
    pub nodes: Vec<Id>,
    /// The number of requests.
    pub requests: usize,
    /// The most requests in flight at once.
    pub max_in_flight: usize,
}

impl fmt::Debug for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:?} /* requests: {}, at most {} at a time */",
            self.nodes, self.requests, self.max_in_flight
        )
    }
}

/// Returns the addresses of a node. Nothing listens there.
#[must_use]
pub fn addresses(id: Id) -> Vec<String> {
    let Id([first, second, .., last]) = id;
    vec![format!("/ip4/127.{first}.{second}.{last}/tcp/4001")]
}

/// Returns an ID that depends only on `seed`. Each byte is an output of the generator SplitMix64.
#[must_use]
pub fn pseudo_random_id(seed: u64) -> Id {
    let mut state = seed;
    Id(std::array::from_fn(|_| {
        state = state.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (state ^ (state >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        ((mixed ^ (mixed >> 31)) & 0xFF) as u8
    }))
}

/// Returns the ID of the node with this number.
///
/// The ID of an ordinary node starts with the reversed bits of its number, which spreads
/// consecutive nodes evenly. From [`FIRST_SIMILAR`] on, the number sets only the last byte.
#[must_use]
pub fn node_id(number: u16) -> Id {
    /// Keeps the IDs of nodes apart from the IDs with small seeds, which checks use as keys.
    const FIRST_SEED: u64 = 1_000_000;

    let seed = FIRST_SEED + u64::from(number.min(FIRST_SIMILAR));
    let Id(mut bytes) = pseudo_random_id(seed);

    let [_, low_byte] = number.to_be_bytes();
    if number < FIRST_SIMILAR {
        bytes[0] = low_byte.reverse_bits();
    } else {
        bytes[31] = low_byte;
    }
    Id(bytes)
}

/// Returns the lines that a counterexample shows before `script`.
fn setup_lines(script: &[Step]) -> Vec<String> {
    let mut lines = vec![
        "let mut bucket = KBucket::new(20);",
        "let mut table = RoutingTable::new([0; 32], 20);",
        "let mut dht = Dht::new(..).await?;",
    ];

    let has_similar_nodes = script.iter().any(|step| match step {
        Step::table_add { id } | Step::handle { from: id, .. } => id.node_number() >= Some(FIRST_SIMILAR),
        _ => false,
    });
    if has_similar_nodes {
        lines.push("// the IDs of n256, n257, ... differ only in their last byte: 0, 1, ...");
    }
    runner::default_setup(script, &lines)
}

runner::protocol! {
    /// The operations of EX14.
    pub trait Kademlia {
        /// Calls `xor_distance`.
        fn xor(id: Id, other: Id) -> Distance => {
            format!("let a = 0x{}; let b = 0x{}; a.xor_distance(&b)", hex(&id.0), hex(&other.0))
        };
        /// Calls `common_prefix_length`.
        fn common_prefix(id: Id, other: Id) -> usize => {
            format!("let a = 0x{}; let b = 0x{}; a.common_prefix_length(&b)", hex(&id.0), hex(&other.0))
        };
        /// Calls `bit_at`.
        fn bit(id: Id, pos: u8) -> bool => {
            let index = usize::from(*pos / 8);
            format!("let a = 0x{}; a.bit_at({pos}) // a.0[{index}] = {:#010b}", hex(&id.0), id.0[index])
        };
        /// Calls `NodeId::random` `count` times.
        fn random(count: u16) -> Vec<Id> => "(0..{count}).map(|_| NodeId::random())";
        /// Calls `NodeId::from_public_key`.
        fn public_key_id(key: Vec<u8>) -> Id => {
            format!("NodeId::from_public_key(&{})", bytes_text(key))
        };

        /// Gives all later contacts the same addresses.
        fn set_addresses(addresses: Vec<String>) => "// from now on, each contact has the addresses {addresses:?}";
        /// Returns the first wrong addresses that the submission has returned or sent for a contact.
        fn wrong_addresses() -> Option<Vec<String>> => "// the first changed addresses in a result, a response or a request";
        /// Replaces the bucket with an empty one.
        fn bucket(k: u16) => "let mut bucket = KBucket::new({k});";
        /// Adds a contact to the bucket.
        fn bucket_add(id: Id) => "bucket.add({id:?});";
        /// Returns the contacts of the bucket, sorted.
        fn bucket_nodes() -> Vec<Id> => "bucket.nodes() /* sorted */";
        /// Returns whether the bucket is full.
        fn bucket_full() -> bool => "bucket.is_full()";

        /// Replaces the table with an empty one.
        fn table(local: Id, k: u16) => "let mut table = RoutingTable::new({local:?}, {k});";
        /// Adds a contact to the table.
        fn table_add(id: Id) => "table.add({id:?});";
        /// Returns the closest contacts, in order.
        fn table_closest(target: Id, count: u16) -> Vec<Id> => "table.closest(&{target:?}, {count})";
        /// Returns all contacts of the table, sorted.
        fn table_all() -> Vec<Id> => "table.all_nodes() /* sorted */";
        /// Calls `bucket_index`.
        fn table_bucket(id: Id) -> usize => "table.bucket_index(&{id:?})";

        /// Passes a message to a node that `KademliaNode::new` has made with the ID of n0.
        fn receive(from: u16, message: Message) -> Option<Message> => "n0.handle_message(n{from}, {message:?})";

        /// Makes a network of nodes that know each other as well as their buckets allow.
        fn network(size: u16) => "// a network of {size} nodes, whose buckets were filled by requests";
        /// Bootstraps a node. Nodes are created on first use.
        fn join(node: u16, through: u16) -> Result<(), ErrorKind> => "n{node}.bootstrap(n{through}).await";
        /// Makes requests to a node fail.
        fn kill(node: u16) => "// n{node} dies";
        /// Makes a dead node answer again, with the state that it had.
        fn revive(node: u16) => "// n{node} answers again";
        /// Makes a node die when it is next sent a `Store`.
        fn kill_at_store(node: u16) => "// n{node} will die just before it receives a Store";
        /// Lets ten minutes pass on every clock, after which a node no longer avoids a contact that has failed.
        fn idle() => "// ten minutes pass";
        /// Passes a message to a node.
        fn handle(node: u16, from: Id, message: Message) -> Option<Message> => "n{node}.handle_message({from:?}, {message:?})";
        /// Calls `find_node`.
        fn find(node: u16, target: Id) -> Found => "n{node}.find_node({target:?}).await";
        /// Calls `find_node` twice on one node, and polls both calls in turn.
        fn find_both(node: u16, first: Id, second: Id) -> (Vec<Id>, Vec<Id>) =>
            "join!(n{node}.find_node({first:?}), n{node}.find_node({second:?}))";
        /// Calls `put`. Returns the nodes that a `Store` has reached, sorted.
        fn put(node: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, ErrorKind> => {
            format!("n{node}.put({}, vec!{}).await /* the recipients of Store */", key.key_text(), bytes_text(value))
        };
        /// Gets a value.
        fn get(node: u16, key: Id) -> Result<Option<Vec<u8>>, ErrorKind> => {
            format!("n{node}.get(&{}).await", key.key_text())
        };

        /// Stores and fetches data with a `Dht`. Returns `None` if `store` refuses.
        fn dht(data: Vec<u8>) -> Option<Stored> => {
            format!("let key = dht.store(&{}).await.ok()?; Some((key, dht.fetch(&key).await))", bytes_text(data))
        };
        /// Fetches a key from the `Dht`.
        fn dht_fetch(key: Id) -> Result<Vec<u8>, ErrorKind> => {
            format!("dht.fetch(&{}).await", key.key_text())
        };
        /// Calls `known_peers`.
        fn dht_peers() -> usize => "dht.known_peers()";
    }
    setup = setup_lines;

    refusal = |_, responses| match responses.last()? {
        Response::find(found) => Some(found.nodes.is_empty()),
        _ => None,
    };
}
