//! An object file in each program of a submission, which reports a limit that the program reaches.
//!
//! `child_limits.rs.in` explains how. CPU time needs no report, because the sandbox adds it up.
//! The object also fixes the keys of hash maps, if [`SEED_VARIABLE`] is set.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use fs_err as fs;
use nix::libc::{SIGPWR, SIGSTKFLT};
use sandbox::{Resource, Termination};

use crate::harness::HarnessError;
use crate::kit::ExerciseKit;
use moulinette_host::toolchain::Toolchain;

/// The source of the object.
pub(crate) const SOURCE: &str = concat!(
    include_str!("child_limits.rs.in"),
    include_str!("hash_keys.rs.in")
);

/// The variable from which a program derives the keys of its hash maps.
pub const SEED_VARIABLE: &str = "MOULINETTE_SEED";

/// The file name of the object, which every kit has among its dependencies.
const OBJECT: &str = "moulinette_child_limits.o";

/// Redirects the calls in which a limit shows.
const LINKER_FLAG: &str = "-Clink-arg=-Wl,--wrap=abort,--wrap=pthread_create,--wrap=posix_spawnp";

/// Compiles the object into `directory`, and returns its path.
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

/// Returns the compiler flags that link the object into a program.
pub(crate) fn flags(kit: &ExerciseKit) -> [OsString; 2] {
    let mut object = OsString::from("-Clink-arg=");
    object.push(kit.dependencies.join(OBJECT));
    [LINKER_FLAG.into(), object]
}

/// Replaces the signal with which a program has ended its test by the limit that it stands for.
///
/// The sandbox already knows the signal for a file that is too large.
pub fn interpret(termination: Termination) -> Termination {
    match termination {
        Termination::Signalled(SIGSTKFLT) => Termination::Exhausted(Resource::Memory),
        Termination::Signalled(SIGPWR) => Termination::Exhausted(Resource::Processes),
        other => other,
    }
}
