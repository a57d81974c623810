//! The bounds of the statement, in rounds. `members` is the statement's n, which includes the local
//! member.

/// Returns log2 n, rounded up.
pub fn log2(members: u16) -> u16 {
    members.next_power_of_two().trailing_zeros() as u16
}

/// Returns 2n, the time within which each member is probed (R16).
pub fn probe_cycle(members: u16) -> u16 {
    2 * members
}

/// Returns 4 log2 n + 4, the time within which an update reaches all members (R14).
pub fn gossip_bound(members: u16) -> u16 {
    4 * log2(members) + 4
}
