//! The `moulinette` program: the command line, joined with the files that are built into it.
//!
//! This is the only crate that embeds the course, the runtimes and the policy. It has almost no
//! code, so that editing a rubric or a statement costs little more than linking. The grader itself
//! is in the crates below [`moulinette_cli`]; `docs/architecture.md` has the map.

use std::hint::black_box;
use std::process::ExitCode;

use moulinette_cli::Program;
use moulinette_course::files::embedded::{Blob, Embedded};

/// A digest of the grader's code that can change a result. A cached result is valid only if it was
/// stored with the same digest.
pub const ENGINE_DIGEST: &str = env!("MOULINETTE_ENGINE_DIGEST");

/// Returns the files that are built into this program: the runtimes (the sources of the `judge` and
/// `runner` crates) and the built-in course.
// Inlining could leave a second copy of the course in the program, which a handout would not erase.
#[inline(never)]
pub fn embedded() -> Embedded {
    // As a static, these megabytes would also be copied into the crate's metadata on every build.
    with_course(include_bytes!(concat!(env!("OUT_DIR"), "/course.bin")))
}

/// Returns the runtimes that are built into this program, and the packed `course`.
#[inline(never)]
pub fn with_course(course: &'static [u8]) -> Embedded {
    let runtimes = include_bytes!(concat!(env!("OUT_DIR"), "/runtimes.bin"));
    Embedded {
        runtimes: Blob::new(runtimes),
        // The optimizer must not rely on the content, since a handout erases it after compilation.
        course: Blob::new(black_box(course)),
    }
}

/// Runs the command that the process's arguments name, with the `embedded` files. Returns the exit
/// status.
pub fn main(embedded: Embedded) -> ExitCode {
    // The sandbox starts its helper processes from this same executable.
    if let Some(status) = sandbox::run_if_child() {
        return status;
    }

    moulinette_cli::main(Program {
        embedded,
        engine_digest: ENGINE_DIGEST,
        english_policy: include_str!(concat!(env!("OUT_DIR"), "/POLICY.md")),
        french_policy: include_str!(concat!(env!("OUT_DIR"), "/policy.fr.md")),
        english_guide: include_str!(concat!(env!("OUT_DIR"), "/students.md")),
        french_guide: include_str!(concat!(env!("OUT_DIR"), "/students.fr.md")),
    })
}
