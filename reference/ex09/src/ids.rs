//! Identifiers of commits and leases.

/// A commit's sequence number, starting at 1.
pub type Revision = u64;

/// A lease ID. Never 0.
pub type LeaseId = u64;
