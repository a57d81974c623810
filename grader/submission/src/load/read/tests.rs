//! Tests of which files are loaded.

use std::os::unix::fs::symlink;

use tempfile::TempDir;

use super::*;
use crate::fixtures;

fn tree(files: &[(&str, &[u8])]) -> TempDir {
    let root = TempDir::new().expect("temporary directory");
    for (path, bytes) in files {
        let path = root.path().join(path);
        fs::create_dir_all(path.parent().expect("parent")).expect("created");
        fs::write(path, bytes).expect("written");
    }
    root
}

fn load(folder: &Path) -> Result<Sources, String> {
    match exercise(folder, &fixtures::exercise(), &LoadLimits::default()).unwrap() {
        LoadOutcome::Received(sources) => Ok(sources),
        LoadOutcome::Malformed(findings) => Err(findings[0].message.text.clone()),
    }
}

#[test]
fn unreached_files_change_nothing() {
    let littered = tree(&[
        ("src/lib.rs", b""),
        ("src/._lib.rs", b"\0\xff"),
        ("src/lib.rs~", b""),
        ("src/large.rs", &vec![b' '; 2 << 20]),
        ("src/a/b/c/d/e/f/g/h/i/j/k.rs", b""),
        ("scorecard.json", b""),
    ]);
    symlink("nowhere", littered.path().join("src/.#lib.rs")).expect("linked");

    assert_eq!(
        load(littered.path()),
        load(tree(&[("src/lib.rs", b"")]).path())
    );
}

#[test]
fn named_files_are_loaded_or_skipped_with_a_reason() {
    let root = tree(&[
        (
            "ex/src/lib.rs",
            b"\xef\xbb\xbfdeclare!(a, latin, inside, outside);\r\n",
        ),
        ("ex/src/a/mod.rs", b"include_bytes!(\"../../data/x-1.bin\")"),
        ("ex/src/latin.rs", b"\n// \xe9"),
        ("ex/data/x-1.bin", b"\xff\r\n"),
        ("other.rs", b""),
    ]);
    let folder = root.path().join("ex");
    symlink("a/mod.rs", folder.join("src/inside.rs")).expect("linked");
    symlink("../../other.rs", folder.join("src/outside.rs")).expect("linked");
    let sources = load(&folder).expect("loaded");

    assert_eq!(
        Vec::from_iter(sources.files.keys()),
        ["src/a/mod.rs", "src/inside.rs", "src/lib.rs"]
    );
    assert_eq!(
        sources.files["src/lib.rs"],
        "declare!(a, latin, inside, outside);\n"
    );
    assert_eq!(sources.assets["data/x-1.bin"], b"\xff\r\n");
    assert!(
        sources.skipped["src/latin.rs"]
            .text
            .starts_with("line 2 is not valid UTF-8")
    );
    assert!(
        sources.skipped["src/outside.rs"]
            .text
            .contains("outside the exercise")
    );
    assert_eq!(sources.findings, []);

    fs::write(folder.join("data/x-1.bin"), "new").expect("written");
    assert_ne!(load(&folder).expect("loaded").digest(), sources.digest());
}

#[test]
fn a_file_is_found_in_any_case() {
    let code = b"mod clock; mod error; use error::Error; mod Heap; mod net; mod tree;
        const DATA: &str = include_str!(\"../Data/words.txt\");
        const MORE: &str = include_str!(\"\xc3\xa9.txt\");";
    let root = tree(&[
        ("src/lib.rs", code),
        ("src/Clock.rs", b"mod tick;"),
        ("src/CLOCK/Tick.RS", b"// tick"),
        ("src/Error.rs", b"// error"),
        ("src/heap.rs", b"// heap"),
        ("src/Net/Mod.rs", b"// net"),
        ("src/tree/mod.rs", b"// tree"),
        ("src/Tree.rs", b"// A leftover."),
        ("src/Draft.rs", b""),
        ("data/Words.txt", b"words"),
        ("src/e\u{301}.txt", b"accent"),
    ]);
    let sources = load(root.path()).expect("loaded");

    for (path, text) in [
        ("src/clock.rs", "mod tick;"),
        ("src/clock/tick.rs", "// tick"),
        ("src/error.rs", "// error"),
        ("src/Heap.rs", "// heap"),
        ("src/net/mod.rs", "// net"),
        ("src/tree/mod.rs", "// tree"),
    ] {
        assert_eq!(sources.files[path], text);
    }
    assert_eq!(sources.assets["Data/words.txt"], b"words");
    assert_eq!(sources.assets["src/é.txt"], b"accent");
    for path in ["src/tree.rs", "src/draft.rs", "src/Draft.rs"] {
        assert!(!sources.files.contains_key(path), "{path}");
    }
}

#[test]
fn a_root_file_is_found_in_any_case() {
    let root = tree(&[("Src/Lib.rs", b"mod clock;"), ("Src/clock.rs", b"")]);

    let files = load(root.path()).expect("loaded").files;

    assert_eq!(Vec::from_iter(files.keys()), ["src/clock.rs", "src/lib.rs"]);
}

#[test]
fn a_manifest_in_utf16_is_refused_for_its_encoding() {
    let root = tree(&[("src/lib.rs", b""), ("Cargo.toml", b"\xff\xfe[\0p\0")]);

    let reason = load(root.path()).expect_err("refused");

    assert!(reason.contains("save the file as UTF-8"), "{reason}");
}

#[test]
fn a_missing_or_unreadable_entry_file_is_explained() {
    let reason = |path, bytes| load(tree(&[(path, bytes)]).path()).expect_err("no entry file");
    let large = vec![b' '; 2 << 20];

    assert!(reason("src/main.rs", &[][..]).contains("found src/main.rs"));
    assert!(reason("work.rs", &[][..]).contains("found work.rs"));
    assert!(reason("src/lib.rs", &large).contains("larger than 1024 KiB"));
}

#[test]
fn loose_files_without_a_src_folder_are_loaded() {
    let root = tree(&[("lib.rs", b"mod clock;"), ("clock.rs", b"")]);
    let sources = load(root.path()).expect("loaded");

    assert_eq!(Vec::from_iter(sources.files.keys()), ["clock.rs", "lib.rs"]);
}
