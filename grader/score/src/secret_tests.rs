//! Tests that a student's scorecard does not depend on how a secret check ran.

use jiff::Timestamp;

use super::testing::{Subject, criterion, session, subject};
use super::{score, withhold};
use crate::scorecard::{Audience, Scorecard};
use moulinette_model::language::Language;
use moulinette_model::reason::Reason;
use moulinette_model::result::ExerciseResult;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::{Resource, Verdict};

const CHECKS: [&str; 3] = ["spec/secret", "spec/public", "budget/quick"];

fn with_secret_test() -> Subject {
    let mut subject = subject("ex00", vec![criterion("all", 100.0, &CHECKS)]);
    subject.checks[0].is_secret = true;
    subject
}

/// Returns results in which the secret test has exhausted a resource, after an `edit` of the
/// records.
fn results(subject: &Subject, edit: impl Fn(&mut [CheckRecord])) -> ExerciseResult<'_> {
    let mut result = subject.graded(Verdict::Passed, &[(CHECKS[0], Verdict::Exhausted)], vec![]);
    if let RunResults::Graded { checks, .. } = &mut result.results {
        edit(checks);
    }
    result
}

#[test]
fn only_the_verdict_of_a_secret_check_reaches_the_student() {
    let subject = with_secret_test();
    let rules = CourseRules::default();
    let cards = |signal: u8, resource| {
        let mut result = results(&subject, |records| {
            records[0].detail = signal.to_string();
            records[0].printed = signal.to_string();
            records[0].resource = Some(resource);
            records[0].wall_ms = signal.into();
            records[0].cpu_ms = signal.into();
        });
        result.wall_ms = signal.into();

        let mut session = session();
        session.wall_ms = signal.into();
        session.seed = signal.into();

        let results = [result];
        let after_due = score(&results, &rules, &session).for_audience(Audience::Student);
        let due = Some(Timestamp::UNIX_EPOCH);
        (
            after_due,
            withhold::before_due(&results, &rules, &session, |_| due),
        )
    };

    assert_eq!(cards(1, Resource::Memory), cards(2, Resource::Disk));
}

#[test]
fn a_blocked_budget_does_not_reveal_a_withheld_result() {
    let subject = with_secret_test();
    let rules = CourseRules::default();
    let blocked = [results(&subject, |_| {})];

    let full = score(&blocked, &rules, &session());
    assert_eq!(full.exercises[0].checks[2].verdict, Verdict::NotRun);

    let due = Some(Timestamp::UNIX_EPOCH);
    let early = withhold::before_due(&blocked, &rules, &session(), |_| due).unwrap();
    assert_eq!(early.exercises[0].open().count(), 0);
}

#[test]
fn a_saved_scorecard_translates_only_the_texts_that_it_has() {
    let mut subject = with_secret_test();
    subject.checks[0].summary = "keys stay.".to_owned();
    let entries = [
        ("keys stay.", "les clés restent."),
        ("{} is lost", "{} est perdue"),
        ("never shown", "jamais montré"),
    ];
    let entries = entries.map(|(english, french)| (english.to_owned(), french.to_owned()));
    subject.exercise.phrases = [(Language::French, entries.into())].into();

    let result = results(&subject, |records| {
        records[0].reason = Some(Box::new(Reason::from_assertion("k7 is lost")));
    });
    let card = score(&[result], &CourseRules::default(), &session());
    let json = serde_json::to_string(&card).unwrap();
    assert!(!json.contains("jamais"));

    let saved: Scorecard = serde_json::from_str(&json).unwrap();
    let french = saved.in_language(Language::French);
    let check = &french.exercises[0].checks[0];
    assert_eq!(check.summary, "les clés restent.");
    assert_eq!(
        check.reason.as_deref(),
        Some(&Reason::from_assertion("k7 est perdue"))
    );

    let json = serde_json::to_string(&card.for_audience(Audience::Student)).unwrap();
    assert!(json.contains("les clés restent.") && !json.contains("k7"));
}
