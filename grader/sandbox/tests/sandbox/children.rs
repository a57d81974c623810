//! Programs of submissions that may start other programs.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use sandbox::LayerName::{Cgroup, Landlock, Namespaces, User};
use sandbox::{Clock, Job, ProcessSandbox, Resource, Sandbox, Termination};

use crate::layers::stand_in_job;
use crate::support::{full, has, scratch, shell, sleepers, text, unique_duration, without};

fn sandboxes() -> [ProcessSandbox; 4] {
    [
        full(),
        without(&[User]),
        without(&[Namespaces, Cgroup]),
        without(&[User, Namespaces, Landlock, Cgroup]),
    ]
}

fn parent(dir: &Path, script: &str) -> Job {
    let mut job = shell(dir, script);
    job.env.clear();
    job.allows_children = true;
    job
}

/// Asserts that a program finds its own file, starts it, kills it and sees how it ended.
pub fn assert_programs_can_be_controlled(sandbox: &ProcessSandbox) {
    let dir = scratch();
    let mut job = stand_in_job(dir.path(), "family", "");
    job.allows_children = true;

    let outcome = sandbox.run(&job).unwrap();
    let expected = "signal: 9 (SIGKILL); signal: 6 (SIGABRT)";

    assert!(text(&outcome.stdout).starts_with(expected), "{outcome:?}");
}

#[test]
fn children_can_be_started_piped_to_and_killed_only_if_allowed() {
    for sandbox in sandboxes() {
        assert_programs_can_be_controlled(&sandbox);

        let dir = scratch();
        let mut job = parent(dir.path(), "echo a | tr a b");

        assert_eq!(text(&sandbox.run(&job).unwrap().stdout), "b\n");

        job.allows_children = false;
        assert!(!has(&sandbox, "seccomp") || sandbox.run(&job).unwrap().stdout.is_empty());
    }
}

#[test]
fn children_and_orphans_end_with_the_job() {
    for sandbox in sandboxes() {
        let dir = scratch();
        let duration = unique_duration(71);
        let script = format!("(sleep {duration} &); sleep {duration} & sleep 0.1");

        let outcome = sandbox.run(&parent(dir.path(), &script)).unwrap();
        assert_eq!(
            (outcome.termination, sleepers(&duration)),
            (Termination::Exited(0), 0)
        );
    }
}

#[test]
fn children_share_the_cpu_and_memory_limits() {
    for sandbox in sandboxes() {
        let dir = scratch();
        let mut job = parent(dir.path(), "(while :; do :; done &); sleep 60");
        job.limits.cpu = Duration::from_millis(200);

        let outcome = sandbox.run(&job).unwrap();
        assert_eq!(outcome.termination, Termination::TimedOut(Clock::Cpu));
        assert!(outcome.cpu >= job.limits.cpu);

        // Each child stays within the limit. The first that is killed ends the job.
        let holder = stand_in_job(dir.path(), "", "").program;
        let script = format!(
            "for _ in 1 2 3 4; do ({} hold 50; kill $$) & done; wait",
            holder.display()
        );
        let mut job = parent(dir.path(), &script);
        job.reads = vec![holder];
        job.limits.memory = 64 << 20;
        job.limits.cpu *= 10;

        assert_eq!(
            sandbox.run(&job).unwrap().termination,
            Termination::Exhausted(Resource::Memory)
        );
    }
}

#[test]
fn children_share_the_task_limit() {
    for sandbox in sandboxes() {
        let dir = scratch();
        let job = parent(dir.path(), "for _ in $(seq 20); do sleep 60 & done; wait");

        let outcome = sandbox.run(&job).unwrap();
        let is_refused = text(&outcome.stderr).contains("fork");

        assert!(
            is_refused || outcome.termination == Termination::Exhausted(Resource::Processes),
            "{outcome:?}"
        );
    }
}

#[test]
fn a_parent_cannot_signal_processes_outside_its_job() {
    let mut other = Command::new("sleep").arg("60").spawn().unwrap();
    for sandbox in sandboxes() {
        let dir = scratch();
        // Signal 0 only asks for permission.
        let may_signal = |target: &str| {
            let outcome = sandbox.run(&parent(
                dir.path(),
                &format!("sleep 9 & kill -s 0 -- {target}"),
            ));
            outcome.unwrap().termination.success()
        };

        assert!(may_signal("$!"));
        assert!(!has(&sandbox, "seccomp") || !may_signal("-1"));

        if ["user", "namespaces", "landlock-scope"]
            .iter()
            .any(|layer| has(&sandbox, layer))
        {
            assert!(!may_signal(&other.id().to_string()));
        }
    }
    other.kill().unwrap();
    other.wait().unwrap();
}
