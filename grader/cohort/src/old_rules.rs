//! Classes of version 1.0.0, whose marks `rescore` must keep.
//!
//! That version tied points to the upload that counted when they were applied, and to no maximum.
//! It carried the `points` of an adjustment over to any work, kept the authors that an upload first
//! had, never added an exercise, and left the last second out of a due day. Such a class keeps those
//! rules until `cohort` or `merge` runs.

use std::collections::BTreeMap;
use std::path::Path;

use super::entry::Scorer;
use super::hand_marks::HandSheet;
use super::judgement::{Judgement, Judgements, Recorder, View};
use super::{Class, ClassState, CohortError, Outcome, StudentId};
use super::{adjustments, history, state_numbers};
use moulinette_course::catalog::Catalog;

impl ClassState {
    /// Returns the judgement that version 1.0.0 recorded for the decision `name`.
    pub(super) fn old_judgement(&self, name: &str) -> Option<Judgement> {
        let adjusted = self.adjusted_uploads.get(name);
        let key = adjusted.or(self.hand_marked_uploads.get(name))?;
        Some(Judgement::of("", key))
    }

    /// Makes the current rules apply.
    pub(super) fn drop_old_rules(&mut self) {
        self.has_old_rules = false;
        self.adjusted_uploads.clear();
        self.hand_marked_uploads.clear();
        self.changed_by_new_rules.clear();
    }
}

/// Returns whether the class was begun with other exercises than those of its assignment.
pub(super) fn has_named_exercises(class: &Class) -> bool {
    let first = history::read(&class.dir, 1).unwrap_or_else(|_| class.state.clone());
    let Some(name) = &first.assignment else {
        return true;
    };
    first.rubrics.count_exercises(name) != Some(first.settings.exercises.len())
}

/// Infers the judgements of the decisions in `saved` from the states in which they first appear.
pub(super) fn infer_judgements(
    class: &Class,
    saved: &ClassState,
    catalog: &Catalog,
) -> Result<Judgements, CohortError> {
    let mut judgements = Judgements::new();
    let mut seen = ClassState::default();
    for state in readable_states(&class.dir)?.chain([saved.clone()]) {
        let earlier = Class {
            dir: class.dir.clone(),
            state,
        };
        let view = View {
            seen: &seen,
            saved: &seen,
            now: &earlier.state,
        };

        // A file that does not fit the present rubrics is left to a later state.
        let mut recorder = Recorder::new(&judgements);
        if let Ok(decisions) = adjustments::parse(&earlier, catalog.rules.scale) {
            adjustments::record(&decisions, view, &mut recorder);
        }
        if let Ok(sheet) = HandSheet::of(&earlier, catalog) {
            sheet.record(class, view, &seen.hand_marks, &mut recorder)?;
        }

        judgements = recorder.finish();
        seen = earlier.state;
    }

    for judgement in judgements.values_mut() {
        judgement.is_inferred = true;
    }
    Ok(judgements)
}

fn readable_states(dir: &Path) -> Result<impl Iterator<Item = ClassState>, CohortError> {
    let numbers = state_numbers(dir)?.into_iter();
    Ok(numbers.filter_map(move |number| history::read(dir, number).ok()))
}

/// Says, for each student whom the current rules would give another mark, what they would do.
pub(super) fn compare(
    class: &Class,
    catalog: &Catalog,
) -> Result<BTreeMap<StudentId, String>, CohortError> {
    let mut upgraded = class.clone();
    upgraded.state.drop_old_rules();
    upgraded.state.take_in(None, None);

    let old_outcomes = outcomes(class, catalog)?;
    // The instructor's files may name a team or an attempt that only the old rules give.
    let new_outcomes = outcomes(&upgraded, catalog).unwrap_or_default();
    let lacking = class.state.lacking_exercises(&catalog.rules);

    let mut effects = BTreeMap::new();
    for (id, old) in old_outcomes {
        let effect = match (lacking.first(), new_outcomes.get(&id)) {
            (Some(exercise), _) if old.attempts > 0 => format!("also grade {exercise}"),
            (_, Some(new)) if new.marks == old.marks => continue,
            (_, Some(new)) => match new.marks.overall {
                Some(mark) => format!("give the mark {mark}"),
                None => format!("give the status `{}`", new.status),
            },
            (_, None) => "match the uploads again".to_owned(),
        };
        effects.insert(id, effect);
    }
    Ok(effects)
}

fn outcomes(class: &Class, catalog: &Catalog) -> Result<BTreeMap<StudentId, Outcome>, CohortError> {
    let scorer = Scorer::new(class, catalog)?;

    let mut outcomes = BTreeMap::new();
    for student in &class.state.students {
        outcomes.insert(student.id.clone(), scorer.mark(student)?.outcome(class));
    }
    Ok(outcomes)
}
