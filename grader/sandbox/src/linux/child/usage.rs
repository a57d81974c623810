//! The resource usage of the children that this process has reaped.

use std::io;
use std::time::Duration;

use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeVal;

/// The resource usage of a job's reaped processes.
pub(super) struct Usage {
    pub(crate) cpu: Duration,
    /// The largest resident size of one process, in bytes.
    pub(crate) max_rss: u64,
}

pub(super) fn of_reaped() -> io::Result<Usage> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    let max_rss_kib = u64::try_from(usage.max_rss()).unwrap_or(0);
    Ok(Usage {
        cpu: duration(usage.user_time()) + duration(usage.system_time()),
        max_rss: max_rss_kib.saturating_mul(1024),
    })
}

fn duration(time: TimeVal) -> Duration {
    let seconds = u64::try_from(time.tv_sec()).unwrap_or(0);
    let microseconds = u64::try_from(time.tv_usec()).unwrap_or(0);
    Duration::from_secs(seconds) + Duration::from_micros(microseconds)
}
