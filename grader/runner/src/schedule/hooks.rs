//! The interface between the callbacks of instrumented code and the scheduler.

/// The timeout value that stands for a futex wait without a timeout.
pub const NO_TIMEOUT: u64 = u64::MAX;
/// The return value of [`Hooks::wait`] if the waiting thread was woken.
pub const WOKEN: i32 = 0;
/// The result of [`Hooks::wait`] if the scheduler does not emulate a futex wait, so that the caller
/// must make the real system call.
pub const NOT_EMULATED: i32 = -1;

/// The functions that `instrumentation/callbacks.rs` calls during a race, on any thread.
#[repr(C)]
pub struct Hooks {
    /// Called before each atomic operation.
    pub point: extern "C" fn(),
    /// Called before `sched_yield`.
    pub spin: extern "C" fn(),
    /// Replaces a futex wait on a word, with a timeout in nanoseconds or [`NO_TIMEOUT`]. Returns
    /// [`WOKEN`], [`NOT_EMULATED`] or an error number.
    pub wait: unsafe extern "C" fn(word: *const u32, expected: u32, timeout: u64) -> i32,
    /// Called on a futex wake. Returns the number of threads that the scheduler has woken, in
    /// addition to the threads that the kernel wakes.
    pub wake: extern "C" fn(word: *const u32) -> u32,
    /// Called before a blocking call other than a futex wait.
    pub leave: extern "C" fn(),
    /// Called after a blocking call other than a futex wait.
    pub enter: extern "C" fn(),
}
