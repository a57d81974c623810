//! Links a runner so that printing and blocking sleeps are cheap. `runner::std_hooks` says why.
//!
//! The linker redirects some functions of the standard library by their symbols. A symbol contains
//! a digest of the toolchain, so the symbols are read from the toolchain's own library. With a
//! toolchain that lacks any of the functions, a runner prints and sleeps as any other program does.

use std::fs::File;
use std::io;
use std::path::PathBuf;

use fs_err as fs;
use object::ReadCache;
use object::read::archive::ArchiveFile;
use sandbox::Job;

use moulinette_host::toolchain::Toolchain;

/// The source of the module that receives the redirected calls, for the `main.rs` of a runner.
pub(crate) const SOURCE: &str = include_str!("std_hooks.rs.in");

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

    let library = ReadCache::new(fs::File::open(library)?.into_file());
    let symbols = read_index(&library).map_err(io::Error::other)?;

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

/// Returns the names in the index of symbols of the archive `library`.
fn read_index(library: &ReadCache<File>) -> object::Result<Vec<&str>> {
    let mut names = Vec::new();
    for symbol in ArchiveFile::parse(library)?
        .symbols()?
        .into_iter()
        .flatten()
    {
        names.extend(str::from_utf8(symbol?.name()));
    }
    Ok(names)
}

#[cfg(test)]
mod tests {
    use sandbox::testing::lacks;

    use super::*;

    #[test]
    fn the_toolchain_has_every_redirected_function() {
        let cache = tempfile::tempdir().unwrap();
        let toolchain = Toolchain::locate("rustc".as_ref(), cache.path()).unwrap();
        let is_supported = are_supported_by(&toolchain).unwrap();

        // With any other release, `doctor` only warns, and advises this one.
        let advised = concat!("rustc ", env!("CARGO_PKG_RUST_VERSION"), ".");
        if !toolchain.version().starts_with(advised) && lacks("std-hooks", is_supported) {
            return;
        }
        assert!(is_supported);
    }
}
