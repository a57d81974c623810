//! Compares a class that has been through many changes with one that is built from nothing.
//!
//! The new class gets the current course, each student's kept attempts with their true times, and
//! the decisions with the attempts that their authors saw. It has no teams and no history. A mark
//! may differ only if the student is listed, and in a *calm* sequence, where nothing is doubtful,
//! hardly anybody may be listed.

use std::collections::BTreeMap;

use super::Dice;
use crate::{CohortError, Outcome, RemarkKind, StudentId};

pub mod desk;
mod lms;
mod runs;
mod scenarios;
mod worksheets;

use desk::Desk;
use lms::{Delivery, Lms, STUDENTS, Source, Stage};
use runs::{Directory, Plan};

/// The most steps of a sequence after its first download.
const STEPS: usize = 6;
const LISTED: &str = "calm students who are listed";

/// The things that can happen in a step, apart from marking.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Event {
    Upload,
    /// A resubmission that changes only a written answer.
    RewriteAnswer,
    Move,
    AddOrRemoveExercise,
    Reweight,
    Rescale,
    ChangeRule,
    Reveal,
    Nothing,
    PartialDownload,
    Unsubmitted,
    Reopen,
}

/// Counts what the sequences did and found.
type Tally = BTreeMap<String, usize>;

struct Sequence {
    dice: Dice,
    is_calm: bool,
    /// Whether a calm sequence changes its exercises. It then never counts the best attempt, since
    /// earlier attempts lack an added exercise.
    changes_exercises: bool,
    plan: Plan,
    lms: Lms,
    desk: Desk,
    class: Directory,
    log: Vec<String>,
    tally: Tally,
}

impl Sequence {
    fn new(seed: u64) -> Self {
        let mut dice = Dice::new(seed);
        let source = dice.pick(&Source::ALL);
        let plan = Plan {
            has_beta: dice.pick(&[false, true]),
            maximum: dice.pick(&[20, 40]),
            is_best: false,
            scale: 100,
        };
        Self {
            is_calm: seed.is_multiple_of(3),
            changes_exercises: dice.pick(&[false, true]),
            dice,
            plan,
            lms: Lms::new(source),
            desk: Desk::default(),
            class: Directory::new(),
            log: vec![format!("seed {seed}: {source:?}, {plan:?}")],
            tally: Tally::from([(format!("{source:?}"), 1)]),
        }
    }

    fn count(&mut self, what: &str) {
        self.log.push(what.to_owned());
        *self.tally.entry(what.to_owned()).or_default() += 1;
    }

    fn play(&mut self) {
        for group in 0..self.lms.group_count() {
            if group == 0 || self.is_calm || self.dice.pick(&[true, true, false]) {
                self.lms.hand_in(group, &mut self.dice);
            }
        }
        let first = self.lms.download(None, true);
        self.run(first);

        for _ in 0..=self.dice.below(STEPS) {
            // The marker has not seen what the same step brings.
            self.decide();
            let delivery = self.happen();
            self.run(delivery);
        }

        if self.is_calm || self.dice.pick(&[false, true]) {
            self.finish_marking();
        }
    }

    /// Lets the course staff write something, or nothing.
    fn decide(&mut self) {
        let student = self.dice.pick(&STUDENTS);
        let choices = if self.is_calm { 4 } else { 9 };
        match self.dice.below(choices) {
            0 => {}
            1 | 2 => self.mark(student),
            3 => STUDENTS.into_iter().for_each(|student| self.mark(student)),
            4 => self.desk.keep_copy(),
            5 | 6 => {
                if self.desk.bring_back_copy() {
                    self.count("stale copy");
                }
                self.mark(student);
            }
            _ => self.adjust(student),
        }
    }

    fn mark(&mut self, student: &'static str) {
        let description = self.desk.mark(&self.class, student);
        self.count("hand mark");
        self.log.push(description);
    }

    fn adjust(&mut self, student: &'static str) {
        let has_teams = self.lms.source.names_teams();
        let description = self.desk.adjust(student, has_teams, &mut self.dice);
        self.count("adjustment");
        self.log.push(description);
    }

    fn draw_event(&mut self) -> Event {
        use Event::*;
        let events = [
            Upload,
            Upload,
            Upload,
            RewriteAnswer,
            RewriteAnswer,
            Move,
            Move,
            AddOrRemoveExercise,
            Reweight,
            Rescale,
            ChangeRule,
            Reveal,
            Nothing,
            PartialDownload,
            Unsubmitted,
            Reopen,
        ];
        let source = self.lms.source;
        let is_calm = self.is_calm;

        let event = self.dice.pick(&events);
        let is_possible = match event {
            Upload | RewriteAnswer | Reweight | Rescale | Nothing => true,
            // On Gradescope, a student who moves keeps the earlier submissions of their old group.
            Move if source == Source::Gradescope && is_calm => !self.lms.has_resubmissions(),
            Move => source != Source::Anonymous,
            AddOrRemoveExercise => !is_calm || self.changes_exercises,
            ChangeRule => !is_calm || !self.changes_exercises,
            Reveal => source == Source::Anonymous,
            PartialDownload => !is_calm,
            Unsubmitted | Reopen => !is_calm && source.has_worksheet(),
        };
        if is_possible { event } else { Upload }
    }

    /// Changes the course or the LMS, and returns the files that the instructor then has.
    fn happen(&mut self) -> Delivery {
        let event = self.draw_event();
        self.count(&format!("{event:?}"));
        let group = self.dice.below(self.lms.group_count());
        let is_heads = self.dice.pick(&[false, true]);

        match event {
            Event::Upload => self.lms.hand_in(group, &mut self.dice),
            Event::RewriteAnswer => self.lms.rewrite_answer(group, &mut self.dice),
            Event::Move => {
                self.lms.move_student(self.dice.below(STUDENTS.len()));
                if is_heads && self.lms.source.names_teams() {
                    return self.lms.teams_alone();
                }
            }
            Event::AddOrRemoveExercise => {
                self.plan.has_beta ^= true;
                let needs_download = self.plan.has_beta && self.is_calm;
                if is_heads && !needs_download {
                    return Delivery::default();
                }
            }
            Event::Reweight => {
                self.plan.maximum = 60 - self.plan.maximum;
                return Delivery::default();
            }
            Event::Rescale => {
                self.plan.scale = 300 - self.plan.scale;
                return Delivery::default();
            }
            Event::ChangeRule => {
                self.plan.is_best ^= true;
                return Delivery::default();
            }
            Event::Reveal => self.lms.is_revealed = true,
            Event::Nothing => return Delivery::default(),
            Event::PartialDownload => {
                let uploader = self.dice.below(self.lms.group_count());
                self.lms.hand_in(uploader, &mut self.dice);
                return self.lms.download(Some(group), is_heads);
            }
            Event::Unsubmitted => {
                self.lms.hand_in(group, &mut self.dice);
                self.lms.set_stage(group, Stage::Unsubmitted);
            }
            Event::Reopen => self.lms.set_stage(group, Stage::Reopened),
        }
        self.lms.download(None, is_heads)
    }

    /// Runs `cohort` on a download or a roster, and otherwise `rescore`.
    fn run(&mut self, delivery: Delivery) {
        let description = format!("run {:?} on {}", self.plan, delivery.describe());
        self.log.push(description);
        self.desk.save(&self.class, self.plan.scale);

        let mut result = self
            .class
            .run(self.plan, &delivery, delivery.needs_cohort());
        if matches!(
            &result,
            Err(CohortError::Update(
                crate::update::UpdateError::AddedExercise { .. }
            ))
        ) {
            self.count("rescore stopped");
            result = self.class.run(self.plan, &delivery, true);
        }
        result.unwrap();
        self.desk.look_at(&self.class, self.plan.maximum);
    }

    /// Marks all who wait for it, and adjusts one mark.
    fn finish_marking(&mut self) {
        for student in STUDENTS {
            let concerns = &self.outcome(student).concerns;
            if concerns.contains(&RemarkKind::Awaiting) || concerns.contains(&RemarkKind::Decision)
            {
                self.mark(student);
            }
        }
        if !self.plan.is_best {
            let student = self.dice.pick(&STUDENTS);
            self.adjust(student);
        }
        self.run(Delivery::default());
    }

    fn outcome(&self, student: &str) -> &Outcome {
        &self.class.state.marks[&StudentId::new(student)]
    }

    /// Compares the marks with those of a new class.
    fn compare(&mut self) {
        let new = self.desk.build_anew(&self.lms, self.plan);

        for (index, student) in STUDENTS.into_iter().enumerate() {
            let id = StudentId::new(student);
            let outcome = self.outcome(student).clone();
            let expected = &new.state.marks[&id];
            let is_listed = !outcome.concerns.is_empty();

            self.count("students");
            if !is_listed && outcome.marks.overall.is_some() {
                self.count("marks that are not listed");
            }
            if outcome.marks != expected.marks {
                assert!(is_listed, "{student}: {outcome:?} should be {expected:?}");
                self.count("listed marks that differ");
            }

            let has_dropped_work = self.plan.has_beta && self.lms.has_dropped_exercise(index);
            if self.is_calm && !has_dropped_work {
                self.count("calm students");

                // The best attempt is unknown while the marker has read only one of several answers.
                let has_unread_answer = self.plan.is_best
                    && self.lms.has_resubmitted(index)
                    && outcome.concerns == [RemarkKind::Held, RemarkKind::Unread].into();
                if is_listed && !has_unread_answer {
                    self.count(LISTED);
                    eprintln!(
                        "{}: {student} is listed: {:?}",
                        self.log[0], outcome.concerns
                    );
                }
            }
        }
    }
}

impl Drop for Sequence {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.log.join("\n"));
        }
    }
}

#[test]
fn changed_classes_agree_with_new_ones() {
    let seeds = moulinette_model::testing::seeds(200);

    let mut tally = Tally::new();
    for seed in seeds.clone() {
        let mut sequence = Sequence::new(seed);
        sequence.play();
        sequence.compare();
        for (what, count) in &sequence.tally {
            *tally.entry(what.clone()).or_default() += count;
        }
    }

    let listed = tally.remove(LISTED).unwrap_or(0);
    let calm = tally.get("calm students").copied().unwrap_or(0);
    eprintln!("{tally:#?}");
    eprintln!("No mark differs unless it is listed. Listed in calm sequences: {listed} of {calm}.");
    assert!(100 * listed <= calm, "more than 1 % are listed");
    assert!(
        seeds.count() < 200 || tally.len() == 26,
        "a kind of step never ran"
    );
}
