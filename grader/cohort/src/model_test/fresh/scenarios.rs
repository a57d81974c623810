//! Decisions that the sequences leave out: comments, mistakes and choices.

use super::lms::{Delivery, Lms, Source, Work};
use super::runs::{Directory, Plan};
use crate::model_test::Dice;
use crate::scoring::entry::Scorer;
use crate::{Class, CohortError, Concern, Update};

const PLAN: Plan = Plan {
    has_beta: false,
    maximum: 20,
    is_best: false,
    scale: 100,
};

/// A class whose students `11` and `12` are in the first group, and `13` and `14` in the second.
struct Scene {
    lms: Lms,
    class: Directory,
    dice: Dice,
}

impl Scene {
    /// Grades a first upload of each of `groups`.
    fn new(source: Source, groups: &[usize]) -> Self {
        let mut scene = Self {
            lms: Lms::new(source),
            class: Directory::new(),
            dice: Dice::new(1),
        };
        scene.upload(groups);
        scene
    }

    fn upload(&mut self, groups: &[usize]) {
        for &group in groups {
            self.lms.hand_in(group, &mut self.dice);
        }
        let download = self.lms.download(None, true);
        self.class.run(PLAN, &download, true).unwrap();
    }

    /// Grades a download in which `group` has changed only its written answer.
    fn rewrite_answer(&mut self, group: usize) {
        self.lms.rewrite_answer(group, &mut self.dice);
        self.upload(&[]);
    }

    fn fill(&self, rows: &str) {
        let text = format!("id,team,attempt,alpha/design,alpha/design comment\n{rows}");
        self.class.fixture.write("class/hand-marks.csv", &text);
    }

    fn adjust(&self, text: &str) {
        self.class.fixture.write("class/adjustments.toml", text);
    }

    /// Runs `rescore --apply` without `--confirm`.
    fn rescore(&mut self) -> Result<(), CohortError> {
        let update = Update::begin(&self.class.fixture.path("class"), || {})?;
        self.class.update(update, PLAN, &Delivery::default(), false)
    }

    /// Returns each student's status, followed by their kinds of attention.
    fn summary(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for outcome in self.class.state.marks.values() {
            let mut words = vec![outcome.status.to_string()];
            words.extend(outcome.concerns.iter().map(ToString::to_string));
            words.dedup();
            lines.push(words.join(" "));
        }
        lines
    }

    /// Returns the scorecard of the first student as text.
    fn first_card(&self) -> String {
        let class = Class::open(&self.class.fixture.path("class")).unwrap();
        let catalog = PLAN.catalog(&[]);
        let scorer = Scorer::new(&class, &catalog).unwrap();
        let entry = scorer.mark(&class.state.students[0]).unwrap();
        serde_json::to_string(&entry.card).unwrap()
    }
}

#[test]
fn mistake_in_a_row_holds_back_only_its_students() {
    for mistake in ["11,,,21,", "11,,7,10,", "11,,,10,\n11,,,12,", "11,,,17,5"] {
        let mut scene = Scene::new(Source::Roster, &[0, 1]);
        scene.fill(&format!(",red,,5,\n,blue,,5,\nnobody,,,5,\n{mistake}"));
        scene.rescore().unwrap();
        assert_eq!(
            scene.summary(),
            ["awaiting decision", "graded", "graded", "graded"],
            "{mistake}"
        );
    }
}

#[test]
fn dropping_a_comment_needs_confirmation() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill(",red,,5,Clear types.");
    scene.rescore().unwrap();

    scene.fill(",red,,5,\n,blue,,5,");
    let error = scene.rescore().unwrap_err().to_string();
    assert!(error.contains("comment: Clear types. -> none"), "{error}");
}

#[test]
fn comment_on_earlier_work_waits_although_the_points_are_new() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill(",red,,5,Clear types.");
    scene.upload(&[0]);

    scene.fill(",red,,9,Clear types.");
    scene.rescore().unwrap();
    assert_eq!(scene.summary()[0], "graded decision");
    assert!(!scene.first_card().contains("Clear types."));

    scene.fill(",red,2,9,Clear types.");
    scene.rescore().unwrap();
    assert_eq!(scene.summary()[0], "graded");
    assert!(scene.first_card().contains("Clear types."));
}

#[test]
fn own_comment_does_not_hide_that_of_the_team() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill("11,,,9,Your part.\n,red,,5,Clear types.");
    scene.rescore().unwrap();
    assert!(scene.first_card().contains(r"Clear types.\n\nYour part."));
}

#[test]
fn comment_without_points_is_listed() {
    let mut scene = Scene::new(Source::Roster, &[0]);
    scene.fill("13,,,,Come and see me.");
    scene.rescore().unwrap();
    assert_eq!(scene.summary()[2], "absent decision absent");
}

#[test]
fn numbered_decisions_do_not_follow_a_student_to_another_team() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill(",red,,5,\n,blue,,5,");
    scene.adjust(
        "choice = [{ student = '11', attempt = 1 }]
         adjustment = [{ student = '13', attempt = 1, mark = 99, reason = 'Example' }]",
    );
    scene.rescore().unwrap();

    scene.lms.move_student(0);
    scene.lms.move_student(2);
    scene.upload(&[]);
    assert_eq!(
        scene.summary(),
        ["graded decision", "graded", "graded decision", "graded"]
    );
}

#[test]
fn number_that_the_new_team_lacks_does_not_pass_to_its_next_upload() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.upload(&[0]);
    scene.fill("11,,2,5,");

    scene.lms.move_student(0);
    scene.upload(&[]);
    scene.upload(&[1]);
    assert_eq!(scene.summary()[0], "awaiting decision");
}

#[test]
fn converting_points_does_not_pass_their_number_to_other_work() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill("11,,1,5,");
    scene.lms.move_student(0);
    scene.upload(&[]);

    let plan = Plan {
        maximum: 40,
        ..PLAN
    };
    let converted = "id,attempt,alpha/design (max 40)\n11,1,10";
    scene.class.fixture.write("class/hand-marks.csv", converted);
    scene.class.run(plan, &Delivery::default(), false).unwrap();
    assert_eq!(scene.summary()[0], "awaiting decision");
}

#[test]
fn points_apply_once_a_mistyped_attempt_is_taken_out() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill("11,,7,5,");
    scene.rescore().unwrap();

    scene.fill("11,,,5,");
    scene.class.run(PLAN, &Delivery::default(), false).unwrap();
    assert_eq!(scene.summary()[0], "graded");
}

#[test]
fn number_of_an_attempt_that_does_not_exist_does_not_pass_to_the_next_upload() {
    for is_applied_first in [false, true] {
        let mut scene = Scene::new(Source::Roster, &[0]);
        scene.fill("13,,1,0,Nothing handed in.");
        if is_applied_first {
            scene.rescore().unwrap();
        }
        scene.upload(&[1]);
        assert_eq!(scene.summary()[2], "awaiting decision");

        scene.fill("13,,1,12,");
        scene.upload(&[]);
        assert_eq!(scene.summary()[2], "graded");
    }
}

#[test]
fn correcting_a_mistake_does_not_mark_newer_work() {
    for mistake in ["11,,,55,", "11,,,five,", "11,,,17,5"] {
        for (resubmitters, expected) in [([0], "awaiting decision"), ([1], "graded")] {
            let mut scene = Scene::new(Source::Roster, &[0, 1]);
            scene.fill(mistake);
            scene.upload(&resubmitters);

            scene.fill("11,,,5,");
            scene.upload(&[]);
            assert_eq!(scene.summary()[0], expected, "{mistake}");
        }
    }
}

#[test]
fn correcting_a_mistake_keeps_the_maximum_that_the_marker_saw() {
    let mut scene = Scene::new(Source::Roster, &[0]);
    scene.fill("11,,,55,");
    scene.upload(&[]);

    let reweighted = Plan {
        maximum: 40,
        ..PLAN
    };
    for row in ["11,,,55,", "11,,,5,"] {
        scene.fill(row);
        let result = scene.class.run(reweighted, &Delivery::default(), true);
        result.unwrap();
    }
    assert_eq!(scene.summary()[0], "awaiting decision");
}

#[test]
fn waiting_points_are_not_called_missing() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill(",red,,5,Clear types.");
    scene.upload(&[0]);

    let class = Class::open(&scene.class.fixture.path("class")).unwrap();
    let catalog = PLAN.catalog(&[]);
    let scorer = Scorer::new(&class, &catalog).unwrap();
    let row = scorer.mark(&class.state.students[0]).unwrap().row;
    assert!(row.reason.contains("points that wait"), "{}", row.reason);
    assert_eq!(row.attention.len(), 1);
}

#[test]
fn converting_adjustments_does_not_pass_them_to_newer_work() {
    let entries = |[mark, large, small]: [u32; 3]| {
        format!(
            "adjustment = [{{ student = '11', mark = {mark}, reason = 'Example' }},
                           {{ student = '12', points = -{large}, reason = 'Example' }},
                           {{ student = '12', points = -{small}, reason = 'Example' }},
                           {{ student = '13', mark = {mark}, reason = 'Example' }}]"
        )
    };
    let rescaled = Plan { scale: 20, ..PLAN };

    for changes_scale_first in [false, true] {
        let mut scene = Scene::new(Source::Roster, &[0, 1]);
        scene.adjust(&entries([15, 20, 5]));
        scene.upload(&[0]);
        if changes_scale_first {
            scene
                .class
                .run(rescaled, &Delivery::default(), false)
                .unwrap();
        }

        scene.adjust(&entries([3, 4, 1]));
        scene
            .class
            .run(rescaled, &Delivery::default(), false)
            .unwrap();
        let waits = "awaiting decision";
        assert_eq!(scene.summary()[..3], [waits, waits, "graded"]);
    }
}

#[test]
fn later_work_on_an_added_exercise_is_another_attempt() {
    // The first group changes only the exercise that is not graded yet.
    let download = |beta: u8, gives_time: bool| {
        let mut lms = Lms::new(Source::Roster);
        let mut dice = Dice::new(1);
        lms.hand_in(0, &mut dice);
        lms.hand_in(1, &mut dice);

        let mut delivery = lms.download(None, true);
        let (found, work) = &mut delivery.uploads.as_mut().unwrap()[0];
        found.fingerprint = beta.to_string();
        *work = Work {
            beta: Some(beta),
            ..*work
        };
        delivery.roster.take_if(|_| !gives_time);
        delivery
    };
    let extended = Plan {
        has_beta: true,
        ..PLAN
    };
    let mut class = Directory::new();
    class.run(PLAN, &download(0, true), true).unwrap();

    // The second of these downloads is the old one again.
    for beta in [15, 0, 15] {
        class.run(extended, &download(beta, false), true).unwrap();
        let outcomes = Vec::from_iter(class.state.marks.values());
        assert_eq!((outcomes[0].attempt, outcomes[0].attempts), (Some(2), 2));
        assert!(outcomes[0].concerns.contains(&Concern::Time));
        assert_eq!(outcomes[2].attempts, 1);
    }
}

#[test]
fn refused_move_names_the_teams() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.lms.move_student(0);
    let update = Update::begin(&scene.class.fixture.path("class"), || {}).unwrap();
    let result = scene
        .class
        .update(update, PLAN, &scene.lms.teams_alone(), true);

    let error = result.unwrap_err().to_string();
    let lines = "roster: 11 team: red -> blue\n  roster: 11 loses the upload `red`";
    assert!(
        error.contains(lines) && !error.contains("rubrics"),
        "{error}"
    );
}

#[test]
fn joint_authors_keep_their_row_when_they_resubmit() {
    let mut scene = Scene::new(Source::Gradescope, &[0, 1]);
    scene.upload(&[0]);
    scene.fill(",submission_1,,5,");
    scene.rescore().unwrap();
    assert_eq!(scene.summary()[..2], ["graded", "graded"]);
}

#[test]
fn changed_answer_makes_points_and_adjustments_wait_until_they_are_confirmed() {
    let adjustment = |attempt: &str| {
        format!("adjustment = [{{ student = '12', points = -5, reason = 'Example'{attempt} }}]")
    };
    for source in [Source::Roster, Source::Worksheet] {
        let mut scene = Scene::new(source, &[0, 1]);
        scene.fill(",red,,5,\n,blue,,5,");
        scene.adjust(&adjustment(""));
        scene.rescore().unwrap();

        scene.rewrite_answer(0);
        let waits = "awaiting decision";
        assert_eq!(scene.summary(), [waits, waits, "graded", "graded"]);

        scene.fill(",red,2,5,\n,blue,,5,");
        scene.rescore().unwrap();
        assert_eq!(scene.summary()[..2], ["graded", "graded decision"]);

        scene.adjust(&adjustment(", attempt = 2"));
        scene.rescore().unwrap();
        assert_eq!(scene.summary(), ["graded"; 4]);

        // The confirmation is for that answer alone.
        scene.rewrite_answer(0);
        assert_eq!(scene.summary()[0], waits);
    }
}

#[test]
fn saving_the_sheet_in_another_way_undoes_nothing() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill("11,,1,9,Your part.\n,red,,5,\n,blue,,7.5,");
    scene.rescore().unwrap();
    let marks = scene.class.state.marks.clone();

    scene.fill(",Blue,1,7.50,\n,red,,05,\n011,,,9.0, Your part.");
    scene.rescore().unwrap();
    assert_eq!(scene.class.state.marks, marks);
    assert!(scene.class.state.revision.summary.starts_with("0 settings"));
}

#[test]
fn two_rows_for_the_same_work_must_agree() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill(",red,,5,\n,red,1,6,\n,blue,,5,\n,blue,1,5,");
    scene.rescore().unwrap();
    let waits = "awaiting decision";
    assert_eq!(scene.summary(), [waits, waits, "graded", "graded"]);
}

#[test]
fn dropping_the_row_for_one_attempt_needs_confirmation() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.upload(&[0]);
    scene.fill(",red,1,5,\n,red,2,6,");
    scene.rescore().unwrap();

    scene.fill(",red,2,6,");
    let error = scene.rescore().unwrap_err().to_string();
    assert!(
        error.contains("team red alpha/design: 5 -> none (attempt 1)"),
        "{error}"
    );
}

#[test]
fn restoring_a_state_keeps_points_with_their_answer() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.fill(",red,,5,");
    scene.rescore().unwrap();
    let marked_state = scene.class.state.revision.number;
    scene.rewrite_answer(0);

    let dir = scene.class.fixture.path("class");
    let update = Update::restore(&dir, marked_state, || {}).unwrap();
    let nothing = Delivery::default();
    scene.class.update(update, PLAN, &nothing, false).unwrap();
    assert_eq!(scene.summary()[0], "graded");

    scene.upload(&[]);
    assert_eq!(scene.summary()[0], "awaiting decision");
}
