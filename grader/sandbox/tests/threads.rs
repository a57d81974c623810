//! A job with a thousand threads. The test has a target of its own, so that no other test runs
//! beside it: jobs that share a user also share the kernel's count of threads.
#![expect(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

#[expect(dead_code, reason = "the target `sandbox` uses the other helpers")]
#[path = "sandbox/support.rs"]
mod support;

use sandbox::LayerName::Cgroup;
use sandbox::{Job, Profile, Resource, Sandbox, Termination};

use support::{full, limits, program, scratch, text, without};

#[test]
fn reserved_stacks_allow_many_threads_but_no_more_memory() {
    let build = scratch();
    let stand_in = program(build.path(), include_str!("sandbox/stand_in.rs"));

    for sandbox in [full(), without(&[Cgroup])] {
        let dir = scratch();
        let mut job = Job::new(stand_in.clone(), dir.path(), limits(), Profile::Run);
        job.args = vec!["meet".into(), "1000".into()];
        job.limits.cpu *= 10;
        job.limits.tasks = 1004;

        assert_ne!(text(&sandbox.run(&job).unwrap().stdout), "done\n");

        job.limits.stacks = 2300 << 20;

        let outcome = sandbox.run(&job).unwrap();
        assert_eq!(text(&outcome.stdout), "done\n", "{outcome:?}");

        job.args = vec!["hold".into(), "500".into()];
        assert_eq!(
            sandbox.run(&job).unwrap().termination,
            Termination::Exhausted(Resource::Memory)
        );
    }
}
