//! The bounds of the statement, in rounds. `members` is the statement's n, which includes the local
//! member.

use ex04_protocol::Config;

/// Returns log2 n, rounded up.
pub fn log2(members: u16) -> u16 {
    members.next_power_of_two().trailing_zeros() as u16
}

/// Returns 2n, the time within which each member is probed (R10).
pub fn probe_cycle(members: u16) -> u16 {
    2 * members
}

/// Returns the longest time for which a suspect that does not refute stays `Suspect` (R13).
pub fn longest_suspicion(members: u16, suspicion_multiplier: u16) -> u16 {
    suspicion_multiplier * (1 + log2(members))
}

/// Returns 4 log2 n + 4, the longest time for which an update is retransmitted (R15), and within
/// which it reaches all members (R18).
pub fn gossip_bound(members: u16) -> u16 {
    4 * log2(members) + 4
}

/// Returns the time within which all members see a stopped member as `Dead` (R18), in the default
/// configuration.
pub fn detection_bound(members: u16) -> u16 {
    let until_suspected = probe_cycle(members) + 2;
    let until_dead = longest_suspicion(members, Config::default().suspicion);
    until_suspected + until_dead + gossip_bound(members)
}
