//! Executes protocol steps on the submission.

use ex11::{CapClassification, CapError, CapProperty, CapSimulator, ClientSession, ConsistencyLevel};
use ex11::{PacelcBehavior, QuorumConfig, SessionGuarantees};
use ex11_protocol::{Guarantees, Kind, Level, Listing, Quorums, Refusal, ReplicaVersion, Systems, name_of};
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

/// A write that the submission has acknowledged.
#[derive(Clone, Copy)]
struct Acknowledged {
    acks: u32,
    version: u64,
}

/// The simulator and sessions of one script.
#[derive(Default)]
pub struct Driver {
    system: Option<CapSimulator>,
    /// The number of nodes.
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
    /// Returns the simulator. There is no default, so that counterexamples show the configuration.
    fn system(&mut self) -> Result<&mut CapSimulator, Refusal> {
        self.system.as_mut().ok_or(Refusal::NotCreated)
    }

    /// Returns the session in `slot` together with the simulator, which its calls need.
    fn session_of(&mut self, slot: u8) -> Result<(&mut ClientSession, &mut CapSimulator), Refusal> {
        let session = self.sessions.get_mut(&slot).ok_or(Refusal::NotCreated)?;
        let system = self.system.as_mut().ok_or(Refusal::NotCreated)?;
        Ok((session, system))
    }

    fn has_node(&self, node: u32) -> bool {
        (1..=self.size).contains(&node)
    }

    /// Replaces the simulator by `system`, of `size` nodes, and forgets all sessions and writes.
    fn start(&mut self, system: CapSimulator, size: u32) {
        self.system = Some(system);
        self.size = size;
        self.client = 1;
        // Avoids naming `ClientSession`, which the submission may lack.
        drop(mem::take(&mut self.sessions));
        self.newest = 0;
        self.written.clear();
    }

    /// Translates a `version` that a replica lists for `key` into the write that it identifies.
    fn identify_version(&self, key: &str, version: Option<u64>) -> ReplicaVersion {
        match version {
            None => ReplicaVersion::Unlisted,
            Some(0) => ReplicaVersion::Zero,
            Some(version) => match self.written.get(&(key.to_owned(), version)) {
                Some(value) => ReplicaVersion::VersionOf(value.clone()),
                None => ReplicaVersion::Unknown,
            },
        }
    }

    /// Draws an operation on the client's node.
    fn trace_call(&self, call: &str, key: &str, result: &dyn Debug) {
        trace::local(
            format_args!("node-{}", self.client),
            format_args!("{call} {key}: {result:?}"),
        );
    }

    /// Draws a write, and records its version if the write was acknowledged.
    fn record_write(&mut self, key: String, value: Vec<u8>, result: Result<Acknowledged, Refusal>) {
        self.trace_call("write", &key, &result.map(|_| &value));

        if let Ok(Acknowledged { version, .. }) = result {
            self.newest = self.newest.max(version);
            self.written.insert((key, version), value);
        }
    }

    /// Writes without a session, and records the write.
    fn write_directly(&mut self, key: String, value: Vec<u8>) -> Result<Acknowledged, Refusal> {
        let answer = block_on(self.system()?.write(&key, value.clone()));
        let result = answer.map_err(refusal).map(|done| Acknowledged {
            acks: done.acks,
            version: done.version,
        });

        self.record_write(key, value, result);
        result
    }
}

fn refusal(error: CapError) -> Refusal {
    match error {
        CapError::QuorumNotMet { needed, got } => Refusal::QuorumNotMet { needed, got },
        _ => Refusal::PartitionUnavailable,
    }
}

fn quorums_of(config: QuorumConfig) -> Quorums {
    Quorums {
        n: config.n,
        w: config.w,
        r: config.r,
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
        let others = Vec::from_iter((1..=self.size).filter(|node| !nodes.contains(node)));
        let has_two_sides = !nodes.is_empty() && !others.is_empty();
        let are_all_known = nodes.iter().all(|node| self.has_node(*node));
        if !has_two_sides || !are_all_known {
            return;
        }
        let Ok(system) = self.system() else {
            return;
        };

        let names = nodes.iter().copied().map(name_of).collect();
        block_on(system.create_partition(names));
        self.client = nodes[0];

        let sorted_names = |side: Vec<u32>| VecSet::from_iter(side).into_iter().map(name_of);
        trace::partition([sorted_names(nodes), sorted_names(others)]);
    }

    fn connect(&mut self, node: u32) {
        if self.has_node(node)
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
        self.write_directly(key, value).map(|write| write.acks)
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
        let highest_before = self.newest;
        let write = self.write_directly(key, value)?;
        Ok(write.version > highest_before)
    }

    fn read(&mut self, key: String, level: Level) -> Result<Option<Vec<u8>>, Refusal> {
        let answer = block_on(self.system()?.read(&key, level_of(level)));
        let value = answer.map(|found| found.value).map_err(|_| Refusal::Refused);

        self.trace_call("read", &key, &value);
        value
    }

    fn read_version(&mut self, key: String, level: Level) -> Result<bool, Refusal> {
        let answer = block_on(self.system()?.read(&key, level_of(level)));
        let found = answer.map_err(|_| Refusal::Refused)?;

        let Some(value) = found.value else {
            return Ok(found.version == 0);
        };
        let value_of_that_version = self.written.get(&(key, found.version));
        Ok(value_of_that_version == Some(&value))
    }

    fn is_consistent(&mut self, key: String) -> bool {
        let Ok(system) = self.system() else {
            return false;
        };
        block_on(system.check_consistency(&key)).consistent
    }

    fn versions(&mut self, key: String) -> Listing {
        let Ok(system) = self.system() else {
            return Listing::default();
        };
        let listed = block_on(system.check_consistency(&key)).versions;

        let mut versions = Vec::new();
        for node in 1..=self.size {
            let name = name_of(node);
            let version = self.identify_version(&key, listed.get(&name).copied());
            trace::state(&name, format_args!("{version:?}"));
            versions.push(version);
        }
        Listing {
            replicas: listed.len(),
            versions,
        }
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

    fn new_session(&mut self, slot: u8, guarantees: Guarantees) {
        let session = ClientSession::new(SessionGuarantees {
            read_your_writes: guarantees.read_your_writes,
            monotonic_reads: guarantees.monotonic_reads,
            monotonic_writes: guarantees.monotonic_writes,
        });
        self.sessions.insert(slot, session);
    }

    fn session_write(&mut self, slot: u8, key: String, value: Vec<u8>) -> Result<u32, Refusal> {
        let (session, system) = self.session_of(slot)?;
        let answer = block_on(session.write(system, &key, value.clone()));
        let result = answer.map_err(refusal).map(|done| Acknowledged {
            acks: done.acks,
            version: done.version,
        });

        self.record_write(key, value, result);
        result.map(|write| write.acks)
    }

    fn session_read(&mut self, slot: u8, key: String, level: Level) -> Result<Option<Vec<u8>>, Refusal> {
        let (session, system) = self.session_of(slot)?;
        let answer = block_on(session.read(system, &key, level_of(level)));
        let value = answer.map(|found| found.value).map_err(|_| Refusal::Refused);

        self.trace_call("read", &key, &value);
        value
    }

    fn session_use_keys(&mut self, slot: u8, count: u32) {
        let Ok((session, system)) = self.session_of(slot) else {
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

    fn strong(&mut self, n: u32) -> Quorums {
        quorums_of(QuorumConfig::strong(n))
    }

    fn available(&mut self, n: u32) -> Quorums {
        quorums_of(QuorumConfig::available(n))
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
