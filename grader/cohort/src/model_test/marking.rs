//! Markers' files, from an edit to grades and reports. All people here are invented examples.

use std::collections::BTreeMap;
use std::fs;

use jiff::tz::TimeZone;
use serde_json::{Value, json};

use super::fixture::{self, Fixture};
use crate::decisions::marking::{DeductionEdit, Marking, Stage};
use crate::model_test::partial;
use crate::{Author, Class, CohortError, Download, Found, Roster, Settings, Update};
use moulinette_course::Course;
use moulinette_score::testing::exercise_id;
use moulinette_submission::load::{LoadOutcome, Sources, Submission};

mod deductions;
mod page;

const CODE: &str = "fn one() {}\nfn two() {}\n";
/// Stands in place of the code for an upload that lacks the exercise.
const MISSING: &str = "";
const BOBS_FILE: &str = "class/marks/bob/students/ada.jsonl";

/// A class whose students pass all checks, which give 80 points. `ex/design` gives the rest.
struct Site {
    fixture: Fixture,
    course: Course,
    /// The written answer in every upload of the next download.
    answer: &'static str,
    /// The roster of the next download, if it has one.
    roster: Option<&'static str>,
}

fn course(maximum: u32) -> Course {
    course_with(maximum, "")
}

/// Returns the course, with `more_lines` at the end of its manual criterion.
fn course_with(maximum: u32, more_lines: &str) -> Course {
    let rules = "pass_mark = 50\n\
        penalties = { warning = { each = 0, cap = 0 }, missing_docs = { each = 0, cap = 0 } }\n";
    let rubric = format!(
        "exercise = 'ex'\n[[criterion]]\nid = 'tests'\ntitle = 'Tests'\npoints = 80\nchecks = ['*']\n\
         [[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = {maximum}\nmanual = true\n\
         {more_lines}"
    );
    fixture::course(
        &["ex"],
        &[("course.toml", rules.to_owned()), ("ex.toml", rubric)],
    )
}

impl Site {
    fn new() -> Self {
        let site = Self {
            fixture: Fixture::new(),
            course: course(20),
            answer: "First answer",
            roster: None,
        };
        site.run(&[("ada", CODE), ("cy", CODE)], false).unwrap();
        site
    }

    /// Runs `cohort` on `uploads`, each a student and their library.
    fn run(&self, uploads: &[(&str, &str)], confirm: bool) -> Result<(), CohortError> {
        let mut update = Update::begin(&self.fixture.path("class"), || {})?;
        update.confirmed = confirm;
        let course = update.apply_rubrics(self.course.clone())?;
        let catalog = fixture::read_catalog(&course);
        let id = exercise_id("ex");
        let mut settings = Settings::default();
        settings
            .exercises
            .insert(id.clone(), catalog.packages[&id].key.clone());
        update.set_settings(settings)?;

        let mut download = Download::default();
        for &(name, code) in uploads {
            let sources = Sources {
                files: [("src/lib.rs".to_owned(), code.to_owned())].into(),
                manifest: Some("1 15".to_owned()),
                ..Sources::default()
            };
            let mut submission = Submission {
                exercises: [(id.clone(), LoadOutcome::Received(sources))].into(),
                ..Submission::default()
            };
            if code == MISSING {
                submission.exercises.clear();
            }
            let other_files = submission.other_files.exercises.entry(id.clone());
            let texts = &mut other_files.or_default().texts;
            texts.insert("ANSWER.md".to_owned(), self.answer.to_owned());

            let author = Author {
                name: name.to_owned(),
                ..Author::default()
            };
            let found = Found {
                name: name.to_owned(),
                authors: vec![author],
                ..Found::default()
            };
            download
                .uploads
                .push(update.class.store_upload(found, &submission)?);
        }
        if !uploads.is_empty() {
            let parse = |text: &str| Roster::parse(text.as_bytes(), &TimeZone::UTC).unwrap();
            let roster = self.roster.map(parse);
            update.class.state.take_in(Some(download), roster);
        }

        update.prepare(&course, &catalog)?;
        update.save()?;
        fixture::grade(&update.class, &BTreeMap::new())?;
        partial::check_summaries(&update.class, &catalog);
        update.finish(&catalog, "cohort", |_| Ok(())).map(drop)
    }

    /// Applies the marks, and accepts the `remarks` that the class then has.
    fn accept(&self, remarks: &str) {
        let mut update = Update::begin(&self.fixture.path("class"), || {}).unwrap();
        let catalog = fixture::read_catalog(&self.course);
        update.prepare(&self.course, &catalog).unwrap();
        update.accept(&remarks.parse().unwrap(), &catalog).unwrap();
        partial::check_summaries(&update.class, &catalog);
        update.finish(&catalog, "rescore", |_| Ok(())).unwrap();
    }

    /// Applies the marks, and returns that of each student.
    fn rescore(&self) -> Vec<String> {
        self.run(&[], false).unwrap();
        self.fixture.grades()
    }

    fn open(&self) -> Marking {
        let class = Class::open(&self.fixture.path("class")).unwrap();
        let catalog = (*fixture::read_catalog(&self.course)).clone();
        let materials = crate::Materials::new(&self.course, &catalog, |_| String::new());
        let file_times = crate::decisions::marking::FileTimes::read(&class.dir);
        Marking::open(class, catalog, materials, file_times).unwrap()
    }

    fn try_save(
        &self,
        marker: &str,
        id: &str,
        student: &str,
        edit: Value,
    ) -> Result<(), CohortError> {
        let marking = self.open();
        let upload = marking.work(student)?.upload;
        let edit = serde_json::from_value(edit).unwrap();
        marking.save(&marker.parse().unwrap(), id, student, &upload, edit)
    }

    fn save(&self, marker: &str, id: &str, student: &str, edit: Value) {
        self.try_save(marker, id, student, edit).unwrap();
    }

    fn define(&self, marker: &str, id: &str, edit: DeductionEdit) {
        self.open()
            .save_deduction(&marker.parse().unwrap(), id, edit, None)
            .unwrap();
    }

    fn report(&self) -> String {
        self.fixture.read("class/reports/ada.html")
    }

    fn attention(&self) -> String {
        self.fixture.read("class/index.html")
    }
}

fn points(start: u32) -> Value {
    json!({ "kind": "points", "criterion": "ex/design", "start": start, "maximum": 20 })
}

fn comment(id: &str, line: u32, text: &str, deduction: Option<&str>) -> Value {
    let place = json!({ "file": "src/lib.rs", "line": line, "end_line": line });
    json!({ "kind": "comment", "comment": id, "exercise": "ex", "place": place, "text": text, "deduction": deduction })
}

fn deduction(points: u32, replaces: &[&str]) -> DeductionEdit {
    let edit = json!({
        "deduction": "names", "criterion": "ex/design", "points": points, "maximum": 20,
        "text": "Unclear *names*", "replaces": replaces
    });
    serde_json::from_value(edit).unwrap()
}

#[test]
fn changed_deduction_reaches_everyone_and_two_changes_at_once_wait() {
    let site = Site::new();
    site.define("bob", "1", deduction(3, &[]));
    site.save("bob", "2", "ada", comment("a", 1, "", Some("names")));
    site.save(
        "bob",
        "3",
        "ada",
        comment("b", 2, "<here> too", Some("names")),
    );
    site.save("eve", "1", "cy", comment("a", 1, "", Some("names")));
    assert_eq!(site.rescore(), ["ada 97.00", "cy 97.00"]);
    let report = site.report();
    assert!(report.contains("Unclear <em>names</em>") && report.contains("&lt;here&gt; too"));
    assert_eq!(report.matches("Design: −3 points").count(), 1);

    let effects = site
        .open()
        .preview_deduction(&deduction(5, &["bob/1"]))
        .unwrap();
    let after = effects.iter().map(|effect| effect.after.unwrap().number());
    assert_eq!(Vec::from_iter(after), [15.0, 15.0]);
    site.define("eve", "2", deduction(5, &["bob/1"]));
    assert_eq!(site.rescore(), ["ada 95.00", "cy 95.00"]);

    site.define("bob", "4", deduction(1, &["bob/1"]));
    assert_eq!(site.rescore(), ["ada ", "cy "]);
    site.define("bob", "5", deduction(2, &["bob/4", "eve/2"]));
    assert_eq!(site.rescore(), ["ada 98.00", "cy 98.00"]);
}

#[test]
fn disagreement_waits_and_keeps_both_comments() {
    let site = Site::new();
    for (marker, start) in [("bob", 12), ("eve", 15)] {
        site.save(marker, "1", "ada", points(start));
        site.save(
            marker,
            "2",
            "ada",
            comment("a", 1, &format!("Says {marker}"), None),
        );
    }
    site.save("bob", "3", "cy", points(20));
    assert_eq!(site.rescore(), ["ada ", "cy 100.00"]);
    assert!(site.attention().contains("12 from bob and 15 from eve"));
    assert!(!site.report().contains("Says"));

    let overrule = json!({ "kind": "overrule", "criterion": "ex/design" });
    site.save("eve", "3", "ada", overrule.clone());
    assert_eq!(site.rescore()[0], "ada 95.00");
    assert!(site.report().contains("Says bob") && site.report().contains("Says eve"));
    site.save("bob", "4", "ada", overrule);
    assert_eq!(site.rescore()[0], "ada 92.00");
}

#[test]
fn resubmission_waits_until_marks_are_carried_over_with_their_lines() {
    let site = Site::new();
    site.define("bob", "1", deduction(3, &[]));
    site.save("bob", "2", "ada", comment("a", 2, "", Some("names")));
    site.run(&[("ada", &format!("// New.\n{CODE}")), ("cy", CODE)], false)
        .unwrap();
    assert_eq!(site.fixture.grades()[0], "ada ");
    assert!(site.attention().contains("carry the marks over"));
    let marks = site.open().marks("ada").unwrap();
    assert!(marks.comments.is_empty() && marks.earlier[0].changes[0].diff.contains("+// New."));

    site.save(
        "eve",
        "1",
        "ada",
        json!({ "kind": "carry_over", "exercise": "ex" }),
    );
    assert_eq!(site.rescore()[0], "ada 97.00");
    assert!(site.report().contains("<code>ex/src/lib.rs:3</code>"));
    assert!(!site.attention().contains("carry the marks over"));
}

/// Returns a class in which Ada has resubmitted after Bob marked her.
fn resubmitted() -> Site {
    let site = Site::new();
    site.save("bob", "1", "ada", points(12));
    site.save("bob", "2", "ada", comment("a", 1, "Bob's words", None));
    site.run(&[("ada", &format!("{CODE}// New.\n")), ("cy", CODE)], false)
        .unwrap();
    site
}

#[test]
fn carried_comment_keeps_its_author_and_text() {
    let site = resubmitted();
    site.save(
        "eve",
        "1",
        "ada",
        json!({ "kind": "carry_over", "exercise": "ex" }),
    );
    let carried = || site.open().marks("ada").unwrap().comments.remove(0);
    let id = carried().id;

    let changed = site.try_save("eve", "2", "ada", comment(&id, 1, "Eve's words", None));
    assert!(changed.is_err());

    site.save(
        "eve",
        "3",
        "ada",
        json!({ "kind": "remove", "comment": id }),
    );
    site.save("eve", "4", "ada", comment(&id, 1, "Bob's words", None));
    assert_eq!(carried().author.unwrap().as_str(), "bob");
}

#[test]
fn dismissed_marks_can_be_reopened() {
    let site = resubmitted();
    let stage = || site.open().marks("ada").unwrap().criteria["ex/design"].stage;

    site.save(
        "eve",
        "1",
        "ada",
        json!({ "kind": "dismiss", "exercise": "ex" }),
    );
    assert_eq!(stage(), Stage::Unmarked);
    site.save(
        "eve",
        "2",
        "ada",
        json!({ "kind": "reopen", "dismissal": "1" }),
    );
    assert_eq!(stage(), Stage::Outdated);
    site.save(
        "eve",
        "3",
        "ada",
        json!({ "kind": "carry_over", "exercise": "ex" }),
    );
    assert_eq!(site.rescore()[0], "ada 92.00");
}

#[test]
fn points_out_of_another_maximum_wait() {
    let mut site = Site::new();
    site.save("bob", "1", "ada", points(12));
    site.course = course(40);
    assert_eq!(site.rescore()[0], "ada ");
    assert!(
        site.attention()
            .contains("out of 20, but the rubric now gives 40")
    );
}

#[test]
fn cut_off_damaged_and_outdated_files_are_noticed() {
    let site = Site::new();
    site.save("bob", "1", "ada", points(12));
    let first = site.fixture.read(BOBS_FILE);
    site.fixture
        .write(BOBS_FILE, &format!("{first}{}", &first[..40]));
    assert_eq!(site.rescore()[0], "ada 92.00");
    assert!(site.attention().contains("ends in the middle of an entry"));

    site.save("bob", "2", "ada", points(13));
    site.save("bob", "2", "ada", points(13));
    let both = site.fixture.read(BOBS_FILE);
    assert_eq!(both.lines().count(), 2);
    assert_eq!(site.rescore()[0], "ada 93.00");

    site.fixture.write(BOBS_FILE, &format!("{both}damaged\n"));
    assert_eq!(site.rescore()[0], "ada ");

    site.fixture.write(BOBS_FILE, &first);
    site.run(&[], false).unwrap();
    let state = site.fixture.read("class/class.json");
    assert!(state.contains("that the file no longer has"), "{state}");
    fs::remove_file(site.fixture.path(BOBS_FILE)).unwrap();
    site.run(&[], true).unwrap();
    assert_eq!(site.fixture.grades()[0], "ada ");
}

#[test]
fn invalid_edits_are_rejected() {
    let site = Site::new();
    site.save("bob", "1", "ada", comment("a", 1, "Mine", None));
    for edit in [
        points(21),
        comment("b", 3, "No such line", None),
        comment("b", 1, " ", None),
        comment("b", 1, "", Some("unknown")),
        json!({ "kind": "remove", "comment": "a" }),
    ] {
        let result = site.try_save("eve", "1", "ada", edit);
        assert!(matches!(result, Err(CohortError::Marking(_))), "{result:?}");
    }
}

impl Site {
    fn stage(&self, student: &str) -> Stage {
        self.open().marks(student).unwrap().criteria["ex/design"].stage
    }
}

#[test]
fn changed_answer_makes_the_marks_of_a_team_wait() {
    let mut site = Site::new();
    site.roster = Some("id,team\nada,red\ncy,red");
    site.run(&[("ada", CODE), ("cy", CODE)], true).unwrap();
    site.save("bob", "1", "cy", points(12));
    site.save("bob", "2", "cy", comment("a", 1, "For both", None));
    assert_eq!(site.rescore(), ["ada 92.00", "cy 92.00"]);

    site.answer = "Second answer";
    site.run(&[("ada", CODE), ("cy", CODE)], false).unwrap();
    assert_eq!(site.fixture.grades(), ["ada ", "cy "]);

    for student in ["ada", "cy"] {
        assert_eq!(site.stage(student), Stage::Outdated);
        let earlier = site.open().marks(student).unwrap().earlier;
        assert!(earlier[0].changes[0].diff.contains("+Second answer"));
    }

    let carry_over = json!({ "kind": "carry_over", "exercise": "ex" });
    site.save("eve", "1", "ada", carry_over);
    assert_eq!(site.rescore(), ["ada 92.00", "cy 92.00"]);
    assert!(site.report().contains("For both"));
    assert!(!site.attention().contains("carry the marks over"));
}

#[test]
fn old_comment_beside_new_points_waits_alone() {
    let site = resubmitted();
    site.save("bob", "3", "ada", points(17));

    assert_eq!(site.rescore()[0], "ada ");
    assert!(site.attention().contains("so its comments wait"));

    site.accept("decision");
    assert_eq!(site.rescore()[0], "ada 97.00");
    assert!(!site.report().contains("s words"));
}

#[test]
fn waiting_points_hold_back_the_mark_for_an_exercise_that_is_missing_now() {
    let site = Site::new();
    site.save("bob", "1", "ada", points(12));
    site.rescore();

    site.run(&[("ada", MISSING), ("cy", CODE)], false).unwrap();
    assert_eq!(site.fixture.grades()[0], "ada ");

    site.save("bob", "2", "ada", points(0));
    site.accept("unread");
    assert_eq!(site.rescore()[0], "ada 0.00");
}

#[test]
fn a_student_with_a_question_who_awaits_hand_marks_is_shown_as_both() {
    let mut site = Site::new();
    site.roster = Some("id,submitted_at\nada,2024-01-01 12:00\ncy,2024-01-01 12:00\n");
    site.run(&[("ada", CODE), ("cy", CODE)], true).unwrap();

    // The roster gives Ada a later time, but the download has no work from then.
    site.roster = Some("id,submitted_at\nada,2024-01-05 12:00\ncy,2024-01-01 12:00\n");
    site.run(&[("cy", CODE)], true).unwrap();

    let page = site.attention();
    let (marks, _) = page.split_once("<section id=\"attention\"").unwrap();
    for cell in [">held, awaiting hand marks<", ">awaiting hand marks<"] {
        assert_eq!(marks.matches(cell).count(), 1, "{cell}: {page}");
    }
}
