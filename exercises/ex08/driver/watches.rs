//! Watches of tasks.

use super::events::{is_final, next_task};
use super::tasks::{create, get, titled, update_message};
use super::{Client, Driver, await_response, from_answer, poll_for, status_number};
use ex08::proto::{Task, TaskEvent, WatchTaskRequest};
use ex08_protocol::{Code, State, TaskView};
use tonic::Streaming;

/// Opens a watch. Returns the task of its first event, and the stream of the later events.
pub(super) async fn watch(mut client: Client, id: String) -> Result<(Task, Streaming<TaskEvent>), Code> {
    let response = await_response(client.watch_task(WatchTaskRequest { id })).await?;
    let mut events = response.into_inner();

    let first = next_task(&mut events).await?.ok_or(Code::WrongResponse)?;
    Ok((first, events))
}

/// Like [`watch`], but returns the stored task if the watch has sent nothing after one more call. So
/// a watch that lacks its first event can still show that it skips no change.
pub(super) async fn subscribe(mut client: Client, id: String) -> Result<(Task, Streaming<TaskEvent>), Code> {
    let response = await_response(client.watch_task(WatchTaskRequest { id: id.clone() })).await?;
    let mut events = response.into_inner();
    let stored = get(client, id).await?;

    let first = tokio::select! {
        biased;
        sent = next_task(&mut events) => sent?.ok_or(Code::WrongResponse)?,
        () = std::future::ready(()) => stored,
    };
    Ok((first, events))
}

/// Keeps `events` as the stream of `watcher`, whose watch has started with `task`.
pub(super) fn keep(driver: &mut Driver, watcher: u8, task: Task, events: Streaming<TaskEvent>) -> TaskView {
    // The watch of a finished task may stay open without another event.
    driver.watches.remove(&watcher);
    if !is_final(&task) {
        driver.watches.insert(watcher, events);
    }
    driver.view(task)
}

/// Lets the watch of a new task fall `count` changes behind. Returns the number of changes that the
/// watch then delivers and its final code, or `None` if another call fails.
///
/// If the updates wait for the watcher, the watch is read while they go on.
pub(super) async fn lag(mut client: Client, count: u16) -> Option<(u16, Code)> {
    // Large events fill the HTTP/2 window early, so that the later events wait in the server.
    let mut request = titled("learn".into());
    request.description = "d".repeat(1024);
    let task = create(client.clone(), request).await.ok()?;
    let (_, events) = subscribe(client.clone(), task.id.clone()).await.ok()?;

    let mut updates = Vec::new();
    for number in 1..count {
        let is_odd = number % 2 == 1;
        let state = if is_odd { State::InProgress } else { State::Pending };
        updates.push(update_message(task.id.clone(), state));
    }
    updates.push(update_message(task.id, State::Completed));

    let response = await_response(client.stream_updates(tokio_stream::iter(updates))).await;
    let mut answers = response.ok()?.into_inner();
    let blocked = await_answers(&mut answers, count).await?;

    let (changes, unanswered) = tokio::join!(count_changes(events), await_answers(&mut answers, blocked));
    (unanswered == Some(0)).then_some(changes)
}

/// Reads the answers to `count` updates, until they block. Returns the number of missing answers, or
/// `None` if the stream ends early.
async fn await_answers(answers: &mut Streaming<TaskEvent>, count: u16) -> Option<u16> {
    for answered in 0..count {
        let Some(answer) = poll_for(answers.message()).await else {
            return Some(count - answered);
        };
        from_answer(answer).ok().flatten()?;
    }
    Some(0)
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
