//! The protocol of EX08: the task service, interceptors, clients and server limits.
//!
//! Tasks are numbered from 0 in order of creation. A number without a task stands for an unknown
//! ID.

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a task.
pub type Slot = u16;

/// A gRPC code, or the reason why there is none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Code {
    /// Code 0.
    Ok,
    /// Code 1.
    Cancelled,
    /// Code 2.
    Unknown,
    /// Code 3.
    InvalidArgument,
    /// Code 4.
    DeadlineExceeded,
    /// Code 5.
    NotFound,
    /// Code 6.
    AlreadyExists,
    /// Code 7.
    PermissionDenied,
    /// Code 8.
    ResourceExhausted,
    /// Code 9.
    FailedPrecondition,
    /// Code 10.
    Aborted,
    /// Code 11.
    OutOfRange,
    /// Code 12.
    Unimplemented,
    /// Code 13.
    Internal,
    /// Code 14.
    Unavailable,
    /// Code 15.
    DataLoss,
    /// Code 16.
    Unauthenticated,
    /// The stream delivered the awaited events and was not read further.
    StillOpen,
    /// A stream ended early, or a response has the wrong content.
    WrongResponse,
    /// Polling for the response gave up.
    NoResponse,
}

/// The gRPC codes, indexed by number.
pub const CODES: [Code; 17] = [
    Code::Ok,
    Code::Cancelled,
    Code::Unknown,
    Code::InvalidArgument,
    Code::DeadlineExceeded,
    Code::NotFound,
    Code::AlreadyExists,
    Code::PermissionDenied,
    Code::ResourceExhausted,
    Code::FailedPrecondition,
    Code::Aborted,
    Code::OutOfRange,
    Code::Unimplemented,
    Code::Internal,
    Code::Unavailable,
    Code::DataLoss,
    Code::Unauthenticated,
];

impl Code {
    /// Returns whether the server ended the call with an error status.
    pub fn is_error(self) -> bool {
        (Self::Cancelled..=Self::Unauthenticated).contains(&self)
    }
}

/// The status of a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum State {
    /// `PENDING`.
    Pending,
    /// `IN_PROGRESS`.
    InProgress,
    /// `COMPLETED`.
    Completed,
    /// `FAILED`.
    Failed,
}

impl State {
    /// Returns the name of this status in the `.proto` file.
    pub fn name(self) -> &'static str {
        match self {
            Self::Pending => "PENDING",
            Self::InProgress => "IN_PROGRESS",
            Self::Completed => "COMPLETED",
            Self::Failed => "FAILED",
        }
    }
}

/// A returned task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskView {
    /// The number of the task with this ID.
    pub task: Option<usize>,
    /// Its title.
    pub title: String,
    /// Its description.
    pub description: String,
    /// Its status.
    pub status: String,
    /// Its metadata, sorted.
    pub metadata: Vec<(String, String)>,
    /// Whether `created_at` is recent, unchanged since creation, and not after `updated_at`.
    pub valid_times: bool,
}

/// The events that were read from a stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Events {
    /// The task of each event.
    pub tasks: Vec<TaskView>,
    /// The code that ended the stream, or the reason why the reading stopped.
    pub end: Code,
}

/// The summary of an import.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imported {
    /// The field `created`.
    pub created: u32,
    /// The number of returned IDs.
    pub id_count: usize,
}

/// The result that the test validator returns.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Validity {
    /// Claims whose subject is the token.
    Valid,
    /// `InvalidToken`.
    Invalid,
    /// `TokenExpired`.
    Expired,
    /// `InsufficientPermissions`.
    Insufficient,
}

/// A load-balancing strategy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Balance {
    /// `RoundRobin`.
    RoundRobin,
    /// `Random`.
    Random,
    /// `LeastConnections`.
    LeastConnections,
    /// `WeightedRoundRobin`.
    WeightedRoundRobin(Vec<u32>),
}

/// The result of `call_with_retry`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// It succeeded.
    Success,
    /// `GrpcError` with this code.
    GrpcError(Code),
    /// `RetriesExhausted`.
    RetriesExhausted,
    /// `Timeout`.
    Timeout,
    /// `ConnectionFailed`: the client did not start.
    ConnectionFailed,
}

/// The result and timing of `call_with_retry`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetriedCall {
    /// The result of the call.
    pub outcome: Outcome,
    /// For each attempt, the milliseconds from its start to the next attempt or the return.
    pub intervals_ms: Vec<u64>,
}

/// A client's retry policy and timeout.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Policy {
    /// `max_retries`.
    pub max_retries: u32,
    /// `initial_backoff_ms`.
    pub initial_backoff_ms: u64,
    /// `max_backoff_ms`.
    pub max_backoff_ms: u64,
    /// `backoff_multiplier`.
    pub multiplier: f64,
    /// `retryable_codes`.
    pub retryable_codes: Vec<Code>,
    /// `request_timeout_ms`.
    pub request_timeout_ms: u64,
}

/// The health of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Health {
    /// `Unknown`.
    Unknown,
    /// `Serving`.
    Serving,
    /// `NotServing`.
    NotServing,
}

/// A method of the task service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Method {
    /// `CreateTask`.
    CreateTask,
    /// `GetTask`.
    GetTask,
    /// `ListTasks`.
    ListTasks,
    /// `ImportTasks`.
    ImportTasks,
    /// `StreamUpdates`.
    StreamUpdates,
    /// `WatchTask`.
    WatchTask,
}

/// The kind of request in a measured call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Input {
    /// A valid request.
    Valid,
    /// An empty title or an unknown ID.
    Invalid,
    /// A request that a later interceptor rejects.
    Rejected,
}

/// The interceptor that rejects a call with `ResourceExhausted`, by position.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Rejection {
    /// No interceptor does.
    None,
    /// In `intercept_request`.
    Request(u8),
    /// In `intercept_metadata`.
    Response(u8),
}

/// How an auxiliary service is enabled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Enabled {
    /// It is not.
    No,
    /// By its `enable_` field.
    ByConfig,
    /// By its `with_` method.
    ByBuilder,
    /// By both.
    ByBoth,
}

/// A call of `HealthCheckService`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HealthCall {
    /// `set_status`.
    Set(String, Health),
    /// `get_status`.
    Get(String),
    /// `watch`.
    Watch(String),
    /// `watch`, whose receiver is dropped at once.
    WatchAndDrop(String),
}

/// The state of a service's health after two concurrent calls.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HealthAfterRace {
    /// The result of `get_status`.
    pub status: Health,
    /// The last status that a watcher received.
    pub last_received: Option<Health>,
}

/// Prints one call of a race: `set_status`, or `watch` if there is no `status`.
fn health_call(status: Option<Health>) -> String {
    match status {
        Some(status) => format!("health.set_status(\"a\", {status:?})"),
        None => "health.watch(\"a\")".to_owned(),
    }
}

/// A call through a chain of interceptors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChainCall {
    /// The interceptors that saw the request, in order.
    pub saw_request: Vec<u8>,
    /// The interceptors that saw a successful response, in order.
    pub saw_response: Vec<u8>,
    /// The code that the client received.
    pub code: Code,
    /// Whether the call created or changed a task.
    pub tasks_changed: bool,
}

/// The result of `AuthInterceptor::intercept_request`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Auth {
    /// The returned code.
    pub code: Code,
    /// The claims in the request's extensions.
    pub claims: Option<ClaimsView>,
}

/// The fields of `Claims`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimsView {
    /// `subject`, into which the test validator copies the token.
    pub subject: String,
    /// `roles`.
    pub roles: Vec<String>,
    /// `expires_at`.
    pub expires_at: i64,
}

/// The hooks called by a server with metrics.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metrics {
    /// The calls of `record_request` and `completed`, sorted.
    pub recorded: Vec<(String, Code)>,
    /// The number of active requests.
    pub active: i64,
}

/// The behaviour of a server with a request timeout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeouts {
    /// The code of an import that never ends.
    pub stalled_call: Code,
    /// Whether it ended before the timeout.
    pub failed_early: bool,
    /// The code of an update on a stream that had already responded.
    pub started_stream: Code,
    /// The code of a later unary call.
    pub quick_call: Code,
}

/// The behaviour of a server that shuts down during a call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shutdown {
    /// Whether `serve_with_shutdown` returned before the call ended.
    pub returned_early: bool,
    /// The number of the call's items that were processed.
    pub items_served: Result<u32, Code>,
    /// Whether `serve_with_shutdown` returned `Ok`.
    pub returned_ok: bool,
}

/// The connections that a server with a limit serves.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admitted {
    /// The number served up to the limit.
    pub within_limit: u8,
    /// Whether one more was served.
    pub beyond_limit: bool,
}

/// The number of items that the call of a `shutdown` step sends, the last one after the shutdown.
pub const SHUTDOWN_ITEMS: u32 = 4;

runner::protocol! {
    /// Calls of one task server, and scenarios that each start their own server or client.
    pub trait Services {
        /// Creates a task.
        fn create(title: String, description: String, metadata: Vec<(String, String)>) -> Result<TaskView, Code>
            => "client.create_task({title:?}, {description:?}, {metadata:?})";
        /// Reads a task.
        fn get(slot: Slot) -> Result<TaskView, Code> => "client.get_task(t{slot}.id)";
        /// Reads an ID derived from the ID of task 0.
        fn get_altered(cut: u8, suffix: String) -> Result<TaskView, Code>
            => "client.get_task(/* t0.id without its last {cut} characters, plus {suffix:?} */)";
        /// Lists tasks.
        fn list(state: Option<State>) -> Result<Vec<TaskView>, Code> => "client.list_tasks({state:?}) // read to the end";
        /// Imports tasks.
        fn import(titles: Vec<String>) -> Result<Imported, Code> => "client.import_tasks({titles:?})";
        /// Imports tasks, and then one more that exceeds the default message size.
        fn import_oversized(titles: Vec<String>) -> Result<Imported, Code>
            => "client.import_tasks(/* {titles:?}, then a message of more than 4 MiB */)";
        /// Sends updates, each after the response to the previous one.
        fn update(changes: Vec<(Slot, State)>) -> Events => "client.stream_updates({changes:?}) // one by one";
        /// Sends updates without waiting. Returns the number of events.
        fn update_at_once(changes: Vec<(Slot, State)>) -> Result<usize, Code>
            => "client.stream_updates({changes:?}) // all at once; number of events";
        /// Watches a task and returns the first event.
        fn watch(watcher: u8, slot: Slot) -> Result<TaskView, Code>
            => "let w{watcher} = client.watch_task(t{slot}.id); w{watcher}.message()";
        /// Reads up to `count` events, and the end of the stream after a final status.
        fn events(watcher: u8, count: u16) -> Events => "w{watcher}.message() // up to {count} times";
        /// Reads events up to the first with a final status, or to the end of the stream.
        fn events_until_final(watcher: u8) -> Events => "w{watcher}.message() // until COMPLETED or FAILED";
        /// Drops a watch.
        fn unwatch(watcher: u8) => "drop(w{watcher});";
        /// Watches a task, changes it, and reads the statuses of the events.
        fn follow(slot: Slot, changes: Vec<State>) -> (Vec<String>, Code)
            => "client.watch_task(t{slot}.id) // while it becomes {changes:?}";
        /// Watches a new task, changes it `count` times, the last time to `Completed`, and only
        /// then reads the watch to its end. Returns the changes read, or `None` if a call fails.
        fn lag(count: u16) -> Option<(u16, Code)>
            => "let w = client.watch_task(/* a new task */); /* change its status {count} times, then read w: (changes, end) */";
        /// Lets ten minutes pass on tokio's clock. Later calls use a new connection.
        fn idle() => "// ten minutes pass on tokio's clock";
        /// Waits until the system clock shows another second.
        fn next_second() => "// the next second begins";

        /// Makes one call through `count` interceptors.
        fn chain(method: Method, count: u8, rejection: Rejection) -> ChainCall
            => "{method:?} through interceptors 0..{count} // rejection: {rejection:?}";
        /// Returns the names of the library's interceptors.
        fn interceptor_names() -> Vec<String> => "[LoggingInterceptor, AuthInterceptor, MetricsInterceptor].name()";
        /// Returns the header that three interceptors extend, from the request and the response.
        fn metadata(method: Method) -> (String, Result<String, Code>)
            => "{method:?} through interceptors 0..3, which each add their number to x-path // (request, response)";
        /// Passes a request with this `authorization` header to the script's `AuthInterceptor`.
        fn auth(header: Option<String>, validity: Validity) -> Auth
            => "auth.intercept_request(/* authorization: {header:?} */) // validate gives {validity:?}";
        /// Returns whether the script's server with authentication serves a call with this header.
        fn authenticated_call(header: Option<String>, validity: Validity) -> bool
            => "client.create_task(/* authorization: {header:?} */).is_ok() // validate gives {validity:?}";
        /// Returns whether a server with authentication and these services serves a call without a
        /// token.
        fn call_without_token(health: bool, reflection: bool) -> bool
            => "client.create_task(..).is_ok() // no token; AuthInterceptor, enable_health_check: {health}, enable_reflection: {reflection}";
        /// Calls a server with metrics.
        fn metrics(calls: Vec<(Method, Input)>) -> Metrics => "CreateTask, then {calls:?} // with MetricsInterceptor";
        /// Returns the active requests while a watch is open, and its metrics once it is dropped.
        fn abandon_watch() -> (i64, Metrics) => "let w = client.watch_task(..); drop(w); // active requests before the drop, metrics after it";

        /// Calls one client twice. Attempts take `attempt_ms` and fail with `codes`, then succeed.
        /// The code `NoResponse` stands for an attempt that would succeed long after its timeout.
        fn retry(policy: Policy, attempt_ms: u64, codes: Vec<Code>) -> Vec<RetriedCall>
            => "client.call_with_retry(..) // twice; {policy:?}; attempts take {attempt_ms} ms and give {codes:?}, then Ok";
        /// Returns the chosen servers. Connection i is held for `held[i % held.len()]` choices.
        fn balance(strategy: Balance, servers: u8, count: u16, held: Vec<u8>) -> Option<Vec<u8>>
            => "client.acquire() // {count} times; {strategy:?}, {servers} servers, pool size 2; held in turn for {held:?} more choices";
        /// Returns how many calls each of two servers received through connections that name it.
        fn spread(calls: u8) -> Vec<u32> => "client.acquire().channel() // {calls} calls, RoundRobin; calls received by each of 2 servers";
        /// Acquires two connections at once from a new client. Returns their servers.
        fn race_acquire(strategy: Balance, schedule: Schedule) -> Raced<Option<usize>>
            => "race(|| client.acquire(), || client.acquire()) // {strategy:?}, 2 servers";

        /// Runs two calls at once: `set_status`, or `watch` for `None`. Two `set_status` have
        /// earlier watchers; a `watch` is followed by a change to `NotServing`.
        fn race_health(first: Option<Health>, second: Option<Health>, schedule: Schedule) -> Raced<HealthAfterRace> => {
            let then = if first.is_some() && second.is_some() { "with earlier watchers" } else { "then get_status, and set_status to NotServing" };
            format!("race(|| {}, || {}) // {then}", health_call(*first), health_call(*second))
        };
        /// Returns the statuses that each call produced.
        fn health(calls: Vec<HealthCall>) -> Vec<Vec<Health>> => "HealthCheckService::new() // then {calls:?}";
        /// Queries health and reflection. Returns each query with its code.
        fn extras(health: Enabled, reflection: Enabled) -> Vec<(String, Code)>
            => "builder.build() // health enabled: {health:?}, reflection enabled: {reflection:?}";

        /// Returns whether an import with a message of `size` bytes, and a later call, succeed.
        fn message(limit: u32, size: u32) -> (bool, Code)
            => "(client.import_tasks(/* a small message, then {size} bytes */).is_ok(), client.create_task(\"x\")) // max_message_size: {limit}";
        /// Stalls a call on a server with a timeout.
        fn timeout() -> Timeouts => "client.import_tasks(/* never ends */) // request_timeout_ms: 150";
        /// Shuts down during `ImportTasks` or `StreamUpdates`.
        fn shutdown(method: Method) -> Shutdown => "server.serve_with_shutdown(..) // 20 s before the last of 4 items of {method:?}";
        /// Exceeds the connection limit, closes a connection, and exceeds it again.
        fn limit_connections(limit: u8) -> Vec<Admitted> => "connect until refused, close one connection, repeat // max_concurrent_connections: {limit}";
        /// Returns the kind of error for an address in use, if a free address can be bound.
        fn bind_used_address() -> String => "GrpcServerBuilder::new(/* an address in use */).build()";
    }
}
