//! Executes protocol steps on the submission's API.

mod clients;
mod definitions;
mod envelopes;
mod races;
mod users;

use ex16::{MetadataMap, UserServiceClient, UserServiceServer};
use ex16_protocol::{Answer, Call, Definitions, ErrorCode, Grpc, Method, Port, Shortcut, Slot, Typo};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use std::mem;
use std::sync::Arc;

/// The state of a script. The map, the service and the clients are created on first use.
pub struct Driver {
    runtime: Runtime,
    metadata: Option<MetadataMap>,
    service: Option<Arc<UserServiceServer>>,
    clients: VecMap<Port, Arc<UserServiceClient>>,
    /// User IDs by server port (`None` for the directly called service) and e-mail number.
    ids: VecMap<(Option<Port>, Slot), String>,
    /// The host of this driver's servers, unique within the process.
    host: String,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            metadata: None,
            service: None,
            clients: VecMap::new(),
            ids: VecMap::new(),
            host: clients::new_host(),
        }
    }
}

impl Drop for Driver {
    /// Drops inside the runtime, because a destructor may spawn a task.
    fn drop(&mut self) {
        let (service, clients) = (self.service.take(), mem::take(&mut self.clients));
        self.runtime.block_on(async { drop((service, clients)) });
    }
}

impl Grpc for Driver {
    fn request(&mut self, text: String) -> (String, String) {
        envelopes::request(text)
    }
    fn response(&mut self, text: String) -> (String, String) {
        envelopes::response(text)
    }
    fn request_metadata(&mut self, key: String, value: String) -> (Option<String>, Option<String>) {
        envelopes::request_metadata(&key, &value)
    }
    fn response_metadata(&mut self, key: String, value: String) -> (Option<String>, Option<String>) {
        envelopes::response_metadata(&key, &value)
    }

    fn insert(&mut self, key: String, value: String) {
        envelopes::map(self).insert(&key, &value);
    }
    fn append(&mut self, key: String, value: String) {
        envelopes::map(self).append(&key, &value);
    }
    fn value(&mut self, key: String) -> Option<String> {
        envelopes::map(self).get(&key).cloned()
    }
    fn values(&mut self, key: String) -> Vec<String> {
        let values = envelopes::map(self).get_all(&key);
        values.iter().map(ToString::to_string).collect()
    }

    fn codes(&mut self) -> Vec<i32> {
        definitions::codes()
    }
    fn more_codes(&mut self) -> Vec<i32> {
        definitions::more_codes()
    }
    fn code_of(&mut self, number: i32) -> i32 {
        definitions::code_of(number)
    }
    fn status(&mut self, message: String) -> Vec<(i32, String)> {
        definitions::status(&message)
    }
    fn named_status(&mut self, named: Shortcut, message: String) -> (i32, String) {
        definitions::named_status(named, &message)
    }
    fn error_contains(&mut self, message: String) -> bool {
        definitions::error_contains(&message)
    }

    fn create(&mut self, n: Slot, e: Slot) -> Answer {
        users::create(self, n, e)
    }
    fn get(&mut self, e: Slot) -> Answer {
        users::get(self, e)
    }
    fn get_id(&mut self, id: String) -> Answer {
        users::get_id(self, id)
    }
    fn get_elsewhere(&mut self, e: Slot) -> Answer {
        users::get_elsewhere(self, e)
    }
    fn ids(&mut self, users: u16) -> usize {
        users::ids(self, users)
    }
    fn race(&mut self, a: Call, b: Call, schedule: Schedule) -> Raced<Answer> {
        races::service(self, [a, b], schedule)
    }
    fn correlate(&mut self, e: Slot, key: String, id: String) -> Vec<Option<String>> {
        users::correlate(self, e, &key, &id)
    }

    fn create_and_get(&mut self, name: String, email: String) -> Answer {
        users::create_and_get(self, name, email)
    }

    fn count_found(&mut self, users: u16) -> (usize, usize) {
        users::count_found(self, users)
    }

    fn get_misspelt(&mut self, e: Slot, typo: Typo) -> Answer {
        users::get_misspelt(self, e, typo)
    }

    fn serve_nothing(&mut self, a: Port) -> bool {
        clients::serve_at(self, &clients::address(self, a)).is_none()
    }

    fn serve(&mut self, a: Port, users: Vec<Slot>) -> bool {
        clients::serve(self, a, &users)
    }
    fn serve_among_others(&mut self, a: Port, users: Vec<Slot>) -> bool {
        clients::serve_among_others(self, a, &users)
    }
    fn serve_others(&mut self, a: Port) -> bool {
        clients::serve_others(self, a)
    }
    fn serve_twice(&mut self, ports: Port) -> usize {
        clients::serve_twice(self, ports)
    }
    fn serve_at(&mut self, address: String) -> Option<ErrorCode> {
        clients::serve_at(self, &address)
    }
    fn idle(&mut self) {
        self.runtime
            .block_on(async { tokio::time::advance(std::time::Duration::from_secs(3600)).await });
    }

    fn connect(&mut self, a: Port) -> bool {
        clients::connect(self, a)
    }
    fn connect_to(&mut self, endpoint: String) -> Option<ErrorCode> {
        clients::connect_to(self, &endpoint)
    }
    fn by_name(&mut self, host: String) -> Answer {
        clients::by_name(self, &host)
    }
    fn client_get(&mut self, a: Port, e: Slot) -> Answer {
        clients::client_get(self, a, e)
    }
    fn found_at_another_host(&mut self, a: Port, e: Slot) -> bool {
        clients::found_at_another_host(self, a, e)
    }
    fn client_create(&mut self, a: Port, n: Slot, e: Slot) -> Answer {
        clients::client_create(self, a, n, e)
    }
    fn client_get_with_id(&mut self, a: Port, e: Slot, id: String) -> Option<Option<String>> {
        clients::client_get_with_id(self, a, e, &id)
    }
    fn client_create_with_id(&mut self, a: Port, e: Slot, id: String) -> Option<Option<String>> {
        clients::client_create_with_id(self, a, e, &id)
    }

    fn create_from_tasks(&mut self, a: Port, tasks: u16) -> usize {
        clients::create_from_tasks(self, a, tasks)
    }

    fn race_clients(&mut self, port: Port, a: Call, b: Call, schedule: Schedule) -> Raced<Answer> {
        races::clients(self, port, [a, b], schedule)
    }
    fn race_servers(&mut self, a: Port, b: Port, schedule: Schedule) -> Raced<bool> {
        races::servers(self, [a, b], schedule)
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
        definitions::compile_missing(&path)
    }
}
