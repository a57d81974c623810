//! Reads and lowers the versions of glibc that a compiled file needs.
//!
//! A linker binds each imported function to its newest version on the linking host. The loader
//! refuses a file if one of these versions is unknown, even if the file can do without the
//! function. Editing the finished file also covers an installed program, which cannot be relinked.

use object::elf::{FileHeader64, SHT_DYNSYM, SHT_SYMTAB, Sym64, Vernaux};
use object::read::archive::ArchiveFile;
use object::read::elf::{FileHeader, SectionTable, Sym};
use object::{NativeEndian, Pod, archive, pod};

use super::Version;

type Header = FileHeader64<NativeEndian>;

const ENDIAN: NativeEndian = NativeEndian {};

/// The first version of glibc's symbols on this architecture.
const FIRST_VERSION: &[u8] = if cfg!(target_arch = "x86_64") {
    b"GLIBC_2.2.5"
} else {
    b"GLIBC_2.17"
};

/// The functions of libm that once called `matherr`, without the suffixes `f` and `l`. glibc drops
/// that call by giving a function a new version, as it did for `hypot` in 2.35 and `fmod` in 2.38.
const OLD_MATH_FUNCTIONS: [&str; 28] = [
    "acos",
    "acosh",
    "asin",
    "atan2",
    "atanh",
    "cosh",
    "exp",
    "exp10",
    "exp2",
    "fmod",
    "gamma",
    "hypot",
    "j0",
    "j1",
    "jn",
    "lgamma",
    "log",
    "log10",
    "log2",
    "pow",
    "remainder",
    "scalb",
    "sinh",
    "sqrt",
    "tgamma",
    "y0",
    "y1",
    "yn",
];

/// The prefix that glibc's headers give to `strtol`, `sscanf` and their relatives in C code. These
/// variants also read numbers that start with `0b`.
const C23_PREFIX: &str = "__isoc23_";

/// The release that introduced [`C23_PREFIX`].
const C23_RELEASE: Version = Version(2, 38);

/// A version of a shared library that a file needs, with the symbols that are bound to it.
struct Need<'file> {
    name: &'file [u8],
    entry: &'file Vernaux<NativeEndian>,
    imports: Vec<Import<'file>>,
}

/// A symbol that a file takes from a shared library.
struct Import<'file> {
    name: &'file str,
    entry: &'file Sym64<NativeEndian>,
}

impl Need<'_> {
    /// Returns the release of glibc that introduced this version, or `None` for another library.
    fn release(&self) -> Option<Version> {
        let name = str::from_utf8(self.name).ok()?;
        match name.strip_prefix("GLIBC_")? {
            // Packed relocations, which the linkers of some distributions use by default.
            "ABI_DT_RELR" => Some(Version(2, 36)),
            // The name gives no release, but the host has this feature.
            feature if feature.starts_with("ABI_") => super::installed(),
            number => Version::parse(number),
        }
    }

    /// Returns whether the version is too new, and the file works with [`FIRST_VERSION`] instead.
    fn can_be_lowered(&self) -> bool {
        // A version without imports stands for a feature of the loader.
        self.release() > Some(Version::PORTABLE)
            && !self.imports.is_empty()
            && self.imports.iter().all(Import::works_with_first_version)
    }
}

impl Import<'_> {
    fn works_with_first_version(&self) -> bool {
        let is_old_math = OLD_MATH_FUNCTIONS.iter().any(|function| {
            let suffix = self.name.strip_prefix(function);
            matches!(suffix, Some("" | "f" | "l"))
        });

        // The variants that take a locale came after the first version.
        let is_old_parser = self.name.starts_with(C23_PREFIX) && !self.name.ends_with("_l");

        // A missing weak symbol is null. Rust's library then falls back, as for `pidfd_spawnp`.
        self.entry.is_weak() || is_old_math || is_old_parser
    }
}

/// Returns the oldest glibc with which `file` works. The file is a program, a shared library, or an
/// archive such as an rlib.
///
/// # Errors
///
/// Fails if the file is neither an archive nor a 64-bit ELF file.
pub fn required_by(file: &[u8]) -> object::Result<Version> {
    if file.starts_with(&archive::MAGIC) {
        return required_by_archive(file);
    }

    let needs = read_needs(file)?;
    let releases = needs.iter().filter_map(Need::release);
    Ok(releases.fold(Version::OLDEST, Version::max))
}

/// An archive's imports have no versions yet, so only their names can demand a newer glibc.
fn required_by_archive(file: &[u8]) -> object::Result<Version> {
    for member in ArchiveFile::parse(file)?.members() {
        let contents = member?.data(file)?;
        // Not every member is compiled code.
        let Ok(sections) = read_sections(contents) else {
            continue;
        };

        let symbols = sections.symbols(ENDIAN, contents, SHT_SYMTAB)?;
        for symbol in symbols.iter().filter(|it| it.is_undefined(ENDIAN)) {
            let name = symbols.symbol_name(ENDIAN, symbol)?;
            if name.starts_with(C23_PREFIX.as_bytes()) {
                return Ok(C23_RELEASE);
            }
        }
    }
    Ok(Version::OLDEST)
}

/// Returns a copy of the program or shared library `file` that loads with [`Version::PORTABLE`], as
/// if it had been built there. No code changes. The copy still needs a newer glibc if it cannot do
/// without a newer function.
///
/// # Errors
///
/// Fails if the file is not a 64-bit ELF file.
pub fn lower_needs(file: &[u8]) -> object::Result<Vec<u8>> {
    let needs = read_needs(file)?;
    let mut copy = file.to_vec();
    let Some(first) = needs.iter().find(|need| need.name == FIRST_VERSION) else {
        return Ok(copy);
    };

    for need in needs.iter().filter(|need| need.can_be_lowered()) {
        let lowered = Vernaux {
            vna_hash: first.entry.vna_hash,
            vna_name: first.entry.vna_name,
            ..*need.entry
        };
        overwrite(&mut copy, offset_in(file, need.entry), &lowered);

        for import in &need.imports {
            if import.name.starts_with(C23_PREFIX) {
                // A name is an offset into a table of strings, so this skips the prefix.
                let mut renamed = *import.entry;
                let name = renamed.st_name.get(ENDIAN) + C23_PREFIX.len() as u32;
                renamed.st_name.set(ENDIAN, name);
                overwrite(&mut copy, offset_in(file, import.entry), &renamed);
            }
        }
    }
    Ok(copy)
}

/// Returns the offset of `entry`, which is borrowed from `file`, in bytes.
fn offset_in(file: &[u8], entry: &impl Pod) -> usize {
    pod::bytes_of(entry).as_ptr().addr() - file.as_ptr().addr()
}

fn overwrite(file: &mut [u8], offset: usize, entry: &impl Pod) {
    let bytes = pod::bytes_of(entry);
    file[offset..offset + bytes.len()].copy_from_slice(bytes);
}

fn read_sections(file: &[u8]) -> object::Result<SectionTable<'_, Header>> {
    Header::parse(file)?.sections(ENDIAN, file)
}

/// Returns the versions that a program or a shared library needs. A static program needs none.
fn read_needs(file: &[u8]) -> object::Result<Vec<Need<'_>>> {
    let sections = read_sections(file)?;
    let Some((mut libraries, strings)) = sections.gnu_verneed(ENDIAN, file)? else {
        return Ok(Vec::new());
    };
    let strings = sections.strings(ENDIAN, file, strings)?;

    let mut needs = Vec::new();
    while let Some((_, mut versions)) = libraries.next()? {
        while let Some(entry) = versions.next()? {
            needs.push(Need {
                name: entry.name(ENDIAN, strings)?,
                entry,
                imports: Vec::new(),
            });
        }
    }

    // A second table has the version of each symbol, in the order of the symbols.
    let symbols = sections.symbols(ENDIAN, file, SHT_DYNSYM)?;
    let Some((versions, _)) = sections.gnu_versym(ENDIAN, file)? else {
        return Ok(needs);
    };
    for (entry, version) in symbols.iter().zip(versions) {
        let index = version.0.get(ENDIAN).index();
        let is_bound_to = |need: &&mut Need<'_>| need.entry.vna_other.get(ENDIAN) == index;
        if let Some(need) = needs.iter_mut().find(is_bound_to) {
            let name = symbols.symbol_name(ENDIAN, entry)?;
            let name = str::from_utf8(name).unwrap_or_default();
            need.imports.push(Import { name, entry });
        }
    }
    Ok(needs)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;
    use std::path::Path;
    use std::process::Command;

    use super::*;
    use crate::glibc::installed;

    /// The functions of an invented later glibc, and their versions.
    const LATER_CODE: &str = "
        void hypot(void) {} void __isoc23_strtol(void) {} void optional(void) {}
        void essential(void) {} void malloc(void) {}";
    const LATER_VERSIONS: &str = "
        GLIBC_2.90 { hypot; }; GLIBC_2.91 { __isoc23_strtol; };
        GLIBC_2.92 { optional; }; GLIBC_2.93 { essential; };";

    const PROGRAM: &str = "
        double hypot(double, double);
        long __isoc23_strtol(const char *, char **, int);
        void *malloc(unsigned long);
        void optional(void) __attribute__((weak));
        void essential(void);
        int main(void) {
            CALL;
            if (optional || !malloc(1)) return 1;
            return hypot(3, 4) + __isoc23_strtol(\"37\", 0, 10);
        }";

    fn run(folder: &Path, command: &str) -> Option<i32> {
        let mut shell = Command::new("sh");
        shell.args(["-c", command]).current_dir(folder);
        shell.output().unwrap().status.code()
    }

    /// Links [`PROGRAM`], which first evaluates `call`, against the later glibc.
    fn link_with_later_glibc(folder: &Path, call: &str) -> Vec<u8> {
        let first = str::from_utf8(FIRST_VERSION).unwrap();
        let versions = format!("{first} {{ malloc; }}; {LATER_VERSIONS}");
        fs::write(folder.join("versions"), versions).unwrap();
        fs::write(folder.join("later.c"), LATER_CODE).unwrap();
        fs::write(folder.join("main.c"), PROGRAM.replace("CALL", call)).unwrap();

        // With the name of libm, the loader also finds the functions of libc, which libm needs.
        let build = "cc -w -fno-builtin -shared -nostdlib later.c -o later.so \
                -Wl,-soname=libm.so.6,--version-script=versions &&
            cc -w -fno-builtin -fPIC -c main.c &&
            cc main.o later.so -o program";
        assert_eq!(run(folder, build), Some(0));
        fs::read(folder.join("program")).unwrap()
    }

    #[test]
    fn a_program_of_a_later_glibc_runs_once_its_needs_are_lowered() {
        let folder = tempfile::tempdir().unwrap();
        let program = link_with_later_glibc(folder.path(), "0");
        assert_eq!(required_by(&program).unwrap(), Version(2, 92));
        assert_ne!(run(folder.path(), "./program"), Some(42));

        let lowered = lower_needs(&program).unwrap();
        assert!(required_by(&lowered).unwrap() <= Version::PORTABLE);
        assert_eq!(lower_needs(&lowered).unwrap(), lowered);

        let path = folder.path().join("lowered");
        fs::write(&path, lowered).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
        // Another test's child may hold our file open for writing, which would forbid running it.
        assert_eq!(run(folder.path(), "cp lowered copy && ./copy"), Some(42));
    }

    #[test]
    fn a_function_without_an_older_version_keeps_its_need() {
        let folder = tempfile::tempdir().unwrap();
        let program = link_with_later_glibc(folder.path(), "essential()");

        let lowered = lower_needs(&program).unwrap();
        assert_eq!(required_by(&lowered).unwrap(), Version(2, 93));
    }

    #[test]
    fn an_archive_needs_the_glibc_of_the_functions_that_its_c_code_calls() {
        let folder = tempfile::tempdir().unwrap();
        link_with_later_glibc(folder.path(), "0");
        let pack = "cc -w -c later.c && ar r calls.a versions main.o && ar r defines.a later.o";
        assert_eq!(run(folder.path(), pack), Some(0));

        let required = |name| required_by(&fs::read(folder.path().join(name)).unwrap()).unwrap();
        assert_eq!(required("calls.a"), Version(2, 38));
        assert_eq!(required("defines.a"), Version::OLDEST);
    }

    #[test]
    fn a_running_program_needs_at_most_the_installed_version() {
        let required = required_by(&fs::read("/proc/self/exe").unwrap()).unwrap();
        assert!(
            Version::OLDEST < required && required <= installed().unwrap(),
            "{required}"
        );
    }

    #[test]
    fn a_feature_of_the_loader_is_stated_and_never_lowered() {
        let program = fs::read("/proc/self/exe").unwrap();
        let mut need = read_needs(&program).unwrap().remove(0);
        need.imports.clear();

        need.name = b"GLIBC_ABI_DT_RELR";
        assert_eq!(need.release(), Some(Version(2, 36)));
        assert!(!need.can_be_lowered());

        need.name = b"GLIBC_ABI_GNU2_TLS";
        assert_eq!(need.release(), installed());
        need.name = b"GLIBC_PRIVATE";
        assert_eq!(need.release(), None);
    }
}
