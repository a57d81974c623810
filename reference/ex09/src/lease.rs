//! Leases, which expire unless they are renewed.
//!
//! The table tracks each lease's deadline and attached keys. The caller supplies the current time
//! and deletes the keys of expired leases.

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use tokio::time::Instant;

use crate::{LeaseId, RegistryError};

/// Information about a lease.
#[derive(Debug, Clone)]
pub struct LeaseInfo {
    /// The lease ID.
    pub id: LeaseId,
    /// The time until expiry.
    pub ttl: Duration,
    /// The full TTL, which each renewal restores.
    pub granted_ttl: Duration,
    /// The attached keys, in ascending order.
    pub keys: Vec<String>,
}

/// The active leases.
#[derive(Debug, Default)]
pub(crate) struct Leases {
    last: LeaseId,
    leases: HashMap<LeaseId, Lease>,
    /// Lease IDs ordered by expiry time.
    deadlines: BTreeSet<(Instant, LeaseId)>,
}

#[derive(Debug)]
struct Lease {
    granted_ttl: Duration,
    deadline: Instant,
    keys: BTreeSet<String>,
}

impl Leases {
    /// Creates a lease that expires at `now + ttl` and returns its ID.
    pub(crate) fn grant(&mut self, ttl: Duration, now: Instant) -> LeaseId {
        self.last += 1;
        let deadline = now + ttl;
        self.leases.insert(
            self.last,
            Lease {
                granted_ttl: ttl,
                deadline,
                keys: BTreeSet::new(),
            },
        );
        self.deadlines.insert((deadline, self.last));
        self.last
    }

    /// Renews a lease for its full TTL, starting at `now`.
    pub(crate) fn keep_alive(&mut self, id: LeaseId, now: Instant) -> Result<LeaseInfo, RegistryError> {
        let lease = self.leases.get_mut(&id).ok_or(RegistryError::LeaseNotFound(id))?;
        self.deadlines.remove(&(lease.deadline, id));
        lease.deadline = now + lease.granted_ttl;
        self.deadlines.insert((lease.deadline, id));
        self.info(id, now)
    }

    /// Returns information about a lease, or `LeaseNotFound`.
    pub(crate) fn info(&self, id: LeaseId, now: Instant) -> Result<LeaseInfo, RegistryError> {
        let lease = self.leases.get(&id).ok_or(RegistryError::LeaseNotFound(id))?;
        Ok(LeaseInfo {
            id,
            ttl: lease.deadline.saturating_duration_since(now),
            granted_ttl: lease.granted_ttl,
            keys: lease.keys.iter().cloned().collect(),
        })
    }

    /// Returns `LeaseNotFound` if `id` refers to an unknown lease. Accepts `None`.
    pub(crate) fn check(&self, id: Option<LeaseId>) -> Result<(), RegistryError> {
        match id {
            Some(id) if !self.leases.contains_key(&id) => Err(RegistryError::LeaseNotFound(id)),
            _ => Ok(()),
        }
    }

    /// Detaches `key` from the lease `from` and attaches it to the lease `to`.
    pub(crate) fn attach(&mut self, key: &str, from: Option<LeaseId>, to: Option<LeaseId>) {
        if let Some(lease) = from.and_then(|id| self.leases.get_mut(&id)) {
            lease.keys.remove(key);
        }
        if let Some(lease) = to.and_then(|id| self.leases.get_mut(&id)) {
            lease.keys.insert(key.to_owned());
        }
    }

    /// Returns the lease's expiry time.
    pub(crate) fn deadline(&self, id: LeaseId) -> Option<Instant> {
        self.leases.get(&id).map(|lease| lease.deadline)
    }

    /// Returns the earliest expired lease, if any.
    pub(crate) fn due(&self, now: Instant) -> Option<LeaseId> {
        self.deadlines
            .first()
            .filter(|(deadline, _)| *deadline <= now)
            .map(|(_, id)| *id)
    }

    /// Removes a lease and returns its attached keys.
    pub(crate) fn end(&mut self, id: LeaseId) -> Result<BTreeSet<String>, RegistryError> {
        let lease = self.leases.remove(&id).ok_or(RegistryError::LeaseNotFound(id))?;
        self.deadlines.remove(&(lease.deadline, id));
        Ok(lease.keys)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TTL: Duration = Duration::from_secs(10);

    #[test]
    fn a_lease_is_due_at_its_deadline_and_not_before() {
        let (mut leases, now) = (Leases::default(), Instant::now());
        let id = leases.grant(TTL, now);
        assert_eq!(leases.due(now + TTL - Duration::from_nanos(1)), None);
        assert_eq!(leases.due(now + TTL), Some(id));
    }

    #[test]
    fn a_renewed_lease_starts_again() {
        let (mut leases, now) = (Leases::default(), Instant::now());
        let id = leases.grant(TTL, now);
        let renewed = leases.keep_alive(id, now + TTL / 2).expect("it is in force");
        assert_eq!(renewed.ttl, TTL);
        assert_eq!(leases.due(now + TTL), None);
        assert_eq!(leases.due(now + TTL / 2 + TTL), Some(id));
    }

    #[test]
    fn a_key_hangs_on_one_lease() {
        let (mut leases, now) = (Leases::default(), Instant::now());
        let (first, second) = (leases.grant(TTL, now), leases.grant(TTL, now));
        leases.attach("k", None, Some(first));
        leases.attach("k", Some(first), Some(second));
        assert!(leases.end(first).expect("in force").is_empty());
        assert_eq!(leases.info(second, now).expect("in force").keys, ["k"]);
    }
}
