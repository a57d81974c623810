//! Tests of all formats on one sample scorecard.

mod breakdown;
mod class;
mod comments;
mod gates;
mod languages;
mod next_step;
mod platforms;
mod reasons;
mod requirements;
mod sample;
mod screen;
mod settings;
mod summary;
mod sums;
mod wrapping;

use insta::assert_snapshot;

use super::{Format, Options};
use moulinette_model::points::Points;
use moulinette_score::scorecard::{Audience, Scorecard, State, Timing};
use sample::{HOSTILE, card};

const FORMATS: [Format; 8] = [
    Format::Terminal,
    Format::Json,
    Format::Markdown,
    Format::Junit,
    Format::Github,
    Format::Html,
    Format::Gradescope,
    Format::Classroom50,
];

fn render(card: &Scorecard, format: Format) -> String {
    super::render(card, format, &Options::default())
}

fn student() -> Scorecard {
    card().for_audience(Audience::Student)
}

#[test]
fn terminal_for_a_student() {
    assert_snapshot!(render(&student(), Format::Terminal));
}

#[test]
fn terminal_for_an_instructor() {
    assert_snapshot!(render(&card(), Format::Terminal));
}

#[test]
fn json_for_an_instructor() {
    // A release must not change the snapshot.
    let mut card = card();
    card.grader = "5.0.0".to_owned();

    assert_snapshot!(render(&card, Format::Json));
}

#[test]
fn an_incomplete_grading_shows_results_and_remedies_but_no_mark() {
    let mut card = student();
    card.mark = None;
    card.letter = None;
    card.passed = false;
    card.incomplete = true;
    card.exercises[0].state = State::Unfinished;
    card.exercises[0].reason = Some("no time left; raise the deadline".into());

    for format in FORMATS.into_iter().filter(|format| *format != Format::Json) {
        let shown = render(&card, format);
        for text in [
            "grading is incomplete",
            "Not graded: ex00: no time left; raise the deadline",
            "ex01",
            "105.00",
        ] {
            assert!(shown.contains(text), "{text}: {shown}");
        }
        assert!(!shown.to_lowercase().contains("letter"), "{shown}");
    }

    assert!(render(&card, Format::Json).contains("\"mark\": null"));
}

#[test]
fn markdown_for_a_student() {
    assert_snapshot!(render(&student(), Format::Markdown));
}

#[test]
fn junit() {
    assert_snapshot!(render(&student(), Format::Junit));
}

#[test]
fn github() {
    assert_snapshot!(render(&student(), Format::Github));
}

#[test]
fn html() {
    let page = render(&student(), Format::Html);
    let start = page.find("<body>").expect("a body");
    let end = page.rfind("<script>").expect("a script");
    let body = &page[start..end];

    assert_snapshot!(body.replace('>', ">\n"));
}

#[test]
fn gradescope() {
    assert_snapshot!(render(&student(), Format::Gradescope));
}

#[test]
fn every_format_warns_of_a_missing_sandbox() {
    let mut card = student();
    for format in FORMATS {
        assert!(!render(&card, format).contains("graded without a sandbox"));
    }
    card.sandbox.mode = "off".to_owned();
    card.sandbox.warning = Some(format!("graded without a sandbox {HOSTILE}").into());

    for format in FORMATS {
        let text = render(&card, format);
        assert!(text.contains("graded without a sandbox"), "{format:?}");
        assert!(!text.contains('\u{1b}'), "{format:?}");
    }
}

#[test]
fn colours_only_add_escape_sequences() {
    let plain = render(&student(), Format::Terminal);
    let colored = super::render(
        &student(),
        Format::Terminal,
        &Options {
            colors: true,
            ..Options::default()
        },
    );

    assert!(!plain.contains('\u{1b}'));
    assert!(colored.contains("\u{1b}[31m"));
    let codes = [
        "\u{1b}[0m",
        "\u{1b}[1m",
        "\u{1b}[2m",
        "\u{1b}[31m",
        "\u{1b}[32m",
        "\u{1b}[33m",
    ];
    let stripped = codes
        .iter()
        .fold(colored, |text, code| text.replace(code, ""));
    let trimmed: Vec<&str> = stripped.lines().map(str::trim_end).collect();

    assert_eq!(trimmed.join("\n"), plain.trim_end());
}

#[test]
fn submitted_text_is_escaped_in_every_format() {
    for format in FORMATS {
        let shown = render(&student(), format);
        assert!(
            !shown.contains(HOSTILE) && !shown.contains("##["),
            "{format:?}"
        );
        for c in ['\u{1b}', '\r', '\u{202e}'] {
            assert!(!shown.contains(c), "{format:?}: {c:?}");
        }
    }
    let github = render(&student(), Format::Github);

    assert!(github.lines().all(|line| line.starts_with("::")));
    let markdown = render(&student(), Format::Markdown);
    let prose = markdown.split("```").step_by(2).collect::<String>();

    assert!(!prose.contains("<script>"));
}

#[test]
fn a_scorecard_round_trips_through_json() {
    let card = card();
    let text = render(&card, Format::Json);
    let read: Scorecard = serde_json::from_str(&text).expect("a card");

    assert_eq!(read, card);
    assert_eq!(render(&read, Format::Json), text);
}

#[test]
fn a_card_of_another_version_is_refused() {
    let text = render(&card(), Format::Json).replacen("scorecard/2", "scorecard/3", 1);
    assert!(serde_json::from_str::<Scorecard>(&text).is_err());
}

#[test]
fn measurements_appear_only_in_the_timing_block() {
    let mut later = card();
    later.timing = Timing::default();
    let without = |card: &Scorecard| {
        let mut value = serde_json::to_value(card).expect("JSON");
        value
            .as_object_mut()
            .and_then(|card| card.remove("timing"))
            .expect("a timing block");
        value.to_string()
    };

    assert_eq!(without(&card()), without(&later));
    assert!(
        !without(&card()).contains("5.215"),
        "a measured figure is outside of the timing block"
    );
}

#[test]
fn student_reports_omit_hidden_points() {
    let mut card = card();
    // A number that occurs nowhere else.
    let secret = Points::from_hundredths(7_777);
    for exercise in &mut card.exercises {
        for check in &mut exercise.checks {
            let is_hidden = check.id.to_string().starts_with("hidden/");
            if is_hidden && let Some(points) = &mut check.points {
                points.possible = secret;
            }
        }
    }

    assert!(render(&card, Format::Json).contains("77.77"));
    let student = card.for_audience(Audience::Student);

    for format in FORMATS {
        let shown = render(&student, format);
        assert!(!shown.contains("77.77"), "{format:?}");
    }
}
