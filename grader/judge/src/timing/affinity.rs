//! CPU pinning.

use nix::sched::{CpuSet, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

/// Pins this process and its future children to the current core. Concurrent judges are likely to
/// be on different cores.
///
/// Failure is ignored: measurements are then noisier and need more samples.
pub(crate) fn stay_on_one_core() {
    let Ok(core) = sched_getcpu() else {
        return;
    };

    let mut cores = CpuSet::new();
    if cores.set(core).is_ok() {
        let this_thread = Pid::from_raw(0);
        let _ = sched_setaffinity(this_thread, &cores);
    }
}
