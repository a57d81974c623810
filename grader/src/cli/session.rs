//! What most commands need: the course, its catalogue, the cache, the toolchain, the sandbox.

use std::env;
use std::ffi::OsString;
use std::path::PathBuf;

use super::{CliError, Common};
use crate::build::kit::Kit;
use crate::course::Course;
use crate::host::cache;
use crate::host::job_slots::JobSlots;
use crate::host::toolchain::Toolchain;
use sandbox::{ProcessSandbox, SandboxMode};

/// The course of this call.
pub(super) fn course(common: &Common) -> Result<Course, CliError> {
    let course = match &common.course {
        Some(directory) => Course::read(directory).map_err(|error| CliError::Usage(error.to_string()))?,
        None => Course::embedded(),
    };
    match &common.rubrics {
        Some(directory) if !directory.is_dir() => Err(CliError::Usage(format!(
            "`{}` is no directory; --rubrics takes one with ex00.toml, ...",
            directory.display()
        ))),
        Some(directory) => course
            .with_rubrics(directory)
            .map_err(|error| CliError::Usage(error.to_string())),
        None => Ok(course),
    }
}

/// What compiling and running need.
pub(super) struct Machine {
    pub cache: PathBuf,
    pub toolchain: Toolchain,
    pub sandbox: ProcessSandbox,
    pub scratch: PathBuf,
    pub cores: JobSlots,
}

impl Machine {
    /// Looks at this machine.
    pub fn new(common: &Common, mode: SandboxMode) -> Result<Self, CliError> {
        let failed = |error: &dyn std::error::Error| CliError::Failed(error.to_string());
        let cache = cache::root(common.cache_dir.as_deref()).map_err(|error| failed(&error))?;
        let rustc = env::var_os("RUSTC").unwrap_or_else(|| OsString::from("rustc"));
        let toolchain = Toolchain::locate(&rustc, &cache).map_err(|error| failed(&error))?;
        let executable = env::current_exe()
            .map_err(|error| CliError::Failed(format!("cannot find this program's own file: {error}")))?;
        let without = common.sandbox_without.iter().copied().collect();
        let mut sandbox = ProcessSandbox::without(executable, mode, &without).map_err(|error| failed(&error))?;
        if common.allow_host_loopback {
            sandbox.allow_host_loopback().map_err(|error| failed(&error))?;
        }
        Ok(Self {
            cores: JobSlots::of(&cache),
            cache,
            toolchain,
            sandbox,
            scratch: env::temp_dir(),
        })
    }

    /// The kit of a course on this machine.
    pub fn kit(&self, course: &Course) -> Kit {
        Kit::locate(&self.cache, course, &self.toolchain)
    }
}

/// How many exercises to examine at once: as many as the machine has cores, if not said.
pub(super) fn jobs(asked: Option<usize>) -> usize {
    asked
        .unwrap_or_else(|| std::thread::available_parallelism().map_or(1, std::num::NonZero::get))
        .max(1)
}
