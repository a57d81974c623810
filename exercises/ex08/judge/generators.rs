//! Steps of the task service, and generators of them.

use std::ops::Range;

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Slot, State, Step, steps::*};
use proptest::collection::{btree_map, vec};
use proptest::{prelude::*, sample::select};

const STATES: [State; 4] = [Pending, InProgress, Completed, Failed];

/// Returns the step that creates a task with only a title.
pub(super) fn task(title: &str) -> Step {
    create(title.into(), String::new(), Vec::new())
}

/// Returns the step that creates a task with `text` in each field.
pub(super) fn task_of(text: &str) -> Step {
    let metadata = vec![(text.to_owned(), text.to_owned())];
    create(text.to_owned(), text.to_owned(), metadata)
}

/// Returns distinct titles that have only letters and spaces, and are not in sorted order.
pub(super) fn titles(count: u16) -> Vec<String> {
    let letter = |digit: u8| char::from(digit - b'0' + b'a');
    let title = |number: u16| format!("task {}", String::from_iter(number.to_string().bytes().map(letter)));
    (0..count).rev().map(title).collect()
}

/// Generates one of a few valid titles, so that titles often repeat.
pub(super) fn any_title() -> impl Strategy<Value = String> {
    select(vec!["write", "review", "résumé", "a long title with blanks"]).prop_map(str::to_owned)
}

/// Generates a valid `create` step.
pub(super) fn any_create() -> impl Strategy<Value = Step> {
    // Keys are distinct, so that the result does not depend on how duplicates are resolved.
    let key = select(vec!["k", "l", "m"]).prop_map(str::to_owned);
    let metadata = btree_map(key, any_title(), 0..3);

    let fields = (any_title(), any_title(), metadata);
    fields.prop_map(|(title, description, metadata)| create(title, description, Vec::from_iter(metadata)))
}

/// Generates a few changes of the tasks in `slots`, to any status.
pub(super) fn any_changes(slots: Range<Slot>) -> impl Strategy<Value = Vec<(Slot, State)>> {
    vec((slots, select(&STATES)), 1..5)
}

/// Generates a script that creates a number of tasks in the range `tasks`, and then has a number of
/// `step`s in the range `steps`.
pub(super) fn after_creating(
    tasks: Range<usize>,
    step: impl Strategy<Value = Step>,
    steps: Range<usize>,
) -> impl Strategy<Value = Vec<Step>> {
    let parts = (vec(any_create(), tasks), vec(step, steps));
    parts.prop_map(|(creations, later_steps)| [creations, later_steps].concat())
}
