//! A grader inside the test process, for tests that select checks or inject faults.

use std::sync::Arc;

use moulinette::compile::context::Environment;
use moulinette::compile::kit::Kit;
use moulinette::course::Course;
use moulinette::grade::Grader;
use moulinette::host::cache;
use moulinette::host::scheduler::{HostSlots, ScheduledSandbox, Scheduler};
use moulinette::host::toolchain::Toolchain;
use moulinette::progress::Silent;
use moulinette::run::RunOptions;
use sandbox::{ProcessSandbox, Sandbox, SandboxMode};

use crate::support;

/// Returns the real sandbox.
pub fn sandbox() -> ProcessSandbox {
    ProcessSandbox::new(support::PROGRAM.into(), SandboxMode::Auto)
        .expect("the sandbox is available")
}

/// Returns a grader for the built-in course that uses the shared kit and caches no results.
pub fn grader(sandbox: Arc<dyn Sandbox>) -> Grader {
    let course = Course::embedded();
    let cache = cache::root(Some(support::cache())).expect("the cache is usable");
    let toolchain = Toolchain::locate("rustc".as_ref(), &cache).expect("rustc is installed");
    let toolchain = toolchain
        .for_jobs(&*sandbox, &cache)
        .expect("the cache is writable");
    let env = Environment {
        kit: Kit::locate(&cache, &course, &toolchain),
        course,
        toolchain,
        sandbox: ScheduledSandbox(sandbox),
        sandbox_mode: "auto",
        scratch: std::env::temp_dir(),
        scheduler: Scheduler::new(None, HostSlots::from_env()),
        observer: Box::new(Silent),
    };
    Grader {
        env: Arc::new(env),
        options: RunOptions::default(),
        cache: None,
    }
}
