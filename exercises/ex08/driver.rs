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
mod retries;
mod tasks;
mod watches;

use ex08::proto::task_service_client::TaskServiceClient;
use ex08::proto::{CreateTaskRequest, Task, TaskEvent, TaskUpdate};
use ex08::{GrpcServer, GrpcServerBuilder, GrpcServerConfig};
use ex08_protocol::{
    Admitted, Auth, Balance, CODES, ChainCall, Code, Enabled, Events, Health, HealthAfterRace, HealthCall, Imported,
    Input, Method, Metrics, Policy, Rejection, RetriedCall, Services, Shutdown, Slot, State, TaskView, Timeouts,
    Validity,
};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::polling;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, UNIX_EPOCH};
use tonic::transport::{Channel, Endpoint};
use tonic::{Status, Streaming};

/// A client of the task service.
type Client = TaskServiceClient<Channel>;

/// Passes a request with an `authorization` header to an `AuthInterceptor`. A closure hides that
/// type, so that the other steps compile without it.
type Authenticate = Box<dyn Fn(Option<String>) -> Auth>;

/// The default `max_message_size`: 4 MiB.
const MAX_MESSAGE_BYTES: usize = 4 << 20;
/// An ID that no task has.
const UNKNOWN_ID: &str = "no-such-task";
/// The time that the step `idle` lets pass.
const IDLE_TIME: Duration = Duration::from_secs(600);

/// The state that the steps of a script share. Each server starts on first use.
pub struct Driver {
    runtime: Runtime,
    /// The address of the task server.
    address: Option<SocketAddr>,
    /// A client of the task server.
    client: Option<Client>,
    /// The ids of created tasks.
    ids: Vec<String>,
    /// The first `created_at` seen for each ID.
    created_at: VecMap<String, i64>,
    watches: VecMap<u8, Streaming<TaskEvent>>,
    /// The result that the test validator gives for the next token.
    validity: Arc<Mutex<Validity>>,
    authenticate: Option<Authenticate>,
    /// A client of a second server, which has an `AuthInterceptor`.
    authenticated_client: Option<Client>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::CurrentThread),
            address: None,
            client: None,
            ids: Vec::new(),
            created_at: VecMap::new(),
            watches: VecMap::new(),
            validity: Arc::new(Mutex::new(Validity::Valid)),
            authenticate: None,
            authenticated_client: None,
        }
    }
}

/// Returns a server configuration with a free port.
fn config() -> GrpcServerConfig {
    GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_owned(),
        enable_reflection: false,
        enable_health_check: false,
        max_message_size: MAX_MESSAGE_BYTES,
        request_timeout_ms: 30_000,
        max_concurrent_connections: 1000,
    }
}

/// Builds a server. Panics on an error.
async fn build(builder: GrpcServerBuilder) -> GrpcServer {
    match builder.build().await {
        Ok(server) => server,
        Err(error) => panic!("`build` on 127.0.0.1:0 failed: {error}"),
    }
}

/// Builds and starts a server.
async fn start(builder: GrpcServerBuilder) -> SocketAddr {
    let server = build(builder).await;
    let address = server.local_addr();
    runner::task::spawn(async move { server.serve().await });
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
    let mut event = std::pin::pin!(event);
    for _ in 0..polling::max_polls() {
        if let Ok(output) = tokio::time::timeout(polling::INTERVAL, &mut event).await {
            return Some(output);
        }
    }
    polling::give_up();
    None
}

/// Waits for the result of a call. Gives `NoResponse` if polling gives up.
async fn await_response<T>(answer: impl Future<Output = Result<T, Status>>) -> Result<T, Code> {
    let answer = wait_for(answer).await.ok_or(Code::NoResponse)?;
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

/// Returns whether `time` is within a day of the current Unix time, in any unit from seconds to
/// nanoseconds.
fn is_recent(time: i64) -> bool {
    const DAY_SECONDS: u64 = 86_400;
    const UNITS_PER_SECOND: [u64; 4] = [1, 1_000, 1_000_000, 1_000_000_000];

    let Ok(time) = u64::try_from(time) else {
        return false;
    };
    let now_seconds = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
    UNITS_PER_SECOND
        .iter()
        .any(|units| now_seconds.abs_diff(time / units) < DAY_SECONDS)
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
    /// Converts a returned task. Remembers its `created_at`, which must never change.
    fn view(&mut self, task: Task) -> TaskView {
        let status = task.status().as_str_name().to_owned();
        let mut metadata: Vec<_> = task.metadata.into_iter().collect();
        sort(&mut metadata);

        let first_created_at = *self.created_at.entry(task.id.clone()).or_insert(task.created_at);
        let is_unchanged = task.created_at == first_created_at;
        let is_ordered = task.updated_at >= first_created_at;

        TaskView {
            task: self.ids.iter().position(|id| *id == task.id),
            title: task.title,
            description: task.description,
            status,
            metadata,
            valid_times: is_recent(first_created_at) && is_unchanged && is_ordered,
        }
    }

    fn views(&mut self, tasks: Vec<Task>) -> Vec<TaskView> {
        tasks.into_iter().map(|task| self.view(task)).collect()
    }

    /// Converts the tasks of a stream's events.
    fn view_events(&mut self, tasks: Vec<Task>, end: Code) -> Events {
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
            None => self.runtime.block_on(start(GrpcServerBuilder::new(config()))),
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

    fn get_altered(&mut self, cut: u8, suffix: String) -> Result<TaskView, Code> {
        let mut id = self.id(0);
        for _ in 0..cut {
            id.pop();
        }
        id.push_str(&suffix);

        let client = self.client();
        let task = self.runtime.block_on(tasks::get(client, id))?;
        Ok(self.view(task))
    }

    fn list(&mut self, state: Option<State>) -> Result<Vec<TaskView>, Code> {
        let client = self.client();
        let tasks = self.runtime.block_on(tasks::list(client, state))?;
        Ok(self.views(tasks))
    }

    fn import(&mut self, titles: Vec<String>) -> Result<Imported, Code> {
        let client = self.client();
        let summary = self.runtime.block_on(tasks::import(client, titles))?;

        let imported = Imported {
            created: summary.created,
            id_count: summary.ids.len(),
        };
        self.ids.extend(summary.ids);
        Ok(imported)
    }

    fn import_oversized(&mut self, mut titles: Vec<String>) -> Result<Imported, Code> {
        titles.push("x".repeat(MAX_MESSAGE_BYTES));
        self.import(titles)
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
        self.watches.insert(watcher, events);
        Ok(self.view(task))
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

    fn follow(&mut self, slot: Slot, changes: Vec<State>) -> (Vec<String>, Code) {
        /// A watcher that no script names.
        const OWN_WATCHER: u8 = u8::MAX;

        let mut statuses = match self.watch(OWN_WATCHER, slot) {
            Ok(task) => vec![task.status],
            Err(code) => return (Vec::new(), code),
        };

        let changes = changes.into_iter().map(|state| (slot, state)).collect();
        let answered = self.update(changes).tasks.len();
        let events = self.events(OWN_WATCHER, answered as u16);
        self.unwatch(OWN_WATCHER);

        statuses.extend(events.tasks.into_iter().map(|task| task.status));
        (statuses, events.end)
    }

    fn lag(&mut self, count: u16) -> Option<(u16, Code)> {
        let client = self.client();
        self.runtime.block_on(watches::lag(client, count))
    }

    fn idle(&mut self) {
        self.runtime.block_on(skip_time(IDLE_TIME));
        // The tasks whose timers have fired run now.
        self.runtime.advance(Duration::from_millis(1));

        // A server may close an idle connection.
        self.client = None;
    }

    fn next_second(&mut self) {
        let into_this_second_ms = UNIX_EPOCH.elapsed().unwrap_or_default().subsec_millis();
        let remaining_ms = u64::from(1000 - into_this_second_ms);
        self.runtime.advance(Duration::from_millis(remaining_ms + 1));
    }

    fn interceptor_names(&mut self) -> Vec<String> {
        metrics::names()
    }

    fn auth(&mut self, header: Option<String>, validity: Validity) -> Auth {
        *lock(&self.validity) = validity;

        let authenticate = self
            .authenticate
            .get_or_insert_with(|| auth::new_interceptor(&self.validity));
        authenticate(header)
    }

    fn chain(&mut self, method: Method, count: u8, rejection: Rejection) -> ChainCall {
        self.runtime.block_on(interceptors::chain(method, count, rejection))
    }

    fn metadata(&mut self, method: Method) -> (String, Result<String, Code>) {
        self.runtime.block_on(interceptors::metadata(method))
    }

    fn authenticated_call(&mut self, header: Option<String>, validity: Validity) -> bool {
        *lock(&self.validity) = validity;

        let start_server = || self.runtime.block_on(auth::start_server(config(), &self.validity));
        let client = self.authenticated_client.get_or_insert_with(start_server);
        self.runtime.block_on(auth::is_served(client, header))
    }

    fn call_without_token(&mut self, health: bool, reflection: bool) -> bool {
        let mut config = config();
        config.enable_health_check = health;
        config.enable_reflection = reflection;

        let mut client = self.runtime.block_on(auth::start_server(config, &self.validity));
        self.runtime.block_on(auth::is_served(&mut client, None))
    }

    fn metrics(&mut self, calls: Vec<(Method, Input)>) -> Metrics {
        self.runtime.block_on(metrics::metrics(calls))
    }

    fn abandon_watch(&mut self) -> (i64, Metrics) {
        self.runtime.block_on(metrics::abandon_watch())
    }

    fn retry(&mut self, policy: Policy, attempt_ms: u64, codes: Vec<Code>) -> Vec<RetriedCall> {
        self.runtime.block_on(retries::retry(policy, attempt_ms, codes))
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

    fn race_health(
        &mut self,
        first: Option<Health>,
        second: Option<Health>,
        schedule: Schedule,
    ) -> Raced<HealthAfterRace> {
        health::race(&self.runtime, first, second, schedule)
    }

    fn health(&mut self, calls: Vec<HealthCall>) -> Vec<Vec<Health>> {
        self.runtime.block_on(health::run_calls(calls))
    }

    fn extras(&mut self, health: Enabled, reflection: Enabled) -> Vec<(String, Code)> {
        self.runtime.block_on(extras::extras(health, reflection))
    }

    fn message(&mut self, limit: u32, size: u32) -> (bool, Code) {
        self.runtime.block_on(limits::message(limit, size))
    }

    fn timeout(&mut self) -> Timeouts {
        self.runtime.block_on(limits::timeout())
    }

    fn shutdown(&mut self, method: Method) -> Shutdown {
        self.runtime.block_on(limits::shutdown(method))
    }

    fn limit_connections(&mut self, limit: u8) -> Vec<Admitted> {
        self.runtime.block_on(limits::limit_connections(limit))
    }

    fn bind_used_address(&mut self) -> String {
        self.runtime.block_on(limits::bind_used_address())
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
