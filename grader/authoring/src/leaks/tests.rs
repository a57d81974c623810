//! Tests of the search, on courses in which nothing is compiled.

use std::io::{Cursor, Write};

use flate2::Compression;
use flate2::write::GzEncoder;
use zip::write::SimpleFileOptions;

use super::find;
use crate::adopt::{Files, write};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::files::embedded::Blob;
use moulinette_course::testing::built_in_course;

const MANIFEST: &str = "[package]\nname = 'lab'\nedition = '2024'\n";
const STARTER: &str = "pub fn double(n: u32) -> u32 { todo!() }\n";
const SOLUTION: &str = "pub fn double(n: u32) -> u32 { n * 2 }\n";

/// Returns the message about each leak of a course with the exercise `lab` and these further files.
fn leaks(settings: &str, further: &[(&str, &[u8])]) -> Vec<String> {
    let exercise =
        format!("id = 'lab'\ntitle = 'Lab'\nsummary = 'A lab'\nentry = 'src/lib.rs'\n{settings}");
    let mut files = Files::new();
    for (path, text) in [
        ("exercises/lab/exercise.toml", exercise.as_str()),
        ("Cargo.toml", ""),
        ("rubrics/course.toml", ""),
        ("reference/lab/Cargo.toml", MANIFEST),
        ("reference/lab/src/lib.rs", SOLUTION),
        ("templates/lab/Cargo.toml", MANIFEST),
        ("templates/lab/src/lib.rs", STARTER),
    ] {
        files.insert(path.to_owned(), text.into());
    }
    for (path, bytes) in further {
        files.insert((*path).to_owned(), bytes.to_vec());
    }

    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &files).unwrap();
    let course = Course::read(folder.path(), Blob::default()).unwrap();
    let mut package = Package::unlisted(&course, &"lab".parse().unwrap()).unwrap();
    // No test uses any file.
    let suite = &mut package.suite;
    suite
        .files
        .retain(|path, _| !suite.undecided.contains(path));

    let found = find(&course, &package, None).into_iter();
    found
        .map(|leak| format!("{}: {}", leak.location, leak.message()))
        .collect()
}

#[track_caller]
fn assert_leak(path: &str, bytes: &[u8], expected: &str) {
    let found = leaks("", &[(path, bytes)]);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].starts_with(path), "{found:?}");
    assert!(found[0].contains(expected), "{found:?}");
}

fn tar(name: &str, bytes: &[u8]) -> Vec<u8> {
    let mut header = tar::Header::new_gnu();
    header.set_size(bytes.len() as u64);
    let mut builder = tar::Builder::new(Vec::new());
    builder.append_data(&mut header, name, bytes).unwrap();
    builder.into_inner().unwrap()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn zip(name: &str, bytes: &[u8]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    writer
        .start_file(name, SimpleFileOptions::default())
        .unwrap();
    writer.write_all(bytes).unwrap();
    writer.finish().unwrap().into_inner()
}

#[test]
fn built_in_course_has_no_leak() {
    let course = built_in_course();
    let catalog = moulinette_course::testing::built_in_catalog();
    assert!(catalog.packages.len() >= 30);
    for package in catalog.packages.values() {
        let found = find(&course, package, None);
        assert!(found.is_empty(), "{found:?}");
    }
}

#[test]
fn short_solution_is_found_in_any_layout_and_encoding() {
    let source = "`reference/lab/src/lib.rs`";
    let wrapped = b"Hint:\r\n\tfn double(\r\n n: u32)->u32 {\r\n n*2\r\n }";
    assert_leak("templates/lab/NOTES.md", wrapped, source);
    assert_leak("templates/lab/src/old.rs", SOLUTION.as_bytes(), source);
    assert_leak("templates/lab/tests/copy.rs", SOLUTION.as_bytes(), source);

    let wide = SOLUTION.encode_utf16().flat_map(u16::to_le_bytes);
    let binary: Vec<u8> = [0xff, 0xfe].into_iter().chain(wide).collect();
    assert_leak("templates/lab/src/lib.bin", &binary, source);
}

#[test]
fn solution_is_found_in_nested_archives() {
    let packed = gzip(&tar("src/lib.rs", SOLUTION.as_bytes()));
    let nested = zip("old.tgz", &packed);
    assert_leak("templates/lab/blob", &nested, "`old.tgz/src/lib.rs`");

    let truncated = &packed[..packed.len() - 6];
    assert_leak("templates/lab/a.tgz", truncated, "`src/lib.rs`");
}

#[test]
fn private_file_is_found_in_an_archive() {
    let notes = b"Shift the number one place to the left, and you are done.";
    let archive = zip("NOTES.md", notes);
    let files = [
        ("reference/lab/NOTES.md", notes.as_slice()),
        ("templates/lab/all.zip", &archive),
    ];
    assert!(leaks("", &files)[0].contains("`reference/lab/NOTES.md`"));
}

#[test]
fn archive_that_cannot_be_searched_is_reported() {
    assert_leak("templates/lab/a.xz", b"\xfd7zXZ\0..", "the xz format");
    assert_leak("templates/lab/a.bz2", b"BZh11AY&SY..", "the bzip2 format");

    let deep = (0..9).fold(b"text".to_vec(), |bytes, _| gzip(&bytes));
    assert_leak("templates/lab/a.gz", &deep, "levels deep");
}

#[test]
fn allowed_file_is_not_reported() {
    let files = [("templates/lab/hints/one.md", SOLUTION.as_bytes())];
    assert!(leaks("", &files)[0].contains("`may_publish = [\"hints/one.md\"]`"));
    assert!(leaks("may_publish = ['hints']", &files).is_empty());
    assert_eq!(leaks("may_publish = ['hint']", &files).len(), 1);
}

#[test]
fn public_code_and_expected_output_are_no_leak() {
    let given = "pub fn given(values: &[u32]) -> u32 { values.iter().copied().max().unwrap_or(0) }";
    let verse = "All work and no play makes a dull student. ".repeat(20);
    let starter = format!("{given}\n{STARTER}");
    let solution = format!("{given}\n{SOLUTION}pub fn verse() -> &'static str {{ \"{verse}\" }}");
    let archive = zip("src/lib.rs", starter.as_bytes());
    let files = [
        ("reference/lab/src/lib.rs", solution.as_bytes()),
        ("templates/lab/src/lib.rs", starter.as_bytes()),
        ("templates/lab/upload.zip", &archive),
        ("reference/lab/upload.zip", &archive[..archive.len() - 1]),
        ("templates/lab/expected.txt", verse.as_bytes()),
        ("templates/lab/README.md", SOLUTION.as_bytes()),
        ("exercises/lab/statement.md", SOLUTION.as_bytes()),
    ];
    assert_eq!(leaks("", &files), Vec::<String>::new());
}

#[test]
fn solution_of_another_exercise_is_found_unless_a_starter_shows_it() {
    let settings = b"id = 'sum'\ntitle = 'Sum'\nsummary = 'A sum'\nentry = 'src/lib.rs'";
    let other = b"pub fn total(values: &[u32]) -> u32 { values.iter().fold(0, |sum, n| sum + n) }";
    let archive = gzip(other);
    let mut files = vec![
        ("exercises/sum/exercise.toml", settings.as_slice()),
        ("reference/sum/Cargo.toml", MANIFEST.as_bytes()),
        ("reference/sum/src/lib.rs", other),
        ("templates/lab/old.gz", &archive),
    ];
    let found = leaks("", &files);
    assert!(found[0].contains("`reference/sum/src/lib.rs`"), "{found:?}");

    files.push(("templates/lab/src/lib.rs", other));
    assert_eq!(leaks("", &files), Vec::<String>::new());
}
