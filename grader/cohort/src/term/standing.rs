//! Reads what each student's recorded result in one class means for their total.

use std::collections::BTreeSet;

use jiff::Timestamp;

use crate::class::collected::Period;
use crate::outputs::summary::Summaries;
use crate::scoring::entry::Scorer;
use crate::{Class, CohortError, Materials, RemarkKind, Row, Status, Student, StudentId};
use moulinette_model::exact::Exact;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_report::figures::Figures;
use moulinette_score::late;

/// The part that one assignment has in one student's total.
#[derive(Debug, Clone)]
pub(super) enum Standing {
    /// A final mark, in percent.
    Final(Exact),
    /// The 0 of an absentee.
    Absent,
    /// The assignment is left out, because the student is excused.
    Excused,
    /// The assignment is left out, because it is not due yet, or because an extension runs.
    NotDue,
    /// The student has no total, for this reason.
    Open(Status, Message),
}

/// The students of a class, each with their standing.
pub(super) struct Standings {
    pub(super) students: Vec<(Student, Standing)>,
    /// The standing of a student whom the class does not have.
    pub(super) of_others: Standing,
    /// The mean that the class page shows, if a student has a mark.
    pub(super) mean: Option<Mean>,
}

/// The mean mark of a class.
pub(super) struct Mean {
    pub(super) percent: Exact,
    /// Whether some students count with only the automatic part of their marks.
    pub(super) awaits_hand_marks: bool,
}

impl Standings {
    /// Returns the standings in an assignment whose marks are all lacking, for this `reason`.
    pub(super) fn unknown(reason: Message) -> Self {
        Self {
            students: Vec::new(),
            of_others: Standing::Open(Status::Pending, reason),
            mean: None,
        }
    }

    /// Reads the standings in `class` at the time `now`.
    ///
    /// # Errors
    ///
    /// Fails if a file of the class is damaged.
    pub(super) fn read(class: &Class, now: Timestamp) -> Result<Self, CohortError> {
        let Some(materials) = Materials::read(class)? else {
            return Ok(Self::unknown(msg!("term-no-materials")));
        };
        let catalog = materials.to_catalog(class, class.list_recorded_rubrics())?;
        let scorer = Scorer::new(class, &catalog)?;
        let reader = Reader {
            scorer: &scorer,
            summaries: Summaries::as_recorded(&scorer),
            disputed: class.list_lms_conflicts(&catalog.rules)?,
            now,
        };

        let mut students = Vec::new();
        for student in class
            .state
            .students
            .iter()
            .filter(|it| !it.is_unmatched_author)
        {
            students.push((student.clone(), reader.judge(student)?));
        }

        let of_others = if reader.has_time(&Student::default()) {
            Standing::NotDue
        } else {
            Standing::Open(Status::Pending, msg!("term-not-in-class"))
        };
        Ok(Self {
            students,
            of_others,
            mean: reader.find_mean()?,
        })
    }
}

struct Reader<'a> {
    scorer: &'a Scorer<'a>,
    summaries: Summaries<'a>,
    /// The students whose grade in the LMS contradicts their mark.
    disputed: BTreeSet<StudentId>,
    now: Timestamp,
}

impl Reader<'_> {
    /// Returns whether work of `student` would still be on time.
    fn has_time(&self, student: &Student) -> bool {
        let catalog = self.scorer.catalog;
        let due = student.last_due_date(catalog);
        due.is_some_and(|due| late::count_days(&catalog.rules, due, self.now) == 0)
    }

    /// Returns the mean of the class, unless nobody has a mark.
    fn find_mean(&self) -> Result<Option<Mean>, CohortError> {
        let state = &self.scorer.class.state;
        let rules = &self.scorer.catalog.rules;

        let mut figures = Figures::default();
        for student in &state.students {
            let Some(outcome) = state.marks.get(&student.id) else {
                continue;
            };

            // The class does not record an automatic part.
            let row = match outcome.status {
                Status::Awaiting => self.summaries.read_or_score(student)?.row.attach(student),
                status if status.has_mark() => Row::recorded(student, outcome, rules),
                _ => continue,
            };
            figures.add(row.standing());
        }

        Ok(figures.mean().map(|mean| Mean {
            percent: rules.scale.percent(mean),
            awaits_hand_marks: figures.awaits_hand_marks(),
        }))
    }

    fn judge(&self, student: &Student) -> Result<Standing, CohortError> {
        let state = &self.scorer.class.state;
        let outcome = state.marks.get(&student.id);
        let status = outcome.map_or(Status::Pending, |it| it.status);
        if status == Status::Excused {
            return Ok(Standing::Excused);
        }

        // An extension leaves the assignment out only while the student has done no work.
        let has_time = self.has_time(student);
        let has_no_work = matches!(status, Status::Absent | Status::Empty);
        if has_time && (has_no_work || self.has_time(&Student::default())) {
            return Ok(Standing::NotDue);
        }
        if self.disputed.contains(&student.id) {
            return Ok(Standing::Open(Status::Conflict, msg!("term-disputed")));
        }

        let is_final = matches!(status, Status::Graded | Status::Empty);
        let mark = outcome.and_then(|it| it.marks.overall).filter(|_| is_final);

        // The row has the reason, and the time of an absentee's 0.
        let Some(mark) = mark else {
            let row = self.summaries.read_or_score(student)?.row;
            return Ok(match status {
                Status::Absent if row.zero_after.is_some_and(|time| self.now > time) => {
                    Standing::Absent
                }
                Status::Absent => Standing::Open(status, msg!("term-absent")),
                _ if row.reason.text.is_empty() => {
                    Standing::Open(Status::Pending, msg!("remark-pending"))
                }
                _ => Standing::Open(status, row.reason),
            });
        };

        // A collection before the due time has a remark, unless the instructor has accepted it.
        let is_stale = !has_time
            && state.period_of(student) == Some(Period::OnTime)
            && outcome.is_some_and(|it| it.concerns.contains(&RemarkKind::Time));
        if is_stale {
            return Ok(Standing::Open(
                Status::Pending,
                msg!("remark-collected-early"),
            ));
        }
        Ok(Standing::Final(
            self.scorer.catalog.rules.scale.percent(mark),
        ))
    }
}
