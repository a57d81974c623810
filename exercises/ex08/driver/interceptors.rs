//! Calls through a chain of interceptors that record what they see.

use super::tasks::{call, create_any, list};
use super::{client, code, config, lock, start, status_number};
use ex08::{GrpcServerBuilder, Interceptor};
use ex08_protocol::{ChainCall, Code, Method, Rejection, State};
use runner::trace;
use std::sync::{Arc, Mutex};
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

/// The state shared by the interceptors of a chain.
#[derive(Default)]
struct Log {
    rejection: Option<Rejection>,
    requests: Vec<u8>,
    responses: Vec<u8>,
    /// The request's `x-path` after the last interceptor that ran.
    path: String,
}

/// Logs calls, adds its position to `x-path`, and may reject.
struct Recorder {
    position: u8,
    log: Arc<Mutex<Log>>,
}

/// Returns the header `x-path`, which is empty if it is missing.
fn path(metadata: &MetadataMap) -> String {
    let text = metadata.get("x-path").and_then(|value| value.to_str().ok());
    text.unwrap_or_default().to_owned()
}

impl Recorder {
    /// Appends this interceptor's position to `x-path`. Fails if the script wants a rejection at
    /// `place`, which is the hook that is running.
    fn visit(&self, metadata: &mut MetadataMap, place: Rejection) -> Result<(), Status> {
        let longer_path = format!("{}/{}", path(metadata), self.position);
        if let Ok(value) = longer_path.parse() {
            metadata.insert("x-path", value);
        }

        if lock(&self.log).rejection == Some(place) {
            return Err(Status::resource_exhausted("rejected"));
        }
        Ok(())
    }
}

impl Interceptor for Recorder {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let result = self.visit(request.metadata_mut(), Rejection::Request(self.position));
        let mut log = lock(&self.log);
        log.requests.push(self.position);
        log.path = path(request.metadata());
        result
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    /// Names repeat and are not sorted, which exposes a chain that is stored by name.
    fn name(&self) -> &str {
        if self.position.is_multiple_of(2) { "b" } else { "a" }
    }

    fn intercept_metadata(&self, metadata: &mut MetadataMap) -> Result<(), Status> {
        lock(&self.log).responses.push(self.position);
        self.visit(metadata, Rejection::Response(self.position))
    }
}

/// The effects of one call through a chain.
struct LoggedCall {
    log: Log,
    /// The metadata of the response, or the code of the error.
    result: Result<MetadataMap, Code>,
    /// Whether the call created or changed a task.
    tasks_changed: bool,
}

/// Starts a server with `count` recorders and one task, and then calls `method` once.
async fn logged_call(method: Method, count: u8, rejection: Rejection) -> LoggedCall {
    let shared_log = Arc::<Mutex<Log>>::default();
    let mut builder = GrpcServerBuilder::new(config());
    for position in 0..count {
        let log = Arc::clone(&shared_log);
        builder = builder.with_interceptor(Recorder { position, log });
    }
    let mut client = client(start(builder).await);
    let id = create_any(&client).await;

    // Only this call is logged, and only this call can be rejected.
    *lock(&shared_log) = Log {
        rejection: Some(rejection),
        ..Log::default()
    };
    let result = call(&mut client, method, &id, true).await;
    let log = std::mem::take(&mut *lock(&shared_log));

    let tasks = list(client, None).await.unwrap_or_default();
    let pending = status_number(State::Pending);
    let tasks_changed = tasks.iter().any(|task| task.id != id || task.status != pending);
    LoggedCall {
        log,
        result,
        tasks_changed,
    }
}

/// Calls `method` through `count` interceptors, and reports which of them saw the call.
pub(super) async fn chain(method: Method, count: u8, rejection: Rejection) -> ChainCall {
    let LoggedCall {
        log,
        result,
        tasks_changed,
    } = logged_call(method, count, rejection).await;
    let code = code(&result);
    // Interceptors may or may not see an error response.
    let saw_response = if result.is_ok() { log.responses } else { Vec::new() };

    trace::message("client", "server", format_args!("{method:?}"));
    for position in &log.requests {
        trace::local("server", format_args!("request at interceptor {position}"));
    }
    for position in &saw_response {
        trace::local("server", format_args!("reply at interceptor {position}"));
    }
    trace::message("server", "client", format_args!("{code:?}"));

    ChainCall {
        saw_request: log.requests,
        saw_response,
        code,
        tasks_changed,
    }
}

/// Calls `method` through three interceptors. Returns the `x-path` of the request and of the
/// response.
pub(super) async fn metadata(method: Method) -> (String, Result<String, Code>) {
    let call = logged_call(method, 3, Rejection::None).await;
    let response_path = call.result.map(|metadata| path(&metadata));
    (call.log.path, response_path)
}
