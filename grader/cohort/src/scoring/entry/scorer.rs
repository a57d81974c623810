//! Scores students from their stored results, and selects the attempt that counts.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::Entry;
use crate::decisions::adjustments;
use crate::decisions::marking::Store;
use crate::remark::{Separator, join};
use crate::scoring::review::Classmates;
use crate::uploads::attempts;
use crate::uploads::roster::Line;
use crate::{Class, CohortError, Record, Remark, RemarkKind, Status, Student, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grading;
use moulinette_model::adjustment::{Adjustment, Choice, Decisions, HandMarks};
use moulinette_model::attempts::AttemptRule;
use moulinette_model::dates;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;
use moulinette_score::scorecard::Scorecard;

mod after_release;
mod caps;
mod commits;
mod first_time;
mod inputs;
mod manual;
mod rivals;
mod so_far;
mod suspect_adjustments;
mod team;

pub(crate) use inputs::Inputs;

/// Scores the students of a class. Nothing is compiled or written.
///
/// [`Inputs`] must cover everything that scoring reads.
pub(crate) struct Scorer<'a> {
    pub(crate) class: &'a Class,
    pub(crate) catalog: &'a Catalog,
    decisions: Decisions,
    hand_marks: Store<'a>,
    /// The lines of the roster, by the IDs of their students.
    lines: BTreeMap<&'a StudentId, &'a Line>,
    pub(crate) classmates: Classmates<'a>,
}

impl<'a> Scorer<'a> {
    /// Creates a scorer for `class`. Fails if its adjustments are invalid.
    pub(crate) fn new(class: &'a Class, catalog: &'a Catalog) -> Result<Self, CohortError> {
        let hand_marks = Store::new(class, catalog, &class.state.marks_files);
        Self::with_hand_marks(class, catalog, hand_marks)
    }

    /// Creates a scorer with `hand_marks` in place of the hand marks in the state of `class`.
    pub(crate) fn with_hand_marks(
        class: &'a Class,
        catalog: &'a Catalog,
        hand_marks: Store<'a>,
    ) -> Result<Self, CohortError> {
        let lines = class.state.roster.iter().flat_map(|roster| &roster.lines);
        Ok(Self {
            lines: lines.map(|line| (&line.student.id, line)).collect(),
            classmates: Classmates::new(&class.state, &catalog.rules),
            class,
            catalog,
            decisions: adjustments::parse(class, catalog.rules.scale)?,
            hand_marks,
        })
    }

    /// Returns the instructor's decisions in `adjustments.toml`.
    pub(crate) fn decisions(&self) -> &Decisions {
        &self.decisions
    }

    /// Returns the line of `student` in the roster.
    pub(crate) fn line_of(&self, student: &Student) -> Option<&'a Line> {
        self.lines.get(&student.id).copied()
    }

    /// Returns how the attempt that counts is selected for `student`: by the instructor's
    /// `[[choice]]` if there is one, and otherwise by the course's rule.
    pub(crate) fn choice(&self, student: &Student) -> Choice {
        let own = adjustments::valid_choice(&self.class.state, &self.decisions, student);
        if let Some(number) = own {
            return Choice::Attempt(number);
        }

        // A push is no decision to hand in late.
        let default_rule = if self.class.state.has_commits(student) {
            AttemptRule::Best
        } else {
            AttemptRule::default()
        };
        Choice::Rule(self.catalog.rules.attempts.unwrap_or(default_rule))
    }

    /// Returns the student's row of grades and scorecard, for the attempt that counts. Fails if
    /// stored results cannot be read.
    pub(crate) fn mark<'s>(&self, student: &'s Student) -> Result<Entry<'s>, CohortError> {
        if let Some(excuse) = self.decisions.excused.get(student.id.as_str()) {
            let reason = msg!("remark-excused", text = excuse.as_str());
            return Ok(Entry::unmarked(student, Status::Excused, reason));
        }

        let rules = self.rules_of(student);
        let automatic = self.mark_automatically(student, &rules)?;

        let marked = self.add_hand_marks(automatic, &rules)?;
        let mut entry = self.take_best_with_hand_marks(marked)?;
        let number = entry.row.attempt;
        entry.row.is_set_by_hand =
            adjustments::sets_mark(self.class, &self.decisions, student, number);
        self.review_acceptance(&mut entry)?;
        self.explain_extension(&mut entry);
        self.explain_first_time(&mut entry);

        let cap_remark = self.review_caps(&entry, &rules)?;
        entry.row.attention.extend(cap_remark);
        let adjustment_remarks = self.review_adjustments(&entry);
        entry.row.attention.extend(adjustment_remarks);

        // Advice on adjustments needs the scale even for a student who has no mark.
        if entry.card.is_none() {
            entry.row.scale = rules.scale;
            entry.row.pass_mark = rules.scale.threshold(rules.pass_mark);
        }
        Ok(entry)
    }

    /// Tells the student of `entry` the date and the reason of their extension. An extension that
    /// gives no more time is probably a mistyped date, so it holds the mark.
    fn explain_extension(&self, entry: &mut Entry<'_>) {
        let student = entry.row.student;
        let (Some(extension), Some(due)) =
            (&student.extension, student.last_due_date(self.catalog))
        else {
            return;
        };

        let course_due = Student::default().last_due_date(self.catalog);
        if extension.due.is_some() && extension.due <= course_due {
            let remark = Remark::new(RemarkKind::Decision, msg!("remark-early-extension"));
            entry.row.attention.push(remark);
        } else if let Some(card) = &mut entry.card {
            let date = dates::show(due, &self.catalog.rules.time_zone);
            let reason = extension.reason.as_str();
            card.notes
                .push(msg!("note-extension", date = date, text = reason));
        }
    }

    /// Scores attempt `number` as if it counted.
    pub(crate) fn mark_given_attempt<'s>(
        &self,
        student: &'s Student,
        number: usize,
    ) -> Result<Entry<'s>, CohortError> {
        let rules = self.rules_of(student);
        let automatic = self.mark_attempt(student, number, &rules)?;
        self.add_hand_marks(automatic, &rules)
    }

    /// Scores attempt `number` without hand marks and adjustments. Returns `None` if it has no usable
    /// results.
    pub(crate) fn score_plainly(
        &self,
        student: &Student,
        number: usize,
    ) -> Result<Option<Scorecard>, CohortError> {
        let upload = self.class.state.upload_of(student.attempt(number));
        let record = self.class.read_results(upload)?;
        let Some(Record::Graded(grading)) = record.filter(|it| it.failure().is_none()) else {
            return Ok(None);
        };

        let time = self.find_counted_time(student, number);
        Ok(Some(self.score(
            &self.rules_of(student),
            time,
            *grading,
            None,
            &[],
        )))
    }

    /// Selects the attempt of `student` that counts, and scores that attempt without hand marks.
    /// `rules` are the course's rules with the student's own due dates.
    ///
    /// The returned `Entry` is the student's row of grades, with a scorecard if there is a mark.
    fn mark_automatically<'s>(
        &self,
        student: &'s Student,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        // The choice is one attempt that the instructor named, or the rule "latest" or "best".
        // Score each attempt that may count under it.
        let choice = self.choice(student);
        let mut candidates = Vec::new();
        for number in self.candidate_numbers(student, choice)? {
            candidates.push(self.mark_attempt(student, number, rules)?);
        }

        // Until all candidates have a mark, it is unknown which counts. Return the last candidate
        // without a mark, whose status gives the reason.
        if let Some(unmarked) = candidates.iter().rposition(|entry| entry.card.is_none()) {
            return Ok(candidates.swap_remove(unmarked));
        }

        // The rule "latest" has several candidates if the order of the attempts is unknown. That is
        // a conflict only if their marks differ.
        if choice == Choice::Rule(AttemptRule::Latest) && !have_same_marks(&candidates) {
            let reason = self.describe_conflict(student, &candidates);
            return Ok(Entry::unmarked(student, Status::Conflict, reason));
        }

        match take_highest_mark(candidates) {
            Some(entry) => Ok(entry),
            None => Ok(without_attempts(student)),
        }
    }

    /// Returns the numbers, from 1, of the attempts that may count under `choice`.
    pub(crate) fn candidate_numbers(
        &self,
        student: &Student,
        choice: Choice,
    ) -> Result<Vec<usize>, CohortError> {
        match choice {
            Choice::Attempt(number) => Ok(vec![number]),
            Choice::Rule(AttemptRule::Best) => self.list_contenders(student),
            Choice::Rule(AttemptRule::Latest) => {
                let numbers = self.list_contenders(student)?;
                let accepted = Vec::from_iter(numbers.iter().map(|&it| *student.attempt(it)));
                let latest = attempts::latest(&accepted, &self.class.state.uploads);
                Ok(latest.into_iter().map(|place| numbers[place - 1]).collect())
            }
        }
    }

    /// Scores the student's attempt `number`, counted from 1, with its adjustments but without hand
    /// marks. `rules` are the course's rules with the student's own due dates.
    ///
    /// Returns the student's row of grades and scorecard. If the attempt has no usable results, the
    /// row's status is `pending` or `failed`, and there is no scorecard.
    fn mark_attempt<'s>(
        &self,
        student: &'s Student,
        number: usize,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        let attempt = student.attempt(number);
        let upload = self.class.state.upload_of(attempt);

        let record = self.class.read_results(upload)?;

        let mut entry = if let Some(reason) = self.describe_missing_exercise(student, number) {
            Entry::unmarked(student, Status::Pending, reason)
        } else if let Some(reason) = record.as_ref().and_then(Record::failure) {
            Entry::unmarked(student, Status::Failed, reason.on_one_line())
        } else if let Some(Record::Graded(grading)) = record {
            let (applied, attention) =
                adjustments::select(self.class, &self.decisions, student, Some(number))?;
            let hand_marks = None;
            let time = self.find_counted_time(student, number);
            let card = self.score(rules, time, *grading, hand_marks, &applied);
            let mut graded = Entry::marked(student, card);
            graded.row.attention = attention;
            graded
        } else {
            Entry::unmarked(student, Status::Pending, msg!("remark-pending"))
        };

        entry.row.attempt = Some(number);
        Ok(entry)
    }

    /// Returns the reason why the student's attempt `number` has no mark, if the attempt was stored
    /// before an exercise was added to the class.
    ///
    /// Returns `None` for an earlier attempt under the rule `best`. Such an attempt may be gone
    /// from the LMS, so that it can never be read again. It therefore still competes for the best
    /// mark, with only the exercises that were stored.
    pub(crate) fn describe_missing_exercise(
        &self,
        student: &Student,
        number: usize,
    ) -> Option<Message> {
        let state = &self.class.state;
        let upload = state.upload_of(student.attempt(number));
        let exercise = upload.unread(self.catalog.packages.keys())?;

        let is_latest = attempts::latest(&student.attempts, &state.uploads).contains(&number);
        if !is_latest && self.choice(student) == Choice::Rule(AttemptRule::Best) {
            return None;
        }
        Some(msg!("remark-added-exercise", id = exercise.as_str()))
    }

    /// Returns the course's rules with the student's own due dates.
    pub(crate) fn rules_of(&self, student: &Student) -> CourseRules {
        let mut rules = self.catalog.rules.clone();
        for id in self.catalog.packages.keys() {
            if let Some(due) = student.due_date(&self.catalog.rules, id) {
                rules.late.personal_dues.insert(id.clone(), due);
            }
        }
        rules.requires_completions = self.class.state.requires_completions;
        rules.refused_crates = Vec::from_iter(self.class.state.refused_crates.clone());
        rules
    }

    /// Applies the rubrics to the raw results in `grading`, with one student's submission time,
    /// hand marks and adjustments.
    fn score(
        &self,
        rules: &CourseRules,
        submitted_at: Option<Timestamp>,
        mut grading: Grading,
        hand_marks: Option<HandMarks>,
        adjustments: &[Adjustment],
    ) -> Scorecard {
        grading.session.submitted_at = submitted_at.map(|time| self.class.state.counted_time(time));
        grading.session.hand_marks = hand_marks;

        let mut card = grading.score(self.catalog, rules);
        if !adjustments.is_empty() {
            moulinette_score::adjust(&mut card, adjustments, &self.catalog.rules);
        }
        card
    }

    /// Returns the message that asks the instructor to choose among `candidates`, the attempts that
    /// may each be the latest.
    fn describe_conflict(&self, student: &Student, candidates: &[Entry<'_>]) -> Message {
        let is_synced = self.class.state.is_synced();
        let mut options = Vec::new();
        for Entry { row, .. } in candidates {
            if let (Some(number), Some(mark)) = (row.attempt, row.mark) {
                let upload = self.class.state.upload_of(student.attempt(number));
                let name = if is_synced {
                    upload.found.version.clone()
                } else {
                    upload.label()
                };
                let mark = mark.number();
                options.push(msg!(
                    "remark-attempt-option",
                    number = number.to_string(),
                    name = name,
                    mark = mark.to_string()
                ));
            }
        }

        let choice = msg!("remark-add-choice", options = join(&options, Separator::Or));
        if !is_synced {
            return msg!("remark-unknown-latest", choice = choice);
        }
        msg!("remark-unknown-version", choice = choice)
    }
}

fn have_same_marks(entries: &[Entry<'_>]) -> bool {
    let Some((first, others)) = entries.split_first() else {
        return true;
    };
    others.iter().all(|other| {
        other.row.mark == first.row.mark && other.row.mark_at_most == first.row.mark_at_most
    })
}

/// Returns the candidate with the highest mark, or the last of several with that mark. The result
/// is provisional if another candidate's provisional mark could still turn out higher.
fn take_highest_mark(candidates: Vec<Entry<'_>>) -> Option<Entry<'_>> {
    let with_highest_bound = candidates
        .iter()
        .max_by_key(|entry| entry.row.mark_at_most)?;
    let highest_bound = with_highest_bound.row.mark_at_most;
    let cause = with_highest_bound.row.reason.clone();
    let mut best = candidates.into_iter().max_by_key(|entry| entry.row.mark)?;

    let own_bound = best.row.mark_at_most.or(best.row.mark);
    if highest_bound > own_bound {
        best.row.status = Status::Provisional;
        best.row.mark_at_most = highest_bound;
        best.row.reason = msg!("remark-other-attempt", cause = cause);
    }
    Some(best)
}

/// Returns the row of grades, without a scorecard, for a student who has no attempt. The status is
/// `failed` if the student's upload could not be read, and otherwise `absent`.
fn without_attempts(student: &Student) -> Entry<'_> {
    if let Some(upload) = &student.upload
        && let Some(reason) = &upload.error
    {
        return Entry::unmarked(student, Status::Failed, reason.clone());
    }

    let reason = if student.last_attempt().is_none() {
        msg!("remark-absent")
    } else {
        msg!("remark-not-accepted")
    };
    Entry::unmarked(student, Status::Absent, reason)
}
