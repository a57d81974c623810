//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl LeaderlessCluster {
    pub fn read_quorum(&self) -> usize {
        self.read_quorum
    }

    pub fn write_quorum(&self) -> usize {
        self.write_quorum
    }
}
