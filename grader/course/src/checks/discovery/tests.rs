//! Tests of check discovery.

use std::collections::BTreeMap;

use super::hidden::Check;
use super::*;

const JUDGE: &str = r#"//! Judge.
mod order;
mod plain; type Property = fn(u8) -> bool;
judge::main!(driver::Driver);
/// R2: ticks, as
/// R1 says.
fn ticks(property: &mut PropertyRunner<Script>) -> Verdict { todo() }
/// Helper: ticks twice.
fn twice(property: &mut PropertyRunner<Script>) -> Verdict { todo() }
fn times(property: &mut PropertyRunner<Script>, count: u8) -> Verdict { todo() }
"#;

const MODULES: [(&str, &str); 3] = [
    (
        "order.rs",
        "//! Order.\n/// R10: sorts.\npub fn sort(t: T) {}\n/// R2, R3: compares.\npub fn compare(t: T) {}\n",
    ),
    (
        "plain.rs",
        "mod model;\n/// R1: deep.\npub fn deep(t: T) {}\n",
    ),
    ("plain/model.rs", "/// A model.\npub fn model() {}\n"),
];

/// Reads the judge, with `from` replaced by `to` in all its files.
fn edited_judge(from: &str, to: &str) -> Result<Vec<Check>, Vec<Problem>> {
    let modules = MODULES.map(|(name, text)| (name.to_owned(), text.replace(from, to)));
    hidden_checks(
        "ex00/judge.rs",
        &JUDGE.replace(from, to),
        &BTreeMap::from(modules),
    )
}

#[test]
fn hidden_checks_are_found_in_the_order_of_their_requirements() {
    let checks = edited_judge("", "").unwrap();
    let shown = checks.iter().map(|check| {
        let requirements = check.header.requirements.join(" ");
        format!(
            "{}:{} {} {requirements}",
            check.file, check.line, check.name
        )
    });
    let expected = [
        "ex00/judge/plain.rs:3 deep R1",
        "ex00/judge.rs:7 ticks R2",
        "ex00/judge/order.rs:5 compare R2 R3",
        "ex00/judge/order.rs:3 sort R10",
    ];

    assert_eq!(shown.collect::<Vec<_>>(), expected);
}

#[test]
fn mistakes_in_a_judge_name_file_and_line() {
    for (from, to, expected) in [
        (
            "/// R2: ticks",
            "/// Ticks",
            ".rs:7: `ticks` names no requirement",
        ),
        (
            "/// R2: ticks",
            "/// r2: ticks",
            ".rs:7: `ticks` names `r2` where",
        ),
        (
            "/// R1: deep",
            "/// R1 deep",
            "/plain.rs:3: `deep` names no requirement",
        ),
        (
            "/// Helper: ticks twice.",
            "",
            ".rs:9: `twice` names no requirement",
        ),
        (
            "fn deep",
            "fn ticks",
            "/plain.rs:3: `ticks` is the name of two checks",
        ),
        ("mod plain;", "", "/plain.rs:2: this check would not run"),
        (
            "/// A model",
            "/// R1: a model",
            "/plain/model.rs:1: this check would not run",
        ),
        (
            "fn model()",
            "fn model(p: &mut PropertyRunner<S>) -> Verdict",
            "/plain/model.rs:2: `model` names no",
        ),
        (
            "mod model;",
            "mod a {\n/// R1: a.\nfn a() {} }",
            "/plain.rs:2: this check would not run",
        ),
        (
            "mod model;",
            "checks! {\n/// R1: a.\nfn a() {} }",
            "/plain.rs:2: this check would not run",
        ),
        (
            "mod order;",
            "mod gone; mod order;",
            ".rs:2: `mod gone` is the file `ex00/judge/gone.rs`, which does not",
        ),
        (
            "judge::main!",
            "judge::other!",
            ".rs: `judge::main!` is missing",
        ),
        ("/// R", "/// Helper: R", ".rs: has no check"),
        ("{ todo() }", "{", ".rs:"),
    ] {
        let problems = edited_judge(from, to).unwrap_err();
        let shown = problems[0].to_string();
        assert!(
            shown.starts_with(&format!("ex00/judge{expected}")),
            "{shown} / {expected}"
        );
        assert_eq!(problems.len(), 1, "{problems:?}");
    }
}
