//! Server limits and shutdown.

use super::tasks::{Client, first_task, named, next};
use super::{built, client, code, config, in_time, soon, started};
use ex08::proto::{TaskEvent, TaskUpdate};
use ex08::{GrpcServerBuilder, ServerError};
use ex08_protocol::{Admitted, Code, Method, Shutdown, Timeouts};
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;

/// How long to watch for a forbidden event. A slow host cannot fail a correct server.
const OBSERVATION: Duration = Duration::from_millis(120);

/// Sends a message of `size` bytes. An import has a short response, which no limit affects.
pub(super) async fn message(limit: u32, size: u32) -> (bool, Code) {
    let mut config = config();
    config.max_message_size = limit as usize;
    let mut client = client(started(GrpcServerBuilder::new(config)).await)
        .max_decoding_message_size(64 << 20)
        .max_encoding_message_size(64 << 20);
    // The title is preceded by a tag byte and its length as a varint.
    let title = "x".repeat((size - 2 - size.ilog2() / 7) as usize);
    let large = soon(client.import_tasks(tokio_stream::iter(vec![named("x".into()), named(title)]))).await;
    let small = soon(client.create_task(named("x".to_owned()))).await;
    (large.is_ok(), code(&small))
}

/// A `StreamUpdates` call whose response has started.
struct Updates {
    update: TaskUpdate,
    sender: mpsc::Sender<TaskUpdate>,
    events: Streaming<TaskEvent>,
}

impl Updates {
    async fn open(client: &mut Client) -> Result<Self, Code> {
        let update = TaskUpdate {
            id: first_task(client).await,
            status: 1,
        };
        let (sender, receiver) = mpsc::channel(1);
        let _ = sender.try_send(update.clone());
        let mut events = soon(client.stream_updates(ReceiverStream::new(receiver)))
            .await?
            .into_inner();
        next(&mut events).await?;
        Ok(Self { update, sender, events })
    }

    /// Sends another update and reads its event.
    async fn repeat(&mut self) -> Result<(), Code> {
        let _ = self.sender.try_send(self.update.clone());
        next(&mut self.events).await?.map(drop).ok_or(Code::WrongResponse)
    }
}

/// Stalls an import. Other calls get five tries, because a busy host may delay them too.
pub(super) async fn timeout() -> Timeouts {
    let mut config = config();
    config.request_timeout_ms = 150;
    let mut client = client(started(GrpcServerBuilder::new(config)).await);
    let mut stream = Err(Code::NoResponse);
    for _ in 0..5 {
        if stream.is_err() {
            stream = Updates::open(&mut client).await;
        }
    }
    let (sender, receiver) = mpsc::channel(1);
    let _ = sender.send(named("a".into())).await;
    let start = Instant::now();
    let stalled_call = code(&soon(client.import_tasks(ReceiverStream::new(receiver))).await);
    let failed_early = start.elapsed() < Duration::from_millis(145);
    drop(sender);
    // Other checks report a stream that cannot be opened.
    let started_stream = match stream {
        Ok(mut stream) => code(&stream.repeat().await),
        Err(_) => Code::Ok,
    };
    let mut quick_call = Code::NoResponse;
    for _ in 0..5 {
        if quick_call != Code::Ok {
            quick_call = code(&soon(client.create_task(named("b".into()))).await);
        }
    }
    Timeouts {
        stalled_call,
        failed_early,
        started_stream,
        quick_call,
    }
}

/// Shuts a server down during an import or a stream of updates.
pub(super) async fn shutdown(method: Method) -> Shutdown {
    let mut config = config();
    config.request_timeout_ms = 3_600_000;
    let server = built(GrpcServerBuilder::new(config)).await;
    let mut client = client(server.local_addr());
    let (stop, stopped) = oneshot::channel::<()>();
    let serving = runner::task::spawn(server.serve_with_shutdown(async move {
        let _ = stopped.await;
    }));
    let mut returned_early = false;
    let shut_down = async {
        let _ = stop.send(());
        tokio::time::sleep(OBSERVATION / 2).await;
        tokio::time::pause();
        tokio::time::advance(Duration::from_secs(20)).await;
        tokio::time::resume();
        tokio::time::sleep(OBSERVATION / 2).await;
        returned_early = serving.is_finished();
    };
    let items_served = async move {
        if method == Method::StreamUpdates {
            let mut stream = Updates::open(&mut client).await?;
            stream.repeat().await?;
            stream.repeat().await?;
            shut_down.await;
            return stream.repeat().await.map(|()| 4);
        }
        let (sender, receiver) = mpsc::channel(1);
        let mut importer = client.clone();
        let call = runner::task::spawn(async move { soon(importer.import_tasks(ReceiverStream::new(receiver))).await });
        for _ in 0..3 {
            let _ = in_time(sender.send(named("a".into()))).await;
        }
        // A response to a later call on the same connection shows that the import has arrived.
        first_task(&client).await;
        shut_down.await;
        let _ = in_time(sender.send(named("a".into()))).await;
        drop(sender);
        Ok(call.await.map_err(|_| Code::WrongResponse)??.into_inner().created)
    }
    .await;
    let returned_ok = matches!(in_time(serving).await, Some(Ok(Ok(()))));
    Shutdown {
        returned_early,
        items_served,
        returned_ok,
    }
}

/// Fills the server with connections and tries one more, in two rounds.
pub(super) async fn limit_connections(limit: u8) -> Vec<Admitted> {
    let mut config = config();
    config.max_concurrent_connections = usize::from(limit);
    let address = started(GrpcServerBuilder::new(config)).await;
    let (mut open, mut rounds) = (Vec::new(), Vec::new());
    for _ in 0..2 {
        // A server may refuse connections until it notices that an earlier one has closed.
        in_time(async {
            while open.len() < usize::from(limit) {
                let mut client = client(address);
                match client.create_task(named("a".into())).await {
                    Ok(_) => open.push(client),
                    Err(_) => tokio::time::sleep(runner::polling::INTERVAL).await,
                }
            }
        })
        .await;
        let extra = tokio::time::timeout(OBSERVATION, client(address).create_task(named("b".into()))).await;
        rounds.push(Admitted {
            within_limit: open.len() as u8,
            beyond_limit: matches!(extra, Ok(Ok(_))),
        });
        open.pop();
    }
    rounds
}

/// Builds a server on an address in use.
pub(super) async fn taken() -> String {
    if GrpcServerBuilder::new(config()).build().await.is_err() {
        return "an error even for a free address".to_owned();
    }

    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("the loopback");
    let mut config = config();
    config.listen_addr = listener.local_addr().expect("an address").to_string();
    match GrpcServerBuilder::new(config).build().await {
        Ok(_) => "built".to_owned(),
        Err(ServerError::BindError(_)) => "BindError".to_owned(),
        Err(_) => "another error".to_owned(),
    }
}
