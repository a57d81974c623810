//! Checks the crates of `crates.toml` against their expected results.

use std::collections::BTreeMap;

use moulinette_compile::rustc::Compiled;
use moulinette_model::verdict::Finding;
use serde::Deserialize;

use crate::{Fixture, real_sandbox};

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Case {
    manifest: Option<String>,
    code: String,
    files: BTreeMap<String, String>,
    expect: String,
}

fn summarize(compiled: Compiled) -> String {
    let list = |state: &str, findings: Vec<Finding>| {
        findings.iter().fold(state.to_owned(), |text, one| {
            format!("{text} {}@{}", one.rule, one.file)
        })
    };
    match compiled {
        Compiled::Built { findings, .. } => list("built", findings),
        Compiled::Refused(findings) => list("refused", findings),
        Compiled::Rejected(errors) => format!("error {}:{}", errors[0].file, errors[0].line),
    }
}

#[test]
fn crates_get_their_expected_results() {
    let (fixture, sandbox) = (Fixture::new(), real_sandbox());
    let cases: BTreeMap<String, Case> = toml::from_str(include_str!("crates.toml")).unwrap();
    let mut failures = Vec::new();
    for (name, case) in cases {
        let manifest = format!(
            "[package]\nname = 'my-crate'\n{}",
            case.manifest.as_deref().unwrap_or("edition = '2024'")
        );
        let code = format!("//! Example.\n{}", case.code);
        let mut files = vec![
            ("Cargo.toml", manifest.as_bytes()),
            ("src/lib.rs", code.as_bytes()),
            ("src/binary.rs", b"\0\xff"),
            ("src/draft.rs", b"use std::fs as _;"),
        ];
        files.extend(
            case.files
                .iter()
                .map(|(path, text)| (path.as_str(), text.as_bytes())),
        );
        let compiled = fixture.compile(&sandbox, &files).unwrap();
        let details = format!("{compiled:?}");
        if summarize(compiled) != case.expect {
            failures.push(format!("{name}: expected `{}`, got {details}", case.expect));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
