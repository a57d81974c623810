//! Selects the points and comments that apply to a student's work, and reports those that wait.

use super::{HandSheet, Line, ManualCriterion};
use crate::judgement::Judgement;
use crate::layout::HAND_MARKS;
use crate::{Attention, Class, CohortError, Concern, Student, work};
use moulinette_model::adjustment::{HandMark, HandMarks};
use moulinette_model::points::Points;

/// The part of the sheet that concerns one upload of one student.
#[derive(Default)]
pub(crate) struct Selection {
    pub marks: HandMarks,
    /// Remarks on the cells that do not apply, or that may have been meant for other work.
    pub attention: Vec<Attention>,
    /// The names of the criteria whose points are filled in, but do not apply.
    pub waiting: Vec<String>,
    /// The mistakes in the student's rows. If there are any, no cell applies.
    pub mistakes: Vec<String>,
}

/// The upload of a student for which cells are selected.
#[derive(Clone, Copy)]
struct Subject<'a> {
    class: &'a Class,
    student: &'a Student,
    key: &'a str,
}

impl HandSheet {
    /// Returns the marks that apply to the student's upload with this `key`. A student's own points
    /// come before those of the team, and the sheet's before those in `from_markers`.
    pub fn select(
        &self,
        class: &Class,
        student: &Student,
        key: &str,
        from_markers: &HandMarks,
    ) -> Result<Selection, CohortError> {
        let lines = self.lines_of(student);
        let mut selection = Selection::default();
        for line in &lines {
            let mistakes = line.mistakes.iter().map(ToString::to_string);
            selection.mistakes.extend(mistakes);
        }
        if !selection.mistakes.is_empty() {
            return Ok(selection);
        }

        let subject = Subject {
            class,
            student,
            key,
        };
        for (index, criterion) in self.criteria.iter().enumerate() {
            let other_points = from_markers
                .get(&criterion.exercise)
                .and_then(|marks| Some(marks.get(&criterion.id)?.points));
            let is_filled = lines.iter().any(|line| line.cells[index].points.is_some());

            let own_points = self.select_points(&lines, index, subject, &mut selection)?;
            let points = own_points.or(other_points);
            if is_filled && points.is_none() {
                // The comment is reviewed once there are points to show it with.
                selection.waiting.push(criterion.to_string());
                continue;
            }

            let has_points = points.is_some();
            let comment = select_comment(
                &lines,
                index,
                criterion,
                has_points,
                subject,
                &mut selection,
            )?;
            if let Some(points) = points {
                let marks = selection.marks.entry(criterion.exercise.clone());
                let mark = HandMark { points, comment };
                marks.or_default().insert(criterion.id.clone(), mark);
            }
        }

        // Several criteria of one line give the same remark, which is needed only once.
        selection.attention.sort();
        selection.attention.dedup();
        Ok(selection)
    }

    /// Returns the points for the criterion at `index`, if they apply.
    fn select_points(
        &self,
        lines: &[&Line],
        index: usize,
        subject: Subject<'_>,
        selection: &mut Selection,
    ) -> Result<Option<Points>, CohortError> {
        let criterion = &self.criteria[index];
        let mut filled = lines
            .iter()
            .filter_map(|line| Some((*line, line.cells[index].points?)));
        let Some((line, points)) = filled.next() else {
            return Ok(None);
        };

        let name = line.name_points(criterion, points);
        if !line.applies_to(&name, criterion, subject)? {
            selection.report(format!(
                "the points in row {} of {HAND_MARKS} were given for other work than counts now; check them, \
                 then give other points, or {}",
                line.row,
                line.describe_confirmation(&name, subject)
            ));
            return Ok(None);
        }

        // Zero is the same out of any maximum.
        let judgement = subject
            .class
            .state
            .judgements
            .get(&name)
            .cloned()
            .unwrap_or_default();
        let maximum = criterion.maximum;
        if let Some(seen) = self.stated_maxima[index].or(judgement.maximum)
            && seen != maximum
            && points > Points::ZERO
        {
            selection.report(format!(
                "the points for {criterion} in {HAND_MARKS} are out of {seen}, but the rubric now gives \
                 {maximum}; convert them, and end their heading with `(max {maximum})`"
            ));
            return Ok(None);
        }

        if line.attempt.is_none() && may_be_for_similar_attempt(&judgement, criterion, subject)? {
            selection.report(format!(
                "several attempts have the same Rust sources, but their other files may differ; check that \
                 row {} of {HAND_MARKS} is for the one that counts, and copy its `attempt` from grades.csv",
                line.row
            ));
        }
        Ok(Some(points))
    }
}

/// Returns the comments on `criterion`, which is at `index`, that apply: the team's, then the
/// student's own.
fn select_comment(
    lines: &[&Line],
    index: usize,
    criterion: &ManualCriterion,
    has_points: bool,
    subject: Subject<'_>,
    selection: &mut Selection,
) -> Result<String, CohortError> {
    let mut shown = Vec::new();
    for line in lines.iter().rev() {
        let comment = line.cells[index].comment.as_str();
        if comment.is_empty() {
            continue;
        }

        let name = line.name_comment(criterion, comment);
        let problem = if !has_points {
            "is shown only with points; give some".to_owned()
        } else if !line.applies_to(&name, criterion, subject)? {
            let confirmation = line.describe_confirmation(&name, subject);
            format!("was written for other work, and is not shown; change it, or {confirmation}")
        } else {
            shown.push(comment);
            continue;
        };
        selection.report(format!(
            "the comment on {criterion} in row {} of {HAND_MARKS} {problem}",
            line.row
        ));
    }
    shown.dedup();
    Ok(shown.join("\n\n"))
}

impl Selection {
    fn report(&mut self, text: String) {
        self.attention
            .push(Attention::new(Concern::Adjustment, text));
    }
}

impl Line {
    /// Says how to make this line's cell `name` apply to the work that counts.
    fn describe_confirmation(&self, name: &str, subject: Subject<'_>) -> &'static str {
        let state = &subject.class.state;
        let has_stale_number = self
            .attempt
            .is_some_and(|number| state.named_upload(name, subject.student, number).is_none());
        if has_stale_number {
            return "empty the row's `attempt`, apply that with `--confirm`, and copy the one from grades.csv";
        }
        "copy the `attempt` from grades.csv into that row"
    }

    /// Returns whether this line's cell `name` was written for the work of `subject`.
    fn applies_to(
        &self,
        name: &str,
        criterion: &ManualCriterion,
        subject: Subject<'_>,
    ) -> Result<bool, CohortError> {
        let class = subject.class;
        let exercise = Some(&criterion.exercise);

        if let Some(number) = self.attempt {
            return match class.state.named_upload(name, subject.student, number) {
                Some(named) => work::is_same(class, exercise, named, subject.key),
                None => Ok(false),
            };
        }
        match class.state.judgements.get(name) {
            Some(judgement) => judgement.covers(class, exercise, subject.key),
            None => Ok(true),
        }
    }
}

/// Returns whether the judgement may be about another attempt with the same sources as that of
/// `subject`. A row does not name the other files, such as a written answer.
fn may_be_for_similar_attempt(
    judgement: &Judgement,
    criterion: &ManualCriterion,
    subject: Subject<'_>,
) -> Result<bool, CohortError> {
    let class = subject.class;

    let mut judged_attempts = 0;
    let mut is_counted_judged = false;
    for attempt in &subject.student.attempts {
        let upload = class.state.upload_of(attempt);
        if !judgement.uploads.iter().any(|key| upload.has_key(key)) {
            continue;
        }
        if work::is_same(class, Some(&criterion.exercise), &upload.key, subject.key)? {
            judged_attempts += 1;
            is_counted_judged |= upload.key == subject.key;
        }
    }
    Ok(judged_attempts > usize::from(is_counted_judged))
}
