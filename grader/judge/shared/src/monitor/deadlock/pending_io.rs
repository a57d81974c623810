//! Decides whether the kernel may still wake a process that waits for I/O.

use std::fs;
use std::path::Path;
use std::time::Duration;

/// Time for loopback packets that need no acknowledgement (datagrams, resets) to be delivered.
const NETWORK_GRACE: Duration = Duration::from_millis(500);

/// The column `Inode` of `/proc/net/unix`.
const UNIX_INODE_COLUMN: usize = 6;
/// The column `tx_queue:rx_queue` of `/proc/net/tcp`.
const TCP_QUEUES_COLUMN: usize = 4;

/// Returns whether the kernel may still deliver an I/O event that wakes a sleeping process, in
/// which case the process is not deadlocked. `process` is its `/proc` directory, and `idle_time` is
/// how long it has slept. Returns `None` if the directory cannot be read.
pub(super) fn is_expected(process: &Path, idle_time: Duration) -> Option<bool> {
    // The links of descriptors read `socket:[1234]`, `anon_inode:[eventfd]` and so on.
    let mut socket_inodes = Vec::new();
    for descriptor in fs::read_dir(process.join("fd")).ok()? {
        let target = fs::read_link(descriptor.ok()?.path()).ok()?;
        match target.to_str()?.split_once(':') {
            Some(("socket", inode)) => {
                socket_inodes.push(inode.trim_matches(['[', ']']).to_owned())
            }
            // These become ready only through another descriptor or another thread.
            Some(("anon_inode", "[eventpoll]" | "[eventfd]")) => {}
            // Other kinds, such as timers, may become ready by themselves.
            Some(("anon_inode", _)) => return Some(true),
            _ => {}
        }
    }

    // Unix sockets deliver at once, so the kernel holds nothing back for them. They are common,
    // because every tokio runtime has a pair for signals. The table `/proc/PID/net/unix` lists
    // their inodes.
    let unix_table = read_table(process, "unix")?;
    let unix_inodes = column(&unix_table, UNIX_INODE_COLUMN);
    let has_only_unix_sockets = socket_inodes
        .iter()
        .all(|inode| unix_inodes.contains(&inode.as_str()));
    if has_only_unix_sockets {
        return Some(false);
    }

    // On network sockets, a recent packet may still arrive, and unacknowledged TCP data is resent.
    if idle_time < NETWORK_GRACE || is_sending(&read_table(process, "tcp")?) {
        return Some(true);
    }
    // A host without IPv6 has no such table.
    Some(read_table(process, "tcp6").is_some_and(|table| is_sending(&table)))
}

/// Returns whether a TCP table lists unacknowledged data, which a kernel timer sends or resends.
fn is_sending(table: &str) -> bool {
    let queues = column(table, TCP_QUEUES_COLUMN);
    queues.iter().any(|sizes| !sizes.starts_with("00000000:"))
}

fn read_table(process: &Path, protocol: &str) -> Option<String> {
    fs::read_to_string(process.join("net").join(protocol)).ok()
}

/// Returns one column of a table, without its heading.
fn column(table: &str, index: usize) -> Vec<&str> {
    table
        .lines()
        .skip(1)
        .filter_map(|line| line.split_whitespace().nth(index))
        .collect()
}
