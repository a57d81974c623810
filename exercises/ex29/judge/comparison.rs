//! Compares the responses of the in-memory clients with those of the reference.
//!
//! Critical checks compare only the data that reads return. They accept any error code, and extra
//! events that a reader can recognise.

use std::collections::BTreeSet;
use std::fmt::Debug;

use ex29_protocol::{Event, Failure, Instance, Response, Script, Step};
use judge::{Case, Violation};
use runner::Protocol;

/// The most items that a report lists in full.
const MAX_LISTED: usize = 32;

/// The property that each read responds exactly as in the reference. Other steps are not compared,
/// so that a wrong error code fails few checks.
pub fn reads_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if is_read(response) && *response != case.expected()[at] {
            return Err(case.wrong_response(at));
        }
    }
    Ok(())
}

/// Returns whether `response` has keys, values, instances or the pending events of a watch.
pub fn is_read(response: &Response) -> bool {
    data_of(response).is_some() || matches!(response, Response::events(_))
}

/// The property that reads return the reference's data, and that no ended lease is used.
pub fn has_right_data(case: &Case<'_, Script>) -> Result<(), Violation> {
    compare_first_steps(case, case.steps().count())
}

/// Like [`has_right_data`], but only until the submission refuses a change that the reference
/// accepts. A refusal is safe, and the two may differ afterwards.
pub fn has_right_data_until_refusal(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_wrongly_refused = is_accepted(&case.expected()[at]) && !is_accepted(response);
        if is_wrongly_refused {
            return compare_first_steps(case, at);
        }
    }
    has_right_data(case)
}

/// Compares the first `count` responses of `case` with the reference's.
fn compare_first_steps(case: &Case<'_, Script>, count: usize) -> Result<(), Violation> {
    let mut history = History::default();
    for (at, step, actual) in case.steps().take(count) {
        let expected = &case.expected()[at];
        if !history.allows(step, expected, actual) {
            return Err(describe_difference(at, expected, actual).rule(history.broken_rule(step)));
        }
        history.record(step);
    }
    Ok(())
}

/// Returns whether `response` reports that a change was made, or that a watch has started.
fn is_accepted(response: &Response) -> bool {
    match response {
        Response::put(result)
        | Response::lease_put(result)
        | Response::grant(result)
        | Response::keep_alive(result)
        | Response::revoke(result)
        | Response::watch(result)
        | Response::listen(result)
        | Response::register(result)
        | Response::heartbeat(result)
        | Response::deregister(result)
        | Response::register_service(result)
        | Response::deregister_service(result)
        | Response::update(result)
        | Response::put_many(result)
        | Response::lease_put_many(result)
        | Response::watch_many(result)
        | Response::register_many(result)
        | Response::register_service_many(result) => result.is_ok(),
        Response::kv_put(result) => result.is_ok(),
        Response::kv_put_many(result) => *result == Ok(true),
        _ => false,
    }
}

/// Returns the items that a read has returned, as text. Returns `None` for any other response.
fn data_of(response: &Response) -> Option<BTreeSet<String>> {
    match response {
        Response::get(value) | Response::get_from_new_client(value) => Some(items_of(value)),
        Response::kv_get(bytes) | Response::kv_get_from_new_client(bytes) => Some(items_of(bytes)),
        Response::prefix(entries) => Some(items_of(entries)),
        Response::all_keys(names) | Response::discover(names) => Some(items_of(names)),
        Response::healthy(instances) => Some(items_of(instances)),
        _ => None,
    }
}

/// Returns the `Debug` text of each item in the list or option of `result`. An error has no items.
fn items_of<Items>(result: &Result<Items, Failure>) -> BTreeSet<String>
where
    Items: IntoIterator<Item: Debug> + Clone + Default,
{
    let items = result.clone().unwrap_or_default();
    items.into_iter().map(|item| format!("{item:?}")).collect()
}

/// Reports two responses that differ. Of long lists, only the first item that differs is named.
fn describe_difference(at: usize, expected: &Response, actual: &Response) -> Violation {
    let expected_items = data_of(expected).unwrap_or_default();
    let actual_items = data_of(actual).unwrap_or_default();

    let is_long = expected_items.len().max(actual_items.len()) > MAX_LISTED;
    match expected_items.symmetric_difference(&actual_items).next() {
        Some(item) if is_long => Violation::new(at, summarise(&expected_items, item), summarise(&actual_items, item)),
        _ => Violation::new(at, Script::show(expected), Script::show(actual)),
    }
}

/// Says how many `items` there are, and whether `item` is among them.
fn summarise(items: &BTreeSet<String>, item: &str) -> String {
    let relation = if items.contains(item) { "with" } else { "without" };
    format!("{} items, {relation} {item}", items.len())
}

/// A watch, as its reader knows it from the events so far.
#[derive(Clone, Copy)]
struct Watch<'a> {
    key: &'a str,
    has_value: bool,
}

impl<'a> Watch<'a> {
    fn new(key: &'a str) -> Self {
        Self { key, has_value: false }
    }

    /// Returns whether `actual` has all `expected` events in order. Extra events are allowed if
    /// they are of another key, or delete a key that has no value.
    fn delivers(&mut self, expected: &[Event], actual: &[Event]) -> bool {
        let mut expected = expected.iter().peekable();
        for event in actual {
            let (key, value) = event;
            if key != self.key {
                continue;
            }

            let is_expected = expected.next_if_eq(&event).is_some();
            let changes_nothing = value.is_none() && !self.has_value;
            if !is_expected && !changes_nothing {
                return false;
            }
            self.has_value = value.is_some();
        }
        expected.next().is_none()
    }
}

/// The facts about earlier steps that are needed to judge a response.
#[derive(Default)]
struct History<'a> {
    /// The watches that the script reads with `events`.
    watches: Vec<Watch<'a>>,
    /// The key of each task that waits in `next`.
    listened_keys: Vec<&'a str>,
    /// The IDs of the registered Consul instances without a check.
    plain_ids: BTreeSet<&'a str>,
    /// The IDs of the registered Consul instances with a check.
    checked_ids: BTreeSet<&'a str>,
    /// The IDs of the instances whose status the statement leaves open.
    ids_of_open_status: BTreeSet<&'a str>,
    has_leased_keys: bool,
}

impl<'a> History<'a> {
    /// Returns whether `actual` is a safe response to `step`, to which the reference has responded
    /// with `expected`.
    fn allows(&mut self, step: &Step, expected: &Response, actual: &Response) -> bool {
        match (step, expected, actual) {
            (Step::lease_put { .. } | Step::keep_alive { .. } | Step::heartbeat { .. }, ..) => {
                is_accepted(expected) || !is_accepted(actual)
            }
            (Step::events { watch }, Response::events(expected), Response::events(actual)) => {
                let watch = self.watches.get_mut(usize::from(*watch));
                watch.is_none_or(|watch| watch.delivers(expected, actual))
            }
            (_, Response::received(expected), Response::received(actual)) => {
                self.tasks_have_their_events(expected, actual)
            }
            (_, Response::healthy(expected), Response::healthy(actual)) => {
                self.with_known_status(expected) == self.with_known_status(actual)
            }
            _ => data_of(expected) == data_of(actual),
        }
    }

    /// Returns whether each waiting task has received all events since its start. Both arguments
    /// have one list of events per task.
    fn tasks_have_their_events(&self, expected: &[Vec<Event>], actual: &[Vec<Event>]) -> bool {
        for (task, (expected, actual)) in expected.iter().zip(actual).enumerate() {
            let mut watch = Watch::new(self.listened_keys[task]);
            if !watch.delivers(expected, actual) {
                return false;
            }
        }
        true
    }

    /// Returns the instances of `result`, without those whose status the statement leaves open.
    fn with_known_status<'r>(&self, result: &'r Result<Vec<Instance>, Failure>) -> BTreeSet<&'r Instance> {
        let instances = result.as_deref().unwrap_or_default();
        let has_known_status = |instance: &&Instance| !self.ids_of_open_status.contains(instance.id.as_str());
        instances.iter().filter(has_known_status).collect()
    }

    /// Takes note of a step that has been judged.
    fn record(&mut self, step: &'a Step) {
        match step {
            Step::watch { key } => self.watches.push(Watch::new(key)),
            Step::watch_many { count, key } => self.watches.extend(vec![Watch::new(key); usize::from(*count)]),
            Step::listen { key } => self.listened_keys.push(key),
            Step::lease_put { .. } | Step::lease_put_many { .. } => self.has_leased_keys = true,
            Step::register_service { instance, checked } => self.record_registration(&instance.id, *checked),
            Step::update { id, .. } if self.plain_ids.contains(id.as_str()) => {
                self.ids_of_open_status.insert(id);
            }
            Step::update { id, .. } => {
                self.ids_of_open_status.remove(id.as_str());
            }
            Step::deregister_service { id } => {
                self.plain_ids.remove(id.as_str());
                self.checked_ids.remove(id.as_str());
                self.ids_of_open_status.remove(id.as_str());
            }
            _ => {}
        }
    }

    /// Takes note of a registration with Consul. After a second registration the status is open,
    /// unless neither registration has a check.
    fn record_registration(&mut self, id: &'a str, has_check: bool) {
        let was_plain = self.plain_ids.remove(id);
        let had_check = self.checked_ids.remove(id);
        if had_check || (was_plain && has_check) {
            self.ids_of_open_status.insert(id);
        }

        if has_check {
            self.checked_ids.insert(id);
        } else {
            self.plain_ids.insert(id);
        }
    }

    /// Returns the rule that a wrong response to `step` breaks.
    fn broken_rule(&self, step: &Step) -> &'static str {
        match step {
            Step::lease_put { .. } | Step::keep_alive { .. } => "R3: an ended lease cannot be used again.",
            Step::events { .. } | Step::received { .. } => "R4: a watch delivers each change once and in order.",
            Step::heartbeat { .. } => "R5: a registration that has ended cannot be renewed.",
            Step::discover { .. } => "R5: the registry returns exactly the live instances of a service.",
            Step::healthy { .. } => "R6: Consul returns exactly the healthy instances of a service.",
            Step::kv_get { .. } => "R7: `kv_get` returns the last bytes written.",
            Step::get_from_new_client { .. } | Step::kv_get_from_new_client { .. } => {
                "R1: two separately created clients share nothing."
            }

            // Only the reads of etcd remain.
            _ if self.has_leased_keys => "R3: a key lasts as long as its current lease.",
            Step::get { .. } => "R1: `get` returns the last value written.",
            _ => "R2: `get_prefix` returns exactly the keys that start with the prefix, with their values.",
        }
    }
}
