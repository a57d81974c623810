//! EX14 : table de hachage distribuée Kademlia.
//!
//! Tout compile et rien ne se passe.

use std::collections::HashMap;
use std::pin::Pin;
use std::sync::Arc;

/// Identifiant de nœud, 256 bits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct NodeId(pub [u8; 32]);
impl NodeId {
    /// Un identifiant aléatoire.
    pub fn random() -> Self {
        Self([0; 32])
    }
    /// L'identifiant d'une clé publique.
    pub fn from_public_key(_key: &[u8]) -> Self {
        Self([0; 32])
    }
    /// La distance XOR.
    pub fn xor_distance(&self, _other: &NodeId) -> NodeId {
        Self([0; 32])
    }
    /// Le bit à cette position, depuis le poids le plus fort.
    pub fn bit_at(&self, _pos: usize) -> bool {
        false
    }
    /// Le nombre de bits de tête communs.
    pub fn common_prefix_length(&self, _other: &NodeId) -> usize {
        0
    }
}

/// Clé d'une valeur : SHA-256 d'octets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key(pub [u8; 32]);
impl Key {
    /// La clé de ces octets.
    pub fn from_bytes(_data: &[u8]) -> Self {
        Self([0; 32])
    }
    /// Le point de mêmes octets.
    pub fn to_node_id(&self) -> NodeId {
        NodeId([0; 32])
    }
}

/// Un nœud et où le joindre.
#[derive(Debug, Clone)]
pub struct NodeAddr {
    /// Qui.
    pub id: NodeId,
    /// Où, par exemple `/ip4/127.0.0.1/tcp/4001`.
    pub addresses: Vec<String>,
}

/// Au plus `k` contacts d'une même longueur de préfixe.
#[derive(Debug)]
pub struct KBucket {}
impl KBucket {
    /// Construit l'objet, vide.
    pub fn new(_k: usize) -> Self {
        Self {}
    }
    /// Note qu'un nœud a été vu.
    pub fn add(&mut self, _node: NodeAddr) {}
    /// Les contacts.
    pub fn nodes(&self) -> &[NodeAddr] {
        &[]
    }
    /// Si le seau tient `k` contacts.
    pub fn is_full(&self) -> bool {
        false
    }
}

/// Les contacts d'un nœud, par longueur de préfixe.
pub struct RoutingTable {}
impl RoutingTable {
    /// Construit l'objet, vide.
    pub fn new(_local_id: NodeId, _k: usize) -> Self {
        Self {}
    }
    /// Le seau d'un identifiant.
    pub fn bucket_index(&self, _id: &NodeId) -> usize {
        0
    }
    /// Note qu'un nœud a été vu.
    pub fn add(&mut self, _node: NodeAddr) {}
    /// Les `count` contacts les plus proches, triés.
    pub fn closest(&self, _target: &NodeId, _count: usize) -> Vec<NodeAddr> {
        Vec::new()
    }
    /// Tous les contacts.
    pub fn all_nodes(&self) -> Vec<NodeAddr> {
        Vec::new()
    }
}

/// Requêtes et réponses.
#[derive(Debug, Clone)]
pub enum KademliaMessage {
    /// Es-tu là ?
    Ping,
    /// Oui.
    Pong,
    /// Qui est proche ?
    FindNode {
        /// La cible.
        target: NodeId,
    },
    /// Les plus proches que je connaisse.
    NodesFound {
        /// Les contacts.
        nodes: Vec<NodeAddr>,
    },
    /// Garde ceci.
    Store {
        /// La clé.
        key: Key,
        /// La valeur.
        value: Vec<u8>,
    },
    /// C'est fait.
    StoreAck,
    /// Qui a cette valeur ?
    FindValue {
        /// La clé.
        key: Key,
    },
    /// La voici.
    ValueFound {
        /// La valeur.
        value: Vec<u8>,
    },
    /// Pas moi.
    ValueNotFound {
        /// Les contacts plus proches.
        closer_nodes: Vec<NodeAddr>,
    },
}

/// La réponse à une requête, quand elle sera là.
pub type Reply = Pin<Box<dyn Future<Output = Result<KademliaMessage, DhtError>> + Send>>;
/// Porte les requêtes aux autres nœuds ; chaque appel finit.
pub trait Transport: Send + Sync {
    /// Envoie une requête et rend la réponse du destinataire.
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply;
}

/// Un nœud du réseau.
pub struct KademliaNode {
    /// Les valeurs gardées ici.
    pub storage: HashMap<Key, Vec<u8>>,
}
impl KademliaNode {
    /// Construit l'objet, vide.
    pub fn new(_id: NodeId) -> Self {
        Self {
            storage: HashMap::new(),
        }
    }
    /// Un nœud relié aux autres (ajout au texte du cours).
    pub fn with_transport(_local: NodeAddr, _transport: Arc<dyn Transport>) -> Self {
        Self {
            storage: HashMap::new(),
        }
    }
    /// Rejoint le réseau d'un nœud connu.
    pub async fn bootstrap(&mut self, _bootstrap: NodeAddr) -> Result<(), DhtError> {
        Ok(())
    }
    /// Les 20 nœuds vivants les plus proches, triés.
    pub async fn find_node(&self, _target: NodeId) -> Vec<NodeAddr> {
        Vec::new()
    }
    /// Range une valeur sur les 20 nœuds les plus proches.
    pub async fn put(&mut self, _key: Key, _value: Vec<u8>) -> Result<(), DhtError> {
        Ok(())
    }
    /// La valeur d'une clé, où qu'elle soit.
    pub async fn get(&self, _key: &Key) -> Result<Option<Vec<u8>>, DhtError> {
        Ok(None)
    }
    /// Répond à un message.
    pub fn handle_message(&mut self, _from: NodeAddr, _msg: KademliaMessage) -> Option<KademliaMessage> {
        None
    }
}

/// Des données rangées sous leur empreinte.
pub struct Dht {}
impl Dht {
    /// Construit l'objet, vide.
    pub async fn new(_listen_addr: &str) -> Result<Self, DhtError> {
        Ok(Self {})
    }
    /// Range des données.
    pub async fn store(&mut self, _data: &[u8]) -> Result<Key, DhtError> {
        Ok(Key([0; 32]))
    }
    /// Rend des données, ou `NotFound`.
    pub async fn fetch(&self, _key: &Key) -> Result<Vec<u8>, DhtError> {
        Ok(Vec::new())
    }
    /// Le nombre de contacts.
    pub fn known_peers(&self) -> usize {
        0
    }
}

/// Ce qui peut échouer.
#[derive(Debug, thiserror::Error)]
pub enum DhtError {
    /// Clé introuvable.
    #[error("Key not found")]
    NotFound,
    /// Nœud injoignable.
    #[error("Network error: {0}")]
    Network(String),
    /// Le nœud d'amorçage ne répond pas.
    #[error("Bootstrap failed")]
    BootstrapFailed,
}
