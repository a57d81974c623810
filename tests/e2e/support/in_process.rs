//! A grader inside the test process, for tests that select checks or inject faults.

use std::sync::Arc;

use moulinette_compile::context::Environment;
use moulinette_compile::kit::Kit;
use moulinette_course::Course;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunOptions;
use moulinette_host::cache;
use moulinette_host::scheduler::{HostSlots, ScheduledSandbox, Scheduler};
use moulinette_host::toolchain::Toolchain;
use moulinette_model::progress::Silent;
use sandbox::{ProcessSandbox, Sandbox, SandboxMode};

use crate::support;

/// Returns the real sandbox.
pub fn sandbox() -> ProcessSandbox {
    ProcessSandbox::new(support::PROGRAM.into(), SandboxMode::Auto)
        .expect("the sandbox is available")
}

/// Returns a grader for the built-in course that uses the shared kit and caches no results.
pub fn grader(sandbox: Arc<dyn Sandbox>) -> Grader {
    let course = Course::embedded(support::embedded());
    let cache = cache::root(Some(support::cache())).expect("the cache is usable");
    let toolchain = Toolchain::locate("rustc".as_ref(), &cache).expect("rustc is installed");
    let toolchain = toolchain
        .for_jobs(&*sandbox, &cache)
        .expect("the cache is writable");
    let env = Environment {
        engine_digest: moulinette::ENGINE_DIGEST,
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
