//! Translates the moments and slots of a script to the revisions and lease IDs of a submission.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::{Moment, Service, Slot};

/// A lease ID that is unlikely to come from a counter or a clock.
pub const NO_LEASE: u64 = 0x6f1d_52c3_9a84_e700;

/// The time by which a submission's deadline may differ from the driver's.
pub const DEADLINE_SLACK: Duration = Duration::from_millis(5);

/// The prefix of the keys that show whether short leases have expired.
pub const WITNESSES: &str = "witness-";

/// The outcome of waiting for the short leases to expire.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Expiry {
    /// The leases expired during the wait.
    Expired,
    /// The leases have expired, but perhaps in an earlier step.
    ExpiredEarlier,
    /// A lease has kept its witness for seconds after its deadline.
    Overdue,
    /// A later registration has taken over a lease, whose duration is therefore unknown.
    Reused,
}

/// A lease that may expire during its script.
#[derive(Debug)]
pub struct ShortLease {
    /// The slot of the lease.
    pub slot: Slot,
    /// The submission's ID of the lease.
    pub id: u64,
    /// The granted duration.
    pub ttl: Duration,
    /// The duration that the script has asked for.
    pub requested: Duration,
    /// The time just before the grant or the last renewal.
    pub renewed: Instant,
    /// The service whose registration returned the lease.
    pub service: Option<Service>,
}

impl ShortLease {
    /// Returns the key that shows whether the lease has expired.
    pub fn witness(&self) -> String {
        format!("{WITNESSES}{}", self.slot)
    }

    /// Returns the time until the deadline.
    pub fn time_left(&self) -> Duration {
        self.ttl.saturating_sub(self.renewed.elapsed())
    }

    /// Returns whether a correct submission may have ended the lease by now.
    pub fn may_have_expired(&self) -> bool {
        self.time_left() <= DEADLINE_SLACK
    }

    /// Returns whether the script has used up the time that it asked for. A lease that the
    /// submission has made shorter ends early on any host.
    pub fn has_stalled(&self) -> bool {
        self.may_have_expired() && self.renewed.elapsed() + DEADLINE_SLACK >= self.requested
    }
}

/// A revision below a compaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Compacted {
    /// The revision that can no longer be read.
    pub requested: u64,
    /// The argument of `compact`.
    pub compact: u64,
}

/// The revisions and lease IDs that a script's moments and slots refer to.
#[derive(Debug, Default)]
pub struct Handles {
    /// The recorded revisions, in order.
    pub revisions: Vec<u64>,
    /// The lease ID of each slot.
    leases: Vec<(Slot, u64)>,
    /// The short leases whose expiry has not been awaited yet.
    pub short_leases: Vec<ShortLease>,
    /// Whether `min_lease_ttl_secs` is at most 1.
    pub allows_short_leases: bool,
    /// Whether the last step `put_leased` failed after the deadline of its short lease.
    pub was_attachment_late: bool,
    /// The index in `revisions` of the last argument of the step `compact`.
    compacted: Option<usize>,
    /// The greatest revision that the step `compact_to` has compacted to.
    pub floor: u64,
}

impl Handles {
    /// Returns the revision of a moment. Moments count the recorded revisions after the compaction
    /// from 1, and wrap around. Returns `None` for moment 0, or if there is no such revision.
    pub fn revision(&self, moment: Moment) -> Option<u64> {
        let first_readable = self.compacted.map_or(0, |index| index + 1);
        let readable = &self.revisions[first_readable..];

        let index = usize::from(moment).checked_sub(1)?;
        let wrapped = index.checked_rem(readable.len())?;
        Some(readable[wrapped])
    }

    /// Records a compaction, after which moments count from the next revision.
    pub fn record_compaction(&mut self, revision: u64) {
        self.compacted = self.index_of(revision);
    }

    /// Picks a recorded revision below the compaction, if there is any. `choice` wraps around.
    pub fn compacted_revision(&self, choice: Moment) -> Option<Compacted> {
        let compacted = self.compacted?;
        let index = usize::from(choice).checked_rem(compacted)?;
        Some(Compacted {
            requested: self.revisions[index],
            compact: self.revisions[compacted],
        })
    }

    /// Returns the moment of a revision, or 0 if the revision was not recorded.
    pub fn moment(&self, revision: u64) -> Moment {
        self.index_of(revision).map_or(0, |index| index as Moment + 1)
    }

    fn index_of(&self, revision: u64) -> Option<usize> {
        self.revisions.iter().position(|recorded| *recorded == revision)
    }

    /// Puts `lease` into a slot, unless it is `None`. Returns whether there was a lease.
    pub fn grant(&mut self, slot: Slot, lease: Option<u64>) -> bool {
        let Some(lease) = lease else { return false };
        self.leases.retain(|(other, _)| *other != slot);
        self.leases.push((slot, lease));
        true
    }

    /// Returns the lease ID in a slot.
    pub fn granted(&self, slot: Slot) -> Option<u64> {
        let found = self.leases.iter().find(|(other, _)| *other == slot);
        found.map(|(_, lease)| *lease)
    }

    /// Returns the slot of a lease ID, or `Slot::MAX` for an unknown ID.
    pub fn slot(&self, lease: u64) -> Slot {
        let found = self.leases.iter().find(|(_, id)| *id == lease);
        found.map_or(Slot::MAX, |(slot, _)| *slot)
    }

    /// Returns whether several slots hold this lease ID.
    pub fn is_shared(&self, lease: u64) -> bool {
        self.leases.iter().filter(|(_, id)| *id == lease).count() > 1
    }

    /// Returns the short lease in a slot.
    pub fn short_lease(&mut self, slot: Slot) -> Option<&mut ShortLease> {
        self.short_leases.iter_mut().find(|lease| lease.slot == slot)
    }
}
