//! Physical, Lamport and vector clocks.

use std::collections::HashMap;
use std::time::{Duration, Instant, SystemTime};

#[derive(Default)]
pub struct PhysicalClock {
    drift_rate_ppm: f64,
}

impl PhysicalClock {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn wall_time(&self) -> SystemTime {
        SystemTime::now()
    }

    pub fn calculate_skew(&self, remote_time: SystemTime) -> Duration {
        let local = SystemTime::now();
        match local.duration_since(remote_time) {
            Ok(d) => d,
            Err(e) => e.duration(),
        }
    }

    pub fn estimate_drift(&self, elapsed: Duration) -> Duration {
        let drift_seconds = elapsed.as_secs_f64() * (self.drift_rate_ppm / 1_000_000.0);
        Duration::from_secs_f64(drift_seconds.abs())
    }

    pub fn set_drift_rate(&mut self, ppm: f64) {
        self.drift_rate_ppm = ppm;
    }
}

#[derive(Debug, thiserror::Error)]
pub enum NTPError {
    #[error("no NTP server is configured")]
    NoServers,
}

/// Signed nanoseconds from `from` to `to`.
fn nanos_between(from: SystemTime, to: SystemTime) -> i128 {
    match to.duration_since(from) {
        Ok(d) => d.as_nanos() as i128,
        Err(e) => -(e.duration().as_nanos() as i128),
    }
}

pub struct NTPClient {
    servers: Vec<String>,
    last_sync: Option<Instant>,
    offset: Duration,
    server_is_behind: bool,
}

impl NTPClient {
    pub fn new(servers: Vec<String>) -> Self {
        Self {
            servers,
            last_sync: None,
            offset: Duration::ZERO,
            server_is_behind: false,
        }
    }

    /// Runs one exchange and returns the magnitude of the measured offset.
    pub async fn sync(&mut self) -> Result<Duration, NTPError> {
        let t1 = SystemTime::now();
        let (t2, t3) = self.query_server().await?;
        let t4 = SystemTime::now();
        let offset = (nanos_between(t1, t2) + nanos_between(t4, t3)) / 2;
        self.offset = Duration::from_nanos(offset.unsigned_abs() as u64);
        self.server_is_behind = offset < 0;
        self.last_sync = Some(Instant::now());
        Ok(self.offset)
    }

    /// The simulated server's receive and transmit times.
    async fn query_server(&self) -> Result<(SystemTime, SystemTime), NTPError> {
        if self.servers.is_empty() {
            return Err(NTPError::NoServers);
        }
        Ok((SystemTime::now(), SystemTime::now()))
    }

    pub fn synchronized_time(&self) -> SystemTime {
        if self.server_is_behind {
            SystemTime::now() - self.offset
        } else {
            SystemTime::now() + self.offset
        }
    }
}

pub struct LamportClock {
    counter: u64,
    node_id: u32,
}

impl LamportClock {
    pub fn new(node_id: u32) -> Self {
        Self {
            counter: 0,
            node_id,
        }
    }

    pub fn tick(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }

    pub fn send(&mut self) -> LamportTimestamp {
        self.counter += 1;
        LamportTimestamp {
            time: self.counter,
            node_id: self.node_id,
        }
    }

    pub fn receive(&mut self, received: &LamportTimestamp) {
        self.counter = std::cmp::max(self.counter, received.time) + 1;
    }

    pub fn limitation_example() -> &'static str {
        "Lamport: a < b does not imply a -> b (happened-before)"
    }
}

#[derive(Debug, Clone, Copy)]
pub struct LamportTimestamp {
    pub time: u64,
    pub node_id: u32,
}

pub struct VectorClock {
    clock: HashMap<u32, u64>,
    node_id: u32,
}

impl VectorClock {
    pub fn new(node_id: u32) -> Self {
        let mut clock = HashMap::new();
        clock.insert(node_id, 0);
        Self { clock, node_id }
    }

    pub fn tick(&mut self) {
        *self.clock.entry(self.node_id).or_insert(0) += 1;
    }

    pub fn send(&mut self) -> HashMap<u32, u64> {
        self.tick();
        self.clock.clone()
    }

    pub fn receive(&mut self, received: &HashMap<u32, u64>) {
        for (&node, &time) in received {
            let entry = self.clock.entry(node).or_insert(0);
            *entry = std::cmp::max(*entry, time);
        }
        self.tick();
    }

    fn knows_more_than(&self, other: &Self) -> bool {
        self.clock
            .iter()
            .any(|(node, time)| time > other.clock.get(node).unwrap_or(&0))
    }

    pub fn compare(&self, other: &VectorClock) -> VectorComparison {
        match (self.knows_more_than(other), other.knows_more_than(self)) {
            (false, false) => VectorComparison::Equal,
            (false, true) => VectorComparison::HappenedBefore,
            (true, false) => VectorComparison::HappenedAfter,
            (true, true) => VectorComparison::Concurrent,
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub enum VectorComparison {
    HappenedBefore,
    HappenedAfter,
    Concurrent,
    Equal,
}
