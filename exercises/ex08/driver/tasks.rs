//! Calls of the task service.

use super::{State, soon};
use ex08::proto::task_service_client::TaskServiceClient;
use ex08::proto::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent, TaskUpdate, WatchTaskRequest,
};
use ex08_protocol::{Code, Method};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Streaming, metadata::MetadataMap};

/// A client of the service.
pub(super) type Client = TaskServiceClient<Channel>;

/// Creates a task.
pub(super) async fn create(
    mut client: Client,
    title: String,
    description: String,
    metadata: Vec<(String, String)>,
) -> Result<Task, Code> {
    let request = CreateTaskRequest {
        title,
        description,
        metadata: metadata.into_iter().collect(),
    };
    soon(client.create_task(request)).await.map(tonic::Response::into_inner)
}

/// Reads a task.
pub(super) async fn get(mut client: Client, id: String) -> Result<Task, Code> {
    soon(client.get_task(GetTaskRequest { id }))
        .await
        .map(tonic::Response::into_inner)
}

/// Reads the whole list.
pub(super) async fn list(mut client: Client, state: Option<State>) -> Result<Vec<Task>, Code> {
    let request = ListTasksRequest {
        status: state.map(status),
    };
    soon(async move {
        let mut tasks = client.list_tasks(request).await?.into_inner();
        let mut received = Vec::new();
        while let Some(task) = tasks.message().await? {
            received.push(task);
        }
        Ok(received)
    })
    .await
}

/// Creates tasks by one stream.
pub(super) async fn import(mut client: Client, titles: Vec<String>) -> Result<ImportSummary, Code> {
    let described = |title| CreateTaskRequest {
        title,
        description: "imported".into(),
        metadata: [("k".into(), "v".into())].into(),
    };
    let requests: Vec<_> = titles.into_iter().map(described).collect();
    soon(client.import_tasks(tokio_stream::iter(requests)))
        .await
        .map(tonic::Response::into_inner)
}

/// Returns a creation request.
pub(super) fn named(title: String) -> CreateTaskRequest {
    CreateTaskRequest {
        title,
        ..CreateTaskRequest::default()
    }
}

/// Sends changes one by one.
pub(super) async fn update(mut client: Client, changes: Vec<(String, State)>) -> (Vec<Task>, Code) {
    let (sender, receiver) = mpsc::channel(1);
    let mut received = Vec::new();
    // The server may delay its response headers until the first event.
    let mut changes = changes.into_iter();
    let Some((id, state)) = changes.next() else {
        return (received, Code::Ok);
    };
    let first = TaskUpdate {
        id,
        status: status(state),
    };
    if sender.send(first).await.is_err() {
        return (received, Code::WrongResponse);
    }
    let mut events = match soon(client.stream_updates(ReceiverStream::new(receiver))).await {
        Ok(response) => response.into_inner(),
        Err(code) => return (received, code),
    };
    loop {
        match next(&mut events).await {
            Ok(Some(task)) => received.push(task),
            Ok(None) => return (received, Code::WrongResponse),
            Err(code) => return (received, code),
        }
        let Some((id, state)) = changes.next() else {
            break;
        };
        let change = TaskUpdate {
            id,
            status: status(state),
        };
        if sender.send(change).await.is_err() {
            return (received, Code::WrongResponse);
        }
    }
    drop(sender);
    // Closing the request stream must end the response stream.
    match next(&mut events).await {
        Ok(None) => (received, Code::Ok),
        Ok(Some(_)) => (received, Code::WrongResponse),
        Err(code) => (received, code),
    }
}

/// Sends all changes without waiting, and counts the events.
pub(super) async fn update_at_once(mut client: Client, changes: Vec<(String, State)>) -> Result<usize, Code> {
    let updates: Vec<_> = changes
        .into_iter()
        .map(|(id, state)| TaskUpdate {
            id,
            status: status(state),
        })
        .collect();
    let mut events = soon(client.stream_updates(tokio_stream::iter(updates)))
        .await?
        .into_inner();
    let mut count = 0;
    while next(&mut events).await?.is_some() {
        count += 1;
    }
    Ok(count)
}

/// Opens a watch and reads its first event.
pub(super) async fn watch(mut client: Client, id: String) -> Result<(Task, Streaming<TaskEvent>), Code> {
    let mut events = soon(client.watch_task(WatchTaskRequest { id })).await?.into_inner();
    Ok((next(&mut events).await?.ok_or(Code::WrongResponse)?, events))
}

/// Reads `count` events, and reads on after a final status.
pub(super) async fn read(events: &mut Streaming<TaskEvent>, count: u16) -> (Vec<Task>, Code) {
    let mut tasks: Vec<Task> = Vec::new();
    while tasks.len() < usize::from(count) || tasks.last().is_some_and(|task| task.status >= status(State::Completed)) {
        match next(events).await {
            Ok(Some(task)) => tasks.push(task),
            Ok(None) => return (tasks, Code::Ok),
            Err(code) => return (tasks, code),
        }
    }
    (tasks, Code::StillOpen)
}

/// Lets a watch fall `count` changes behind, and counts those that it then delivers.
pub(super) async fn lag(client: Client, count: u16) -> Option<(u16, Code)> {
    // Large events fill the HTTP/2 window early, so that the others wait in the server.
    let description = "d".repeat(1024);
    let task = create(client.clone(), "a".into(), description, Vec::new()).await.ok()?;
    let (_, mut events) = watch(client.clone(), task.id.clone()).await.ok()?;

    let mut changes = Vec::new();
    for number in 1..count {
        let state = if number % 2 == 1 {
            State::InProgress
        } else {
            State::Pending
        };
        changes.push((task.id.clone(), state));
    }
    changes.push((task.id, State::Completed));
    if update_at_once(client, changes).await != Ok(usize::from(count)) {
        return None;
    }

    let (mut read, mut latest) = (0_u16, status(State::Pending));
    while latest != status(State::Completed) {
        match next(&mut events).await {
            Ok(Some(task)) => {
                read = read.saturating_add(u16::from(task.status != latest));
                latest = task.status;
            }
            Ok(None) => break,
            Err(code) => return Some((read, code)),
        }
    }
    Some((read, Code::Ok))
}

/// Creates a task for [`call`] and returns its ID, which is empty on failure.
pub(super) async fn first_task(client: &Client) -> String {
    create(client.clone(), "a".into(), String::new(), Vec::new())
        .await
        .unwrap_or_default()
        .id
}

/// Calls `method` on task `id`, or with invalid input, and returns the response's metadata.
/// `StreamUpdates` completes the task.
pub(super) async fn call(client: &mut Client, method: Method, id: &str, is_valid: bool) -> Result<MetadataMap, Code> {
    let (title, target) = if is_valid { ("a", id) } else { ("", "no-such-task") };
    let task = named(title.into());
    let (response, count) = match method {
        Method::CreateTask => return Ok(soon(client.create_task(task)).await?.into_parts().0),
        Method::GetTask => {
            return Ok(soon(client.get_task(GetTaskRequest { id: target.into() }))
                .await?
                .into_parts()
                .0);
        }
        Method::ImportTasks => {
            return Ok(soon(client.import_tasks(tokio_stream::iter(vec![task])))
                .await?
                .into_parts()
                .0);
        }
        Method::ListTasks => {
            let (metadata, mut tasks, _) = soon(client.list_tasks(ListTasksRequest { status: None }))
                .await?
                .into_parts();
            while soon(tasks.message()).await?.is_some() {}
            return Ok(metadata);
        }
        Method::StreamUpdates => {
            // The first update succeeds, so that the final status can only be in the trailers.
            let updates = [id, target].map(|id| TaskUpdate {
                id: id.into(),
                status: status(State::Completed),
            });
            (
                soon(client.stream_updates(tokio_stream::iter(updates.to_vec()))).await?,
                3,
            )
        }
        Method::WatchTask => (
            soon(client.watch_task(WatchTaskRequest { id: target.into() })).await?,
            1,
        ),
    };
    let (metadata, mut events, _) = response.into_parts();
    match read(&mut events, count).await.1 {
        Code::Ok | Code::StillOpen => Ok(metadata),
        code => Err(code),
    }
}

/// The task of the next event.
pub(super) async fn next(events: &mut Streaming<TaskEvent>) -> Result<Option<Task>, Code> {
    let event = soon(events.message()).await;
    Ok(event?.map(|event| event.task.unwrap_or_default()))
}

/// The number of a state on the wire.
pub(super) fn status(state: State) -> i32 {
    match state {
        State::Pending => 0,
        State::InProgress => 1,
        State::Completed => 2,
        State::Failed => 3,
    }
}
