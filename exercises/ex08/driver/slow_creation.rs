//! A call of `CreateTask` that stays in progress, because its request message is late.
//!
//! The generated client sends the message of a unary call at once. On the wire, however, a unary
//! request is a stream of one message. So the driver starts an import, and changes the call's path.

use super::tasks::{create, titled};
use super::{Client, await_response};
use ex08::proto::task_service_client::TaskServiceClient;
use ex08_protocol::{Code, SHUTDOWN_ITEMS};
use std::task::{Context, Poll};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::transport::Channel;

type HttpRequest = http::Request<Body>;

/// A channel that sends every call to `CreateTask`.
struct CreateTaskChannel(Channel);

impl Service<HttpRequest> for CreateTaskChannel {
    type Response = <Channel as Service<HttpRequest>>::Response;
    type Error = <Channel as Service<HttpRequest>>::Error;
    type Future = <Channel as Service<HttpRequest>>::Future;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, mut request: HttpRequest) -> Self::Future {
        *request.uri_mut() = http::Uri::from_static("/taskservice.TaskService/CreateTask");
        self.0.call(request)
    }
}

/// Creates tasks, and runs `interruption` while the last call is in progress. Returns the number of
/// created tasks.
pub(super) async fn create_around(channel: Channel, interruption: impl Future<Output = ()>) -> Result<u32, Code> {
    let (sender, receiver) = mpsc::channel(1);
    let mut slow_client = TaskServiceClient::new(CreateTaskChannel(channel.clone()));
    let last_call =
        runner::task::spawn(
            async move { await_response(slow_client.import_tasks(ReceiverStream::new(receiver))).await },
        );

    // A response to a later call on the same connection shows that the slow call has arrived.
    for _ in 1..SHUTDOWN_ITEMS {
        create(Client::new(channel.clone()), titled("learn".into())).await?;
    }

    interruption.await;
    let _ = sender.send(titled("learn".into())).await;
    drop(sender);

    last_call.await.map_err(|_| Code::WrongResponse)??;
    Ok(SHUTDOWN_ITEMS)
}
