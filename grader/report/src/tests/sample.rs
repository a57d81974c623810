//! A sample scorecard with every kind of result, including text that needs escaping.

use std::collections::BTreeMap;

use moulinette_model::check::CheckInfo;
use moulinette_model::concepts::Concept;
use moulinette_model::exact::Exact;
use moulinette_model::exercise::{Exercise, Network, ProcessLimits, Requirement};
use moulinette_model::ids::CheckId;
use moulinette_model::locale::msg;
use moulinette_model::points::{Points, Weight};
use moulinette_model::reason::Reason;
use moulinette_model::result::{Digests, ExerciseDigests, ExerciseResult, SandboxReport, Session};
use moulinette_model::rubric::{Criterion, Penalties, Penalty, Rubric, Rule};
use moulinette_model::rules::{CourseRules, LatePolicy, Letter, Letters};
use moulinette_model::run_results::{
    CheckRecord, CompileError, Counterexample, CounterexampleStep, Measurement, RunResults,
};
use moulinette_model::verdict::{Finding, FindingKind, Resource, Verdict};
use moulinette_score::score;
use moulinette_score::scorecard::Scorecard;

/// Text that needs escaping in every format.
pub const HOSTILE: &str = "\u{1b}[2J\u{202e}<script>\r\n::error::`*| ##[group]";

const CHECKS: [(&str, &str, &str); 9] = [
    ("spec/test_tick", "R1", "Ticks count."),
    ("spec/test_merge", "R2", "Merging takes the maximum."),
    (
        "hidden/merge_takes_the_maximum",
        "R2",
        "Merging takes the larger counter of each node, then ticks.",
    ),
    ("hidden/merge_learns", "R2", ""),
    ("hidden/nodes_are_listed", "R3", "All nodes are listed."),
    ("hidden/bytes_survive", "R3", "What is written is read."),
    ("hidden/threads", "R3", "A clock crosses threads."),
    ("budget/merge-time", "R4", ""),
    ("budget/compare-growth", "R4", ""),
];

fn number(number: f64) -> Points {
    Points::new(number).expect("points")
}

fn id(text: &str) -> CheckId {
    text.parse().expect("a check id")
}

fn criterion(id: &str, title: &str, points: f64, checks: &[&str]) -> Criterion {
    Criterion {
        id: id.parse().expect("a criterion id"),
        title: title.into(),
        points: number(points),
        factor: Exact::ONE,
        bonus: false,
        manual: false,
        rule: Rule::Proportional,
        per_finding: None,
        note: None,
        deductions: Vec::new(),
        checks: checks
            .iter()
            .map(|check| (check.parse().expect("a check id"), Weight::ONE))
            .collect(),
    }
}

fn rubric(exercise: &str) -> Rubric {
    let merge = criterion(
        "merge",
        "Réception d'un message",
        45.0,
        &[
            "spec/test_merge",
            "hidden/merge_takes_the_maximum",
            "hidden/merge_learns",
        ],
    );
    let cost = criterion(
        "cost",
        "Coût",
        10.0,
        &["budget/merge-time", "budget/compare-growth"],
    );
    let criteria = vec![
        criterion("counters", "Compteurs", 15.0, &["spec/test_tick"]),
        merge,
        Criterion {
            rule: Rule::AllOrNothing,
            ..criterion(
                "nodes",
                "Nœuds",
                30.0,
                &["hidden/nodes_are_listed", "hidden/bytes_survive"],
            )
        },
        cost,
        Criterion {
            bonus: true,
            ..criterion("threads", "Threads", 5.0, &["hidden/threads"])
        },
    ];
    let price = |each, cap| Penalty {
        each: number(each),
        cap: number(cap),
    };
    let penalties = Penalties {
        warning: price(0.5, 1.0),
        docs_of_functions_only: false,
        compile_error: None,
        missing_docs: price(0.5, 5.0),
        policy: price(5.0, 20.0),
    };
    let needs = ["budget/merge-time", "budget/compare-growth"]
        .map(|budget| (id(budget), [id("spec/test_tick")].into()));
    Rubric::new(exercise.parse().expect("an id"), criteria, penalties)
        .expect("a valid rubric")
        .with_budget_needs(needs.into())
}

fn exercise(exercise: &str, title: &str) -> Exercise {
    let requirement = |id: &str, text: &str, concepts: &[&str]| Requirement {
        id: id.to_owned(),
        text: text.into(),
        concepts: concepts
            .iter()
            .map(|concept| (*concept).to_owned())
            .collect(),
        ..Requirement::default()
    };
    let merge = "`merge` prend le maximum composante par composante, y compris pour les nœuds que seule l'horloge reçue connaît, puis ajoute 1 au compteur du nœud local.";
    Exercise {
        id: exercise.parse().expect("an id"),
        title: title.into(),
        summary: "Horloges".into(),
        notation: None,
        entry: "src/lib.rs".to_owned(),
        folder: None,
        crates: vec!["serde".to_owned()],
        network: Network::None,
        network_optional: false,
        completion: None,
        generated: false,
        may_publish: Vec::new(),
        accepted_warnings: Default::default(),
        optimised: false,
        cases: Default::default(),
        allows: Vec::new(),
        excluded_crates: Vec::new(),
        general_crates: Vec::new(),
        supplied_crates: Vec::new(),
        allowed_lints: Vec::new(),
        limits: ProcessLimits::default(),
        cargo: Default::default(),
        requirements: vec![
            requirement("R1", "`tick` ajoute 1.", &["5.4.4.h"]),
            requirement("R2", merge, &["5.4.4.i", "5.4.4.l"]),
            requirement(
                "R3",
                "`known_nodes` rend chaque nœud une seule fois.",
                &["5.4.4.k"],
            ),
            requirement("R4", "`merge` coûte un temps linéaire.", &["5.4.4.k"]),
        ],
        core: Vec::new(),
        side: Default::default(),
        timeouts: Default::default(),
        core_steps: Default::default(),
        stages: Vec::new(),
        invariants: Vec::new(),
        budgets: Vec::new(),
        lints: Vec::new(),
        phrases: Default::default(),
        shims: Vec::new(),
        earlier: Vec::new(),
        programs: Vec::new(),
        starter: Default::default(),
        tests: Default::default(),
    }
}

fn record(check: &str, verdict: Verdict, detail: &str) -> CheckRecord {
    CheckRecord {
        id: id(check),
        verdict,
        detail: detail.to_owned(),
        reason: None,
        printed: String::new(),
        transcript: None,
        called: Vec::new(),
        is_stand_in: false,
        counterexample: None,
        findings: Vec::new(),
        resource: None,
        was_refused_a_thread: false,
        peak: Default::default(),
        measurement: None,
        repetitions: Vec::new(),
        wall_ms: 12.3456,
        cpu_ms: 7.0,
    }
}

fn line(call: &str, actual: &str, expected: Option<&str>) -> CounterexampleStep {
    CounterexampleStep {
        call: call.to_owned(),
        actual: actual.to_owned(),
        expected: expected.map(str::to_owned),
    }
}

fn merge_counterexample() -> Counterexample {
    Counterexample {
        steps: vec![
            line("c1.tick(&\"b\".into());", "", None),
            line("c0.merge(&c1, &\"a\".into());", "", None),
            line("c0.get(&\"b\".into())", "0", Some("1")),
        ],
        violation: "call:     c0.get(&\"b\".into())\nexpected: 1\nactual:   0".to_owned(),
        found_after: 3,
        diagram: None,
        script: None,
        test: None,
    }
}

fn long_counterexample() -> Counterexample {
    let nodes = |skip: usize| {
        let names: Vec<String> = (0..12)
            .filter(|n| *n != skip)
            .map(|n| format!("\"node-{n:02}\""))
            .collect();
        format!("[{}]", names.join(", "))
    };
    let steps = vec![
        line("c0.tick_all(12);", "", None),
        line("c0.known_nodes()", &nodes(7), Some(&nodes(99))),
    ];
    Counterexample {
        steps,
        violation: format!(
            "call:     c0.known_nodes()\nexpected: 12 nodes\nactual:   a node is missing {HOSTILE}"
        ),
        found_after: 41,
        diagram: None,
        script: None,
        test: None,
    }
}

/// Returns the parts of the labelled lines that describe `example`.
fn reason(example: &Counterexample) -> Box<Reason> {
    let (call, outcomes) = example.violation.split_once("\nexpected: ").unwrap();
    let (expected, actual) = outcomes.split_once("\nactual:   ").unwrap();
    Box::new(Reason {
        call: call.replace("call:     ", ""),
        ..Reason::new(expected.into(), actual.into())
    })
}

fn measured(check: &str, verdict: Verdict, unit: &str, figures: [f64; 4]) -> CheckRecord {
    let [value, low, high, limit] = figures;
    let detail = if verdict == Verdict::Failed {
        "over the limit"
    } else {
        "too close to the limit to tell"
    };
    let measurement = Some(Measurement {
        unit: unit.to_owned(),
        value,
        low,
        high,
        limit,
        reference: None,
        samples: 31,
        points: Vec::new(),
    });
    CheckRecord {
        measurement,
        ..record(check, verdict, detail)
    }
}

fn finding(kind: FindingKind, rule: &str, line: u32, message: &str) -> Finding {
    Finding {
        kind,
        rule: rule.to_owned(),
        file: "src/clock.rs".to_owned(),
        line,
        column: 5,
        message: message.into(),
        reached_from: Vec::new(),
    }
}

fn graded() -> RunResults {
    let counterexample = |check: &str, counterexample: Counterexample| CheckRecord {
        reason: Some(reason(&counterexample)),
        counterexample: Some(counterexample),
        ..record(check, Verdict::Failed, "does not agree")
    };
    let checks = vec![
        record("spec/test_tick", Verdict::Passed, ""),
        record(
            "spec/test_merge",
            Verdict::Failed,
            "assertion failed: left == right (spec.rs:40)",
        ),
        counterexample("hidden/merge_takes_the_maximum", merge_counterexample()),
        counterexample(
            "hidden/merge_learns",
            Counterexample {
                found_after: 9,
                diagram: None,
                script: None,
                test: None,
                ..merge_counterexample()
            },
        ),
        counterexample("hidden/nodes_are_listed", long_counterexample()),
        record(
            "hidden/bytes_survive",
            Verdict::NotCompiled,
            "no method named `to_bytes` found for struct `VectorClock`",
        ),
        CheckRecord {
            resource: Some(Resource::Memory),
            ..record(
                "hidden/threads",
                Verdict::Exhausted,
                "used more than 512 MiB",
            )
        },
        measured(
            "budget/merge-time",
            Verdict::Failed,
            "ratio",
            [5.21456, 4.9, 5.6, 4.0],
        ),
        measured(
            "budget/compare-growth",
            Verdict::Inconclusive,
            "exponent",
            [1.5, 1.4, 1.61, 1.5],
        ),
    ];
    let findings = vec![
        finding(
            FindingKind::Warning,
            "unused_variables",
            3,
            "unused variable: `x`",
        ),
        finding(
            FindingKind::Warning,
            "dead_code",
            9,
            "function `f` is never used",
        ),
        finding(FindingKind::Warning, "dead_code", 12, HOSTILE),
        finding(
            FindingKind::MissingDocs,
            "missing_docs",
            20,
            "missing documentation for a method",
        ),
    ];
    RunResults::graded(checks, findings)
}

fn build_failed() -> RunResults {
    let rendered = format!(
        "error[E0308]: mismatched types\n --> src/lib.rs:7:5\n  |\n7 |\t\"{HOSTILE}\"\n  | ^^^^ expected `u64`\n"
    );
    let error = |line, rendered| CompileError {
        file: "src/lib.rs".to_owned(),
        line,
        code: "E0308".to_owned(),
        message: "mismatched types".to_owned(),
        rendered,
        ..CompileError::default()
    };
    RunResults::BuildFailed {
        errors: vec![error(7, rendered), error(9, String::new())],
        findings: Vec::new(),
    }
}

fn refused() -> RunResults {
    let message = "the entry file `src/lib.rs` is missing: put the public items there";
    let finding = Finding {
        kind: FindingKind::Files,
        rule: "no-entry".to_owned(),
        file: String::new(),
        line: 0,
        column: 0,
        message: message.into(),
        reached_from: Vec::new(),
    };
    RunResults::Refused {
        findings: vec![finding],
    }
}

/// Returns a scorecard with passed, failed, unbuilt, refused and missing exercises.
pub fn card() -> Scorecard {
    let checks = CHECKS.map(|(check, requirement, summary)| CheckInfo {
        command: check
            .strip_prefix("spec/")
            .map(|name| format!("cargo test {name}")),
        ..CheckInfo::new(id(check), vec![requirement.to_owned()], summary.to_owned())
    });
    let passed = RunResults::graded(
        checks
            .iter()
            .map(|check| record(&check.id.to_string(), Verdict::Passed, ""))
            .collect(),
        Vec::new(),
    );
    let given = [
        ("ex00", "VectorClock", graded()),
        ("ex01", "ConsistentHash", passed),
        ("ex02", "RaftCore", build_failed()),
        ("ex03", "Paxos", refused()),
        ("ex04", "Swim", RunResults::Missing),
    ];
    let made: Vec<(Exercise, Rubric, RunResults)> = given
        .into_iter()
        .map(|(id, title, results)| (exercise(id, title), rubric(id), results))
        .collect();
    let results: Vec<ExerciseResult<'_>> = made
        .iter()
        .map(|(exercise, rubric, results)| ExerciseResult {
            exercise,
            rubric,
            checks: &checks,
            folder: format!("{}-mine", exercise.id),
            results: results.clone(),
            placeholders: Default::default(),
            digests: ExerciseDigests {
                submission: "aa".to_owned(),
                checks: "bb".to_owned(),
                rubric: "cc".to_owned(),
            },
            wall_ms: 345.6789,
            cached: false,
        })
        .collect();
    score(&results, &rules(), &session())
}

fn rules() -> CourseRules {
    let letter = |letter: &str, from| Letter {
        letter: letter.to_owned(),
        from: number(from),
    };
    let late = LatePolicy {
        percent_per_day: 10.0,
        max_days: 7,
        personal_dues: [(
            "ex00".parse().expect("an id"),
            "2026-11-21T23:59:00Z".parse().expect("a time"),
        )]
        .into(),
        ..LatePolicy::none()
    };
    CourseRules {
        pass_mark: number(50.0),
        letters: Letters::new(vec![letter("A", 90.0), letter("E", 50.0), letter("F", 0.0)])
            .expect("a scale"),
        late,
        weights: BTreeMap::new(),
        concepts: [
            ("5.4.4.k", "Horloge vectorielle"),
            ("5.4.4.l", "Règles des horloges vectorielles"),
        ]
        .map(concept)
        .into(),
        ..CourseRules::default()
    }
}

fn concept((code, title): (&str, &str)) -> (String, Concept) {
    let concept = Concept {
        title: title.into(),
        topic: "Horloges".into(),
        unchecked: None,
    };
    (code.to_owned(), concept)
}

fn session() -> Session {
    Session {
        hand_marks: None,
        digests: Digests {
            submission: "d0".to_owned(),
            course: "c0".to_owned(),
        },
        toolchain: "rustc 1.95.0".to_owned(),
        tools: Default::default(),
        seed: 7,
        sandbox: SandboxReport {
            host_loopback: false,
            mode: "auto".to_owned(),
            layers: vec!["rlimits".to_owned(), "seccomp".to_owned()],
            inactive: Vec::new(),
            warning: None,
        },
        submitted_at: Some("2026-11-23T08:00:00Z".parse().expect("a time")),
        notes: vec![msg!(
            "note-chosen-folder",
            exercise = "ex00",
            folder = "ex00-mine",
            others = "`ex00_old`"
        )],
        ignored: vec!["notes".to_owned(), HOSTILE.to_owned()],
        started_at: "2026-11-23T09:00:00Z".parse().expect("a time"),
        wall_ms: 1234.5678,
        jobs: 2,
        stages_ms: [("kit".to_owned(), 1.0)].into(),
        build_repetitions: [].into(),
    }
}
