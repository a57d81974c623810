//! Samples graded through the command line get the verdicts of their expected.toml.
//!
//! This covers a subset; `moulinette verify` covers all samples.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::{env, fs};

use moulinette_authoring::samples;
use moulinette_authoring::verify::samples::{Expected, cases};
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rubric::Rubric;
use moulinette_model::verdict::Verdict;
use serde_json::Value;

use crate::support::{
    Sample, checkout, each, exercises_below, moulinette, names, repository, scratch,
};

/// The approximate number of samples graded by default.
const GRADED: usize = 10;

#[test]
fn the_samples_of_ex00_get_their_verdicts() {
    let mut samples = samples();
    samples.retain(|sample| sample.exercise == "ex00");
    assert_as_expected(&samples);
}

#[test]
#[ignore = "builds many kits"]
fn samples_get_their_verdicts() {
    // `expected.toml` has the verdicts of `verify`, which replaces no broken function.
    let mut samples = chosen(samples());
    samples.retain(|sample| sample.name != "does-not-compile");
    assert_as_expected(&samples);
}

#[test]
fn the_expectations_of_all_samples_agree_with_their_exercises() {
    let catalog = Catalog::read_with_extensions(checkout(), &[]).unwrap();
    for package in catalog.packages.values() {
        let samples = cases(checkout(), package, &catalog.rules).unwrap();
        assert!(!samples.is_empty());
    }
}

fn assert_as_expected(samples: &[Sample]) {
    assert!(samples.len() >= 4, "{samples:?}");
    let found: String = each(samples, |sample| {
        let differences = differences(sample);
        if differences.is_empty() {
            String::new()
        } else {
            format!("{}/{}:\n{differences}", sample.exercise, sample.name)
        }
    })
    .concat();
    assert!(found.is_empty(), "expected.toml says otherwise\n{found}");
}

#[test]
fn a_patch_must_be_exported_before_grading() {
    let stored = |sample: &Sample| {
        repository().join(format!(
            "tests/submissions/{}/{}",
            sample.exercise, sample.name
        ))
    };
    let sample = samples()
        .into_iter()
        .find(|sample| stored(sample).join("sample.patch").exists());
    let sample = sample.expect("some samples are patches");
    let folder = stored(&sample).display().to_string();
    let refused = moulinette(["grade", "--exercise", &sample.exercise, &folder]).expect(2);
    assert!(
        refused.stderr.contains("moulinette sample export"),
        "{}",
        refused.stderr
    );

    let out = scratch();
    let to = out.path().display().to_string();
    let course = repository().display().to_string();
    let name = format!("{}/{}", sample.exercise, sample.name);
    let outside_checkout = moulinette(["sample", "export", &to, &name]).expect(2);
    assert!(outside_checkout.stderr.contains("not part of the program"));
    let export = || moulinette(["sample", "export", &to, &name, "--course", &course]);
    export().expect(0);
    assert_eq!(
        names(&out.path().join(&name)),
        ["Cargo.toml", "expected.toml", "src"]
    );
    assert!(export().expect(2).stderr.contains("already exists"));

    let exported = out.path().join(&name).display().to_string();
    let patch = fs::read_to_string(stored(&sample).join(samples::PATCH)).unwrap();
    let base = format!(
        "{}/{}",
        sample.exercise,
        samples::patch::base(&patch).unwrap()
    );
    let printed = moulinette(["sample", "diff", &base, &exported, "--course", &course]).expect(0);
    let patched = samples::patch::apply(
        samples::base_files(checkout(), &base).unwrap(),
        &printed.stdout,
    );
    assert_eq!(patched, Ok(samples::read_crate(exported.as_ref()).unwrap()));
}

/// The samples, in order.
fn samples() -> Vec<Sample> {
    let mut samples = Vec::new();
    for exercise in exercises_below("tests/submissions") {
        for name in names(&repository().join("tests/submissions").join(&exercise)) {
            let sample = Sample::named(&exercise, &name);
            if sample.directory().join("expected.toml").is_file() {
                samples.push(sample);
            }
        }
    }
    samples
}

/// Returns evenly spaced samples, or those whose path contains `MOULINETTE_TESTS_SAMPLES`. The
/// value `/` selects all.
fn chosen(all: Vec<Sample>) -> Vec<Sample> {
    if let Ok(part) = env::var("MOULINETTE_TESTS_SAMPLES") {
        let named =
            |sample: &Sample| format!("{}/{}", sample.exercise, sample.name).contains(&part);
        return all.into_iter().filter(named).collect();
    }
    // With five samples per exercise, a multiple of five would always pick the same kind.
    let step = all.len().div_ceil(GRADED).max(1);
    let step = step + usize::from(step.is_multiple_of(5));
    all.into_iter().step_by(step).collect()
}

/// Returns one line per difference between a sample's scorecard and its expected.toml.
fn differences(sample: &Sample) -> String {
    let text = fs::read_to_string(sample.directory().join("expected.toml")).expect("it is there");
    let expected: Expected =
        toml::from_str(&text).unwrap_or_else(|error| panic!("{sample:?}: {error}"));
    let card = sample.card();
    let exercise = card["exercises"]
        .as_array()
        .expect("a card has exercises")
        .iter()
        .find(|exercise| exercise["id"] == sample.exercise.as_str())
        .unwrap_or_else(|| panic!("{sample:?} is not on its card"));
    let checks: BTreeMap<&str, &Value> = exercise["checks"]
        .as_array()
        .expect("an exercise has checks")
        .iter()
        .map(|check| (check["id"].as_str().expect("a check has a name"), check))
        .collect();

    let catalog = Catalog::read(checkout(), &[sample.exercise.parse().expect("an ID")])
        .expect("the course is valid");
    let package = catalog.packages.values().next().expect("one is selected");

    let mut found = String::new();
    for (id, check) in &checks {
        let wanted =
            predict_verdict(&id.parse().expect("an ID"), &expected, &package.rubric).as_str();
        let verdict = check["verdict"].as_str().expect("a check has a verdict");
        // A busy host can leave a budget inconclusive even after retries.
        if verdict != wanted && !(verdict == "inconclusive" && id.starts_with("budget/")) {
            let _ = writeln!(
                found,
                "  {id} is {verdict} instead of {wanted}: {}",
                check["detail"]
            );
        }
    }
    for id in expected
        .verdicts
        .keys()
        .filter(|id| *id != "default" && !checks.contains_key(id.as_str()))
    {
        let _ = writeln!(found, "  {id} is not a check of the exercise");
    }
    found
}

/// Returns the verdict that a scorecard must give the check `id`. For a budget, `expected` has only
/// the verdict of the measurement.
fn predict_verdict(id: &CheckId, expected: &Expected, rubric: &Rubric) -> Verdict {
    let default = expected.verdicts.get("default").unwrap_or(&Verdict::Passed);
    let listed = |id: &CheckId| *expected.verdicts.get(&id.to_string()).unwrap_or(default);

    let is_budget_within_limit = id.kind() == CheckKind::Budget && listed(id).is_pass();
    let mut needed = rubric.needed_by(id).into_iter();
    if is_budget_within_limit && needed.any(|check| !listed(check).is_pass()) {
        return Verdict::NotRun;
    }
    listed(id)
}
