//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

mod definitions;
mod envelopes;
mod meanwhile;
mod people;
mod wires;

use ex16::{MetadataMap, UserServiceClient, UserServiceServer};
use ex16_protocol::{Answer, Definitions, Grpc, Method, Named, Refusal, Slot};
use runner::aio::{Flavor, Runtime};
use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

/// One of everything, made when it is first needed, and clients by address.
pub struct Driver {
    runtime: Runtime,
    metadata: Option<MetadataMap>,
    service: Option<Arc<UserServiceServer>>,
    clients: BTreeMap<Slot, Arc<UserServiceClient>>,
    /// The id that each e-mail got: in the service, or at an address.
    ids: BTreeMap<(Option<Slot>, Slot), String>,
    /// The host of all addresses of this driver: no other one in this process has it.
    host: String,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            metadata: None,
            service: None,
            clients: BTreeMap::new(),
            ids: BTreeMap::new(),
            host: wires::new_host(),
        }
    }
}

impl Drop for Driver {
    /// Inside the runtime, where a submission may expect to be.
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
    fn named_status(&mut self, named: Named, message: String) -> (i32, String) {
        definitions::named_status(named, &message)
    }
    fn error_says(&mut self, message: String) -> bool {
        definitions::error_says(&message)
    }

    fn create(&mut self, n: Slot, e: Slot) -> Answer {
        people::create(self, n, e)
    }
    fn get(&mut self, e: Slot) -> Answer {
        people::get(self, e)
    }
    fn get_id(&mut self, id: String) -> Answer {
        people::get_id(self, id)
    }
    fn get_elsewhere(&mut self, e: Slot) -> Answer {
        people::get_elsewhere(self, e)
    }
    fn ids(&mut self, users: u16) -> usize {
        people::ids(self, users)
    }
    fn create_from_threads(&mut self, users: u8) -> usize {
        people::create_from_threads(users)
    }
    fn create_meanwhile(&mut self, waits: u8, first: (Slot, Slot), second: (Slot, Slot)) -> (Answer, Answer) {
        meanwhile::create(self, waits, first, second)
    }
    fn correlate(&mut self, e: Slot, id: String) -> Vec<Option<String>> {
        people::correlate(self, e, &id)
    }

    fn serve(&mut self, a: Slot, people: Vec<Slot>) -> bool {
        wires::serve(self, a, &people)
    }
    fn serve_among_others(&mut self, a: Slot, people: Vec<Slot>) -> bool {
        wires::serve_among_others(self, a, &people)
    }
    fn serve_others(&mut self, a: Slot) -> bool {
        wires::serve_others(self, a)
    }
    fn serve_at(&mut self, address: String) -> Option<Refusal> {
        wires::serve_at(self, &address)
    }
    fn connect(&mut self, a: Slot) -> bool {
        wires::connect(self, a)
    }
    fn connect_to(&mut self, endpoint: String) -> Option<Refusal> {
        wires::connect_to(self, &endpoint)
    }
    fn by_name(&mut self, host: String) -> Answer {
        wires::by_name(self, &host)
    }
    fn ask(&mut self, a: Slot, e: Slot) -> Answer {
        wires::ask(self, a, e)
    }
    fn tell(&mut self, a: Slot, n: Slot, e: Slot) -> Answer {
        wires::tell(self, a, n, e)
    }
    fn ask_with_id(&mut self, a: Slot, e: Slot, id: String) -> Option<Option<String>> {
        wires::ask_with_id(self, a, e, &id)
    }
    fn tell_from_tasks(&mut self, a: Slot, tasks: u8) -> usize {
        wires::tell_from_tasks(self, a, tasks)
    }

    fn parse(&mut self, text: Definitions) -> Option<Vec<Method>> {
        definitions::parse(&text.source())
    }
    fn compile(&mut self, text: Definitions) -> bool {
        definitions::compile(self, &text.source())
    }
    fn compile_nothing(&mut self, path: String) -> bool {
        definitions::compile_nothing(&path)
    }
}
