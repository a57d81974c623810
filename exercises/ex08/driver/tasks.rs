//! Calls of the task service that create, read and change tasks.

use super::events::{next_task, read};
use super::{Client, UNKNOWN_ID, await_response, status_number, wait_for};
use ex08::proto::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent, TaskUpdate, WatchTaskRequest,
};
use ex08_protocol::{Code, Method, State, imported_fields};
use tokio::sync::mpsc;
use tokio_stream::StreamExt;
use tokio_stream::wrappers::ReceiverStream;
use tonic::metadata::MetadataMap;
use tonic::{Response, Status, Streaming};

/// Returns a request for a task that has only a title.
pub(super) fn titled(title: String) -> CreateTaskRequest {
    CreateTaskRequest {
        title,
        ..CreateTaskRequest::default()
    }
}

/// Returns the message that gives the task `id` the status `state`.
pub(super) fn update_message(id: String, state: State) -> TaskUpdate {
    let status = status_number(state);
    TaskUpdate { id, status }
}

/// Creates a task.
pub(super) async fn create(mut client: Client, request: CreateTaskRequest) -> Result<Task, Code> {
    let response = await_response(client.create_task(request)).await?;
    Ok(response.into_inner())
}

/// Creates a task for later calls to refer to. Returns its ID, which is empty on failure.
pub(super) async fn create_any(client: &Client) -> String {
    let created = create(client.clone(), titled("learn".into())).await;
    created.unwrap_or_default().id
}

/// Reads a task.
pub(super) async fn get(mut client: Client, id: String) -> Result<Task, Code> {
    let response = await_response(client.get_task(GetTaskRequest { id })).await?;
    Ok(response.into_inner())
}

/// Reads the whole list of tasks.
pub(super) async fn list(client: Client) -> Result<Vec<Task>, Code> {
    await_response(read_list(client)).await
}

/// Like [`list`], but returns no tasks if the call fails, even if its handler has panicked.
pub(super) async fn list_or_empty(client: Client) -> Vec<Task> {
    let result = wait_for(read_list(client)).await;
    result.and_then(Result::ok).unwrap_or_default()
}

async fn read_list(mut client: Client) -> Result<Vec<Task>, Status> {
    let mut stream = client.list_tasks(ListTasksRequest {}).await?.into_inner();
    let mut tasks = Vec::new();
    while let Some(task) = stream.message().await? {
        tasks.push(task);
    }
    Ok(tasks)
}

/// Imports a task for each title.
pub(super) async fn import(mut client: Client, titles: Vec<String>) -> Result<ImportSummary, Code> {
    let mut requests = Vec::new();
    for title in titles {
        let (description, metadata) = imported_fields(&title);
        requests.push(CreateTaskRequest {
            title,
            description,
            metadata: metadata.into_iter().collect(),
        });
    }

    let response = await_response(client.import_tasks(tokio_stream::iter(requests))).await?;
    Ok(response.into_inner())
}

/// Sends `updates` on one stream, each after the event for the previous one. Returns the tasks of
/// the events, and the code that ended the stream.
pub(super) async fn update(client: Client, updates: Vec<TaskUpdate>) -> (Vec<Task>, Code) {
    let mut received = Vec::new();
    let result = exchange_updates(client, updates, &mut received).await;
    (received, super::code(&result))
}

/// Sends each update, and adds the task of its event to `received`. Then closes the request stream,
/// which must end the response stream.
async fn exchange_updates(mut client: Client, updates: Vec<TaskUpdate>, received: &mut Vec<Task>) -> Result<(), Code> {
    let mut updates = updates.into_iter();
    let Some(first) = updates.next() else {
        return Ok(());
    };

    // The server may delay its response headers until the first event.
    let (sender, receiver) = mpsc::channel(1);
    sender.send(first).await.map_err(|_| Code::WrongResponse)?;
    let response = await_response(client.stream_updates(ReceiverStream::new(receiver))).await?;
    let mut events = response.into_inner();

    loop {
        let task = next_task(&mut events).await?.ok_or(Code::WrongResponse)?;
        received.push(task);

        let Some(update) = updates.next() else {
            break;
        };
        sender.send(update).await.map_err(|_| Code::WrongResponse)?;
    }

    drop(sender);
    match next_task(&mut events).await? {
        None => Ok(()),
        Some(_) => Err(Code::WrongResponse),
    }
}

/// Sends all `updates` without waiting, and counts the events.
pub(super) async fn update_at_once(mut client: Client, updates: Vec<TaskUpdate>) -> Result<usize, Code> {
    let response = await_response(client.stream_updates(tokio_stream::iter(updates))).await?;
    let mut events = response.into_inner();

    let mut count = 0;
    while next_task(&mut events).await?.is_some() {
        count += 1;
    }
    Ok(count)
}

/// Starts an import, and an update of the task `id` to `InProgress`. Their streams never end.
pub(super) async fn hold_streams(mut client: Client, id: String) {
    let requests = tokio_stream::once(titled("unfinished".into())).chain(tokio_stream::pending());
    let mut importer = client.clone();
    runner::task::spawn(async move { importer.import_tasks(requests).await });

    let updates = tokio_stream::once(update_message(id, State::InProgress)).chain(tokio_stream::pending());
    if let Ok(response) = await_response(client.stream_updates(updates)).await {
        let mut events = response.into_inner();
        let _ = next_task(&mut events).await;
        runner::task::spawn(async move { events.message().await });
    }
}

/// Calls `method` on the task `id`, and returns the response's metadata. Unless `is_valid`, the
/// call names an unknown task. `StreamUpdates` completes the task.
pub(super) async fn call(client: &mut Client, method: Method, id: &str, is_valid: bool) -> Result<MetadataMap, Code> {
    let title = "teach".to_owned();
    let target = String::from(if is_valid { id } else { UNKNOWN_ID });

    match method {
        Method::CreateTask => {
            let response = await_response(client.create_task(titled(title))).await?;
            Ok(response.metadata().clone())
        }
        Method::GetTask => {
            let response = await_response(client.get_task(GetTaskRequest { id: target })).await?;
            Ok(response.metadata().clone())
        }
        Method::ImportTasks => {
            let requests = tokio_stream::iter(vec![titled(title)]);
            let response = await_response(client.import_tasks(requests)).await?;
            Ok(response.metadata().clone())
        }
        Method::ListTasks => {
            let mut response = await_response(client.list_tasks(ListTasksRequest {})).await?;
            while await_response(response.get_mut().message()).await?.is_some() {}
            Ok(response.metadata().clone())
        }
        Method::StreamUpdates => {
            // The first update succeeds, so that the final status can only be in the trailers.
            let updates = vec![
                update_message(id.to_owned(), State::InProgress),
                update_message(target, State::Completed),
            ];
            let events_and_end = updates.len() as u16 + 1;

            let response = await_response(client.stream_updates(tokio_stream::iter(updates))).await?;
            metadata_after_events(response, events_and_end).await
        }
        Method::WatchTask => {
            let response = await_response(client.watch_task(WatchTaskRequest { id: target })).await?;
            metadata_after_events(response, 1).await
        }
    }
}

/// Reads up to `count` events of `response`. Returns its metadata, unless the stream fails.
async fn metadata_after_events(mut response: Response<Streaming<TaskEvent>>, count: u16) -> Result<MetadataMap, Code> {
    let (_, end) = read(response.get_mut(), count).await;
    match end {
        Code::Ok | Code::StillOpen => Ok(response.metadata().clone()),
        code => Err(code),
    }
}
