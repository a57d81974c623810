//! Checks of the task service.

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Code, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{T0, T1, T2, T3, UNKNOWN_TASK, W0, W1};

/// More tasks than a byte can count.
const MANY_TASKS: u16 = 260;

fn title() -> impl Strategy<Value = String> {
    select(vec!["buy", "sell", "é", "a long title with blanks"]).prop_map(str::to_owned)
}

fn state() -> impl Strategy<Value = State> {
    select(vec![Pending, InProgress, Completed, Failed])
}

pub(super) fn creating() -> impl Strategy<Value = Step> {
    let pair = (select(vec!["k", "l", "m"]), title()).prop_map(|(key, value)| (key.to_owned(), value));
    // Keys are distinct, so that the result does not depend on how duplicates are resolved.
    let metadata = vec(pair, 0..3).prop_map(|mut pairs| {
        pairs.sort();
        pairs.dedup_by(|one, other| one.0 == other.0);
        pairs
    });
    (title(), title(), metadata).prop_map(|(title, description, metadata)| create(title, description, metadata))
}

pub(super) fn task(title: &str) -> Step {
    create(title.into(), String::new(), Vec::new())
}

/// Returns distinct titles that are not in sorted order.
pub(super) fn titles(count: u16) -> Vec<String> {
    (0..count).rev().map(|n| n.to_string()).collect()
}

pub(super) fn updating() -> impl Strategy<Value = Step> {
    vec((0..4_u16, state()), 1..5).prop_map(update)
}

/// Generates the creation of a few tasks, followed by `steps`.
fn after_some(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    (vec(creating(), 1..5), vec(steps, 1..longest)).prop_map(|(first, then)| [first, then].concat())
}

/// R1: a created task is pending, has the request's fields and its creation time, and can be read
/// by its ID.
pub fn created_tasks_can_be_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => creating(), 2 => (0..6_u16).prop_map(get)];
    let metadata = vec![
        ("K".into(), "V".into()),
        ("k".into(), "".into()),
        ("".into(), " é".into()),
    ];
    let examples = [
        vec![task("a"), task("a"), get(T0), get(T1)],
        vec![create(" A\n".into(), " B ".into(), metadata), get(T0)],
        vec![
            create(
                "é".repeat(1100),
                "d".repeat(70_000),
                (0..70).map(|n| (n.to_string(), "v".repeat(300))).collect(),
            ),
            get(T0),
        ],
    ];
    property
        .cases(4)
        .forall(after_some(steps, 12), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R1: an empty title gives `INVALID_ARGUMENT` and creates nothing; an unknown ID gives
/// `NOT_FOUND`.
pub fn invalid_requests_return_the_specified_status_code(property: &mut PropertyRunner<Script>) -> Verdict {
    let bad = Just(create(String::new(), "no title".to_owned(), Vec::new()));
    let steps = prop_oneof![2 => bad, 1 => creating(), 2 => Just(get(99)), 1 => Just(list(None))];
    let examples = [vec![
        task(""),
        task("a"),
        get_altered(1, "".into()),
        get_altered(255, "".into()),
        get_altered(0, "7".into()),
        get_altered(0, " ".into()),
        list(None),
    ]];
    property
        .cases(4)
        .forall(after_some(steps, 10), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R2: `ListTasks` streams all tasks, or those with the given status, in order of creation.
pub fn lists_stream_tasks_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let looking = proptest::option::of(state()).prop_map(list);
    let steps = prop_oneof![1 => creating(), 1 => updating(), 3 => looking];
    let changes = vec![
        (17, Failed),
        (T2, Failed),
        (T1, Completed),
        (T0, Completed),
        (T0, Pending),
        (T3, InProgress),
    ];
    let examples = [[
        vec![list(None)],
        titles(18).iter().map(|title| task(title)).collect(),
        vec![update(changes), list(None)],
        [Pending, InProgress, Completed, Failed]
            .map(|state| list(Some(state)))
            .to_vec(),
    ]
    .concat()];
    property
        .cases(4)
        .forall(after_some(steps, 12), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R3: `ImportTasks` creates the streamed tasks in order, or gives `INVALID_ARGUMENT` for an empty
/// title.
pub fn an_import_creates_what_was_streamed(property: &mut PropertyRunner<Script>) -> Verdict {
    let importing = vec(title(), 0..20).prop_map(import);
    let steps = prop_oneof![2 => importing, 1 => Just(list(None)), 1 => (0..20_u16).prop_map(get)];
    let examples = [
        vec![
            import(Vec::new()),
            import(vec!["a".into(), "".into()]),
            import(vec!["b".into(), "b".into(), "a".into()]),
            task("c"),
            import(titles(1)),
            list(None),
        ],
        vec![
            import(titles(MANY_TASKS)),
            get(T0),
            get(MANY_TASKS - 1),
            update(vec![(MANY_TASKS - 1, Failed)]),
            list(Some(Failed)),
            list(None),
        ],
    ];
    property
        .cases(4)
        .forall(after_some(steps, 8), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R4: each update is answered at once with the changed task; an unknown task ends the stream with
/// `NOT_FOUND`.
pub fn updates_are_answered_one_by_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => updating(), 1 => (0..5_u16).prop_map(get)];
    let states = [Pending, InProgress, Completed, Failed];
    let pairs = states
        .into_iter()
        .flat_map(|from| states.map(|to| [(0, from), (0, to)]).concat());
    let later = [task("a"), next_second(), update(vec![(T0, InProgress)])];
    let examples = [
        vec![task("a"), update(pairs.collect()), get(T0)],
        vec![
            task("a"),
            update_at_once(Vec::new()),
            update_at_once(vec![(T0, InProgress), (UNKNOWN_TASK, Failed), (T0, Failed)]),
            get(T0),
        ],
        vec![task("a"), update_at_once(vec![(T0, InProgress); 260])],
    ];
    property
        .cases(4)
        .forall(after_some(steps, 8), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
        .and_then(|| property.every(shrink::never([&later]), keeps_the_creation_time))
}

fn keeps_the_creation_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next_back() {
        Some((at, _, Response::update((tasks, _)))) if tasks.iter().any(|task| !task.valid_times) => {
            Err(Violation::new(
                at,
                "the original created_at, and updated_at >= created_at",
                "created_at has changed or is after updated_at",
            ))
        }
        _ => Ok(()),
    }
}

/// Checks that a lagging watch delivers every change, or a prefix and then an error status.
fn has_no_gap(case: &Case<'_, Script>) -> Result<(), Violation> {
    if let (Some((_, _, Response::events((actual, code)))), Some(Response::events((expected, _)))) =
        (case.steps().next_back(), case.expected().last())
        && (Code::Cancelled..=Code::Unauthenticated).contains(code)
        && expected.starts_with(actual)
    {
        return Ok(());
    }
    matches_reference(case)
}

/// R5: `WatchTask` streams the current state and each change in order, and ends after `COMPLETED`
/// or `FAILED`.
pub fn a_watch_sees_every_change_and_ends(property: &mut PropertyRunner<Script>) -> Verdict {
    let running = select(vec![Pending, InProgress]);
    let last = select(vec![None, Some(Completed), Some(Failed)]);
    let following = (0..6_u16, vec(running, 1..10), last).prop_map(|(k, mut changes, last)| {
        changes.extend(last);
        follow(k, changes)
    });
    let mut shared = vec![task("a"), task("b"), watch(20, T1)];
    shared.extend((0..18).map(|w| watch(w, T0)));
    shared.extend([
        unwatch(W1),
        update(vec![(T0, InProgress), (T0, Pending), (T0, Failed), (T1, Completed)]),
    ]);
    shared.extend([0, 2, 17, 20].map(|w| events(w, 3)));
    let burst = (0..260)
        .map(|n| (0, if n % 3 == 0 { Pending } else { InProgress }))
        .chain([(T0, Completed)]);
    let lagging = [
        task("a"),
        watch(W0, T0),
        update_at_once(burst.collect()),
        events(W0, 261),
    ];
    let examples = [Completed, Failed].map(|last| {
        vec![
            task("a"),
            follow(T0, vec![Pending, last, InProgress]),
            follow(T0, vec![InProgress, last]),
            follow(T0, vec![Pending]),
            follow(9, vec![last]),
        ]
    });
    property
        .cases(4)
        .forall(after_some(following, 6), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
        .and_then(|| property.every(shrink::never([&shared]), matches_reference))
        .and_then(|| property.every(shrink::never([&lagging]), has_no_gap))
}
