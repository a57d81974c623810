//! Checks that compare each method of the task service with the reference. Each check calls as few
//! other methods as it can.

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after_creating, any_changes, any_title, task, titles};
use crate::judge::{PAST_U8, T0, T1, T2, UNKNOWN_TASK, W0, W1};

/// R1: a created task is pending, has the request's fields, and can be read by its ID.
pub fn created_tasks_can_be_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = after_creating(3..6, (T0..=T2).prop_map(get), 2..6);
    property.cases(4).forall(scripts, matches_reference)
}

/// R1: `GetTask` gives `NOT_FOUND` for an unknown ID.
pub fn unknown_id_returns_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![task("a"), get(UNKNOWN_TASK)];
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R1: `StreamUpdates` and `WatchTask` give `NOT_FOUND` for an unknown ID.
pub fn streams_of_an_unknown_id_return_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![task("a"), update(vec![(UNKNOWN_TASK, Failed)]), watch(W0, UNKNOWN_TASK)];
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R2: `ListTasks` streams each task once, and then ends.
pub fn list_streams_every_task(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..12_u16).prop_map(|count| {
        let mut script = vec![list()];
        script.extend(titles(count).iter().map(|title| task(title)));
        script.push(list());
        script
    });
    property.cases(4).forall(scripts, matches_reference)
}

/// R3: `ImportTasks` creates the streamed tasks, and returns their IDs in order.
pub fn an_import_creates_what_was_streamed(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(any_title(), 1..20)
        .prop_map(|first_titles| vec![import(first_titles), import(titles(2)), get(T0), get(T1), get(T2)]);
    property.cases(4).forall(scripts, matches_reference)
}

/// R4: each update is answered at once with the changed task, and the stream ends with the
/// client's stream.
pub fn updates_are_answered_one_by_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_changes(T0..T2).prop_map(|changes| vec![task("a"), task("b"), update(changes), get(T0)]);

    let finished_task_is_frozen = vec![task("a"), update(vec![(T0, Failed), (T0, Pending)])];
    let long_stream_loses_events = vec![
        task("a"),
        update_at_once([(T0, InProgress), (T0, Pending)].repeat(PAST_U8.into())),
    ];
    let fixed = [finished_task_is_frozen, long_stream_loses_events];

    property
        .cases(4)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}

/// R5: `WatchTask` streams the current state of its task, and then each change as it happens.
pub fn watch_streams_the_state_and_each_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        task("a"),
        task("b"),
        update_at_once(vec![(T1, InProgress)]),
        watch(W0, T0),
        watch(W1, T1),
        update_at_once(vec![(T0, InProgress)]),
        events(W0, 1),
        update_at_once(vec![(T1, Failed), (T0, Completed)]),
        events(W0, 1),
        events(W1, 1),
    ];
    property.every(shrink::never([script]), matches_reference)
}
