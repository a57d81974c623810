//! Grades a case while monitoring the time and the memory of the grader and its judges.

use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::{Pid, SysconfVar, sysconf};

use crate::support::grade;

/// The interval between polls of the processes.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The accepted ratio of wall time to CPU time on a busy host.
const BUSY: u32 = 5;

/// How one call of the program ended.
pub struct Run {
    /// The exit status, or `None` if the test's time limit was reached.
    pub code: Option<i32>,
    pub stdout: String,
    pub stderr: String,
    pub took: Duration,
    /// The grader's peak memory, in MiB.
    pub grader_mib: u64,
    /// The highest peak memory of any judge, in MiB.
    pub judge_mib: u64,
}

/// Grades a submission in `place`, with a CPU time limit for the grader and its children.
pub fn grade_within_limit(
    submission: &Path,
    course: &Path,
    place: &Path,
    options: &[&str],
    within: u64,
) -> Run {
    let temporary = place.join("tmp");
    fs::create_dir_all(&temporary).expect("a folder can be made");
    let output = |name: &str| File::create(place.join(name)).expect("a file can be made");
    let mut grading = grade(submission, "--exercise ex00 --jobs 1 --audience instructor")
        .option("--course", course)
        .command();
    grading
        .args(options)
        .env("TMPDIR", &temporary)
        .env("HOSTILE_SECRET", super::host::SECRET)
        .stdin(Stdio::null())
        .stdout(output("stdout"))
        .stderr(output("stderr"))
        .process_group(0);
    let started = Instant::now();
    let mut child = grading.spawn().expect("the program starts");
    let mut run = Run {
        code: None,
        stdout: String::new(),
        stderr: String::new(),
        took: Duration::ZERO,
        grader_mib: 0,
        judge_mib: 0,
    };
    let within = Duration::from_secs(within);
    let is_late = |child: &Child| started.elapsed() > BUSY * within || spent(child.id()) > within;
    while !is_late(&child) && child.try_wait().expect("it is ours").is_none() {
        run.poll(&child);
        std::thread::sleep(POLL_INTERVAL);
    }
    run.took = started.elapsed();
    if child.try_wait().expect("it is ours").is_none() {
        let group = Pid::from_raw(i32::try_from(child.id()).expect("a process id"));
        let _ = killpg(group, Signal::SIGKILL);
    }
    run.code = child.wait().expect("it is ours").code();
    let text = |name: &str| {
        let bytes = fs::read(place.join(name)).expect("it was made");
        String::from_utf8(bytes).expect("the program writes UTF-8")
    };
    (run.stdout, run.stderr) = (text("stdout"), text("stderr"));
    run
}

impl Run {
    /// Records the peak memory of the grader and its judges.
    fn poll(&mut self, child: &Child) {
        self.grader_mib = self.grader_mib.max(peak_memory_mib(child.id()));
        // The grader starts supervisors, and those start judges.
        for judge in children(child.id()).into_iter().flat_map(children) {
            let name = fs::read_link(format!("/proc/{judge}/exe")).unwrap_or_default();
            if name.to_string_lossy().ends_with("-judge") {
                self.judge_mib = self.judge_mib.max(peak_memory_mib(judge));
            }
        }
    }
}

/// The cpu time of a process and of its ended children.
fn spent(pid: u32) -> Duration {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    // The name of the program may have spaces in it, and ends with the last parenthesis.
    let numbers = stat
        .rsplit(')')
        .next()
        .unwrap_or_default()
        .split_ascii_whitespace();
    let ticks: u64 = numbers
        .skip(11)
        .take(4)
        .filter_map(|ticks| ticks.parse::<u64>().ok())
        .sum();
    let rate = sysconf(SysconfVar::CLK_TCK).ok().flatten().unwrap_or(100);
    Duration::from_millis(ticks * 1000 / u64::try_from(rate).expect("a rate is positive"))
}

/// Returns the peak resident memory of a process, in MiB.
fn peak_memory_mib(pid: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kib = line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<u64>().ok());
    kib.unwrap_or_default() >> 10
}

fn children(pid: u32) -> Vec<u32> {
    let tasks = fs::read_dir(format!("/proc/{pid}/task"));
    let tasks = tasks.into_iter().flatten().filter_map(Result::ok);
    let lists =
        tasks.map(|task| fs::read_to_string(task.path().join("children")).unwrap_or_default());
    let all = lists.collect::<Vec<_>>().join(" ");
    all.split_ascii_whitespace()
        .filter_map(|pid| pid.parse().ok())
        .collect()
}
