//! Watches of tasks, and the reading of their events.

use super::tasks::{create, status_number, titled, update_at_once, update_message};
use super::{Client, await_response};
use ex08::proto::{Task, TaskEvent, WatchTaskRequest};
use ex08_protocol::{Code, State};
use tonic::Streaming;

/// Returns whether the status of `task` ends a watch.
fn is_final(task: &Task) -> bool {
    task.status >= status_number(State::Completed)
}

/// Returns the task of the next event, or `None` at the end of the stream.
pub(super) async fn next_task(events: &mut Streaming<TaskEvent>) -> Result<Option<Task>, Code> {
    let event = await_response(events.message()).await?;
    Ok(event.map(|event| event.task.unwrap_or_default()))
}

/// Opens a watch. Returns the task of its first event, and the stream of the later events.
pub(super) async fn watch(mut client: Client, id: String) -> Result<(Task, Streaming<TaskEvent>), Code> {
    let response = await_response(client.watch_task(WatchTaskRequest { id })).await?;
    let mut events = response.into_inner();

    let first = next_task(&mut events).await?.ok_or(Code::WrongResponse)?;
    Ok((first, events))
}

/// Reads `count` events. After a final status the stream should end, so the reading goes on.
/// Returns the tasks of the events, and the code that ended the stream or else `StillOpen`.
pub(super) async fn read(events: &mut Streaming<TaskEvent>, count: u16) -> (Vec<Task>, Code) {
    let mut tasks = Vec::new();
    while tasks.len() < usize::from(count) || tasks.last().is_some_and(is_final) {
        match next_task(events).await {
            Ok(Some(task)) => tasks.push(task),
            Ok(None) => return (tasks, Code::Ok),
            Err(code) => return (tasks, code),
        }
    }
    (tasks, Code::StillOpen)
}

/// Reads events until one has a final status. Returns their tasks, and the code that ended the
/// stream or else `StillOpen`.
pub(super) async fn read_until_final(events: &mut Streaming<TaskEvent>) -> (Vec<Task>, Code) {
    let mut tasks = Vec::new();
    while !tasks.last().is_some_and(is_final) {
        match next_task(events).await {
            Ok(Some(task)) => tasks.push(task),
            Ok(None) => return (tasks, Code::Ok),
            Err(code) => return (tasks, code),
        }
    }
    (tasks, Code::StillOpen)
}

/// Lets the watch of a new task fall `count` changes behind. Returns the number of changes that the
/// watch then delivers and its final code, or `None` if another call fails.
pub(super) async fn lag(client: Client, count: u16) -> Option<(u16, Code)> {
    // Large events fill the HTTP/2 window early, so that the later events wait in the server.
    let mut request = titled("a".into());
    request.description = "d".repeat(1024);
    let task = create(client.clone(), request).await.ok()?;
    let (_, events) = watch(client.clone(), task.id.clone()).await.ok()?;

    let mut updates = Vec::new();
    for number in 1..count {
        let is_odd = number % 2 == 1;
        let state = if is_odd { State::InProgress } else { State::Pending };
        updates.push(update_message(task.id.clone(), state));
    }
    updates.push(update_message(task.id, State::Completed));

    let answered = update_at_once(client, updates).await;
    if answered != Ok(usize::from(count)) {
        return None;
    }
    Some(count_changes(events).await)
}

/// Reads the watch of a pending task until `Completed`. Returns the number of events that changed
/// the status, and the code of the stream.
async fn count_changes(mut events: Streaming<TaskEvent>) -> (u16, Code) {
    let mut changes = 0_u16;
    let mut latest = status_number(State::Pending);

    while latest != status_number(State::Completed) {
        let task = match next_task(&mut events).await {
            Ok(Some(task)) => task,
            Ok(None) => break,
            Err(code) => return (changes, code),
        };
        if task.status != latest {
            changes = changes.saturating_add(1);
        }
        latest = task.status;
    }
    (changes, Code::Ok)
}
