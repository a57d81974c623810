//! All tasks, and those who watch them. Only their owner touches them, so nothing here waits.

use std::collections::HashMap;
use std::time::{SystemTime, UNIX_EPOCH};

use tokio::sync::mpsc;
use tonic::Status;

use crate::chance::Chance;
use crate::proto::{CreateTaskRequest, Task, TaskEvent, TaskStatus, TaskUpdate};

/// How many events a watcher may be behind.
const BEHIND: usize = 1000;

/// What a watcher reads.
pub(crate) type Events = mpsc::Receiver<Result<TaskEvent, Status>>;

/// Where its events are put.
type Watcher = mpsc::Sender<Result<TaskEvent, Status>>;

/// The tasks of a server.
#[derive(Default)]
pub(crate) struct Ledger {
    /// In the order of their creation.
    entries: Vec<Entry>,
    /// Which entry has which id.
    places: HashMap<String, usize>,
    chance: Chance,
    /// Whether watches end at once.
    closed: bool,
}

struct Entry {
    task: Task,
    watchers: Vec<Watcher>,
}

impl Ledger {
    /// Creates a task.
    pub(crate) fn create(&mut self, request: CreateTaskRequest) -> Result<Task, Status> {
        check(&request)?;
        let place = self.entries.len();
        let now = seconds();
        let task = Task {
            // The place makes it new, the rest hard to guess.
            id: format!("{place:x}-{:016x}", self.chance.number()),
            title: request.title,
            description: request.description,
            status: TaskStatus::Pending.into(),
            created_at: now,
            updated_at: now,
            metadata: request.metadata,
        };
        self.places.insert(task.id.clone(), place);
        self.entries.push(Entry {
            task: task.clone(),
            watchers: Vec::new(),
        });
        Ok(task)
    }

    /// Creates all of these, or none.
    pub(crate) fn create_all(&mut self, requests: Vec<CreateTaskRequest>) -> Result<Vec<Task>, Status> {
        requests.iter().try_for_each(check)?;
        requests.into_iter().map(|request| self.create(request)).collect()
    }

    /// The task of this id.
    pub(crate) fn read(&mut self, id: &str) -> Result<Task, Status> {
        self.entry(id).map(|entry| entry.task.clone())
    }

    /// All tasks, the newest first.
    pub(crate) fn list(&self) -> Vec<Task> {
        self.entries.iter().rev().map(|entry| entry.task.clone()).collect()
    }

    /// Gives a task another status, and tells its watchers.
    pub(crate) fn change(&mut self, update: &TaskUpdate) -> Result<TaskEvent, Status> {
        let status = TaskStatus::try_from(update.status)
            .map_err(|_| Status::invalid_argument(format!("there is no status {}", update.status)))?;
        let Entry { task, watchers } = self.entry(&update.id)?;
        task.set_status(status);
        task.updated_at = seconds().max(task.updated_at);
        watchers.retain(|watcher| tell(watcher, task));
        Ok(event(task))
    }

    /// The task as it is now, and as it is after each change.
    pub(crate) fn watch(&mut self, id: &str) -> Result<Events, Status> {
        let closed = self.closed;
        let entry = self.entry(id)?;
        entry.watchers.retain(|watcher| !watcher.is_closed());
        // One more place is there for the reason of an early end.
        let (watcher, events) = mpsc::channel(BEHIND + 1);
        if tell(&watcher, &entry.task) {
            if closed {
                dismiss(&watcher);
            } else {
                entry.watchers.push(watcher);
            }
        }
        Ok(events)
    }

    /// Ends all watches, also those to come: a server that waited for them would never stop.
    pub(crate) fn close(&mut self) {
        self.closed = true;
        let watchers = self.entries.iter_mut().flat_map(|entry| entry.watchers.drain(..));
        watchers.for_each(|watcher| dismiss(&watcher));
    }

    fn entry(&mut self, id: &str) -> Result<&mut Entry, Status> {
        let place = self.places.get(id);
        let place = place.ok_or_else(|| Status::not_found(format!("no task has the id `{id}`")))?;
        Ok(&mut self.entries[*place])
    }
}

fn check(request: &CreateTaskRequest) -> Result<(), Status> {
    if request.title.is_empty() {
        return Err(Status::invalid_argument("the title is empty"));
    }
    Ok(())
}

fn event(task: &Task) -> TaskEvent {
    TaskEvent {
        task: Some(task.clone()),
    }
}

/// Tells a watcher how the task is now, and says whether there is more to come.
fn tell(watcher: &Watcher, task: &Task) -> bool {
    if watcher.capacity() < 2 {
        let _ = watcher.try_send(Err(Status::resource_exhausted("the events are read too slowly")));
        return false;
    }
    watcher.try_send(Ok(event(task))).is_ok()
}

/// Ends a watch before its task.
fn dismiss(watcher: &Watcher) {
    let _ = watcher.try_send(Err(Status::unavailable("the server stops")));
}

/// Seconds since 1970.
fn seconds() -> i64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(now.as_secs()).unwrap_or(i64::MAX)
}
