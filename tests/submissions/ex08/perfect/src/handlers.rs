//! The calls of the service: each goes through the reception, and asks the owner of the tasks.

use tokio_stream::StreamExt;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use crate::ResponseStream;
use crate::ledger::Ledger;
use crate::owner::Owner;
use crate::proto::task_service_server::TaskService;
use crate::proto::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent, TaskUpdate, WatchTaskRequest,
};
use crate::reception::Reception;

/// What handlers need.
pub(crate) struct Handlers {
    pub(crate) ledger: Owner<Ledger>,
    pub(crate) reception: Reception,
}

#[tonic::async_trait]
impl TaskService for Handlers {
    type ListTasksStream = ResponseStream<Task>;
    type StreamUpdatesStream = ResponseStream<TaskEvent>;
    type WatchTaskStream = ResponseStream<TaskEvent>;

    async fn create_task(&self, request: Request<CreateTaskRequest>) -> Result<Response<Task>, Status> {
        let (visit, wanted) = self.reception.admit("/taskservice.TaskService/CreateTask", request)?;
        visit.answer(self.ledger.ask(|ledger| ledger.create(wanted)).await)
    }

    async fn get_task(&self, request: Request<GetTaskRequest>) -> Result<Response<Task>, Status> {
        let (visit, wanted) = self.reception.admit("/taskservice.TaskService/GetTask", request)?;
        visit.answer(self.ledger.ask(move |ledger| ledger.read(&wanted.id)).await)
    }

    async fn list_tasks(&self, request: Request<ListTasksRequest>) -> Result<Response<ResponseStream<Task>>, Status> {
        let (visit, _) = self.reception.admit("/taskservice.TaskService/ListTasks", request)?;
        let tasks = self.ledger.ask(|ledger| Ok(ledger.list())).await;
        visit.stream(tasks.map(|tasks| tokio_stream::iter(tasks.into_iter().map(Ok))))
    }

    async fn import_tasks(
        &self,
        request: Request<Streaming<CreateTaskRequest>>,
    ) -> Result<Response<ImportSummary>, Status> {
        let (visit, requests) = self.reception.admit("/taskservice.TaskService/ImportTasks", request)?;
        let made = match requests.collect::<Result<Vec<_>, Status>>().await {
            Ok(wanted) => self.ledger.ask(|ledger| ledger.create_all(wanted)).await,
            Err(status) => Err(status),
        };
        visit.answer(made.map(|tasks| ImportSummary {
            ids: tasks.into_iter().map(|task| task.id).collect(),
        }))
    }

    async fn stream_updates(
        &self,
        request: Request<Streaming<TaskUpdate>>,
    ) -> Result<Response<ResponseStream<TaskEvent>>, Status> {
        let (visit, updates) = self
            .reception
            .admit("/taskservice.TaskService/StreamUpdates", request)?;
        let ledger = self.ledger.clone();
        // An update is read when the event of the one before was taken.
        visit.stream(Ok(updates.then(move |update| {
            let ledger = ledger.clone();
            async move {
                match update {
                    Ok(update) => ledger.ask(move |ledger| ledger.change(&update)).await,
                    Err(status) => Err(status),
                }
            }
        })))
    }

    async fn watch_task(
        &self,
        request: Request<WatchTaskRequest>,
    ) -> Result<Response<ResponseStream<TaskEvent>>, Status> {
        let (visit, wanted) = self.reception.admit("/taskservice.TaskService/WatchTask", request)?;
        let events = self.ledger.ask(move |ledger| ledger.watch(&wanted.id)).await;
        visit.stream(events.map(ReceiverStream::new))
    }
}
