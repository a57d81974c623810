//! A fault of the host never becomes a mark, and never stays in the result cache.

use std::fs;

use moulinette_host::cache::{read_checked, write_checked};
use sandbox::testing::lacks;
use serde_json::Value;

use crate::support::{Sample, Site, after_shell, cache, copy, fresh_submission, grade};

#[test]
fn a_strict_umask_does_not_change_the_mark() {
    assert_eq!(
        grade(&fresh_submission(""), "-e ex26 -f json")
            .with_program(after_shell("umask 077", cache()))
            .run()
            .expect(0)
            .json()["mark"],
        100.0
    );
}

#[test]
fn a_file_size_limit_of_the_host_gives_status_70_and_is_not_cached() {
    let submission = fresh_submission("");
    assert_eq!(
        grade(&submission, "-e ex26 -f json")
            .with_program(after_shell("ulimit -f 200", cache()))
            .run()
            .expect(70)
            .stdout,
        ""
    );
    assert_eq!(grade(&submission, "-e ex26").card()["mark"], 100.0);
}

#[test]
#[ignore = "grades under 21 limits"]
fn no_memory_limit_of_the_host_lowers_a_mark_or_stays_in_the_cache() {
    // The code of a derive macro makes the compiler load further libraries.
    const DERIVED: &str =
        "#[derive(Debug, thiserror::Error)]\n#[error(\"example\")]\nstruct Example;";

    let site = Site::new();
    let work = site.path("ex00");
    copy(&Sample::named("ex00", "perfect").directory(), &work);
    let code = site.read("ex00/src/lib.rs");
    assert_eq!(grade(&work, "").card()["mark"], 100.0);

    // The limits at which the compiler starts but cannot load a library depend on the toolchain.
    let mut refusals = 0;
    for mib in (300..=700).step_by(20) {
        let uncached = format!("{code}\n{DERIVED}\n// {mib} MiB in {work:?}\n");
        site.write("ex00/src/lib.rs", uncached);

        let limited = after_shell(&format!("ulimit -v {}", mib * 1024), cache());
        let grading = grade(&work, "-f json --sandbox auto").with_program(limited);
        let output = grading.command().output().unwrap();
        if output.status.success() {
            let card: Value = serde_json::from_slice(&output.stdout).unwrap();
            assert!(allows_full_marks(&card), "{mib} MiB: {card}");
        } else {
            refusals += 1;
        }
        assert!(
            allows_full_marks(&grade(&work, "").card()),
            "after {mib} MiB"
        );
    }
    assert!(refusals > 0, "no limit was low enough to matter");
}

/// Returns whether the only exercise of `card` has full marks, or a range that reaches them.
fn allows_full_marks(card: &Value) -> bool {
    let exercise = &card["exercises"][0];
    exercise["percentage"] == 100.0 || exercise["percentage_at_most"] == 100.0
}

#[test]
fn a_submission_that_the_host_cannot_read_gets_no_mark() {
    use std::os::unix::fs::PermissionsExt;

    // Root can read any file.
    if lacks("file-permissions", !nix::unistd::geteuid().is_root()) {
        return;
    }
    let submission = fresh_submission("");
    let entry = submission.path().join("ex26/src/lib.rs");
    fs::set_permissions(entry, fs::Permissions::from_mode(0o000)).unwrap();
    let outcome = grade(&submission, "-e ex26 -f json").run().expect(70);
    assert!(
        outcome.stderr.contains("src/lib.rs`: Permission denied"),
        "{}",
        outcome.stderr
    );
}

#[test]
fn no_cache_replaces_the_stored_result() {
    let sentinel = format!("example error {}", std::process::id());
    let submission = fresh_submission(&format!("compile_error!({sentinel:?});"));
    let is_stale = |options: &str| {
        grade(&submission, &format!("-e ex26 -f json {options}"))
            .run()
            .expect(0)
            .stdout
            .contains("stale result")
    };
    assert!(!is_stale(""));
    for entry in walkdir::WalkDir::new(cache().join("results"))
        .into_iter()
        .flatten()
    {
        if let Some(text) = read_checked(entry.path()).filter(|text| text.contains(&sentinel)) {
            write_checked(entry.path(), &text.replace(&sentinel, "stale result")).unwrap();
        }
    }
    assert_eq!(
        [is_stale(""), is_stale("--no-cache"), is_stale("")],
        [true, false, false]
    );
}
