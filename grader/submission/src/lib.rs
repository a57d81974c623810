//! Turns a student's upload into sources that are ready to be compiled.
//!
//! These are the first two phases of grading. Everything that this crate reads is untrusted, so it
//! bounds sizes, counts and nesting, and runs none of the code. A problem with the upload's
//! contents becomes a finding or a note. Only a fault of the host is an error.
//!
//! Start with these two functions:
//!
//! 1. [`load::read`] finds the folder of each exercise in a folder or an [`archive`], and reads its
//!    files into [`sources::Sources`].
//! 2. [`policy::scan`] checks the manifest, and returns the [`policy::Admitted`] sources that the
//!    build needs.
//!
//! The other modules tell the policy and the build what the sources mean:
//!
//! - [`student_manifest`] derives the compiler's settings from Cargo.toml.
//! - [`targets`] finds the library and the programs.
//! - `completion` adds the starter's files to an upload that has only some.
//! - [`rewrite`] edits the copy that the compiler sees, and [`suppressions`] those for clippy and
//!   rustfmt.
//! - [`fragments`] finds the functions and statements that lints compare with the starter's.
//! - [`callers`] finds the functions that may execute the line of a warning.

pub mod archive;
pub mod callers;
mod completion;
mod file;
#[cfg(test)]
mod fixtures;
pub mod fragments;
pub mod load;
mod locate;
pub mod policy;
pub mod rewrite;
pub mod sources;
pub mod student_manifest;
pub mod suppressions;
mod targets;
mod windows_paths;

pub use moulinette_course::rust::{cfg, modules, tokens};

/// Returns whether a read failed because of the host, and not because of the upload's contents.
fn is_host_fault(error: &std::io::Error) -> bool {
    use nix::libc::{EINVAL, EISDIR, ELOOP, ENAMETOOLONG, ENODEV, ENOENT, ENOTDIR, ENXIO};

    let Some(code) = error.raw_os_error() else {
        return false;
    };

    // Missing files, links, sockets and invalid names cause these.
    let is_caused_by_contents = matches!(
        code,
        EINVAL | EISDIR | ELOOP | ENAMETOOLONG | ENODEV | ENOENT | ENOTDIR | ENXIO
    );
    !is_caused_by_contents
}
