//! Renders the statements, and the mark that a student has so far.

use serde_json::{Value, json};

use crate::marker::Role;
use moulinette_cohort::MarkSoFar;
use moulinette_cohort::decisions::marking::Marking;
use moulinette_report::{escape, markup};

/// Returns the statement of each exercise as HTML, by the exercise's ID.
pub(crate) fn statements(marking: &Marking) -> Value {
    let mut statements = json!({});
    for (exercise, markdown) in marking.statements() {
        statements[exercise.as_str()] = markup::document(markdown).into_string().into();
    }
    statements
}

/// Returns `mark` as a marker with this `role` may see it. The reason for an adjustment may be
/// personal, so assistants do not get it.
pub(crate) fn mark_so_far(mut mark: MarkSoFar, role: Role) -> Value {
    if let MarkSoFar::Scored(score) = &mut mark {
        for reason in score.reasons_mut() {
            *reason = match role {
                Role::Instructor => escape::line(reason),
                Role::Assistant => String::new(),
            };
        }
    }
    json!(mark)
}
