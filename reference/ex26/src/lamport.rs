//! Lamport clocks: if one event happened before another, it has a smaller timestamp.

/// A logical clock that advances on each event and past every timestamp it receives.
#[derive(Debug, Clone)]
pub struct LamportClock {
    pub(crate) counter: u64,
    node_id: u32,
}

/// The time of an event, and where it happened. Ordered by time, then by node: a total order that
/// respects causality.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LamportTimestamp {
    /// The time.
    pub time: u64,
    /// The node: it breaks ties.
    pub node_id: u32,
}

impl LamportClock {
    /// A clock at 0.
    #[must_use]
    pub fn new(node_id: u32) -> Self {
        Self { counter: 0, node_id }
    }

    /// The time of the last event.
    #[must_use]
    pub fn time(&self) -> u64 {
        self.counter
    }

    /// Records a local event and returns its time.
    pub fn tick(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }

    /// Records a send event and returns the timestamp to attach to the message.
    pub fn send(&mut self) -> LamportTimestamp {
        LamportTimestamp {
            time: self.tick(),
            node_id: self.node_id,
        }
    }

    /// Records a receive event, advancing past both the local and the received time.
    pub fn receive(&mut self, received: &LamportTimestamp) {
        self.counter = self.counter.max(received.time) + 1;
    }

    /// Explains why timestamp order does not imply causality.
    #[must_use]
    pub fn limitation_example() -> &'static str {
        "L(a) < L(b) does not imply a -> b: concurrent events can also have ordered timestamps"
    }
}
