//! Calls through a chain of interceptors that record what they see.

use super::tasks::{call, create_any, get, list_or_empty};
use super::{client, code, config, lock, start_built, status_number};
use ex08::{GrpcServerBuilder, Interceptor};
use ex08_protocol::{ChainCall, Method, State};
use runner::trace;
use std::sync::{Arc, Mutex};
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

/// The state shared by the interceptors of a chain.
#[derive(Default)]
struct Log {
    rejecter: Option<u8>,
    requests: Vec<u8>,
    /// The request's `x-path` after the last interceptor that ran.
    path: String,
}

/// Logs calls, adds its position to `x-path`, and may reject.
struct Recorder {
    position: u8,
    name: String,
    log: Arc<Mutex<Log>>,
}

/// Returns the header `x-path`, which is empty if it is missing.
pub(super) fn path(metadata: &MetadataMap) -> String {
    let text = metadata.get("x-path").and_then(|value| value.to_str().ok());
    text.unwrap_or_default().to_owned()
}

/// Appends `position` to `x-path`. Fails if the interceptor at `position` is the `rejecter`.
pub(super) fn visit(metadata: &mut MetadataMap, position: u8, rejecter: Option<u8>) -> Result<(), Status> {
    let longer_path = format!("{}/{position}", path(metadata));
    if let Ok(value) = longer_path.parse() {
        metadata.insert("x-path", value);
    }

    if rejecter == Some(position) {
        return Err(Status::resource_exhausted("rejected"));
    }
    Ok(())
}

impl Interceptor for Recorder {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let mut log = lock(&self.log);
        let result = visit(request.metadata_mut(), self.position, log.rejecter);
        log.requests.push(self.position);
        log.path = path(request.metadata());
        result
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        &self.name
    }
}

/// Returns the name of the recorder at `position`. Names are not sorted, and repeat from the third
/// on, which exposes a chain that is stored by name. A server may refuse a repeated name without
/// breaking I3, so the names of a chain with a `rejecter` differ.
fn name_at(position: u8, rejecter: Option<u8>) -> String {
    let letter = if position.is_multiple_of(2) { "b" } else { "a" };
    match rejecter {
        Some(_) => format!("{letter}{position}"),
        None => letter.to_owned(),
    }
}

/// Starts a server with `count` recorders and one task, and then calls `method` once.
pub(super) async fn chain(method: Method, count: u8, rejecter: Option<u8>) -> ChainCall {
    let config = config();
    let shared_log = Arc::<Mutex<Log>>::default();
    let mut builder = GrpcServerBuilder::new(config.clone());
    for position in 0..count {
        let log = Arc::clone(&shared_log);
        let name = name_at(position, rejecter);
        builder = builder.with_interceptor(Recorder { position, name, log });
    }
    let mut client = client(start_built(builder, &config).await);
    let id = create_any(&client).await;

    // Only this call is logged, and only this call can be rejected.
    *lock(&shared_log) = Log {
        rejecter,
        ..Log::default()
    };
    let result = call(&mut client, method, &id, true).await;
    let log = std::mem::take(&mut *lock(&shared_log));

    // If `ListTasks` does not work, `GetTask` still shows a change.
    let mut tasks = list_or_empty(client.clone()).await;
    tasks.extend(get(client, id.clone()).await);
    let pending = status_number(State::Pending);
    let tasks_changed = tasks.iter().any(|task| task.id != id || task.status != pending);
    let code = code(&result);

    trace::message("client", "server", format_args!("{method:?}"));
    for position in &log.requests {
        trace::local("server", format_args!("i{position}.intercept_request"));
    }
    trace::message("server", "client", format_args!("{code:?}"));

    ChainCall {
        saw_request: log.requests,
        path: log.path,
        code,
        tasks_changed,
    }
}
