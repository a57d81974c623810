//! No process survives its job, its supervisor or the grader.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use sandbox::{Job, LayerName, Profile, Resource, Sandbox, SandboxError, Termination};

use crate::support::{
    full, has, has_users, lacks_layer, processes_with, run, sandbox, scratch, shell, sleepers,
    text, unique_duration, within, without,
};

#[test]
fn a_job_with_too_many_processes_is_stopped_and_cleaned_up() {
    let duration = unique_duration(31);
    let dir = scratch();
    let mut job = shell(
        dir.path(),
        &format!("for _ in $(seq 40); do sleep {duration} & done; wait"),
    );
    job.limits.cpu = Duration::from_secs(1);

    let outcome = sandbox().run(&job).unwrap();
    // Either the kernel refuses a fork, or the supervisor counts the processes.
    assert!(
        text(&outcome.stderr).contains("fork")
            || outcome.termination == Termination::Exhausted(Resource::Processes),
        "{outcome:?}"
    );
    assert!(!outcome.termination.success());
    assert_eq!(sleepers(&duration), 0);
}

#[test]
fn daemons_do_not_survive_their_job() {
    let duration = unique_duration(27);

    let outcome = run(&format!(
        "setsid sh -c 'setsid sleep {duration} & sleep {duration}' >/dev/null 2>&1 & sleep 0.2; exit 0"
    ));
    assert_eq!(outcome.termination, Termination::Exited(0));
    assert_eq!(sleepers(&duration), 0);
}

#[test]
fn a_background_child_that_keeps_the_output_open_does_not_delay_the_end() {
    let duration = unique_duration(16);
    let started = Instant::now();

    assert_eq!(
        run(&format!("sleep {duration} & exit 0")).termination,
        Termination::Exited(0)
    );
    assert!(started.elapsed() < Duration::from_secs(60));
    assert_eq!(sleepers(&duration), 0);
}

#[test]
fn a_trusted_job_keeps_its_user_but_is_supervised() {
    let duration = unique_duration(14);
    let dir = scratch();
    let mut job = shell(
        dir.path(),
        &format!("id -u; setsid sleep {duration} >/dev/null 2>&1 & sleep 0.1"),
    );
    job.profile = Profile::Trusted;

    let outcome = sandbox().run(&job).unwrap();
    assert_eq!(outcome.termination, Termination::Exited(0));
    assert_eq!(
        text(&outcome.stdout).trim(),
        nix::unistd::getuid().to_string()
    );
    assert_eq!(sleepers(&duration), 0);
}

/// The variable that passes the scratch directory to the helper process.
const SCRATCH: &str = "MOULINETTE_TEST_SCRATCH";
/// The variable that passes the argument for `sleep`.
const DURATION: &str = "MOULINETTE_TEST_DURATION";
/// If this variable is set, the helper disables the optional layers.
const BARE: &str = "MOULINETTE_TEST_BARE";

/// Not a test: the grader that the next tests kill.
#[test]
#[ignore = "started by other tests"]
fn a_grader_to_be_killed() {
    let dir = PathBuf::from(std::env::var_os(SCRATCH).unwrap());
    let duration = std::env::var(DURATION).unwrap();
    let script = format!("setsid sleep {duration} & sleep {duration} & sleep {duration}");

    let outcome = if std::env::var_os(BARE).is_some() {
        sandbox().run(&shell(&dir, &script))
    } else {
        full().run(&Job {
            profile: Profile::Compile,
            ..shell(&dir, &script.replace("setsid ", ""))
        })
    };
    panic!("the job was to outlive its grader: {outcome:?}");
}

fn grader(dir: &Path, duration: &str, bare: bool) -> Child {
    let mut grader = Command::new(std::env::current_exe().unwrap());
    grader
        .args(["--ignored", "--exact", "cleanup::a_grader_to_be_killed"])
        .env(SCRATCH, dir)
        .env(DURATION, duration)
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    if bare {
        grader.env(BARE, "yes");
    }
    grader.spawn().unwrap()
}

#[test]
fn a_killed_grader_leaves_nothing_running() {
    for bare in [true, false] {
        let duration = unique_duration(33);
        let dir = scratch();
        let mut grader = grader(dir.path(), &duration, bare);

        assert!(
            within(Duration::from_secs(10), || sleepers(&duration) == 3),
            "the job did not start"
        );

        grader.kill().unwrap();
        grader.wait().unwrap();

        assert!(
            within(Duration::from_secs(5), || processes_with(&duration)
                .is_empty()),
            "the job outlived its grader"
        );
    }
}

#[test]
fn the_moment_at_which_a_grader_is_killed_does_not_matter() {
    for (number, moment) in [2, 4, 7, 11, 16, 25, 40, 70, 150].into_iter().enumerate() {
        let duration = unique_duration(35);
        let dir = scratch();
        let mut grader = grader(dir.path(), &duration, number % 3 == 2);
        std::thread::sleep(Duration::from_millis(moment));
        grader.kill().unwrap();
        grader.wait().unwrap();

        assert!(
            within(Duration::from_secs(10), || processes_with(&duration)
                .is_empty()),
            "{:?} are left after {moment} ms",
            processes_with(&duration)
        );

        // The next job is not affected.
        let after = full().run(&Job {
            profile: Profile::Compile,
            ..shell(dir.path(), "echo well > file; cat file")
        });

        assert_eq!(text(&after.unwrap().stdout), "well\n");
    }
}

#[test]
fn a_killed_supervisor_leaves_nothing_running() {
    for sandbox in [full(), without(&[LayerName::Namespaces])] {
        // Without any of these, children outlive a supervisor until their own limits end them.
        if !has(&sandbox, "namespaces") && !has(&sandbox, "cgroup") && lacks_layer(&sandbox, "user")
        {
            continue;
        }

        let duration = unique_duration(37);
        let dir = scratch();
        let job = Job {
            profile: Profile::Compile,
            ..shell(dir.path(), &format!("sleep {duration} & sleep {duration}"))
        };

        let outcome = std::thread::scope(|scope| {
            let running = scope.spawn(|| sandbox.run(&job));
            assert!(within(Duration::from_secs(10), || sleepers(&duration) == 2));

            let supervisor = processes_with(&duration)
                .into_iter()
                .find(|(_, line)| line.contains("\"stage\":\"supervise\""));
            let (pid, _) = supervisor.unwrap();
            nix::sys::signal::kill(
                nix::unistd::Pid::from_raw(pid),
                nix::sys::signal::Signal::SIGKILL,
            )
            .unwrap();
            running.join().unwrap()
        });
        assert!(within(Duration::from_secs(5), || processes_with(&duration)
            .is_empty()));

        if has(&sandbox, "user") {
            assert!(
                matches!(outcome, Err(SandboxError::Lost { .. })),
                "{outcome:?}"
            );
        }

        assert_eq!(
            sandbox
                .run(&shell(dir.path(), "exit 3"))
                .unwrap()
                .termination,
            Termination::Exited(3)
        );
    }
}

#[test]
fn only_a_job_of_the_same_user_can_kill_its_supervisor() {
    let outcome = run("kill -9 $PPID; sleep 0.5; exit 3");
    if has_users() {
        assert_eq!(outcome.termination, Termination::Exited(3));
        assert!(text(&outcome.stderr).contains("not permitted"));
    } else {
        assert_eq!(outcome.termination, Termination::Signalled(9));
    }
}

#[test]
fn a_job_cannot_signal_another_job() {
    if lacks_layer(&sandbox(), "user") {
        return;
    }

    let dir = scratch();
    let duration = unique_duration(39);
    let other = shell(dir.path(), &format!("echo $$ > pid; exec sleep {duration}"));
    std::thread::scope(|scope| {
        let running = scope.spawn(|| sandbox().run(&other));
        assert!(within(Duration::from_secs(10), || sleepers(&duration) == 1));

        let pid = std::fs::read_to_string(dir.path().join("pid")).unwrap();

        let outcome = run(&format!("kill {pid}"));
        assert!(
            text(&outcome.stderr).contains("not permitted"),
            "{outcome:?}"
        );
        assert_eq!(sleepers(&duration), 1);

        other.cancel.cancel();
        running.join().unwrap().unwrap_err();
    });
}
