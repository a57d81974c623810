//! Checks that compare the creation, listing, import and update of tasks with the reference.

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{STATES, after_creating, any_changes, any_create, any_list, any_title, task, titles};
use crate::judge::{PAST_U8, T0, T1, T2, T3, UNKNOWN_TASK};

/// Compares with the reference: first scripts with fewer than `steps` of `step` after some
/// creations, and then the `fixed` scripts.
fn compare(
    property: &mut PropertyRunner<Script>,
    step: impl Strategy<Value = Step>,
    steps: usize,
    fixed: Vec<Vec<Step>>,
) -> Verdict {
    property
        .cases(4)
        .forall(after_creating(1..5, step, 1..steps), matches_reference)
        .and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}

/// R1: a created task is pending, has the request's fields and its creation time, and can be read
/// by its ID.
pub fn created_tasks_can_be_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => any_create(), 2 => (T0..6).prop_map(get)];

    let equal_requests_share_an_id = vec![task("a"), task("a"), get(T0), get(T1)];

    let odd_metadata = vec![
        ("K".into(), "V".into()),
        ("k".into(), "".into()),
        ("".into(), " é".into()),
    ];
    let fields_are_normalised = vec![create(" A\n".into(), " B ".into(), odd_metadata), get(T0)];

    let large_metadata = (0..70).map(|key| (key.to_string(), "v".repeat(300))).collect();
    let large_fields_are_cut = vec![create("é".repeat(1100), "d".repeat(70_000), large_metadata), get(T0)];

    let fixed = vec![equal_requests_share_an_id, fields_are_normalised, large_fields_are_cut];
    compare(property, step, 12, fixed)
}

/// R1: an empty title gives `INVALID_ARGUMENT` and creates nothing; an unknown ID gives
/// `NOT_FOUND`.
pub fn invalid_requests_return_the_specified_status_code(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => Just(create(String::new(), "no title".to_owned(), Vec::new())),
        1 => any_create(),
        2 => Just(get(Slot::MAX)),
        1 => Just(list(None)),
    ];

    let ids_are_compared_inexactly = vec![
        task(""),
        task("a"),
        get_altered(1, "".into()),
        get_altered(u8::MAX, "".into()),
        get_altered(0, "7".into()),
        get_altered(0, " ".into()),
        list(None),
    ];
    compare(property, step, 10, vec![ids_are_compared_inexactly])
}

/// R2: `ListTasks` streams all tasks, or those with the given status, in order of creation.
pub fn lists_stream_tasks_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => any_create(),
        1 => any_changes(T0..4).prop_map(update),
        3 => any_list(),
    ];
    compare(property, step, 12, vec![list_is_sorted_by_another_field()])
}

/// Returns a script in which the order of creation differs from the orders of the titles, of the
/// IDs as text, and of the last changes. It ends with each kind of list.
fn list_is_sorted_by_another_field() -> Vec<Step> {
    const TASKS: u16 = 18;

    let mut script = vec![list(None)];
    script.extend(titles(TASKS).iter().map(|title| task(title)));
    script.push(update(vec![
        (TASKS - 1, Failed),
        (T2, Failed),
        (T1, Completed),
        (T0, Completed),
        (T0, Pending),
        (T3, InProgress),
    ]));

    script.push(list(None));
    script.extend(STATES.map(|state| list(Some(state))));
    script
}

/// R3: `ImportTasks` creates the streamed tasks in order, or gives `INVALID_ARGUMENT` for an empty
/// title.
pub fn an_import_creates_what_was_streamed(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => vec(any_title(), 0..20).prop_map(import),
        1 => Just(list(None)),
        1 => (T0..20).prop_map(get),
    ];

    let empty_or_repeated_input_is_mishandled = vec![
        import(Vec::new()),
        import(vec!["a".into(), "".into()]),
        import(vec!["b".into(), "b".into(), "a".into()]),
        task("c"),
        import(titles(1)),
        list(None),
    ];

    let last_task = PAST_U8 - 1;
    let long_import_is_cut = vec![
        import(titles(PAST_U8)),
        get(T0),
        get(last_task),
        update(vec![(last_task, Failed)]),
        list(Some(Failed)),
        list(None),
    ];
    compare(
        property,
        step,
        8,
        vec![empty_or_repeated_input_is_mishandled, long_import_is_cut],
    )
}

/// R4: each update is answered at once with the changed task; an unknown task ends the stream with
/// `NOT_FOUND`.
pub fn updates_are_answered_one_by_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => any_changes(T0..4).prop_map(update), 1 => (T0..5).prop_map(get)];

    let mut every_transition = Vec::new();
    for from in STATES {
        for to in STATES {
            every_transition.extend([(T0, from), (T0, to)]);
        }
    }
    let some_transition_is_refused = vec![task("a"), update(every_transition), get(T0)];
    let stream_goes_on_after_unknown_task = vec![
        task("a"),
        update_at_once(Vec::new()),
        update_at_once(vec![(T0, InProgress), (UNKNOWN_TASK, Failed), (T0, Failed)]),
        get(T0),
    ];
    let long_stream_loses_events = vec![task("a"), update_at_once(vec![(T0, InProgress); PAST_U8.into()])];
    let update_resets_created_at = [task("a"), next_second(), update(vec![(T0, InProgress)])];

    let fixed = vec![
        some_transition_is_refused,
        stream_goes_on_after_unknown_task,
        long_stream_loses_events,
    ];
    compare(property, step, 8, fixed)
        .and_then(|| property.every(shrink::never([update_resets_created_at]), keeps_the_creation_time))
}

/// Requires valid timestamps in the events of the update that ends the script.
fn keeps_the_creation_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, Response::update(events))) = case.steps().next_back() else {
        return Ok(());
    };

    let has_valid_times = events.tasks.iter().all(|task| task.valid_times);
    let expected = "the original created_at, and updated_at >= created_at";
    let actual = "created_at has changed or is after updated_at";
    ensure!(has_valid_times, Violation::new(at, expected, actual));
    Ok(())
}
