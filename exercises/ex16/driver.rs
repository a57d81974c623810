//! Executes protocol steps on the submission's API.

mod calls;
mod clients;
mod servers;
mod statuses;
mod users;

use std::mem;
use std::sync::Arc;
use std::time::Duration;

use calls::Ids;
use ex16::{MetadataMap, Request, Response, UserServiceClient, UserServiceServer};
use ex16_protocol::{
    Alteration, Call, Census, CodeName, Constructor, Grpc, HIGH_PORT, Port, Returned, UserNumber, host_name,
};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};

/// The definition of the user service.
const DEFINITION: &str = r#"syntax = "proto3";

package users;

service UserService {
  rpc GetUser(GetUserRequest) returns (GetUserResponse);
  rpc CreateUser(CreateUserRequest) returns (CreateUserResponse);
}

message User { string id = 1; string name = 2; string email = 3; }
message GetUserRequest { string user_id = 1; }
message GetUserResponse { User user = 1; }
message CreateUserRequest { string name = 1; string email = 2; }
message CreateUserResponse { User user = 1; }
"#;

/// The state of a script. The map, the service and the clients are created on first use.
pub struct Driver {
    runtime: Runtime,
    metadata: Option<MetadataMap>,
    requests: VecMap<u8, Request<()>>,
    service: Option<Arc<UserServiceServer>>,
    ids: Ids,
    clients: VecMap<Port, Arc<UserServiceClient>>,
    /// The address that stands for each port of the script.
    addresses: VecMap<Port, String>,
    /// The ports whose `serve` has not returned, until their first lookup.
    starting: Vec<Port>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::CurrentThread),
            metadata: None,
            requests: VecMap::new(),
            service: None,
            ids: Ids::default(),
            clients: VecMap::new(),
            addresses: VecMap::new(),
            starting: Vec::new(),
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

    fn request(&mut self, request: u8) -> &mut Request<()> {
        self.requests.entry(request).or_insert_with(|| Request::new(()))
    }

    /// Returns the address for `port`. The address for 50051 starts with the address for 5005.
    fn address(&mut self, port: Port) -> String {
        let has_five_digits = port >= 10_000;
        if has_five_digits && port != HIGH_PORT {
            return format!("{}{}", self.address(port / 10), port % 10);
        }

        let new_address = || match host_name(port) {
            Some(host) => format!("{host}:{}", servers::new_high_port()),
            None if port == HIGH_PORT => format!("127.0.0.1:{}", servers::new_high_port()),
            None => servers::new_address(),
        };
        self.addresses.entry(port).or_insert_with(new_address).clone()
    }
}

/// Gives the submission's tasks a few turns.
async fn let_tasks_run() {
    const TURNS: usize = 4;

    for _ in 0..TURNS {
        tokio::task::yield_now().await;
    }
}

/// Runs each of `calls` in a task of its own, and returns their results in order.
fn run_concurrently<T: 'static>(runtime: &Runtime, calls: Vec<impl Future<Output = T> + 'static>) -> Vec<T> {
    runtime.block_on(async {
        let local = tokio::task::LocalSet::new();
        let tasks = Vec::from_iter(calls.into_iter().map(|call| local.spawn_local(call)));

        let mut results = Vec::new();
        for task in tasks {
            match local.run_until(task).await {
                Ok(result) => results.push(result),
                Err(error) => std::panic::resume_unwind(error.into_panic()),
            }
        }
        results
    })
}

/// Returns the first occurrence of each of `items`.
fn distinct<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut distinct = Vec::new();
    for item in items {
        if !distinct.contains(&item) {
            distinct.push(item);
        }
    }
    distinct
}

impl Grpc for Driver {
    fn request_get_ref(&mut self, message: String) -> String {
        Request::new(message).get_ref().clone()
    }

    fn request_into_inner(&mut self, message: String) -> String {
        Request::new(message).into_inner()
    }

    fn response_get_ref(&mut self, message: String) -> String {
        Response::new(message).get_ref().clone()
    }

    fn response_into_inner(&mut self, message: String) -> String {
        Response::new(message).into_inner()
    }

    fn code_number(&mut self, code: CodeName) -> i32 {
        statuses::code_of(code) as i32
    }

    fn status(&mut self, constructor: Constructor, message: String) -> (i32, String) {
        let status = statuses::create(constructor, &message);
        (status.code() as i32, status.message().to_owned())
    }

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

    fn insert_into_clone(&mut self, key: String, value: String, other_key: String) -> Option<String> {
        let mut clone = self.metadata().clone();
        clone.insert(&key, &value);
        clone.get(&other_key).cloned()
    }

    fn request_insert(&mut self, request: u8, key: String, value: String) {
        self.request(request).metadata_mut().insert(&key, &value);
    }

    fn request_value(&mut self, request: u8, key: String) -> Option<String> {
        self.request(request).metadata().get(&key).cloned()
    }

    fn create(&mut self, user: UserNumber, name: String, email: String) -> Returned {
        Returned(users::create(self, user, &name, &email))
    }

    fn get(&mut self, user: UserNumber) -> Returned {
        let id = self.ids.id_of(user);
        Returned(users::get(self, &id))
    }

    fn get_empty_id(&mut self) -> Returned {
        Returned(users::get(self, ""))
    }

    fn get_altered(&mut self, user: UserNumber, alteration: Alteration) -> Returned {
        let id = self.ids.altered(user, alteration);
        Returned(users::get(self, &id))
    }

    fn get_elsewhere(&mut self, user: UserNumber) -> Returned {
        Returned(users::get_elsewhere(self, user))
    }

    fn census(&mut self, users: u16) -> Census {
        users::census(self, users)
    }

    fn concurrent_census(&mut self, users: u16) -> Census {
        users::concurrent_census(self, users)
    }

    fn race(&mut self, first: Call, second: Call, schedule: Schedule) -> Raced<Returned> {
        users::race(self, first, second, schedule).map(Returned)
    }

    fn serve(&mut self, port: Port, users: Vec<UserNumber>) -> bool {
        servers::serve(self, port, &users)
    }

    fn serve_service(&mut self, port: Port) -> bool {
        servers::serve_service(self, port)
    }

    fn serve_among_others(&mut self, port: Port, users: Vec<UserNumber>, others: u16) -> bool {
        servers::serve_among_others(self, port, &users, others)
    }

    fn serve_others(&mut self, port: Port) -> bool {
        servers::serve_others(self, port)
    }

    fn serve_nothing(&mut self, port: Port) -> bool {
        servers::serve_nothing(self, port)
    }

    fn idle(&mut self, seconds: u64) {
        let clients = mem::take(&mut self.clients);
        self.runtime.block_on(async {
            drop(clients);

            // Tasks that have not run yet set their timers first, and react to them afterwards.
            let_tasks_run().await;
            tokio::time::pause();
            tokio::time::advance(Duration::from_secs(seconds)).await;
            tokio::time::resume();
            let_tasks_run().await;
        });
    }

    fn connect(&mut self, port: Port) {
        clients::reconnect(self, port);
    }

    fn client_get(&mut self, port: Port, user: UserNumber) -> Returned {
        Returned(clients::get(self, port, user))
    }

    fn client_get_altered(&mut self, port: Port, user: UserNumber, alteration: Alteration) -> Returned {
        let id = self.ids.altered(user, alteration);
        Returned(clients::get_by_id(self, port, &id))
    }

    fn client_get_repeatedly(&mut self, port: Port, user: UserNumber, calls: u16) -> Vec<Returned> {
        let id = self.ids.id_of(user);
        distinct((0..calls).map(|_| Returned(clients::get_by_id(self, port, &id))))
    }

    fn client_get_concurrently(
        &mut self,
        port: Port,
        users: Vec<UserNumber>,
        calls: u16,
    ) -> Vec<(UserNumber, Returned)> {
        let users = Vec::from_iter(users.into_iter().cycle().take(calls.into()));
        let answers = clients::get_concurrently(self, port, &users);
        distinct(users.into_iter().zip(answers.into_iter().map(Returned)))
    }

    fn crowd_get(&mut self, port: Port, user: UserNumber, clients: u16) -> Vec<Returned> {
        distinct(clients::crowd_get(self, port, user, clients).into_iter().map(Returned))
    }

    fn client_create(&mut self, port: Port, user: UserNumber, name: String) -> Returned {
        Returned(clients::create(self, port, user, &name))
    }

    fn client_get_with_id(&mut self, port: Port, user: UserNumber, id: String) -> Option<String> {
        clients::get_with_request_id(self, port, user, &id)
    }

    fn compile(&mut self) -> bool {
        // Only the temporary directory is writable.
        let path = std::env::temp_dir().join(format!("users{}.proto", std::process::id()));
        std::fs::write(&path, DEFINITION).expect("a temporary file can be written");

        let is_accepted = ex16::build::compile_protos(&path.to_string_lossy()).is_ok();
        let _ = std::fs::remove_file(&path);
        is_accepted
    }

    fn compile_missing(&mut self, path: String) -> bool {
        ex16::build::compile_protos(&path).is_ok()
    }
}
