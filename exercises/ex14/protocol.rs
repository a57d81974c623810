//! The protocol of EX14: IDs, buckets, routing tables and simulated networks.
//!
//! Nodes have numbers. For `m` up to 8, the first `2^m` nodes have distinct `m`-bit prefixes, so
//! bucket sizes do not depend on chance. Nodes 256 to 511 differ only in their last byte.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The bytes of an identifier or of a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id(pub [u8; 32]);

impl fmt::Debug for Id {
    /// Formats a node of a network by its number, and any other ID by its digits.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for number in [u16::from(self.0[0].reverse_bits()), 256 + u16::from(self.0[31])] {
            if *self == node_id(number) {
                return write!(f, "n{number}");
            }
        }
        let digits: String = self.0.iter().map(|byte| format!("{byte:02x}")).collect();
        write!(f, "id(\"{digits}\")")
    }
}

/// An ID and its addresses.
pub type Contact = (Id, Vec<String>);

/// A `KademliaMessage` without the addresses of its contacts.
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
pub enum ErrorKind {
    /// `NotFound`.
    NotFound,
    /// `Network`.
    Network,
    /// `BootstrapFailed`.
    BootstrapFailed,
}

/// The result and the requests of a lookup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// The returned nodes, in order.
    pub nodes: Vec<Id>,
    /// The recipients of the requests, in order.
    pub asked: Vec<Id>,
    /// The most requests in flight at once.
    pub max_in_flight: usize,
}

/// Returns the addresses that `version` stands for: none for 0, 20 for 255, and otherwise one.
#[must_use]
pub fn addresses(version: u8) -> Vec<String> {
    let count = match version {
        0 => 0,
        255 => 20,
        _ => 1,
    };
    (0..count)
        .map(|n| format!("/ip4/127.0.0.{version}/tcp/{}", 4001 + n))
        .collect()
}

/// Returns a pseudo-random ID.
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
    let Id(mut id) = spread(u64::from(number.min(256)) + 1_000_000);
    match number.to_be_bytes() {
        [0, low] => id[0] = low.reverse_bits(),
        [_, low] => id[31] = low,
    }
    Id(id)
}

runner::protocol! {
    /// The operations of EX14.
    pub trait Kademlia {
        /// The XOR distance.
        fn xor(a: Id, b: Id) -> Id => "{a:?}.xor_distance(&{b:?})";
        /// The common prefix.
        fn common(a: Id, b: Id) -> usize => "{a:?}.common_prefix_length(&{b:?})";
        /// A bit.
        fn bit(a: Id, pos: u8) -> bool => "{a:?}.bit_at({pos})";
        /// That many random identifiers.
        fn random(count: u16) -> Vec<Id> => "(0..{count}).map(|_| NodeId::random())";
        /// The identifier of a public key.
        fn public(key: Vec<u8>) -> Id => "NodeId::from_public_key(&{key:?})";
        /// The key of bytes.
        fn key(data: Vec<u8>) -> Id => "Key::from_bytes(&{data:?})";
        /// A key as an identifier.
        fn key_point(key: Id) -> Id => "Key({key:?}).to_node_id()";

        /// Replaces the bucket with an empty one.
        fn bucket(k: u16) => "let mut bucket = KBucket::new({k});";
        /// Adds to it.
        fn bucket_add(id: Id, version: u8) => { format!("bucket.add(/* {id:?} at {:?} */);", addresses(*version)) };
        /// Its contacts, sorted.
        fn bucket_nodes() -> Vec<Contact> => "bucket.nodes() /* sorted */";
        /// Whether it is full.
        fn bucket_full() -> bool => "bucket.is_full()";

        /// Replaces the table with an empty one.
        fn table(local: Id, k: u16) => "let mut table = RoutingTable::new({local:?}, {k});";
        /// Adds to it.
        fn table_add(id: Id, version: u8) => { format!("table.add(/* {id:?} at {:?} */);", addresses(*version)) };
        /// Returns the closest contacts, in order.
        fn table_closest(target: Id, count: u16) -> Vec<Id> => "table.closest(&{target:?}, {count})";
        /// All contacts, sorted.
        fn table_all() -> Vec<Contact> => "table.all_nodes() /* sorted */";
        /// The bucket of an identifier.
        fn table_bucket(id: Id) -> usize => "table.bucket_index(&{id:?})";

        /// Makes a network of nodes that know each other as well as their buckets allow.
        fn network(size: u16) => "// a network of {size} nodes, each pinged by up to 20 others of every prefix length";
        /// Bootstraps a node. Nodes are created on first use.
        fn join(n: u16, through: u16) -> Result<(), ErrorKind> => "n{n}.bootstrap(n{through}).await";
        /// Makes requests to a node fail.
        fn kill(n: u16) => "// n{n} dies";
        /// Makes a dead node answer again, with the state that it had.
        fn revive(n: u16) => "// n{n} answers again";
        /// Makes a node die when it is next sent a `Store`.
        fn kill_at_store(n: u16) => "// n{n} will die just before it receives a Store";
        /// Creates a node without a network.
        fn standalone(n: u16) => "let mut n{n} = KademliaNode::new(/* the ID of n{n} */);";
        /// Pings a node from the given addresses.
        fn ping_from(n: u16, from: Id, version: u8) => { format!("n{n}.handle_message(/* {from:?} at {:?} */, Ping);", addresses(*version)) };
        /// Returns the addresses that a node reports for a contact.
        fn addresses_of(n: u16, id: Id) -> Option<Vec<String>> => "n{n}.handle_message(n200, FindNode({id:?})) /* the addresses listed for {id:?} */";
        /// Passes a message to a node.
        fn handle(n: u16, from: Id, message: Message) -> Option<Message> => "n{n}.handle_message({from:?}, {message:?})";
        /// Stores values under many keys at a node. Returns how many it then does not return.
        fn count_lost_values(n: u16, keys: u32) -> usize => "/* for {keys} keys */ n{n}.handle_message(n1, Store(..)); /* then the keys without a ValueFound from */ n{n}.handle_message(n1, FindValue(..))";
        /// Puts values under many keys at a node. Returns how many acknowledged ones it then does
        /// not get.
        fn count_lost_puts(n: u16, keys: u32) -> usize => "/* for {keys} keys */ n{n}.put(..).await; /* then the keys without a value from */ n{n}.get(..).await";
        /// A lookup.
        fn find(n: u16, target: Id) -> Found => "n{n}.find_node({target:?}).await";
        /// Puts a value; gives the nodes that were asked to store it, sorted.
        fn put(n: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, ErrorKind> => "n{n}.put(Key({key:?}), vec!{value:?}).await /* the recipients of Store */";
        /// Gets a value.
        fn get(n: u16, key: Id) -> Result<Option<Vec<u8>>, ErrorKind> => "n{n}.get(&Key({key:?})).await";

        /// Stores and fetches data with a `Dht`.
        fn dht(data: Vec<u8>) -> (Id, Result<Vec<u8>, ErrorKind>) => "{{ let key = dht.store(&{data:?}).await?; (key, dht.fetch(&key).await) }}";
        /// Fetches a key from the `Dht`.
        fn dht_fetch(key: Id) -> Result<Vec<u8>, ErrorKind> => "dht.fetch(&Key({key:?})).await";
        /// Stores many items with the `Dht`. Returns how many acknowledged ones it then does not
        /// fetch.
        fn count_lost_items(items: u32) -> usize => "/* for {items} items */ dht.store(..).await; /* then the items that do not come back from */ dht.fetch(..).await";
        /// The peers of a `Dht` that is alone.
        fn dht_peers() -> usize => "dht.known_peers()";
    }
    setup = |script| runner::default_setup(script, &[
        "let mut bucket = KBucket::new(20);",
        "let mut table = RoutingTable::new(NodeId([0; 32]), 20);",
    ]);
}
