//! Server limits and shutdown.

use super::events::next_task;
use super::tasks::{create_any, titled, update_message};
use super::{Client, await_response, build, client, code, config, skip_time, start, wait_for};
use ex08::proto::{TaskEvent, TaskUpdate};
use ex08::{GrpcServerBuilder, ServerError};
use ex08_protocol::{Admitted, Code, Method, SHUTDOWN_ITEMS, Shutdown, State, Timeouts};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;

/// How long to watch for a forbidden event. A slow host cannot fail a correct server.
const OBSERVATION: Duration = Duration::from_millis(120);

/// The number of tries for a call that must beat a short timeout, which a busy host can prevent.
const TRIES: usize = 5;

/// Imports a message of `size` bytes into a server whose `max_message_size` is `limit`. Returns
/// whether the import succeeds, and the code of a later small call. The response to an import is
/// short, so a limit on responses has no effect.
pub(super) async fn message(limit: u32, size: u32) -> (bool, Code) {
    const CLIENT_LIMIT_BYTES: usize = 64 << 20;

    let mut config = config();
    config.max_message_size = limit as usize;
    let mut client = client(start(GrpcServerBuilder::new(config)).await)
        .max_decoding_message_size(CLIENT_LIMIT_BYTES)
        .max_encoding_message_size(CLIENT_LIMIT_BYTES);

    // The title is preceded by a tag byte, and by its length in groups of 7 bits.
    let length_bytes = size.ilog2() / 7 + 1;
    let long_title = "x".repeat((size - 1 - length_bytes) as usize);
    let requests = vec![titled("x".into()), titled(long_title)];

    let large = await_response(client.import_tasks(tokio_stream::iter(requests))).await;
    let small = await_response(client.create_task(titled("x".into()))).await;
    (large.is_ok(), code(&small))
}

/// A `StreamUpdates` call whose response has started.
struct Updates {
    update: TaskUpdate,
    sender: mpsc::Sender<TaskUpdate>,
    events: Streaming<TaskEvent>,
}

impl Updates {
    /// Creates a task, sends a first update of it, and reads the event.
    async fn open(client: &mut Client) -> Result<Self, Code> {
        let update = update_message(create_any(client).await, State::InProgress);
        let (sender, receiver) = mpsc::channel(1);
        let _ = sender.try_send(update.clone());

        let response = await_response(client.stream_updates(ReceiverStream::new(receiver))).await?;
        let mut events = response.into_inner();
        next_task(&mut events).await?;
        Ok(Self { update, sender, events })
    }

    /// Sends another update and reads its event.
    async fn repeat(&mut self) -> Result<(), Code> {
        let _ = self.sender.try_send(self.update.clone());
        match next_task(&mut self.events).await? {
            Some(_) => Ok(()),
            None => Err(Code::WrongResponse),
        }
    }
}

/// On a server with a short timeout, opens a stream and then stalls an import. Afterwards tries the
/// stream and a new call.
pub(super) async fn timeout() -> Timeouts {
    const TIMEOUT_MS: u64 = 150;
    /// The margin by which a timer may fire early.
    const SLACK_MS: u64 = 5;

    let mut config = config();
    config.request_timeout_ms = TIMEOUT_MS;
    let mut client = client(start(GrpcServerBuilder::new(config)).await);

    let mut stream = Err(Code::NoResponse);
    for _ in 0..TRIES {
        stream = Updates::open(&mut client).await;
        if stream.is_ok() {
            break;
        }
    }

    // The import cannot end while `sender` lives.
    let (sender, receiver) = mpsc::channel(1);
    let _ = sender.send(titled("a".into())).await;
    let import_start = Instant::now();
    let stalled_call = code(&await_response(client.import_tasks(ReceiverStream::new(receiver))).await);
    let failed_early = import_start.elapsed() < Duration::from_millis(TIMEOUT_MS - SLACK_MS);
    drop(sender);

    let started_stream = match stream {
        Ok(mut stream) => code(&stream.repeat().await),
        // Other checks report a stream that cannot be opened.
        Err(_) => Code::Ok,
    };
    Timeouts {
        stalled_call,
        failed_early,
        started_stream,
        quick_call: try_quick_call(&mut client).await,
    }
}

/// Calls `CreateTask` until it succeeds, at most [`TRIES`] times. Returns the last code.
async fn try_quick_call(client: &mut Client) -> Code {
    let mut last_code = Code::NoResponse;
    for _ in 0..TRIES {
        last_code = code(&await_response(client.create_task(titled("b".into()))).await);
        if last_code == Code::Ok {
            break;
        }
    }
    last_code
}

/// Shuts a server down during an import or a stream of updates.
pub(super) async fn shutdown(method: Method) -> Shutdown {
    const HOUR_MS: u64 = 3_600_000;
    /// Longer than a typical deadline for running calls, which the statement does not allow.
    const DELAY_OF_LAST_ITEM: Duration = Duration::from_secs(20);

    let mut config = config();
    config.request_timeout_ms = HOUR_MS;
    let server = build(GrpcServerBuilder::new(config)).await;
    let client = client(server.local_addr());

    let (stop, stopped) = oneshot::channel::<()>();
    let serving = runner::task::spawn(server.serve_with_shutdown(async move {
        let _ = stopped.await;
    }));

    let mut returned_early = false;
    let shut_down = async {
        let _ = stop.send(());
        tokio::time::sleep(OBSERVATION / 2).await;
        skip_time(DELAY_OF_LAST_ITEM).await;
        tokio::time::sleep(OBSERVATION / 2).await;
        returned_early = serving.is_finished();
    };
    let items_served = if method == Method::StreamUpdates {
        update_around(client, shut_down).await
    } else {
        import_around(client, shut_down).await
    };

    let returned_ok = matches!(wait_for(serving).await, Some(Ok(Ok(()))));
    Shutdown {
        returned_early,
        items_served,
        returned_ok,
    }
}

/// Streams updates, and runs `interruption` before the last one. Returns the number of events.
async fn update_around(mut client: Client, interruption: impl Future<Output = ()>) -> Result<u32, Code> {
    // Opening the stream sends the first update.
    let mut stream = Updates::open(&mut client).await?;
    for _ in 2..SHUTDOWN_ITEMS {
        stream.repeat().await?;
    }

    interruption.await;
    stream.repeat().await?;
    Ok(SHUTDOWN_ITEMS)
}

/// Imports tasks, and runs `interruption` before the last one. Returns the number of created tasks.
async fn import_around(client: Client, interruption: impl Future<Output = ()>) -> Result<u32, Code> {
    let (sender, receiver) = mpsc::channel(1);
    let mut importer = client.clone();
    let import =
        runner::task::spawn(async move { await_response(importer.import_tasks(ReceiverStream::new(receiver))).await });

    for _ in 1..SHUTDOWN_ITEMS {
        let _ = wait_for(sender.send(titled("a".into()))).await;
    }
    // A response to a later call on the same connection shows that the import has arrived.
    create_any(&client).await;

    interruption.await;
    let _ = wait_for(sender.send(titled("a".into()))).await;
    drop(sender);

    let result = import.await.map_err(|_| Code::WrongResponse)?;
    Ok(result?.into_inner().created)
}

/// Opens `limit` connections and tries one more. Then closes one connection, and does the same
/// again.
pub(super) async fn limit_connections(limit: u8) -> Vec<Admitted> {
    let mut config = config();
    config.max_concurrent_connections = usize::from(limit);
    let address = start(GrpcServerBuilder::new(config)).await;

    let mut open = Vec::new();
    let mut rounds = Vec::new();
    for _ in 0..2 {
        wait_for(open_connections(address, limit, &mut open)).await;
        let extra_call = tokio::time::timeout(OBSERVATION, client(address).create_task(titled("b".into()))).await;

        rounds.push(Admitted {
            within_limit: open.len() as u8,
            beyond_limit: matches!(extra_call, Ok(Ok(_))),
        });
        open.pop();
    }
    rounds
}

/// Adds served connections to `open` until there are `count`. A refused connection is tried again,
/// because a server may not yet have noticed that an earlier one has closed.
async fn open_connections(address: SocketAddr, count: u8, open: &mut Vec<Client>) {
    while open.len() < usize::from(count) {
        let mut client = client(address);
        match client.create_task(titled("a".into())).await {
            Ok(_) => open.push(client),
            Err(_) => tokio::time::sleep(runner::polling::INTERVAL).await,
        }
    }
}

/// Builds a server on an address in use, and describes the result.
pub(super) async fn bind_used_address() -> String {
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
