//! Detects a user-mode emulator, such as QEMU or Rosetta.
//!
//! An emulator fakes `uname` and `/proc/self/exe`, so this module asks the kernel in other ways.

use std::env::consts::ARCH;
use std::fs;

/// Returns whether this program runs in an emulator.
pub(super) fn is_emulated() -> bool {
    has_foreign_kernel() || has_interpreter()
}

/// Returns whether the kernel is for another architecture. The file exists since Linux 6.1.
fn has_foreign_kernel() -> bool {
    fs::read_to_string("/proc/sys/kernel/arch").is_ok_and(|name| name.trim() != ARCH)
}

/// Returns whether the kernel runs another executable than this program. QEMU 7.2 leaves
/// `thread-self` alone, so that link leads to QEMU.
fn has_interpreter() -> bool {
    let claimed = fs::read_link("/proc/self/exe");
    let actual = fs::read_link("/proc/thread-self/exe");
    matches!((claimed, actual), (Ok(claimed), Ok(actual)) if claimed != actual)
}
