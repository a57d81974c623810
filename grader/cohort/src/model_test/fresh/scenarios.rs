//! Decisions that the sequences leave out: comments and choices.

use super::desk::points;
use super::lms::{Delivery, Lms, Source, Work};
use super::runs::{Directory, Plan};
use crate::class::marker_files::entry::{Action, Remark};
use crate::model_test::Dice;
use crate::scoring::entry::Scorer;
use crate::{Class, CohortError, RemarkKind, Update};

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

    /// Gives points to the teams of `students`, for the work that counts.
    fn mark(&self, students: &[&str]) {
        for student in students {
            self.class.mark(student, points(5.0, PLAN.maximum));
        }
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
}

#[test]
fn comment_without_points_is_listed() {
    let mut scene = Scene::new(Source::Roster, &[0]);
    let remark = Remark {
        text: "Come and see me.".to_owned(),
        ..Remark::default()
    };
    scene.class.mark("13", Action::Comment(remark));
    scene.rescore().unwrap();
    assert_eq!(scene.summary()[2], "absent decision absent");
}

#[test]
fn numbered_decisions_do_not_follow_a_student_to_another_team() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.mark(&["11", "13"]);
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
        ["held decision", "graded", "held decision", "graded"]
    );
}

#[test]
fn waiting_points_are_not_called_missing() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.mark(&["11"]);
    scene.upload(&[0]);

    let class = Class::open(&scene.class.fixture.path("class")).unwrap();
    let catalog = PLAN.catalog(&[]);
    let scorer = Scorer::new(&class, &catalog).unwrap();
    let row = scorer.mark(&class.state.students[0]).unwrap().row;
    assert!(
        row.reason.text.contains("points that wait"),
        "{}",
        row.reason
    );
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
        assert!(outcomes[0].concerns.contains(&RemarkKind::Undated));
        assert_eq!(outcomes[2].attempts, 1);
    }
}

#[test]
fn a_move_names_the_lost_upload() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.lms.move_student(0);
    scene
        .class
        .run(PLAN, &scene.lms.teams_alone(), true)
        .unwrap();

    let details = &scene.class.state.revision.details;
    assert!(
        details.contains("roster: 11 loses the upload `red`"),
        "{details}"
    );
}

#[test]
fn joint_authors_keep_their_team_when_they_resubmit() {
    let mut scene = Scene::new(Source::Gradescope, &[0, 1]);
    scene.upload(&[0]);
    assert_eq!(scene.class.student("11").team, "submission_1");

    scene.mark(&["11"]);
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
        scene.mark(&["11", "13"]);
        scene.adjust(&adjustment(""));
        scene.rescore().unwrap();

        scene.rewrite_answer(0);
        let waits = "awaiting decision";
        assert_eq!(scene.summary(), [waits, waits, "graded", "graded"]);

        scene.mark(&["11"]);
        scene.rescore().unwrap();
        assert_eq!(scene.summary()[..2], ["graded", "held decision"]);

        scene.adjust(&adjustment(", attempt = 2"));
        scene.rescore().unwrap();
        assert_eq!(scene.summary(), ["graded"; 4]);

        // The confirmation is for that answer alone.
        scene.rewrite_answer(0);
        assert_eq!(scene.summary()[0], waits);
    }
}

#[test]
fn restoring_a_state_keeps_points_with_their_answer() {
    let mut scene = Scene::new(Source::Roster, &[0, 1]);
    scene.mark(&["11"]);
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
