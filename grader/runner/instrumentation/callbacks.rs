//! The functions that instrumented code calls. This file is a crate of its own, which must not be
//! instrumented.
//!
//! LLVM's `tsan` pass replaces each atomic operation with a call of `__tsan_atomic*`, and the
//! linker's `--wrap` redirects blocking calls to `__wrap_*`. Outside a race, each function only
//! performs the original operation.

#![no_std]
#![allow(
    unsafe_op_in_unsafe_fn,
    reason = "each function has the contract of the one it replaces"
)]

use core::ffi::{c_int, c_long, c_void};
use core::sync::atomic::Ordering::{Acquire, Release, SeqCst};
use core::sync::atomic::{AtomicPtr, AtomicU8, AtomicU16, AtomicU32, AtomicU64, fence};

#[path = "../src/schedule/hooks.rs"]
mod hooks;

use hooks::{Hooks, NO_TIMEOUT, NOT_EMULATED, WOKEN};

/// The scheduler's hooks during a race, and null otherwise.
#[unsafe(no_mangle)]
static MOULINETTE_HOOKS: AtomicPtr<Hooks> = AtomicPtr::new(core::ptr::null_mut());

#[inline(always)]
unsafe fn hooks() -> Option<&'static Hooks> {
    MOULINETTE_HOOKS.load(Acquire).as_ref()
}

/// Calls `hook` with the scheduler's hooks, without changing `errno`. Returns `None` if no race
/// between two threads is running.
#[inline(always)]
unsafe fn if_racing<T>(hook: impl FnOnce(&Hooks) -> T) -> Option<T> {
    let hooks = hooks()?;
    let errno = *__errno_location();
    let result = hook(hooks);
    *__errno_location() = errno;
    Some(result)
}

#[inline(always)]
unsafe fn point() {
    if_racing(|hooks| (hooks.point)());
}

/// `__ATOMIC_SEQ_CST`.
const SEQ_CST: c_int = 5;

/// Defines the `__tsan_atomic*` functions for each width. Each calls the scheduler, and then
/// performs its operation.
macro_rules! atomics {
    ($($bits:literal $int:ty, $atomic:ty;)*) => { $(const _: () = {
        #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_load"))]
        unsafe extern "C" fn load(word: *const $atomic, _: c_int) -> $int {
            point();
            (*word).load(SeqCst)
        }

        #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_store"))]
        unsafe extern "C" fn store(word: *const $atomic, value: $int, order: c_int) {
            point();
            if order == SEQ_CST { (*word).store(value, SeqCst) } else { (*word).store(value, Release) }
        }

        #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_compare_exchange_val"))]
        unsafe extern "C" fn compare_exchange(word: *const $atomic, old: $int, new: $int, _: c_int, _: c_int) -> $int {
            point();
            let (Ok(seen) | Err(seen)) = (*word).compare_exchange(old, new, SeqCst, SeqCst);
            seen
        }

        atomics!(@update $bits $int, $atomic: "exchange" swap, "fetch_add" fetch_add, "fetch_sub" fetch_sub,
            "fetch_and" fetch_and, "fetch_or" fetch_or, "fetch_xor" fetch_xor, "fetch_nand" fetch_nand);
    };)* };
    (@update $bits:literal $int:ty, $atomic:ty: $($name:literal $method:ident),*) => { $(
        #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_", $name))]
        unsafe extern "C" fn $method(word: *const $atomic, value: $int, _: c_int) -> $int {
            point();
            (*word).$method(value, SeqCst)
        }
    )* };
}

atomics! {
    8 u8, AtomicU8;
    16 u16, AtomicU16;
    32 u32, AtomicU32;
    64 u64, AtomicU64;
}

#[unsafe(no_mangle)]
extern "C" fn __tsan_atomic_thread_fence(order: c_int) {
    if order == SEQ_CST {
        fence(SeqCst)
    } else {
        fence(core::sync::atomic::Ordering::AcqRel)
    }
}

#[unsafe(no_mangle)]
extern "C" fn __tsan_atomic_signal_fence(_: c_int) {}

#[cfg(target_arch = "x86_64")]
const SYS_FUTEX: c_long = 202;
#[cfg(any(target_arch = "aarch64", target_arch = "riscv64"))]
const SYS_FUTEX: c_long = 98;

const FUTEX_WAIT: usize = 0;
const FUTEX_WAKE: usize = 1;
const FUTEX_WAIT_BITSET: usize = 9;
const FUTEX_WAKE_BITSET: usize = 10;
const FUTEX_COMMAND: usize = 0x7f;
const FUTEX_CLOCK_REALTIME: usize = 0x100;

const CLOCK_REALTIME: c_int = 0;
const CLOCK_MONOTONIC: c_int = 1;

#[repr(C)]
struct Timespec {
    seconds: i64,
    nanoseconds: i64,
}

impl Timespec {
    fn as_nanos(&self) -> u64 {
        (self.seconds as u64)
            .saturating_mul(1_000_000_000)
            .saturating_add(self.nanoseconds as u64)
    }
}

unsafe extern "C" {
    fn __errno_location() -> *mut c_int;
    fn clock_gettime(clock: c_int, time: *mut Timespec) -> c_int;
    fn __real_syscall(number: c_long, ...) -> c_long;
    fn __real_sched_yield() -> c_int;
    fn __real_nanosleep(time: *const c_void, left: *mut c_void) -> c_int;
    fn __real_clock_nanosleep(clock: c_int, flags: c_int, time: *const c_void, left: *mut c_void) -> c_int;
    fn __real_pthread_join(thread: usize, result: *mut c_void) -> c_int;
    fn __real_epoll_wait(epoll: c_int, events: *mut c_void, count: c_int, timeout: c_int) -> c_int;
}

/// Returns the nanoseconds until a futex wait times out; see futex(2).
unsafe fn timeout(operation: usize, time: *const Timespec) -> u64 {
    let Some(time) = time.as_ref() else {
        return NO_TIMEOUT;
    };

    // The time of `FUTEX_WAIT` is relative, and that of `FUTEX_WAIT_BITSET` is absolute.
    if operation & FUTEX_COMMAND != FUTEX_WAIT_BITSET {
        return time.as_nanos();
    }

    let clock = if operation & FUTEX_CLOCK_REALTIME == 0 {
        CLOCK_MONOTONIC
    } else {
        CLOCK_REALTIME
    };
    let mut now = Timespec {
        seconds: 0,
        nanoseconds: 0,
    };
    clock_gettime(clock, &mut now);
    time.as_nanos().saturating_sub(now.as_nanos())
}

/// Replaces `syscall(2)`, through which the standard library waits on futexes and wakes them.
///
/// During a race, two threads of the submission run under the runner's scheduler. The scheduler
/// then performs the futex waits of those threads, and a wake reaches both the scheduler's waiters
/// and the kernel's. All other calls go to the kernel unchanged. The arguments are named after
/// those of `futex(2)`.
///
/// On the supported platforms, variadic integers are passed like fixed ones.
#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_syscall(
    number: c_long,
    word: usize,
    operation: usize,
    value: usize,
    time: usize,
    word2: usize,
    value3: usize,
) -> c_long {
    let mut woken_by_scheduler = 0;
    match (number, operation & FUTEX_COMMAND) {
        (SYS_FUTEX, FUTEX_WAIT | FUTEX_WAIT_BITSET) => {
            // Outside a race, or if the scheduler does not control this thread, the kernel performs
            // the wait below.
            let result = if_racing(|hooks| (hooks.wait)(word as _, value as u32, timeout(operation, time as _)));
            match result {
                None | Some(NOT_EMULATED) => {}
                Some(WOKEN) => return 0,
                Some(error) => {
                    *__errno_location() = error;
                    return -1;
                }
            }
        }
        (SYS_FUTEX, FUTEX_WAKE | FUTEX_WAKE_BITSET) => {
            woken_by_scheduler = if_racing(|hooks| (hooks.wake)(word as _)).unwrap_or(0);
        }
        _ => {}
    }

    // A wake returns the number of threads woken.
    match __real_syscall(number, word, operation, value, time, word2, value3) {
        -1 => -1,
        result => result.wrapping_add(c_long::from(woken_by_scheduler)),
    }
}

#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_sched_yield() -> c_int {
    if_racing(|hooks| (hooks.spin)());
    __real_sched_yield()
}

/// Lets the other threads of a race run during a blocking call.
#[inline(always)]
unsafe fn blocking(real: impl FnOnce() -> c_int) -> c_int {
    if_racing(|hooks| (hooks.leave)());
    let result = real();
    if_racing(|hooks| (hooks.enter)());
    result
}

#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_nanosleep(time: *const c_void, left: *mut c_void) -> c_int {
    blocking(|| __real_nanosleep(time, left))
}

#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_clock_nanosleep(
    clock: c_int,
    flags: c_int,
    time: *const c_void,
    left: *mut c_void,
) -> c_int {
    blocking(|| __real_clock_nanosleep(clock, flags, time, left))
}

#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_pthread_join(thread: usize, result: *mut c_void) -> c_int {
    blocking(|| __real_pthread_join(thread, result))
}

#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_epoll_wait(epoll: c_int, events: *mut c_void, count: c_int, timeout: c_int) -> c_int {
    let real = || __real_epoll_wait(epoll, events, count, timeout);
    if timeout == 0 { real() } else { blocking(real) }
}
