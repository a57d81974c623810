//! Ending a job early, by a cancellation token or a watchdog.

use std::time::Duration;
use std::{fs, thread};

use sandbox::{Profile, Sandbox, SandboxError, Termination, Watchdog};

use crate::support::{full, sandbox, scratch, shell, sleepers, unique_duration, within};

#[test]
fn cancelling_kills_a_running_job() {
    let dir = scratch();
    let duration = unique_duration(51);
    let mut job = shell(dir.path(), &format!("sleep {duration}; touch finished"));
    job.limits.wall = Duration::from_secs(100);

    let result = thread::scope(|scope| {
        let running = scope.spawn(|| sandbox().run(&job));
        assert!(within(Duration::from_secs(10), || sleepers(&duration) == 1));

        job.cancel.cancel();
        running.join().unwrap()
    });
    assert!(
        matches!(result, Err(SandboxError::Interrupted)),
        "{result:?}"
    );
    assert_eq!(sleepers(&duration), 0);
    assert!(!dir.path().join("finished").exists());
}

#[test]
fn a_cancelled_job_does_not_start() {
    let dir = scratch();
    let job = shell(dir.path(), ": > started");
    job.cancel.cancel();

    let result = sandbox().run(&job);
    assert!(
        matches!(result, Err(SandboxError::Interrupted)),
        "{result:?}"
    );
    assert!(!dir.path().join("started").exists());
}

#[test]
fn a_watchdog_gets_the_process_id_and_can_end_the_job() {
    // The compile profile adds a PID namespace.
    for profile in [Profile::Run, Profile::Compile] {
        let dir = scratch();
        let mut job = shell(dir.path(), "");
        job.program = "/bin/sleep".into();
        job.args = vec!["53".into()];
        job.profile = profile;
        job.watchdog = Some(Watchdog::new(Duration::from_millis(5), |pid| {
            fs::read_to_string(format!("/proc/{pid}/comm")).unwrap() == "sleep\n"
        }));

        assert_eq!(full().run(&job).unwrap().termination, Termination::Stalled);
        assert!(!job.cancel.is_cancelled());
    }
}

#[tokio::test]
async fn a_job_runs_on_a_tokio_blocking_thread() {
    let outcome = tokio::task::spawn_blocking(|| crate::support::run("exit 3")).await;
    assert_eq!(outcome.unwrap().termination, Termination::Exited(3));
}
