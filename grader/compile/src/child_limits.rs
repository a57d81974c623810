//! Builds an object file that is linked into each program of a submission.
//!
//! When a test starts such a program and the program reaches the memory or process limit, the
//! object reports that with a signal. `child_limits.rs.in` explains how. CPU time needs no report,
//! because the sandbox adds up the time of all processes.
//!
//! The object also fixes the keys of hash maps, if [`SEED_VARIABLE`] is set, and the draws of
//! `rand`, if [`RANDOM_SEED_VARIABLE`] is set.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use fs_err as fs;
use nix::libc::{SIGPWR, SIGSTKFLT};
use sandbox::{Resource, Termination};

use crate::harness::HarnessError;

use moulinette_host::toolchain::Toolchain;

/// The Rust source of the object file that is linked into each program of a submission.
pub(crate) const SOURCE: &str = concat!(
    include_str!("child_limits.rs.in"),
    include_str!("randomness.rs.in")
);

/// The environment variable from which a program derives the keys of its hash maps.
pub const SEED_VARIABLE: &str = "MOULINETTE_SEED";

/// The environment variable from which a program, a test or a runner derives the draws of `rand` and
/// `uuid`. The process removes the variable, so the programs that it starts draw other numbers.
pub const RANDOM_SEED_VARIABLE: &str = "MOULINETTE_RANDOM_SEED";

/// The name of the object file that reports reached limits, which every kit has among its
/// dependencies.
const OBJECT: &str = "moulinette_child_limits.o";

/// The linker flag that redirects calls of `abort`, `pthread_create` and `posix_spawnp` to wrappers
/// in the object file `OBJECT`. A program can reach its memory or process limit in these calls.
const LINKER_FLAG: &str = "-Clink-arg=-Wl,--wrap=abort,--wrap=pthread_create,--wrap=posix_spawnp";

/// Compiles the object file that is linked into each program of a submission, and that reports when
/// the program reaches its memory or process limit. Writes the file into `directory`, and returns
/// its path.
pub(crate) fn compile(toolchain: &Toolchain, directory: &Path) -> Result<PathBuf, HarnessError> {
    let scratch = tempfile::tempdir_in(directory)?;
    fs::write(scratch.path().join("limits.rs"), SOURCE)?;

    // All exercises share the file, so it must not contain the name of the temporary folder.
    let folder = scratch.path().canonicalize()?;
    let output = Command::new(toolchain.trusted_rustc())
        .args(["limits.rs", "--crate-type=lib", "--edition=2024"])
        .args(["--cap-lints=allow", "--emit=obj", "-o", OBJECT])
        // The object is linked last, so it must need nothing of Rust's own libraries.
        .args(["-Copt-level=2", "-Cpanic=abort", "-Ccodegen-units=1"])
        .arg(format!("--remap-path-prefix={}=.", folder.display()))
        .current_dir(&folder)
        .stdin(Stdio::null())
        .output()?;
    if !output.status.success() {
        return Err(HarnessError::Compiler {
            status: output.status,
            log: String::from_utf8_lossy(&output.stderr).into_owned(),
        });
    }

    let object = directory.join(OBJECT);
    fs::rename(folder.join(OBJECT), &object)?;
    Ok(object)
}

/// Returns the compiler flags that link the object file that reports reached limits into a program.
/// `dependencies` is the kit's folder of libraries, which holds the file.
pub(crate) fn flags(dependencies: &Path) -> [OsString; 2] {
    let mut object = OsString::from("-Clink-arg=");
    object.push(dependencies.join(OBJECT));
    [LINKER_FLAG.into(), object]
}

/// Translates the signal by which a submission's program reports a reached memory or process limit
/// into that limit. Any other `termination` is returned unchanged.
///
/// The disk limit needs no translation, because the sandbox knows the kernel's signal for it.
pub fn interpret(termination: Termination) -> Termination {
    match termination {
        Termination::Signalled(SIGSTKFLT) => Termination::Exhausted(Resource::Memory),
        Termination::Signalled(SIGPWR) => Termination::Exhausted(Resource::Processes),
        other => other,
    }
}
