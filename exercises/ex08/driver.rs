//! Executes protocol steps on the submission's API.
//!
//! Servers listen on free loopback ports. Responses are awaited with [`polling`], and retries run
//! on tokio's paused clock.

mod auth;
mod balancing;
mod events;
mod extras;
mod health;
mod interceptors;
mod limits;
mod metrics;
mod observers;
mod responses;
mod retries;
mod slow_creation;
mod tasks;
mod watches;

use auth::Ruling;
use ex08::proto::task_service_client::TaskServiceClient;
use ex08::proto::{CreateTaskRequest, Task, TaskEvent, TaskUpdate};
use ex08::{GrpcServerBuilder, GrpcServerConfig};
use ex08_protocol::{
    Admitted, Balance, CODES, ChainCall, Code, Events, Extra, HealthCall, HealthResults, Input, Method, Metrics,
    Policy, RetriedCall, Services, Shutdown, Slot, State, TaskView, Validity,
};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::{sort, sort_by_key};
use runner::{panics, polling};
use std::error::Error;
use std::net::{SocketAddr, TcpListener};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::net::TcpStream;
use tonic::transport::{Channel, Endpoint};
use tonic::{Status, Streaming};

/// A client of the task service.
type Client = TaskServiceClient<Channel>;

/// Passes a request with an `authorization` header to an `AuthInterceptor`. A closure hides that
/// type, so that the other steps compile without it.
type Authenticate = Box<dyn Fn(Option<String>) -> Code>;

/// The default `max_message_size`: 4 MiB.
const MAX_MESSAGE_BYTES: usize = 4 << 20;
/// An ID that no task has.
const UNKNOWN_ID: &str = "no-such-task";

/// The state that the steps of a script share. Each server starts on first use.
pub struct Driver {
    runtime: Runtime,
    /// The address of the task server.
    address: Option<SocketAddr>,
    /// A client of the task server.
    client: Option<Client>,
    /// The ids of created tasks.
    ids: Vec<String>,
    watches: VecMap<u8, Streaming<TaskEvent>>,
    /// The result that the test validator gives for the next token.
    ruling: Arc<Mutex<Ruling>>,
    authenticate: Option<Authenticate>,
    /// A client of a second server, which has an `AuthInterceptor`.
    authenticated_client: Option<Client>,
    /// The number of calls to that server.
    authenticated_calls: usize,
}

impl Default for Driver {
    fn default() -> Self {
        panics::start_recording();

        Self {
            runtime: Runtime::new(Flavor::CurrentThread),
            address: None,
            client: None,
            ids: Vec::new(),
            watches: VecMap::new(),
            ruling: Arc::new(Mutex::new(Ruling::new(None, Validity::Invalid))),
            authenticate: None,
            authenticated_client: None,
            authenticated_calls: 0,
        }
    }
}

/// Returns a server configuration with a free port.
fn config() -> GrpcServerConfig {
    let listener = TcpListener::bind("127.0.0.1:0").expect("the loopback");
    GrpcServerConfig {
        listen_addr: listener.local_addr().expect("an address").to_string(),
        enable_reflection: false,
        enable_health_check: false,
        max_message_size: MAX_MESSAGE_BYTES,
        request_timeout_ms: 30_000,
        max_concurrent_connections: 1000,
    }
}

/// Starts a server without interceptors.
async fn start(config: GrpcServerConfig) -> SocketAddr {
    start_built(GrpcServerBuilder::new(config.clone()), &config).await
}

/// Starts the server of `builder`, which was created with `config`.
async fn start_built(builder: GrpcServerBuilder, config: &GrpcServerConfig) -> SocketAddr {
    let server = builder.build().await.expect("`build` failed");
    runner::task::spawn(async move { server.serve().await });
    wait_until_listening(config).await
}

/// Waits for the server of `config`, which may bind its address only in `serve`.
async fn wait_until_listening(config: &GrpcServerConfig) -> SocketAddr {
    let address: SocketAddr = config.listen_addr.parse().expect("an address");
    let connected = async {
        while TcpStream::connect(address).await.is_err() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    wait_for(connected).await.expect("no server listens at `listen_addr`");
    address
}

/// A connection to a server.
fn channel(address: SocketAddr) -> Channel {
    let endpoint = Endpoint::from_shared(format!("http://{address}"));
    endpoint.expect("an address").connect_lazy()
}

/// A client of a server.
fn client(address: SocketAddr) -> Client {
    TaskServiceClient::new(channel(address))
}

/// Waits for `event`, or returns `None` if polling gives up.
async fn wait_for<T>(event: impl Future<Output = T>) -> Option<T> {
    let output = poll_for(event).await;
    if output.is_none() {
        polling::give_up();
    }
    output
}

/// Like [`wait_for`], for an event that need not happen. Later waits keep their full length.
async fn poll_for<T>(event: impl Future<Output = T>) -> Option<T> {
    let mut event = std::pin::pin!(event);
    for _ in polling::polls() {
        if let Ok(output) = tokio::time::timeout(polling::INTERVAL, &mut event).await {
            return Some(output);
        }
    }
    None
}

/// Waits for the result of a call. Gives `NoResponse` if polling gives up.
async fn await_response<T>(answer: impl Future<Output = Result<T, Status>>) -> Result<T, Code> {
    let answer = wait_for(answer).await.ok_or(Code::NoResponse)?;
    from_answer(answer)
}

/// Converts the result of a call, or resumes the panic of its handler.
fn from_answer<T>(answer: Result<T, Status>) -> Result<T, Code> {
    // A handler that panics sends no status, so the client reports an error of the transport.
    let transport_has_failed = answer.as_ref().is_err_and(|status| status.source().is_some());
    if transport_has_failed {
        panics::resume_first();
    }

    answer.map_err(|status| from_tonic(status.code()))
}

/// Converts a code of tonic.
fn from_tonic(code: tonic::Code) -> Code {
    CODES[code as usize]
}

/// Returns the code of an error, or `Code::Ok` for a success.
fn code<T>(result: &Result<T, Code>) -> Code {
    result.as_ref().err().copied().unwrap_or(Code::Ok)
}

/// Moves tokio's clock forward by `time`, without waiting.
async fn skip_time(time: Duration) {
    tokio::time::pause();
    tokio::time::advance(time).await;
    tokio::time::resume();
}

/// Locks `mutex`, even if a thread has panicked while holding it.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Driver {
    /// Converts a returned task.
    fn view(&self, task: Task) -> TaskView {
        let status = task.status().as_str_name().to_owned();
        let mut metadata: Vec<_> = task.metadata.into_iter().collect();
        sort(&mut metadata);

        TaskView {
            task: self.ids.iter().position(|id| *id == task.id),
            title: task.title,
            description: task.description,
            status,
            metadata,
        }
    }

    fn views(&self, tasks: Vec<Task>) -> Vec<TaskView> {
        tasks.into_iter().map(|task| self.view(task)).collect()
    }

    /// Converts the tasks of a stream's events.
    fn view_events(&self, tasks: Vec<Task>, end: Code) -> Events {
        let tasks = self.views(tasks);
        Events { tasks, end }
    }

    /// Returns a client of the script's task server. The first call starts the server.
    fn client(&mut self) -> Client {
        if let Some(client) = &self.client {
            return client.clone();
        }

        let address = match self.address {
            Some(address) => address,
            None => self.runtime.block_on(start(config())),
        };
        self.address = Some(address);

        let client = self.runtime.block_on(async { client(address) });
        self.client.insert(client).clone()
    }

    /// Returns the ID of the task in `slot`, or an unknown ID.
    fn id(&self, slot: Slot) -> String {
        match self.ids.get(usize::from(slot)) {
            Some(id) => id.clone(),
            None => UNKNOWN_ID.to_owned(),
        }
    }

    /// Returns the message that requests each of the `changes`.
    fn update_messages(&self, changes: Vec<(Slot, State)>) -> Vec<TaskUpdate> {
        let mut messages = Vec::new();
        for (slot, state) in changes {
            messages.push(tasks::update_message(self.id(slot), state));
        }
        messages
    }
}

impl Services for Driver {
    fn create(
        &mut self,
        title: String,
        description: String,
        metadata: Vec<(String, String)>,
    ) -> Result<TaskView, Code> {
        let client = self.client();
        let request = CreateTaskRequest {
            title,
            description,
            metadata: metadata.into_iter().collect(),
        };

        let task = self.runtime.block_on(tasks::create(client, request))?;
        self.ids.push(task.id.clone());
        Ok(self.view(task))
    }

    fn get(&mut self, slot: Slot) -> Result<TaskView, Code> {
        let client = self.client();
        let task = self.runtime.block_on(tasks::get(client, self.id(slot)))?;
        Ok(self.view(task))
    }

    fn list(&mut self) -> Result<Vec<TaskView>, Code> {
        let client = self.client();
        let tasks = self.runtime.block_on(tasks::list(client))?;

        let mut views = self.views(tasks);
        sort_by_key(&mut views, |view| view.task);
        Ok(views)
    }

    fn import(&mut self, titles: Vec<String>) -> Result<usize, Code> {
        let client = self.client();
        let mut summary = self.runtime.block_on(tasks::import(client, titles))?;

        // An empty ID keeps the place of a request that the server has skipped.
        summary.ids.retain(|id| !id.is_empty());
        let count = summary.ids.len();
        self.ids.extend(summary.ids);
        Ok(count)
    }

    fn update(&mut self, changes: Vec<(Slot, State)>) -> Events {
        let client = self.client();
        let updates = self.update_messages(changes);
        let (tasks, end) = self.runtime.block_on(tasks::update(client, updates));
        self.view_events(tasks, end)
    }

    fn update_at_once(&mut self, changes: Vec<(Slot, State)>) -> Result<usize, Code> {
        let client = self.client();
        let updates = self.update_messages(changes);
        self.runtime.block_on(tasks::update_at_once(client, updates))
    }

    fn watch(&mut self, watcher: u8, slot: Slot) -> Result<TaskView, Code> {
        let client = self.client();
        let (task, events) = self.runtime.block_on(watches::watch(client, self.id(slot)))?;
        Ok(watches::keep(self, watcher, task, events))
    }

    fn subscribe(&mut self, watcher: u8, slot: Slot) -> Result<TaskView, Code> {
        let client = self.client();
        let (task, events) = self.runtime.block_on(watches::subscribe(client, self.id(slot)))?;
        Ok(watches::keep(self, watcher, task, events))
    }

    fn events(&mut self, watcher: u8, count: u16) -> Events {
        let Some(events) = self.watches.get_mut(&watcher) else {
            return self.view_events(Vec::new(), Code::NoResponse);
        };
        let (tasks, end) = self.runtime.block_on(events::read(events, count));
        self.view_events(tasks, end)
    }

    fn events_until_final(&mut self, watcher: u8) -> Events {
        let Some(events) = self.watches.get_mut(&watcher) else {
            return self.view_events(Vec::new(), Code::NoResponse);
        };
        let (tasks, end) = self.runtime.block_on(events::read_until_final(events));
        self.view_events(tasks, end)
    }

    fn unwatch(&mut self, watcher: u8) {
        self.watches.remove(&watcher);
    }

    fn lag(&mut self, count: u16) -> Option<(u16, Code)> {
        let client = self.client();
        self.runtime.block_on(watches::lag(client, count))
    }

    fn hold_streams(&mut self, slot: Slot) {
        let client = self.client();
        self.runtime.block_on(tasks::hold_streams(client, self.id(slot)));
    }

    fn idle(&mut self, seconds: u64) {
        self.runtime.block_on(skip_time(Duration::from_secs(seconds)));
        // The tasks whose timers have fired run now.
        self.runtime.advance(Duration::from_millis(1));

        // A server may close an idle connection.
        self.client = None;
    }

    fn auth(&mut self, header: Option<String>, validity: Validity) -> Code {
        *lock(&self.ruling) = Ruling::new(header.as_deref(), validity);

        let authenticate = self
            .authenticate
            .get_or_insert_with(|| auth::new_interceptor(&self.ruling));
        authenticate(header)
    }

    fn chain(&mut self, method: Method, count: u8, rejecter: Option<u8>) -> ChainCall {
        self.runtime.block_on(interceptors::chain(method, count, rejecter))
    }

    fn response_path(&mut self, method: Method, rejecter: Option<u8>) -> Result<String, Code> {
        self.runtime.block_on(responses::response_path(method, rejecter))
    }

    fn authenticated_call(&mut self, header: Option<String>, validity: Validity) -> bool {
        *lock(&self.ruling) = Ruling::new(header.as_deref(), validity);

        let start_server = || self.runtime.block_on(auth::start_server(config(), &self.ruling));
        let client = self.authenticated_client.get_or_insert_with(start_server);

        // Each call has its own title, because a server may refuse a repeated title.
        self.authenticated_calls += 1;
        let title = format!("learn {}", "a".repeat(self.authenticated_calls));
        self.runtime.block_on(auth::is_served(client, title, header))
    }

    fn call_without_token(&mut self, health: bool, reflection: bool) -> bool {
        *lock(&self.ruling) = Ruling::new(None, Validity::Invalid);

        let mut config = config();
        config.enable_health_check = health;
        config.enable_reflection = reflection;

        let mut client = self.runtime.block_on(auth::start_server(config, &self.ruling));
        self.runtime
            .block_on(auth::is_served(&mut client, "learn".into(), None))
    }

    fn observe(&mut self, calls: Vec<(Method, Input)>) -> Vec<bool> {
        self.runtime.block_on(observers::observe(calls))
    }

    fn observe_headers(&mut self, values: Vec<String>) -> Vec<bool> {
        self.runtime.block_on(observers::observe_headers(values))
    }

    fn metrics(&mut self, calls: Vec<(Method, Input)>) -> Metrics {
        self.runtime.block_on(metrics::metrics(calls))
    }

    fn abandon_watch(&mut self) -> (i64, Metrics) {
        self.runtime.block_on(metrics::abandon_watch())
    }

    fn retry(&mut self, policy: Policy, codes: Vec<Code>, times: u8) -> Vec<RetriedCall> {
        self.runtime.block_on(retries::retry(policy, codes, times))
    }

    fn retry_concurrently(&mut self, policy: Policy, codes: Vec<Code>) -> Vec<RetriedCall> {
        self.runtime.block_on(retries::retry_concurrently(policy, codes))
    }

    fn slow_attempt(&mut self, timeout_ms: u64, failures: usize, duration_ms: u64) -> bool {
        self.runtime
            .block_on(retries::slow_attempt(timeout_ms, failures, duration_ms))
    }

    fn balance(&mut self, strategy: Balance, servers: u8, count: u16, held: Vec<u8>) -> Option<Vec<u8>> {
        self.runtime
            .block_on(balancing::balance(strategy, servers, count, held))
    }

    fn spread(&mut self, calls: u8) -> Vec<u32> {
        self.runtime.block_on(balancing::spread(calls))
    }

    fn race_acquire(&mut self, strategy: Balance, schedule: Schedule) -> Raced<Option<usize>> {
        balancing::race_acquire(&self.runtime, strategy, schedule)
    }

    fn health(&mut self, calls: Vec<HealthCall>) -> HealthResults {
        HealthResults(self.runtime.block_on(health::run_calls(calls)))
    }

    fn race_health(&mut self, schedule: Schedule) -> Raced<bool> {
        health::race(&self.runtime, schedule)
    }

    fn extras(&mut self, asked: Extra, enabled: Vec<Extra>) -> bool {
        self.runtime.block_on(extras::extras(asked, enabled))
    }

    fn message(&mut self, limit: u32, size: u32) -> bool {
        self.runtime.block_on(limits::message(limit, size))
    }

    fn imported_messages(&mut self, limit: u32, size: u32) -> bool {
        self.runtime.block_on(limits::imported_messages(limit, size))
    }

    fn long_timeout(&mut self, timeout_ms: u64) -> bool {
        self.runtime.block_on(limits::long_timeout(timeout_ms))
    }

    fn reconnect(&mut self, limit: u8, rounds: u8) -> usize {
        self.runtime.block_on(limits::reconnect(limit, rounds))
    }

    fn timeout(&mut self, timeout_ms: u64) -> bool {
        self.runtime.block_on(limits::timeout(timeout_ms))
    }

    fn shutdown(&mut self) -> Shutdown {
        self.runtime.block_on(limits::shutdown(Duration::ZERO))
    }

    fn slow_shutdown(&mut self, seconds: u64) -> Shutdown {
        self.runtime.block_on(limits::shutdown(Duration::from_secs(seconds)))
    }

    fn limit_connections(&mut self, limit: u8) -> Vec<Admitted> {
        self.runtime.block_on(limits::limit_connections(limit))
    }
}

/// Returns the number of a status on the wire.
fn status_number(state: State) -> i32 {
    match state {
        State::Pending => 0,
        State::InProgress => 1,
        State::Completed => 2,
        State::Failed => 3,
    }
}
