//! The rows that tell a failure, and the commands that reports advise.

use moulinette_model::locale::{self, Language};
use moulinette_model::reason::{Location, Reason};
use moulinette_score::scorecard::Audience;

use super::{render, student};
use crate::{Format, Heading, Options, explain};

#[test]
fn every_format_tells_a_panic_with_its_sentence_and_its_line() {
    let mut card = student();
    let check = &mut card.exercises[1].checks[0];
    check.verdict = moulinette_model::verdict::Verdict::Failed;
    check.summary = "rings wrap".to_owned();
    check.reason = Some(Box::new(Reason {
        location: Some(Location {
            file: "src/ring.rs".to_owned(),
            line: 7,
        }),
        ..Reason::from_panic("empty ring")
    }));

    for (language, expected) in [
        (Language::English, "no panic"),
        (Language::French, "aucune panique"),
    ] {
        for format in [
            Format::Terminal,
            Format::Markdown,
            Format::Html,
            Format::Junit,
            Format::Github,
            Format::Gradescope,
            Format::Classroom50,
        ] {
            let text = locale::with(language, || render(&card, format));
            for part in ["rings wrap", expected, "empty ring", "src/ring.rs:7"] {
                assert!(text.contains(part), "{format:?} lacks `{part}`: {text}");
            }
        }
    }
}

#[test]
fn growth_is_told_in_words_before_the_exponent() {
    let text = explain(
        &student(),
        None,
        Some("compare-growth"),
        &Options::default(),
    )
    .unwrap();

    let (words, _) = text.split_once("exponent").unwrap();
    assert!(
        words.contains("4 times the input took 8 times as long"),
        "{text}"
    );
}

#[test]
fn a_failure_without_a_reason_shows_its_detail() {
    let mut card = student();
    for check in &mut card.exercises[0].checks {
        check.reason = None;
    }

    let text = explain(&card, None, None, &Options::default()).unwrap();
    assert!(text.contains("expected: 1\n    actual:   0\n"), "{text}");
}

#[test]
fn a_report_that_is_sent_to_a_student_advises_no_command_of_the_grader() {
    let mut card = student();
    for requirement in &mut card.exercises[0].requirements {
        requirement.hint.clear();
    }
    let options = Options {
        heading: Some(Heading {
            students: vec!["Ada".to_owned()],
            assignment: "clocks".to_owned(),
            upload: "ada.zip".to_owned(),
            submitted_at: None,
        }),
        ..Options::default()
    };

    let of_student = render(&card, Format::Html);
    card.audience = Audience::Instructor;
    let local = render(&card, Format::Html);
    let of_class = crate::render(&card, Format::Html, &options);

    for command in ["replay", "show"].map(|name| format!("moulinette {name}")) {
        assert!(local.contains(&command));
        assert!(!of_student.contains(&command) && !of_class.contains(&command));
    }
}
