//! Stands in for a program of the exercise that is missing or does not compile.
//!
//! A test may skip a program that does not exist, or take any failure for the expected failure. So
//! the program is replaced with a script that ends the whole test by a signal.

use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

use nix::fcntl::OFlag;
use nix::libc::SIGVTALRM;
use sandbox::Termination;

use moulinette_host::permissions;
use moulinette_model::run_results::CompileError;

/// The way in which a test ends after it has started a stand-in.
pub const TERMINATION: Termination = Termination::Signalled(SIGVTALRM);

/// The file in a test's working directory to which a stand-in writes the name of its program.
const NAME_FILE: &str = ".unavailable-program";

/// The most bytes that are read of a file that a stand-in has left.
const MAX_NOTE_BYTES: u64 = 256;

/// The compiler's errors for each unavailable program, by name. A missing program has no errors.
pub type Unavailable = BTreeMap<String, Vec<CompileError>>;

/// Writes the stand-in for the program `name` to `path`.
pub(crate) fn write(name: &str, path: &Path) -> io::Result<()> {
    let script = format!(
        "#!/bin/sh\n\
         [ -z \"$CARGO_MANIFEST_DIR\" ] || echo {} >>\"$CARGO_MANIFEST_DIR/{NAME_FILE}\"\n\
         kill -{SIGVTALRM} 0\n\
         exit 101\n",
        quote(name)
    );
    permissions::write(path, script)?;
    fs_err::set_permissions(path, Permissions::from_mode(0o755))
}

/// Returns the errors of all programs that do not compile.
pub fn list_errors(unavailable: &Unavailable) -> Vec<CompileError> {
    unavailable.values().flatten().cloned().collect()
}

/// Returns the name of a program whose stand-in a test has started, and removes the record.
/// `folder` is the test's working directory.
pub fn take_started_name(folder: &Path) -> Option<String> {
    let names = take_note(&folder.join(NAME_FILE))?;
    names.lines().next().map(str::to_owned)
}

/// Returns the start of the file that a stand-in has left at `path`, and removes the file.
pub(crate) fn take_note(path: &Path) -> Option<String> {
    // The test may have put a link or a FIFO in the file's place.
    let file = File::options()
        .read(true)
        .custom_flags((OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK).bits())
        .open(path)
        .ok()?;
    let is_plain = file.metadata().is_ok_and(|file| file.is_file());
    if !is_plain {
        return None;
    }

    let mut note = String::new();
    let read = file.take(MAX_NOTE_BYTES).read_to_string(&mut note);
    fs::remove_file(path).ok()?;
    read.ok()?;
    Some(note)
}

/// Quotes `text`, so that a shell reads it as a single word.
pub(crate) fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}
