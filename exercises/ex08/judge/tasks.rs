//! Checks that compare each method of the task service with the reference. Each check calls as few
//! other methods as it can.

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{after_creating, any_title, task, titles};
use crate::judge::model::CREATE_RULE;
use crate::judge::{T0, T1, T2, UNKNOWN_TASK, W0, W1};

/// R1: `get_task` returns the task that `create_task` has stored under the ID.
pub fn created_tasks_can_be_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = after_creating(3..6, (T0..=T2).prop_map(get), 2..6);
    property.cases(4).forall(scripts, responds_as_the_reference)
}

/// R1: `get_task` gives `NotFound` for an unknown ID.
pub fn unknown_id_returns_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![task("learn"), get(UNKNOWN_TASK)];
    property.every([script], responds_as_the_reference)
}

/// R1: `stream_updates` and `watch_task` give `NotFound` for an unknown ID.
pub fn streams_of_an_unknown_id_return_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        task("learn"),
        update(vec![(UNKNOWN_TASK, Failed)]),
        watch(W0, UNKNOWN_TASK),
    ];
    property.every([script], responds_as_the_reference)
}

/// R2: `list_tasks` streams each task once, and then ends.
pub fn list_streams_every_task(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..12_u16).prop_map(|count| {
        let mut script = vec![task("learn"), list()];
        script.extend(titles(count).iter().map(|title| task(title)));
        script.push(list());
        script
    });
    property.cases(4).forall(scripts, responds_as_the_reference)
}

/// R2: without tasks, `list_tasks` streams nothing, and ends without an error.
pub fn list_is_empty_without_tasks(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [list(), task("learn"), list()];
    property.every(shrink::never([script]), responds_as_the_reference)
}

/// R3: `import_tasks` stores a task for each request, and returns the IDs in order.
pub fn an_import_creates_what_was_streamed(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(any_title(), 1..20)
        .prop_map(|first_titles| vec![import(first_titles), import(titles(2)), get(T0), get(T1), get(T2)]);
    property.cases(4).forall(scripts, responds_as_the_reference)
}

/// R4: `stream_updates` stores each update, answers at once with the task, and ends with the
/// client's stream.
pub fn updates_are_answered_one_by_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let changes = vec((T0..T2, select(vec![InProgress, Pending])), 1..5);
    let scripts = changes.prop_map(|mut changes| {
        changes.extend([(T1, Pending), (T1, Pending), (T0, Completed), (T1, Failed)]);
        vec![task("learn"), task("teach"), update(changes), get(T0)]
    });
    property.cases(4).forall(scripts, responds_as_the_reference)
}

/// R4: `stream_updates` also changes a task that is `Completed` or `Failed`.
pub fn finished_task_accepts_updates(property: &mut PropertyRunner<Script>) -> Verdict {
    let changes = vec![(T0, Failed), (T0, Pending), (T0, Completed), (T0, InProgress)];
    property.every(
        [vec![task("learn"), update(changes), get(T0)]],
        responds_as_the_reference,
    )
}

/// R4: `stream_updates` answers each update of a long stream, even if the client does not wait.
pub fn long_update_stream_loses_no_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let stream_is_cut = |count| {
        let changes = [(T0, InProgress), (T0, Pending)].into_iter().cycle().take(count);
        vec![task("learn"), update_at_once(changes.collect())]
    };
    property.sizes(1025, stream_is_cut, responds_as_the_reference)
}

/// R5: the first event of `watch_task` holds the watched task.
pub fn watch_starts_with_its_task(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [task("learn"), task("teach"), watch(W0, T0), watch(W1, T1)];
    property.every(shrink::never([script]), responds_as_the_reference)
}

/// R5: `watch_task` streams its task as it is, and then after each change by `stream_updates`.
pub fn watch_streams_the_state_and_each_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        task("learn"),
        task("teach"),
        update_at_once(vec![(T1, InProgress)]),
        watch(W0, T0),
        watch(W1, T1),
        update_at_once(vec![(T0, InProgress)]),
        events(W0, 1),
        update_at_once(vec![(T1, Pending), (T0, Pending)]),
        events(W0, 1),
        events(W1, 1),
    ];
    property.every(shrink::never([script]), responds_as_the_reference)
}

/// R5: `watch_task` streams the task as it is, and then its change to `Completed` or `Failed`.
pub fn watch_streams_the_final_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [Completed, Failed].map(|status| {
        [
            task("learn"),
            watch(W0, T0),
            update_at_once(vec![(T0, status)]),
            events(W0, 1),
        ]
    });
    property.every(shrink::never(scripts), responds_as_the_reference)
}

/// Compares with the reference. A wrong `create_task` has its own rule, because most scripts only
/// prepare their tasks with that method.
pub(super) fn responds_as_the_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_reference(case).map_err(|violation| match case.steps().nth(violation.step) {
        Some((_, Step::create { .. }, _)) => violation.rule(CREATE_RULE),
        _ => violation,
    })
}
