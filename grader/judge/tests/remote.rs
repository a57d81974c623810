//! End-to-end tests of the judge against a misbehaving runner.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use judge::disk::DiskLimit;
use judge::wire::{Event, Request, Status};
use judge::{Hang, HangReport, Launcher, StoredScript, Timeouts};

#[path = "support/client.rs"]
mod client;

use client::{TIMEOUTS, ask, assert_passes_within_default_limits, launcher, request, run_judge};

/// Returns the status, message and counterexample lines of one check.
fn check(name: &str, before: &str) -> (Status, String, Vec<String>) {
    let mut events = ask(&request(launcher(before), &[name, "sums"]));
    let first = events.remove(0);

    let Event::Check {
        verdict,
        detail,
        counterexample,
        ..
    } = first
    else {
        panic!("{first:?}")
    };

    // A judge stops after a timeout. No other fault harms the next check.
    match events[0] {
        Event::Done => assert_eq!(verdict, Status::TimedOut),
        Event::Check { verdict, runs, .. } => assert_eq!((verdict, runs), (Status::Passed, 256)),
        _ => panic!("{events:?}"),
    }

    let lines = match counterexample {
        Some(counterexample) => counterexample.lines.iter().map(show_line).collect(),
        None => Vec::new(),
    };
    (verdict, detail, lines)
}

fn show_line(line: &judge::Line) -> String {
    let text = format!("{} {}", line.call, line.actual);
    match &line.expected {
        Some(expected) => format!("{text} not {expected}"),
        None => text.trim_end().to_owned(),
    }
}

#[track_caller]
fn expect(name: &str, before: &str, verdict: Status, detail: &str, counterexample: &[&str]) {
    let outcome = check(name, before);
    let counterexample: Vec<String> = counterexample
        .iter()
        .map(|line| (*line).to_owned())
        .collect();
    assert_eq!(outcome, (verdict, detail.to_owned(), counterexample));
}

#[test]
fn a_trace_is_kept_only_if_it_repeats_the_failure() {
    let run = |before: &str| {
        let mut events = ask(&request(launcher(before), &["careless_sums"]));
        match events.remove(0) {
            Event::Check {
                verdict: Status::Failed,
                counterexample,
                ..
            } => counterexample.unwrap(),
            other => panic!("{other:?}"),
        }
    };
    let mut counterexample = run("");
    let diagram = serde_json::to_value(counterexample.diagram.take()).unwrap();
    let events = serde_json::json!([
        { "kind": "send", "id": 1, "from": 0, "to": 1, "label": "101" },
        { "kind": "deliver", "id": 1 },
    ]);
    assert_eq!(diagram["space_time"]["steps"][0]["events"], events);
    for fault in ["differ", "exit", "flood"] {
        assert_eq!(
            run(&format!("export WHEN_TRACED={fault};")),
            counterexample,
            "{fault}"
        );
    }
}

#[test]
fn a_wrong_answer_is_shrunk() {
    let lines = ["sum.add_carelessly(101) 100 not 101"];
    expect(
        "careless_sums",
        "",
        Status::Failed,
        "call:     sum.add_carelessly(101)\nexpected: 101\nactual:   100",
        &lines,
    );
}

/// Returns the status of a replay, and the test that it offers.
fn replay(name: &str, part: u32, steps: &str) -> (Status, Option<String>) {
    replay_against(None, name, part, steps)
}

/// Like [`replay`], with the command that starts the reference.
fn replay_against(
    reference: Option<Vec<String>>,
    name: &str,
    part: u32,
    steps: &str,
) -> (Status, Option<String>) {
    let steps = steps.to_owned();
    let events = ask(&Request::Replay {
        launcher: Launcher::new(launcher(""), None),
        reference: reference.map(|argv| Launcher::new(argv, None)),
        cases: vec![(name.to_owned(), StoredScript { part, steps })],
        needs: Default::default(),
        timeouts: TIMEOUTS,
        detailed: true,
    });
    let [
        ..,
        Event::Check {
            verdict,
            counterexample,
            ..
        },
        Event::Done,
    ] = &events[..]
    else {
        panic!("{events:?}")
    };
    (
        *verdict,
        counterexample.clone().and_then(|found| found.test),
    )
}

#[test]
fn a_replay_takes_expected_values_from_the_given_runner() {
    let steps = r#"[{"add_carelessly":{"n":100}},{"add_carelessly":{"n":1}}]"#;
    assert_eq!(replay("careless_sums", 0, steps).0, Status::Failed);
    // This runner has the same mistake as the submission, unlike the judge's own reference.
    let confined = replay_against(Some(launcher("")), "careless_sums", 0, steps);
    assert_eq!(confined.0, Status::Passed);
}

#[test]
fn a_replay_uses_the_property_of_its_own_part() {
    let steps = r#"[{"add_carelessly":{"n":100}},{"add_carelessly":{"n":1}}]"#;
    assert_eq!(replay("sums_never_fall", 0, steps).0, Status::Passed);
    assert_eq!(replay("sums_never_fall", 1, steps).0, Status::Failed);
    assert_eq!(replay("sums_never_fall", 2, steps).0, Status::Inconclusive);
    assert_eq!(
        replay("sums_never_fall", 1, r#"[{"renamed":{}}]"#).0,
        Status::Inconclusive
    );

    let determined = replay("careless_sums", 0, steps).1.unwrap();
    assert!(
        determined.ends_with("assert_returns(driver.add_carelessly(1), 101, message);"),
        "{determined}"
    );
    let open = replay("sums_never_fall", 1, steps).1.unwrap();
    assert!(
        open.contains("assert!(!is_faulty") && !open.contains("101"),
        "{open}"
    );
}

#[test]
fn no_test_is_offered_for_a_wrong_answer_after_a_pause() {
    let without_pause = r#"[{"add_carelessly":{"n":101}}]"#;
    let with_pause = r#"[{"spoil":{"how":"Pause"}},{"add_carelessly":{"n":101}}]"#;

    assert!(replay("careless_sums", 0, without_pause).1.is_some());
    assert_eq!(
        replay("careless_sums", 0, with_pause),
        (Status::Failed, None)
    );
}

#[test]
fn shrinking_keeps_the_suffix() {
    let (verdict, detail, lines) = check("no_sum_stays", "");
    assert_eq!(verdict, Status::Failed);
    assert!(
        detail.ends_with("expected: adding 1 changes the sum\nactual:   the same sum"),
        "{detail}"
    );
    assert_eq!(
        lines,
        [
            "sum.add_carelessly(99) 99",
            "sum.add_carelessly(1) 100",
            "sum.add_carelessly(1) 100"
        ]
    );
}

#[test]
fn a_vacuous_pass_is_rejected() {
    let lines = ["sum.add_carelessly(100) 100", "sum.add_carelessly(1) 100"];
    let message = "rule:     An implementation that makes no progress fails this property.\n\
        call:     sum.add_carelessly(1)\n\
        expected: progress, because no fault occurs\n\
        actual:   no sum is above 100";
    expect("sums_never_fall", "", Status::Failed, message, &lines);
}

#[test]
fn a_property_that_panics_on_wrong_answers_is_inconclusive() {
    let (verdict, detail, _) = check("a_property_that_panics", "");
    assert_eq!(verdict, Status::Inconclusive);
    assert!(detail.contains("a fault of the check"), "{detail}");
}

#[test]
fn a_panic_in_a_check_is_an_error() {
    let name = "panics_after_a_failure";

    let output = run_judge(&request(launcher(""), &[name]));

    let stderr = String::from_utf8_lossy(&output.stderr);
    let only_event = serde_json::from_slice(&output.stdout);
    assert!(matches!(only_event, Ok(Event::Faulty { .. })), "{output:?}");
    assert!(!output.status.success());
    assert!(
        stderr.starts_with(&format!("bug in the check `{name}`: cannot render")),
        "{stderr}"
    );
}

#[test]
fn an_undecided_script_makes_a_check_inconclusive_unless_another_fails() {
    expect("gives_up", "", Status::Inconclusive, "too many orders", &[]);
    assert_eq!(check("gives_up_then_fails", "").0, Status::Failed);
}

#[test]
fn explicit_scripts_do_not_change_the_number_of_cases() {
    let events = ask(&request(launcher(""), &["sums_after_examples"]));
    assert!(
        matches!(events[0], Event::Check { runs: 260, .. }),
        "{events:?}"
    );
}

#[test]
fn a_missing_step_shows_what_the_compiler_said() {
    expect(
        "needs_forgotten",
        "",
        Status::NotCompiled,
        "no method named `forgotten` [E0599]",
        &[],
    );
}

#[test]
fn panic_messages_are_escaped() {
    let detail = "panicked: no \\u{1b}[31mred\\u{1b}[0m";
    expect(
        "panics",
        "",
        Status::Failed,
        detail,
        &[&format!("sum.spoil(Panic); {detail} not ")],
    );
}

#[test]
fn expected_values_are_omitted_unless_compared() {
    let detail = "panicked: no \\u{1b}[31mred\\u{1b}[0m";
    let lines = [format!("sum.spoil(Panic); {detail}")];
    expect("panics_freely", "", Status::Failed, detail, &[&lines[0]]);
}

#[test]
fn a_long_message_is_cut() {
    let (verdict, detail, lines) = check("raves", "");
    assert_eq!((verdict, lines.len()), (Status::Failed, 1));
    assert!(detail.len() < 500 && detail.ends_with("..."), "{detail}");
}

#[test]
fn a_panicking_payload_is_reported_as_a_panic() {
    let (verdict, _, lines) = check("panics_twice", "");
    assert_eq!((verdict, lines.len()), (Status::Failed, 1));
}

#[test]
fn an_exit_is_a_crash() {
    let detail = "the process exited with status 0";
    expect(
        "exits",
        "",
        Status::Crashed,
        detail,
        &[&format!("sum.spoil(Exit); {detail} not ")],
    );
}

#[test]
fn an_abort_is_a_crash_at_its_step() {
    let detail = "the process was killed by signal 6 (abort)";
    expect(
        "aborts",
        "",
        Status::Crashed,
        detail,
        &[&format!("sum.spoil(Abort); {detail} not ")],
    );
}

#[test]
fn a_crash_that_does_not_recur_is_reported_with_its_check() {
    let fuse = format!(
        "{}/fuse-{}",
        env!("CARGO_TARGET_TMPDIR"),
        std::process::id()
    );
    std::fs::write(&fuse, "").unwrap();
    let launcher = launcher(&format!("FUSE='{fuse}'"));

    let events = ask(&request(launcher, &["aborts_once", "sums"]));

    let mut counts = Vec::new();
    for event in events {
        if let Event::Check {
            verdict,
            unreproduced,
            ..
        } = event
        {
            counts.push((verdict, unreproduced.len()));
        }
    }
    assert_eq!(counts, [(Status::Passed, 1), (Status::Passed, 0)]);
}

#[test]
fn a_run_that_stalls_is_discarded() {
    let fuse = format!(
        "{}/stall-fuse-{}",
        env!("CARGO_TARGET_TMPDIR"),
        std::process::id()
    );
    std::fs::write(&fuse, "").unwrap();

    let after_stall = check("one_careless_sum", &format!("FUSE='{fuse}'"));

    assert!(!std::fs::exists(&fuse).unwrap(), "no run has stalled");
    assert_eq!(after_stall.0, Status::Failed);
    assert_eq!(after_stall, check("one_careless_sum", ""));
}

#[test]
fn a_script_that_always_stalls_is_inconclusive_and_counted_once() {
    let events = ask(&request(launcher(""), &["always_stalls"]));

    let Event::Check { verdict, runs, .. } = events[0] else {
        panic!("{events:?}")
    };
    assert_eq!((verdict, runs), (Status::Inconclusive, 1));
}

#[test]
fn a_stack_overflow_is_reported_as_such() {
    let detail = "stack overflow (look for endless or very deep recursion)";
    expect(
        "recurses",
        "",
        Status::Crashed,
        detail,
        &[&format!("sum.spoil(Recurse); {detail} not ")],
    );
}

#[test]
fn memory_that_runs_out_is_exhaustion() {
    let detail = "the process ran out of memory";
    expect(
        "hoards",
        "ulimit -v 120000;",
        Status::OutOfMemory,
        detail,
        &[&format!("sum.spoil(Hoard); {detail} not ")],
    );
}

#[test]
fn the_disk_limit_applies_to_each_script_and_the_files_are_removed() {
    let folder = std::env::temp_dir().join(format!("judge-disk-{}", std::process::id()));
    std::fs::create_dir(&folder).unwrap();
    let argv = launcher(&format!("cd '{}';", folder.display()));
    let disk = DiskLimit {
        folder: folder.clone(),
        bytes: 2 << 20,
    };

    let events = ask(&Request::Check {
        launcher: Launcher::new(argv, Some(disk)),
        checks: ["fills", "litters", "sums"].map(str::to_owned).into(),
        seed: 1,
        shrinks: true,
        needs: Default::default(),
        timeouts: Timeouts::default(),
    });
    std::fs::remove_dir(&folder).unwrap();

    let verdicts = events.iter().filter_map(|event| match event {
        Event::Check { verdict, .. } => Some(*verdict),
        _ => None,
    });
    let expected = [Status::OutOfDisk, Status::Passed, Status::Passed];
    assert_eq!(verdicts.collect::<Vec<_>>(), expected, "{events:?}");
}

#[test]
fn a_hang_is_classified_and_names_the_call() {
    for (name, how, hang, is_sleeping) in [
        ("loops", "Loop", Hang::Busy, false),
        ("waits", "Wait", Hang::Idle, false),
        ("dozes", "Doze", Hang::Idle, true),
        ("sleeps", "Sleep", Hang::Deadlock, true),
        ("locks_twice", "LockTwice", Hang::Deadlock, false),
        ("misses_wake_up", "LostWakeUp", Hang::Deadlock, false),
    ] {
        let hang = HangReport::new(hang, TIMEOUTS, is_sleeping);
        let detail = format!("`sum.spoil({how})` did not return: {hang}");
        expect(
            name,
            "",
            Status::TimedOut,
            &detail,
            &[&format!("sum.spoil({how}); {hang} not ")],
        );
    }
}

#[test]
fn a_check_inherits_no_statics() {
    let events = ask(&request(launcher(""), &["sets_a_static"; 2]));
    let Event::Check { verdict, .. } = &events[1] else {
        panic!("{events:?}")
    };
    assert_eq!(*verdict, Status::Passed);
}

#[test]
fn a_thread_that_is_woken_late_is_not_deadlocked() {
    expect("wakes_late", "", Status::Passed, "", &[]);
}

#[test]
fn junk_in_the_channel_is_a_crash() {
    let detail = "the process sent an invalid or oversized reply to the grader";
    for (name, how) in [
        ("writes_junk", "Junk"),
        ("writes_blanks", "Blank"),
        ("announces_much", "Huge"),
    ] {
        expect(
            name,
            "",
            Status::Crashed,
            detail,
            &[&format!("sum.spoil({how}); {detail} not ")],
        );
    }
}

#[test]
fn debug_prints_and_leaked_threads_do_not_fail_a_check() {
    assert_passes_within_default_limits("makes_noise");
}

#[test]
fn threads_that_scripts_leave_behind_do_not_add_up() {
    expect("lingers", "", Status::Passed, "", &[]);
}

#[test]
fn scripts_that_are_all_slow_take_too_long_together() {
    let detail = "the test cases of this check exceeded their total time limit";
    expect("dawdles", "", Status::TimedOut, detail, &[]);
}

#[test]
fn equal_requests_have_equal_answers() {
    let outcomes = [(); 2].map(|()| {
        [
            check("careless_sums", ""),
            check("panics", ""),
            check("aborts", ""),
        ]
    });
    assert_eq!(outcomes[0], outcomes[1]);
}

#[test]
fn shrinking_can_be_disabled() {
    let (shrunk_runs, shrunk_size) = runs_and_size(true);
    let (unshrunk_runs, unshrunk_size) = runs_and_size(false);

    assert!(
        unshrunk_runs < shrunk_runs,
        "{unshrunk_runs} < {shrunk_runs}"
    );
    assert!(
        shrunk_size < unshrunk_size,
        "{shrunk_size} < {unshrunk_size}"
    );
}

/// Returns the number of scripts that a failing check runs, and the bytes of its failing script.
fn runs_and_size(shrinks: bool) -> (u32, usize) {
    let events = ask(&Request::Check {
        launcher: Launcher::new(launcher(""), None),
        checks: vec!["careless_sums".to_owned()],
        seed: 1,
        shrinks,
        needs: Default::default(),
        timeouts: TIMEOUTS,
    });

    let [
        Event::Check {
            verdict,
            runs,
            counterexample,
            ..
        },
        Event::Done,
    ] = events.as_slice()
    else {
        panic!("one check was asked for")
    };
    assert_eq!(*verdict, Status::Failed);

    // The lines of a counterexample end at the wrong call, even if the script is not shrunk.
    let script = &counterexample.as_ref().unwrap().script;
    (*runs, serde_json::to_vec(script).unwrap().len())
}

/// Returns the error message of a request that makes the judge fail.
fn judge_error(launcher: Vec<String>, check: &str) -> String {
    let output = run_judge(&request(launcher, &[check]));

    assert!(!output.status.success() && output.stdout.is_empty());
    String::from_utf8(output.stderr).unwrap()
}

#[test]
fn host_failures_are_errors() {
    let unknown = judge_error(launcher(""), "nothing");
    assert_eq!(unknown, "there is no check `nothing`\n");

    let missing = vec!["/does/not/exist".to_owned()];
    assert!(judge_error(missing, "sums").starts_with("cannot start `/does/not/exist`: "));
    let failing = ["sh", "-c", "echo 'no such sandbox' >&2; exit 125"]
        .map(str::to_owned)
        .to_vec();
    let text = "the runner failed to start: the process exited with status 125: no such sandbox\n";
    assert_eq!(judge_error(failing, "sums"), text);
}

#[test]
fn a_program_that_dies_before_its_first_instruction_is_a_crash() {
    let dies = ["sh", "-c", "kill -KILL $$"].map(str::to_owned).to_vec();
    let loader = [
        "sh",
        "-c",
        "echo 'cannot allocate TLS data structures for initial thread' >&2; exit 127",
    ];
    for launcher in [dies, loader.map(str::to_owned).to_vec()] {
        let events = ask(&request(launcher, &["sums"]));
        let [
            Event::Check {
                verdict, detail, ..
            },
            Event::Done,
        ] = events.as_slice()
        else {
            panic!("one check was asked for")
        };
        assert_eq!(*verdict, Status::Crashed);
        assert!(detail.starts_with("the program cannot start"), "{detail}");
    }
}
