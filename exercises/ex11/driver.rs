//! Executes protocol steps on the submission.

use ex11::{CapClassification, CapError, CapSimulator, ClientSession, ConsistencyLevel};
use ex11::{PacelcBehavior, QuorumConfig, SessionGuarantees};
use ex11_protocol::{Found, Guarantees, Kind, Level, Quorums, Refusal, Systems, is_side, name_of};
use runner::aio::{Flavor, Runtime};
use runner::errors::*;
use runner::trace;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

/// The virtual time that background tasks get after a partition has healed.
const REPAIR_TIME: Duration = Duration::from_secs(1);

/// The simulator and the session of one script.
pub struct Driver {
    system: Option<CapSimulator>,
    session: Option<ClientSession>,
    /// The number of nodes.
    size: u32,
    is_partitioned: bool,
    /// The last acknowledged value of each key of `write_many`.
    busy_keys: BTreeMap<String, Vec<u8>>,
    /// Its clock is paused, so that simulated latencies take no time.
    runtime: Runtime,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            system: None,
            session: Default::default(),
            size: 0,
            is_partitioned: false,
            busy_keys: BTreeMap::new(),
            runtime: Runtime::new(Flavor::Paused),
        }
    }
}

/// Connects the client of `system`, which has `size` nodes, to `node`.
fn connect(system: &mut Option<CapSimulator>, size: u32, node: u32) -> Result<&mut CapSimulator, Refusal> {
    let has_node = (1..=size).contains(&node);
    let system = system.as_mut().filter(|_| has_node).ok_or(Refusal::NotCreated)?;
    system.connect(&name_of(node));
    Ok(system)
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

impl Driver {
    /// Reads each key of `write_many`, and counts the answers that miss the last write.
    fn count_stale_reads(&mut self, node: u32, level: Level) -> usize {
        let mut stale = 0;
        for (key, value) in self.busy_keys.clone() {
            let answer = self.read(node, key, level);
            stale += usize::from(answer.is_ok_and(|found| found != Some(value)));
        }
        stale
    }
}

impl Systems for Driver {
    fn simulate(&mut self, kind: Kind, n: u32, w: u32, r: u32) {
        self.simulate_plain(kind, n);
        self.system = self
            .system
            .take()
            .map(|system| system.with_quorum(QuorumConfig { n, w, r }));
    }

    fn simulate_plain(&mut self, kind: Kind, n: u32) {
        let _context = self.runtime.handle().enter();
        self.system = Some(CapSimulator::new(n, kind_of(kind)));
        self.size = n;
    }

    fn partition(&mut self, nodes: Vec<u32>) {
        if is_side(&nodes, self.size)
            && let Some(system) = &mut self.system
        {
            let listed: Vec<String> = nodes.iter().copied().map(name_of).collect();
            self.runtime.block_on(system.create_partition(listed.clone()));
            self.is_partitioned = true;

            let others = (1..=self.size).filter(|node| !nodes.contains(node));
            trace::partition([listed, others.map(name_of).collect()]);
        }
    }

    fn heal(&mut self) {
        if let Some(system) = &mut self.system {
            self.runtime.block_on(system.heal_partition());
            self.runtime.advance(REPAIR_TIME);
            self.is_partitioned = false;
            trace::heal();
        }
    }

    fn write(&mut self, node: u32, key: String, value: Vec<u8>) -> Result<(), Refusal> {
        let system = connect(&mut self.system, self.size, node)?;
        let answer = self.runtime.block_on(system.write(&key, value.clone()));
        let result = answer
            .map(|_| ())
            .map_err(|error| Refusal::Refused(AnyError(&error).variant()));

        trace::local(name_of(node), format_args!("write({key:?}, {value:?}): {result:?}"));
        result
    }

    fn connect(&mut self, node: u32) {
        let _ = connect(&mut self.system, self.size, node);
    }

    fn write_here(&mut self, key: String, value: Vec<u8>) -> Result<(), Refusal> {
        let system = self.system.as_mut().ok_or(Refusal::NotCreated)?;
        let answer = self.runtime.block_on(system.write(&key, value));
        answer
            .map(|_| ())
            .map_err(|error| Refusal::Refused(AnyError(&error).variant()))
    }

    fn read_here(&mut self, key: String, level: Level) -> Found {
        let system = self.system.as_mut().ok_or(Refusal::NotCreated)?;
        let answer = self.runtime.block_on(system.read(&key, level_of(level)));
        answer
            .map(|found| found.value)
            .map_err(|error| Refusal::Refused(AnyError(&error).variant()))
    }

    fn quorum_error(&mut self, node: u32) -> Option<(u32, u32)> {
        let system = connect(&mut self.system, self.size, node).ok()?;
        match self.runtime.block_on(system.write("other", vec![0])) {
            Err(CapError::QuorumNotMet { needed, got }) => Some((needed, got)),
            _ => None,
        }
    }

    fn write_many(&mut self, node: u32, count: u16, keys: u16) -> usize {
        let mut refusals = 0;
        for index in 0..count {
            let key = format!("busy{}", index % keys);
            let value = index.to_le_bytes().to_vec();
            if self.write(node, key.clone(), value.clone()).is_ok() {
                self.busy_keys.insert(key, value);
            } else {
                refusals += 1;
            }
        }
        refusals
    }

    fn read_many(&mut self, node: u32) -> usize {
        self.count_stale_reads(node, Level::Linearizable)
    }

    fn survey_many(&mut self) -> usize {
        if self.is_partitioned {
            return 0;
        }
        for node in 1..=self.size {
            // An AP system may refuse a strong read, so a panic counts as a refusal.
            let _ = catch_unwind(AssertUnwindSafe(|| self.read_many(node)));
        }

        let mut stale = 0;
        for node in 1..=self.size {
            self.partition(vec![node]);
            stale += self.count_stale_reads(node, Level::Eventual);
            self.heal();
        }
        stale
    }

    fn read(&mut self, node: u32, key: String, level: Level) -> Found {
        let system = connect(&mut self.system, self.size, node)?;
        let answer = self.runtime.block_on(system.read(&key, level_of(level)));
        let result = answer
            .map(|found| found.value)
            .map_err(|error| Refusal::Refused(AnyError(&error).variant()));

        trace::local(name_of(node), format_args!("read({key:?}, {level:?}): {result:?}"));
        result
    }

    fn survey(&mut self, key: String) -> Vec<Found> {
        if self.is_partitioned {
            return Vec::new();
        }
        for node in 1..=self.size {
            // An AP system may refuse a strong read, so a panic counts as a refusal.
            let strong_read = || self.read(node, key.clone(), Level::Linearizable);
            let _ = catch_unwind(AssertUnwindSafe(strong_read));
        }

        let mut values = Vec::new();
        for node in 1..=self.size {
            self.partition(vec![node]);
            values.push(self.read(node, key.clone(), Level::Eventual));
            self.heal();
        }
        values
    }

    fn is_consistent(&mut self, key: String) -> bool {
        let Some(system) = &self.system else {
            return false;
        };
        self.runtime.block_on(system.check_consistency(&key)).consistent
    }

    fn pacelc(&mut self) -> String {
        let Some(system) = &self.system else {
            return String::new();
        };
        let text = match system.pacelc() {
            PacelcBehavior::PC_EC => "PC_EC",
            PacelcBehavior::PA_EL => "PA_EL",
            PacelcBehavior::PC_EL => "PC_EL",
            PacelcBehavior::PA_EC => "PA_EC",
        };
        text.to_owned()
    }

    fn new_session(&mut self, guarantees: Guarantees) {
        let session = ClientSession::new(SessionGuarantees {
            read_your_writes: guarantees.read_your_writes,
            monotonic_reads: guarantees.monotonic_reads,
            monotonic_writes: guarantees.monotonic_writes,
        });
        self.session = Some(session);
    }

    fn session_write(&mut self, node: u32, key: String, value: u8) -> Result<(), Refusal> {
        let session = self.session.as_mut().ok_or(Refusal::NotCreated)?;
        let system = connect(&mut self.system, self.size, node)?;
        let answer = self.runtime.block_on(session.write(system, &key, vec![value]));
        answer
            .map(|_| ())
            .map_err(|error| Refusal::Refused(AnyError(&error).variant()))
    }

    fn session_read(&mut self, node: u32, key: String, level: Level) -> Found {
        let session = self.session.as_mut().ok_or(Refusal::NotCreated)?;
        let system = connect(&mut self.system, self.size, node)?;
        let answer = self.runtime.block_on(session.read(system, &key, level_of(level)));
        answer
            .map(|found| found.value)
            .map_err(|error| Refusal::Refused(AnyError(&error).variant()))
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
}
