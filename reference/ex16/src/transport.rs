//! The in-process transport: a registry of servers by address.

use std::any::Any;
use std::collections::HashMap;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};

use crate::status::{Code, Status};

/// The type-erased services of one server. Clients downcast them to the type they need.
pub(crate) type Services = Vec<Box<dyn Any + Send + Sync>>;

/// The running servers. The registry is global because clients find a server by address alone.
static SERVERS: LazyLock<Mutex<HashMap<String, Arc<Services>>>> = LazyLock::new(Mutex::default);

fn servers() -> MutexGuard<'static, HashMap<String, Arc<Services>>> {
    SERVERS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Registers `services` at `address`, or returns `AlreadyExists` if the address is in use.
pub(crate) fn listen(address: &str, services: Services) -> Result<(), Status> {
    let mut servers = servers();
    if servers.contains_key(address) {
        return Err(Status::new(Code::AlreadyExists, format!("{address} is in use")));
    }
    servers.insert(address.to_owned(), Arc::new(services));
    Ok(())
}

/// Returns the services at `endpoint`, or `Unavailable` if no server is registered there.
pub(crate) fn reach(endpoint: &str) -> Result<Arc<Services>, Status> {
    let address = endpoint.trim_start_matches("http://");
    let nobody = || Status::new(Code::Unavailable, format!("no server is listening at {address}"));
    servers().get(address).cloned().ok_or_else(nobody)
}
