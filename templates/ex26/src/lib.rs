//! EX26: physical clocks, NTP, Lamport clocks and vector clocks.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Do not change the names
//! and types of this interface. The requirements are in the statement. You may split the code into
//! several modules, provided that you re-export everything here.

use std::collections::HashMap;
use std::time::{Duration, SystemTime};

/// The clock of a machine and its known drift.
#[derive(Default)]
pub struct PhysicalClock {}

impl PhysicalClock {
    /// Creates a clock with no known drift.
    #[must_use]
    pub fn new() -> Self {
        todo!()
    }

    /// Returns the system time.
    #[must_use]
    pub fn wall_time(&self) -> SystemTime {
        todo!()
    }

    /// Returns the absolute difference between this clock and another.
    #[must_use]
    pub fn calculate_skew(&self, remote_time: SystemTime) -> Duration {
        let _ = remote_time;
        todo!()
    }

    /// Returns the magnitude of the drift over `elapsed`.
    #[must_use]
    pub fn estimate_drift(&self, elapsed: Duration) -> Duration {
        let _ = elapsed;
        todo!()
    }

    /// Sets how much the clock gains, in parts per million; negative if it loses time.
    pub fn set_drift_rate(&mut self, ppm: f64) {
        let _ = ppm;
        todo!()
    }
}

/// The reason a clock could not be synchronized.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NTPError {}

/// A client that synchronizes with a server.
pub struct NTPClient {}

impl NTPClient {
    /// Creates a client that has not queried any server yet.
    #[must_use]
    pub fn new(servers: Vec<String>) -> Self {
        let _ = servers;
        todo!()
    }

    /// Queries a server, adopts its time and returns the magnitude of the offset.
    pub async fn sync(&mut self) -> Result<Duration, NTPError> {
        todo!()
    }

    /// Returns the server's current time.
    #[must_use]
    pub fn synchronized_time(&self) -> SystemTime {
        todo!()
    }
}

/// A Lamport clock.
pub struct LamportClock {
    counter: u64,
}

impl LamportClock {
    /// Creates a clock at 0.
    #[must_use]
    pub fn new(node_id: u32) -> Self {
        let _ = node_id;
        todo!()
    }

    /// Returns the time of the last event.
    #[must_use]
    pub fn time(&self) -> u64 {
        self.counter
    }

    /// Records a local event and returns its time.
    pub fn tick(&mut self) -> u64 {
        todo!()
    }

    /// Records a send and returns its timestamp.
    pub fn send(&mut self) -> LamportTimestamp {
        todo!()
    }

    /// Records the receipt of a message.
    pub fn receive(&mut self, received: &LamportTimestamp) {
        let _ = received;
        todo!()
    }

    /// Explains what cannot be concluded from Lamport times.
    #[must_use]
    pub fn limitation_example() -> &'static str {
        todo!()
    }
}

/// The time and node of an event.
#[derive(Debug, Clone, Copy)]
pub struct LamportTimestamp {
    /// The Lamport time of the event.
    pub time: u64,
    /// The node on which the event happened.
    pub node_id: u32,
}

/// A vector clock.
pub struct VectorClock {
    clock: HashMap<u32, u64>,
}

impl VectorClock {
    /// Creates the clock of a node with no events.
    #[must_use]
    pub fn new(node_id: u32) -> Self {
        let _ = node_id;
        todo!()
    }

    /// Returns the number of known events of a node.
    #[must_use]
    pub fn clock_entry(&self, node: u32) -> u64 {
        self.clock.get(&node).copied().unwrap_or(0)
    }

    /// Records a local event.
    pub fn tick(&mut self) {
        todo!()
    }

    /// Records a send and returns the whole vector.
    pub fn send(&mut self) -> HashMap<u32, u64> {
        todo!()
    }

    /// Records the receipt of a message.
    pub fn receive(&mut self, received: &HashMap<u32, u64>) {
        let _ = received;
        todo!()
    }

    /// The causal relation between two events.
    #[must_use]
    pub fn compare(&self, other: &VectorClock) -> VectorComparison {
        let _ = other;
        todo!()
    }
}

/// The causal relation between two events.
#[derive(Debug, Clone, PartialEq)]
pub enum VectorComparison {
    /// The first may have caused the second.
    HappenedBefore,
    /// The second may have caused the first.
    HappenedAfter,
    /// Neither can have caused the other.
    Concurrent,
    /// They are the same event.
    Equal,
}

// Extensions. The statement says whether they count.

impl PartialEq for LamportTimestamp {
    /// Returns whether the times and the nodes are equal (R12).
    fn eq(&self, other: &Self) -> bool {
        todo!("eq {other:?}")
    }
}

impl Eq for LamportTimestamp {}

impl PartialOrd for LamportTimestamp {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for LamportTimestamp {
    /// Orders timestamps by time, then by node (R12).
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        todo!("cmp {other:?}")
    }
}

/// An exchange with a server: two readings of each clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NTPSample {
    /// The time the request is sent, on the client's clock.
    pub t1: SystemTime,
    /// The time the request arrives, on the server's clock.
    pub t2: SystemTime,
    /// The time the reply is sent, on the server's clock.
    pub t3: SystemTime,
    /// The time the reply arrives, on the client's clock.
    pub t4: SystemTime,
}

impl NTPSample {
    /// Returns how far the server is ahead, in nanoseconds.
    #[must_use]
    pub fn offset(&self) -> i128 {
        todo!()
    }

    /// Returns the time spent in transit.
    #[must_use]
    pub fn delay(&self) -> Duration {
        todo!()
    }
}

impl NTPClient {
    /// Adopts the server's time from an exchange.
    pub fn apply(&mut self, sample: &NTPSample) {
        let _ = sample;
        todo!()
    }

    /// Returns the server's time when the local clock reads `local`.
    #[must_use]
    pub fn synchronized_at(&self, local: SystemTime) -> SystemTime {
        let _ = local;
        todo!()
    }
}
