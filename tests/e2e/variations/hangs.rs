//! A call that hangs fails the same checks as a call that panics, and the message gives the cause.
//! So does the message for a `todo!()` in a task, for which a call may wait in vain.

use std::fs;

use serde_json::Value;

use crate::support::{assert_contains, copy, grade, repository, scratch};

/// Grades the reference with `fault` at the start of a function, and returns the failed public and
/// hidden checks.
fn failures([id, file, function]: [&str; 3], fault: &str) -> Vec<Value> {
    let submission = scratch();
    let folder = submission.path().join(id).join("src");
    copy(
        &repository().join("reference").join(id).join("src"),
        &folder,
    );
    let mut source = fs::read_to_string(folder.join(file)).expect("the file exists");
    let start = source.find(function).expect("the function exists");
    source.insert_str(
        start + source[start..].find('{').expect("it has a body") + 1,
        fault,
    );
    fs::write(folder.join(file), source).expect("the copy is writable");
    let scorecard = grade(&submission, "--no-cache --audience instructor")
        .option("--exercise", id)
        .card();
    let checks = scorecard["exercises"][0]["checks"]
        .as_array()
        .expect("a list of checks");
    let failed = |check: &&Value| {
        check["verdict"] != "passed" && !check["id"].to_string().contains("budget/")
    };
    checks.iter().filter(failed).cloned().collect()
}

fn assert_hangs(site: [&str; 3], fault: &str, cause: &str) {
    let hung = failures(site, fault);
    let panicked = failures(site, "assert!(std::hint::black_box(false));");
    let has_failed =
        |failures: &[Value], check: &Value| failures.iter().any(|it| it["id"] == check["id"]);

    for check in &panicked {
        assert!(has_failed(&hung, check), "{check}");
    }

    // A critical check may tolerate a panic, but never a hang.
    for check in hung.iter().filter(|check| check["critical"] != true) {
        assert!(has_failed(&panicked, check), "{check}");
    }

    assert!(!hung.is_empty());
    for check in hung {
        assert_eq!(check["verdict"], "timed_out", "{check}");
        assert!(check["detail"].to_string().contains(cause), "{check}");
    }
}

#[test]
#[ignore = "slow"]
fn a_mutex_locked_twice_is_a_deadlock() {
    let fault = "let m = std::sync::Mutex::new(0); let _a = m.lock(); let _b = m.lock();";
    assert_hangs(["ex00", "clock.rs", "pub fn merge("], fault, "deadlock: ");
}

#[test]
#[ignore = "builds the kit of ex09"]
fn a_lost_wake_up_in_tokio_is_a_deadlock() {
    let fault = "tokio::sync::Notify::new().notified().await;";
    assert_hangs(
        ["ex09", "registry.rs", "pub async fn compact("],
        fault,
        "deadlock: ",
    );
}

#[test]
#[ignore = "waits for time limits"]
fn an_endless_loop_fails_only_the_checks_that_reach_it() {
    let fault = "while std::hint::black_box(true) {}";
    assert_hangs(
        ["ex00", "clock.rs", "pub fn merge("],
        fault,
        "CPU time limit",
    );
}

#[test]
#[ignore = "builds the kits of ex08 and ex13"]
fn a_placeholder_in_the_task_of_a_library_is_named() {
    let handler_of_tonic = ["ex08", "tasks.rs", "async fn list_tasks("];
    let network_of_openraft = ["ex13", "network.rs", "async fn vote("];

    for site @ [_, file, _] in [handler_of_tonic, network_of_openraft] {
        let failed = failures(site, "if std::hint::black_box(true) { todo!() }");

        assert!(!failed.is_empty(), "{site:?}");
        for check in failed {
            assert_contains(&check["detail"].to_string(), "not yet implemented");
            assert_contains(&check["reason"]["location"].to_string(), file);
        }
    }
}
