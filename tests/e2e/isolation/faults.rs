//! Full disks, read-only caches and concurrent graders give either the correct
//! scorecard or none.

use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use nix::mount::{MntFlags, MsFlags, mount, umount2};
use sandbox::testing::skip;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::{
    Outcome, Sample, accessible_dir, cache, command, command_with_cache, finish, grade, moulinette,
    scratch,
};

/// How many graders start at once.
const GRADER_COUNT: usize = 16;

/// A grading of one exercise with a temporary directory of its own.
pub fn grading(program: Command, temporary: &Path) -> Command {
    let sample = Sample::named("ex00", "perfect");
    let grading = grade(&sample, "--no-cache --quiet --format json").with_program(program);

    let mut command = grading.command();
    command.env("TMPDIR", temporary);
    command
}

/// Extracts the mark and verdicts for comparison. An inconclusive budget is tolerated, because the
/// host may be busy.
pub fn mark_and_verdicts(card: &Value) -> Value {
    let checks = card["exercises"][0]["checks"]
        .as_array()
        .expect("a list")
        .iter();
    let verdicts = checks.map(|check| {
        let budget = check["id"]
            .as_str()
            .is_some_and(|id| id.starts_with("budget/"));
        match check["verdict"].as_str() {
            Some("inconclusive") if budget => (check["id"].clone(), Value::from("passed")),
            _ => (check["id"].clone(), check["verdict"].clone()),
        }
    });
    serde_json::json!([
        card.get("mark_at_most").unwrap_or(&card["mark"]),
        verdicts.collect::<Vec<_>>()
    ])
}

/// Returns the results on a healthy host, building the kit if necessary.
pub fn right() -> Value {
    moulinette(["kit", "build", "--quiet", "ex00"]).expect(0);
    let place = accessible_dir();
    mark_and_verdicts(&finish(grading(command(), place.path())).expect(0).json())
}

/// Asserts a correct scorecard, or status 70 without one. Returns whether there was a scorecard.
#[track_caller]
fn assert_correct_or_no_mark(outcome: Outcome, right: &Value, about: &str) -> bool {
    if outcome.code == 0 {
        assert_eq!(&mark_and_verdicts(&outcome.json()), right, "{about}");
        return true;
    }
    assert_eq!(
        (outcome.code, outcome.stdout.as_str()),
        (70, ""),
        "{about}: {}",
        outcome.stderr
    );
    false
}

/// A mount point that is unmounted on drop.
struct Mounted(TempDir);

impl Mounted {
    /// Returns `None` if this user may not mount.
    fn new(source: &Path, kind: Option<&str>, flags: MsFlags, data: Option<&str>) -> Option<Self> {
        let place = accessible_dir();
        mount(Some(source), place.path(), kind, flags, data).ok()?;
        Some(Self(place))
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        // A mount point cannot be removed while it is mounted.
        let _ = umount2(self.0.path(), MntFlags::MNT_DETACH);
    }
}

#[test]
#[ignore = "grades many times"]
fn a_full_disk_never_lowers_a_mark() {
    let right = right();
    let mut outcomes = Vec::new();
    for size in ["16k", "200k", "1m", "2m", "4m", "8m", "512m"] {
        let options = format!("size={size},mode=0755");
        let disk = Mounted::new(
            Path::new("none"),
            Some("tmpfs"),
            MsFlags::empty(),
            Some(&options),
        );
        let Some(disk) = disk else {
            return skip("mount");
        };
        let outcome = finish(grading(command(), disk.0.path()));
        outcomes.push(assert_correct_or_no_mark(
            outcome,
            &right,
            &format!("a disk of {size}"),
        ));
    }
    assert_eq!(
        (outcomes.first(), outcomes.last()),
        (Some(&false), Some(&true)),
        "{outcomes:?}"
    );
}

#[test]
#[ignore = "slow"]
fn a_read_only_cache_is_usable() {
    let right = right();
    let Some(bound) = Mounted::new(cache(), None, MsFlags::MS_BIND, None) else {
        return skip("mount");
    };
    let read_only = MsFlags::MS_BIND | MsFlags::MS_REMOUNT | MsFlags::MS_RDONLY;
    mount(
        None::<&Path>,
        bound.0.path(),
        None::<&str>,
        read_only,
        None::<&str>,
    )
    .expect("what is mounted can be made read-only");
    let place = accessible_dir();
    let outcome = finish(grading(command_with_cache(bound.0.path()), place.path()));
    assert!(
        assert_correct_or_no_mark(outcome, &right, "a read-only cache"),
        "it holds all that is needed"
    );
}

/// Returns the PIDs of the compilers that work in `place`, excluding their supervisors.
fn compilers(place: &Path) -> Vec<i32> {
    let place = place.to_string_lossy().into_owned();
    let is_one = |number: &i32| {
        let line = fs::read(format!("/proc/{number}/cmdline")).unwrap_or_default();
        let line = String::from_utf8_lossy(&line).into_owned();
        let program = line.split('\0').next().unwrap_or_default();
        program.ends_with("/rustc") && line.contains(&place)
    };
    let entries = fs::read_dir("/proc").expect("Linux has it").flatten();
    let numbers = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let found: Vec<i32> = numbers.filter(is_one).collect();
    // Between fork and exec, a linker looks like a second compiler.
    found
        .iter()
        .copied()
        .filter(|number| parent(*number).is_some_and(|parent| !found.contains(&parent)))
        .collect()
}

fn parent(number: i32) -> Option<i32> {
    let status = fs::read_to_string(format!("/proc/{number}/stat")).ok()?;
    status
        .rsplit_once(')')?
        .1
        .split_whitespace()
        .nth(1)?
        .parse()
        .ok()
}

fn start(mut command: Command) -> Child {
    let piped = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    piped.spawn().expect("the program starts")
}

fn end(child: Child) -> Outcome {
    let output = child.wait_with_output().expect("it ends");
    Outcome {
        code: output.status.code().expect("no signal ends the program"),
        stdout: String::from_utf8(output.stdout).expect("UTF-8"),
        stderr: String::from_utf8(output.stderr).expect("UTF-8"),
    }
}

#[test]
#[ignore = "grades many times"]
fn many_graders_at_once_share_the_cores_and_agree() {
    let right = right();
    let cores = std::thread::available_parallelism()
        .expect("there are some")
        .get();
    let place = accessible_dir();
    // Private slots, so that other tests cannot starve these graders.
    let slots = scratch();
    let grader = |_| {
        let mut command = grading(command(), place.path());
        command.env("MOULINETTE_SLOTS", slots.path());
        start(command)
    };
    let mut children: Vec<Child> = (0..GRADER_COUNT).map(grader).collect();
    let mut most = 0;
    while children
        .iter_mut()
        .any(|child| child.try_wait().expect("it can be asked").is_none())
    {
        most = most.max(compilers(place.path()).len());
        std::thread::sleep(Duration::from_millis(10));
    }
    for child in children {
        // The host is healthy, so every grader must produce a scorecard.
        let outcome = end(child).expect(0);
        assert_correct_or_no_mark(outcome, &right, "one of many");
    }
    assert!(
        (1..=cores).contains(&most),
        "{most} compilers at once on {cores} cores"
    );
}
