//! Computes the mark of each answer to a doubt, and the decisions that give that answer.

use jiff::Timestamp;

use super::{Alternative, Finding};
use crate::decisions::adjustments;
use crate::decisions::adjustments::tables::{Decision, Kind};
use crate::remark::{Separator, join};
use crate::scoring::entry::{Entry, Scorer};
use crate::scoring::question::Answer;
use crate::scoring::review::unread;
use crate::{CohortError, Remark, RemarkKind, Row, Student};
use moulinette_model::adjustment::{Adjustment, Change, Choice};
use moulinette_model::attempts::AttemptRule;
use moulinette_model::dates;
use moulinette_model::locale::{self, msg, translate_stored};
use moulinette_model::message::Message;
use moulinette_model::points::Points;

/// Returns the answers to `finding`, other than that the mark of `entry` stands.
pub(super) fn list(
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

/// Returns an answer for each attempt that may be the latest of the student of `row`.
///
/// # Errors
///
/// Fails if the results of an attempt cannot be read.
pub(crate) fn list_for_conflict(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
) -> Result<Vec<Answer>, CohortError> {
    let numbers = scorer.candidate_numbers(row.student, scorer.choice(row.student))?;
    let count = |number| count_attempt(scorer, row, number);
    numbers.into_iter().map(count).collect()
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
        Alternative::Time(number, time) => give_times(scorer, row.student, &[(number, time)])?,
        Alternative::Times(ref times) => give_times(scorer, row.student, times)?,
        Alternative::Attempt(number) => count_attempt(scorer, row, number)?,
        // In a synced class, the mark is for an earlier upload than the draft.
        Alternative::NoWork if !scorer.class.state.is_synced() && row.attempt.is_some() => Answer {
            advice: msg!("remark-answer-no-work", target = target),
            ..give_zero(scorer, row, msg!("answer-no-work"))
        },
        Alternative::UnreadWork | Alternative::NoWork => Answer {
            mark: read_mark(row).filter(|_| has_full_points(entry, concern)),
            label: msg!("answer-unread"),
            advice: msg!("remark-answer-unread"),
            decisions: Vec::new(),
        },
        Alternative::RefusedWork => Answer {
            advice: msg!("remark-answer-refused", target = target),
            ..give_zero(scorer, row, msg!("answer-refused"))
        },
        Alternative::Mistake => Answer {
            label: msg!("answer-mistake"),
            advice: msg!("remark-answer-mistake"),
            ..Answer::default()
        },
    })
}

/// Returns the answer that the attempts of `student` with these numbers had these `times`.
fn give_times(
    scorer: &Scorer<'_>,
    student: &Student,
    times: &[(usize, Timestamp)],
) -> Result<Answer, CohortError> {
    let target = name_target(scorer, student);
    let show_date = |time| dates::show(time, &scorer.catalog.rules.time_zone);

    let mut supposed = student.clone();
    let mut decisions = Vec::new();
    let mut labels = Vec::new();
    let mut choices = Vec::new();
    for &(number, time) in times {
        supposed.attempts[number - 1].submitted_at = Some(time);
        supposed.attempts[number - 1].has_chosen_time = true;

        decisions.push(Decision {
            attempt: Some(number),
            submitted_at: Some(format!("{time:.0}")),
            ..begin_decision(scorer, student, Kind::Choice)
        });
        labels.push(match student.attempts.len() {
            1 => msg!("answer-time", date = show_date(time)),
            _ => msg!(
                "answer-time-of",
                number = number.to_string(),
                date = show_date(time)
            ),
        });
        choices.push(msg!(
            "remark-choice-of-time",
            target = target.as_str(),
            number = number.to_string(),
            time = format!("{time:.0}")
        ));
    }

    let mark = read_mark(&scorer.mark(&supposed)?.row);
    let advice = match *times {
        [(number, time)] => msg!(
            "remark-answer-time",
            mark = show(mark),
            date = show_date(time),
            target = target,
            number = number.to_string(),
            time = format!("{time:.0}")
        ),
        _ => {
            let choices = join(&choices, Separator::Comma);
            msg!("remark-answer-times", mark = show(mark), text = choices)
        }
    };
    Ok(Answer {
        mark,
        label: join(&labels, Separator::Semicolon),
        advice,
        decisions,
    })
}

/// Returns the answer that attempt `number` counts for the student of `row`.
fn count_attempt(scorer: &Scorer<'_>, row: &Row<'_>, number: usize) -> Result<Answer, CohortError> {
    let student = row.student;

    // An automatic part cannot be compared with a whole mark.
    let other = scorer.mark_given_attempt(student, number)?.row;
    let mark = row.mark.map_or(read_mark(&other), |_| other.mark);

    let upload = scorer.class.state.upload_of(student.attempt(number));
    let label = match &upload.found.branch {
        Some(branch) => msg!("answer-branch", branch = branch.as_str()),
        None => msg!("answer-attempt", number = number.to_string()),
    };
    let advice = msg!(
        "remark-answer-attempt",
        mark = show(mark),
        target = name_target(scorer, student),
        number = number.to_string()
    );
    let decision = Decision {
        attempt: Some(number),
        ..begin_decision(scorer, student, Kind::Choice)
    };
    Ok(Answer {
        mark,
        label,
        advice,
        decisions: vec![decision],
    })
}

/// Returns an answer that sets the mark of `row` to 0, without its advice. The student reads `label` as
/// the reason.
fn give_zero(scorer: &Scorer<'_>, row: &Row<'_>, label: Message) -> Answer {
    let reason = locale::with(scorer.class.state.language, || translate_stored(&label));
    let mut decisions = vec![Decision {
        mark: Some(0.0),
        reason: Some(reason),
        ..begin_decision(scorer, row.student, Kind::Adjustment)
    }];
    decisions.extend(pin_attempt(scorer, row));

    Answer {
        mark: Some(Points::ZERO),
        label,
        decisions,
        ..Answer::default()
    }
}

/// Returns the choice that keeps the attempt of `row`, if a lower mark for it could make another attempt
/// the best.
pub(crate) fn pin_attempt(scorer: &Scorer<'_>, row: &Row<'_>) -> Option<Decision> {
    let student = row.student;
    let takes_best = scorer.choice(student) == Choice::Rule(AttemptRule::Best);
    let has_several = student.attempts.iter().filter(|it| !it.is_aside).count() > 1;

    let number = row.attempt.filter(|_| takes_best && has_several)?;
    Some(Decision {
        attempt: Some(number),
        ..begin_decision(scorer, student, Kind::Choice)
    })
}

/// Returns the answer that the adjustments which new work has set aside still apply, if `remark` is
/// about such an adjustment.
fn keep_adjustments(
    scorer: &Scorer<'_>,
    entry: &Entry<'_>,
    remark: &Remark,
) -> Result<Option<Answer>, CohortError> {
    let row = &entry.row;
    let is_decision = remark.concern == RemarkKind::Decision && row.mark.is_some();
    let Some(card) = entry.card.as_ref().filter(|_| is_decision) else {
        return Ok(None);
    };

    let selection =
        adjustments::sort_out(scorer.class, scorer.decisions(), row.student, row.attempt)?;
    if selection.lapsed.is_empty() || !selection.attention.contains(remark) {
        return Ok(None);
    }

    // Beside other adjustments, the order matters, and only a preview tells the mark.
    let mut card = card.clone();
    moulinette_score::adjust(&mut card, &selection.lapsed, &scorer.catalog.rules);
    let mark = card.mark.filter(|_| selection.applied.is_empty());

    let repeat = |adjustment| repeat_adjustment(adjustment, row);
    Ok(Some(Answer {
        mark,
        label: msg!("answer-adjusted"),
        advice: msg!("remark-answer-adjusted", mark = show(mark)),
        decisions: selection.lapsed.iter().map(repeat).collect(),
    }))
}

/// Returns the table that makes `adjustment` again, for the attempt of `row`.
fn repeat_adjustment(adjustment: &Adjustment, row: &Row<'_>) -> Decision {
    let (points, mark) = match adjustment.change {
        Change::Add(points) => (Some(points.number()), None),
        Change::Subtract(points) => (Some(-points.number()), None),
        Change::Set(mark) => (None, Some(mark.number())),
    };
    Decision {
        student: Some(row.student.id.to_string()),
        exercise: adjustment.exercise.as_ref().map(ToString::to_string),
        attempt: row.attempt,
        points,
        mark,
        reason: Some(adjustment.reason.clone()),
        ..Decision::default()
    }
}

/// Returns a table of this `kind` that names `student`, or the team whose work they share.
fn begin_decision(scorer: &Scorer<'_>, student: &Student, kind: Kind) -> Decision {
    let has_team = scorer.classmates.team_of(student).len() > 1;
    Decision {
        kind,
        student: (!has_team).then(|| student.id.to_string()),
        team: has_team.then(|| student.team.clone()),
        ..Decision::default()
    }
}

/// Returns the line of `adjustments.toml` that names `student`, or the team whose work they share.
fn name_target(scorer: &Scorer<'_>, student: &Student) -> String {
    match begin_decision(scorer, student, Kind::Choice).team {
        Some(team) => format!("team = {}", toml::Value::from(team)),
        None => format!("student = {}", toml::Value::from(student.id.as_str())),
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

/// Returns the mark of `row`, or its automatic part while hand marks are awaited.
pub(super) fn read_mark(row: &Row<'_>) -> Option<Points> {
    row.mark.or(row.automatic_part)
}

pub(super) fn show(mark: Option<Points>) -> Message {
    match mark {
        Some(mark) => Message::from(mark.number().to_string()),
        None => msg!("remark-unknown-mark"),
    }
}
