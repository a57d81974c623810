//! Reads streams of task events.

use super::{await_response, status_number};
use ex08::proto::{Task, TaskEvent};
use ex08_protocol::{Code, State};
use tonic::Streaming;

/// Returns whether the status of `task` may end a watch.
pub(super) fn is_final(task: &Task) -> bool {
    task.status >= status_number(State::Completed)
}

/// Returns the task of the next event, or `None` at the end of the stream.
pub(super) async fn next_task(events: &mut Streaming<TaskEvent>) -> Result<Option<Task>, Code> {
    let event = await_response(events.message()).await?;
    Ok(event.map(|event| event.task.unwrap_or_default()))
}

/// Reads `count` events.
/// Returns the tasks of the events, and the code that ended the stream or else `StillOpen`.
pub(super) async fn read(events: &mut Streaming<TaskEvent>, count: u16) -> (Vec<Task>, Code) {
    let mut tasks = Vec::new();
    while tasks.len() < usize::from(count) {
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
