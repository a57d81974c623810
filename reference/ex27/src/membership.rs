//! Membership changes: joint consensus (section 6).

use std::collections::HashSet;

/// A change to the cluster's membership.
#[derive(Debug, Clone)]
pub enum ConfigChange {
    /// Adds the server with this ID.
    AddServer(u64),
    /// Removes the server with this ID.
    RemoveServer(u64),
}

/// Tracks the current and pending sets of voting servers.
///
/// Servers cannot all switch configuration at once, so the old and new sets could each elect a
/// leader in the same term. Joint consensus prevents this by requiring both majorities during the
/// change.
#[derive(Debug, Clone)]
pub struct MembershipManager {
    pub(crate) current_config: HashSet<u64>,
    pending_config: Option<HashSet<u64>>,
    pub(crate) joint_consensus: bool,
}

impl MembershipManager {
    /// A cluster of these servers.
    #[must_use]
    pub fn new(initial: HashSet<u64>) -> Self {
        Self {
            current_config: initial,
            pending_config: None,
            joint_consensus: false,
        }
    }

    /// Returns the committed configuration, ignoring any pending change.
    #[must_use]
    pub fn current_config(&self) -> &HashSet<u64> {
        &self.current_config
    }

    /// Whether a change is under way.
    #[must_use]
    pub fn joint_consensus(&self) -> bool {
        self.joint_consensus
    }

    /// Starts a change. Returns `false` if another is in progress.
    pub fn start_change(&mut self, change: ConfigChange) -> bool {
        if self.joint_consensus {
            return false;
        }
        let mut next = self.current_config.clone();
        match change {
            ConfigChange::AddServer(server) => next.insert(server),
            ConfigChange::RemoveServer(server) => next.remove(&server),
        };
        self.pending_config = Some(next);
        self.joint_consensus = true;
        true
    }

    /// Applies the pending change. Call this once a quorum has the new configuration.
    pub fn commit_change(&mut self) {
        if let Some(next) = self.pending_config.take() {
            self.current_config = next;
            self.joint_consensus = false;
        }
    }

    /// Returns whether `servers` includes a majority of the current configuration and, during a
    /// change, of the pending one.
    #[must_use]
    pub fn has_quorum(&self, servers: &HashSet<u64>) -> bool {
        let is_majority = |config: &HashSet<u64>| 2 * config.intersection(servers).count() > config.len();
        is_majority(&self.current_config) && self.pending_config.as_ref().is_none_or(is_majority)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_quorums_share_a_server_before_during_and_after_a_change() {
        let quorums = |manager: &MembershipManager| -> Vec<u64> {
            let set = |bits: u64| (0..5).filter(|server| bits >> server & 1 == 1).collect();
            (0..32).filter(|bits| manager.has_quorum(&set(*bits))).collect()
        };
        let mut manager = MembershipManager::new(HashSet::from([0, 1, 2]));
        let before = quorums(&manager);
        assert!(manager.start_change(ConfigChange::AddServer(3)));
        let during = quorums(&manager);
        manager.commit_change();
        let after = quorums(&manager);
        assert!(before.iter().all(|one| during.iter().all(|other| one & other > 0)));
        assert!(during.iter().all(|one| after.iter().all(|other| one & other > 0)));
    }
}
