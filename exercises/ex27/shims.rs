//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl RaftElection {
    pub fn state(&self) -> crate::RaftState {
        // The text does not define `RaftState`, so the type may lack `Clone`.
        match self.state {
            crate::RaftState::Candidate => crate::RaftState::Candidate,
            crate::RaftState::Leader => crate::RaftState::Leader,
            _ => crate::RaftState::Follower,
        }
    }

    pub fn current_term(&self) -> u64 {
        self.current_term
    }
}

impl RaftLog {
    pub fn entries(&self) -> Vec<crate::LogEntry> {
        self.entries.iter().cloned().collect()
    }

    pub fn commit_index(&self) -> u64 {
        self.commit_index
    }
}

impl MembershipManager {
    pub fn current_config(&self) -> &std::collections::HashSet<u64> {
        &self.current_config
    }

    pub fn joint_consensus(&self) -> bool {
        self.joint_consensus
    }
}

impl SnapshotManager {
    pub fn snapshot(&self) -> Option<&crate::Snapshot> {
        self.snapshot.as_ref()
    }
}
