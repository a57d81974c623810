//! The course that the build script embeds in the program.
//!
//! It is one contiguous blob, so that a handout can erase it from a copy of the program without
//! compiling anything. The blob is a sequence of fields, alternately a path and a file's content,
//! each preceded by its length as a little-endian `u32`. An empty path ends it.

use std::hint::black_box;
use std::io;

static BLOB: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/course.bin"));

/// Hides the content from the optimizer, since it may be erased after compilation.
fn blob() -> &'static [u8] {
    black_box(BLOB)
}

/// Returns the path and content of each embedded file. The program of a handout has none.
pub fn files() -> impl Iterator<Item = (&'static str, &'static [u8])> {
    let mut rest = blob();
    let mut field = move || {
        let length = u32::from_le_bytes(rest.split_off(..4)?.try_into().ok()?);
        rest.split_off(..length as usize)
    };
    std::iter::from_fn(move || {
        let path = str::from_utf8(field()?).ok().filter(|path| !path.is_empty())?;
        Some((path, field()?))
    })
}

/// Returns whether this program contains the course, and therefore its solutions.
pub fn is_present() -> bool {
    files().next().is_some()
}

/// Returns the executable of this program with the course overwritten by zeros.
///
/// # Errors
///
/// Fails if the course cannot be found in it, as in a compressed executable.
pub fn erased_program() -> io::Result<Vec<u8>> {
    let (blob, mut program) = (blob(), fs_err::read("/proc/self/exe")?);
    let start = program.windows(blob.len()).position(|window| window == blob);
    let start =
        start.ok_or_else(|| io::Error::other("cannot find the course in this program; use an unmodified build"))?;
    program[start..start + blob.len()].fill(0);
    Ok(program)
}
