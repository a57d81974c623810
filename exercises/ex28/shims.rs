//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl CRDTCounter {
    pub fn count(&self, node_id: u64) -> u64 {
        self.increments.get(&node_id).copied().unwrap_or(0)
    }
}

impl DatabaseService {
    pub fn registry(&self) -> &crate::fault_injection::FailPointRegistry {
        &self.registry
    }
}
