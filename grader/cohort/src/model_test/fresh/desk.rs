//! The files that the course staff write, and what each author really saw.

use std::collections::BTreeMap;

use super::lms::{Delivery, Lms, STUDENTS};
use super::runs::{Directory, Plan};
use crate::Student;
use crate::class::marker_files::entry::{Action, Entry};
use crate::class::marker_files::{MarkerFiles, files_about};
use crate::model_test::Dice;
use moulinette_model::points::Points;
use moulinette_score::testing::exercise_id;

const ADJUSTMENTS: &str = "class/adjustments.toml";

/// A student's line in the outputs of the last run.
#[derive(Debug, Clone, Default)]
struct Shown {
    student: Student,
    /// The IDs of the works, in the order of the attempts.
    attempts: Vec<u32>,
    /// The number of the attempt that counts.
    counted: Option<usize>,
}

#[derive(Debug)]
struct HandMark {
    /// The name of the team, or the ID of a student without a team.
    owner: String,
    action: Action,
    /// The work that was marked. There is none for an absentee.
    work: Option<u32>,
}

/// The class as a marker sees it.
#[derive(Clone, Default)]
struct View {
    shown: BTreeMap<String, Shown>,
    maximum: u32,
}

#[derive(Debug)]
struct Adjustment {
    /// `student` or `team`, and its name.
    subject: (&'static str, String),
    /// `mark` or `points`, and its number in percent.
    change: (&'static str, i64),
    works: Vec<u32>,
}

impl Adjustment {
    /// Returns its entry for the student or team `name`, with its number converted to `scale`.
    fn entry(&self, key: &str, name: &str, scale: u32) -> String {
        let (field, percent) = self.change;
        let number = percent * i64::from(scale) / 100;
        format!("[[adjustment]]\n{key} = '{name}'\n{field} = {number}\nreason = 'Example'\n")
    }
}

#[derive(Default)]
pub struct Desk {
    current: View,
    /// An earlier copy of the class, in which the marker may go on working.
    kept: Option<View>,
    hand_marks: Vec<HandMark>,
    adjustments: Vec<Adjustment>,
    /// Makes all points differ.
    counter: u32,
}

impl Shown {
    fn counted_work(&self) -> Option<u32> {
        match self.counted {
            Some(number) => Some(self.attempts[number - 1]),
            None => self.attempts.last().copied(),
        }
    }
}

impl Desk {
    /// Reads the outputs of a run, in which the criterion has this `maximum`.
    pub fn look_at(&mut self, class: &Directory, maximum: u32) {
        let state = &class.state;
        self.current.maximum = maximum;

        for student in &state.students {
            let uploads = student.attempts.iter().map(|it| state.upload_of(it));
            let shown = Shown {
                student: student.clone(),
                attempts: uploads
                    .map(|upload| class.works[&upload.version()])
                    .collect(),
                counted: state.marks[&student.id].attempt,
            };
            self.current.shown.insert(student.id.to_string(), shown);
        }
    }

    pub fn save(&self, class: &Directory, scale: u32) {
        let mut text = String::new();
        for adjustment in &self.adjustments {
            let (key, name) = &adjustment.subject;
            text += &adjustment.entry(key, name, scale);
        }
        class.fixture.write(ADJUSTMENTS, &text);
    }

    pub fn keep_copy(&mut self) {
        self.kept = Some(self.current.clone());
    }

    /// Goes on with the copy that was kept, if there is one. Without one, keeps one.
    pub fn bring_back_copy(&mut self) -> bool {
        let Some(kept) = self.kept.clone() else {
            self.keep_copy();
            return false;
        };
        self.current = kept;
        true
    }

    /// Gives points to the student `id`, or to their team.
    pub fn mark(&mut self, class: &Directory, id: &str) -> String {
        self.counter += 1;
        let shown = &self.current.shown[id];
        let student = &shown.student;

        let action = points(f64::from(self.counter) / 4.0, self.current.maximum);
        class.append(student, &student.counted_version(), action.clone());

        let owner = if student.team.is_empty() {
            id
        } else {
            &student.team
        };
        let mark = HandMark {
            owner: owner.to_owned(),
            action,
            work: shown.counted_work(),
        };
        let description = format!("{mark:?}");
        self.hand_marks.push(mark);
        description
    }

    /// Sets the mark of `student`, or takes points from them or from their team.
    pub fn adjust(&mut self, student: &str, has_teams: bool, dice: &mut Dice) -> String {
        self.counter += 1;
        let shown = &self.current.shown[student];

        // Odd numbers stay distinct from doubled ones.
        let percent = i64::from(2 * self.counter + 1);
        let mut adjustment = Adjustment {
            subject: ("student", student.to_owned()),
            change: ("points", -percent),
            works: shown.attempts.clone(),
        };
        match dice.below(3) {
            0 => {
                adjustment.change = ("mark", percent);
                adjustment.works = Vec::from_iter(shown.counted_work());
            }
            1 if has_teams => adjustment.subject = ("team", shown.student.team.clone()),
            _ => {}
        }

        let description = format!("{adjustment:?}");
        self.adjustments.push(adjustment);
        description
    }

    /// Builds a new class with the same decisions. Each decision names a student, and the attempt
    /// that its author saw. The decisions for other work are left out.
    pub fn build_anew(&self, lms: &Lms, plan: Plan) -> Directory {
        let mut new = Directory::new();
        new.run(plan, &lms.kept_attempts(), true).unwrap();

        let mut adjustments = String::new();
        for (student, id) in STUDENTS.into_iter().enumerate() {
            let attempts = lms.attempts_of(student);
            // A team of joint authors has whatever name the class gives it.
            let team = lms
                .team_of(student)
                .unwrap_or(&self.current.shown[id].student.team);

            for owner in [id, team] {
                self.copy_hand_marks(owner, &new, id, &attempts);
            }

            for adjustment in &self.adjustments {
                if ![id, team].contains(&adjustment.subject.1.as_str()) {
                    continue;
                }
                for number in numbers(&adjustment.works, &attempts) {
                    adjustments += &adjustment.entry("student", id, plan.scale);
                    adjustments.extend(number.map(|it| format!("attempt = {it}\n")));
                }
            }
        }

        new.fixture.write(ADJUSTMENTS, &adjustments);
        new.run(plan, &Delivery::default(), false).unwrap();
        new
    }

    /// Gives the hand marks of `owner` to the student `id` of the `new` class, whose attempts have
    /// these `works`.
    fn copy_hand_marks(&self, owner: &str, new: &Directory, id: &str, works: &[u32]) {
        let student = new.student(id);
        for mark in self.hand_marks.iter().filter(|mark| mark.owner == owner) {
            for number in numbers(mark.work.as_slice(), works) {
                let version = new.state.version_of(student, number);
                new.append(student, &version, mark.action.clone());
            }
        }
    }
}

impl Directory {
    pub fn student(&self, id: &str) -> &Student {
        let mut students = self.state.students.iter();
        students.find(|student| student.id.as_str() == id).unwrap()
    }

    /// Saves a marker's `action` on the work that counts for the student `id`.
    pub fn mark(&self, id: &str, action: Action) {
        let student = self.student(id);
        self.append(student, &student.counted_version(), action);
    }

    /// Saves a marker's `action` on this `version` of the work of `student`, or of their team.
    fn append(&self, student: &Student, version: &str, action: Action) {
        let dir = self.fixture.path("class");
        let files = MarkerFiles::read_for(&dir, Some(student)).unwrap();

        let marker = "bob".parse().unwrap();
        let id = files.history(student).entries.len().to_string();
        let entry = Entry::new(&marker, &id, version, &exercise_id("alpha"), action);

        let file = files_about(student).pop().unwrap();
        files.append(&dir, &file, &[entry]).unwrap();
    }
}

/// Returns the action that gives `start` out of `maximum` points for `alpha/design`.
pub fn points(start: f64, maximum: u32) -> Action {
    Action::Points {
        criterion: "design".parse().unwrap(),
        start: Some(Points::rounded(start)),
        maximum: Points::rounded(maximum.into()),
    }
}

/// Returns the numbers of the `judged` works among `attempts`. A decision on somebody who is still
/// absent needs no number.
fn numbers(judged: &[u32], attempts: &[u32]) -> Vec<Option<usize>> {
    if judged.is_empty() && attempts.is_empty() {
        return vec![None];
    }
    let numbered = (1..).zip(attempts);
    let kept = numbered.filter(|(_, work)| judged.contains(work));
    kept.map(|(number, _)| Some(number)).collect()
}
