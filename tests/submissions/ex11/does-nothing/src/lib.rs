//! EX11 CapAnalyzer : simulateur de systèmes répartis sous partition.
//!
//! Tout compile et rien ne se passe.

#![allow(non_camel_case_types, reason = "le squelette")]

use std::collections::HashMap;

/// Les propriétés du théorème CAP.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapProperty {
    /// Cohérence.
    Consistency,
    /// Disponibilité.
    Availability,
    /// Tolérance au partitionnement.
    PartitionTolerance,
}

/// Les deux propriétés qu'un système garde.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapClassification {
    /// Cohérent sous partition.
    CP,
    /// Disponible sous partition.
    AP,
    /// Sans partition seulement.
    CA,
}

impl CapClassification {
    /// Les deux propriétés du nom (ajout).
    pub fn properties(self) -> [CapProperty; 2] {
        [CapProperty::Consistency; 2]
    }
}

/// Extension PACELC.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PacelcBehavior {
    /// Cohérence dans les deux cas.
    PC_EC,
    /// Disponibilité, sinon latence.
    PA_EL,
    /// Cohérence, sinon latence.
    PC_EL,
    /// Disponibilité, sinon cohérence.
    PA_EC,
}

/// Niveaux de cohérence, du plus faible au plus fort.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConsistencyLevel {
    /// À terme.
    Eventual,
    /// Par session.
    Session,
    /// Causale.
    Causal,
    /// Séquentielle.
    Sequential,
    /// Linéarisable.
    Linearizable,
}

/// Quorums.
#[derive(Debug, Clone)]
pub struct QuorumConfig {
    /// Nombre de nœuds.
    pub n: u32,
    /// Quorum d'écriture.
    pub w: u32,
    /// Quorum de lecture.
    pub r: u32,
}

impl QuorumConfig {
    /// Vrai quand les quorums se recoupent.
    pub fn is_strongly_consistent(&self) -> bool {
        false
    }

    /// Des quorums qui se recoupent.
    pub fn strong(n: u32) -> Self {
        Self { n, w: 0, r: 0 }
    }

    /// Un nœud suffit.
    pub fn available(n: u32) -> Self {
        Self { n, w: 0, r: 0 }
    }
}

/// Les refus.
#[derive(Debug, thiserror::Error)]
pub enum CapError {
    /// Trop peu de nœuds joignables.
    #[error("Quorum not met: needed {needed}, got {got}")]
    QuorumNotMet {
        /// Nœuds nécessaires.
        needed: u32,
        /// Nœuds joignables.
        got: u32,
    },
    /// La partition interdit l'opération.
    #[error("Partition detected")]
    PartitionUnavailable,
}

/// Une écriture acquittée.
#[derive(Debug, Clone)]
pub struct WriteResult {
    /// Version.
    pub version: u64,
    /// Nœuds qui l'ont reçue.
    pub acks: u32,
}

/// Une lecture.
#[derive(Debug, Clone)]
pub struct ReadResult {
    /// Valeur, si elle existe.
    pub value: Option<Vec<u8>>,
    /// Version.
    pub version: u64,
}

/// Comparaison des nœuds.
#[derive(Debug, Clone)]
pub struct ConsistencyCheck {
    /// Vrai si tous ont la même version.
    pub consistent: bool,
    /// Version de chaque nœud, 0 s'il n'en a pas.
    pub versions: HashMap<String, u64>,
}

/// Le simulateur.
pub struct CapSimulator {}

impl CapSimulator {
    /// Crée un état neuf.
    pub fn new(_num_nodes: u32, _classification: CapClassification) -> Self {
        Self {}
    }

    /// Remplace les quorums.
    pub fn with_quorum(self, _config: QuorumConfig) -> Self {
        self
    }

    /// Le choix du système selon PACELC (ajout).
    pub fn pacelc(&self) -> PacelcBehavior {
        PacelcBehavior::PC_EC
    }

    /// Sépare ces nœuds des autres.
    pub async fn create_partition(&mut self, _nodes: Vec<String>) {}

    /// Déplace le client (ajout).
    pub fn connect(&mut self, _node: &str) {}

    /// Termine la partition.
    pub async fn heal_partition(&mut self) {}

    /// Écrit.
    pub async fn write(&mut self, _key: &str, _value: Vec<u8>) -> Result<WriteResult, CapError> {
        Ok(WriteResult { version: 0, acks: 0 })
    }

    /// Lit.
    pub async fn read(&mut self, _key: &str, _level: ConsistencyLevel) -> Result<ReadResult, CapError> {
        Ok(ReadResult {
            value: None,
            version: 0,
        })
    }

    /// Compare tous les nœuds.
    pub async fn check_consistency(&self, _key: &str) -> ConsistencyCheck {
        ConsistencyCheck {
            consistent: false,
            versions: HashMap::new(),
        }
    }
}

/// Les garanties d'une session.
#[derive(Debug)]
pub struct SessionGuarantees {
    /// Lire ses écritures.
    pub read_your_writes: bool,
    /// Lectures monotones.
    pub monotonic_reads: bool,
    /// Écritures monotones.
    pub monotonic_writes: bool,
}

/// Une session.
pub struct ClientSession {}

impl ClientSession {
    /// Crée un état neuf.
    pub fn new(_guarantees: SessionGuarantees) -> Self {
        Self {}
    }

    /// Écrit.
    pub async fn write(
        &mut self,
        _sim: &mut CapSimulator,
        _key: &str,
        _value: Vec<u8>,
    ) -> Result<WriteResult, CapError> {
        Ok(WriteResult { version: 0, acks: 0 })
    }

    /// Lit.
    pub async fn read(
        &mut self,
        _sim: &mut CapSimulator,
        _key: &str,
        _level: ConsistencyLevel,
    ) -> Result<ReadResult, CapError> {
        Ok(ReadResult {
            value: None,
            version: 0,
        })
    }
}
