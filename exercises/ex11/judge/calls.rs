//! Short forms of the calls that fixed scripts make.

use ex11_protocol::{Kind, Level, Step, steps::*};

/// The slot of the session in a fixed script.
pub const SESSION: u8 = 0;

/// Creates `n` nodes whose read and write quorums are majorities.
pub fn with_majorities(kind: Kind, n: u32) -> Step {
    let majority = n / 2 + 1;
    simulate(kind, n, majority, majority)
}

/// Creates three nodes with majority quorums.
pub fn three_nodes(kind: Kind) -> Step {
    with_majorities(kind, 3)
}

/// Creates `n` nodes with the write quorum `w`, and the smallest read quorum that overlaps it.
pub fn barely_overlapping(kind: Kind, n: u32, w: u32) -> Step {
    simulate(kind, n, w, n + 1 - w)
}

/// Separates one node from the rest, and connects the client to that node.
pub fn isolate(node: u32) -> Step {
    partition(vec![node])
}

/// Writes a one-byte value.
pub fn put(key: &str, byte: u8) -> Step {
    write(key.into(), vec![byte])
}

/// Reads at the weakest level.
pub fn get(key: &str) -> Step {
    read(key.into(), Level::Eventual)
}

/// Reads at the strongest level.
pub fn get_strongly(key: &str) -> Step {
    read(key.into(), Level::Linearizable)
}

/// Writes a one-byte value through the session.
pub fn session_put(key: &str, byte: u8) -> Step {
    session_write(SESSION, key.into(), vec![byte])
}

/// Reads through the session, at the weakest level.
pub fn session_get(key: &str) -> Step {
    session_read(SESSION, key.into(), Level::Eventual)
}
