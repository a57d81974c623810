//! Kits survive interrupted and concurrent builds and damage, and versions of a course share one
//! cargo target without mixing.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, ExitStatus};
use std::time::SystemTime;

use crate::support::{
    Outcome, Sample, after_shell, command_with_cache, finish, grade, reachable, repository,
    scratch, short_course,
};

/// A cargo wrapper that kills cargo and the grader after a few crates, to simulate a power cut.
const INTERRUPTING: &str = r#"#!/bin/sh
if [ "$1" != build ]; then exec "$REAL_CARGO" "$@"; fi
"$REAL_CARGO" "$@" | head -n 6
kill -KILL "$PPID"
"#;

#[test]
#[ignore = "builds a kit in an empty cache"]
fn an_interrupted_kit_is_completed_by_two_graders_at_once() {
    let cache = tempfile::Builder::new()
        .prefix("kits-")
        .permissions(fs::Permissions::from_mode(0o755))
        .tempdir_in(reachable());
    let cache = cache.expect("a cache can be made");
    let tools = scratch();
    let cargo = tools.path().join("cargo");
    fs::write(&cargo, INTERRUPTING).expect("a script can be written");
    fs::set_permissions(&cargo, fs::Permissions::from_mode(0o755))
        .expect("it can be made executable");

    let mut interrupted = build(cache.path());
    interrupted
        .env("CARGO", &cargo)
        .env("REAL_CARGO", env!("CARGO"));
    let status: ExitStatus = interrupted.output().expect("the program starts").status;
    assert_eq!(status.code(), None, "the program was killed: {status}");
    let before = compiled(cache.path());
    assert!(!before.is_empty(), "something was compiled before");

    let (one, other) = std::thread::scope(|scope| {
        let other = scope.spawn(|| finish(build(cache.path())));
        (finish(build(cache.path())), other.join().expect("no panic"))
    });
    let one: Outcome = one.expect(0);
    let other: Outcome = other.expect(0);
    assert_eq!(one.stdout, other.stdout);
    let builders = [&one, &other]
        .iter()
        .filter(|outcome| outcome.stderr.contains("compiling the checks"))
        .count();
    assert_eq!(
        builders, 1,
        "one builds, the other waits:\n{}\n{}",
        one.stderr, other.stderr
    );
    let after = compiled(cache.path());
    let again: Vec<_> = before
        .iter()
        .filter(|(name, time)| after.get(*name) != Some(*time))
        .collect();
    assert!(again.is_empty(), "compiled twice: {again:?}");
    damage_is_found(cache.path());
    a_runtime_edit_reuses_third_party_crates(cache.path());
}

fn a_runtime_edit_reuses_third_party_crates(cache: &Path) {
    let edited = short_course::create(false);
    let build_edited = || {
        let mut command = build(cache);
        command.arg("--course").arg(edited.path());
        finish(command).expect(0)
    };

    // This course has other tests. Listing them builds the judge's crates without optimisation too.
    build_edited();

    let runtime = edited.path().join("grader/judge/src/lib.rs");
    let text = fs::read_to_string(&runtime).expect("the course has it");
    fs::write(&runtime, text + "// edited\n").expect("it can be written");
    let third_party = || {
        let mut libraries = compiled(cache);
        libraries.retain(|name, _| {
            !["libex00", "libjudge", "libmoulinette_harness", "librunner"]
                .iter()
                .any(|ours| name.starts_with(ours))
        });
        libraries
    };
    let before = third_party();
    assert!(build_edited().stderr.contains("compiling the checks"));
    assert_eq!(third_party(), before);
}

/// A changed file is detected and rebuilt, even if its modification time is unchanged.
fn damage_is_found(cache: &Path) {
    let grade = || {
        let mut command = grade(
            &Sample::named("ex00", "perfect"),
            "--no-cache --format json",
        )
        .with_program(command_with_cache(cache))
        .command();
        command.env("CARGO", env!("CARGO"));
        finish(command).expect(0)
    };
    let mark = |outcome: &Outcome| outcome.json()["mark"].clone();
    let intact = grade();
    assert_eq!(mark(&intact), 100.0);
    let protocol = walkdir::WalkDir::new(cache.join("kit"))
        .into_iter()
        .filter_map(Result::ok)
        .find(|entry| {
            entry
                .file_name()
                .to_string_lossy()
                .starts_with("libex00_protocol")
                && entry.path().to_string_lossy().contains(".lib/")
                && entry
                    .path()
                    .extension()
                    .is_some_and(|extension| extension == "rlib")
        });
    let protocol = protocol.expect("the kit has it").into_path();
    let made = fs::metadata(&protocol)
        .and_then(|metadata| metadata.modified())
        .expect("it has a time");
    let mut bytes = fs::read(&protocol).expect("it can be read");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    fs::write(&protocol, bytes).expect("it can be written");
    fs::File::options()
        .write(true)
        .open(&protocol)
        .and_then(|file| file.set_modified(made))
        .expect("it keeps its time");
    let rebuilt = grade();
    assert!(
        rebuilt.stderr.contains("was changed since it was built"),
        "{}",
        rebuilt.stderr
    );
    assert_eq!(mark(&rebuilt), mark(&intact));
    let progress = grade().stderr;
    assert!(!progress.contains("building"), "it is intact again");
    assert!(!progress.contains("compiling the checks"), "{progress}");
}

/// Builds the kit of one exercise under a strict umask. Grading with that kit must still work.
fn build(cache: &Path) -> Command {
    let mut command = after_shell("umask 077", cache);
    command
        .args(["kit", "build", "ex00"])
        .env("CARGO", env!("CARGO"));
    command
}

/// The libraries of all kits of a cache, and when they were made.
fn compiled(cache: &Path) -> BTreeMap<String, SystemTime> {
    let files = walkdir::WalkDir::new(cache.join("kit"))
        .into_iter()
        .filter_map(Result::ok);
    let libraries = files.filter(|entry| {
        entry
            .path()
            .extension()
            .is_some_and(|extension| extension == "rlib")
    });
    libraries
        .map(|entry| {
            let made = entry
                .metadata()
                .expect("it is there")
                .modified()
                .expect("the system keeps times");
            (entry.file_name().to_string_lossy().into_owned(), made)
        })
        .collect()
}

#[test]
#[ignore = "builds another kit"]
fn versions_of_a_course_live_side_by_side() {
    let other = short_course::create(false);
    let perfect = Sample::named("ex00", "perfect").directory();
    let graded = |course: &Path| {
        let card = grade(&perfect, "--no-cache --exercise ex00")
            .option("--course", course)
            .card();
        card["exercises"][0]["checks"]
            .as_array()
            .expect("there are some")
            .len()
    };
    // Whichever was built last, each version uses its own judge.
    let counts: Vec<usize> = [repository(), other.path(), repository(), other.path()]
        .into_iter()
        .map(graded)
        .collect();
    assert!(
        counts[0] > counts[1],
        "the other version has fewer checks: {counts:?}"
    );
    assert_eq!(counts[..2], counts[2..]);
}
