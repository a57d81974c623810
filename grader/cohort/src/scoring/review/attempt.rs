//! Finds reasons to doubt the attempt that counts.

use super::questions::{Alternative, Finding};
use crate::decisions::adjustments;
use crate::scoring::entry::{Entry, Scorer};
use crate::uploads::attempts;
use crate::{Attempt, Author, ClassState, CohortError, Remark, RemarkKind, Student, Upload};
use moulinette_model::adjustment::Choice;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// An attempt with its number, from 1, and its upload.
struct Numbered<'a> {
    number: usize,
    attempt: &'a Attempt,
    upload: &'a Upload,
}

impl<'a> Numbered<'a> {
    fn new(state: &'a ClassState, student: &'a Student, number: usize) -> Self {
        let attempt = student.attempt(number);
        Self {
            number,
            attempt,
            upload: state.upload_of(attempt),
        }
    }

    /// Returns the student's other attempts, except those that are set aside or have the same work.
    fn alternatives(&self, state: &'a ClassState, student: &'a Student) -> Vec<Self> {
        let mut alternatives = Vec::new();
        for number in 1..=student.attempts.len() {
            let other = Self::new(state, student, number);
            // The files are compared only in the exercises that both uploads were read for. The
            // keys also differ if the work on an exercise that was added later has changed.
            let differs =
                other.upload.key != self.upload.key || !other.upload.has_same_files(self.upload);
            if differs && !other.attempt.is_aside {
                alternatives.push(other);
            }
        }
        alternatives
    }
}

/// Returns a remark if there is a reason to doubt that the student's attempt `number` is the
/// attempt that should count.
pub(super) fn review_choice(
    scorer: &Scorer<'_>,
    student: &Student,
    number: usize,
) -> Option<Finding> {
    let state = &scorer.class.state;
    let counted = Numbered::new(state, student, number);
    let others = counted.alternatives(state, student);

    // The possible remarks depend on how the attempt was selected. Only the first is reported.
    let choice = scorer.choice(student);
    let may_be_outdated = match choice {
        Choice::Attempt(_) => review_unseen_attempt(state, student, &counted, &others),
        Choice::Rule(AttemptRule::Best) => None,
        Choice::Rule(AttemptRule::Latest) => review_returned_attempt(state, &counted, &others),
    };
    if may_be_outdated.is_some() {
        return may_be_outdated;
    }

    let text = match choice {
        Choice::Attempt(_) => describe_later_arrival(&counted, &others),
        Choice::Rule(rule @ AttemptRule::Best) => describe_incomplete(state, student)
            .or_else(|| describe_team_uploads(student, rule, &counted, &others)),
        Choice::Rule(rule @ AttemptRule::Latest) => {
            describe_team_uploads(student, rule, &counted, &others)
        }
    };
    let text = text.or_else(|| describe_departure(state, student, counted.upload))?;
    Some(Remark::new(RemarkKind::Attempts, text).into())
}

/// Returns a doubt for each attempt that might be the best if markers saw it too.
///
/// # Errors
///
/// Fails if the results or the files of an attempt cannot be read.
pub(super) fn review_rivals(
    scorer: &Scorer<'_>,
    entry: &Entry<'_>,
) -> Result<Vec<Finding>, CohortError> {
    let mut findings = Vec::new();
    for number in scorer.list_rivals(entry)? {
        let text = msg!("remark-unmarked-attempt", number = number.to_string());
        findings.extend(review_unmarked(scorer, entry, number, text)?);
    }
    Ok(findings)
}

/// Returns the doubt `text`, if hand marks may give attempt `number` more than the mark of `entry`.
pub(super) fn review_unmarked(
    scorer: &Scorer<'_>,
    entry: &Entry<'_>,
    number: usize,
    text: Message,
) -> Result<Option<Finding>, CohortError> {
    let may_earn_more = scorer.estimate_mark(entry, number)? > entry.row.mark;
    let alternatives = vec![Alternative::Attempt(number)];
    Ok(may_earn_more.then(|| Finding::new(RemarkKind::Unread, text, alternatives)))
}

/// Returns a doubt if one of the `others` attempts has arrived since the instructor has `chosen`.
fn review_unseen_attempt(
    state: &ClassState,
    student: &Student,
    chosen: &Numbered<'_>,
    others: &[Numbered<'_>],
) -> Option<Finding> {
    let options = adjustments::list_options(state, student, chosen.number)?;
    let unseen = others.iter().rfind(|other| {
        let was_option = options.iter().any(|it| other.upload.has_version(it));
        other.number > chosen.number && !was_option
    })?;

    let text = msg!(
        "remark-unseen-attempt",
        chosen = chosen.number.to_string(),
        number = unseen.number.to_string()
    );
    let alternatives = vec![Alternative::Attempt(unseen.number)];
    Some(Finding::new(RemarkKind::Decision, text, alternatives))
}

/// Returns a warning if one of the student's `others` attempts came in a later download than the
/// attempt that the instructor has `chosen`.
fn describe_later_arrival(chosen: &Numbered<'_>, others: &[Numbered<'_>]) -> Option<Message> {
    let later = others
        .iter()
        .find(|other| other.upload.download_number > chosen.upload.download_number)?;
    Some(msg!(
        "remark-later-attempt",
        chosen = chosen.number.to_string(),
        number = later.number.to_string()
    ))
}

/// Returns a warning if one of the student's attempts was stored before an exercise was added. That
/// attempt earns nothing for the exercise, so it might otherwise be the best.
fn describe_incomplete(state: &ClassState, student: &Student) -> Option<Message> {
    let exercise = student.attempts.iter().find_map(|attempt| {
        let upload = state.upload_of(attempt);
        upload.unread(state.settings.exercises.keys())
    })?;
    Some(msg!("remark-incomplete-attempt", id = exercise.as_str()))
}

/// Returns a warning if `student` seems to have left a team. The upload that counts has several
/// authors, and the latest download has new work by some of them, but no work by `student`.
fn describe_departure(state: &ClassState, student: &Student, counted: &Upload) -> Option<Message> {
    let team = &counted.found.authors;
    let mut attempts = student.attempts.iter();
    let is_in_latest_download = attempts.any(|it| state.facts.is_in_latest_download(it.upload));
    if team.len() <= 1 || is_in_latest_download {
        return None;
    }

    let is_teammate = |author: &Author| team.iter().any(|member| member.is_same(author));
    let latest = state.facts.latest_download()?.uploads.iter();
    let mut uploads = latest.map(|&index| &state.uploads[index]);
    let successor = uploads.find(|upload| upload.found.authors.iter().any(is_teammate))?;
    Some(msg!(
        "remark-left-team",
        name = counted.name.as_str(),
        other = successor.name.as_str()
    ))
}

/// Returns a remark if a download has brought an earlier attempt again, in place of the attempt that
/// counts. Either the download is old, or the student has returned to that work. The remark is a doubt
/// unless the attempts have times or numbers.
fn review_returned_attempt(
    state: &ClassState,
    counted: &Numbered<'_>,
    others: &[Numbered<'_>],
) -> Option<Finding> {
    if !counted.attempt.is_withdrawn {
        return None;
    }

    let uploads = &state.uploads;
    let earlier = others.iter().rfind(|other| {
        let has_returned = !other.attempt.is_withdrawn && other.upload.commit().is_none();
        has_returned && attempts::order(other.attempt, counted.attempt, uploads).is_lt()
    })?;
    let text = msg!(
        "remark-earlier-attempt",
        earlier = earlier.number.to_string(),
        counted = counted.number.to_string()
    );

    let is_dated = attempts::order_by_record(earlier.attempt, counted.attempt, uploads).is_lt();
    let concern = if is_dated {
        RemarkKind::Attempts
    } else {
        RemarkKind::Conflict
    };
    let alternatives = vec![Alternative::Attempt(earlier.number)];
    Some(Finding::new(concern, text, alternatives))
}

/// Returns a message that says which upload counts, if the student's team handed in different work
/// under several names. `rule` selected the attempt `counted` over the `others`.
fn describe_team_uploads(
    student: &Student,
    rule: AttemptRule,
    counted: &Numbered<'_>,
    others: &[Numbered<'_>],
) -> Option<Message> {
    // Gradescope gives each submission of the same people another name.
    let has_several_names = others.iter().any(|other| {
        let is_resubmission = other.upload.found.authors.len() > 1
            && other.upload.found.has_authors_of(&counted.upload.found);
        other.upload.name != counted.upload.name && !is_resubmission
    });
    if student.team.is_empty() || !has_several_names {
        return None;
    }
    let rule = match rule {
        AttemptRule::Latest => msg!("remark-latest"),
        AttemptRule::Best => msg!("remark-best"),
    };
    Some(msg!(
        "remark-team-uploads",
        team = student.team.as_str(),
        rule = rule,
        number = counted.number.to_string(),
        name = counted.upload.label()
    ))
}

/// Returns whether the student has other work from an earlier download than attempt `number`, with
/// the same submission time. The roster then probably still has the time of that work.
pub(super) fn has_earlier_time(state: &ClassState, student: &Student, number: usize) -> bool {
    let counted = Numbered::new(state, student, number);
    counted.alternatives(state, student).iter().any(|other| {
        let arrived_earlier = other.upload.download_number < counted.upload.download_number;
        arrived_earlier && other.attempt.submitted_at == counted.attempt.submitted_at
    })
}
