//! Hosts with unusual mounts, missing files or suspended graders either grade, or say what to do.

use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, geteuid};
use sandbox::testing::lacks;

use crate::support::{
    Outcome, PROGRAM, accessible_dir, cache, command, command_with_cache, finish, fresh_submission,
    moulinette, scratch,
};

/// Runs a shell script with mounts of its own. It has the program in `$M`, and an empty directory
/// in `$D`. Returns `None` if this user may not mount.
fn with_mounts(script: &str) -> Option<Outcome> {
    let unshare = |script: &str| {
        let mut command = Command::new("unshare");
        command.args((!geteuid().is_root()).then_some("--map-root-user"));
        command.args(["--mount", "sh", "-ec", script]);
        command
    };
    let can_unshare = unshare("true")
        .output()
        .is_ok_and(|output| output.status.success());
    if lacks("mount-namespace", can_unshare) {
        return None;
    }
    let mut command = unshare(script);
    let place = accessible_dir();
    command.env("M", PROGRAM).env("D", place.path());
    command.env("MOULINETTE_CACHE", cache()).env_remove("RUSTC");

    let working_directory = accessible_dir();
    command.current_dir(&working_directory);
    Some(finish(command))
}

/// Asserts that `doctor` and `grade` both fail after `setup`, and that both give `advice`.
fn assert_advice(setup: &str, advice: &[&str]) {
    let submission = fresh_submission("");
    let grade = format!("grade -e ex26 '{}'", submission.path().display());
    for arguments in ["doctor", &grade] {
        let Some(outcome) = with_mounts(&format!("{setup}; exec $M {arguments} 2>&1")) else {
            return;
        };
        let text = outcome.expect(70).stdout;
        assert!(
            advice.iter().all(|part| text.contains(part)),
            "{arguments}: {text}"
        );
    }
}

#[test]
fn root_of_a_user_namespace_is_an_ordinary_user() {
    // The shared cache may belong to a user whom the namespace does not map.
    let Some(outcome) = with_mounts("unshare --map-root-user $M doctor --cache-dir $D/cache")
    else {
        return;
    };
    let text = outcome.expect(0).stdout;
    assert!(
        text.contains("separate users for jobs require root"),
        "{text}"
    );
}

#[test]
fn a_noexec_temporary_directory_is_named() {
    let setup = "mount -t tmpfs -o noexec none $D; export TMPDIR=$D";
    assert_advice(setup, &["noexec", "TMPDIR"]);
}

#[test]
fn a_noexec_cache_is_named() {
    let setup = "mount --bind $MOULINETTE_CACHE $MOULINETTE_CACHE; mount -o remount,bind,noexec $MOULINETTE_CACHE";
    assert_advice(setup, &["noexec", "--cache-dir"]);
}

#[test]
fn a_missing_c_start_file_is_named() {
    // An overlay hides the file.
    let setup = "file=$(realpath $(cc -print-file-name=crti.o)); folder=${file%/*}
        mount -t tmpfs none $D; mkdir $D/upper $D/work
        mount -t overlay -o lowerdir=$folder,upperdir=$D/upper,workdir=$D/work none $folder
        rm $file";
    if with_mounts(setup).is_some_and(|outcome| !lacks("overlay", outcome.code == 0)) {
        assert_advice(setup, &["crti.o", "libc6-dev"]);
    }
}

#[test]
#[ignore = "slow"]
fn explain_finds_the_last_grading_when_the_cache_is_full() {
    let passing = fresh_submission("");
    let broken = fresh_submission("const WRONG: u8 = ();");
    let passing = passing.path().display();
    let broken = broken.path().display();
    // The kit stays where it is; everything else in this cache is on a small disk.
    let script = format!(
        "mkdir $D/cache $D/tmp; chmod 755 $D/tmp; mount -t tmpfs -o size=2m none $D/cache
        for part in kit toolchain; do
            if [ -d $MOULINETTE_CACHE/$part ]; then ln -s $MOULINETTE_CACHE/$part $D/cache; fi
        done
        export MOULINETTE_CACHE=$D/cache TMPDIR=$D/tmp
        $M grade -e ex26 '{passing}' >/dev/null
        cat /dev/zero >$D/cache/filler || true
        $M grade -e ex26 '{broken}' >/dev/null
        $M explain
        $M doctor || true
        rm $D/tmp/*.json
        $M explain"
    );
    let Some(outcome) = with_mounts(&script) else {
        return;
    };
    let Outcome { stdout, stderr, .. } = outcome.expect(2);
    assert!(
        stdout.contains("WRONG") && stdout.contains("is full"),
        "{stdout}"
    );
    assert!(stderr.contains("cannot write to the cache"), "{stderr}");
    assert!(stderr.contains("could not be stored"), "{stderr}");
}

#[test]
fn doctor_builds_and_runs_a_program_without_a_kit() {
    let cache = accessible_dir();
    let mut doctor = command_with_cache(cache.path());
    doctor.arg("doctor");
    let text = finish(doctor).expect(0).stdout;
    assert!(text.contains("compiled, linked and ran"), "{text}");
    assert!(!cache.path().join("kit").exists());
    if text
        .lines()
        .any(|line| line.split_whitespace().eq(["namespaces", "active"]))
    {
        assert!(!cache.path().join("toolchain").exists(), "{text}");
    }

    let mut doctor = command_with_cache(cache.path());
    doctor.args(["doctor", "--sandbox-without", "namespaces"]);
    let text = finish(doctor).expect(0).stdout;
    assert!(text.contains("compiled, linked and ran"), "{text}");
}

/// A process that is killed on drop.
struct Killed(Child);

impl Drop for Killed {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts a process that locks `path` and is then suspended.
fn suspended_holder(path: &Path) -> Killed {
    let mut flock = Command::new("flock");
    flock
        .arg("--no-fork")
        .arg(path)
        .args(["sh", "-c", "echo; read line"]);
    let mut holder = Killed(
        flock
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("flock starts"),
    );
    BufReader::new(holder.0.stdout.as_mut().expect("it is piped"))
        .lines()
        .next();
    kill(Pid::from_raw(holder.0.id().cast_signed()), Signal::SIGSTOP).expect("it is our child");
    holder
}

/// Starts `command`, and returns the first line in which it says that it is waiting.
fn first_wait(mut command: Command) -> Option<String> {
    let mut grader = Killed(
        command
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the program starts"),
    );
    let lines = BufReader::new(grader.0.stderr.as_mut().expect("it is piped")).lines();
    lines
        .map_while(Result::ok)
        .find(|line| line.starts_with("waiting"))
}

/// Creates the directories of the slots that a grader started by this process would use.
fn create_slots(directory: &Path) -> Vec<std::path::PathBuf> {
    let allowed = nix::sched::sched_getaffinity(Pid::from_raw(0)).expect("Linux has it");
    let cpus = (0..nix::sched::CpuSet::count()).filter(|cpu| allowed.is_set(*cpu) == Ok(true));
    let slots: Vec<_> = cpus
        .map(|cpu| directory.join(format!("cpu{cpu}")))
        .collect();
    slots
        .iter()
        .for_each(|slot| fs::create_dir(slot).expect("a folder can be made"));
    slots
}

fn grading(submission: &Path, slots: &Path) -> Command {
    let mut command = command();
    command
        .args(["grade", "-e", "ex26", "--fail-under", "100"])
        .arg(submission);
    command.env("MOULINETTE_SLOTS", slots);
    command
}

#[test]
fn the_slots_of_a_suspended_grader_are_used_without_waiting() {
    let submission = fresh_submission("");
    let slots = scratch();
    let _holders: Vec<_> = create_slots(slots.path())
        .iter()
        .map(|slot| suspended_holder(slot))
        .collect();
    let stderr = finish(grading(submission.path(), slots.path()))
        .expect(0)
        .stderr;
    assert!(!stderr.contains("waiting for other graders"), "{stderr}");
}

#[test]
#[ignore = "waits for several seconds"]
fn a_long_wait_for_slots_is_announced() {
    let submission = fresh_submission("");
    let slots = scratch();
    let held: Vec<_> = create_slots(slots.path())
        .iter()
        .map(|slot| File::open(slot).unwrap())
        .collect();
    held.iter().for_each(|slot| slot.lock().unwrap());
    let line = first_wait(grading(submission.path(), slots.path()));
    assert!(
        line.as_ref()
            .is_some_and(|line| line.contains("other graders")),
        "{line:?}"
    );
}

#[test]
#[ignore = "waits for several seconds"]
fn a_wait_for_the_kit_names_its_suspended_builder() {
    let status = moulinette(["kit", "status"]).expect(0).stdout;
    let shared = status
        .lines()
        .find_map(|line| line.strip_prefix("directory "))
        .unwrap();
    let cache = accessible_dir();
    let kit = cache
        .path()
        .join("kit")
        .join(Path::new(shared).file_name().unwrap());
    fs::create_dir_all(&kit).unwrap();
    let holder = suspended_holder(&kit.join("lock"));
    let mut build = command_with_cache(cache.path());
    // With the host's slots, it could first wait for the graders of other tests.
    let slots = scratch();
    build
        .args(["kit", "build", "ex26"])
        .env("MOULINETTE_SLOTS", slots.path());
    let line = first_wait(build).unwrap();
    let expected = format!("suspended grader (process {})", holder.0.id());
    assert!(line.contains(&expected), "{line}");
}
