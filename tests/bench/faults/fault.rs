//! The faults of the campaign, and how each is injected at a random moment.

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{fmt, fs};

use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, geteuid};
use rand::Rng;
use rand::rngs::StdRng;
use rand::seq::{IteratorRandom, SliceRandom};

use super::grading::{Ending, Running, Subject, Upload};
use super::processes::Role;
use super::shortage::{Resource, Shortage};
use crate::Result;

/// Options of `prlimit` that make the requests of a process fail.
const REFUSALS: [&str; 5] = ["--data=1", "--as=1", "--nofile=0", "--fsize=0", "--nproc=0"];
/// Longer than any limit of a check, and than the sandbox waits for a stopped process.
const LONG_STOP: Duration = Duration::from_secs(15);

/// A kind of disturbance.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// Ends a process by a signal.
    Kill(Role),
    /// Stops a process, and continues it later.
    Stop(Role),
    /// Lowers a limit of a process, so that its system calls fail.
    Fail(Role),
    /// Leaves the whole grading too little of a resource.
    Shortage(Resource),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            &match self {
                Self::Kill(role) => format!("kill a {role:?}"),
                Self::Stop(role) => format!("stop a {role:?}"),
                Self::Fail(role) => format!("fail a {role:?}"),
                Self::Shortage(resource) => format!("run short of {resource:?}"),
            }
            .to_lowercase(),
        )
    }
}

impl Fault {
    /// Returns all faults. Shortages vary most, so each is listed three times.
    pub fn all() -> Result<Vec<Self>> {
        if !geteuid().is_root() {
            return Err(
                "the fault campaign mounts disks and creates control groups; run it as root".into(),
            );
        }
        let of_processes = [Self::Kill, Self::Stop, Self::Fail].map(|fault| Role::ALL.map(fault));
        let shortages = [Resource::Memory, Resource::Tasks, Resource::Disk].map(Self::Shortage);
        Ok([of_processes.concat(), shortages.repeat(3)].concat())
    }

    /// Returns whether the grading of `subject` has something for this fault to disturb.
    pub fn can_disturb(self, subject: &Subject) -> bool {
        match self {
            Self::Kill(role) | Self::Stop(role) | Self::Fail(role) => {
                subject.processes.iter().any(|seen| seen.0 == role)
            }
            Self::Shortage(_) => true,
        }
    }

    /// Chooses a subject whose grading this fault can disturb.
    pub fn choose<'a>(self, subjects: &'a [Subject], random: &mut StdRng) -> Result<&'a Subject> {
        Ok(subjects
            .iter()
            .filter(|subject| self.can_disturb(subject))
            .choose(random)
            .ok_or(format!("cannot {self}: none was seen"))?)
    }

    /// Grades `upload` under this fault, and describes the fault. Returns `None` if it came too
    /// late.
    pub fn inject(
        self,
        upload: &Upload<'_>,
        random: &mut StdRng,
    ) -> Result<Option<(String, Ending)>> {
        let role = match self {
            Self::Kill(role) | Self::Stop(role) | Self::Fail(role) => role,
            Self::Shortage(resource) => return run_short(resource, upload, random),
        };
        let mut running = upload.start(&[])?;
        let detail = match wait_for(role, upload.subject, &mut running, random)? {
            Some(pid) => self.apply(pid, &mut running, random)?,
            None => None,
        };
        let ending = running.finish()?;
        Ok(detail.map(|detail| (detail, ending)))
    }

    fn apply(
        self,
        pid: Pid,
        running: &mut Running<'_>,
        random: &mut StdRng,
    ) -> Result<Option<String>> {
        Ok(match self {
            Self::Kill(_) => {
                let signals = [
                    Signal::SIGKILL,
                    Signal::SIGKILL,
                    Signal::SIGTERM,
                    Signal::SIGABRT,
                    Signal::SIGXCPU,
                ];
                let signal = signals[random.gen_range(0..signals.len())];
                kill(pid, signal).ok().map(|()| signal.to_string())
            }
            Self::Stop(_) if kill(pid, Signal::SIGSTOP).is_ok() => {
                let short = Duration::from_millis(random.gen_range(50..3000));
                let time = if random.gen_bool(0.3) {
                    LONG_STOP
                } else {
                    short
                };
                running.wait_until(running.started.elapsed() + time)?;
                // If the process was killed meanwhile, its ID may belong to another one by now.
                if running
                    .poll()?
                    .is_some_and(|processes| processes.iter().any(|process| process.0 == pid))
                {
                    let _ = kill(pid, Signal::SIGCONT);
                }
                Some(format!("for {time:.1?}"))
            }
            Self::Fail(_) => {
                let limit = REFUSALS[random.gen_range(0..REFUSALS.len())];
                let Ok(owner) = fs::metadata(format!("/proc/{pid}")) else {
                    return Ok(None);
                };
                // Root in a container may not change the limits of another user's process.
                let mut prlimit = Command::new("prlimit");
                prlimit.uid(owner.uid()).gid(owner.gid());
                prlimit
                    .args([&format!("--pid={pid}"), limit])
                    .stderr(Stdio::null());
                prlimit.status()?.success().then(|| limit.to_owned())
            }
            Self::Stop(_) | Self::Shortage(_) => None,
        })
    }
}

/// Waits for a random process with `role`, and for a random moment of its life.
fn wait_for(
    role: Role,
    subject: &Subject,
    running: &mut Running<'_>,
    random: &mut StdRng,
) -> Result<Option<Pid>> {
    let usual: Vec<_> = subject
        .processes
        .iter()
        .filter(|seen| seen.0 == role)
        .collect();
    let skipped = random.gen_range(0..usual.len());
    let delay = usual.choose(random).map_or(Duration::ZERO, |seen| {
        seen.1.mul_f64(random.gen_range(0.0..0.8))
    });
    let mut seen = BTreeSet::new();
    let mut chosen = None;
    while let Some(processes) = running.poll()? {
        let alive: Vec<Pid> = processes
            .iter()
            .filter(|it| it.1 == role)
            .map(|it| it.0)
            .collect();
        let new = alive.iter().copied().filter(|pid| seen.insert(*pid)).last();
        match chosen {
            None if seen.len() > skipped => chosen = new.map(|pid| (pid, Instant::now())),
            None => {}
            // The chosen process has ended, so take any other.
            Some((pid, _)) if !alive.contains(&pid) && !alive.is_empty() => {
                return Ok(Some(alive[0]));
            }
            Some(_) => {}
        }
        if let Some((pid, since)) = chosen
            && since.elapsed() >= delay
            && alive.contains(&pid)
        {
            return Ok(Some(pid));
        }
    }
    Ok(None)
}

/// Grades under a shortage that starts at a random moment, and lasts briefly or to the end.
fn run_short(
    resource: Resource,
    upload: &Upload<'_>,
    random: &mut StdRng,
) -> Result<Option<(String, Ending)>> {
    let shortage = Shortage::prepare(resource, upload.directory())?;
    let amount = resource.choose_amount(random);
    let start = upload
        .subject
        .duration
        .mul_f64(random.gen_range(-0.2..0.8_f64).max(0.0));
    let length = random
        .gen_bool(0.5)
        .then(|| Duration::from_millis(random.gen_range(50..1500)));
    let mut running = upload.start(&shortage.wrapper())?;
    let began = running.wait_until(start)? && shortage.limit(amount);
    if let Some(length) = length {
        running.wait_until(start + length)?;
        shortage.lift()?;
    }
    let ending = running.finish()?;
    Ok(began.then(|| {
        (
            format!("{amount} from {start:.1?} for {length:.1?}"),
            ending,
        )
    }))
}
