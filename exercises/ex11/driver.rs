//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

use ex11::{CapClassification, CapError, CapProperty, CapSimulator, ClientSession, ConsistencyLevel};
use ex11::{PacelcBehavior, QuorumConfig, SessionGuarantees};
use ex11_protocol::{Holding, Kind, Level, Refusal, Systems, listed, name_of};
use runner::block_on;
use std::collections::{BTreeMap, BTreeSet};
use std::mem;

/// The system of a script, and its clients.
#[derive(Default)]
pub struct Driver {
    system: Option<CapSimulator>,
    size: u8,
    sessions: BTreeMap<u8, ClientSession>,
    /// The highest version so far.
    newest: u64,
    /// What was written, by key and version.
    written: BTreeMap<(String, u64), u64>,
}

impl Driver {
    /// Requires an explicit setup step, so that counterexamples show the configuration.
    fn system(&mut self) -> Result<&mut CapSimulator, Refusal> {
        self.system.as_mut().ok_or(Refusal::Unmade)
    }

    fn session_of(&mut self, s: u8) -> Result<(&mut ClientSession, &mut CapSimulator), Refusal> {
        let session = self.sessions.get_mut(&s).ok_or(Refusal::Unmade)?;
        Ok((session, self.system.as_mut().ok_or(Refusal::Unmade)?))
    }

    fn start(&mut self, system: CapSimulator, size: u8) {
        self.system = Some(system);
        self.size = size;
        // Sessions may be what a submission lacks: nothing is asked of them here.
        drop(mem::take(&mut self.sessions));
        self.newest = 0;
        self.written.clear();
    }

    /// Takes note of an acknowledged write; whether its version is above all earlier ones.
    fn note(&mut self, key: String, value: u64, version: u64) -> bool {
        let is_newest = version > self.newest;
        self.newest = self.newest.max(version);
        self.written.insert((key, version), value);
        is_newest
    }
}

fn refusal(error: CapError) -> Refusal {
    match error {
        CapError::QuorumNotMet { needed, got } => Refusal::Quorum { needed, got },
        _ => Refusal::Partition,
    }
}

fn bytes(value: u64) -> Vec<u8> {
    value.to_le_bytes().to_vec()
}

/// The value of such bytes; of others, one that nobody writes.
fn value_of(bytes: Vec<u8>) -> u64 {
    <[u8; 8]>::try_from(bytes).map_or(u64::MAX, u64::from_le_bytes)
}

fn kind_of(kind: Kind) -> CapClassification {
    match kind {
        Kind::CP => CapClassification::CP,
        Kind::AP => CapClassification::AP,
        Kind::CA => CapClassification::CA,
    }
}

fn level_of(level: Level) -> ConsistencyLevel {
    match level {
        Level::Eventual => ConsistencyLevel::Eventual,
        Level::Session => ConsistencyLevel::Session,
        Level::Causal => ConsistencyLevel::Causal,
        Level::Sequential => ConsistencyLevel::Sequential,
        Level::Linearizable => ConsistencyLevel::Linearizable,
    }
}

impl Systems for Driver {
    fn simulate(&mut self, kind: Kind, n: u8, w: u8, r: u8) {
        let quorum = QuorumConfig {
            n: n.into(),
            w: w.into(),
            r: r.into(),
        };
        self.start(CapSimulator::new(n.into(), kind_of(kind)).with_quorum(quorum), n);
    }

    fn simulate_plain(&mut self, kind: Kind, n: u8) {
        self.start(CapSimulator::new(n.into(), kind_of(kind)), n);
    }

    fn partition(&mut self, nodes: u8) {
        let side = listed(nodes);
        let are_some = !side.is_empty() && side.len() < usize::from(self.size);
        if are_some
            && side.iter().all(|node| *node < self.size)
            && let Ok(system) = self.system()
        {
            block_on(system.create_partition(side.into_iter().map(name_of).collect()));
        }
    }

    fn connect(&mut self, node: u8) {
        if node < self.size
            && let Ok(system) = self.system()
        {
            system.connect(&name_of(node));
        }
    }

    fn heal(&mut self) {
        if let Ok(system) = self.system() {
            block_on(system.heal_partition());
        }
    }

    fn write(&mut self, key: String, value: u64) -> Result<u32, Refusal> {
        let done = block_on(self.system()?.write(&key, bytes(value))).map_err(refusal)?;
        self.note(key, value, done.version);
        Ok(done.acks)
    }

    fn write_version(&mut self, key: String, value: u64) -> Result<bool, Refusal> {
        let done = block_on(self.system()?.write(&key, bytes(value))).map_err(refusal)?;
        Ok(self.note(key, value, done.version))
    }

    fn read(&mut self, key: String, level: Level) -> Result<Option<u64>, Refusal> {
        let found = block_on(self.system()?.read(&key, level_of(level))).map_err(|_| Refusal::Refused)?;
        Ok(found.value.map(value_of))
    }

    fn read_version(&mut self, key: String) -> Result<bool, Refusal> {
        let found = block_on(self.system()?.read(&key, ConsistencyLevel::Eventual)).map_err(|_| Refusal::Refused)?;
        Ok(match found.value.map(value_of) {
            Some(value) => self.written.get(&(key, found.version)) == Some(&value),
            None => found.version == 0,
        })
    }

    fn check(&mut self, key: String) -> bool {
        self.system()
            .is_ok_and(|system| block_on(system.check_consistency(&key)).consistent)
    }

    fn versions(&mut self, key: String) -> (u32, Vec<Holding>) {
        let Ok(system) = self.system() else {
            return (0, Vec::new());
        };
        let versions = block_on(system.check_consistency(&key)).versions;
        let holding = |node: u8| match versions.get(&name_of(node)) {
            None => Holding::Unlisted,
            Some(0) => Holding::Nothing,
            Some(version) => match self.written.get(&(key.clone(), *version)) {
                Some(value) => Holding::Write(*value),
                None => Holding::Unknown,
            },
        };
        (versions.len() as u32, (0..self.size).map(holding).collect())
    }

    fn pacelc(&mut self) -> String {
        let Ok(system) = self.system() else {
            return String::new();
        };
        let text = match system.pacelc() {
            PacelcBehavior::PC_EC => "PC/EC",
            PacelcBehavior::PA_EL => "PA/EL",
            PacelcBehavior::PC_EL => "PC/EL",
            PacelcBehavior::PA_EC => "PA/EC",
        };
        text.to_owned()
    }

    fn session(&mut self, s: u8, own: bool, reads: bool, writes: bool) {
        let session = ClientSession::new(SessionGuarantees {
            read_your_writes: own,
            monotonic_reads: reads,
            monotonic_writes: writes,
        });
        self.sessions.insert(s, session);
    }

    fn session_write(&mut self, s: u8, key: String, value: u64) -> Result<u32, Refusal> {
        let (session, system) = self.session_of(s)?;
        let done = block_on(session.write(system, &key, bytes(value))).map_err(refusal)?;
        self.note(key, value, done.version);
        Ok(done.acks)
    }

    fn session_read(&mut self, s: u8, key: String, level: Level) -> Result<Option<u64>, Refusal> {
        let (session, system) = self.session_of(s)?;
        let found = block_on(session.read(system, &key, level_of(level))).map_err(|_| Refusal::Refused)?;
        Ok(found.value.map(value_of))
    }

    fn meets(&mut self, n: u32, w: u32, r: u32) -> bool {
        QuorumConfig { n, w, r }.is_strongly_consistent()
    }

    fn strong(&mut self, n: u32) -> (u32, u32, u32) {
        let quorum = QuorumConfig::strong(n);
        (quorum.n, quorum.w, quorum.r)
    }

    fn available(&mut self, n: u32) -> (u32, u32, u32) {
        let quorum = QuorumConfig::available(n);
        (quorum.n, quorum.w, quorum.r)
    }

    fn properties(&mut self, kind: Kind) -> String {
        let letter = |property: CapProperty| match property {
            CapProperty::Availability => 'A',
            CapProperty::Consistency => 'C',
            CapProperty::PartitionTolerance => 'P',
        };
        let letters: BTreeSet<char> = kind_of(kind).properties().into_iter().map(letter).collect();
        letters.into_iter().collect()
    }

    fn is_weaker(&mut self, a: Level, b: Level) -> bool {
        level_of(a) < level_of(b)
    }
}
