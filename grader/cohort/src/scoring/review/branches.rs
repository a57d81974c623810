//! Asks about the work on another branch or tag, if that work would earn more.

use std::collections::BTreeMap;

use super::questions::{Alternative, Finding};
use super::{attempt, unread};
use crate::decisions::adjustments;
use crate::scoring::entry::{Entry, Scorer};
use crate::uploads::found::NAME_SEPARATOR;
use crate::{ClassState, CohortError, Remark, RemarkKind, Row, Status};
use moulinette_model::adjustment::Choice;
use moulinette_model::locale::msg;
use moulinette_model::points::Points;
use moulinette_score::scorecard::Scorecard;

/// The ID of the remark on a branch that would earn more.
const BETTER_BRANCH: &str = "remark-better-branch";

/// Returns a doubt for each other branch or tag that would give the student of `entry` more.
///
/// # Errors
///
/// Fails if the results of an attempt cannot be read.
pub(super) fn review(scorer: &Scorer<'_>, entry: &Entry<'_>) -> Result<Vec<Finding>, CohortError> {
    let state = &scorer.class.state;
    let student = entry.row.student;
    let has_branches = student.attempts.iter().any(|attempt| attempt.is_aside);
    if !has_branches || (entry.card.is_none() && entry.row.status != Status::Absent) {
        return Ok(Vec::new());
    }

    // Only the work that counts has hand marks and adjustments.
    let own_card = match entry.row.attempt {
        Some(number) => scorer.score_plainly(student, number)?,
        None => None,
    };
    // An instructor who has chosen an attempt has seen the others of that time.
    let seen = match scorer.choice(student) {
        Choice::Attempt(number) => adjustments::list_options(state, student, number),
        Choice::Rule(_) => None,
    };

    let mut findings = Vec::new();
    for (number, attempt) in (1..).zip(&student.attempts) {
        let upload = state.upload_of(attempt);
        let was_seen = seen.into_iter().flatten().any(|it| upload.has_version(it));
        let is_open = !attempt.is_withdrawn && !was_seen && entry.row.attempt != Some(number);
        let Some(branch) = upload.found.branch.as_deref().filter(|_| is_open) else {
            continue;
        };

        let alternative = match scorer.score_plainly(student, number)? {
            Some(card) => {
                let remarks = unread::review_upload(scorer.class, scorer.catalog, upload, &card)?;
                let has_unread_work = remarks.iter().any(|remark| remark.concern.is_doubt());
                let unread = has_unread_work.then_some(Alternative::UnreadWork);
                compare(&card, own_card.as_ref(), number).or(unread)
            }
            None => Some(Alternative::UnreadWork),
        };
        if alternative.is_none() && scorer.has_hand_marks(entry) {
            let text = msg!("remark-unmarked-branch", branch = branch);
            findings.extend(attempt::review_unmarked(scorer, entry, number, text)?);
        }
        if let Some(alternative) = alternative {
            let text = match alternative {
                Alternative::Attempt(_) => msg!("remark-better-branch", branch = branch),
                _ => msg!("remark-partly-better-branch", branch = branch),
            };
            findings.push(Finding::new(RemarkKind::Unread, text, vec![alternative]));
        }
    }
    Ok(findings)
}

/// Returns the other answer if `card`, the scorecard of attempt `number`, earns more than `own_card`.
fn compare(card: &Scorecard, own_card: Option<&Scorecard>, number: usize) -> Option<Alternative> {
    let total = |card: &Scorecard| {
        let marks = card.exercises.iter().map(|exercise| exercise.percentage);
        marks.fold(Points::ZERO, Points::plus)
    };
    let own_mark =
        |index: usize| own_card.map_or(Points::ZERO, |it| it.exercises[index].percentage);

    let earns_more = match (card.mark, own_card.and_then(|it| it.mark)) {
        (Some(mark), Some(own_mark)) => mark > own_mark,
        _ => total(card) > own_card.map_or(Points::ZERO, total),
    };
    if earns_more {
        return Some(Alternative::Attempt(number));
    }

    // With a branch for each exercise, no attempt has all of the work.
    let mut exercises = card.exercises.iter().enumerate();
    let may_add_points = exercises.any(|(index, exercise)| {
        let (mark, at_most) = card.marks_of(exercise);
        exercise.percentage > own_mark(index) || at_most.is_some_and(|bound| bound > mark)
    });
    may_add_points.then_some(Alternative::UnreadWork)
}

/// Returns whether `remark` is on the work of another branch or tag.
pub(super) fn is_about_branch(remark: &Remark) -> bool {
    remark.text.args.contains_key("branch")
}

/// Advises naming a branch or a tag in the assignment, if most of the `rows` have better work there.
pub(super) fn advise(state: &ClassState, rows: &[Row<'_>]) -> Option<Remark> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for row in rows {
        let texts = row.attention.iter().map(|remark| &remark.text);
        let better = texts.filter(|text| text.id.as_deref() == Some(BETTER_BRANCH));
        let branches = better.filter_map(|text| text.args.get("branch"));

        let mut names = Vec::from_iter(branches.flat_map(|it| it.text.split(NAME_SEPARATOR)));
        names.sort_unstable();
        names.dedup();
        for name in names {
            *counts.entry(name).or_default() += 1;
        }
    }

    let (name, count) = counts.into_iter().max_by_key(|&(_, count)| count)?;
    let is_common = count > 1 && 2 * count > rows.len();
    let text = msg!("remark-common-branch", name = name);
    (is_common && state.has_collected()).then(|| Remark::new(RemarkKind::Unread, text))
}
