//! A fault of the host never becomes a mark, and never stays in the result cache.

use std::fs;

use moulinette_host::cache::{read_checked, write_checked};
use sandbox::testing::lacks;
use serde_json::Value;

use crate::support::{Site, after_shell, cache, fresh_submission, grade};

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
    let site = Site::new();
    site.run("new course course").expect(0);
    let reference = site.read("course/reference/example/src/lib.rs");
    let grade_work = || grade(&site.path("work"), "").option("--course", site.path("course"));

    site.write("work/example/src/lib.rs", &reference);
    assert_eq!(grade_work().card()["mark"], 100.0);

    // The limits at which the compiler starts but cannot load a library depend on the toolchain.
    let mut refusals = 0;
    for mib in (280..=680).step_by(20) {
        let code = format!("{reference}// {mib} MiB in {:?}\n", site.path(""));
        site.write("work/example/src/lib.rs", code);

        let limited = after_shell(&format!("ulimit -v {}", mib * 1024), cache());
        let mut command = grade_work()
            .with_program(limited)
            .option("-f", "json")
            .option("--sandbox", "auto")
            .command();
        let output = command.output().unwrap();
        if output.status.success() {
            let card: Value = serde_json::from_slice(&output.stdout).unwrap();
            let is_final = card["provisional"] == false;
            assert!(!is_final || card["mark"] == 100.0, "{mib} MiB: {card}");
        } else {
            refusals += 1;
        }
        assert_eq!(grade_work().card()["mark"], 100.0, "after {mib} MiB");
    }
    assert!(refusals > 0, "no limit was low enough to matter");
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
