//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl LamportClock {
    pub fn time(&self) -> u64 {
        self.counter
    }
}

impl VectorClock {
    pub fn clock_entry(&self, node: u32) -> u64 {
        self.clock.get(&node).copied().unwrap_or(0)
    }
}
