//! Tests of the figures and the remarks that the terminal, the class page and a preview give.

use super::fixture::{Fixture, prepare, rubric_files};
use super::model::{Command, Handed, Policy, Work};
use crate::{Class, FolderLink, Update};

const ROSTER: &str = "id,submitted_at
ada,2027-01-01 12:00
bob,2027-01-01 12:00
cy,2027-01-13 12:00
di,2027-01-13 12:00
eve,
";

/// Returns a class of example students. Ada earns 100 and Bob 40. Cy earns 100 and Di 0, both 12
/// days after 1 January. Eve is excused, and an upload that earns 100 matches nobody.
fn class() -> Fixture {
    let mut handed = Vec::new();
    let uploads = [("ada", 15), ("bob", 3), ("cy", 15), ("di", 0), ("lab1", 15)];
    for (id, (owner, passes)) in (1..).zip(uploads) {
        handed.push(Handed::Upload(owner, Work { id, passes }));
    }

    let fixture = Fixture::new();
    fixture.succeed(&Command {
        handed,
        roster: Some(ROSTER.to_owned()),
        ..Command::named("cohort")
    });
    let excuse = "[[excuse]]\nstudent = 'eve'\nreason = 'Ill'\n";
    fixture.write("class/adjustments.toml", excuse);
    fixture
}

#[test]
fn the_preview_the_terminal_and_the_page_agree_without_the_unmatched_upload() {
    let fixture = class();
    let dir = fixture.path("class");
    let command = Command::named("rescore");

    let mut preview = Update::begin_preview(Class::open(&dir).unwrap());
    let catalog = prepare(&mut preview, &command).unwrap();
    let (text, _) = preview.preview(&catalog).unwrap();

    let mut update = Update::begin(&dir, || {}).unwrap();
    prepare(&mut update, &command).unwrap();
    let published = update.finish(&catalog, "rescore", |_| Ok(())).unwrap();

    let line = "4 of 5 students have a grade: mean 60.00, 2 passed";
    assert_eq!(published.figures.to_string(), line);
    for part in [line, "0 of 5 students", "Mean: 60.00 -> 60.00"] {
        assert!(text.contains(part), "{part}: {text}");
    }

    let page = fixture.read("class/index.html");
    for part in [
        "Students</dt><dd>5<",
        "Mean</dt><dd>60.00<",
        "Passed</dt><dd>2<",
        "Excused</dt><dd>1<",
        "Unmatched uploads</dt><dd>1<",
        "<small>excused: Ill<",
        "<small>unmatched upload<",
        "<td></td><td>60.00</td>",
    ] {
        assert!(page.contains(part), "{part}: {page}");
    }
}

#[test]
fn a_mark_that_lateness_brought_to_zero_is_listed() {
    for source in ["exercise", "mark"] {
        let fixture = class();
        let policy = Policy {
            due: Some(1),
            ..Policy::COURSE
        };
        let late_policy = format!("points_per_day = 10\ndeduct_from = '{source}'");
        for (name, text) in rubric_files(policy) {
            let text = text.replace("percent_per_day = 10", &late_policy);
            let text = text.replace("floor = 50", "floor = 0");
            fixture.write(&format!("rubrics/{name}"), &text);
        }
        let rubrics = fixture.path("rubrics");
        let link = FolderLink::Rubrics;
        link.write(&fixture.path("class"), Some(&rubrics)).unwrap();

        fixture.succeed(&Command::named("rescore"));

        let mut lines = fixture.columns(&["id", "mark", "attention"]);
        lines.retain(|line| line.contains("overdue"));
        assert_eq!(lines, ["cy 0.00 overdue"], "{source}");
    }
}
