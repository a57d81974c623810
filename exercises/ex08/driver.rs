//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.
//!
//! Servers listen on ports that the machine chooses. What must come is waited for with [`polling`]; no answer depends on how long
//! something took. The clock of retries is tokio's, stopped.

mod clients;
mod extras;
mod limits;
mod middle;
mod tasks;

use ex08::proto::Task;
use ex08::proto::task_service_client::TaskServiceClient;
use ex08::{GrpcServer, GrpcServerBuilder, GrpcServerConfig};
use ex08_protocol::{Balance, Code, Health, NOTHING, OTHER, Opinion, Policy, Services, Slot, State, TaskView, Tried};
use runner::aio::{Flavor, Runtime};
use runner::polling;
use std::net::SocketAddr;
use std::time::UNIX_EPOCH;
use tonic::Status;
use tonic::transport::{Channel, Endpoint};

/// A server, its tasks, and a client.
pub struct Driver {
    runtime: Runtime,
    /// Made when it is needed first.
    client: Option<TaskServiceClient<Channel>>,
    /// The ids of created tasks.
    ids: Vec<String>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::CurrentThread),
            client: None,
            ids: Vec::new(),
        }
    }
}

/// The configuration of servers: the machine chooses the port.
fn config() -> GrpcServerConfig {
    GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_owned(),
        enable_reflection: false,
        enable_health_check: false,
        ..GrpcServerConfig::default()
    }
}

/// A server that was built.
async fn built(builder: GrpcServerBuilder) -> GrpcServer {
    match builder.build().await {
        Ok(server) => server,
        Err(error) => panic!("`build` on 127.0.0.1:0 failed: {error}"),
    }
}

/// Starts it.
async fn started(builder: GrpcServerBuilder) -> SocketAddr {
    let server = built(builder).await;
    let address = server.local_addr();
    tokio::spawn(async move { server.serve().await });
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

/// What must come, unless it never does.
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

/// The answer, unless it never comes.
async fn soon<T>(answer: impl Future<Output = Result<T, Status>>) -> Result<T, Code> {
    let answer = in_time(answer).await.ok_or(NOTHING)?;
    answer.map_err(|status| number(status.code()))
}

/// The number of a code.
fn number(code: tonic::Code) -> Code {
    u8::try_from(code as i32).unwrap_or(OTHER)
}

/// The code of a result.
fn code<T>(result: &Result<T, Code>) -> Code {
    result.as_ref().err().copied().unwrap_or(ex08_protocol::OK)
}

/// Whether this is a time of today, counted from 1970 in some unit from seconds to nanoseconds.
fn is_recent(time: i64) -> bool {
    let now = UNIX_EPOCH.elapsed().map_or(0, |time| time.as_secs());
    let units = [1, 1_000, 1_000_000, 1_000_000_000];
    u64::try_from(time).is_ok_and(|time| units.iter().any(|unit| now.abs_diff(time / unit) < 86_400))
}

/// What is told of a task.
fn view(task: Task) -> TaskView {
    let mut metadata: Vec<_> = task.metadata.into_iter().collect();
    metadata.sort();
    TaskView {
        title: task.title,
        description: task.description,
        state: task.status,
        metadata,
        dated: is_recent(task.created_at) && task.updated_at >= task.created_at,
    }
}

impl Driver {
    /// The client of the script's server.
    fn client(&mut self) -> TaskServiceClient<Channel> {
        if self.client.is_none() {
            let address = self.runtime.block_on(started(GrpcServerBuilder::new(config())));
            let made = self.runtime.block_on(async { client(address) });
            self.client = Some(made);
        }
        self.client.clone().expect("made above")
    }

    /// The id of a task, or one that none has.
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
        Ok(view(made))
    }

    fn get(&mut self, k: Slot) -> Result<TaskView, Code> {
        let (client, id) = (self.client(), self.id(k));
        self.runtime.block_on(tasks::get(client, id)).map(view)
    }

    fn list(&mut self, state: Option<State>) -> Result<Vec<TaskView>, Code> {
        let client = self.client();
        self.runtime.block_on(tasks::list(client, state))
    }

    fn import(&mut self, titles: Vec<String>) -> Result<u32, Code> {
        let client = self.client();
        let summary = self.runtime.block_on(tasks::import(client, titles))?;
        self.ids.extend(summary.ids);
        Ok(summary.created)
    }

    fn update(&mut self, changes: Vec<(Slot, State)>) -> (Vec<TaskView>, Code) {
        let client = self.client();
        let changes = changes.into_iter().map(|(k, state)| (self.id(k), state)).collect();
        self.runtime.block_on(tasks::update(client, changes))
    }

    fn follow(&mut self, k: Slot, changes: Vec<State>) -> (Vec<i32>, Code) {
        let (client, id) = (self.client(), self.id(k));
        self.runtime.block_on(tasks::follow(client, id, changes))
    }

    fn chain(&mut self, names: Vec<String>, refuses: Option<u8>) -> (Vec<String>, Code) {
        self.runtime.block_on(middle::chain(names, refuses))
    }

    fn interceptor_names(&mut self) -> Vec<String> {
        middle::names()
    }

    fn metadata(&mut self, value: String) -> (Option<String>, Option<String>) {
        self.runtime.block_on(middle::metadata(value))
    }

    fn auth(&mut self, header: Option<String>, opinion: Opinion) -> (Code, Option<String>, Vec<String>) {
        middle::auth(header, opinion)
    }

    fn guarded(&mut self, header: Option<String>, opinion: Opinion) -> Code {
        self.runtime.block_on(middle::guarded(header, opinion))
    }

    fn metrics(&mut self, calls: Vec<bool>) -> (Vec<(String, Code)>, i64) {
        self.runtime.block_on(middle::metrics(calls))
    }

    fn retry(&mut self, policy: Policy, codes: Vec<Code>) -> Tried {
        self.runtime.block_on(clients::retry(policy, codes))
    }

    fn stalled(&mut self, retried: bool) -> Tried {
        self.runtime.block_on(clients::stalled(retried))
    }

    fn balance(&mut self, strategy: Balance, n: u8, keep: Vec<bool>) -> Option<Vec<u8>> {
        self.runtime.block_on(clients::balance(strategy, n, keep))
    }

    fn spread(&mut self, calls: u8) -> Vec<u32> {
        self.runtime.block_on(clients::spread(calls))
    }

    fn health(&mut self, before: Vec<Health>, after: Vec<(bool, Health)>) -> (Health, Health, Vec<Health>) {
        self.runtime.block_on(extras::health(before, after))
    }

    fn extras(&mut self, configured: bool, added: bool) -> (Code, Code) {
        self.runtime.block_on(extras::extras(configured, added))
    }

    fn message(&mut self, limit: u32, size: u32) -> (bool, Code) {
        self.runtime.block_on(limits::message(limit, size))
    }

    fn timeout(&mut self) -> (Code, Code) {
        self.runtime.block_on(limits::timeout())
    }

    fn shutdown(&mut self, more: u8) -> (bool, Result<u32, Code>, bool) {
        self.runtime.block_on(limits::shutdown(more))
    }

    fn crowd(&mut self) -> (bool, bool) {
        self.runtime.block_on(limits::crowd())
    }

    fn taken(&mut self) -> String {
        self.runtime.block_on(limits::taken())
    }
}
