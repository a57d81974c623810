//! Executes protocol steps on the submission's API.
//!
//! Servers listen on free loopback ports. Responses are awaited with [`polling`], and retries run
//! on tokio's paused clock.

mod clients;
mod extras;
mod interceptors;
mod limits;
mod metrics;
mod tasks;

use ex08::proto::task_service_client::TaskServiceClient;
use ex08::proto::{Task, TaskEvent};
use ex08::{GrpcServer, GrpcServerBuilder, GrpcServerConfig};
use ex08_protocol::{
    Admitted, Auth, Balance, CODES, ChainCall, Code, Enabled, Health, HealthAfterRace, HealthCall, Input, Method,
    Metrics, Policy, Rejection, RetriedCall, Services, Shutdown, Slot, State, TaskView, Timeouts, Validity,
};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::polling;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::net::SocketAddr;
use std::time::{Duration, UNIX_EPOCH};
use tonic::transport::{Channel, Endpoint};
use tonic::{Status, Streaming};

/// A server, its tasks, and a client.
pub struct Driver {
    runtime: Runtime,
    /// Created on first use, together with its server.
    client: Option<TaskServiceClient<Channel>>,
    /// The ids of created tasks.
    ids: Vec<String>,
    /// The first `created_at` seen for each ID.
    created_at: VecMap<String, i64>,
    watches: VecMap<u8, Streaming<TaskEvent>>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::CurrentThread),
            client: None,
            ids: Vec::new(),
            created_at: VecMap::new(),
            watches: VecMap::new(),
        }
    }
}

/// Returns a server configuration with a free port.
fn config() -> GrpcServerConfig {
    GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_owned(),
        enable_reflection: false,
        enable_health_check: false,
        max_message_size: 4 << 20,
        request_timeout_ms: 30_000,
        max_concurrent_connections: 1000,
    }
}

/// Builds a server. Panics on an error.
async fn built(builder: GrpcServerBuilder) -> GrpcServer {
    match builder.build().await {
        Ok(server) => server,
        Err(error) => panic!("`build` on 127.0.0.1:0 failed: {error}"),
    }
}

/// Builds and starts a server.
async fn started(builder: GrpcServerBuilder) -> SocketAddr {
    let server = built(builder).await;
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
fn client(address: SocketAddr) -> TaskServiceClient<Channel> {
    TaskServiceClient::new(channel(address))
}

/// Waits for `event`, or returns `None` if polling gives up.
async fn in_time<T>(event: impl Future<Output = T>) -> Option<T> {
    let mut event = std::pin::pin!(event);
    for _ in 0..polling::max_polls() {
        if let Ok(come) = tokio::time::timeout(polling::INTERVAL, &mut event).await {
            return Some(come);
        }
    }
    polling::give_up();
    None
}

/// Waits for the result of a call.
async fn soon<T>(answer: impl Future<Output = Result<T, Status>>) -> Result<T, Code> {
    let answer = in_time(answer).await.ok_or(Code::NoResponse)?;
    answer.map_err(|status| from_tonic(status.code()))
}

/// Converts a code of tonic.
fn from_tonic(code: tonic::Code) -> Code {
    CODES[code as usize]
}

/// The code of a result.
fn code<T>(result: &Result<T, Code>) -> Code {
    result.as_ref().err().copied().unwrap_or(Code::Ok)
}

/// Returns whether this is a current Unix time, in any unit from seconds to nanoseconds.
fn is_recent(time: i64) -> bool {
    let now = UNIX_EPOCH.elapsed().map_or(0, |time| time.as_secs());
    let units = [1, 1_000, 1_000_000, 1_000_000_000];
    u64::try_from(time).is_ok_and(|time| units.iter().any(|unit| now.abs_diff(time / unit) < 86_400))
}

impl Driver {
    fn view(&mut self, task: Task) -> TaskView {
        let status = task.status().as_str_name().to_owned();
        let mut metadata: Vec<_> = task.metadata.into_iter().collect();
        sort(&mut metadata);
        let created_at = *self.created_at.entry(task.id.clone()).or_insert(task.created_at);
        TaskView {
            task: self.ids.iter().position(|id| *id == task.id),
            title: task.title,
            description: task.description,
            status,
            metadata,
            valid_times: is_recent(created_at) && task.created_at == created_at && task.updated_at >= created_at,
        }
    }

    fn views(&mut self, tasks: Vec<Task>) -> Vec<TaskView> {
        tasks.into_iter().map(|task| self.view(task)).collect()
    }

    /// The client of the script's server.
    fn client(&mut self) -> TaskServiceClient<Channel> {
        if self.client.is_none() {
            let address = self.runtime.block_on(started(GrpcServerBuilder::new(config())));
            let made = self.runtime.block_on(async { client(address) });
            self.client = Some(made);
        }
        self.client.clone().expect("made above")
    }

    /// Returns the ID of task `k`, or an unknown ID.
    fn id(&self, k: Slot) -> String {
        self.ids
            .get(usize::from(k))
            .cloned()
            .unwrap_or_else(|| "no-such-task".to_owned())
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
        let made = self
            .runtime
            .block_on(tasks::create(client, title, description, metadata))?;
        self.ids.push(made.id.clone());
        Ok(self.view(made))
    }

    fn get(&mut self, k: Slot) -> Result<TaskView, Code> {
        let (client, id) = (self.client(), self.id(k));
        self.runtime
            .block_on(tasks::get(client, id))
            .map(|task| self.view(task))
    }

    fn list(&mut self, state: Option<State>) -> Result<Vec<TaskView>, Code> {
        let client = self.client();
        self.runtime
            .block_on(tasks::list(client, state))
            .map(|tasks| self.views(tasks))
    }

    fn import(&mut self, titles: Vec<String>) -> Result<(u32, usize), Code> {
        let client = self.client();
        let summary = self.runtime.block_on(tasks::import(client, titles))?;
        let counts = (summary.created, summary.ids.len());
        self.ids.extend(summary.ids);
        Ok(counts)
    }

    fn import_oversized(&mut self, mut titles: Vec<String>) -> Result<(u32, usize), Code> {
        titles.push("x".repeat(4 << 20));
        self.import(titles)
    }

    fn update(&mut self, changes: Vec<(Slot, State)>) -> (Vec<TaskView>, Code) {
        let client = self.client();
        let changes = changes.into_iter().map(|(k, state)| (self.id(k), state)).collect();
        let (tasks, code) = self.runtime.block_on(tasks::update(client, changes));
        (self.views(tasks), code)
    }

    fn get_altered(&mut self, cut: u8, suffix: String) -> Result<TaskView, Code> {
        let (client, mut id) = (self.client(), self.id(0));
        for _ in 0..cut {
            id.pop();
        }
        self.runtime
            .block_on(tasks::get(client, id + &suffix))
            .map(|task| self.view(task))
    }

    fn update_at_once(&mut self, changes: Vec<(Slot, State)>) -> Result<usize, Code> {
        let client = self.client();
        let changes = changes.into_iter().map(|(k, state)| (self.id(k), state)).collect();
        self.runtime.block_on(tasks::update_at_once(client, changes))
    }

    fn watch(&mut self, w: u8, k: Slot) -> Result<TaskView, Code> {
        let (client, id) = (self.client(), self.id(k));
        let (task, events) = self.runtime.block_on(tasks::watch(client, id))?;
        self.watches.insert(w, events);
        Ok(self.view(task))
    }

    fn events(&mut self, w: u8, count: u16) -> (Vec<TaskView>, Code) {
        let Some(events) = self.watches.get_mut(&w) else {
            return (Vec::new(), Code::NoResponse);
        };
        let (tasks, code) = self.runtime.block_on(tasks::read(events, count));
        (self.views(tasks), code)
    }

    fn unwatch(&mut self, w: u8) {
        self.watches.remove(&w);
    }

    fn follow(&mut self, k: Slot, changes: Vec<State>) -> (Vec<String>, Code) {
        let first = match self.watch(u8::MAX, k) {
            Ok(task) => task,
            Err(code) => return (Vec::new(), code),
        };
        let (changed, _) = self.update(changes.iter().map(|state| (k, *state)).collect());
        let (rest, code) = self.events(u8::MAX, changed.len() as u16);
        self.unwatch(u8::MAX);
        ([first].into_iter().chain(rest).map(|task| task.status).collect(), code)
    }

    fn lag(&mut self, count: u16) -> Option<(u16, Code)> {
        let client = self.client();
        self.runtime.block_on(tasks::lag(client, count))
    }

    fn next_second(&mut self) {
        let past = UNIX_EPOCH.elapsed().unwrap_or_default().subsec_millis();
        self.runtime.advance(Duration::from_millis(u64::from(1001 - past)));
    }

    fn interceptor_names(&mut self) -> Vec<String> {
        metrics::names()
    }

    fn auth(&mut self, requests: Vec<(Option<String>, Validity)>) -> Vec<Auth> {
        interceptors::auth(requests)
    }

    fn chain(&mut self, method: Method, count: u8, rejection: Rejection) -> ChainCall {
        self.runtime.block_on(interceptors::chain(method, count, rejection))
    }

    fn metadata(&mut self, method: Method) -> (String, Result<String, Code>) {
        self.runtime.block_on(interceptors::metadata(method))
    }

    fn authenticated_calls(&mut self, requests: Vec<(Option<String>, Validity)>) -> Vec<bool> {
        self.runtime.block_on(interceptors::authenticated_calls(requests))
    }

    fn call_without_token(&mut self, health: bool, reflection: bool) -> bool {
        self.runtime
            .block_on(interceptors::call_without_token(health, reflection))
    }

    fn metrics(&mut self, calls: Vec<(Method, Input)>) -> Metrics {
        self.runtime.block_on(metrics::metrics(calls))
    }

    fn abandon_watch(&mut self) -> (i64, Metrics) {
        self.runtime.block_on(metrics::abandon_watch())
    }

    fn retry(&mut self, policy: Policy, attempt_ms: u64, codes: Vec<Code>) -> Vec<RetriedCall> {
        self.runtime.block_on(clients::retry(policy, attempt_ms, codes))
    }

    fn balance(&mut self, strategy: Balance, n: u8, count: u16, held: Vec<u8>) -> Option<Vec<u8>> {
        self.runtime.block_on(clients::balance(strategy, n, count, held))
    }

    fn spread(&mut self, calls: u8) -> Vec<u32> {
        self.runtime.block_on(clients::spread(calls))
    }

    fn race_acquire(&mut self, strategy: Balance, schedule: Schedule) -> Raced<Option<usize>> {
        clients::race_acquire(&self.runtime, strategy, schedule)
    }

    fn race_health(&mut self, a: Option<Health>, b: Option<Health>, schedule: Schedule) -> Raced<HealthAfterRace> {
        extras::race_health(&self.runtime, a, b, schedule)
    }

    fn health(&mut self, calls: Vec<HealthCall>) -> Vec<Vec<Health>> {
        self.runtime.block_on(extras::health(calls))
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

    fn taken(&mut self) -> String {
        self.runtime.block_on(limits::taken())
    }
}
