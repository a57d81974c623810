//! Gives students the extensions that `adjustments.toml` has for them.

use super::{AdjustmentsError, list_members, parse_for};
use crate::{Class, CohortError};
use moulinette_model::rules::CourseRules;

/// Sets the extension of each student of `class`, from the adjustments in its state.
///
/// # Errors
///
/// Fails if the adjustments are invalid, or if a synced class has an extension.
pub(crate) fn grant(class: &mut Class, rules: &CourseRules) -> Result<(), CohortError> {
    let state = &mut class.state;

    // An extension decides which commits become attempts, so their numbers are checked later.
    let mut members = list_members(state);
    for member in &mut members {
        member.attempts = usize::MAX;
    }

    let zone = (!rules.lacks_time_zone).then_some(&rules.time_zone);
    let mut extensions = parse_for(&class.dir, state, &members, rules.scale, zone)?.extensions;
    if state.is_synced() && !extensions.is_empty() {
        return Err(AdjustmentsError::SyncedExtension.into());
    }

    for student in state.students.iter_mut().chain(&mut state.removed) {
        student.extension = extensions.remove(student.id.as_str());
    }
    Ok(())
}
