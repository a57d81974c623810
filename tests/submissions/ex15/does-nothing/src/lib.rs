//! EX15 : gestion d'un cluster.
//!
//! Tout compile et rien ne se passe.

use std::collections::HashMap;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// Identifiant d'un nœud.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u64);

/// Identifiant d'un shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ShardId(pub u32);

/// État d'un nœud.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NodeState {
    /// Il arrive.
    Joining,
    /// Il est là.
    Healthy,
    /// Il se tait depuis un temps surprenant.
    Suspected,
    /// Il se tait toujours : on le compte pour absent.
    Unreachable,
    /// Il part.
    Leaving,
    /// Il est parti.
    Left,
}

/// Ce que l'on sait d'un nœud.
#[derive(Debug, Clone)]
pub struct NodeInfo {
    /// Son identifiant.
    pub id: NodeId,
    /// Son adresse, `hôte:port` ; vide si elle est inconnue.
    pub addr: String,
    /// Son état.
    pub state: NodeState,
    /// Son dernier battement.
    pub last_heartbeat: Instant,
    /// Ses shards.
    pub shards: Vec<ShardId>,
    /// Le reste.
    pub metadata: HashMap<String, String>,
}

/// Détecteur de pannes φ.
pub struct PhiAccrualDetector {}

impl PhiAccrualDetector {
    /// Un détecteur qui n'a rien entendu.
    pub fn new(_threshold: f64, _max_samples: usize) -> Self {
        Self {}
    }

    /// Un battement, maintenant.
    pub fn heartbeat(&mut self) {}

    /// Ajout : un battement à un instant donné.
    pub fn heartbeat_at(&mut self, _at: Instant) {}

    /// Le niveau de suspicion après le silence de `last_heartbeat` à `now`.
    pub fn phi(&self, _now: Instant, _last_heartbeat: Instant) -> f64 {
        0.0
    }

    /// Si ce silence est suspect.
    pub fn is_suspected(&self, _now: Instant, _last_heartbeat: Instant) -> bool {
        false
    }
}

/// Algorithmes d'élection.
#[derive(Debug, Clone, Copy)]
pub enum LeaderElectionAlgorithm {
    /// Le plus grand identifiant gagne.
    Bully,
    /// Un jeton fait le tour de l'anneau.
    Ring,
    /// Une majorité de voix décide.
    RaftBased,
}

/// Messages d'élection.
#[derive(Debug, Clone)]
pub enum ElectionMessage {
    /// Un nœud se présente.
    Election {
        /// Lequel.
        from: NodeId,
    },
    /// Bully : un plus grand prend la suite. RaftBased : une voix.
    Ok {
        /// De qui.
        from: NodeId,
    },
    /// Un nœud a gagné.
    Coordinator {
        /// Lequel.
        leader: NodeId,
    },
    /// Anneau : le jeton.
    Token {
        /// Qui l'a vu passer.
        candidates: Vec<NodeId>,
    },
    /// Anneau : un nœud a gagné.
    Elected {
        /// Lequel.
        leader: NodeId,
    },
}

/// La part d'un nœud dans les élections.
pub struct LeaderElection {}

impl LeaderElection {
    /// Un nœud qui ne connaît ni pair ni leader.
    pub fn new(_local_id: NodeId, _algorithm: LeaderElectionAlgorithm) -> Self {
        Self {}
    }

    /// Ajout : les autres nœuds du cluster, désormais.
    pub fn set_peers(&mut self, _peers: &[NodeId]) {}

    /// Démarre une élection ; ce qu'il faut envoyer.
    pub fn start_election(&mut self) -> Vec<(NodeId, ElectionMessage)> {
        Vec::new()
    }

    /// Traite un message ; ce qu'il faut envoyer alors.
    pub fn handle_message(&mut self, _from: NodeId, _msg: ElectionMessage) -> Option<Vec<(NodeId, ElectionMessage)>> {
        None
    }

    /// Ajout : le délai de réponse est écoulé ; ce qu'il faut envoyer alors.
    pub fn on_timeout(&mut self) -> Vec<(NodeId, ElectionMessage)> {
        Vec::new()
    }

    /// Le leader actuel.
    pub fn leader(&self) -> Option<NodeId> {
        None
    }

    /// Si ce nœud est le leader.
    pub fn is_leader(&self) -> bool {
        false
    }
}

/// Un shard qui change de nœud.
#[derive(Debug)]
pub struct ShardMove {
    /// Le shard.
    pub shard: ShardId,
    /// Qui l'avait.
    pub from: NodeId,
    /// Qui l'a maintenant.
    pub to: NodeId,
}

/// Répartition des shards.
pub struct ShardManager {}

impl ShardManager {
    /// Des shards sans propriétaire.
    pub fn new(_num_shards: u32) -> Self {
        Self {}
    }

    /// Répartit les shards à neuf.
    pub fn assign(&self, _nodes: &[NodeId]) {}

    /// Rééquilibre en déplaçant le moins de shards possible ; ces déplacements.
    pub fn rebalance(&self, _nodes: &[NodeId]) -> Vec<ShardMove> {
        Vec::new()
    }

    /// Le propriétaire d'un shard.
    pub fn get_owner(&self, _shard: ShardId) -> Option<NodeId> {
        None
    }

    /// Définit le coordinateur.
    pub fn set_coordinator(&mut self, _coordinator: NodeId) {}
}

/// Résultat des sondes.
#[derive(Debug, Clone)]
pub struct HealthProbes {
    /// Le processus vit.
    pub liveness: bool,
    /// Il peut servir.
    pub readiness: bool,
    /// L'instant du contrôle.
    pub last_check: Instant,
}

/// Vérification de santé.
pub struct HealthChecker {}

impl HealthChecker {
    /// Un vérificateur ; une réponse qui tarde plus que `interval` n'en est pas une.
    pub fn new(_interval: Duration) -> Self {
        Self {}
    }

    /// Configure le chemin de la sonde de vie.
    pub fn with_liveness(self, _endpoint: &str) -> Self {
        self
    }

    /// Configure le chemin de la sonde de disponibilité.
    pub fn with_readiness(self, _endpoint: &str) -> Self {
        self
    }

    /// Exécute les deux sondes.
    pub async fn check(&self, _node: &NodeInfo) -> HealthProbes {
        HealthProbes {
            liveness: false,
            readiness: false,
            last_check: Instant::now(),
        }
    }
}

/// Configuration du cluster.
#[derive(Debug, Clone)]
pub struct ClusterConfig {
    /// L'intervalle attendu entre deux battements.
    pub heartbeat_interval: Duration,
    /// Le seuil de suspicion.
    pub phi_threshold: f64,
    /// L'algorithme d'élection.
    pub election_algorithm: LeaderElectionAlgorithm,
    /// Le nombre de shards.
    pub num_shards: u32,
}

impl Default for ClusterConfig {
    fn default() -> Self {
        Self {
            heartbeat_interval: Duration::ZERO,
            phi_threshold: 0.0,
            election_algorithm: LeaderElectionAlgorithm::Bully,
            num_shards: 0,
        }
    }
}

/// Ce qui peut échouer.
#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    /// La graine est injoignable.
    #[error("Failed to join cluster: {0}")]
    JoinFailed(String),
    /// Ce nœud n'est pas membre.
    #[error("Node not found: {0:?}")]
    NodeNotFound(NodeId),
    /// Il n'y a pas de leader.
    #[error("No leader elected")]
    NoLeader,
    /// Le réseau a échoué.
    #[error("Network error: {0}")]
    Network(String),
}

/// Le cluster, vu d'un nœud.
pub struct ClusterManager {}

impl ClusterManager {
    /// Un nœud qui n'a encore rejoint personne.
    pub fn new(_local_id: NodeId, _config: ClusterConfig) -> Self {
        Self {}
    }

    /// Rejoint le cluster.
    pub async fn join(&self, _seed: &str) -> Result<(), ClusterError> {
        Ok(())
    }

    /// Quitte le cluster.
    pub async fn leave(&self) -> Result<(), ClusterError> {
        Ok(())
    }

    /// Un battement, maintenant.
    pub fn on_heartbeat(&self, _from: NodeId) {}

    /// Ajout : un battement à un instant donné.
    pub fn on_heartbeat_at(&self, _from: NodeId, _at: Instant) {}

    /// Contrôle les membres, maintenant.
    pub async fn check_members(&self) -> Vec<NodeId> {
        Vec::new()
    }

    /// Ajout : contrôle les membres à un instant donné.
    pub fn check_members_at(&self, _now: Instant) -> Vec<NodeId> {
        Vec::new()
    }

    /// Les membres.
    pub fn members(&self) -> Vec<NodeInfo> {
        Vec::new()
    }

    /// S'abonne aux membres présents.
    pub fn subscribe(&self) -> watch::Receiver<Vec<NodeId>> {
        watch::channel(Vec::new()).1
    }

    /// Démarre une élection.
    pub async fn trigger_election(&mut self) {}

    /// Le leader actuel.
    pub fn leader(&self) -> Option<NodeId> {
        None
    }

    /// Les shards de ce nœud.
    pub fn my_shards(&self) -> Vec<ShardId> {
        Vec::new()
    }
}
