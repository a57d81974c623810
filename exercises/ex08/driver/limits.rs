//! Server limits and shutdown.

use super::slow_creation::create_around;
use super::tasks::{create, create_any, titled};
use super::{Client, await_response, channel, client, code, config, skip_time, start, wait_for, wait_until_listening};
use ex08::GrpcServerBuilder;
use ex08::proto::ListTasksRequest;
use ex08_protocol::{Admitted, Code, SHUTDOWN_ITEMS, Shutdown};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot};
use tokio_stream::StreamExt;
use tokio_stream::wrappers::ReceiverStream;

/// How long to watch for a forbidden event. A slow host cannot fail a correct server.
const OBSERVATION: Duration = Duration::from_millis(120);

/// Returns whether a server whose `max_message_size` is `limit` creates a task of `size` bytes.
pub(super) async fn message(limit: u32, size: u32) -> bool {
    let mut config = config();
    config.max_message_size = limit as usize;
    let client = client(start(config).await).max_decoding_message_size(usize::MAX);

    let mut request = titled("large".into());
    request.description = "x".repeat(size as usize);
    create(client, request).await.is_ok()
}

/// Like [`message`], but imports three such tasks. The response is small.
pub(super) async fn imported_messages(limit: u32, size: u32) -> bool {
    let mut config = config();
    config.max_message_size = limit as usize;
    let mut client = client(start(config).await);

    let mut request = titled("large".into());
    request.description = "x".repeat(size as usize);
    let requests = tokio_stream::iter(vec![request; 3]);
    await_response(client.import_tasks(requests)).await.is_ok()
}

/// Stalls an import while tokio's clock moves past `timeout_ms`. Returns whether the import fails,
/// and not before three quarters of that time.
pub(super) async fn long_timeout(timeout_ms: u64) -> bool {
    let mut config = config();
    config.request_timeout_ms = timeout_ms;
    let client = client(start(config).await);
    let timeout = Duration::from_millis(timeout_ms);

    let mut importer = client.clone();
    let import_start = tokio::time::Instant::now();
    let import = runner::task::spawn(async move {
        let requests = tokio_stream::once(titled("learn".into())).chain(tokio_stream::pending());
        let has_failed = importer.import_tasks(requests).await.is_err();
        has_failed && import_start.elapsed() >= timeout * 3 / 4
    });

    // A response to a later call on the same connection shows that the server has caught up.
    let catch_up = async || {
        for _ in 0..2 {
            let _ = wait_for(client.clone().list_tasks(ListTasksRequest {})).await;
        }
    };
    catch_up().await;
    skip_time(timeout * 2 / 3).await;
    catch_up().await;
    skip_time(timeout / 2).await;

    matches!(wait_for(import).await, Some(Ok(true)))
}

/// Stalls an import. Returns whether the import fails, and not long before `timeout_ms`.
pub(super) async fn timeout(timeout_ms: u64) -> bool {
    let mut config = config();
    config.request_timeout_ms = timeout_ms;
    let mut client = client(start(config).await);

    // The import cannot end while `sender` lives.
    let (sender, receiver) = mpsc::channel(1);
    let _ = sender.send(titled("learn".into())).await;
    let import_start = Instant::now();
    let result = await_response(client.import_tasks(ReceiverStream::new(receiver))).await;

    let is_early = import_start.elapsed() < Duration::from_millis(timeout_ms / 2);
    code(&result).is_error() && !is_early
}

/// Shuts a server down during an import, or during a creation if imports do not work. The call goes
/// on after `delay` on tokio's clock. A server may end its endless streams at shutdown.
pub(super) async fn shutdown(delay: Duration) -> Shutdown {
    let config = config();
    let server = GrpcServerBuilder::new(config.clone())
        .build()
        .await
        .expect("`build` failed");

    let (stop, stopped) = oneshot::channel::<()>();
    let serving = runner::task::spawn(server.serve_with_shutdown(async move {
        let _ = stopped.await;
    }));
    let channel = channel(wait_until_listening(&config).await);
    let client = Client::new(channel.clone());

    let mut returned_early = false;
    let shut_down = async {
        let _ = stop.send(());
        tokio::time::sleep(OBSERVATION / 2).await;
        skip_time(delay).await;
        tokio::time::sleep(OBSERVATION / 2).await;
        returned_early = serving.is_finished();
    };
    let items_served = if can_import(client.clone()).await {
        import_around(client, shut_down).await
    } else {
        create_around(channel, shut_down).await
    };

    let returned_ok = matches!(wait_for(serving).await, Some(Ok(Ok(()))));
    Shutdown {
        returned_early,
        items_served,
        returned_ok,
    }
}

/// Returns whether `ImportTasks` works. A panic of its handler does not fail the step.
async fn can_import(mut client: Client) -> bool {
    let requests = tokio_stream::iter([titled("learn".into())]);
    let result = wait_for(client.import_tasks(requests)).await;
    matches!(result, Some(Ok(summary)) if summary.get_ref().ids.len() == 1)
}

/// Imports tasks, and runs `interruption` before the last one. Returns the number of created tasks.
async fn import_around(client: Client, interruption: impl Future<Output = ()>) -> Result<u32, Code> {
    let (sender, receiver) = mpsc::channel(1);
    let mut importer = client.clone();
    let import =
        runner::task::spawn(async move { await_response(importer.import_tasks(ReceiverStream::new(receiver))).await });

    for _ in 1..SHUTDOWN_ITEMS {
        let _ = wait_for(sender.send(titled("learn".into()))).await;
    }
    // A response to a later call on the same connection shows that the import has arrived.
    create_any(&client).await;

    interruption.await;
    let _ = wait_for(sender.send(titled("learn".into()))).await;
    drop(sender);

    let result = import.await.map_err(|_| Code::WrongResponse)?;
    Ok(result?.into_inner().ids.len() as u32)
}

/// Opens `limit` connections and tries one more. Then closes one connection, and does the same
/// again.
pub(super) async fn limit_connections(limit: u8) -> Vec<Admitted> {
    let mut config = config();
    config.max_concurrent_connections = usize::from(limit);
    let address = start(config).await;

    let mut open = Vec::new();
    let mut rounds = Vec::new();
    for _ in 0..2 {
        wait_for(open_connections(address, limit, &mut open)).await;
        let extra_call = tokio::time::timeout(OBSERVATION, client(address).create_task(titled("teach".into()))).await;

        rounds.push(Admitted {
            within_limit: open.len() as u8,
            beyond_limit: matches!(extra_call, Ok(Ok(_))),
        });
        open.pop();
    }
    rounds
}

/// Opens `limit` connections and closes them, in each of the `rounds`. Returns the number of
/// connections that were served.
pub(super) async fn reconnect(limit: u8, rounds: u8) -> usize {
    let mut config = config();
    config.max_concurrent_connections = usize::from(limit);
    let address = start(config).await;

    let mut served = 0;
    for _ in 0..rounds {
        let mut open = Vec::new();
        for count in 1..=limit {
            if wait_for(open_connections(address, count, &mut open)).await.is_none() {
                return served;
            }
            served += 1;
        }
    }
    served
}

/// Adds served connections to `open` until there are `count`. A refused connection is tried again,
/// because a server may not yet have noticed that an earlier one has closed.
async fn open_connections(address: SocketAddr, count: u8, open: &mut Vec<Client>) {
    while open.len() < usize::from(count) {
        let mut client = client(address);
        match client.create_task(titled("learn".into())).await {
            Ok(_) => open.push(client),
            Err(_) => tokio::time::sleep(runner::polling::INTERVAL).await,
        }
    }
}
