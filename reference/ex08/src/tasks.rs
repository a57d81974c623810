//! The in-memory task service.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use tokio::sync::{broadcast, mpsc};
use tokio_stream::StreamExt;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use crate::ResponseStream;
use crate::chain::stream_response;
use crate::proto::task_service_server::TaskService;
use crate::proto::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent, TaskStatus, TaskUpdate,
    WatchTaskRequest,
};

/// The number of responses buffered per stream before the server waits for the reader.
const AHEAD: usize = 16;
/// The number of changes that a watcher may lag behind before its stream fails.
const BEHIND: usize = 1024;

/// An in-memory `TaskService`. Clones share the same tasks.
#[derive(Clone, Default)]
pub struct TaskServiceImpl {
    state: Arc<Mutex<Vec<Entry>>>,
}

/// A task and the channel to its watchers.
struct Entry {
    task: Task,
    changes: broadcast::Sender<Task>,
}

fn now() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
}

fn unknown(id: &str) -> Status {
    Status::not_found(format!("there is no task `{id}`"))
}

fn event(task: Task) -> TaskEvent {
    TaskEvent { task: Some(task) }
}

impl TaskServiceImpl {
    /// Creates a service with no tasks.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    fn entries(&self) -> MutexGuard<'_, Vec<Entry>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn create(&self, request: CreateTaskRequest) -> Task {
        let mut entries = self.entries();
        let created = now();
        let task = Task {
            id: format!("task-{}", entries.len() + 1),
            title: request.title,
            description: request.description,
            status: TaskStatus::Pending.into(),
            created_at: created,
            updated_at: created,
            metadata: request.metadata,
        };
        entries.push(Entry {
            task: task.clone(),
            changes: broadcast::Sender::new(BEHIND),
        });
        task
    }

    fn update(&self, update: &TaskUpdate) -> Result<Task, Status> {
        let status = TaskStatus::try_from(update.status).map_err(|_| Status::invalid_argument("unknown status"))?;
        let mut entries = self.entries();
        let entry = entries
            .iter_mut()
            .find(|entry| entry.task.id == update.id)
            .ok_or_else(|| unknown(&update.id))?;
        entry.task.status = status.into();
        entry.task.updated_at = now().max(entry.task.updated_at);
        // Sending fails only if there are no watchers, which is fine.
        let _ = entry.changes.send(entry.task.clone());
        Ok(entry.task.clone())
    }
}

fn is_over(task: &Task) -> bool {
    matches!(task.status(), TaskStatus::Completed | TaskStatus::Failed)
}

#[tonic::async_trait]
impl TaskService for TaskServiceImpl {
    type ListTasksStream = ResponseStream<Task>;
    type StreamUpdatesStream = ResponseStream<TaskEvent>;
    type WatchTaskStream = ResponseStream<TaskEvent>;

    async fn create_task(&self, request: Request<CreateTaskRequest>) -> Result<Response<Task>, Status> {
        Ok(Response::new(self.create(request.into_inner())))
    }

    async fn get_task(&self, request: Request<GetTaskRequest>) -> Result<Response<Task>, Status> {
        let id = request.into_inner().id;
        let entries = self.entries();
        let found = entries.iter().find(|entry| entry.task.id == id);
        Ok(Response::new(found.ok_or_else(|| unknown(&id))?.task.clone()))
    }

    async fn list_tasks(&self, _request: Request<ListTasksRequest>) -> Result<Response<ResponseStream<Task>>, Status> {
        let tasks: Vec<_> = self.entries().iter().map(|entry| Ok(entry.task.clone())).collect();
        Ok(stream_response(Box::pin(tokio_stream::iter(tasks))))
    }

    async fn import_tasks(
        &self,
        request: Request<Streaming<CreateTaskRequest>>,
    ) -> Result<Response<ImportSummary>, Status> {
        let mut requests = request.into_inner();
        let mut ids = Vec::new();
        while let Some(request) = requests.message().await? {
            ids.push(self.create(request).id);
        }
        Ok(Response::new(ImportSummary { ids }))
    }

    async fn stream_updates(
        &self,
        request: Request<Streaming<TaskUpdate>>,
    ) -> Result<Response<ResponseStream<TaskEvent>>, Status> {
        let service = self.clone();
        // tonic ends the stream after the first error.
        let events = request
            .into_inner()
            .map(move |update| service.update(&update?).map(event));
        Ok(stream_response(Box::pin(events)))
    }

    async fn watch_task(
        &self,
        request: Request<WatchTaskRequest>,
    ) -> Result<Response<ResponseStream<TaskEvent>>, Status> {
        let id = request.into_inner().id;
        let (mut task, mut changes) = {
            let entries = self.entries();
            let found = entries.iter().find(|entry| entry.task.id == id);
            let entry = found.ok_or_else(|| unknown(&id))?;
            (entry.task.clone(), entry.changes.subscribe())
        };
        let (sender, receiver) = mpsc::channel(AHEAD);
        tokio::spawn(async move {
            loop {
                let over = is_over(&task);
                if sender.send(Ok(event(task))).await.is_err() || over {
                    return;
                }
                let next = tokio::select! {
                    next = changes.recv() => next,
                    () = sender.closed() => return,
                };
                task = match next {
                    Ok(task) => task,
                    Err(_) => {
                        let _ = sender.send(Err(Status::data_loss("the watcher is too slow"))).await;
                        return;
                    }
                };
            }
        });
        Ok(stream_response(Box::pin(ReceiverStream::new(receiver))))
    }
}
