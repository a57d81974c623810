//! Executes protocol steps on the submission.

use ex11::{CapClassification, CapError, CapProperty, CapSimulator, ClientSession, ConsistencyLevel};
use ex11::{PacelcBehavior, QuorumConfig, SessionGuarantees};
use ex11_protocol::{Kind, Level, Refusal, ReplicaVersion, Systems, name_of};
use runner::aio::{Flavor, Runtime};
use runner::collections::{VecMap, VecSet};
use runner::trace;
use std::fmt::Debug;
use std::mem;

/// Runs a future on a shared runtime. Starting one per step would dominate the cost of a check.
fn block_on<T>(future: impl Future<Output = T>) -> T {
    static RUNTIME: std::sync::LazyLock<Runtime> = std::sync::LazyLock::new(|| Runtime::new(Flavor::CurrentThread));
    RUNTIME.block_on(future)
}

/// The simulator and sessions of one script.
#[derive(Default)]
pub struct Driver {
    system: Option<CapSimulator>,
    size: u32,
    /// The node that the client is connected to, for diagrams.
    client: u32,
    sessions: VecMap<u8, ClientSession>,
    /// The highest version so far.
    newest: u64,
    /// The acknowledged values, by key and version.
    written: VecMap<(String, u64), Vec<u8>>,
}

impl Driver {
    /// Requires an explicit setup step, so that counterexamples show the configuration.
    fn system(&mut self) -> Result<&mut CapSimulator, Refusal> {
        self.system.as_mut().ok_or(Refusal::NotCreated)
    }

    fn session_of(&mut self, s: u8) -> Result<(&mut ClientSession, &mut CapSimulator), Refusal> {
        let session = self.sessions.get_mut(&s).ok_or(Refusal::NotCreated)?;
        Ok((session, self.system.as_mut().ok_or(Refusal::NotCreated)?))
    }

    fn start(&mut self, system: CapSimulator, size: u32) {
        self.system = Some(system);
        self.size = size;
        self.client = 1;
        // Avoids naming `ClientSession`, which the submission may lack.
        drop(mem::take(&mut self.sessions));
        self.newest = 0;
        self.written.clear();
    }

    /// Records an acknowledged write. Returns whether its version exceeds all earlier ones.
    fn record_write(&mut self, key: String, value: Vec<u8>, version: u64) -> bool {
        let is_newest = version > self.newest;
        self.newest = self.newest.max(version);
        self.written.insert((key, version), value);
        is_newest
    }

    /// Draws an operation on the client's node.
    fn trace_call(&self, call: &str, key: &str, result: &dyn Debug) {
        trace::local(
            format_args!("node-{}", self.client),
            format_args!("{call} {key}: {result:?}"),
        );
    }

    /// Draws a write and records it if it succeeded. Returns `acks` and whether its version is new.
    fn finish_write(
        &mut self,
        key: String,
        value: Vec<u8>,
        result: Result<(u32, u64), Refusal>,
    ) -> Result<(u32, bool), Refusal> {
        self.trace_call("write", &key, &result.map(|_| &value));
        result.map(|(acks, version)| (acks, self.record_write(key, value, version)))
    }

    fn write_directly(&mut self, key: String, value: Vec<u8>) -> Result<(u32, bool), Refusal> {
        let result = block_on(self.system()?.write(&key, value.clone())).map_err(refusal);
        self.finish_write(key, value, result.map(|done| (done.acks, done.version)))
    }
}

fn refusal(error: CapError) -> Refusal {
    match error {
        CapError::QuorumNotMet { needed, got } => Refusal::QuorumNotMet { needed, got },
        _ => Refusal::PartitionUnavailable,
    }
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
    fn simulate(&mut self, kind: Kind, n: u32, w: u32, r: u32) {
        let quorum = QuorumConfig { n, w, r };
        self.start(CapSimulator::new(n, kind_of(kind)).with_quorum(quorum), n);
    }

    fn simulate_plain(&mut self, kind: Kind, n: u32) {
        self.start(CapSimulator::new(n, kind_of(kind)), n);
    }

    fn partition(&mut self, nodes: Vec<u32>) {
        let others: Vec<u32> = (1..=self.size).filter(|node| !nodes.contains(node)).collect();
        if let Some(&first) = nodes.first()
            && !others.is_empty()
            && nodes.iter().all(|node| (1..=self.size).contains(node))
            && let Ok(system) = self.system()
        {
            block_on(system.create_partition(nodes.iter().copied().map(name_of).collect()));
            self.client = first;
            trace::partition([nodes, others].map(|side| VecSet::from_iter(side).into_iter().map(name_of)));
        }
    }

    fn connect(&mut self, node: u32) {
        if (1..=self.size).contains(&node)
            && let Ok(system) = self.system()
        {
            system.connect(&name_of(node));
            self.client = node;
        }
    }

    fn heal(&mut self) {
        if let Ok(system) = self.system() {
            block_on(system.heal_partition());
            trace::heal();
        }
    }

    fn write(&mut self, key: String, value: Vec<u8>) -> Result<u32, Refusal> {
        self.write_directly(key, value).map(|(acks, _)| acks)
    }

    fn write_many(&mut self, count: u32) -> u32 {
        let Ok(system) = self.system() else {
            return 0;
        };
        block_on(async {
            let mut acknowledged = 0;
            for key in (0..count).map(|number| number.to_string()) {
                acknowledged += u32::from(system.write(&key, vec![0]).await.is_ok());
            }
            acknowledged
        })
    }

    fn count_absent(&mut self, count: u32) -> u32 {
        let Ok(system) = self.system() else {
            return 0;
        };
        block_on(async {
            let mut absent = 0;
            for key in (0..count).map(|number| number.to_string()) {
                let found = system.read(&key, ConsistencyLevel::Eventual).await;
                absent += u32::from(found.is_ok_and(|found| found.value.is_none()));
            }
            absent
        })
    }

    fn write_version(&mut self, key: String, value: Vec<u8>) -> Result<bool, Refusal> {
        self.write_directly(key, value).map(|(_, is_newest)| is_newest)
    }

    fn read(&mut self, key: String, level: Level) -> Result<Option<Vec<u8>>, Refusal> {
        let found = block_on(self.system()?.read(&key, level_of(level))).map_err(|_| Refusal::Refused);
        let value = found.map(|found| found.value);
        self.trace_call("read", &key, &value);
        value
    }

    fn read_version(&mut self, key: String, level: Level) -> Result<bool, Refusal> {
        let found = block_on(self.system()?.read(&key, level_of(level))).map_err(|_| Refusal::Refused)?;
        Ok(match found.value {
            Some(value) => self.written.get(&(key, found.version)) == Some(&value),
            None => found.version == 0,
        })
    }

    fn check(&mut self, key: String) -> bool {
        self.system()
            .is_ok_and(|system| block_on(system.check_consistency(&key)).consistent)
    }

    fn versions(&mut self, key: String) -> (u32, Vec<ReplicaVersion>) {
        let Ok(system) = self.system() else {
            return (0, Vec::new());
        };
        let versions = block_on(system.check_consistency(&key)).versions;
        let version_at = |node: u32| match versions.get(&name_of(node)) {
            None => ReplicaVersion::Unlisted,
            Some(0) => ReplicaVersion::Zero,
            Some(version) => match self.written.get(&(key.clone(), *version)) {
                Some(value) => ReplicaVersion::VersionOf(value.clone()),
                None => ReplicaVersion::Unknown,
            },
        };
        for node in 1..=self.size {
            trace::state(format_args!("node-{node}"), format_args!("{:?}", version_at(node)));
        }
        (versions.len() as u32, (1..=self.size).map(version_at).collect())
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

    fn session_write(&mut self, s: u8, key: String, value: Vec<u8>) -> Result<u32, Refusal> {
        let (session, system) = self.session_of(s)?;
        let result = block_on(session.write(system, &key, value.clone())).map_err(refusal);
        self.finish_write(key, value, result.map(|done| (done.acks, done.version)))
            .map(|(acks, _)| acks)
    }

    fn session_read(&mut self, s: u8, key: String, level: Level) -> Result<Option<Vec<u8>>, Refusal> {
        let (session, system) = self.session_of(s)?;
        let found = block_on(session.read(system, &key, level_of(level))).map_err(|_| Refusal::Refused);
        let value = found.map(|found| found.value);
        self.trace_call("read", &key, &value);
        value
    }

    fn session_use_keys(&mut self, s: u8, count: u32) {
        let Ok((session, system)) = self.session_of(s) else {
            return;
        };
        block_on(async {
            for key in (0..count).map(|number| number.to_string()) {
                let _ = session.write(system, &key, vec![0]).await;
                let _ = session.read(system, &key, ConsistencyLevel::Eventual).await;
            }
        });
    }

    fn overlaps(&mut self, n: u32, w: u32, r: u32) -> bool {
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
        let letters: VecSet<char> = kind_of(kind).properties().into_iter().map(letter).collect();
        letters.into_iter().collect()
    }

    fn is_weaker(&mut self, a: Level, b: Level) -> bool {
        level_of(a) < level_of(b)
    }
}
