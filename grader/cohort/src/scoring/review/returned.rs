//! Asks about work that was pushed after its report was returned, since a report shows the
//! counterexamples of hidden checks.

use std::collections::BTreeMap;

use super::questions::{Alternative, Finding};
use crate::class::facts::ReturnFact;
use crate::scoring::entry::Scorer;
use crate::{ClassState, CohortError, Remark, RemarkKind, Student, StudentId};
use moulinette_model::adjustment::Choice;
use moulinette_model::dates;
use moulinette_model::locale::msg;

/// The reports that a class has returned, by those who could read them.
pub(super) struct Returns<'a> {
    state: &'a ClassState,
    by_student: BTreeMap<&'a StudentId, Vec<&'a ReturnFact>>,
    by_repository: BTreeMap<&'a str, Vec<&'a ReturnFact>>,
    former_ids: BTreeMap<&'a StudentId, Vec<&'a StudentId>>,
}

impl<'a> Returns<'a> {
    pub(super) fn new(state: &'a ClassState) -> Self {
        let mut by_student: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let mut by_repository: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for fact in state.facts.returns() {
            let repository = fact.repository.as_str();
            by_repository.entry(repository).or_default().push(fact);
            for id in &fact.students {
                by_student.entry(id).or_default().push(fact);
            }
        }

        Self {
            state,
            by_student,
            by_repository,
            former_ids: state.facts.former_ids(),
        }
    }

    /// Returns the reports that `student` could read, or whoever else has written their work, oldest
    /// first.
    pub(super) fn list_for(&self, student: &Student) -> Vec<&'a ReturnFact> {
        let mut facts: Vec<&ReturnFact> = Vec::new();

        let former_ids = self.former_ids.get(&student.id).into_iter().flatten();
        for id in former_ids.copied().chain([&student.id]) {
            facts.extend(self.by_student.get(id).into_iter().flatten());
        }
        for attempt in &student.attempts {
            let repository = self.state.upload_of(attempt).name.as_str();
            facts.extend(self.by_repository.get(repository).into_iter().flatten());
        }

        facts.sort_by_key(|fact| (fact.time, &fact.repository));
        facts.dedup();
        facts
    }
}

/// Returns a doubt if the attempt `number`, which counts for `student`, came after their first report.
///
/// # Errors
///
/// Fails if the results of another attempt cannot be read.
pub(super) fn review(
    scorer: &Scorer<'_>,
    student: &Student,
    number: usize,
) -> Result<Option<Finding>, CohortError> {
    let state = &scorer.class.state;
    let returns = scorer.classmates.returns.list_for(student);
    let commit = state.upload_of(student.attempt(number)).commit();
    let (Some(first), Some(commit)) = (returns.first(), commit) else {
        return Ok(None);
    };

    if !follows(state, student, number, first) {
        return Ok(None);
    }

    let text = msg!(
        "remark-after-report",
        name = format!("{:.12}", commit.hash),
        date = dates::show(first.time, &scorer.catalog.rules.time_zone)
    );

    // The instructor has decided, but may not have known this, as for the work on another branch.
    if scorer.choice(student) == Choice::Attempt(number) {
        return Ok(Some(Remark::new(RemarkKind::Attempts, text).into()));
    }

    let alternative = find_alternative(scorer, student, number, &returns)?;
    let finding = Finding::new(RemarkKind::Returned, text, vec![alternative]);
    Ok(Some(finding))
}

/// Returns whether the attempt `number` of `student` may have been pushed after the report of `fact`.
fn follows(state: &ClassState, student: &Student, number: usize, fact: &ReturnFact) -> bool {
    let attempt = student.attempt(number);
    let Some(commit) = state.upload_of(attempt).commit() else {
        return false;
    };

    // The time of a collection has whole seconds.
    let was_found_earlier = commit.found_at.as_second() < fact.time.as_second();
    let was_dated_earlier = attempt.has_chosen_time && attempt.submitted_at < Some(fact.time);
    !was_found_earlier && !was_dated_earlier && !fact.earlier_commits.contains(&commit.hash)
}

/// Returns what would count without the attempt `counted`: the best attempt that came before the first
/// of the `returns`, or that one of them is about.
fn find_alternative(
    scorer: &Scorer<'_>,
    student: &Student,
    counted: usize,
    returns: &[&ReturnFact],
) -> Result<Alternative, CohortError> {
    let state = &scorer.class.state;
    let contenders = scorer.list_contenders(student)?;

    let mut candidates = Vec::new();
    for (number, attempt) in (1..).zip(&student.attempts) {
        // After an extension, the reported commit may no longer be the last one on time.
        let hash = state.upload_of(attempt).commit().map(|it| &it.hash);
        let was_reported = hash.is_some() && returns.iter().any(|it| it.reported.as_ref() == hash);
        let is_earlier = !returns.iter().any(|it| follows(state, student, number, it));

        if number != counted && (was_reported || (is_earlier && contenders.contains(&number))) {
            let row = scorer.mark_given_attempt(student, number)?.row;
            candidates.push((row.mark.or(row.automatic_part), number));
        }
    }

    let best = candidates.into_iter().max();
    Ok(best.map_or(Alternative::RefusedWork, |(_, it)| Alternative::Attempt(it)))
}
