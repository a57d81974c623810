//! Scores the work of a team without anything that is personal to one member.

use std::collections::BTreeMap;

use super::Scorer;
use crate::{Class, CohortError, Student};
use moulinette_course::catalog::Catalog;

impl Class {
    /// Returns this class without the points, comments and grades that were given by hand to single
    /// students. The copy is only for [`Scorer::for_teams`].
    pub(crate) fn without_personal_marks(&self) -> Self {
        let mut class = self.clone();
        class.state.marks_files.remove_files_about_students();
        class.state.teachers_grades.clear();
        class
    }
}

impl<'a> Scorer<'a> {
    /// Creates a scorer that gives the members of each of the `teams` only those adjustments and choices
    /// that all of them have. `class` comes from [`Class::without_personal_marks`].
    ///
    /// # Errors
    ///
    /// Fails if the adjustments are invalid.
    pub(crate) fn for_teams(
        class: &'a Class,
        catalog: &'a Catalog,
        teams: &[&[&Student]],
    ) -> Result<Self, CohortError> {
        let mut scorer = Self::new(class, catalog)?;
        let decisions = &mut scorer.decisions;
        decisions.excused.clear();

        for members in teams {
            let ids = Vec::from_iter(members.iter().map(|member| member.id.as_str()));
            keep_shared(&mut decisions.adjustments, &ids);

            let first_choice = decisions.choices.get(ids[0]).copied();
            if ids
                .iter()
                .any(|id| decisions.choices.get(*id).copied() != first_choice)
            {
                decisions
                    .choices
                    .retain(|id, _| !ids.contains(&id.as_str()));
            }
        }
        Ok(scorer)
    }
}

/// Removes the items from the `lists` of the students with these `ids` that one of them lacks.
fn keep_shared<T: Clone + PartialEq>(lists: &mut BTreeMap<String, Vec<T>>, ids: &[&str]) {
    let list_of = |id: &&str| lists.get(*id).cloned().unwrap_or_default();
    let all_lists = Vec::from_iter(ids.iter().map(list_of));
    for id in ids {
        if let Some(list) = lists.get_mut(*id) {
            list.retain(|item| all_lists.iter().all(|other| other.contains(item)));
        }
    }
}
