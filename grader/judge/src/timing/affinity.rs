//! CPU pinning.

use nix::sched::{CpuSet, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

/// Pins this process and its future children to the current core. Concurrent judges are likely to
/// be on different cores.
///
/// Failure is ignored: measurements are then noisier and need more samples.
pub(crate) fn stay_on_one_core() {
    let mut one = CpuSet::new();
    if sched_getcpu().is_ok_and(|core| one.set(core).is_ok()) {
        let _ = sched_setaffinity(Pid::from_raw(0), &one);
    }
}
