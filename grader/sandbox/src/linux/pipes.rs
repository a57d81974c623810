//! Writes a job's input and collects its output until the supervisor reports.
//!
//! This runs in the grader. The sandbox child never starts a tokio runtime.

use std::cell::RefCell;
use std::fs::File;
use std::future::pending;
use std::io::{self, ErrorKind, Read};
use std::os::fd::{OwnedFd, RawFd};
use std::time::Duration;

use nix::libc::{STDERR_FILENO, STDIN_FILENO, STDOUT_FILENO};
use nix::sys::stat::{Mode, fchmod};
use nix::unistd::Pid;
use procfs::process::Process;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tokio::net::unix::ReadHalf;
use tokio::net::unix::pipe::{self, Receiver, Sender};
use tokio::sync::oneshot;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::capture::{Capture, Stream};
use super::protocol::{CHANNEL_IN, CHANNEL_OUT, CONTROL, STOP_TIMEOUT};
use crate::job::Job;

const MAX_REPORT_BYTES: usize = 64 << 10;
/// The default of `/proc/sys/fs/pipe-max-size`.
const MAX_PIPE_BYTES: u64 = 1 << 20;

/// The grader's ends of a job's pipes.
pub(super) struct Pipes {
    control: UnixStream,
    stdin: Sender,
    channel_in: Sender,
    outputs: [OutputPipe; 3],
}

/// The supervisor's ends of a job's pipes, each with the descriptor number that it gets there.
type SupervisorEnds = Vec<(OwnedFd, RawFd)>;

/// Everything that the grader has read from a job's pipes.
pub(super) struct Received {
    pub(crate) capture: Capture,
    /// The supervisor's report. Empty if the supervisor died, and `None` if it stays stopped.
    pub(crate) report: Option<Vec<u8>>,
}

impl Pipes {
    /// Creates the pipes of a job and the control socket to its supervisor. Returns the grader's
    /// ends, and the ends that the supervisor must inherit.
    pub(crate) fn open(job: &Job) -> io::Result<(Self, SupervisorEnds)> {
        let (control, peer) = std::os::unix::net::UnixStream::pair()?;
        control.set_nonblocking(true)?;
        let mut ends = vec![(peer.into(), CONTROL)];

        let stdin = open_input(STDIN_FILENO, &mut ends)?;
        let channel_in = open_input(CHANNEL_IN, &mut ends)?;
        let outputs = [
            OutputPipe::open(Stream::Stdout, STDOUT_FILENO, &mut ends)?,
            OutputPipe::open(Stream::Stderr, STDERR_FILENO, &mut ends)?,
            OutputPipe::open(Stream::Channel, CHANNEL_OUT, &mut ends)?,
        ];
        if job.channel.is_none() {
            ends.retain(|(_, number)| !matches!(*number, CHANNEL_IN | CHANNEL_OUT));
        }

        for (end, number) in &ends {
            if matches!(*number, STDIN_FILENO | STDOUT_FILENO | STDERR_FILENO) {
                allow_reopening(end);
            }
        }

        let pipes = Self {
            control: UnixStream::from_std(control)?,
            stdin,
            channel_in,
            outputs,
        };
        Ok((pipes, ends))
    }

    /// Writes the job's input and collects its output, until the supervisor has sent its report,
    /// has died, or has been suspended for too long (as by `SIGSTOP`). Returns the output and the
    /// report.
    ///
    /// Asks the supervisor to kill the job in three cases: the job is cancelled, its watchdog finds
    /// that it makes no progress (a stall), or an output that must be complete, such as a
    /// compiler's, exceeds the size limit.
    pub(crate) async fn communicate(mut self, job: &Job, supervisor: Pid) -> io::Result<Received> {
        let capture = RefCell::new(Capture::new(job));
        // This token is cancelled with the job, or by an output stream that exceeds its limit.
        let stop = job.cancel.child_token();
        let (mut from_supervisor, mut to_supervisor) = self.control.split();
        let (pid_sender, pid_receiver) = oneshot::channel();

        let receive_report = async {
            // The program's process ID precedes the report. `wait_for_stall` needs it.
            let program = from_supervisor.read_u32().await?;
            let _ = pid_sender.send(program);
            read_report(&from_supervisor).await
        };
        let request_stop = async {
            // Wait until the job stalls or `stop` is cancelled.
            stop.run_until_cancelled(wait_for_stall(job, pid_receiver))
                .await;
            // End of file tells the supervisor to kill the job. It may have exited already.
            let _ = to_supervisor.shutdown().await;
        };

        // Besides the standard streams, a job may have a channel: a pair of pipes for messages.
        let stdin = self.stdin;
        let channel_in = self.channel_in;
        let [stdout, stderr, channel_out] = &mut self.outputs;
        let transfer = async {
            tokio::join!(
                write_and_close(stdin, &job.stdin),
                write_and_close(channel_in, job.channel.as_deref().unwrap_or_default()),
                stdout.collect(&capture, &stop),
                stderr.collect(&capture, &stop),
                channel_out.collect(&capture, &stop),
                request_stop,
            );
            // Closed pipes do not mean that the job has ended. Never complete, so that the
            // `select!` below waits for the supervisor.
            pending().await
        };

        // `transfer` is polled only to keep the data moving. The report is empty if the supervisor
        // died, and `None` if the supervisor stays suspended.
        let report = tokio::select! {
            biased;
            report = receive_report => Some(empty_if_disconnected(report)?),
            () = wait_for_suspension(supervisor) => None,
            never = transfer => never,
        };

        // Read the output that is still in the pipes.
        let mut capture = capture.into_inner();
        for output in self.outputs {
            output.drain(&mut capture)?;
        }
        Ok(Received { capture, report })
    }
}

/// Creates a pipe that the job reads as descriptor `number`, and adds that end to `ends`.
fn open_input(number: RawFd, ends: &mut SupervisorEnds) -> io::Result<Sender> {
    let (sender, receiver) = pipe::pipe()?;
    ends.push((receiver.into_blocking_fd()?, number));
    Ok(sender)
}

/// Lets a job that runs as another user open its `pipe` by a name such as `/dev/stdin`. The pipe
/// has no name outside the processes that hold it, so nobody else gains access.
fn allow_reopening(pipe: &OwnedFd) {
    // A host without modes on pipes can still run the job.
    let _ = fchmod(pipe, Mode::from_bits_truncate(0o666));
}

/// The grader's end of a pipe that the job writes to.
struct OutputPipe {
    stream: Stream,
    receiver: Receiver,
}

impl OutputPipe {
    /// Creates a pipe that the job writes as descriptor `number`, and adds that end to `ends`.
    fn open(stream: Stream, number: RawFd, ends: &mut SupervisorEnds) -> io::Result<Self> {
        let (sender, receiver) = pipe::pipe()?;
        ends.push((sender.into_blocking_fd()?, number));
        Ok(Self { stream, receiver })
    }

    /// Reads until end of file or an error. Cancels `stop` if the output overflows.
    async fn collect(&mut self, capture: &RefCell<Capture>, stop: &CancellationToken) {
        let mut chunk = vec![0; 64 << 10];
        while let Ok(count @ 1..) = self.receiver.read(&mut chunk).await {
            capture.borrow_mut().push(self.stream, &chunk[..count]);
            if capture.borrow().has_fatal_overflow {
                stop.cancel();
            }
        }
    }

    /// Takes the buffered bytes without waiting for end of file: if the supervisor was killed, a
    /// surviving process may still hold the pipe open.
    fn drain(self, capture: &mut Capture) -> io::Result<()> {
        let pipe = File::from(self.receiver.into_nonblocking_fd()?);
        let mut rest = Vec::new();
        match pipe.take(MAX_PIPE_BYTES).read_to_end(&mut rest) {
            Ok(_) => {}
            Err(error) if error.kind() == ErrorKind::WouldBlock => {}
            Err(error) => return Err(error),
        }

        capture.push(self.stream, &rest);
        Ok(())
    }
}

/// Returns the supervisor's `report`, or an empty report if reading failed because the supervisor
/// has died. Other errors are passed on.
fn empty_if_disconnected(report: io::Result<Vec<u8>>) -> io::Result<Vec<u8>> {
    let Err(error) = report else {
        return report;
    };
    match error.kind() {
        ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset => Ok(Vec::new()),
        _ => Err(error),
    }
}

/// Reads until end of file.
///
/// After a short read, tokio's `read_to_end` waits for another event unless it has seen a hang-up.
/// gVisor 20221219 reports none for Unix sockets, so this reads until the socket would block.
async fn read_report(socket: &ReadHalf<'_>) -> io::Result<Vec<u8>> {
    let mut report = Vec::new();
    let mut chunk = [0; 4096];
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

/// Completes when the supervisor has been stopped or frozen for [`STOP_TIMEOUT`]. A supervisor that
/// is not stopped has no deadline, because a job's limits do not count the delays of a loaded host.
async fn wait_for_suspension(supervisor: Pid) {
    let mut seconds_held = 0;
    while seconds_held < STOP_TIMEOUT.as_secs() {
        sleep(Duration::from_secs(1)).await;
        if is_held(supervisor) {
            seconds_held += 1;
        } else {
            seconds_held = 0;
        }
    }
}

/// Returns whether a process is stopped by a signal (`T`) or a debugger (`t`), or is in an
/// uninterruptible sleep (`D`), which is the state of a frozen process.
fn is_held(pid: Pid) -> bool {
    let stat = Process::new(pid.as_raw()).and_then(|process| process.stat());
    stat.is_ok_and(|stat| matches!(stat.state, 'T' | 't' | 'D'))
}

/// Completes when the job's watchdog reports a stall. Never completes without a watchdog.
async fn wait_for_stall(job: &Job, pid: oneshot::Receiver<u32>) {
    // The ID is zero if the program did not start.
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
