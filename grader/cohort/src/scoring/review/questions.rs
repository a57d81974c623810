//! The one rule for doubts: a doubt is a question, and each of its answers has a mark. A student is
//! held only if these marks differ.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::{absence, branches, unread};
use crate::decisions::adjustments;
use crate::remark::{Separator, join};
use crate::scoring::entry::{Entry, Scorer};
use crate::{Class, CohortError, Remark, RemarkKind, Row, Status, Student};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::{advise, dates};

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

/// One answer to a question.
struct Answer {
    /// The mark that follows from the answer, if it is known.
    mark: Option<Points>,
    /// The mark, and the way to give the answer.
    text: Message,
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
    let mut answers: BTreeMap<RemarkKind, Vec<Message>> = BTreeMap::new();
    for finding in findings {
        let remark = finding.remark.clone();
        if is_doubt(&entry.row, &remark) {
            let mut others = list_answers(scorer, entry, &finding)?;
            others.retain(|answer| answer.mark.is_none() || answer.mark != own_mark);

            if !others.is_empty() {
                let texts = answers.entry(remark.concern).or_default();
                texts.extend(others.into_iter().map(|answer| answer.text));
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
        let text = describe_answers(scorer, row, concern, others);
        row.answers.insert(concern, text);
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

/// Returns the mark of `row`, or its automatic part while hand marks are awaited.
fn read_mark(row: &Row<'_>) -> Option<Points> {
    row.mark.or(row.automatic_part)
}

fn list_answers(
    scorer: &Scorer<'_>,
    entry: &Entry<'_>,
    finding: &Finding,
) -> Result<Vec<Answer>, CohortError> {
    if let Some(answer) = keep_adjustments(scorer, entry, &finding.remark)? {
        return Ok(vec![answer]);
    }

    let mut answers: Vec<Answer> = Vec::new();
    for alternative in &finding.alternatives {
        let answer = evaluate(scorer, entry, finding.remark.concern, alternative)?;

        // More late commits are worth a mention only if they give another mark.
        let is_repeated = matches!(alternative, Alternative::Times(_))
            && answers.iter().any(|other| other.mark == answer.mark);
        if !is_repeated {
            answers.push(answer);
        }
    }
    Ok(answers)
}

/// Returns the answer that `alternative` is true, to a question of the kind `concern`.
fn evaluate(
    scorer: &Scorer<'_>,
    entry: &Entry<'_>,
    concern: RemarkKind,
    alternative: &Alternative,
) -> Result<Answer, CohortError> {
    let row = &entry.row;
    let target = name_target(scorer, row.student);

    Ok(match *alternative {
        Alternative::Times(ref times) => {
            let mark = mark_with_times(scorer, row.student, times)?;
            let choices = Vec::from_iter(times.iter().map(|(number, time)| {
                msg!(
                    "remark-choice-of-time",
                    target = target.as_str(),
                    number = number.to_string(),
                    time = format!("{time:.0}")
                )
            }));
            let choices = join(&choices, Separator::Comma);
            let text = msg!("remark-answer-times", mark = show(mark), text = choices);
            Answer { mark, text }
        }
        Alternative::Time(number, time) => {
            let mark = mark_with_times(scorer, row.student, &[(number, time)])?;
            let text = msg!(
                "remark-answer-time",
                mark = show(mark),
                date = dates::show(time, &scorer.catalog.rules.time_zone),
                target = target,
                number = number.to_string(),
                time = format!("{time:.0}")
            );
            Answer { mark, text }
        }
        Alternative::Attempt(number) => {
            // An automatic part cannot be compared with a whole mark.
            let other = scorer.mark_given_attempt(row.student, number)?.row;
            let mark = row.mark.map_or(read_mark(&other), |_| other.mark);
            let number = number.to_string();
            let text = msg!(
                "remark-answer-attempt",
                mark = show(mark),
                target = target,
                number = number
            );
            Answer { mark, text }
        }
        // In a synced class, the mark is for an earlier upload than the draft.
        Alternative::NoWork if !scorer.class.state.is_synced() && row.attempt.is_some() => Answer {
            mark: Some(Points::ZERO),
            text: msg!("remark-answer-no-work", target = target),
        },
        Alternative::UnreadWork | Alternative::NoWork => Answer {
            mark: read_mark(row).filter(|_| has_full_points(entry, concern)),
            text: msg!("remark-answer-unread"),
        },
        Alternative::RefusedWork => Answer {
            mark: Some(Points::ZERO),
            text: msg!("remark-answer-refused", target = target),
        },
        Alternative::Mistake => Answer {
            mark: None,
            text: msg!("remark-answer-mistake"),
        },
    })
}

/// Returns the mark that `student` would have if the attempts with these numbers had these `times`.
fn mark_with_times(
    scorer: &Scorer<'_>,
    student: &Student,
    times: &[(usize, Timestamp)],
) -> Result<Option<Points>, CohortError> {
    let mut student = student.clone();
    for &(number, time) in times {
        student.attempts[number - 1].submitted_at = Some(time);
        student.attempts[number - 1].has_chosen_time = true;
    }
    Ok(read_mark(&scorer.mark(&student)?.row))
}

/// Returns the line of `adjustments.toml` that names `student`, or the team whose work they share.
fn name_target(scorer: &Scorer<'_>, student: &Student) -> String {
    if scorer.classmates.team_of(student).len() > 1 {
        format!("team = {}", toml::Value::from(student.team.as_str()))
    } else {
        format!("student = {}", toml::Value::from(student.id.as_str()))
    }
}

/// Returns whether no work that a doubt of the kind `concern` is about could earn more than `entry`.
fn has_full_points(entry: &Entry<'_>, concern: RemarkKind) -> bool {
    let Some(card) = &entry.card else {
        return false;
    };

    // Work that failed to arrive is later, so it would lose at least as much by lateness.
    let may_be_less_late = entry.row.days_late > 0 && concern != RemarkKind::Failed;
    entry.row.mark.is_some() && unread::list_imperfect(card).is_empty() && !may_be_less_late
}

/// Returns the answer that the adjustments which new work has set aside still apply, if `remark` is
/// about such an adjustment.
fn keep_adjustments(
    scorer: &Scorer<'_>,
    entry: &Entry<'_>,
    remark: &Remark,
) -> Result<Option<Answer>, CohortError> {
    let row = &entry.row;
    let Some(card) = entry
        .card
        .as_ref()
        .filter(|_| remark.concern == RemarkKind::Decision)
    else {
        return Ok(None);
    };

    let selection =
        adjustments::sort_out(scorer.class, scorer.decisions(), row.student, row.attempt)?;
    let is_about_lapse = !selection.lapsed.is_empty() && selection.attention.contains(remark);
    if !is_about_lapse || !selection.applied.is_empty() || row.mark.is_none() {
        return Ok(None);
    }

    let mut card = card.clone();
    moulinette_score::adjust(&mut card, &selection.lapsed, &scorer.catalog.rules);
    let text = msg!("remark-answer-adjusted", mark = show(card.mark));
    Ok(Some(Answer {
        mark: card.mark,
        text,
    }))
}

/// Decides from when the absentee of `row` gets 0. Until then, asks whether nothing was handed in.
fn ask_about_absence(scorer: &Scorer<'_>, row: &mut Row<'_>) {
    row.zero_after = absence::find_time_of_zero(scorer, row);

    let is_absent = row.status == Status::Absent && row.student.last_attempt().is_none();
    if is_absent && row.zero_after.is_none() {
        let command = advise_accepting(scorer.class, RemarkKind::Absent, &[row.student]);
        let text = msg!("remark-answer-absent", command = command);
        row.answers.insert(RemarkKind::Absent, text);
    }
}

/// Returns the answers to the question of the kind `concern` about `row`: that the mark stands, and
/// the `others`.
fn describe_answers(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    concern: RemarkKind,
    others: Vec<Message>,
) -> Message {
    let mut answers = match read_mark(row) {
        Some(mark) => vec![msg!("remark-answer-stands", mark = show(Some(mark)))],
        None => vec![msg!("remark-answer-unmarked")],
    };
    for other in others {
        if !answers.contains(&other) {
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

    msg!(
        "remark-answers",
        answers = join(&answers, Separator::Semicolon),
        command = advise_accepting(scorer.class, concern, &students)
    )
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

fn show(mark: Option<Points>) -> Message {
    match mark {
        Some(mark) => Message::from(mark.number().to_string()),
        None => msg!("remark-unknown-mark"),
    }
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
    for answers in row.answers.values() {
        attention.push(Remark::new(RemarkKind::Held, answers.clone()));
    }

    *row = Row {
        scale: row.scale,
        pass_mark: row.pass_mark,
        held_mark: row.mark,
        days_late: row.days_late,
        attempt: row.attempt,
        attention,
        answers: row.answers.clone(),
        ..Row::unmarked(row.student, Status::Held, reason)
    };
    entry.card = None;
}
