//! The protocol of EX14: IDs, buckets, routing tables and simulated networks.
//!
//! Nodes have numbers. For `m` up to 8, the first `2^m` nodes have distinct `m`-bit prefixes, so
//! bucket sizes do not depend on chance. Nodes 256 to 511 differ only in their last byte.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The bucket size of a node, and the number of nodes that store a value.
pub const K: usize = 20;

/// The first of the nodes whose IDs differ only in their last byte.
pub const FIRST_SIMILAR: u16 = 256;

/// The number of a node that sends requests but belongs to no network.
pub const REQUESTER: u16 = 200;

/// The address set without any address. See [`addresses`].
pub const NO_ADDRESSES: u8 = 0;

/// The address set with 20 addresses. See [`addresses`].
pub const MANY_ADDRESSES: u8 = 255;

/// The bytes of an identifier or of a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id(pub [u8; 32]);

impl fmt::Debug for Id {
    /// Formats a node of a network by its number, and any other ID by its digits.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Id([first_byte, .., last_byte]) = *self;
        let number_if_ordinary = u16::from(first_byte.reverse_bits());
        let number_if_similar = FIRST_SIMILAR + u16::from(last_byte);
        for number in [number_if_ordinary, number_if_similar] {
            if *self == node_id(number) {
                return write!(f, "n{number}");
            }
        }

        let digits: String = self.0.iter().map(|byte| format!("{byte:02x}")).collect();
        write!(f, "id(\"{digits}\")")
    }
}

/// A `NodeAddr`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Contact {
    /// The ID of the node.
    pub id: Id,
    /// The addresses of the node.
    pub addresses: Vec<String>,
}

/// The results of `Dht::store`, and of a `fetch` of the returned key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stored {
    /// The key that `store` returned.
    pub key: Id,
    /// The result of `fetch`.
    pub fetched: Result<Vec<u8>, ErrorKind>,
}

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

/// Returns the addresses that the number `address_set` stands for. Each set has one address, except
/// [`NO_ADDRESSES`] and [`MANY_ADDRESSES`], and no two sets share an address.
#[must_use]
pub fn addresses(address_set: u8) -> Vec<String> {
    const FIRST_PORT: u16 = 4001;

    let count = match address_set {
        NO_ADDRESSES => 0,
        MANY_ADDRESSES => 20,
        _ => 1,
    };
    let ports = FIRST_PORT..FIRST_PORT + count;
    ports
        .map(|port| format!("/ip4/127.0.0.{address_set}/tcp/{port}"))
        .collect()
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

runner::protocol! {
    /// The operations of EX14.
    pub trait Kademlia {
        /// Calls `xor_distance`.
        fn xor(id: Id, other: Id) -> Id => "{id:?}.xor_distance(&{other:?})";
        /// Calls `common_prefix_length`.
        fn common_prefix(id: Id, other: Id) -> usize => "{id:?}.common_prefix_length(&{other:?})";
        /// Calls `bit_at`.
        fn bit(id: Id, pos: u8) -> bool => "{id:?}.bit_at({pos})";
        /// Calls `NodeId::random` `count` times.
        fn random(count: u16) -> Vec<Id> => "(0..{count}).map(|_| NodeId::random())";
        /// Calls `NodeId::from_public_key`.
        fn public_key_id(key: Vec<u8>) -> Id => "NodeId::from_public_key(&{key:?})";
        /// Calls `Key::from_bytes`.
        fn key(data: Vec<u8>) -> Id => "Key::from_bytes(&{data:?})";
        /// Calls `Key::to_node_id`.
        fn key_as_id(key: Id) -> Id => "Key({key:?}).to_node_id()";

        /// Replaces the bucket with an empty one.
        fn bucket(k: u16) => "let mut bucket = KBucket::new({k});";
        /// Adds a contact to the bucket.
        fn bucket_add(id: Id, address_set: u8) => { format!("bucket.add(/* {id:?} at {:?} */);", addresses(*address_set)) };
        /// Returns the contacts of the bucket, sorted.
        fn bucket_nodes() -> Vec<Contact> => "bucket.nodes() /* sorted */";
        /// Returns whether the bucket is full.
        fn bucket_full() -> bool => "bucket.is_full()";

        /// Replaces the table with an empty one.
        fn table(local: Id, k: u16) => "let mut table = RoutingTable::new({local:?}, {k});";
        /// Adds a contact to the table.
        fn table_add(id: Id, address_set: u8) => { format!("table.add(/* {id:?} at {:?} */);", addresses(*address_set)) };
        /// Returns the closest contacts, in order.
        fn table_closest(target: Id, count: u16) -> Vec<Id> => "table.closest(&{target:?}, {count})";
        /// Returns all contacts of the table, sorted.
        fn table_all() -> Vec<Contact> => "table.all_nodes() /* sorted */";
        /// Calls `bucket_index`.
        fn table_bucket(id: Id) -> usize => "table.bucket_index(&{id:?})";

        /// Makes a network of nodes that know each other as well as their buckets allow.
        fn network(size: u16) => "// a network of {size} nodes, each pinged by up to 20 others of every prefix length";
        /// Bootstraps a node. Nodes are created on first use.
        fn join(node: u16, through: u16) -> Result<(), ErrorKind> => "n{node}.bootstrap(n{through}).await";
        /// Makes requests to a node fail.
        fn kill(node: u16) => "// n{node} dies";
        /// Makes a dead node answer again, with the state that it had.
        fn revive(node: u16) => "// n{node} answers again";
        /// Makes a node die when it is next sent a `Store`.
        fn kill_at_store(node: u16) => "// n{node} will die just before it receives a Store";
        /// Creates a node without a network.
        fn standalone(node: u16) => "let mut n{node} = KademliaNode::new(/* the ID of n{node} */);";
        /// Pings a node from the given addresses.
        fn ping_from(node: u16, from: Id, address_set: u8) => { format!("n{node}.handle_message(/* {from:?} at {:?} */, Ping);", addresses(*address_set)) };
        /// Returns the addresses that a node reports for a contact.
        fn addresses_of(node: u16, id: Id) -> Option<Vec<String>> => "n{node}.handle_message(n200, FindNode({id:?})) /* the addresses listed for {id:?} */";
        /// Passes a message to a node.
        fn handle(node: u16, from: Id, message: Message) -> Option<Message> => "n{node}.handle_message({from:?}, {message:?})";
        /// Stores values under many keys at a node. Returns how many it then does not return.
        fn count_lost_values(node: u16, keys: u32) -> usize => "/* for {keys} keys */ n{node}.handle_message(n1, Store(..)); /* then the keys without a ValueFound from */ n{node}.handle_message(n1, FindValue(..))";
        /// Puts values under many keys at a node. Returns how many acknowledged ones it then does
        /// not get.
        fn count_lost_puts(node: u16, keys: u32) -> usize => "/* for {keys} keys */ n{node}.put(..).await; /* then the keys without a value from */ n{node}.get(..).await";
        /// Calls `find_node`.
        fn find(node: u16, target: Id) -> Found => "n{node}.find_node({target:?}).await";
        /// Calls `put`. Returns the nodes that a `Store` has reached, sorted.
        fn put(node: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, ErrorKind> => "n{node}.put(Key({key:?}), vec!{value:?}).await /* the recipients of Store */";
        /// Gets a value.
        fn get(node: u16, key: Id) -> Result<Option<Vec<u8>>, ErrorKind> => "n{node}.get(&Key({key:?})).await";

        /// Stores and fetches data with a `Dht`.
        fn dht(data: Vec<u8>) -> Stored => "{{ let key = dht.store(&{data:?}).await?; (key, dht.fetch(&key).await) }}";
        /// Fetches a key from the `Dht`.
        fn dht_fetch(key: Id) -> Result<Vec<u8>, ErrorKind> => "dht.fetch(&Key({key:?})).await";
        /// Stores many items with the `Dht`. Returns how many acknowledged ones it then does not
        /// fetch.
        fn count_lost_items(items: u32) -> usize => "/* for {items} items */ dht.store(..).await; /* then the items that do not come back from */ dht.fetch(..).await";
        /// Calls `known_peers`.
        fn dht_peers() -> usize => "dht.known_peers()";
    }
    setup = |script| runner::default_setup(script, &[
        "let mut bucket = KBucket::new(20);",
        "let mut table = RoutingTable::new(NodeId([0; 32]), 20);",
    ]);
}
