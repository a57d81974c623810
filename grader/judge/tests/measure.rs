//! The judge program and the toy's workloads, end to end.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use std::io::Write;
use std::process::{Command, Stdio};
use std::time::Duration;

use judge::timing::{Bench, Outcome, Settings};
use judge::wire::{Bound, Budget, Event, Figures, Request, Status};
use judge::{BenchError, Hang, Launcher, Timeouts};

const TOY: &str = env!("CARGO_BIN_EXE_toy");

fn launcher(part: &str) -> Launcher {
    let script = format!("TOY={part} exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null");
    let argv = ["sh", "-c", &script, TOY].map(str::to_owned);
    Launcher::new(argv.into(), None)
}

/// Measures one budget of a candidate against the baseline.
fn measure(part: &str, workload: &str, bound: Bound) -> (Status, String, Option<Figures>) {
    let request = Request::Measure {
        candidate: launcher(part),
        baseline: launcher("baseline"),
        budgets: vec![Budget {
            id: "budget".to_owned(),
            workload: workload.to_owned(),
            bound,
        }],
        timeouts: Timeouts {
            cpu_ms: 500,
            idle_ms: 2000,
        },
    };

    let mut judge = Command::new(TOY)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    judge
        .stdin
        .take()
        .unwrap()
        .write_all(&serde_json::to_vec(&request).unwrap())
        .unwrap();
    let output = judge.wait_with_output().unwrap();

    let text = String::from_utf8(output.stdout).unwrap();
    let first = text.lines().next().unwrap();
    match serde_json::from_str(first).unwrap() {
        Event::Budget {
            name,
            verdict,
            detail,
            figures,
            ..
        } if name == "budget" => (verdict, detail, figures),
        other => panic!("{other:?}"),
    }
}

fn time(limit: f64) -> Bound {
    Bound::Time { size: 4096, limit }
}

#[test]
fn the_reference_is_as_fast_as_itself() {
    let (verdict, _, figures) = measure("same", "sum", time(2.0));
    assert_eq!(verdict, Status::Passed, "{figures:?}");
}

#[test]
fn three_times_the_work_takes_three_times_the_time() {
    let (verdict, detail, figures) = measure("slower", "sum", time(2.0));
    assert_eq!(verdict, Status::Failed, "{figures:?}");
    assert_eq!(
        detail,
        "over the limit: at most 2 times the reference's CPU time"
    );
    assert_eq!(measure("slower", "sum", time(4.5)).0, Status::Passed);
}

#[test]
fn quadratic_growth_exceeds_the_limit() {
    let growth = || Bound::Growth {
        sizes: vec![64, 256, 1024],
        limit: 1.5,
    };
    assert_eq!(measure("same", "sum", growth()).0, Status::Passed);
    let (verdict, detail, figures) = measure("same", "pairs", growth());
    assert_eq!(verdict, Status::Failed, "{figures:?}");
    let points = figures.unwrap().points;
    assert_eq!(
        points.iter().map(|point| point.size).collect::<Vec<_>>(),
        [64, 256, 1024]
    );
    assert!(points[0].submission < points[2].submission);
    assert_eq!(
        detail,
        "over the limit: at most 1.5 for the exponent k, where time grows as size^k"
    );
}

#[test]
fn allocations_are_counted() {
    let allocations = |limit| Bound::Allocations { size: 16, limit };
    let (verdict, _, figures) = measure("same", "pairs", allocations(3.0));
    assert_eq!((verdict, figures.unwrap().value), (Status::Passed, 3.0));
    assert_eq!(measure("same", "pairs", allocations(2.0)).0, Status::Failed);
}

#[test]
fn wrong_results_are_not_timed() {
    let (verdict, detail, figures) = measure("same", "wrong", time(2.0));
    assert_eq!((verdict, figures), (Status::Failed, None));
    assert!(
        detail.contains("the workload `wrong` with size") && detail.contains("\nactual: "),
        "{detail}"
    );
}

#[test]
fn a_count_is_the_result_of_the_workload() {
    let count = |limit| Bound::Count {
        size: 16,
        limit,
        unit: "messages".into(),
    };
    let (verdict, detail, figures) = measure("same", "pairs", count(1.0));
    assert_eq!(
        (verdict, detail.as_str()),
        (Status::Failed, "over the limit: at most 1 messages")
    );
    assert_eq!(
        measure("same", "pairs", count(figures.unwrap().value)).0,
        Status::Passed
    );
}

#[test]
fn work_that_does_not_end_is_over_any_limit_of_time() {
    // The result must be the same as for work that finishes just before the timeout.
    let (verdict, detail, _) = measure("same", "endless", time(2.0));
    let text = "over the limit: at most 2 times the reference's CPU time";
    assert_eq!((verdict, detail.as_str()), (Status::Failed, text));
}

#[test]
fn an_endless_growth_workload_times_out() {
    let growth = Bound::Growth {
        sizes: vec![64, 256],
        limit: 1.5,
    };
    let (verdict, detail, _) = measure("same", "endless", growth);
    assert_eq!(verdict, Status::TimedOut);
    assert!(detail.contains("CPU time limit of 500 ms"), "{detail}");
}

#[test]
fn slow_setup_is_not_blamed_on_the_measured_operation() {
    let growth = |limit| Bound::Growth {
        sizes: vec![64, 256, 1024],
        limit,
    };
    for bound in [time(2.0), growth(3.0)] {
        let (verdict, detail, _) = measure("same", "slow_setup", bound);
        assert_eq!(verdict, Status::Inconclusive);
        assert!(detail.contains("prepare the input"), "{detail}");
    }

    // The two smaller sizes show that the operation itself is quadratic.
    assert_eq!(measure("same", "slow_setup", growth(1.2)).0, Status::Failed);
}

#[test]
fn a_deadlocked_workload_is_reported_as_a_deadlock() {
    let (verdict, detail, _) = measure("same", "deadlocked", time(2.0));
    assert_eq!(
        (verdict, detail),
        (Status::TimedOut, Hang::Deadlock.to_string())
    );
}

/// Measures a time and a growth budget in this process, with benches in the given roles.
fn measure_both(
    roles: [&str; 2],
    workload: &str,
    settings: Settings,
) -> [Result<Outcome, BenchError>; 2] {
    // The workload `ages` is near both limits, so that its sampling does not end early.
    let growth = Bound::Growth {
        sizes: vec![64, 256],
        limit: 0.15,
    };
    [time(1.25), growth].map(|bound| {
        Bench::new(
            &launcher(roles[0]),
            &launcher(roles[1]),
            Timeouts::default(),
            settings,
        )
        .measure(&Budget {
            id: "budget".to_owned(),
            workload: workload.to_owned(),
            bound,
        })
    })
}

#[test]
fn a_bench_that_dies_during_sampling_has_crashed() {
    for result in measure_both(["same", "baseline"], "dies", Settings::default()) {
        assert!(matches!(result, Err(BenchError::Crashed(_))), "{result:?}");
    }
}

#[test]
fn a_baseline_that_dies_is_an_error() {
    let [result, _] = measure_both(["baseline", "same"], "dies", Settings::default());
    assert!(matches!(result, Err(BenchError::Internal(_))), "{result:?}");
}

#[test]
fn a_coarse_clock_decides_nothing_but_wrong_results() {
    let settings = Settings {
        coarse_clock: true,
        ..Settings::default()
    };
    for workload in ["sum", "pairs"] {
        for result in measure_both(["slower", "baseline"], workload, settings) {
            assert!(
                matches!(
                    result,
                    Ok(Outcome {
                        verdict: Status::Inconclusive,
                        figures: None,
                        ..
                    })
                ),
                "{result:?}"
            );
        }
    }
    for result in measure_both(["same", "baseline"], "wrong", settings) {
        assert!(matches!(result, Err(BenchError::Failed(_))), "{result:?}");
    }
}

#[test]
fn a_long_measurement_sets_the_workload_up_again() {
    let settings = Settings {
        min_samples: 60,
        effort: Duration::MAX,
        ..Settings::default()
    };
    for result in measure_both(["same", "baseline"], "ages", settings) {
        assert!(
            matches!(
                &result,
                Ok(Outcome { verdict: Status::Passed, figures: Some(figures), .. })
                    if figures.samples >= 60
            ),
            "{result:?}"
        );
    }
}
