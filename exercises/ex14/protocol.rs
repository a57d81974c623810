//! The protocol of EX14: identifiers, buckets, tables, and small networks whose nodes talk through
//! the driver.
//!
//! Nodes of a network have numbers. Their identifiers are spread evenly: of the first `2^m` numbers each has another
//! prefix of `m` bits, for `m` up to 8, so that how full a bucket is does not depend on chance.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The bytes of an identifier or of a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id(pub [u8; 32]);

impl fmt::Debug for Id {
    /// Formats a node of a network by its number, and any other ID by its digits.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let number = u16::from(self.0[0].reverse_bits());
        if *self == node_id(number) {
            return write!(f, "n{number}");
        }
        let digits: String = self.0.iter().map(|byte| format!("{byte:02x}")).collect();
        write!(f, "id(\"{digits}\")")
    }
}

/// A contact: who, and where.
pub type Contact = (Id, Vec<String>);

/// What a message says. Contacts are named without their addresses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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

/// The kind of an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// `NotFound`.
    NotFound,
    /// `Network`.
    Network,
    /// `BootstrapFailed`.
    BootstrapFailed,
}

/// What a lookup gave, and what it took.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// The nodes, in the order in which they came.
    pub nodes: Vec<Id>,
    /// Who was asked, in order.
    pub asked: Vec<Id>,
    /// The most requests that were under way at a time.
    pub at_once: usize,
}

/// The address of a contact, as it is the n-th time that it is told.
#[must_use]
pub fn address(version: u8) -> String {
    format!("/ip4/127.0.0.{version}/tcp/4001")
}

/// An identifier that a number stands for, as good as random.
#[must_use]
pub fn spread(seed: u64) -> Id {
    let mut state = seed;
    Id(std::array::from_fn(|_| {
        state = state.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (state ^ (state >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        ((mixed ^ (mixed >> 31)) & 0xFF) as u8
    }))
}

/// The identifier of a node of a network.
#[must_use]
pub fn node_id(number: u16) -> Id {
    let Id(mut id) = spread(u64::from(number) + 1_000_000);
    let [high, low] = number.to_be_bytes();
    id[0] = low.reverse_bits();
    id[1] ^= high;
    Id(id)
}

/// The XOR distance.
#[must_use]
pub fn distance(a: &Id, b: &Id) -> Id {
    Id(std::array::from_fn(|at| a.0[at] ^ b.0[at]))
}

/// How many leading bits are the same.
#[must_use]
pub fn prefix(a: &Id, b: &Id) -> usize {
    let Id(distance) = distance(a, b);
    let first = distance.iter().position(|byte| *byte != 0);
    first.map_or(256, |at| at * 8 + distance[at].leading_zeros() as usize)
}

runner::protocol! {
    /// Everything that EX14 can be asked to do.
    pub trait Kademlia {
        /// The XOR distance.
        fn xor(a: Id, b: Id) -> Id => "{a:?}.xor_distance(&{b:?})";
        /// The common prefix.
        fn common(a: Id, b: Id) -> usize => "{a:?}.common_prefix_length(&{b:?})";
        /// A bit.
        fn bit(a: Id, pos: u8) -> bool => "{a:?}.bit_at({pos})";
        /// That many random identifiers.
        fn random(count: u8) -> Vec<Id> => "(0..{count}).map(|_| NodeId::random())";
        /// The identifier of a public key.
        fn public(key: Vec<u8>) -> Id => "NodeId::from_public_key(&{key:?})";
        /// The key of bytes.
        fn key(data: Vec<u8>) -> Id => "Key::from_bytes(&{data:?})";
        /// A key as an identifier.
        fn key_point(key: Id) -> Id => "Key({key:?}).to_node_id()";

        /// Makes the bucket new.
        fn bucket(k: u8) => "let mut bucket = KBucket::new({k});";
        /// Adds to it.
        fn bucket_add(id: Id, version: u8) => { format!("bucket.add(/* {id:?} at {} */);", address(*version)) };
        /// Its contacts, sorted.
        fn bucket_nodes() -> Vec<Contact> => "bucket.nodes() /* sorted */";
        /// Whether it is full.
        fn bucket_full() -> bool => "bucket.is_full()";

        /// Makes the table new.
        fn table(local: Id, k: u8) => "let mut table = RoutingTable::new({local:?}, {k});";
        /// Adds to it.
        fn table_add(id: Id, version: u8) => { format!("table.add(/* {id:?} at {} */);", address(*version)) };
        /// The closest contacts, as they come.
        fn table_closest(target: Id, count: u8) -> Vec<Id> => "table.closest(&{target:?}, {count})";
        /// All contacts, sorted.
        fn table_all() -> Vec<Contact> => "table.all_nodes() /* sorted */";
        /// The bucket of an identifier.
        fn table_bucket(id: Id) -> usize => "table.bucket_index(&{id:?})";

        /// Makes a network of nodes that know each other as well as their buckets allow.
        fn network(size: u16) => "// a network of {size} nodes, each pinged by up to 20 others of every prefix length";
        /// A node joins through another one; each comes into being when it is first named.
        fn join(n: u16, through: u16) -> Result<(), Refusal> => "n{n}.bootstrap(n{through}).await";
        /// A node is gone: it answers no more.
        fn kill(n: u16) => "// n{n} dies";
        /// A message from somebody with that identifier.
        fn handle(n: u16, from: Id, message: Message) -> Option<Message> => "n{n}.handle_message({from:?}, {message:?})";
        /// A lookup.
        fn find(n: u16, target: Id) -> Found => "n{n}.find_node({target:?}).await";
        /// Puts a value; gives the nodes that were asked to store it, sorted.
        fn put(n: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, Refusal> => "n{n}.put(Key({key:?}), vec!{value:?}).await /* and whom it asked to store */";
        /// Gets a value.
        fn get(n: u16, key: Id) -> Result<Option<Vec<u8>>, Refusal> => "n{n}.get(&Key({key:?})).await";

        /// Stores and fetches data with a `Dht`.
        fn dht(data: Vec<u8>) -> (Id, Result<Vec<u8>, Refusal>) => "{{ let key = dht.store(&{data:?}).await?; (key, dht.fetch(&key).await) }}";
        /// Fetches what was never stored.
        fn dht_missing(key: Id) -> Result<Vec<u8>, Refusal> => "dht.fetch(&Key({key:?})).await";
        /// The peers of a `Dht` that is alone.
        fn dht_peers() -> usize => "dht.known_peers()";
    }
}
