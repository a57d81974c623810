//! The class page: one static, self-contained HTML file for the course staff.
//!
//! Each scorecard is reduced to its [`Results`], which are added one at a time, so a class is never
//! held in memory. The page is in the current language, which must be the same in all steps.

use std::collections::BTreeMap;

use crate::figures::Figures;
use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

mod checks;
mod criteria;
mod distribution;
mod heat_map;
pub mod layout;
mod results;
mod sections;
mod uncounted;
mod uploads;

use checks::ExerciseStats;
pub use results::Results;
use results::{Cell, ConceptResults, ExerciseResults};

/// A student or team, as listed on the page.
#[derive(Debug, Clone, Default)]
pub struct Student {
    /// The identifier within the class.
    pub id: String,
    /// The display name.
    pub name: String,
    /// The URL of the student's report, relative to the page. Unused without a scorecard.
    pub report: String,
    /// A remark for the staff, such as the reason for a missing mark.
    pub note: String,
    /// The reason why the student's work has no mark, if it has none.
    pub unmarked: Option<Unmarked>,
    /// Whether this is the author of an upload that matches nobody on the roster.
    pub is_unmatched: bool,
    /// The team's name, or empty.
    pub team: String,
    /// The days by which the work that counts was late.
    pub days_late: u32,
    /// The upper bound of a provisional mark.
    pub mark_at_most: Option<Points>,
    /// The attempts, in order of arrival.
    pub attempts: Vec<Attempt>,
    /// The number of the attempt that counts, from 1.
    pub counted: Option<usize>,
}

/// The reason why a student has no mark for any work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unmarked {
    /// A question is open. The student would otherwise have this mark, if it is known.
    Held(Option<Points>),
    /// A question is open, and hand marks are missing too.
    HeldAndAwaiting,
    /// Hand marks are missing.
    Awaiting,
    /// The student is excused. [`Student::note`] then says so, with the reason.
    Excused,
    /// There is no upload, and no 0 yet.
    Absent,
    /// There is no upload, and the LMS and the term get a 0.
    AbsentWithZero,
    /// The upload is not graded yet, or could not be graded.
    Ungraded,
}

impl Unmarked {
    /// Names the reason in a few words.
    fn describe(self) -> String {
        match self {
            Self::Held(Some(mark)) => tr!("class-cell-held", mark = decimal(mark.number())),
            Self::Held(None) => tr!("class-cell-held-unmarked"),
            Self::HeldAndAwaiting => tr!("class-cell-held-awaiting"),
            Self::Awaiting => tr!("class-cell-awaiting"),
            Self::Excused => tr!("class-cell-excused"),
            Self::Absent => tr!("class-cell-absent"),
            Self::AbsentWithZero => tr!("class-row-zero"),
            Self::Ungraded => tr!("class-cell-ungraded"),
        }
    }
}

/// One upload of a student.
#[derive(Debug, Clone)]
pub struct Attempt {
    /// The upload's name.
    pub upload: String,
    /// The submission time as it is shown, or empty.
    pub time: String,
}

/// An item in the list of things that the instructor should look at.
#[derive(Debug, Clone)]
pub struct Attention {
    /// The kind of problem in one word, such as `unmatched`.
    pub kind: String,
    /// The problem and its remedy.
    pub text: String,
    /// The IDs of the students whom the problem concerns. Empty if the problem concerns the whole
    /// class.
    pub students: Vec<String>,
    /// If the problem is a question, each student's name with the answers and their marks.
    pub answers: Vec<(String, String)>,
    /// The way to answer for all these students at once.
    pub for_all: Option<String>,
}

/// The data of the class page.
#[derive(Debug, Default)]
pub struct ClassPage {
    /// The things that need attention, most urgent first.
    pub attention: Vec<Attention>,
    /// The name of the assignment, or the IDs of its exercises.
    pub assignment: String,
    /// A paragraph for each due date, with the late rule. Empty if there is no due date.
    pub deadlines: Vec<String>,
    /// The command that serves the page for questions and hand marks.
    pub mark_command: String,
    /// The URL of the term's page, relative to this page, if the class is in a term.
    pub term: Option<String>,
    /// The figures at the top of the page.
    pub figures: Figures,
    criteria: criteria::Criteria,
    uncounted: uncounted::Checks,
    scale: Scale,
    pass_mark: Points,
    /// How the overall mark is rounded, if the course has a step.
    rounding_note: Option<String>,
    rows: Vec<Row>,
    exercises: BTreeMap<ExerciseId, ExerciseStats>,
    concepts: BTreeMap<String, Concept>,
}

/// The summary of one student's scorecard.
#[derive(Debug, Default)]
struct Row {
    student: Student,
    has_report: bool,
    mark: Option<Points>,
    passed: bool,
    /// Whether the range of a provisional mark has both passing and failing marks.
    is_undecided: bool,
    adjustments: Vec<AppliedAdjustment>,
    cells: BTreeMap<ExerciseId, Cell>,
    /// The number of passed checks, out of all checks of the submitted exercises that were decided.
    checks: Ratio,
}

impl Row {
    /// Copies the overall result from `results`. There is no mark while hand marks are awaited.
    fn record_mark(&mut self, results: &Results) {
        self.has_report = true;
        self.adjustments.clone_from(&results.adjustments);
        self.mark = results.mark.filter(|_| !results.is_awaiting);
        self.passed = results.passed;

        let upper_bound = self.student.mark_at_most;
        let could_pass = upper_bound.is_some_and(|bound| bound >= results.pass_mark);
        self.is_undecided = self.mark.is_some() && !results.passed && could_pass;
    }

    /// Returns whether any exercise is capped.
    fn is_capped(&self) -> bool {
        self.cells.values().any(|cell| cell.is_capped)
    }

    /// Returns whether an adjustment applies to `exercise`, or for `None` to the overall mark.
    fn is_adjusted(&self, exercise: Option<&ExerciseId>) -> bool {
        let mut adjustments = self.adjustments.iter();
        adjustments.any(|it| it.exercise.as_ref() == exercise)
    }
}

#[derive(Debug, Default)]
struct Concept {
    title: String,
    /// The number of students who pass all checks of the concept, out of the students who submitted
    /// an exercise that covers the concept.
    students: Ratio,
    checks: Ratio,
}

#[derive(Debug, Clone, Copy, Default)]
struct Ratio {
    count: usize,
    total: usize,
}

impl Ratio {
    fn record(&mut self, counts: bool) {
        self.count += usize::from(counts);
        self.total += 1;
    }

    /// Returns the ratio from 0 to 1, or 0 if nothing was recorded.
    fn value(self) -> f64 {
        self.count as f64 / self.total.max(1) as f64
    }
}

impl ClassPage {
    /// Adds a student. `results` is `None` for absentees and for submissions that were not graded.
    pub fn add(&mut self, student: Student, results: Option<Results>) {
        let mut row = Row {
            student,
            ..Row::default()
        };

        if let Some(results) = results {
            row.record_mark(&results);
            self.scale = results.scale;
            self.pass_mark = results.pass_mark;
            self.rounding_note = results.rounding_note;
            for exercise in results.exercises {
                self.add_exercise(&mut row, exercise);
            }
            for concept in results.concepts {
                self.add_concept(concept);
            }
        }

        self.rows.push(row);
    }

    /// Stores the student's result in `exercise` in `row`, which is about to be added to the page.
    /// Also updates the exercise's statistics.
    fn add_exercise(&mut self, row: &mut Row, exercise: ExerciseResults) {
        let row_index = self.rows.len();
        let stats = self.exercises.entry(exercise.id.clone()).or_default();
        stats.add(row_index, &exercise);

        if !row.student.is_unmatched {
            self.criteria.add(&exercise.id, exercise.criteria);
        }
        for check in exercise.uncounted {
            self.uncounted.add(row_index, &exercise.id, check);
        }
        for check in &exercise.checks {
            row.checks.record(check.passed);
        }
        row.cells.insert(exercise.id, exercise.cell);
    }

    fn add_concept(&mut self, results: ConceptResults) {
        let concept = self.concepts.entry(results.code).or_default();
        concept.title = results.title;
        concept.students.record(results.is_mastered);
        concept.checks.count += results.passed;
        concept.checks.total += results.total;
    }

    /// Returns the number of students whose row `matches`.
    fn count(&self, matches: impl Fn(&Row) -> bool) -> usize {
        self.rows.iter().filter(|row| matches(row)).count()
    }

    /// Returns the rows that count in the class's figures. An unmatched upload counts in none.
    fn counted_rows(&self) -> impl Iterator<Item = &Row> {
        self.rows.iter().filter(|row| !row.student.is_unmatched)
    }

    /// Returns the students who are capped in `exercise`, out of those who submitted it. For `None`,
    /// any exercise counts.
    fn count_capped(&self, exercise: Option<&ExerciseId>) -> Ratio {
        let mut capped = Ratio::default();
        for row in self.counted_rows() {
            let mut cells = Vec::from_iter(&row.cells);
            cells.retain(|(id, cell)| cell.has_work() && exercise.is_none_or(|it| it == *id));
            if !cells.is_empty() {
                capped.record(cells.iter().any(|(_, cell)| cell.is_capped));
            }
        }
        capped
    }

    /// Renders the page. `similarity` is the relative URL of the similarity report.
    pub fn render(&self, similarity: &str) -> String {
        let title = tr!(
            "labelled",
            label = tr!("class-title"),
            text = self.assignment
        );
        layout::document(&title, &sections::body(self, similarity))
    }
}
