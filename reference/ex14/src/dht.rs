//! Content-addressed storage on top of Kademlia.

use crate::{DhtError, KademliaNode, Key, NodeAddr, NodeId};

/// A node wrapper that stores and fetches data by its hash.
pub struct Dht {
    node: KademliaNode,
}

impl Dht {
    /// Creates a single-node DHT with the given address and a random ID.
    ///
    /// # Errors
    ///
    /// Currently never fails, because no socket is opened.
    ///
    /// ```
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() {
    /// let dht = ex14::Dht::new("/ip4/127.0.0.1/tcp/4001").await.expect("it is alone");
    /// assert_eq!(dht.known_peers(), 0);
    /// # }
    /// ```
    pub async fn new(listen_addr: &str) -> Result<Self, DhtError> {
        let local = NodeAddr {
            id: NodeId::draw(),
            addresses: vec![listen_addr.to_owned()],
        };
        let node = KademliaNode::build(local, None);
        Ok(Self { node })
    }

    /// Stores `data` and returns its key, the SHA-256 hash of the data.
    ///
    /// # Errors
    ///
    /// See [`KademliaNode::put`].
    ///
    /// ```
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() {
    /// let mut dht = ex14::Dht::new("/ip4/127.0.0.1/tcp/4001").await.expect("it is alone");
    /// assert!(dht.store(b"data").await.is_ok());
    /// # }
    /// ```
    pub async fn store(&mut self, data: &[u8]) -> Result<Key, DhtError> {
        let key = Key::from_bytes(data);
        self.node.put(key, data.to_vec()).await?;
        Ok(key)
    }

    /// Fetches the data stored under `key`.
    ///
    /// # Errors
    ///
    /// Returns [`DhtError::NotFound`] if no node has the key.
    ///
    /// ```
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() {
    /// let dht = ex14::Dht::new("/ip4/127.0.0.1/tcp/4001").await.expect("it is alone");
    /// assert!(dht.fetch(&ex14::Key([0; 32])).await.is_err());
    /// # }
    /// ```
    pub async fn fetch(&self, key: &Key) -> Result<Vec<u8>, DhtError> {
        self.node.get(key).await?.ok_or(DhtError::NotFound)
    }

    /// Returns the number of contacts in the routing table.
    ///
    /// ```
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() {
    /// let dht = ex14::Dht::new("/ip4/127.0.0.1/tcp/4001").await.expect("it is alone");
    /// assert_eq!(dht.known_peers(), 0);
    /// # }
    /// ```
    pub fn known_peers(&self) -> usize {
        self.node.routing_table.contacts().count()
    }
}
