//! Links a runner so that printing and blocking sleeps are cheap. `runner::std_hooks` says why.
//!
//! The linker redirects some functions of the standard library by their symbols. A symbol contains
//! a digest of the toolchain, so the symbols are read from the toolchain's own library. With a
//! toolchain that lacks any of the functions, a runner prints and sleeps as any other program does.

use std::io::{self, Read};
use std::path::{Path, PathBuf};

use fs_err as fs;
use sandbox::Job;

use moulinette_course::Course;
use moulinette_host::toolchain::Toolchain;

/// The source of the module that receives the redirected calls, for the `main.rs` of a runner.
pub(crate) const SOURCE: &str = include_str!("std_hooks.rs.in");

/// The size of an archive's signature and of the header of its first member, which is the index of
/// symbols. See ar(5).
const INDEX_START: usize = 68;
/// The bytes that hold the size of the index, in decimal digits.
const INDEX_SIZE: std::ops::Range<usize> = 56..66;

/// A redirected function of the standard library.
struct Function {
    /// The environment variable from which [`SOURCE`] takes the symbol.
    variable: &'static str,
    /// The start of the function's path, in rustc's symbol format v0.
    module: &'static str,
    /// The end of the function's path, in the same format.
    name: &'static str,
}

const FUNCTIONS: [Function; 7] = [
    Function::new("STD_PRINT", "3std2io", "6__print"),
    Function::new("STD_EPRINT", "3std2io", "7__eprint"),
    Function::new("STD_SLEEP", "3std6thread", "5sleep"),
    Function::new("STD_INSTANT_NOW", "3std4time", "7Instant3now"),
    Function::new("STD_INSTANT_ELAPSED", "3std4time", "7Instant7elapsed"),
    Function::new("STD_SYSTEM_TIME_NOW", "3std4time", "10SystemTime3now"),
    Function::new(
        "STD_SYSTEM_TIME_ELAPSED",
        "3std4time",
        "10SystemTime7elapsed",
    ),
];

impl Function {
    const fn new(variable: &'static str, module: &'static str, name: &'static str) -> Self {
        Self {
            variable,
            module,
            name,
        }
    }

    /// Returns the function's symbol, if exactly one of `symbols` fits.
    fn find<'s>(&self, symbols: &[&'s str]) -> Option<&'s str> {
        let mut fitting = symbols
            .iter()
            .filter(|symbol| symbol.ends_with(self.name) && symbol.contains(self.module));

        let first = fitting.next()?;
        fitting.next().is_none().then_some(first)
    }
}

/// Returns whether the crate `runner` of `course` can receive the redirected calls. A checkout of
/// version 5.0 brings its own `runner`, which cannot.
pub(crate) fn is_in_runtime(course: &Course) -> bool {
    course.bytes("grader/runner/src/std_hooks.rs").is_some()
}

/// Returns whether the standard library of `toolchain` has all functions that are redirected.
///
/// # Errors
/// Fails if that library cannot be read.
pub fn are_supported_by(toolchain: &Toolchain) -> io::Result<bool> {
    Ok(find_symbols(toolchain)?.is_some())
}

/// Adds the redirections to `job`, which compiles a program that contains [`SOURCE`].
///
/// # Errors
/// Fails if the standard library of `toolchain` cannot be read.
pub(crate) fn redirect(job: &mut Job, toolchain: &Toolchain) -> io::Result<()> {
    let Some(symbols) = find_symbols(toolchain)? else {
        tracing::debug!("this toolchain's printing and sleeping cannot be redirected");
        return Ok(());
    };

    job.args.push("--cfg=std_hooks".into());
    for (function, symbol) in FUNCTIONS.iter().zip(symbols) {
        let linker_flag = format!("-Clink-arg=-Wl,--wrap={symbol}");
        job.args.push(linker_flag.into());
        job.env.push((function.variable.into(), symbol.into()));
    }
    Ok(())
}

/// Returns the symbol of each of [`FUNCTIONS`], or `None` if the toolchain lacks any.
fn find_symbols(toolchain: &Toolchain) -> io::Result<Option<Vec<String>>> {
    let Some(library) = find_library(toolchain)? else {
        return Ok(None);
    };

    // The index is a table of offsets, followed by names that each end with a zero byte.
    let index = read_index(&library)?;
    let names = index.split(|&byte| byte == 0);
    let symbols = Vec::from_iter(names.filter_map(|name| str::from_utf8(name).ok()));

    let found = FUNCTIONS.iter().map(|function| function.find(&symbols));
    Ok(found.map(|symbol| symbol.map(str::to_owned)).collect())
}

/// Returns the path of the archive that holds the standard library.
fn find_library(toolchain: &Toolchain) -> io::Result<Option<PathBuf>> {
    let folder = format!("lib/rustlib/{}/lib", toolchain.host());

    for entry in fs::read_dir(toolchain.root().join(folder))? {
        let entry = entry?;
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if name.starts_with("libstd-") && name.ends_with(".rlib") {
            return Ok(Some(entry.path()));
        }
    }
    Ok(None)
}

/// Returns the bytes of the index of symbols of the `archive`.
fn read_index(archive: &Path) -> io::Result<Vec<u8>> {
    let mut file = fs::File::open(archive)?;
    let mut header = [0; INDEX_START];
    file.read_exact(&mut header)?;

    let digits = String::from_utf8_lossy(&header[INDEX_SIZE]);
    let size = digits.trim_end().parse().map_err(io::Error::other)?;

    let mut index = Vec::new();
    file.take(size).read_to_end(&mut index)?;
    Ok(index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_toolchain_has_every_redirected_function() {
        let cache = tempfile::tempdir().unwrap();
        let toolchain = Toolchain::locate("rustc".as_ref(), cache.path()).unwrap();

        assert!(are_supported_by(&toolchain).unwrap());
    }

    #[test]
    fn the_built_in_runtime_has_the_hooks() {
        assert!(is_in_runtime(&moulinette_course::testing::built_in_course()));
    }
}
