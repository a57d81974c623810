//! Compares the totals of random terms with a model in integers, which shares no code with them.
//!
//! `MOULINETTE_TESTS_TERMS=0..1000` selects the seeds.

use std::collections::{BTreeMap, BTreeSet};
use std::env;

use super::fixture::{COURSE, Fixture, read_catalog};
use super::model::{Command, Handed, Policy, Work};
use crate::{CohortError, Term};

mod categories;
mod scenarios;

const NAMES: [&str; 5] = ["a", "b", "c", "d", "e"];
const STUDENTS: [&str; 8] = ["s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7"];
const DAY: i64 = 24 * 60;
const GRACE: i64 = 30;
/// Minutes after a due date, around each limit of the late policy.
const DELAYS: [i64; 11] = [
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

/// Grades the assignment `name` in a fixture of its own. Each upload is an owner and the checks
/// that pass.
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

/// Grades more uploads into the class of `fixture`. An empty `roster` stands for none.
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
    let term = open(classes)?;
    let output = Fixture::new();
    term.publish(&mut term.totals()?, &output.path("class"))?;
    Ok(output)
}

/// Times are minutes after the start of 2027, and weights are eighths.
#[derive(Debug)]
struct Plan {
    scale: i64,
    drops: usize,
    budget: i64,
    /// The most free days per assignment, unless it has its own limit.
    limit: i64,
    /// The weights of the two categories, if there are any. Only the first drops marks.
    categories: Option<[i64; 2]>,
    assignments: Vec<PlannedAssignment>,
    students: Vec<PlannedStudent>,
}

#[derive(Debug)]
struct PlannedAssignment {
    weight: i64,
    /// The due dates in the sections 0 and 1.
    dues: [i64; 2],
    limit: Option<i64>,
    category: usize,
}

#[derive(Debug)]
struct PlannedStudent {
    section: usize,
    /// The work on each assignment.
    parts: Vec<Part>,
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

/// A source of choices that depend only on a seed.
struct Dice(blake3::OutputReader);

impl Dice {
    fn new(seed: u64) -> Self {
        Self(
            blake3::Hasher::new()
                .update(&seed.to_le_bytes())
                .finalize_xof(),
        )
    }

    fn pick<T: Copy>(&mut self, values: &[T]) -> T {
        let mut byte = [0];
        self.0.fill(&mut byte);
        values[usize::from(byte[0]) % values.len()]
    }
}

/// The rare kinds of cases that the random terms have contained.
#[derive(Debug, Default)]
struct Coverage(BTreeSet<&'static str>);

impl Coverage {
    fn note(&mut self, kind: &'static str, has_come_up: bool) {
        if has_come_up {
            self.0.insert(kind);
        }
    }
}

impl Part {
    fn draw(dice: &mut Dice) -> Self {
        let mut upload = None;
        let is_handed_in = dice.pick(&[0, 1, 1, 1, 1, 1]) == 1;
        if is_handed_in {
            let passes = dice.pick(&[0, 1, 3, 4, 5, 7, 13, 15, 15]);
            upload = Some((passes, dice.pick(&DELAYS)));
        }
        Self {
            upload,
            extension: dice.pick(&[0, 0, 0, 0, 2]),
            is_excused: dice.pick(&[0, 0, 0, 0, 0, 1]) == 1,
            is_replaced: dice.pick(&[0, 0, 0, 0, 0, 0, 0, 1]) == 1,
        }
    }

    /// Returns the entry of `adjustments.toml` for this work of the student with this index.
    fn decision(&self, student: usize) -> String {
        let id = STUDENTS[student];
        if self.is_excused {
            return format!("[[excuse]]\nstudent = '{id}'\nreason = 'Example'\n");
        }
        if !self.is_replaced {
            return String::new();
        }
        // There is only one exercise, so both forms replace the whole mark.
        let exercise = if student.is_multiple_of(2) {
            "exercise = 'ex'"
        } else {
            ""
        };
        format!("[[adjustment]]\nstudent = '{id}'\n{exercise}\nmark = 5\nreason = 'Example'\n")
    }
}

impl Plan {
    fn draw(seed: u64) -> Self {
        let mut dice = Dice::new(seed);

        let mut assignments = Vec::new();
        for _ in 0..dice.pick(&[1, 2, 3, 4, 5, 5]) {
            let dues = [0, 1].map(|_| dice.pick(&[10, 11, 13, 14, 20]) * DAY);
            let weight = dice.pick(&[1, 4, 8, 8, 8, 16, 20]);
            assignments.push(PlannedAssignment {
                weight,
                dues,
                limit: dice.pick(&[None, None, None, Some(0), Some(3)]),
                category: dice.pick(&[0, 0, 1]),
            });
        }

        let mut students = Vec::new();
        for _ in STUDENTS {
            let section = dice.pick(&[0, 1]);
            let parts = assignments.iter().map(|_| Part::draw(&mut dice)).collect();
            students.push(PlannedStudent { section, parts });
        }

        Self {
            scale: dice.pick(&[100, 20, 6]),
            drops: dice.pick(&[0, 1, 1, 2, 5]),
            budget: dice.pick(&[0, 1, 3, 3, 7]),
            limit: dice.pick(&[1, 2, 365, 365]),
            categories: dice.pick(&[None, None, Some([1, 9]), Some([30, 70])]),
            assignments,
            students,
        }
    }

    fn due(&self, student: usize, assignment: usize) -> i64 {
        let PlannedStudent { section, parts } = &self.students[student];
        self.assignments[assignment].dues[*section] + parts[assignment].extension * DAY
    }

    /// Returns the line that `grades.csv` must have for a student.
    fn expect(&self, student: usize, coverage: &mut Coverage) -> String {
        // Columns, and so all ties, follow the assignments' own due dates.
        let mut columns: Vec<usize> = (0..self.assignments.len()).collect();
        columns.sort_by_key(|&assignment| self.assignments[assignment].dues[0]);

        let (marks, free_days_used) = self.marks(student, &columns, coverage);
        let (counted, total) = match self.categories {
            Some(weights) => self.by_category(weights, &marks, &columns, coverage),
            None => {
                let counted = self.without_lowest(&marks, &columns, coverage);
                let total = self.weighted_mean(&marks, &counted, coverage);
                (counted, total)
            }
        };

        let mut dropped = Vec::new();
        for assignment in columns {
            if marks[assignment].is_some() && !counted.contains(&assignment) {
                dropped.push(NAMES[assignment]);
            }
        }
        let passed = match total {
            Some(total) => (total >= 50 * self.scale).to_string(),
            None => String::new(),
        };

        let mut cells = vec![
            STUDENTS[student].to_owned(),
            show_mark(total),
            passed,
            dropped.join("|"),
            free_days_used.to_string(),
        ];
        cells.extend(marks.into_iter().map(show_mark));
        cells.join(" ")
    }

    /// Returns the student's mark in hundredths for each assignment that is not excused, and the
    /// number of free days that they use.
    fn marks(
        &self,
        student: usize,
        columns: &[usize],
        coverage: &mut Coverage,
    ) -> (Vec<Option<i64>>, i64) {
        let mut by_own_due = columns.to_vec();
        by_own_due.sort_by_key(|&assignment| self.due(student, assignment));
        coverage.note("own order", by_own_due != columns);

        let mut marks = vec![None; columns.len()];
        let mut days_left = self.budget;
        for assignment in by_own_due {
            let part = self.students[student].parts[assignment];
            if part.is_excused {
                continue;
            }
            let (passes, delay) = part.upload.unwrap_or((0, 0));
            let days_late = if delay > GRACE {
                (delay + DAY - 1) / DAY
            } else {
                0
            };
            if part.is_replaced {
                coverage.note("late but replaced", days_late > 0 && days_left > 0);
                marks[assignment] = Some(500);
                continue;
            }

            let limit = self.assignments[assignment].limit.unwrap_or(self.limit);
            let free_days = days_late.min(days_left).min(limit);
            coverage.note("limited", free_days < days_late.min(days_left));
            let charged_days = days_late - free_days;
            days_left -= free_days;
            coverage.note("partly free", free_days > 0 && charged_days > 0);
            coverage.note("saved from zero", days_late > 5 && charged_days <= 5);
            marks[assignment] = Some(self.mark(passes, charged_days));
        }
        (marks, self.budget - days_left)
    }

    /// Returns the mark in hundredths. `passes` has a bit for each of the four checks: the low two
    /// are worth 16.5 points each, and the others 33.5.
    fn mark(&self, passes: u8, charged_days: i64) -> i64 {
        let kept_percent = if charged_days > 5 {
            0
        } else {
            (100 - 15 * charged_days).max(40)
        };
        let tenths = 165 * i64::from((passes & 3).count_ones())
            + 335 * i64::from((passes >> 2).count_ones());
        (tenths * kept_percent * self.scale + 500) / 1000
    }

    /// Returns the assignments that count: those that are neither excused nor dropped.
    fn without_lowest(
        &self,
        marks: &[Option<i64>],
        columns: &[usize],
        coverage: &mut Coverage,
    ) -> Vec<usize> {
        let mut counted = columns.to_vec();
        counted.retain(|&assignment| marks[assignment].is_some());

        for _ in 0..self.drops {
            if counted.len() <= 1 {
                break;
            }
            let lowest = *counted
                .iter()
                .min_by_key(|&&assignment| {
                    (marks[assignment], -self.assignments[assignment].weight)
                })
                .unwrap();
            counted.retain(|&assignment| assignment != lowest);
            let is_tie = counted.iter().any(|&other| marks[other] == marks[lowest]);
            coverage.note("tied drop", is_tie);
        }
        counted
    }

    /// Returns the mean of the `counted` marks, rounded half up, or `None` if there are none.
    fn weighted_mean(
        &self,
        marks: &[Option<i64>],
        counted: &[usize],
        coverage: &mut Coverage,
    ) -> Option<i64> {
        let mut weights = 0;
        let mut sum = 0;
        for &assignment in counted {
            let weight = self.assignments[assignment].weight;
            weights += weight;
            sum += weight * marks[assignment].unwrap();
        }
        coverage.note("all excused", weights == 0);
        coverage.note("half", weights > 0 && 2 * (sum % weights) == weights);
        (2 * sum + weights).checked_div(2 * weights)
    }

    /// Returns the assignments that count, and the total of categories with these `weights`.
    fn by_category(
        &self,
        weights: [i64; 2],
        marks: &[Option<i64>],
        columns: &[usize],
        coverage: &mut Coverage,
    ) -> (Vec<usize>, Option<i64>) {
        let mut all_counted = Vec::new();
        let (mut numerator, mut denominator, mut shares) = (0, 1, 0);
        for (category, share) in weights.into_iter().enumerate() {
            let mut counted = columns.to_vec();
            counted.retain(|&at| self.assignments[at].category == category && marks[at].is_some());
            if category == 0 {
                counted = self.without_lowest(marks, &counted, coverage);
            }
            coverage.note("empty category", counted.is_empty());
            if counted.is_empty() {
                continue;
            }

            // Add `share * sum / weight` to the fraction.
            let weight_of = |at: usize| self.assignments[at].weight;
            let weight: i64 = counted.iter().map(|&at| weight_of(at)).sum();
            let sum: i64 = counted
                .iter()
                .map(|&at| weight_of(at) * marks[at].unwrap())
                .sum();
            numerator = numerator * weight + share * sum * denominator;
            denominator *= weight;
            shares += share;
            all_counted.extend(counted);
        }

        let divisor = denominator * shares;
        (
            all_counted,
            (2 * numerator + divisor).checked_div(2 * divisor),
        )
    }

    fn course_toml(&self) -> String {
        let drops = match self.categories {
            Some([first, second]) => format!(
                "category = [{{ name = 'c0', weight = {first}, drop_lowest = {} }}, {{ name = 'c1', weight = {second} }}]",
                self.drops
            ),
            None => format!("drop_lowest = {}", self.drops),
        };
        let mut course = format!(
            "scale = {}\npass_mark = 50\nletter = [{{ letter = 'A', from = 0 }}]\n\
             term = {{ {drops}, free_late_days = {}, max_free_late_days = {} }}\n\
             late = {{ grace_minutes = {GRACE}, percent_per_day = 15, max_days = 5, floor = 40 }}\n",
            self.scale, self.budget, self.limit
        );
        for (name, assignment) in NAMES.iter().zip(&self.assignments) {
            let weight = assignment.weight as f64 / 8.0;
            let due = show_time(assignment.dues[0]);
            let section_due = show_time(assignment.dues[1]);
            course += &format!(
                "[[assignment]]\nname = '{name}'\nexercises = ['ex']\nweight = {weight}\ndue = {due}\nsections.g1 = {section_due}\n"
            );
            if let Some(limit) = assignment.limit {
                course += &format!("max_free_late_days = {limit}\n");
            }
            if self.categories.is_some() {
                course += &format!("category = 'c{}'\n", assignment.category);
            }
        }
        course
    }

    /// Grades the class of one assignment.
    fn grade(&self, assignment: usize) -> Fixture {
        let mut roster = "id,section,extension_days,submitted_at\n".to_owned();
        let mut decisions = String::new();
        let mut uploads = Vec::new();
        for (student, PlannedStudent { section, parts }) in self.students.iter().enumerate() {
            let id = STUDENTS[student];
            let part = parts[assignment];

            let mut submitted_at = String::new();
            if let Some((passes, delay)) = part.upload {
                submitted_at = show_time(self.due(student, assignment) + delay);
                uploads.push((id, passes));
            }
            roster += &format!("{id},G{section},{},{submitted_at}\n", part.extension);
            decisions += &part.decision(student);
        }

        let fixture = Fixture::new();
        fixture.write("class/adjustments.toml", &decisions);
        add(
            &fixture,
            &self.course_toml(),
            NAMES[assignment],
            &roster,
            &uploads,
        );
        fixture
    }
}

fn show_mark(hundredths: Option<i64>) -> String {
    match hundredths {
        Some(mark) => format!("{}.{:02}", mark / 100, mark % 100),
        None => String::new(),
    }
}

fn show_time(minutes: i64) -> String {
    let day = 1 + minutes / DAY;
    let hour = minutes % DAY / 60;
    let minute = minutes % 60;
    format!("2027-01-{day:02}T{hour:02}:{minute:02}:00Z")
}

#[test]
fn random_terms_agree_with_the_model() {
    let range = env::var("MOULINETTE_TESTS_TERMS").unwrap_or_else(|_| "0..40".to_owned());
    let (from, to) = range.split_once("..").expect("a range such as 0..1000");

    let mut coverage = Coverage::default();
    for seed in from.parse().unwrap()..to.parse().unwrap() {
        let plan = Plan::draw(seed);
        let count = plan.assignments.len();
        let classes: Vec<Fixture> = (0..count)
            .rev()
            .map(|assignment| plan.grade(assignment))
            .collect();
        let expected: Vec<String> = (0..STUDENTS.len())
            .map(|student| plan.expect(student, &mut coverage))
            .collect();

        let mut columns = vec!["id", "mark", "passed", "dropped", "free_late_days_used"];
        columns.extend(&NAMES[..count]);
        assert_eq!(
            combine(&classes).unwrap().columns(&columns),
            expected,
            "seed {seed}: {plan:?}"
        );
    }
    assert_eq!(
        coverage.0.len(),
        9,
        "a kind of case never came up: {coverage:?}"
    );
}
