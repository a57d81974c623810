//! Faults that the toy runner injects on request.

use std::cell::Cell;
use std::hint::black_box;
use std::io::Write;
use std::process::Command;
use std::time::Duration;

use nix::time::{ClockId, clock_gettime};
use runner::std_hooks;
use serde::{Deserialize, Serialize};

/// A fault to inject.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// Panics.
    Panic,
    /// Panics with a very long message.
    Rave,
    /// Panics with a value that panics when dropped.
    PanicTwice,
    /// Exits with status 0.
    Exit,
    /// Aborts.
    Abort,
    /// Aborts if it can remove the file that `FUSE` names.
    AbortOnce,
    /// Calls itself without end.
    Recurse,
    /// Uses up the address space.
    Hoard,
    /// Leaves a small file in the working directory.
    Litter,
    /// Writes 4 MiB of files there, and ignores errors.
    Fill,
    /// Loops for ever.
    Loop,
    /// Prints for ever.
    KeepPrinting,
    /// Prints many times, and returns.
    Print,
    /// Sleeps for ever in short sleeps, on a paused clock.
    KeepSleeping,
    /// Sleeps for ever.
    Sleep,
    /// Sleeps and wakes for ever.
    Doze,
    /// Locks a mutex that it already holds.
    LockTwice,
    /// Joins a thread without waking it from a long timed wait.
    LostWakeUp,
    /// Joins a thread that wakes after a short timed wait.
    LateWakeUp,
    /// Makes the driver sleep for ever when it is dropped.
    SleepInDrop,
    /// Waits for ever, in short timed waits.
    Wait,
    /// Writes junk into the channel.
    Junk,
    /// Floods the channel with empty replies.
    Blank,
    /// Announces a huge frame.
    Huge,
    /// Prints a lot and leaks a thread and a process. None of this fails a check.
    Noise,
    /// Leaks a thread, and panics at a simulated thread limit.
    Linger,
    /// Uses CPU time within the limit of one script.
    Dawdle,
    /// Reports a stall of the host.
    Stall,
    /// Sleeps as a driver does before a deadline.
    Pause,
    /// Polls for 400 ms, as a driver does for background work.
    Poll,
    /// Sets a static, and panics if the static is set already.
    SetStatic,
}

thread_local! {
    /// Whether the fault `SleepInDrop` was injected.
    pub static SLEEPS_IN_DROP: Cell<bool> = const { Cell::new(false) };
}

struct Bomb;

impl Drop for Bomb {
    fn drop(&mut self) {
        panic!("again");
    }
}

/// Writes a new file of `length` bytes.
fn leave_file(length: usize) {
    let number = std::fs::read_dir(".").map_or(0, Iterator::count);
    let _ = std::fs::write(number.to_string(), vec![1; length]);
}

/// Removes the file that `FUSE` names. Returns `true` only the first time.
pub fn remove_fuse() -> bool {
    let fuse = std::env::var_os("FUSE").unwrap_or_default();
    std::fs::remove_file(fuse).is_ok()
}

/// Injects the fault.
pub fn inject(how: Fault) {
    let channel = || {
        std::fs::OpenOptions::new()
            .write(true)
            .open("/proc/self/fd/4")
            .expect("the channel is there")
    };
    match how {
        Fault::Panic => panic!("no \u{1b}[31mred\u{1b}[0m"),
        Fault::Rave => panic!("{}", "long ".repeat(10_000)),
        Fault::PanicTwice => std::panic::panic_any(Bomb),
        Fault::Exit => std::process::exit(0),
        Fault::Abort => std::process::abort(),
        Fault::AbortOnce => {
            if remove_fuse() {
                std::process::abort();
            }
        }
        Fault::Stall => runner::real_time::report_stall(),
        Fault::Pause => runner::real_time::sleep(Duration::from_millis(1)),
        Fault::Poll => {
            for _ in runner::polling::polls().take(20) {
                std::thread::sleep(runner::polling::INTERVAL);
            }
        }
        Fault::SetStatic => {
            static CELL: std::sync::OnceLock<()> = std::sync::OnceLock::new();
            CELL.set(()).expect("the process is new");
        }
        Fault::Recurse => drop(black_box(fall(0))),
        Fault::Hoard => {
            let mut hoard: Vec<Vec<u8>> = Vec::new();
            loop {
                // Only reserve the memory, because writing to it could use up the CPU limit first.
                hoard.push(black_box(Vec::with_capacity(8 << 20)));
            }
        }
        Fault::Litter => leave_file(64 << 10),
        Fault::Fill => (0..8).for_each(|_| leave_file(512 << 10)),
        Fault::Loop => loop {
            black_box(());
        },
        // The toy is linked without the redirections, so it calls their targets.
        Fault::KeepPrinting => loop {
            std_hooks::begin_print();
        },
        Fault::Print => {
            for _ in 0..10_000 {
                std_hooks::begin_print();
            }
        }
        Fault::KeepSleeping => {
            let _paused = std_hooks::set_clock_paused(true);
            loop {
                std_hooks::skip_sleep(Duration::from_millis(1));
            }
        }
        Fault::Sleep => std::thread::sleep(Duration::from_secs(3600)),
        Fault::LockTwice => {
            let mutex = std::sync::Mutex::new(0);
            let _guards = (mutex.lock(), mutex.lock());
        }
        Fault::LostWakeUp => join_parked(Duration::from_secs(3600)),
        Fault::LateWakeUp => join_parked(Duration::from_millis(100)),
        Fault::Doze => loop {
            std::thread::sleep(Duration::from_millis(1));
        },
        Fault::SleepInDrop => SLEEPS_IN_DROP.set(true),
        Fault::Wait => loop {
            std::thread::park_timeout(Duration::from_millis(1));
        },
        Fault::Junk => channel()
            .write_all(b"test result: ok. 1 passed; 0 failed\n")
            .expect("it can be written"),
        Fault::Blank => loop {
            let blank = [[5, 0, 0, 0].as_slice(), &[0; 5]].concat();
            let _ = channel().write_all(&blank);
        },
        Fault::Huge => channel().write_all(&[0xff; 8]).expect("it can be written"),
        Fault::Noise => {
            eprintln!("{}", "noise ".repeat(100_000));
            println!("{}", "noise ".repeat(100_000));
            std::thread::spawn(|| std::thread::sleep(Duration::from_secs(3600)));
            let _ = Command::new("sleep").arg("3600").spawn();
        }
        Fault::Linger => {
            let threads = std::fs::read_dir("/proc/self/task").map_or(0, Iterator::count);
            assert!(threads < 20, "no thread can be started");
            std::thread::spawn(|| std::thread::sleep(Duration::from_secs(3600)));
        }
        Fault::Dawdle => {
            // A fixed iteration count could exceed the limit on a slow host.
            let cpu = || {
                clock_gettime(ClockId::CLOCK_THREAD_CPUTIME_ID)
                    .map_or(Duration::MAX, Duration::from)
            };
            let end = cpu().saturating_add(Duration::from_millis(60));
            while cpu() < end {}
        }
    }
}

fn join_parked(timeout: Duration) {
    let _ = std::thread::spawn(move || std::thread::park_timeout(timeout)).join();
}

#[expect(unconditional_recursion, reason = "overflows the stack on purpose")]
fn fall(depth: u64) -> u64 {
    black_box(fall(black_box(depth) + 1)) + 1
}
