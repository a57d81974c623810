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
const PATIENCE: Duration = Duration::from_secs(60);

/// Servers last as long as the process may, so no two worlds use one address.
pub(super) fn new_host() -> String {
    static WORLDS: AtomicU32 = AtomicU32::new(256);
    let [_, high, middle, low] = WORLDS.fetch_add(1, Ordering::Relaxed).to_be_bytes();
    format!("127.{high}.{middle}.{low}")
}

fn address(world: &Driver, a: Slot) -> String {
    format!("{}:{}", world.host, 50050 + u16::from(a))
}

/// What a call ends with. One that never ends is no refusal, and must not look like one.
fn wait<T>(world: &Driver, call: impl Future<Output = Result<T, Status>>) -> Result<T, Refusal> {
    let waited = world.runtime.block_on(async { timeout(PATIENCE, call).await });
    let answer = waited.unwrap_or_else(|_| panic!("this call does not end: what does it wait for?"));
    answer.map_err(|status| refusal(&status))
}

/// A service with these people, and the ids that they got.
fn service(world: &Driver, people: &[Slot]) -> (UserServiceServer, Vec<(Slot, String)>) {
    let (service, mut ids) = (new_service(&world.runtime), Vec::new());
    for person in people {
        let answer = world.runtime.block_on(service.create_user(creation(*person, *person)));
        if let Ok(answer) = answer {
            ids.push((*person, answer.into_inner().user.id));
        }
    }
    (service, ids)
}

/// Remembers the ids of those who are served now.
fn remember(world: &mut Driver, a: Slot, ids: Vec<(Slot, String)>) {
    let ids = ids.into_iter().map(|(person, id)| ((Some(a), person), id));
    world.ids.extend(ids);
}

pub(super) fn serve(world: &mut Driver, a: Slot, people: &[Slot]) -> bool {
    let (service, ids) = service(world, people);
    let server = Server::builder().add_service(service);
    let served = wait(world, server.serve(&address(world, a))).is_ok();
    if served {
        remember(world, a, ids);
    }
    served
}

pub(super) fn serve_among_others(world: &mut Driver, a: Slot, people: &[Slot]) -> bool {
    let (service, ids) = service(world, people);
    let server = Server::builder()
        .add_service(1_u8)
        .add_service(service)
        .add_service("text");
    let served = wait(world, server.serve(&address(world, a))).is_ok();
    if served {
        remember(world, a, ids);
    }
    served
}

pub(super) fn serve_others(world: &Driver, a: Slot) -> bool {
    let server = Server::builder().add_service(1_u8);
    wait(world, server.serve(&address(world, a))).is_ok()
}

pub(super) fn serve_at(world: &Driver, address: &str) -> Option<Refusal> {
    wait(world, Server::builder().serve(address)).err()
}

pub(super) fn connect(world: &mut Driver, a: Slot) -> bool {
    let endpoint = format!("http://{}", address(world, a));
    let Ok(client) = wait(world, UserServiceClient::connect(&endpoint)) else {
        return false;
    };
    world.clients.insert(a, Arc::new(client));
    true
}

pub(super) fn connect_to(world: &Driver, endpoint: &str) -> Option<Refusal> {
    wait(world, UserServiceClient::connect(endpoint)).err()
}

/// The client of an address, made when it is first needed.
fn client(world: &mut Driver, a: Slot) -> Result<Arc<UserServiceClient>, Refusal> {
    if !world.clients.contains_key(&a) {
        connect(world, a);
    }
    world.clients.get(&a).map(Arc::clone).ok_or(Refusal::Other)
}

pub(super) fn by_name(world: &Driver, host: &str) -> Answer {
    let address = format!("{host}-{}.test:50051", world.host.replace('.', "-"));
    let (service, ids) = service(world, &[1]);
    let id = ids.into_iter().next().map_or_else(String::new, |(_, id)| id);
    wait(world, Server::builder().add_service(service).serve(&address))?;
    let client = wait(world, UserServiceClient::connect(&format!("http://{address}")))?;
    let answer = wait(world, client.get_user(question(id.clone())))?;
    found(&id, Ok(answer))
}

pub(super) fn ask(world: &mut Driver, a: Slot, e: Slot) -> Answer {
    let (client, id) = (client(world, a)?, id(world, Some(a), e));
    let answer = wait(world, client.get_user(question(id.clone())))?;
    found(&id, Ok(answer))
}

pub(super) fn tell(world: &mut Driver, a: Slot, n: Slot, e: Slot) -> Answer {
    let client = client(world, a)?;
    let answer = wait(world, client.create_user(creation(n, e)))?;
    created(world, Some(a), e, Ok(answer))
}

pub(super) fn ask_with_id(world: &mut Driver, a: Slot, e: Slot, request_id: &str) -> Option<Option<String>> {
    const KEY: &str = "x-request-id";
    let client = client(world, a).ok()?;
    let mut question = question(id(world, Some(a), e));
    question.metadata_mut().insert(KEY, request_id);
    let answer = wait(world, client.get_user(question)).ok()?;
    Some(answer.metadata().get(KEY).cloned())
}

pub(super) fn tell_from_tasks(world: &mut Driver, a: Slot, tasks: u8) -> usize {
    let Ok(client) = client(world, a) else {
        return 0;
    };
    world.runtime.block_on(async {
        let mut running = Vec::new();
        for number in 0..usize::from(tasks) {
            let client = Arc::clone(&client);
            running.push(tokio::spawn(async move {
                let answer = timeout(PATIENCE, client.create_user(another(number)))
                    .await
                    .ok()?
                    .ok()?;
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
