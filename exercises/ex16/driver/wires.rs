//! Servers at addresses, and clients that know only these.

use super::Driver;
use super::people::{another, created, creation, found, id, new_service, question, refusal};
use ex16::{Server, Status, UserService, UserServiceClient, UserServiceServer};
use ex16_protocol::{Answer, Refusal, Slot};
use std::collections::HashSet;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::time::timeout;

/// How long anything may take, of a clock that stands still while something can be done.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Servers last as long as the process may, so no two drivers use one address.
pub(super) fn new_host() -> String {
    static DRIVERS: AtomicU32 = AtomicU32::new(256);
    let [_, high, middle, low] = DRIVERS.fetch_add(1, Ordering::Relaxed).to_be_bytes();
    format!("127.{high}.{middle}.{low}")
}

fn address(driver: &Driver, a: Slot) -> String {
    format!("{}:{}", driver.host, 50050 + u16::from(a))
}

/// What a call ends with. One that never ends is no refusal, and must not look like one.
fn wait<T>(driver: &Driver, call: impl Future<Output = Result<T, Status>>) -> Result<T, Refusal> {
    let waited = driver.runtime.block_on(async { timeout(TIMEOUT, call).await });
    let answer = waited.unwrap_or_else(|_| panic!("this call does not end: what does it wait for?"));
    answer.map_err(|status| refusal(&status))
}

/// A service with these people, and the ids that they got.
fn service(driver: &Driver, people: &[Slot]) -> (UserServiceServer, Vec<(Slot, String)>) {
    let (service, mut ids) = (new_service(&driver.runtime), Vec::new());
    for person in people {
        let answer = driver.runtime.block_on(service.create_user(creation(*person, *person)));
        if let Ok(answer) = answer {
            ids.push((*person, answer.into_inner().user.id));
        }
    }
    (service, ids)
}

/// Remembers the ids of those who are served now.
fn remember(driver: &mut Driver, a: Slot, ids: Vec<(Slot, String)>) {
    let ids = ids.into_iter().map(|(person, id)| ((Some(a), person), id));
    driver.ids.extend(ids);
}

pub(super) fn serve(driver: &mut Driver, a: Slot, people: &[Slot]) -> bool {
    let (service, ids) = service(driver, people);
    let server = Server::builder().add_service(service);
    let served = wait(driver, server.serve(&address(driver, a))).is_ok();
    if served {
        remember(driver, a, ids);
    }
    served
}

pub(super) fn serve_among_others(driver: &mut Driver, a: Slot, people: &[Slot]) -> bool {
    let (service, ids) = service(driver, people);
    let server = Server::builder()
        .add_service(1_u8)
        .add_service(service)
        .add_service("text");
    let served = wait(driver, server.serve(&address(driver, a))).is_ok();
    if served {
        remember(driver, a, ids);
    }
    served
}

pub(super) fn serve_others(driver: &Driver, a: Slot) -> bool {
    let server = Server::builder().add_service(1_u8);
    wait(driver, server.serve(&address(driver, a))).is_ok()
}

pub(super) fn serve_at(driver: &Driver, address: &str) -> Option<Refusal> {
    wait(driver, Server::builder().serve(address)).err()
}

pub(super) fn connect(driver: &mut Driver, a: Slot) -> bool {
    let endpoint = format!("http://{}", address(driver, a));
    let Ok(client) = wait(driver, UserServiceClient::connect(&endpoint)) else {
        return false;
    };
    driver.clients.insert(a, Arc::new(client));
    true
}

pub(super) fn connect_to(driver: &Driver, endpoint: &str) -> Option<Refusal> {
    wait(driver, UserServiceClient::connect(endpoint)).err()
}

/// The client of an address, made when it is first needed.
fn client(driver: &mut Driver, a: Slot) -> Result<Arc<UserServiceClient>, Refusal> {
    if !driver.clients.contains_key(&a) {
        connect(driver, a);
    }
    driver.clients.get(&a).map(Arc::clone).ok_or(Refusal::Other)
}

pub(super) fn by_name(driver: &Driver, host: &str) -> Answer {
    let address = format!("{host}-{}.test:50051", driver.host.replace('.', "-"));
    let (service, ids) = service(driver, &[1]);
    let id = ids.into_iter().next().map_or_else(String::new, |(_, id)| id);
    wait(driver, Server::builder().add_service(service).serve(&address))?;
    let client = wait(driver, UserServiceClient::connect(&format!("http://{address}")))?;
    let answer = wait(driver, client.get_user(question(id.clone())))?;
    found(&id, Ok(answer))
}

pub(super) fn ask(driver: &mut Driver, a: Slot, e: Slot) -> Answer {
    let (client, id) = (client(driver, a)?, id(driver, Some(a), e));
    let answer = wait(driver, client.get_user(question(id.clone())))?;
    found(&id, Ok(answer))
}

pub(super) fn tell(driver: &mut Driver, a: Slot, n: Slot, e: Slot) -> Answer {
    let client = client(driver, a)?;
    let answer = wait(driver, client.create_user(creation(n, e)))?;
    created(driver, Some(a), e, Ok(answer))
}

pub(super) fn ask_with_id(driver: &mut Driver, a: Slot, e: Slot, request_id: &str) -> Option<Option<String>> {
    const KEY: &str = "x-request-id";
    let client = client(driver, a).ok()?;
    let mut question = question(id(driver, Some(a), e));
    question.metadata_mut().insert(KEY, request_id);
    let answer = wait(driver, client.get_user(question)).ok()?;
    Some(answer.metadata().get(KEY).cloned())
}

pub(super) fn tell_from_tasks(driver: &mut Driver, a: Slot, tasks: u8) -> usize {
    let Ok(client) = client(driver, a) else {
        return 0;
    };
    driver.runtime.block_on(async {
        let mut running = Vec::new();
        for number in 0..usize::from(tasks) {
            let client = Arc::clone(&client);
            running.push(tokio::spawn(async move {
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
