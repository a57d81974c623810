//! Critical checks of the task service: no task or change is lost, duplicated or altered.
//!
//! The model follows the server's answers, so error codes, counts, timestamps and the order of
//! lists do not matter. Only `CreateTask` and `GetTask` must succeed.

use std::collections::BTreeMap;

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Code, Response, Script, Slot, State, Step, TaskView, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};
use runner::Protocol;

use crate::judge::tasks::{creating, task, titles, updating};
use crate::judge::{T0, T1, T2, UNKNOWN_TASK, W0, W1};

/// A server that refuses a title of more bytes than this loses nothing, and is not capped.
const ORDINARY_TITLE_BYTES: usize = 100;

/// The fields of a task that the client chooses.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Task {
    title: String,
    description: String,
    metadata: Vec<(String, String)>,
    status: String,
}

impl Task {
    fn pending(title: &str, description: &str, metadata: &[(String, String)]) -> Self {
        let mut metadata = metadata.to_vec();
        metadata.sort();
        Self {
            title: title.to_owned(),
            description: description.to_owned(),
            metadata,
            status: name(Pending).to_owned(),
        }
    }

    fn of(view: &TaskView) -> Self {
        Self {
            status: view.status.clone(),
            ..Self::pending(&view.title, &view.description, &view.metadata)
        }
    }
}

fn name(state: State) -> &'static str {
    match state {
        Pending => "PENDING",
        InProgress => "IN_PROGRESS",
        Completed => "COMPLETED",
        Failed => "FAILED",
    }
}

/// Returns whether the server ended the call with an error status.
fn is_error(code: Code) -> bool {
    (Code::Cancelled..=Code::Unauthenticated).contains(&code)
}

/// Requires that a list has each wanted task, and no task that does not exist, in any order.
fn check_list(at: usize, tasks: &[Task], wanted: Option<State>, listed: &[TaskView]) -> Result<(), Violation> {
    let mut left: Vec<&Task> = tasks.iter().collect();
    for found in listed.iter().map(Task::of) {
        let Some(place) = left.iter().position(|task| **task == found) else {
            return Err(Violation::new(
                at,
                "only acknowledged tasks, once each",
                format!("also {found:?}"),
            ));
        };
        left.remove(place);
    }
    match left
        .iter()
        .find(|task| wanted.is_none_or(|state| task.status == name(state)))
    {
        Some(lost) => Err(Violation::new(at, format!("a list with {lost:?}"), "it is missing")),
        None => Ok(()),
    }
}

fn keeps_tasks(case: &Case<'_, Script>) -> Result<(), Violation> {
    // `slots` maps the script's numbers to tasks. The IDs of an import may come in any order, so
    // they have none.
    let (mut tasks, mut slots): (Vec<Task>, Vec<Option<usize>>) = (Vec::new(), Vec::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (
                Step::create {
                    title,
                    description,
                    metadata,
                },
                Response::create(Ok(_)),
            ) => {
                slots.push(Some(tasks.len()));
                tasks.push(Task::pending(title, description, metadata));
            }
            (Step::create { title, .. }, _) if (1..=ORDINARY_TITLE_BYTES).contains(&title.len()) => {
                return Err(Violation::new(at, "a new task", Script::show(seen)));
            }
            (Step::import { titles }, Response::import(Ok((_, ids)))) => {
                let metadata = [("k".to_owned(), "v".to_owned())];
                tasks.extend(titles.iter().map(|title| Task::pending(title, "imported", &metadata)));
                slots.resize(slots.len() + (*ids).min(titles.len() + 1), None);
            }
            (Step::import_oversized { titles }, Response::import_oversized(Ok((created, ids)))) => {
                if *ids <= titles.len() && *created as usize <= titles.len() {
                    return Err(Violation::new(at, "an error, or every task", Script::show(seen)));
                }
                // The server has no size limit.
                return Ok(());
            }
            (Step::update { changes }, Response::update((events, code))) => {
                for (k, state) in changes.iter().take(events.len()) {
                    let Some(Some(index)) = slots.get(usize::from(*k)) else {
                        return Ok(());
                    };
                    name(*state).clone_into(&mut tasks[*index].status);
                }
                // A change that got no answer may have been applied.
                if events.len() < changes.len() && !is_error(*code) {
                    return Ok(());
                }
            }
            (Step::get { k }, Response::get(found)) => match (slots.get(usize::from(*k)), found) {
                (Some(Some(index)), Ok(view)) if tasks[*index] == Task::of(view) => {}
                (Some(None), Ok(view)) if tasks.contains(&Task::of(view)) => {}
                (None, Err(_)) => {}
                (slot, _) => {
                    let expected = match slot {
                        Some(Some(index)) => format!("{:?}", tasks[*index]),
                        Some(None) => "an imported task".to_owned(),
                        None => "an error, because no task has this ID".to_owned(),
                    };
                    return Err(Violation::new(at, expected, Script::show(seen)));
                }
            },
            (Step::list { state }, Response::list(Ok(listed))) => check_list(at, &tasks, *state, listed)?,
            _ => {}
        }
    }
    Ok(())
}

/// The property [`keeps_tasks`] for scripts without imports, which names the broken requirement.
fn keeps_created_tasks(case: &Case<'_, Script>) -> Result<(), Violation> {
    keeps_tasks(case).map_err(|violation| {
        let has_update = case
            .steps()
            .take(violation.step)
            .any(|(_, step, _)| matches!(step, Step::update { .. }));

        match case.steps().nth(violation.step) {
            Some((_, Step::get { .. }, _)) if has_update => {
                violation.rule("R4: an update stores the new status of its task, and changes nothing else.")
            }
            Some((_, Step::create { .. } | Step::get { .. }, _)) => {
                violation.rule("R1: a task with a title is created, and `GetTask` returns its fields.")
            }
            // A list also shows the mistakes of creations and updates.
            _ => violation,
        }
    })
}

/// R1, R2, R4: reads and lists show every acknowledged task once, with its fields and its last
/// acknowledged status.
pub fn tasks_keep_their_acknowledged_state(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => creating(),
        1 => Just(task("")),
        3 => updating(),
        3 => (0..6_u16).prop_map(get),
        1 => Just(list(Some(InProgress))),
    ];
    let scripts = (vec(creating(), 2..5), vec(step, 4..12))
        .prop_map(|(first, then)| [first, then, vec![get(T0), get(T1), list(None)]].concat());
    let mut metadata = Vec::from_iter(titles(300).into_iter().map(|key| (key, "v".to_owned())));
    metadata.push(("K".into(), String::new()));
    let long = create("é".repeat(1100), "d".repeat(70_000), metadata);
    let changes = vec![(T1, InProgress), (T1, Completed), (T0, Failed), (T0, Pending)];
    let examples = [vec![
        task("a"),
        task("a"),
        long,
        update(changes),
        get(T0),
        get(T1),
        get(T2),
        list(Some(Pending)),
        list(Some(Completed)),
        // A stream that fails keeps the changes that it has answered.
        update(vec![(T0, InProgress), (UNKNOWN_TASK, Failed)]),
        list(None),
    ]];
    property
        .cases(4)
        .forall(scripts, keeps_created_tasks)
        .and_then(|| property.every(shrink::if_short(examples), keeps_created_tasks))
}

/// R3: an import that succeeds creates all its tasks, and one that fails creates none, whether a
/// title is empty or the stream breaks.
pub fn import_creates_all_or_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let bad = |before, after| import([titles(before), vec![String::new()], titles(after)].concat());
    let imports = [
        bad(1, 0),
        bad(0, 1),
        bad(2, 2),
        import(vec!["a".into(), "b".into(), "b".into()]),
        import_oversized(titles(2)),
        import(titles(130)),
        bad(1025, 0),
    ];
    let examples = imports.map(|first| {
        let second = import(vec!["c".into()]);
        vec![task("a"), first, task("b"), second, get(T0), get(T1), list(None)]
    });

    property.every(shrink::if_short(examples), keeps_tasks)
}

/// Requires that each watcher reads the statuses of its task in order, up to an error. A repeated
/// status may be left out, and events about other tasks are ignored.
fn skips_no_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    // For each watcher, its task and the statuses since it began.
    let mut due: BTreeMap<u8, (Slot, Vec<&str>)> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::watch { w, k }, Response::watch(Ok(first))) => {
                due.insert(*w, (*k, vec![first.status.as_str()]));
            }
            (Step::unwatch { w }, _) => {
                due.remove(w);
            }
            (Step::update_at_once { changes }, Response::update_at_once(answered)) => {
                if *answered != Ok(changes.len()) {
                    return Ok(());
                }
                for (watched, statuses) in due.values_mut() {
                    let own_changes = changes.iter().filter(|(k, _)| *k == *watched);
                    statuses.extend(own_changes.map(|(_, state)| name(*state)));
                }
            }
            (Step::events { w, .. }, Response::events((events, code))) => {
                let Some((watched, mut expected)) = due.remove(w) else {
                    continue;
                };
                let is_watched = |event: &&TaskView| event.task.is_none_or(|task| task == usize::from(watched));
                let mut read = vec![expected[0]];
                read.extend(events.iter().filter(is_watched).map(|event| event.status.as_str()));
                expected.dedup();
                read.dedup();
                let is_cut = is_error(*code) || *code == Code::StillOpen;
                if read != expected && !(is_cut && expected.starts_with(&read)) {
                    let expected = format!("all {} changes of status, or an error", expected.len() - 1);
                    return Err(Violation::new(
                        at,
                        expected,
                        format!("{} changes, then {code:?}", read.len() - 1),
                    ));
                }
            }
            (Step::lag { count }, Response::lag(Some((read, code)))) if read != count && !is_error(*code) => {
                let expected = format!("all {count} changes of status, or an error");
                return Err(Violation::new(at, expected, format!("{read} changes, then {code:?}")));
            }
            _ => {}
        }
    }
    Ok(())
}

/// More changes than the HTTP/2 window and a channel of 10,000 hold together.
const LONG_LAG: u16 = 13_000;

/// R5: a watch delivers every change of status in order, or ends with an error, however many
/// watchers there are and however far it lags.
pub fn watch_skips_no_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |(watchers, count): (u8, u16)| {
        let changes = (0..count).map(|n| (T0, if n % 2 == 0 { InProgress } else { Pending }));
        let mut script = vec![task("a")];
        script.extend((0..=watchers).map(|w| watch(w, T0)));
        script.extend([unwatch(watchers), update_at_once(changes.collect())]);
        script.extend((0..watchers).map(|w| events(w, count)));
        script
    };
    // An imported task and a created one are watched at the same time, and one of them fails.
    let two_tasks = vec![
        import(titles(1)),
        task("a"),
        watch(W0, T0),
        watch(W1, T1),
        update_at_once(vec![(T0, InProgress), (T1, InProgress), (T0, Failed), (T1, Pending)]),
        events(W0, 2),
        events(W1, 2),
    ];
    // A task is watched again after its only watcher has left and it has been reopened.
    let reopened = vec![
        task("a"),
        watch(W0, T0),
        unwatch(W0),
        update_at_once(vec![(T0, Completed), (T0, Pending)]),
        watch(W1, T0),
        update_at_once(vec![(T0, InProgress), (T0, Pending)]),
        events(W1, 2),
    ];

    let watchers_and_changes = [(1, 2), (3, 9), (40, 2), (1, 260)];
    property
        .every(shrink::if_short(watchers_and_changes.map(script)), skips_no_change)
        .and_then(|| property.every_unless_panic([two_tasks, reopened], skips_no_change))
        .and_then(|| property.burst(&[lag(LONG_LAG)], skips_no_change))
}
