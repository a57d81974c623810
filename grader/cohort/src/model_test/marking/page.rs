//! The figures of the marking page in a course out of 20, and the adjustments that it makes.

use serde_json::{Value, json};

use super::{CODE, Site, comment, deduction, fixture, points};
use crate::model_test::partial;
use crate::{AdjustmentEdit, CohortError, Update};
use moulinette_report::results;

const LATE_FROM_MARK: &str = "round_to = 0.5\n[late]\ndue = 2027-01-01T23:00:00Z\n\
    grace_minutes = 0\nmax_days = 99\nfloor = 0\npoints_per_day = 2\ndeduct_from = 'mark'\n";

/// Ada is on time, Bo is 2 days late, and Cy is 12 days late.
const ROSTER: &str =
    "id,submitted_at\nada,2027-01-01 12:00\nbo,2027-01-03 12:00\ncy,2027-01-13 12:00\n";

/// Grades a class out of 20 with the further `rules`. The tests give 100 of 120 points.
fn site(rules: &str) -> Site {
    let rules = format!(
        "scale = 20\npass_mark = '10/20'\n\
         penalties = {{ warning = {{ each = 0, cap = 0 }}, missing_docs = {{ each = 0, cap = 0 }} }}\n\
         {rules}"
    );
    let rubric = "exercise = 'ex'\n\
        [[criterion]]\nid = 'tests'\ntitle = 'Tests'\npoints = 100\nchecks = ['*']\n\
        [[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = 20\nmanual = true\n";
    let files = [("course.toml", rules), ("ex.toml", rubric.to_owned())];

    let site = Site {
        fixture: fixture::Fixture::new(),
        course: fixture::course(&["ex"], &files),
        answer: "First answer",
        roster: Some(ROSTER),
    };
    let uploads = [("ada", CODE), ("bo", CODE), ("cy", CODE)];
    site.run(&uploads, true).unwrap();
    site
}

impl Site {
    fn so_far(&self, student: &str) -> Value {
        let marking = self.open();
        let upload = marking.work(student).unwrap().upload;
        json!(marking.mark_so_far(student, &upload).unwrap())
    }

    fn edit(&self, student: &str, exercise: Option<&str>, points: f64) -> AdjustmentEdit {
        let upload = self.open().work(student).unwrap().upload;
        let edit =
            json!({ "upload": upload, "exercise": exercise, "points": points, "reason": "Oral" });
        serde_json::from_value(edit).unwrap()
    }

    fn adjust(&self, student: &str, exercise: Option<&str>, points: f64) {
        let edit = self.edit(student, exercise, points);
        self.open().save_adjustment(student, &edit).unwrap();
    }

    /// Returns the message with which both the preview and the saving refuse an adjustment.
    #[track_caller]
    fn refusal(&self, student: &str, exercise: Option<&str>, points: f64) -> String {
        let file = self.fixture.read("class/adjustments.toml");
        let edit = self.edit(student, exercise, points);

        let of_preview = self.open().preview_adjustment(student, &edit).unwrap_err();
        let of_saving = self.open().save_adjustment(student, &edit).unwrap_err();
        assert!(matches!(of_saving, CohortError::Marking(_)), "{of_saving}");
        assert_eq!(of_preview.to_string(), of_saving.to_string());
        assert_eq!(self.fixture.read("class/adjustments.toml"), file);
        of_saving.to_string()
    }
}

#[track_caller]
fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "`{part}` is not in: {text}");
}

#[test]
fn automatic_results_have_the_figures_of_the_report() {
    let site = site("[late]\ndue = 2027-01-01T23:00:00Z\npercent_per_day = 10\n");
    site.save("kim", "1", "bo", points(20));
    site.rescore();

    let card = site.open().work("bo").unwrap().card.unwrap();
    let panel = results::render(&card, &card.exercises[0]).into_string();
    assert_contains(&panel, " 4 points lost");
    assert_contains(&site.fixture.read("class/reports/bo.html"), "−4.00");
}

#[test]
fn hand_marks_have_the_figures_of_the_report() {
    let site = site("");
    let reported = || {
        let marking = site.open();
        let marks = marking.marks("ada").unwrap();
        json!(marking.convert_for_report(&marks, &marking.deductions().unwrap()))
    };
    let unmarked = json!({ "earned": null, "possible": 3.33 });
    assert_eq!(reported()["criteria"]["ex/design"], unmarked);

    site.define("kim", "1", deduction(3, &[]));
    site.save("kim", "2", "ada", comment("a", 1, "", Some("names")));
    let expected = json!({
        "criteria": { "ex/design": { "earned": 2.83, "possible": 3.33 } },
        "deductions": { "names": 0.5 },
    });
    assert_eq!(reported(), expected);

    site.rescore();
    assert_contains(&site.report(), "2.83 of 3.33 points");
    assert_contains(&site.report(), "−0.5 points");
}

#[test]
fn adjustment_without_effect_is_refused_with_its_cause() {
    let site = site(LATE_FROM_MARK);
    site.save("kim", "1", "ada", points(20));
    site.save("kim", "2", "bo", points(20));
    site.save("kim", "3", "cy", points(0));

    let exercise = Some("ex");
    for (student, exercise, points, expected) in [
        ("bo", exercise, 10.0, "stay at 16, because late points"),
        ("cy", exercise, 2.0, "give an extension"),
        ("ada", exercise, 1.0, "ex already has 20"),
        ("ada", exercise, -0.1, "rounded to a multiple of 0.5"),
        ("ada", None, 1.0, "the mark is already 20"),
        ("cy", exercise, -1.0, "the mark is already 0"),
        ("cy", None, -1.0, "the mark is already 0"),
        ("ada", None, 0.0, "other than 0"),
        ("ada", None, -20.5, "from −20 to 20"),
    ] {
        assert_contains(&site.refusal(student, exercise, points), expected);
    }

    let set_mark = "[[adjustment]]\nstudent = 'ada'\nmark = 12\nreason = 'Oral'\n";
    site.fixture.write("class/adjustments.toml", set_mark);
    assert_contains(&site.refusal("ada", exercise, -2.0), "another decision");
}

#[test]
fn overall_mark_is_raised_and_an_exercise_is_lowered() {
    let site = site(LATE_FROM_MARK);
    site.save("kim", "1", "ada", points(20));
    site.save("kim", "2", "cy", points(20));
    let late = json!({ "days": 12, "before": 20.0, "after": 0.0 });
    assert_eq!(site.so_far("cy")["late_deduction"], late);

    // A call that is sent twice is saved once.
    site.adjust("cy", None, 10.0);
    site.adjust("cy", None, 10.0);
    site.adjust("ada", Some("ex"), -1.5);
    assert_eq!(site.so_far("cy")["mark"], 10.0);
    assert_eq!(site.rescore(), ["ada 18.50", "bo ", "cy 10.00"]);

    let repeated = site.edit("cy", None, 10.0);
    let error = site.open().preview_adjustment("cy", &repeated).unwrap_err();
    assert_contains(&error.to_string(), "has this adjustment already");
}

#[test]
fn points_that_may_count_once_the_marking_is_done_are_accepted() {
    let site = site(LATE_FROM_MARK);
    site.adjust("ada", Some("ex"), 0.05);

    let so_far = site.so_far("ada");
    assert_eq!(so_far["mark"], 16.5);
    assert_eq!(so_far["adjustments"][0]["after"], 16.72);
}

#[test]
fn lapsed_adjustment_is_shown_until_the_instructor_decides() {
    let mut site = site("");
    site.save("kim", "1", "ada", points(2));
    site.adjust("ada", Some("ex"), 1.5);
    site.rescore();
    assert_eq!(site.so_far("ada")["lapsed"], json!([]));

    site.answer = "Second answer";
    site.roster = Some("id,submitted_at\nada,2027-01-02 12:00\nbo,\ncy,\n");
    site.run(&[("ada", CODE)], true).unwrap();
    let lapsed = json!([{ "exercise": "ex", "operator": "+", "points": 1.5, "reason": "Oral" }]);
    assert_eq!(site.so_far("ada")["lapsed"], lapsed);

    let carry_over = json!({ "kind": "carry_over", "exercise": "ex" });
    site.save("kim", "2", "ada", carry_over);
    assert_eq!(site.so_far("ada")["lapsed"], lapsed);
    assert_eq!(site.so_far("ada")["mark"], 17.0);

    site.adjust("ada", Some("ex"), 1.5);
    assert_eq!(site.so_far("ada")["lapsed"], json!([]));
    assert_eq!(site.so_far("ada")["mark"], 18.5);
}

#[test]
fn held_student_has_results_and_is_released_by_an_acceptance() {
    let mut site = site("");
    site.adjust("ada", Some("ex"), -1.5);
    site.answer = "Second answer";
    site.roster = Some("id,submitted_at\nada,2027-01-02 12:00\nbo,\ncy,\n");
    site.run(&[("ada", CODE)], true).unwrap();
    site.save("kim", "1", "ada", points(20));

    assert_eq!(site.rescore()[0], "ada ");
    assert_eq!(site.so_far("ada")["is_held"], true);
    let card = site.open().work("ada").unwrap().card.unwrap();
    assert_eq!(card.exercises[0].criteria[0].points.earned.number(), 16.67);

    let mut update = Update::begin(&site.fixture.path("class"), || {}).unwrap();
    let catalog = fixture::read_catalog(&site.course);
    update.prepare(&site.course, &catalog).unwrap();
    update
        .accept(&"decision".parse().unwrap(), &catalog)
        .unwrap();
    partial::check_summaries(&update.class, &catalog);
    update.finish(&catalog, "rescore", |_| Ok(())).unwrap();

    assert_eq!(site.fixture.grades()[0], "ada 20.00");
    assert_eq!(site.so_far("ada")["is_held"], false);
    assert_eq!(site.so_far("ada")["lapsed"], json!([]));
}

#[test]
fn excuse_counts_at_once_and_survives_a_mistake_in_its_file() {
    let site = site("");
    let list_excused = || {
        let overview = site.open().overview().unwrap();
        Vec::from_iter(overview.iter().map(|progress| progress.is_excused))
    };
    assert_eq!(list_excused(), [false, false, false]);

    let excuse = "[[excuse]]\nstudent = 'bo'\nreason = 'Ill'\n";
    site.fixture.write("class/adjustments.toml", excuse);
    assert_eq!(list_excused(), [false, true, false]);

    site.rescore();
    site.fixture.write("class/adjustments.toml", "[[excuse");
    assert_eq!(list_excused(), [false, true, false]);
}
