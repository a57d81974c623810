//! A real git server on the loopback interface, which the benchmarks use too.

use std::io;
use std::net::{TcpListener, TcpStream};
use std::os::fd::OwnedFd;
use std::path::Path;
use std::process::{Command, ExitStatus};
use std::thread;

/// Serves the repositories in `folder` with `git daemon` until this process ends. Returns the start of
/// their addresses.
pub fn serve(folder: &Path) -> io::Result<String> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let address = format!("git://{}", listener.local_addr()?);
    let base = format!("--base-path={}", folder.display());

    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let base = base.clone();
            thread::spawn(move || answer(stream, &base));
        }
    });
    Ok(address)
}

fn answer(stream: TcpStream, base: &str) -> io::Result<ExitStatus> {
    Command::new("git")
        .args([
            "daemon",
            "--inetd",
            "--export-all",
            "--log-destination=none",
            base,
        ])
        .stdout(OwnedFd::from(stream.try_clone()?))
        .stdin(OwnedFd::from(stream))
        .status()
}
