//! Measures the time and memory of a command and its descendants.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read, Seek};
use std::os::unix::fs::FileExt;
use std::process::{Child, Command, Output, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::signal::{Signal, kill};
use nix::sys::time::TimeVal;
use nix::unistd::Pid;

use crate::Result;

/// The memory sampling interval. The kernel tracks the peak, so only the last interval is missed.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(10);

/// The interval at which a running command's output is read.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// The resource usage of a command.
#[derive(Debug, Clone, Default)]
pub struct Usage {
    /// Elapsed time in seconds.
    pub wall: f64,
    /// CPU time of all processes, in seconds.
    pub cpu: f64,
    /// The largest resident size of the first process, MiB.
    pub own_memory: f64,
    /// Peak total resident size in MiB. Shared pages count once per process.
    pub memory: f64,
}

impl Usage {
    /// Adds the times of a later command, and keeps the peak of the memory.
    pub fn add(&mut self, later: &Self) {
        self.wall += later.wall;
        self.cpu += later.cpu;
        self.own_memory = self.own_memory.max(later.own_memory);
        self.memory = self.memory.max(later.memory);
    }
}

/// A command that is being measured.
pub struct Running<'a> {
    child: &'a mut Child,
    stdout: &'a File,
    /// The length of the output that [`Self::wait_for`] has passed.
    read_bytes: usize,
}

impl Running<'_> {
    /// Waits for the next line of standard output that contains `text`, and returns that line. Fails
    /// if the command ends first.
    pub fn wait_for(&mut self, text: &str) -> Result<String> {
        loop {
            let has_ended = self.has_ended()?;

            // The command shares the file's offset, so this must not seek.
            let mut unread = vec![0; self.stdout.metadata()?.len() as usize - self.read_bytes];
            self.stdout
                .read_exact_at(&mut unread, self.read_bytes as u64)?;

            let lines = unread.split_inclusive(|&byte| byte == b'\n');
            for line in lines.filter(|line| line.ends_with(b"\n")) {
                self.read_bytes += line.len();
                let line = String::from_utf8_lossy(line);
                if line.contains(text) {
                    return Ok(line.into_owned());
                }
            }

            if has_ended {
                return Err(format!("the command ended without printing `{text}`").into());
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Returns whether the command has ended.
    pub fn has_ended(&mut self) -> Result<bool> {
        Ok(self.child.try_wait()?.is_some())
    }

    /// Sends `signal` to the command, and returns the seconds until the command has ended.
    pub fn stop(&mut self, signal: Signal) -> Result<f64> {
        let start = Instant::now();
        if !self.has_ended()? {
            kill(Pid::from_raw(i32::try_from(self.child.id())?), signal)?;
            self.child.wait()?;
        }
        Ok(start.elapsed().as_secs_f64())
    }
}

/// Runs a command and returns its usage and standard output. Fails if the command fails.
pub fn run(command: &mut Command) -> Result<(Usage, Vec<u8>)> {
    let (used, output) = measure(command)?;
    if output.status.success() {
        Ok((used, output.stdout))
    } else {
        Err(describe_failure(command, &output).into())
    }
}

/// Returns the command, its exit status and the end of its output.
pub fn describe_failure(command: &Command, output: &Output) -> String {
    let text = [&output.stdout[..], &output.stderr].concat();
    let end = String::from_utf8_lossy(&text[text.len().saturating_sub(4000)..]);
    format!("{command:?} ended with {}:\n{end}", output.status)
}

/// Like [`run`], but accepts any exit status.
pub fn measure(command: &mut Command) -> Result<(Usage, Output)> {
    measure_while(command, |_| Ok(()))
}

/// Like [`measure`], and calls `act` while the command runs. `act` must stop a command that does not
/// end by itself. If `act` fails, the command is killed.
pub fn measure_while(
    command: &mut Command,
    act: impl FnOnce(&mut Running<'_>) -> Result<()>,
) -> Result<(Usage, Output)> {
    let stdout = tempfile::tempfile()?;
    let stderr = tempfile::tempfile()?;
    command
        .stdin(Stdio::null())
        .stdout(stdout.try_clone()?)
        .stderr(stderr.try_clone()?);
    let before = children()?;
    let started = Instant::now();
    let mut child = command
        .spawn()
        .map_err(|error| format!("cannot start `{command:?}`: {error}"))?;
    let pid = Pid::from_raw(i32::try_from(child.id())?);
    let over = AtomicBool::new(false);
    let (status, wall, (own_memory, memory)) = thread::scope(|scope| {
        let watch = scope.spawn(|| {
            let mut largest = 0.0_f64;
            let mut together = 0.0_f64;
            for sample in 0_u32.. {
                if over.load(Ordering::Relaxed) {
                    break;
                }
                largest = largest.max(memory(pid, "VmHWM:"));
                // Scanning all processes is slow, so do it less often.
                if sample % 8 == 0 {
                    together = together.max(tree_memory(pid));
                }
                thread::park_timeout(SAMPLE_INTERVAL);
            }
            (largest, together)
        });
        let acted = act(&mut Running {
            child: &mut child,
            stdout: &stdout,
            read_bytes: 0,
        });
        if acted.is_err() {
            let _ = child.kill();
        }

        let ended = child.wait();
        let wall = started.elapsed();
        over.store(true, Ordering::Relaxed);
        watch.thread().unpark();
        let largest = watch.join().unwrap_or_default();
        acted.and_then(|()| Ok((ended?, wall, largest)))
    })?;
    let used = Usage {
        wall: wall.as_secs_f64(),
        cpu: children()? - before,
        own_memory,
        memory,
    };
    let stdout = read(stdout)?;
    let stderr = read(stderr)?;
    Ok((
        used,
        Output {
            status,
            stdout,
            stderr,
        },
    ))
}

fn read(mut file: File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Returns the CPU time of all reaped children, in seconds.
fn children() -> Result<f64> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    let seconds = |time: TimeVal| time.tv_sec() as f64 + time.tv_usec() as f64 / 1e6;
    Ok(seconds(usage.user_time()) + seconds(usage.system_time()))
}

/// Returns the total resident size of a process tree, in MiB.
fn tree_memory(first: Pid) -> f64 {
    let numbers = fs::read_dir("/proc").into_iter().flatten().flatten();
    let numbers = numbers.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let mut parents: BTreeMap<i32, i32> = BTreeMap::new();
    for number in numbers {
        // The state and parent follow the name, which may itself contain parentheses.
        let stat = fs::read_to_string(format!("/proc/{number}/stat")).unwrap_or_default();
        let rest = stat.rsplit_once(") ").map_or("", |(_, rest)| rest);
        if let Some(parent) = rest
            .split(' ')
            .nth(1)
            .and_then(|parent| parent.parse().ok())
        {
            parents.insert(number, parent);
        }
    }
    let descends = |number: &&i32| {
        let mut at = **number;
        while at != first.as_raw() {
            match parents.get(&at) {
                Some(parent) if *parent != at => at = *parent,
                _ => return false,
            }
        }
        true
    };
    let ours = parents.keys().filter(descends);
    ours.map(|number| memory(Pid::from_raw(*number), "VmRSS:"))
        .sum()
}

/// Returns a field of `/proc/PID/status` in MiB, or 0 if the process has exited.
fn memory(pid: Pid, what: &str) -> f64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix(what));
    let kib = line.and_then(|rest| rest.trim().strip_suffix("kB")?.trim().parse::<f64>().ok());
    kib.unwrap_or(0.0) / 1024.0
}
