//! The critical check of `WatchTask`.

use std::collections::BTreeMap;

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Code, Events, Response, Script, Slot, State, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{after_creating, task, titles};
use crate::judge::model::keeps_tasks;
use crate::judge::{Property, T0, T1, W0, W1};

/// More changes than the HTTP/2 window and a channel of 10,000 hold together.
const LONG_LAG: u16 = 13_000;
/// The number of watchers in a generated history.
const WATCHERS: u8 = 4;

/// R5: `watch_task` delivers every change of its task's status in order, or ends with an error.
pub fn watch_skips_no_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let only_the_last_change_is_kept = watched_changes(1, 2);
    let watchers_share_the_events = watched_changes(3, 9);
    let of_one_task = [only_the_last_change_is_kept, watchers_share_the_events];

    let imported_task_has_no_channel = vec![
        import(titles(1)),
        task("learn"),
        subscribe(W0, T0),
        subscribe(W1, T1),
        update_at_once(vec![(T0, InProgress), (T1, InProgress), (T0, Failed), (T1, Pending)]),
        events(W0, 2),
        events(W1, 2),
    ];
    let reopened_task_has_no_channel = vec![
        task("learn"),
        subscribe(W0, T0),
        unwatch(W0),
        update_at_once(vec![(T0, Completed), (T0, Pending)]),
        subscribe(W1, T0),
        update_at_once(vec![(T0, InProgress), (T0, Pending)]),
        events(W1, 2),
    ];
    let unusual_tasks = [imported_task_has_no_channel, reopened_task_has_no_channel];

    let verdict = property
        .every(of_one_task, skips_no_change)
        .and_then(|| property.every(unusual_tasks, skips_no_change))
        .and_then(|| check_generated_watches(property))
        .and_then(|| property.sizes(257, |changes| watched_changes(1, changes), skips_no_change))
        .and_then(|| check_many_watchers(property, skips_no_change))
        .and_then(|| property.burst(257, LONG_LAG, |count| vec![lag(count)], skips_no_change));

    let has_event = |response: &Response| matches!(response, Response::events(events) if !events.tasks.is_empty());
    let progress = Progress::new(&watched_changes(1, 1), "no update reaches the watcher", has_event);
    property.require_progress(verdict, progress)
}

/// Returns a script in which `watchers` watch a task during a number of `changes`. One more watcher
/// leaves before the changes.
fn watched_changes(watchers: u8, changes: u16) -> Vec<Step> {
    let leaving_watcher = watchers;
    let alternating = [(T0, InProgress), (T0, Pending)].into_iter().cycle();

    let mut script = vec![task("learn")];
    script.extend((0..=leaving_watcher).map(|watcher| subscribe(watcher, T0)));
    script.push(unwatch(leaving_watcher));
    script.push(update_at_once(alternating.take(changes.into()).collect()));
    script.extend((0..watchers).map(|watcher| events(watcher, changes)));
    script
}

/// Helper: checks many watchers that come and go, and many watchers at once.
pub fn check_many_watchers(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let watchers_are_limited = |count| watched_changes(count, 1);

    let mut closed_watches_keep_their_place = vec![task("learn")];
    for _ in 0..33 {
        closed_watches_keep_their_place.extend([subscribe(W0, T0), unwatch(W0)]);
    }
    closed_watches_keep_their_place.extend([subscribe(W0, T0), update_at_once(vec![(T0, Failed)]), events(W0, 1)]);

    property
        .corners(|property| property.every([closed_watches_keep_their_place], holds))
        .and_then(|| property.sizes(65, watchers_are_limited, holds))
}

/// Helper: checks histories in which watchers of two tasks come and go, while the tasks change and
/// time passes. At the end both tasks finish, and every watch is read.
fn check_generated_watches(property: &mut PropertyRunner<Script>) -> Verdict {
    let state = prop_oneof![4 => select(vec![Pending, InProgress]), 1 => select(vec![Completed, Failed])];
    let changes = vec((T0..=T1, state), 1..4);
    let step = prop_oneof![
        4 => (0..WATCHERS, T0..=T1).prop_map(|(watcher, slot)| subscribe(watcher, slot)),
        1 => (0..WATCHERS).prop_map(unwatch),
        2 => changes.clone().prop_map(update),
        1 => changes.prop_map(update_at_once),
        1 => (1..1000_u64).prop_map(idle),
    ];
    let histories = after_creating(2..3, step, 6..12);

    // At least one watch is open while the last idle time passes.
    let last_watcher = WATCHERS;
    let mut ending = vec![subscribe(last_watcher, T1), idle(3600)];
    ending.push(update_at_once(vec![(T0, Completed), (T1, Failed)]));
    ending.extend((0..=last_watcher).map(events_until_final));
    ending.extend([get(T0), get(T1)]);

    property.cases(8).forall(with_suffix(histories, &ending), |case| {
        skips_no_change(case)?;
        keeps_tasks(case)
    })
}

/// An open watch.
struct Watch<'a> {
    slot: Slot,
    /// The status at the start of the watch, and then the status of each acknowledged change.
    statuses: Vec<&'a str>,
}

/// Requires that each watcher reads the statuses of its task in order, up to an error. Nothing is
/// required after an update that was not fully answered.
pub(super) fn skips_no_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut watches: BTreeMap<u8, Watch<'_>> = BTreeMap::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::subscribe { watcher, slot }, Response::subscribe(Ok(first))) => {
                let statuses = vec![first.status.as_str()];
                watches.insert(watcher, Watch { slot, statuses });
            }
            (Step::unwatch { watcher }, _) => {
                watches.remove(watcher);
            }
            (Step::update { changes } | Step::update_at_once { changes }, _) => {
                if answered_changes(response) != changes.len() {
                    return Ok(());
                }
                for watch in watches.values_mut() {
                    watch.expect(changes);
                }
            }
            (
                Step::events { watcher, .. } | Step::events_until_final { watcher },
                Response::events(events) | Response::events_until_final(events),
            ) => {
                if let Some(watch) = watches.remove(watcher) {
                    watch.check_events(at, events)?;
                }
            }
            (Step::lag { count }, Response::lag(Some((read, end)))) => {
                let expected = format!("all {count} changes of status, or an error");
                let actual = describe_end(&format!("{} changes of status", *read), *end);
                ensure!(read == count || end.is_error(), Violation::new(at, expected, actual));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the number of events in the response to an update.
fn answered_changes(response: &Response) -> usize {
    match response {
        Response::update(events) => events.tasks.len(),
        Response::update_at_once(Ok(count)) => *count,
        _ => 0,
    }
}

impl Watch<'_> {
    /// Records those of the `changes` that the watcher must receive.
    fn expect(&mut self, changes: &[(Slot, State)]) {
        for &(slot, state) in changes {
            if slot == self.slot {
                self.statuses.push(state.name());
            }
        }
    }

    /// Requires that `events` has all the expected statuses, or the first ones if the stream failed
    /// or was not read further. Events about other tasks are ignored.
    fn check_events(&self, at: usize, events: &Events) -> Result<(), Violation> {
        let mut read = vec![self.statuses[0]];
        for task in &events.tasks {
            let is_watched = task.task.is_none_or(|number| number == usize::from(self.slot));
            if is_watched {
                read.push(&task.status);
            }
        }

        let read = distinct_until_final(&read);
        let expected = distinct_until_final(&self.statuses);
        let is_cut = events.end.is_error() || events.end == Code::StillOpen;
        if read == expected || (is_cut && expected.starts_with(&read)) {
            return Ok(());
        }

        let expected = format!("{}, or an error", describe_changes(&expected));
        let actual = describe_end(&describe_changes(&read), events.end);
        Err(Violation::new(at, expected, actual))
    }
}

/// Returns `statuses` up to the first final one, without immediate repetitions.
fn distinct_until_final<'a>(statuses: &[&'a str]) -> Vec<&'a str> {
    let mut kept = Vec::new();
    for &status in statuses {
        kept.push(status);
        if status == Completed.name() || status == Failed.name() {
            break;
        }
    }
    kept.dedup();
    kept
}

/// Describes the statuses that follow the first of `statuses`. A long list is only counted.
fn describe_changes(statuses: &[&str]) -> String {
    const LONGEST_SHOWN: usize = 8;

    let changes = &statuses[1..];
    if changes.len() > LONGEST_SHOWN {
        return format!("{} changes of status", changes.len());
    }
    format!("[{}]", changes.join(", "))
}

/// Describes a watch that delivers `changes`, and then stops with `end`.
fn describe_end(changes: &str, end: Code) -> String {
    match end {
        Code::Ok => format!("{changes}, then the end of the stream"),
        Code::NoResponse => format!("{changes}, then nothing more"),
        Code::StillOpen => changes.to_owned(),
        _ => format!("{changes}, then Err({end:?})"),
    }
}
