//! The files that the build script embeds in the program.
//!
//! The runtimes and the versions of third-party crates are in every build. The built-in course is
//! there only with the cargo feature `course`. It is a blob of its own, so that a handout can erase
//! it from a copy of the program without compiling anything.
//!
//! A blob is a sequence of fields, alternately a path and a file's content, each preceded by its
//! length as a little-endian `u32`. An empty path ends it.

use std::hint::black_box;
use std::io;

static RUNTIMES: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/runtimes.bin"));
static COURSE: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/course.bin"));

/// Hides the content from the optimizer, since it may be erased after compilation.
fn course() -> &'static [u8] {
    black_box(COURSE)
}

fn unpack(mut rest: &'static [u8]) -> impl Iterator<Item = (&'static str, &'static [u8])> {
    let mut field = move || {
        let length = u32::from_le_bytes(rest.split_off(..4)?.try_into().ok()?);
        rest.split_off(..length as usize)
    };
    std::iter::from_fn(move || {
        let path = str::from_utf8(field()?)
            .ok()
            .filter(|path| !path.is_empty())?;
        Some((path, field()?))
    })
}

/// Returns the path and content of each embedded file: the runtimes, then the course if present.
pub fn files() -> impl Iterator<Item = (&'static str, &'static [u8])> {
    unpack(RUNTIMES).chain(unpack(course()))
}

/// Returns whether this program contains the built-in course, and therefore its solutions.
pub fn is_present() -> bool {
    unpack(course()).next().is_some()
}

/// Returns whether this program is a copy from which a handout erased the course.
pub fn is_erased() -> bool {
    !course().is_empty() && !is_present()
}

/// Returns the executable of this program with the course, if any, overwritten by zeros.
///
/// # Errors
///
/// Fails if the course cannot be found in it, as in a compressed executable.
pub fn erased_program() -> io::Result<Vec<u8>> {
    let (blob, mut program) = (course(), fs_err::read("/proc/self/exe")?);
    if is_present() {
        let start = program
            .windows(blob.len())
            .position(|window| window == blob);
        let start = start.ok_or_else(|| {
            io::Error::other("cannot find the course in this program; use an unmodified build")
        })?;
        program[start..start + blob.len()].fill(0);
    }
    Ok(program)
}
