//! The model of the stored tasks, for the critical checks.
//!
//! The model follows the server's answers, so error codes do not matter.
//! Only `CreateTask` and `GetTask` must succeed.

use std::collections::BTreeSet;

use ex08_protocol::{Code, Response, Script, Slot, State, Step, TaskView, imported_fields};
use judge::{Case, Violation, ensure};
use runner::Protocol;

pub(super) const CREATE_RULE: &str =
    "R1: `create_task` returns a `PENDING` task with a new ID and the request's fields.";
const GET_RULE: &str =
    "R1: `get_task` returns the task of an ID, as created or imported, with its last acknowledged status.";
const LIST_RULE: &str =
    "R2: `list_tasks` streams each task once, as created or imported, with its last acknowledged status.";
const IMPORT_RULE: &str = "R3: `import_tasks` returns one ID for each request.";

/// A server that refuses a task with more bytes in its fields, or answers with less of them, loses
/// nothing that it has acknowledged.
const ORDINARY_TASK_BYTES: usize = 100;
/// The length of the title in the statement's example. A server may refuse a shorter text.
const SHORTEST_TEXT_BYTES: usize = "learn".len();

/// Requires that reads and lists show each acknowledged task once, with its fields and its last
/// acknowledged status.
pub(super) fn keeps_tasks(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut store = Store::default();
    for (at, step, response) in case.steps() {
        store.check(at, step, response)?;
        store.apply(step, response);

        if store.is_uncertain {
            break;
        }
    }
    Ok(())
}

/// The fields of a task that the client chooses.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Task {
    title: String,
    description: String,
    metadata: Vec<(String, String)>,
    status: String,
    /// Whether the fields are those of an import, whose answer does not show how they were stored.
    is_imported: bool,
}

impl Task {
    /// Returns a new task. Its metadata is sorted, as in a [`TaskView`].
    fn pending(title: &str, description: &str, metadata: &[(String, String)]) -> Self {
        let mut metadata = metadata.to_vec();
        metadata.sort();
        Self {
            title: title.to_owned(),
            description: description.to_owned(),
            metadata,
            status: State::Pending.name().to_owned(),
            is_imported: false,
        }
    }

    /// Returns the task that the driver imports for `title`.
    fn imported(title: &str) -> Self {
        let (description, metadata) = imported_fields(title);
        Self {
            is_imported: true,
            ..Self::pending(title, &description, &metadata)
        }
    }

    /// Returns whether `stored` has all that this request has. A server loses nothing if it
    /// changes the case of letters, adds metadata, or gives an absent description a default.
    fn is_kept_in(&self, stored: &Self) -> bool {
        let is_same = |sent: &str, kept: &str| sent.to_lowercase() == kept.to_lowercase();
        let pairs = |task: &Self| -> BTreeSet<_> {
            let pairs = task.metadata.iter();
            pairs
                .map(|(key, value)| (key.to_lowercase(), value.to_lowercase()))
                .collect()
        };

        self.status == stored.status
            && is_same(&self.title, &stored.title)
            && (self.description.is_empty() || is_same(&self.description, &stored.description))
            && pairs(self).is_subset(&pairs(stored))
    }

    /// Returns whether a read or a list may show this task as `found`.
    fn may_be_shown_as(&self, found: &Self) -> bool {
        if self.is_imported {
            self.is_kept_in(found)
        } else {
            // A server may keep metadata of its own, such as a revision, which an update changes.
            let has_metadata = self.metadata.iter().all(|pair| found.metadata.contains(pair));
            let has_texts = self.title == found.title && self.description == found.description;
            has_metadata && has_texts && self.status == found.status
        }
    }

    /// Returns this task with only those keys of its metadata that `request` has, in any case.
    fn with_keys_of(mut self, request: &Self) -> Self {
        let sent_keys = BTreeSet::from_iter(request.metadata.iter().map(|(key, _)| key.to_lowercase()));
        self.metadata.retain(|(key, _)| sent_keys.contains(&key.to_lowercase()));
        self
    }

    /// Returns all the fields that the client has chosen, joined.
    fn text(&self) -> String {
        let mut text = format!("{}{}", self.title, self.description);
        for (key, value) in &self.metadata {
            text.extend([key.as_str(), value]);
        }
        text
    }

    fn is_large(&self) -> bool {
        self.text().len() > ORDINARY_TASK_BYTES
    }

    /// Returns whether the fields have a usual length, and only the letters `a` to `z` and spaces. A
    /// server that validates its requests may refuse any other task.
    fn is_ordinary(&self) -> bool {
        let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte == b' ';
        let is_too_short =
            self.title.len() < SHORTEST_TEXT_BYTES || (1..SHORTEST_TEXT_BYTES).contains(&self.description.len());
        !is_too_short && !self.is_large() && self.text().bytes().all(is_plain)
    }

    /// Returns this task as the server must show it, if it is in `slot`.
    fn to_view(&self, slot: usize) -> TaskView {
        TaskView {
            task: Some(slot),
            title: self.title.clone(),
            description: self.description.clone(),
            status: self.status.clone(),
            metadata: self.metadata.clone(),
        }
    }

    fn from_view(view: &TaskView) -> Self {
        Self {
            status: view.status.clone(),
            ..Self::pending(&view.title, &view.description, &view.metadata)
        }
    }
}

/// The tasks that the server has acknowledged.
#[derive(Default)]
struct Store {
    /// The task of each slot.
    tasks: Vec<Task>,
    /// Whether the answers no longer determine the server's tasks.
    is_uncertain: bool,
}

impl Store {
    /// Checks the `response` to the `step` at index `at` against the stored tasks.
    fn check(&self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        let wrong = |expected: &str| Violation::new(at, expected, Script::show(response));

        match (step, response) {
            (
                Step::create {
                    title,
                    description,
                    metadata,
                },
                Response::create(Err(_)),
            ) => {
                let may_be_refused = self.may_refuse(&Task::pending(title, description, metadata));
                ensure!(may_be_refused, wrong("Ok(Task { .. })").rule(CREATE_RULE));
            }
            (Step::get { slot }, Response::get(found)) => {
                self.check_get(*slot, found)
                    .map_err(|expected| wrong(&expected).rule(GET_RULE))?;
            }
            (Step::import { titles }, Response::import(Ok(ids))) if *ids != titles.len() => {
                // An import may skip the requests that `CreateTask` may refuse.
                let mut required = BTreeSet::from_iter(titles);
                required.retain(|title| !self.may_refuse(&Task::imported(title)));
                ensure!(
                    (required.len()..titles.len()).contains(ids),
                    wrong(&format!("Ok({})", titles.len())).rule(IMPORT_RULE)
                );
            }
            (_, Response::list(Ok(listed))) => self.check_list(at, listed)?,
            _ => {}
        }
        Ok(())
    }

    /// Returns whether a server that validates its requests may refuse `request`.
    fn may_refuse(&self, request: &Task) -> bool {
        !request.is_ordinary()
            || self
                .tasks
                .iter()
                .any(|task| task.title.eq_ignore_ascii_case(&request.title))
    }

    /// Checks the result of reading `slot`. The error describes the expected result.
    fn check_get(&self, slot: Slot, found: &Result<TaskView, Code>) -> Result<(), String> {
        let found = found.as_ref().ok().map(Task::from_view);

        match self.tasks.get(usize::from(slot)) {
            Some(task) if !found.as_ref().is_some_and(|found| task.may_be_shown_as(found)) => {
                Err(format!("Ok({:?})", task.to_view(slot.into())))
            }
            None if found.is_some() => Err("an error, because no task has this ID".to_owned()),
            _ => Ok(()),
        }
    }

    /// Requires that `listed` has each stored task once, in any order.
    fn check_list(&self, at: usize, listed: &[TaskView]) -> Result<(), Violation> {
        let mut unlisted: Vec<(usize, &Task)> = self.tasks.iter().enumerate().collect();
        for view in listed {
            let found = Task::from_view(view);
            let Some(index) = unlisted.iter().position(|(_, task)| task.may_be_shown_as(&found)) else {
                let violation = match unlisted.iter().find(|(slot, _)| view.task == Some(*slot)) {
                    Some((slot, task)) => Violation::new(at, format!("{:?}", task.to_view(*slot)), format!("{view:?}")),
                    None => Violation::new(at, "only acknowledged tasks, once each", format!("also {view:?}")),
                };
                return Err(violation.rule(LIST_RULE));
            };
            unlisted.remove(index);
        }

        if let Some((slot, task)) = unlisted.first() {
            let expected = format!("a list of length {}, with {:?}", self.tasks.len(), task.to_view(*slot));
            let actual = format!("a list of length {}", listed.len());
            return Err(Violation::new(at, expected, actual).rule(LIST_RULE));
        }
        Ok(())
    }

    /// Stores the tasks and changes that `response` acknowledges.
    fn apply(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (
                Step::create {
                    title,
                    description,
                    metadata,
                },
                Response::create(Ok(created)),
            ) => {
                let sent = Task::pending(title, description, metadata);
                let created = Task::from_view(created).with_keys_of(&sent);
                let follows_answer = sent.is_large() || sent.is_kept_in(&created);
                self.tasks.push(if follows_answer { created } else { sent });
            }
            (Step::import { titles }, Response::import(Ok(ids))) if *ids == titles.len() => {
                self.tasks.extend(titles.iter().map(|title| Task::imported(title)));
            }
            // An import that fails or skips requests does not say which tasks it has created.
            (_, Response::import(_)) => self.is_uncertain = true,
            (Step::update { changes }, Response::update(events)) => {
                let answered = events.tasks.len().min(changes.len());
                self.change(&changes[..answered]);

                // A change that got neither an event nor an error may have been applied.
                self.is_uncertain |= answered < changes.len() && !events.end.is_error();
            }
            (Step::update_at_once { changes }, Response::update_at_once(answered)) => {
                self.change(changes);
                self.is_uncertain |= *answered != Ok(changes.len());
            }
            _ => {}
        }
    }

    /// Sets the statuses of tasks. A change of an unknown task makes the store uncertain.
    fn change(&mut self, changes: &[(Slot, State)]) {
        for &(slot, state) in changes {
            match self.tasks.get_mut(usize::from(slot)) {
                Some(task) => task.status = state.name().to_owned(),
                None => self.is_uncertain = true,
            }
        }
    }
}
