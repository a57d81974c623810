//! Servers and their clients.

use super::Driver;
use super::users::{another, created, creation, found, get_request, id, new_service, refusal};
use ex16::{Server, Status, UserService, UserServiceClient, UserServiceServer};
use ex16_protocol::{Answer, ErrorCode, Port, Slot};
use runner::trace;
use std::collections::HashSet;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::time::timeout;

/// The time limit of a call, on a paused clock that advances only when all tasks are idle.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns an unused host. Servers may last as long as the process.
pub(super) fn new_host() -> String {
    static DRIVERS: AtomicU32 = AtomicU32::new(256);
    let [_, high, middle, low] = DRIVERS.fetch_add(1, Ordering::Relaxed).to_be_bytes();
    format!("127.{high}.{middle}.{low}")
}

pub(super) fn address(driver: &Driver, a: Port) -> String {
    format!("{}:{a}", driver.host)
}

/// Records a client call and its result for the diagram.
fn trace_call(a: Port, method: &str, e: Slot, answer: &Answer) {
    let (client, server) = (format_args!("client{a}"), format_args!(":{a}"));
    trace::message(client, server, format_args!("{method} e{e}"));
    match answer {
        Ok(user) => trace::message(server, client, format_args!("Ok {}", user.email)),
        Err(code) => trace::message(server, client, format_args!("{code:?}")),
    }
}

/// Runs a call to completion. Panics if it hangs, so that a hang is not taken for an error status.
fn wait<T>(driver: &Driver, call: impl Future<Output = Result<T, Status>>) -> Result<T, ErrorCode> {
    let waited = driver.runtime.block_on(async { timeout(TIMEOUT, call).await });
    let answer = waited.unwrap_or_else(|_| panic!("the call never returns"));
    answer.map_err(|status| refusal(&status))
}

/// Returns a service with the given users, and their IDs.
pub(super) fn service(driver: &Driver, users: &[Slot]) -> (UserServiceServer, Vec<(Slot, String)>) {
    let (service, mut ids) = (new_service(&driver.runtime), Vec::new());
    for person in users {
        let answer = driver.runtime.block_on(service.create_user(creation(*person, *person)));
        if let Ok(answer) = answer {
            ids.push((*person, answer.into_inner().user.id));
        }
    }
    (service, ids)
}

/// Records the user IDs of a new server.
pub(super) fn remember(driver: &mut Driver, a: Port, ids: Vec<(Slot, String)>) {
    trace::local(format_args!(":{a}"), format_args!("serve {} users", ids.len()));
    let ids = ids.into_iter().map(|(person, id)| ((Some(a), person), id));
    driver.ids.extend(ids);
}

pub(super) fn serve(driver: &mut Driver, a: Port, users: &[Slot]) -> bool {
    let (service, ids) = service(driver, users);
    let server = Server::builder().add_service(service);
    let served = wait(driver, server.serve(&address(driver, a))).is_ok();
    if served {
        remember(driver, a, ids);
    }
    served
}

pub(super) fn serve_among_others(driver: &mut Driver, a: Port, users: &[Slot]) -> bool {
    let (service, ids) = service(driver, users);
    let server = (0..17)
        .fold(Server::builder(), |server, _| server.add_service(1_u8))
        .add_service(service)
        .add_service("text");
    let served = wait(driver, server.serve(&address(driver, a))).is_ok();
    if served {
        remember(driver, a, ids);
    }
    served
}

pub(super) fn serve_others(driver: &Driver, a: Port) -> bool {
    let server = Server::builder().add_service(1_u8);
    wait(driver, server.serve(&address(driver, a))).is_ok()
}

pub(super) fn serve_at(driver: &Driver, address: &str) -> Option<ErrorCode> {
    wait(driver, Server::builder().serve(address)).err()
}

pub(super) fn serve_twice(driver: &Driver, ports: Port) -> usize {
    let is_accepted = |port: &Port| serve_at(driver, &address(driver, *port)).is_none();
    let mut accepted: Vec<Port> = (1..=ports).filter(is_accepted).collect();
    accepted.retain(is_accepted);
    accepted.len()
}

pub(super) fn connect(driver: &mut Driver, a: Port) -> bool {
    let endpoint = format!("http://{}", address(driver, a));
    let Ok(client) = wait(driver, UserServiceClient::connect(&endpoint)) else {
        return false;
    };
    driver.clients.insert(a, Arc::new(client));
    true
}

pub(super) fn connect_to(driver: &Driver, endpoint: &str) -> Option<ErrorCode> {
    wait(driver, UserServiceClient::connect(endpoint)).err()
}

/// The client of an address, made when it is first needed.
pub(super) fn client(driver: &mut Driver, a: Port) -> Result<Arc<UserServiceClient>, ErrorCode> {
    if !driver.clients.contains_key(&a) {
        connect(driver, a);
    }
    driver.clients.get(&a).map(Arc::clone).ok_or(ErrorCode::Other)
}

pub(super) fn by_name(driver: &Driver, host: &str) -> Answer {
    let address = format!("{host}-{}.test:50051", driver.host.replace('.', "-"));
    let (service, ids) = service(driver, &[1]);
    let id = ids.into_iter().next().map_or_else(String::new, |(_, id)| id);
    wait(driver, Server::builder().add_service(service).serve(&address))?;
    let client = wait(driver, UserServiceClient::connect(&format!("http://{address}")))?;
    let answer = wait(driver, client.get_user(get_request(id.clone())))?;
    found(&id, Ok(answer))
}

pub(super) fn client_get(driver: &mut Driver, a: Port, e: Slot) -> Answer {
    let (client, id) = (client(driver, a)?, id(driver, Some(a), e));
    let answer = wait(driver, client.get_user(get_request(id.clone()))).and_then(|response| found(&id, Ok(response)));
    trace_call(a, "get_user", e, &answer);
    answer
}

pub(super) fn found_at_another_host(driver: &Driver, a: Port, e: Slot) -> bool {
    let Ok(client) = wait(
        driver,
        UserServiceClient::connect(&format!("http://{}:{a}", new_host())),
    ) else {
        return false;
    };
    let id = id(driver, Some(a), e);
    wait(driver, client.get_user(get_request(id.clone()))).is_ok_and(|response| found(&id, Ok(response)).is_ok())
}

pub(super) fn client_create(driver: &mut Driver, a: Port, n: Slot, e: Slot) -> Answer {
    let client = client(driver, a)?;
    let answer = wait(driver, client.create_user(creation(n, e)))
        .and_then(|response| created(driver, Some(a), (n, e), Ok(response)));
    trace_call(a, "create_user", e, &answer);
    answer
}

pub(super) fn client_get_with_id(driver: &mut Driver, a: Port, e: Slot, request_id: &str) -> Option<Option<String>> {
    const KEY: &str = "x-request-id";
    let client = client(driver, a).ok()?;
    let mut get_request = get_request(id(driver, Some(a), e));
    get_request.metadata_mut().insert(KEY, request_id);
    let answer = wait(driver, client.get_user(get_request)).ok()?;
    Some(answer.metadata().get(KEY).cloned())
}

pub(super) fn create_from_tasks(driver: &mut Driver, a: Port, tasks: u16) -> usize {
    let Ok(client) = client(driver, a) else {
        return 0;
    };
    driver.runtime.block_on(async {
        let mut running = Vec::new();
        for number in 0..usize::from(tasks) {
            let client = Arc::clone(&client);
            running.push(runner::task::spawn(async move {
                let answer = timeout(TIMEOUT, client.create_user(another(number))).await.ok()?.ok()?;
                Some(answer.into_inner().user.id)
            }));
        }
        let mut ids = HashSet::new();
        for task in running {
            ids.extend(task.await.ok().flatten());
        }
        ids.len()
    })
}

pub(super) fn client_create_with_id(driver: &mut Driver, a: Port, e: Slot, id: &str) -> Option<Option<String>> {
    let client = client(driver, a).ok()?;
    let mut request = creation(1, e);
    request.metadata_mut().insert("x-request-id", id);
    let answer = wait(driver, client.create_user(request)).ok()?;
    Some(answer.metadata().get("x-request-id").cloned())
}
