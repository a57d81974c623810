//! Compares the totals of random terms with a model in integers, which shares no code with them.
//!
//! `MOULINETTE_TESTS_TERMS=0..1000` selects the seeds.

use std::collections::{BTreeMap, BTreeSet};
use std::env;

use super::fixture::{COURSE, Command, Fixture, Handed, read_catalog};
use super::model::{Policy, Work};
use crate::{CohortError, Term};

mod scenarios;

const NAMES: [&str; 5] = ["a", "b", "c", "d", "e"];
const STUDENTS: [&str; 8] = ["s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7"];
const DAY: i64 = 24 * 60;
const GRACE: i64 = 30;

/// Grades the assignment `name` in a fixture of its own. Each upload is an owner and the checks that pass.
fn grade(
    course: &str,
    name: &'static str,
    roster: &str,
    uploads: &[(&'static str, u8)],
) -> Fixture {
    let fixture = Fixture::new();
    add(&fixture, course, name, roster, uploads);
    fixture
}

fn add(
    fixture: &Fixture,
    course: &str,
    name: &'static str,
    roster: &str,
    uploads: &[(&'static str, u8)],
) {
    let upload = |&(owner, passes)| {
        Handed::Upload(
            owner,
            Work {
                id: fixture.revision(),
                passes,
            },
        )
    };
    let command = Command {
        handed: uploads.iter().map(upload).collect(),
        roster: Some(roster.to_owned()).filter(|roster| !roster.is_empty()),
        policy: Some(Policy {
            points: 33,
            ..Policy::COURSE
        }),
        course: Some(course.to_owned()),
        assignment: Some(name),
        ..Command::named("cohort")
    };
    fixture.run(&command, &BTreeMap::new(), None).0.unwrap();
}

fn open<'a>(classes: impl IntoIterator<Item = &'a Fixture>) -> Result<Term, CohortError> {
    let dirs = Vec::from_iter(classes.into_iter().map(|fixture| fixture.path("class")));
    Term::open(&dirs, &COURSE, &COURSE, &|course, _| {
        Ok(read_catalog(course).as_ref().clone())
    })
}

/// Writes the term into `class` of a new fixture, where [`Fixture::columns`] finds its grades.
fn combine<'a>(classes: impl IntoIterator<Item = &'a Fixture>) -> Result<Fixture, CohortError> {
    let (term, output) = (open(classes)?, Fixture::new());
    term.publish(&mut term.totals()?, &output.path("class"))?;
    Ok(output)
}

/// Times are minutes after the start of 2027, and weights are eighths.
#[derive(Debug)]
struct Plan {
    scale: i64,
    drops: usize,
    budget: i64,
    /// The weight of each assignment, and its due dates in the sections 0 and 1.
    assignments: Vec<(i64, [i64; 2])>,
    /// Each student's section, and their work on each assignment.
    students: Vec<(usize, Vec<Part>)>,
}

#[derive(Debug, Clone, Copy)]
struct Part {
    /// The checks that pass, and the minutes after the student's own due date.
    upload: Option<(u8, i64)>,
    extension: i64,
    is_excused: bool,
    /// Whether an adjustment sets the mark to 5.
    is_replaced: bool,
}

impl Plan {
    fn draw(seed: u64) -> Self {
        let mut random = blake3::Hasher::new()
            .update(&seed.to_le_bytes())
            .finalize_xof();
        let mut pick = |values: &[i64]| {
            let mut byte = [0];
            random.fill(&mut byte);
            values[usize::from(byte[0]) % values.len()]
        };
        let count = pick(&[1, 2, 3, 4, 5, 5]);
        let assignments = Vec::from_iter((0..count).map(|_| {
            let dues = [0, 1].map(|_| pick(&[10, 11, 13, 14, 20]) * DAY);
            (pick(&[1, 4, 8, 8, 8, 16, 20]), dues)
        }));
        let delays = [
            -DAY,
            0,
            GRACE,
            GRACE + 1,
            DAY,
            DAY + 1,
            2 * DAY,
            3 * DAY - 1,
            5 * DAY,
            5 * DAY + 1,
            8 * DAY,
        ];
        let students = STUDENTS.map(|_| {
            let section = pick(&[0, 1]) as usize;
            let parts = (0..count).map(|_| Part {
                upload: (pick(&[0, 1, 1, 1, 1, 1]) == 1)
                    .then(|| (pick(&[0, 1, 3, 4, 5, 7, 13, 15, 15]) as u8, pick(&delays))),
                extension: pick(&[0, 0, 0, 0, 2]),
                is_excused: pick(&[0, 0, 0, 0, 0, 1]) == 1,
                is_replaced: pick(&[0, 0, 0, 0, 0, 0, 0, 1]) == 1,
            });
            (section, parts.collect())
        });
        Self {
            scale: pick(&[100, 20, 6]),
            drops: pick(&[0, 1, 1, 2, 5]) as usize,
            budget: pick(&[0, 1, 3, 3, 7]),
            assignments,
            students: students.into(),
        }
    }

    fn due(&self, student: usize, at: usize) -> i64 {
        let (section, parts) = &self.students[student];
        self.assignments[at].1[*section] + parts[at].extension * DAY
    }

    /// Returns the line that `grades.csv` must have for a student.
    fn expect(&self, student: usize, seen: &mut BTreeSet<&str>) -> String {
        let (parts, count) = (&self.students[student].1, self.assignments.len());
        // Columns, and so all ties, follow the assignments' own due dates.
        let mut columns = Vec::from_iter(0..count);
        columns.sort_by_key(|at| self.assignments[*at].1[0]);
        let mut by_due = columns.clone();
        by_due.sort_by_key(|at| self.due(student, *at));
        seen.extend((by_due != columns).then_some("own order"));
        let (mut marks, mut left) = (vec![None; count], self.budget);
        for at in by_due.into_iter().filter(|at| !parts[*at].is_excused) {
            let (passes, delay) = parts[at].upload.unwrap_or((0, 0));
            let late = if delay > GRACE {
                (delay + DAY - 1) / DAY
            } else {
                0
            };
            if parts[at].is_replaced {
                seen.extend((late > 0 && left > 0).then_some("late but replaced"));
                marks[at] = Some(500);
                continue;
            }
            let free = late.min(left);
            left -= free;
            seen.extend((0 < free && free < late).then_some("partly free"));
            seen.extend((late > 5 && late - free <= 5).then_some("saved from zero"));
            let kept = if late - free > 5 {
                0
            } else {
                (100 - 15 * (late - free)).max(40)
            };
            let tenths = 165 * i64::from((passes & 3).count_ones())
                + 335 * i64::from((passes >> 2).count_ones());
            marks[at] = Some((tenths * kept * self.scale + 500) / 1000);
        }
        let (mut counted, mut dropped) = (columns.clone(), Vec::new());
        counted.retain(|at| marks[*at].is_some());
        while dropped.len() < self.drops && counted.len() > 1 {
            let lowest = *counted
                .iter()
                .min_by_key(|at| (marks[**at], -self.assignments[**at].0))
                .unwrap();
            counted.retain(|at| *at != lowest);
            seen.extend(
                counted
                    .iter()
                    .any(|at| marks[*at] == marks[lowest])
                    .then_some("tied drop"),
            );
            dropped.push(lowest);
        }
        let weights: i64 = counted.iter().map(|at| self.assignments[*at].0).sum();
        let sum: i64 = counted
            .iter()
            .map(|at| self.assignments[*at].0 * marks[*at].unwrap())
            .sum();
        let total = (2 * sum + weights).checked_div(2 * weights);
        seen.extend(total.is_none().then_some("all excused"));
        seen.extend((weights > 0 && 2 * (sum % weights) == weights).then_some("half"));
        let show = |mark: Option<i64>| {
            mark.map(|mark| format!("{}.{:02}", mark / 100, mark % 100))
                .unwrap_or_default()
        };
        let mut cells = vec![
            STUDENTS[student].to_owned(),
            show(total),
            total
                .map(|total| (total >= 50 * self.scale).to_string())
                .unwrap_or_default(),
            Vec::from_iter(
                columns
                    .iter()
                    .filter(|at| dropped.contains(at))
                    .map(|at| NAMES[*at]),
            )
            .join("|"),
            (self.budget - left).to_string(),
        ];
        cells.extend(marks.into_iter().map(show));
        cells.join(" ")
    }

    fn grade(&self, at: usize) -> Fixture {
        let time = |minutes: i64| {
            format!(
                "2027-01-{:02}T{:02}:{:02}:00Z",
                1 + minutes / DAY,
                minutes % DAY / 60,
                minutes % 60
            )
        };
        let mut course = format!(
            "scale = {}\npass_mark = 50\nletter = [{{ letter = 'A', from = 0 }}]\n\
             term = {{ drop_lowest = {}, free_late_days = {} }}\n\
             late = {{ grace_minutes = {GRACE}, percent_per_day = 15, max_days = 5, floor = 40 }}\n",
            self.scale, self.drops, self.budget
        );
        for (name, (weight, dues)) in NAMES.iter().zip(&self.assignments) {
            let (weight, [due, other]) = (*weight as f64 / 8.0, dues.map(time));
            course += &format!(
                "[[assignment]]\nname = '{name}'\nexercises = ['ex']\nweight = {weight}\ndue = {due}\nsections.g1 = {other}\n"
            );
        }
        let (mut roster, mut decisions) = (
            "id,section,extension_days,submitted_at\n".to_owned(),
            String::new(),
        );
        let mut uploads = Vec::new();
        for (student, (id, (section, parts))) in
            STUDENTS.into_iter().zip(&self.students).enumerate()
        {
            let part = parts[at];
            let submitted = part
                .upload
                .map(|(_, delay)| time(self.due(student, at) + delay));
            roster += &format!(
                "{id},G{section},{},{}\n",
                part.extension,
                submitted.unwrap_or_default()
            );
            uploads.extend(part.upload.map(|(passes, _)| (id, passes)));
            if part.is_excused {
                decisions += &format!("[[excuse]]\nstudent = '{id}'\nreason = 'Example'\n");
            } else if part.is_replaced {
                let exercise = if student % 2 == 0 {
                    "exercise = 'ex'"
                } else {
                    ""
                };
                decisions += &format!(
                    "[[adjustment]]\nstudent = '{id}'\n{exercise}\nmark = 5\nreason = 'Example'\n"
                );
            }
        }
        let fixture = Fixture::new();
        fixture.write("class/adjustments.toml", &decisions);
        add(&fixture, &course, NAMES[at], &roster, &uploads);
        fixture
    }
}

#[test]
fn random_terms_agree_with_the_model() {
    let range = env::var("MOULINETTE_TESTS_TERMS").unwrap_or_else(|_| "0..40".to_owned());
    let (from, to) = range.split_once("..").expect("a range such as 0..1000");
    let mut seen = BTreeSet::new();
    for seed in from.parse().unwrap()..to.parse().unwrap() {
        let plan = Plan::draw(seed);
        let count = plan.assignments.len();
        let classes = Vec::from_iter((0..count).rev().map(|at| plan.grade(at)));
        let columns = [
            &["id", "mark", "passed", "dropped", "free_late_days_used"],
            &NAMES[..count],
        ]
        .concat();
        let expected =
            Vec::from_iter((0..STUDENTS.len()).map(|student| plan.expect(student, &mut seen)));
        assert_eq!(
            combine(&classes).unwrap().columns(&columns),
            expected,
            "seed {seed}: {plan:?}"
        );
    }
    assert_eq!(seen.len(), 7, "a kind of case never came up: {seen:?}");
}
