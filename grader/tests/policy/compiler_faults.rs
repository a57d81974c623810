//! Tests the limits on the compiler, with a shell script in its place.

use std::time::Duration;

use moulinette_compile::rustc::{BuildError, Compiled};
use sandbox::{Clock, Sandbox, ScriptedSandbox, Termination};

use crate::{Fixture, real_sandbox};

fn compile_with(
    fixture: &Fixture,
    script: &'static str,
    wall_seconds: u64,
) -> Result<Compiled, BuildError> {
    let real = real_sandbox();
    let stand_in = ScriptedSandbox::new(move |job| {
        let mut job = job.clone();
        job.program = "/bin/sh".into();
        job.args = vec!["-c".into(), script.into()];
        job.limits.wall = Duration::from_secs(wall_seconds);
        job.limits.memory = 64 << 20;
        real.run(&job)
    });
    fixture.compile(&stand_in, &[("src/lib.rs", b"")])
}

#[test]
fn a_compiler_that_hits_a_limit_or_crashes_gives_a_verdict() {
    let fixture = Fixture::new();
    for (script, wall_seconds, expected) in [
        (
            "exec sleep 60",
            1,
            Termination::TimedOut(Clock::Wall).to_string(),
        ),
        ("kill -ABRT $$", 60, Termination::Signalled(6).to_string()),
        // Depending on the host, the allocation fails or the job is killed.
        (
            "dd if=/dev/zero of=/dev/null bs=256M count=1 && echo '{\"message\":\"no limit\",\"level\":\"error\"}' >&2",
            60,
            "did not finish".to_owned(),
        ),
    ] {
        let result = compile_with(&fixture, script, wall_seconds);
        assert!(
            matches!(&result, Ok(Compiled::Rejected(errors)) if errors[0].message.contains(&expected)),
            "{script}: {result:?}"
        );
    }
}
