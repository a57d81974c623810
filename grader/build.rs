//! Packs the files that the program embeds, and computes the digest of the engine.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{env, fs};

#[path = "build/pack.rs"]
pub mod pack;

use pack::{COURSE, Result, collect_files, pack, read, watch};

/// The files that every course needs: the judge, the runner and the versions of their crates.
const RUNTIMES: [&str; 4] = ["Cargo.toml", "Cargo.lock", "grader/judge", "grader/runner"];

/// The pages for students, in each language: the policy and the guide.
const PAGES: [&str; 4] = [
    "POLICY.md",
    "docs/policy.fr.md",
    "docs/students.md",
    "docs/students.fr.md",
];

/// The Cargo package that produces the stored results. The engine digest covers this crate and all
/// its dependencies.
const ENGINE: &str = "moulinette-engine";

/// The only dependency of the engine that the digest leaves out. Scoring starts from stored results
/// and is repeated in every run. `tests/e2e/repository/tidy.rs` checks that no earlier stage calls
/// it.
const SCORE: &str = "moulinette-score";

/// The start of a test module inside a source file.
const TEST_MODULE: &str = "\n#[cfg(test)]\nmod tests {";

fn main() {
    if let Err(error) = run() {
        println!("cargo::error={error}");
    }
}

/// Writes the files to embed into `OUT_DIR`, and sets `MOULINETTE_ENGINE_DIGEST`. The digest
/// changes whenever code changes that can affect a stored result.
fn run() -> Result<()> {
    let package = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    let root = package.parent().expect("the package is in the repository");

    // The runtimes are the `judge` and `runner` crates, which every course needs.
    // `pack` joins the files at or below the given paths into one blob.
    fs::write(
        out.join("runtimes.bin"),
        pack(root, &RUNTIMES, Path::to_owned)?,
    )?;

    // Without the built-in course, the blob is empty.
    let has_course = env::var_os("CARGO_FEATURE_COURSE").is_some();
    let course_folders: &[&str] = if has_course { &COURSE } else { &[] };
    fs::write(
        out.join("course.bin"),
        pack(root, course_folders, Path::to_owned)?,
    )?;

    // Each sandboxed job starts this program again. Relocating an unoptimised build each time
    // would take a tenth of a grading. Optimised builds keep their random addresses.
    let is_unoptimised = env::var("OPT_LEVEL")? == "0";
    if is_unoptimised && env::var("CARGO_CFG_TARGET_ENV")? == "gnu" {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }

    // Copy the pages that `show --policy` prints and that `handout` writes. `watch` makes cargo run
    // this script again when a page changes.
    for page in PAGES {
        let source = root.join(page);
        let name = source.file_name().expect("a page is a file");
        watch(&source);
        fs::write(out.join(name), read(&source)?)?;
    }

    let mut hasher = DefaultHasher::new();
    hash_engine(root, &mut hasher)?;
    let digest = hasher.finish();
    println!("cargo::rustc-env=MOULINETTE_ENGINE_DIGEST={digest:016x}");

    Ok(())
}

/// Hashes the engine and every crate that it depends on, directly or not. The digest only tells
/// builds apart, so it need not be cryptographic.
fn hash_engine(root: &Path, hasher: &mut DefaultHasher) -> Result<()> {
    let bytes = read(&root.join("Cargo.lock"))?;
    // Git may check the file out with the line ends of Windows.
    let lockfile = String::from_utf8(bytes)?.replace('\r', "");

    let packages = engine_packages(&lockfile);
    if packages.is_empty() {
        return Err(format!("Cargo.lock has no package `{ENGINE}`").into());
    }

    for (name, entry) in packages {
        // The entry of a third-party crate has the checksum of its code. Our own crates have no
        // `source`, and their code is in the repository.
        entry.hash(hasher);
        if !entry.contains("\nsource = ") {
            hash_sources(&root.join(crate_folder(name)), hasher)?;
        }
    }
    Ok(())
}

/// Returns the name and the `[[package]]` text in `lockfile` of the engine crate and of each crate
/// that the engine depends on, directly or not. The engine's own dependency on [`SCORE`] is left
/// out.
fn engine_packages(lockfile: &str) -> BTreeSet<(&str, &str)> {
    let mut packages = BTreeSet::new();
    let mut pending = vec![ENGINE];

    while let Some(name) = pending.pop() {
        // A crate has several entries if several of its versions are locked.
        let first_line = format!("name = \"{name}\"\n");
        for entry in lockfile.split("[[package]]\n") {
            if entry.starts_with(&first_line) && packages.insert((name, entry.trim_end())) {
                let mut dependencies = dependency_names(entry);
                if name == ENGINE {
                    dependencies.retain(|dependency| *dependency != SCORE);
                }
                pending.extend(dependencies);
            }
        }
    }
    packages
}

/// Returns the names of the dependencies in one `[[package]]` of a Cargo.lock. They are in lines
/// such as ` "syn",` or ` "syn 2.0.1",`.
fn dependency_names(entry: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for line in entry.lines() {
        if let Some(quoted) = line.strip_prefix(" \"")
            && let Some((name, _)) = quoted.split_once([' ', '"'])
        {
            names.push(name);
        }
    }
    names
}

/// Returns the folder of one of our Cargo packages: `grader/judge/macros` for
/// `moulinette-judge-macros`.
fn crate_folder(package: &str) -> String {
    package
        .replacen("moulinette", "grader", 1)
        .replace('-', "/")
}

/// Hashes the manifest and the sources of the crate in `folder`, without its tests.
fn hash_sources(folder: &Path, hasher: &mut DefaultHasher) -> Result<()> {
    let mut files = Vec::new();
    for part in ["Cargo.toml", "src"] {
        let path = folder.join(part);
        watch(&path);
        collect_files(&path, &path, &mut files)?;
    }
    files.sort();

    for file in &files {
        let path = file.strip_prefix(folder)?;
        if is_test_file(path) {
            continue;
        }

        let bytes = read(file)?;
        let text = String::from_utf8_lossy(&bytes);
        path.hash(hasher);
        without_tests(&text).trim_end().hash(hasher);
    }
    Ok(())
}

/// Returns a source file without its test module, if that module is its last item.
fn without_tests(text: &str) -> &str {
    let Some((code, tests)) = text.split_once(TEST_MODULE) else {
        return text;
    };

    // In formatted code, the first brace at the start of a line closes the module.
    match tests.split_once("\n}") {
        Some((_, rest)) if rest.trim().is_empty() => code,
        _ => text,
    }
}

fn is_test_file(path: &Path) -> bool {
    let is_in_tests_folder = path.iter().any(|name| name == "tests");
    let names = ["tests.rs", "testing.rs", "fixtures.rs"];
    is_in_tests_folder || names.iter().any(|name| path.ends_with(name))
}
