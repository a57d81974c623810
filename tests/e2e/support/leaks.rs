//! Searches a directory for the private files of the course.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use moulinette_authoring::samples;
use walkdir::WalkDir;

use crate::support::{checkout, scratch};

/// Shorter lines also occur in unrelated code.
const MIN_LINE_BYTES: usize = 60;

/// The compiled form of the `.proto` file in the starter crate of ex08.
const DESCRIPTOR: &str = "ex08/generated/task_service.bin";

/// Returns the files below `root` that hold private material, or could hide some.
pub fn search(root: &Path) -> BTreeSet<PathBuf> {
    // The cache's copy of the compiler does not come from the course.
    let entries = WalkDir::new(root)
        .into_iter()
        .filter_entry(|entry| entry.path() != root.join("toolchain"));
    let paths = entries.map(|entry| entry.expect("it can be listed").into_path());
    let files: Vec<_> = paths.filter(|path| path.is_file()).collect();
    let mut found = grep(&private_lines(), &files);
    let mut libraries = Vec::new();
    let mut programs = Vec::new();
    for file in files {
        let bytes = fs::read(&file).expect("it can be read");
        let is_linked_later = file
            .extension()
            .is_some_and(|end| end == "so" || end == "o");
        if bytes.starts_with(b"!<arch>\n") || (bytes.starts_with(b"\x7fELF") && is_linked_later) {
            libraries.push(file);
        } else if bytes.starts_with(b"\x7fELF") {
            programs.push(file);
        } else if str::from_utf8(&bytes).is_err() && !file.ends_with(DESCRIPTOR) {
            // Compressed or encrypted data, or bare crate metadata.
            found.insert(file);
        }
    }
    // A library's metadata names its source files, whatever the library is called.
    let mut sources = vec!["grader/judge/".to_owned(), "/judge.rs".to_owned()];
    for id in checkout().entries("reference") {
        sources.push(format!("reference/{id}"));
        // `verify` also builds a reference in a temporary folder that has the exercise's name.
        sources.push(format!("{id}/src/"));
    }
    found.extend(grep(&sources.join("\n"), &libraries));
    found.extend(programs.into_iter().filter(|program| has_symbols(program)));
    found
}

/// Returns the long lines of references, judges, mutants, notes and samples that are not public.
/// The runtimes are public, since every build of the program holds them.
fn private_lines() -> String {
    let is_private = |path: &str| {
        [
            "reference/",
            "/judge",
            "/mutants.toml",
            "/notes.md",
            "tests/submissions/",
        ]
        .iter()
        .any(|part| path.contains(part) && !path.starts_with("grader/"))
    };
    // Samples and translated starters are searched for as a student would see them.
    let mut course = checkout().clone();
    for id in checkout().entries("exercises") {
        let names = checkout().entries(&format!("{}/{id}", samples::FOLDER));
        let crates = names.iter().map(|name| (samples::FOLDER, name.as_str()));
        for (folder, name) in crates.chain([("templates", "starter.fr")]) {
            for (path, text) in
                samples::base_files(checkout(), &format!("{id}/{name}")).expect("it expands")
            {
                course.insert(format!("{folder}/{id}/{name}/{path}"), text);
            }
        }
    }
    let mut private = BTreeSet::new();
    let mut public = BTreeSet::new();
    for folder in [
        "exercises",
        "reference",
        "templates",
        "grader",
        "tests/submissions",
    ] {
        for (path, bytes) in course.below(folder) {
            // The program has the fixed lines of the judge that it generates from a `checks.rs`.
            if path.ends_with("/judge/checks_rs.rs") {
                continue;
            }

            // The pages about the course quote the statements and the starters.
            if path.starts_with("reference/docs/") {
                continue;
            }

            let lines = str::from_utf8(bytes)
                .unwrap_or_default()
                .lines()
                .map(str::trim);
            let set = if is_private(path) {
                &mut private
            } else {
                &mut public
            };
            set.extend(lines.filter(|line| line.len() >= MIN_LINE_BYTES));
        }
    }
    // A line that is only a string literal is a failure message, which JSON scorecards also quote.
    private.retain(|line| serde_json::from_str::<String>(line.trim_end_matches(',')).is_err());
    // The standard library dictates this signature, and third-party macros quote it.
    private.retain(|line| !line.starts_with("fn fmt(&self, "));
    // The same signature or import may be wrapped differently, or lack `pub` or a semicolon.
    let starts = public.iter().map(|line| line.trim_start_matches("pub "));
    public.extend(starts.collect::<Vec<_>>());
    private.retain(|line| {
        !public
            .range(*line..)
            .next()
            .is_some_and(|next| next.starts_with(line))
    });
    let lines: Vec<_> = private.into_iter().collect();
    assert!(lines.len() > 1000, "too few private lines to search for");
    lines.join("\n")
}

/// Returns the `files` that contain any of `lines`.
fn grep(lines: &str, files: &[PathBuf]) -> BTreeSet<PathBuf> {
    let directory = scratch();
    let patterns = directory.path().join("patterns");
    fs::write(&patterns, lines).expect("it can be written");
    let output = Command::new("grep")
        .env("LC_ALL", "C")
        .arg("-alFf")
        .arg(patterns)
        .args(files)
        .output()
        .expect("grep runs");
    assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(PathBuf::from)
        .collect()
}

fn has_symbols(program: &Path) -> bool {
    let output = Command::new("readelf")
        .arg("-SW")
        .arg(program)
        .output()
        .expect("binutils is installed");
    let sections = String::from_utf8_lossy(&output.stdout);
    [".symtab", ".debug_info", ".rustc"]
        .iter()
        .any(|name| sections.contains(name))
}
