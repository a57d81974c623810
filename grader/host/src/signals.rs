//! Turns SIGINT and SIGTERM into cancellation. A second signal exits immediately.

use std::io;
use std::sync::{LazyLock, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::signal::Signal;
use tokio::signal::unix::{self, SignalKind};
use tokio_util::sync::CancellationToken;

use super::scheduler;

static TOKEN: LazyLock<CancellationToken> = LazyLock::new(CancellationToken::new);
static RECEIVED: OnceLock<Signal> = OnceLock::new();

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
