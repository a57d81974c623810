//! Writes a job's input and collects its output until the supervisor reports.
//!
//! This runs in the grader. The sandbox child never starts a tokio runtime.

use std::cell::RefCell;
use std::fs::File;
use std::future::pending;
use std::io::{self, ErrorKind, Read};
use std::os::fd::{OwnedFd, RawFd};
use std::time::Duration;

use nix::unistd::Pid;
use procfs::process::Process;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tokio::net::unix::ReadHalf;
use tokio::net::unix::pipe::{self, Receiver, Sender};
use tokio::sync::oneshot;
use tokio::time::sleep;

use super::capture::{Capture, Stream};
use super::protocol::{CONTROL, STOP_TIMEOUT};
use crate::job::Job;

const MAX_REPORT_BYTES: usize = 64 << 10;
/// The default of `/proc/sys/fs/pipe-max-size`.
const MAX_PIPE_BYTES: u64 = 1 << 20;

/// The grader's ends of a job's pipes.
pub(super) struct Pipes {
    control: UnixStream,
    /// Standard input and descriptor 3.
    inputs: [Sender; 2],
    outputs: [(Stream, Receiver); 3],
}

impl Pipes {
    /// Creates the pipes. Also returns the supervisor's ends, with their descriptor numbers.
    pub fn open(job: &Job) -> io::Result<(Self, Vec<(OwnedFd, RawFd)>)> {
        let (control, peer) = std::os::unix::net::UnixStream::pair()?;
        control.set_nonblocking(true)?;
        let mut inherited = vec![(peer.into(), CONTROL)];
        let mut input = |number| {
            let (sender, receiver) = pipe::pipe()?;
            inherited.push((receiver.into_blocking_fd()?, number));
            io::Result::Ok(sender)
        };
        let inputs = [input(0)?, input(3)?];
        let mut output = |stream, number| {
            let (sender, receiver) = pipe::pipe()?;
            inherited.push((sender.into_blocking_fd()?, number));
            io::Result::Ok((stream, receiver))
        };
        let outputs = [
            output(Stream::Stdout, 1)?,
            output(Stream::Stderr, 2)?,
            output(Stream::Channel, 4)?,
        ];
        if job.channel.is_none() {
            inherited.retain(|(_, number)| !matches!(number, 3 | 4));
        }
        let control = UnixStream::from_std(control)?;
        Ok((
            Self {
                control,
                inputs,
                outputs,
            },
            inherited,
        ))
    }

    /// Returns the job's output and the supervisor's report.
    ///
    /// The report is empty if the supervisor died, and `None` if it stays stopped.
    pub async fn communicate(
        mut self,
        job: &Job,
        supervisor: Pid,
    ) -> io::Result<(Capture, Option<Vec<u8>>)> {
        let capture = RefCell::new(Capture::new(job));
        let stop = job.cancel.child_token();
        let (mut from_supervisor, mut to_supervisor) = self.control.split();
        let (send_pid, pid) = oneshot::channel();
        let report = async {
            let _ = send_pid.send(from_supervisor.read_u32().await?);
            read_report(&from_supervisor).await
        };
        let collect = async |(stream, pipe): &mut (Stream, Receiver)| {
            let mut chunk = vec![0; 64 << 10];
            while let Ok(count @ 1..) = pipe.read(&mut chunk).await {
                capture.borrow_mut().push(*stream, &chunk[..count]);
                if capture.borrow().overflow {
                    stop.cancel();
                }
            }
        };
        let request_stop = async {
            stop.run_until_cancelled(wait_for_stall(job, pid)).await;
            // End of file tells the supervisor to kill the job. It may have exited already.
            let _ = to_supervisor.shutdown().await;
        };
        let [stdin, channel_in] = self.inputs;
        let [stdout, stderr, channel_out] = &mut self.outputs;
        let transfer = async {
            tokio::join!(
                write_and_close(stdin, &job.stdin),
                write_and_close(channel_in, job.channel.as_deref().unwrap_or_default()),
                collect(stdout),
                collect(stderr),
                collect(channel_out),
                request_stop,
            );
            pending().await
        };
        let report = tokio::select! {
            biased;
            report = report => Some(report.or_else(|error| match error.kind() {
                ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset => Ok(Vec::new()),
                _ => Err(error),
            })?),
            () = wait_for_suspension(supervisor) => None,
            never = transfer => never,
        };
        // Take the buffered bytes without waiting for end of file: if the supervisor was killed,
        // a surviving process may still hold a pipe open.
        let mut capture = capture.into_inner();
        for (stream, pipe) in self.outputs {
            let mut rest = Vec::new();
            match File::from(pipe.into_nonblocking_fd()?)
                .take(MAX_PIPE_BYTES)
                .read_to_end(&mut rest)
            {
                Err(error) if error.kind() != ErrorKind::WouldBlock => return Err(error),
                _ => capture.push(stream, &rest),
            }
        }
        Ok((capture, report))
    }
}

/// Reads until end of file.
///
/// After a short read, tokio's `read_to_end` waits for another event unless it has seen a hang-up.
/// gVisor 20221219 reports none for Unix sockets, so this reads until the socket would block.
async fn read_report(socket: &ReadHalf<'_>) -> io::Result<Vec<u8>> {
    let (mut report, mut chunk) = (Vec::new(), [0; 4096]);
    while report.len() < MAX_REPORT_BYTES {
        socket.readable().await?;
        match socket.try_read(&mut chunk) {
            Ok(0) => break,
            Ok(count) => report.extend(&chunk[..count]),
            Err(error) if error.kind() == ErrorKind::WouldBlock => {}
            Err(error) => return Err(error),
        }
    }
    Ok(report)
}

async fn write_and_close(mut pipe: Sender, bytes: &[u8]) {
    // A job does not have to read its input.
    let _ = pipe.write_all(bytes).await;
}

/// Completes when the supervisor has been stopped or frozen for [`STOP_TIMEOUT`]. There is no
/// deadline, because the job's limits do not count the time that a loaded host takes.
async fn wait_for_suspension(supervisor: Pid) {
    let mut seconds = 0;
    while seconds < STOP_TIMEOUT.as_secs() {
        sleep(Duration::from_secs(1)).await;
        let stat = Process::new(supervisor.as_raw()).and_then(|process| process.stat());
        let is_held = stat.is_ok_and(|stat| matches!(stat.state, 'T' | 't' | 'D'));
        seconds = if is_held { seconds + 1 } else { 0 };
    }
}

/// Completes when the job's watchdog reports a stall. Never completes without a watchdog.
async fn wait_for_stall(job: &Job, pid: oneshot::Receiver<u32>) {
    let (Some(watchdog), Ok(pid @ 1..)) = (&job.watchdog, pid.await) else {
        return pending().await;
    };
    loop {
        sleep(watchdog.period).await;
        if watchdog.is_stalled(pid) {
            return;
        }
    }
}
