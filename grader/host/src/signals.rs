//! Turns SIGINT and SIGTERM into cancellation. A second signal exits immediately.
//!
//! A command that can be killed at any time calls [`limit_stop_time`], and then needs no check for
//! signals in its loops.

use std::io;
use std::sync::{LazyLock, OnceLock, RwLock};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::signal::Signal;
use tokio::signal::unix::{self, SignalKind};
use tokio_util::sync::CancellationToken;

use super::scheduler;

/// The time in which a command may stop by itself, and so remove its temporary files.
const STOP_TIME: Duration = Duration::from_millis(1500);

static TOKEN: LazyLock<CancellationToken> = LazyLock::new(CancellationToken::new);
static RECEIVED: OnceLock<Signal> = OnceLock::new();
/// The function that ends the process after the [`STOP_TIME`].
static EXIT: OnceLock<fn() -> !> = OnceLock::new();
/// The lock whose readers delay the call of [`EXIT`].
static DELAY: RwLock<()> = RwLock::new(());

/// Installs the signal handlers.
pub fn listen() -> io::Result<()> {
    scheduler::block_on(async {
        for signal in [Signal::SIGINT, Signal::SIGTERM] {
            let stream = unix::signal(SignalKind::from_raw(signal as i32))?;
            tokio::spawn(handle(signal, stream));
        }
        Ok(())
    })
}

async fn handle(signal: Signal, mut stream: unix::Signal) {
    while stream.recv().await.is_some() {
        let is_first = RECEIVED.set(signal).is_ok();
        if !is_first {
            // Shells report a death by signal with this status.
            std::process::exit(128 + signal as i32);
        }
        TOKEN.cancel();

        if let Some(exit) = EXIT.get() {
            // Without this thread, a second signal still ends the process.
            let _ = thread::Builder::new().spawn(move || exit_after_stop_time(*exit));
        }
    }
}

fn exit_after_stop_time(exit: fn() -> !) {
    thread::sleep(STOP_TIME);
    let _exclusive = DELAY.write();
    exit();
}

/// Makes a signal end the process within two seconds: `exit` is called on another thread unless the
/// process ends by itself.
pub fn limit_stop_time(exit: fn() -> !) {
    EXIT.get_or_init(|| exit);
}

/// Calls `work`, and suspends the limit of [`limit_stop_time`] meanwhile. This is for work that must
/// clean up outside the process after a signal.
pub fn without_stop_limit<T>(work: impl FnOnce() -> T) -> T {
    let _shared = DELAY.read();
    work()
}

/// Fails if the process has received SIGINT or SIGTERM.
pub fn check() -> io::Result<()> {
    match received() {
        Some(_) => Err(io::ErrorKind::Interrupted.into()),
        None => Ok(()),
    }
}

/// Returns a token that the first signal cancels.
pub fn token() -> CancellationToken {
    TOKEN.child_token()
}

/// Returns the name of the first signal received, if any.
pub fn received() -> Option<&'static str> {
    RECEIVED.get().map(|signal| signal.as_str())
}

/// Sleeps for `duration`. Returns an error early if the process receives SIGINT or SIGTERM.
pub fn sleep(duration: Duration) -> io::Result<()> {
    let started = Instant::now();
    while received().is_none() {
        if started.elapsed() >= duration {
            return Ok(());
        }
        thread::sleep(Duration::from_millis(50));
    }
    Err(io::ErrorKind::Interrupted.into())
}
