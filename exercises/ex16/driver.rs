//! Executes protocol steps on the submission's API.

mod calls;
mod clients;
mod definitions;
mod races;
mod servers;
mod users;

use std::mem;
use std::sync::Arc;
use std::time::Duration;

use calls::Ids;
use ex16::{MetadataMap, UserServiceClient, UserServiceServer};
use ex16_protocol::{Answer, Call, Census, Definitions, ErrorCode, Grpc, Method, Port, RequestId, Typo, UserNumber};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};

/// The time that the step `idle` lets pass.
const IDLE_TIME: Duration = Duration::from_secs(3600);

/// The state of a script. The map, the service and the clients are created on first use.
pub struct Driver {
    runtime: Runtime,
    metadata: Option<MetadataMap>,
    service: Option<Arc<UserServiceServer>>,
    /// The IDs of the users of `service`.
    service_ids: Ids,
    clients: VecMap<Port, Arc<UserServiceClient>>,
    /// The IDs of the users of each server.
    server_ids: VecMap<Port, Ids>,
    /// The host of this driver's servers, unique within the process.
    host: String,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            metadata: None,
            service: None,
            service_ids: Ids::default(),
            clients: VecMap::new(),
            server_ids: VecMap::new(),
            host: servers::new_host(),
        }
    }
}

impl Drop for Driver {
    /// Drops the service and the clients inside the runtime, because a destructor may spawn a task.
    fn drop(&mut self) {
        let service = self.service.take();
        let clients = mem::take(&mut self.clients);
        self.runtime.block_on(async { drop((service, clients)) });
    }
}

impl Driver {
    fn metadata(&mut self) -> &mut MetadataMap {
        self.metadata.get_or_insert_with(MetadataMap::new)
    }

    /// Returns the IDs of the users of the server at `port`.
    fn ids_at(&mut self, port: Port) -> &mut Ids {
        self.server_ids.entry(port).or_default()
    }

    /// Returns the address of `port` on this driver's host.
    fn address(&self, port: Port) -> String {
        format!("{}:{port}", self.host)
    }
}

/// Gives the submission's tasks a few turns. Sleeping would never end if a task is always ready.
async fn let_tasks_run() {
    const TURNS: usize = 4;

    for _ in 0..TURNS {
        tokio::task::yield_now().await;
    }
}

impl Grpc for Driver {
    fn insert(&mut self, key: String, value: String) {
        self.metadata().insert(&key, &value);
    }

    fn append(&mut self, key: String, value: String) {
        self.metadata().append(&key, &value);
    }

    fn value(&mut self, key: String) -> Option<String> {
        self.metadata().get(&key).cloned()
    }

    fn values(&mut self, key: String) -> Vec<String> {
        let values = self.metadata().get_all(&key);
        values.iter().map(ToString::to_string).collect()
    }

    fn create(&mut self, name: String, email: String) -> Answer {
        users::create(self, &name, &email)
    }

    fn get(&mut self, email: String) -> Answer {
        let id = self.service_ids.id_of(&email);
        users::get(self, &id)
    }

    fn get_misspelt(&mut self, email: String, typo: Typo) -> Answer {
        let id = self.service_ids.id_of(&email);
        users::get(self, &users::misspell(id, typo))
    }

    fn get_id(&mut self, id: String) -> Answer {
        users::get(self, &id)
    }

    fn get_elsewhere(&mut self, email: String) -> Answer {
        users::get_elsewhere(self, &email)
    }

    fn census(&mut self, users: u16) -> Census {
        users::census(self, users)
    }

    fn count_ids(&mut self, users: u16) -> usize {
        users::count_ids(self, users)
    }

    fn race(&mut self, first: Call, second: Call, schedule: Schedule) -> Raced<Answer> {
        races::call_service(self, first, second, schedule)
    }

    fn correlate(&mut self, user: UserNumber, key: String, id: String) -> Vec<RequestId> {
        users::correlate(self, user, &key, &id)
    }

    fn serve(&mut self, port: Port, users: Vec<UserNumber>) -> bool {
        servers::serve(self, port, &users)
    }

    fn serve_among_others(&mut self, port: Port, users: Vec<UserNumber>) -> bool {
        servers::serve_among_others(self, port, &users)
    }

    fn serve_nothing(&mut self, port: Port) -> bool {
        servers::serve_nothing(self, &self.address(port)).is_ok()
    }

    fn serve_others(&mut self, port: Port) -> bool {
        servers::serve_others(self, port)
    }

    fn serve_twice(&mut self, ports: Port) -> Option<Port> {
        servers::serve_twice(self, ports)
    }

    fn serve_at(&mut self, address: String) -> Option<ErrorCode> {
        servers::serve_nothing(self, &address).err()
    }

    fn race_servers(&mut self, first: Port, second: Port, schedule: Schedule) -> Raced<bool> {
        races::start_servers(self, first, second, schedule)
    }

    fn idle(&mut self) {
        self.runtime.block_on(async {
            // Tasks that have not run yet set their timers first, and react to them afterwards.
            let_tasks_run().await;
            tokio::time::advance(IDLE_TIME).await;
            let_tasks_run().await;
        });
    }

    fn connect(&mut self, port: Port) -> bool {
        clients::reconnect(self, port)
    }

    fn disconnect(&mut self, port: Port) {
        let client = self.clients.remove(&port);
        self.runtime.block_on(async { drop(client) });
    }

    fn connect_to(&mut self, endpoint: String) -> Option<ErrorCode> {
        clients::connect(self, &endpoint).err()
    }

    fn by_name(&mut self, host: String) -> Answer {
        clients::get_by_host_name(self, &host)
    }

    fn client_create(&mut self, port: Port, name: String, email: String) -> Answer {
        clients::create(self, port, &name, &email)
    }

    fn client_get(&mut self, port: Port, email: String) -> Answer {
        clients::get(self, port, &email)
    }

    fn get_at_another_host(&mut self, port: Port, email: String) -> Answer {
        clients::get_at_another_host(self, port, &email)
    }

    fn client_get_with_id(&mut self, port: Port, user: UserNumber, id: String) -> Option<RequestId> {
        clients::get_with_request_id(self, port, user, &id)
    }

    fn client_create_with_id(&mut self, port: Port, user: UserNumber, id: String) -> Option<RequestId> {
        clients::create_with_request_id(self, port, user, &id)
    }

    fn create_from_tasks(&mut self, port: Port, tasks: u16) -> usize {
        clients::create_from_tasks(self, port, tasks)
    }

    fn race_clients(&mut self, port: Port, first: Call, second: Call, schedule: Schedule) -> Raced<Answer> {
        races::call_client(self, port, first, second, schedule)
    }

    fn parse(&mut self, text: Definitions) -> Option<Vec<Method>> {
        definitions::parse(&text.source())
    }

    fn parse_text(&mut self, text: String) -> Option<Vec<Method>> {
        definitions::parse(&text)
    }

    fn compile(&mut self, text: Definitions) -> bool {
        definitions::compile(self, &text.source())
    }

    fn compile_missing(&mut self, path: String) -> bool {
        definitions::is_compiled(&path)
    }
}
