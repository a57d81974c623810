//! The one rule for doubts: a doubt is a question, and each of its answers has a mark. A student is
//! held only if these marks differ.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::{absence, branches};
use crate::remark::{Separator, join};
use crate::scoring::entry::{Entry, Scorer};
use crate::scoring::question::{Answer, Question};
use crate::{Class, CohortError, Remark, RemarkKind, Row, Status, Student};
use moulinette_model::advise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;

mod answers;

pub(crate) use answers::{list_for_conflict, pin_attempt};
use answers::{read_mark, show};

/// A remark, with the answers to it other than that the mark stands.
pub(crate) struct Finding {
    pub(crate) remark: Remark,
    alternatives: Vec<Alternative>,
}

/// A possibility other than the class's assumption.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Alternative {
    /// The attempt with this number was handed in at this time.
    Time(usize, Timestamp),
    /// Several attempts were handed in at these times.
    Times(Vec<(usize, Timestamp)>),
    /// The attempt with this number should count.
    Attempt(usize),
    /// The student has work that the class has not read.
    UnreadWork,
    /// The work was never handed in.
    NoWork,
    /// None of the student's work should count.
    RefusedWork,
    /// The instructor's files or the LMS have a mistake, whose effect is not known.
    Mistake,
}

impl Finding {
    pub(super) fn new(concern: RemarkKind, text: Message, alternatives: Vec<Alternative>) -> Self {
        let remark = Remark::new(concern, text);
        Self {
            remark,
            alternatives,
        }
    }
}

impl From<Remark> for Finding {
    fn from(remark: Remark) -> Self {
        let alternative = match remark.concern {
            RemarkKind::Unread | RemarkKind::Failed | RemarkKind::Unmatched => {
                Alternative::UnreadWork
            }
            RemarkKind::Unsubmitted => Alternative::NoWork,
            _ => Alternative::Mistake,
        };
        Self {
            remark,
            alternatives: vec![alternative],
        }
    }
}

/// Gives the row of `entry` the remarks in `findings`, and the answers to its questions. Takes the
/// mark and the scorecard out of `entry` if a question is open.
///
/// # Errors
///
/// Fails if the results of another attempt cannot be read.
pub(super) fn ask(
    scorer: &Scorer<'_>,
    entry: &mut Entry<'_>,
    findings: Vec<Finding>,
) -> Result<(), CohortError> {
    let own_mark = read_mark(&entry.row);

    let mut remarks = Vec::new();
    let mut doubts = Vec::new();
    let mut answers: BTreeMap<RemarkKind, Vec<Answer>> = BTreeMap::new();
    for finding in findings {
        let remark = finding.remark.clone();
        if is_doubt(&entry.row, &remark) {
            let mut others = answers::list(scorer, entry, &finding)?;
            others.retain(|answer| answer.mark.is_none() || answer.mark != own_mark);

            if !others.is_empty() {
                answers.entry(remark.concern).or_default().extend(others);
                doubts.push(remark.clone());
            } else if remark.concern != RemarkKind::Failed {
                // An upload or a repository that fails stays listed, since the cause needs mending.
                continue;
            }
        }
        remarks.push(remark);
    }

    let row = &mut entry.row;
    row.attention = remarks;
    if doubts.is_empty() {
        ask_about_absence(scorer, row);
        return Ok(());
    }

    for (concern, others) in answers {
        let question = compose(scorer, row, concern, others);
        row.answers.insert(concern, question);
    }
    hold(scorer.class, entry, &doubts);
    Ok(())
}

/// Returns whether `remark` puts the mark of `row` in doubt.
fn is_doubt(row: &Row<'_>, remark: &Remark) -> bool {
    match remark.concern {
        // A student could otherwise end a penalty by uploading the same work with one more comment.
        RemarkKind::Decision => true,
        // A mark that the instructor has set depends on no upload and no time.
        _ if row.is_set_by_hand => false,
        // The row of an unmatched upload is no student's, and goes to no LMS.
        RemarkKind::Unmatched => !row.student.is_unmatched_author,
        concern => concern.is_doubt(),
    }
}

/// Decides from when the absentee of `row` gets 0. Until then, asks whether nothing was handed in.
fn ask_about_absence(scorer: &Scorer<'_>, row: &mut Row<'_>) {
    row.zero_after = absence::find_time_of_zero(scorer, row);

    let is_absent = row.status == Status::Absent && row.student.last_attempt().is_none();
    if is_absent && row.zero_after.is_none() {
        let command = advise_accepting(scorer.class, RemarkKind::Absent, &[row.student]);
        let question = Question {
            advice: msg!("remark-answer-absent", command = command),
            own_mark: Some(Points::ZERO),
            ..Question::default()
        };
        row.answers.insert(RemarkKind::Absent, question);
    }
}

/// Returns the question of the kind `concern` about `row`, whose answers are that the mark stands, and
/// the `others`.
fn compose(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    concern: RemarkKind,
    others: Vec<Answer>,
) -> Question {
    let own_mark = read_mark(row);
    let mut texts = match own_mark {
        Some(_) => vec![msg!("remark-answer-stands", mark = show(own_mark))],
        None => vec![msg!("remark-answer-unmarked")],
    };
    let mut answers = Vec::new();
    for other in others {
        if !texts.contains(&other.advice) {
            texts.push(other.advice.clone());
            answers.push(other);
        }
    }

    // The time, the branches and the report of an upload are the same for a whole team.
    let mut students = vec![row.student];
    let team = scorer.classmates.team_of(row.student);
    let mut remarks = row.attention.iter().filter(|it| it.concern == concern);
    let is_about_time = concern.is_doubt_on_time() || concern == RemarkKind::Returned;
    let is_shared = is_about_time || remarks.all(branches::is_about_branch);
    if is_shared && !team.is_empty() {
        students = team.to_vec();
    }

    let advice = msg!(
        "remark-answers",
        answers = join(&texts, Separator::Semicolon),
        command = advise_accepting(scorer.class, concern, &students)
    );
    Question {
        advice,
        answers,
        own_mark,
        is_shared,
    }
}

/// Returns the command that settles the questions of the kind `concern` about these `students`.
pub(super) fn advise_accepting(
    class: &Class,
    concern: RemarkKind,
    students: &[&Student],
) -> String {
    let ids = Vec::from_iter(students.iter().map(|student| student.id.as_str()));
    let remarks = format!("{concern}:{}", ids.join(","));
    let dir = class.absolute_dir();
    advise!("rescore {} --accept {} --apply", dir.display(), remarks).to_string()
}

/// Takes the mark and the scorecard out of `entry`, which has these open `doubts`.
fn hold(class: &Class, entry: &mut Entry<'_>, doubts: &[Remark]) {
    let texts = Vec::from_iter(doubts.iter().map(|doubt| doubt.text.clone()));
    let reason = join(&texts, Separator::Semicolon);
    let kinds = BTreeSet::from_iter(doubts.iter().map(|doubt| doubt.concern));

    let row = &mut entry.row;
    let has_work_on_branch = doubts.iter().any(branches::is_about_branch);
    if row.status == Status::Absent && !has_work_on_branch {
        row.reason = reason;

        // A student whose repository could not be read may have work.
        let is_uncollected = class.state.collected.contains_key(&row.student.id);
        if is_uncollected && kinds.contains(&RemarkKind::Failed) {
            row.status = Status::Failed;
            row.attention.retain(|it| it.concern != RemarkKind::Absent);
        }
        return;
    }
    if !row.status.has_mark() && row.status != Status::Absent {
        // A student who awaits hand marks gets a report, unless the work itself is in doubt.
        if kinds.iter().any(|&kind| kind != RemarkKind::Decision) {
            entry.card = None;
        }

        // Accepting gives no mark to such a student, whose remark has its own remedy.
        let is_awaiting = row.status == Status::Awaiting;
        row.answers
            .retain(|&kind, _| is_awaiting && kind != RemarkKind::Decision);
        return;
    }

    let mut attention = row.attention.clone();
    attention.retain(|remark| !matches!(remark.concern, RemarkKind::Empty | RemarkKind::Absent));
    for question in row.answers.values() {
        attention.push(Remark::new(RemarkKind::Held, question.advice.clone()));
    }

    *row = Row {
        scale: row.scale,
        pass_mark: row.pass_mark,
        held_mark: row.mark,
        days_late: row.days_late,
        attempt: row.attempt,
        attention,
        answers: row.answers.clone(),
        accepted: row.accepted.clone(),
        ..Row::unmarked(row.student, Status::Held, reason)
    };
    entry.card = None;
}
