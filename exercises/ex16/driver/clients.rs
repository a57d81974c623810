//! Calls through clients.

use std::sync::Arc;
use std::time::Duration;

use ex16::UserServiceClient;
use ex16_protocol::{Answer, ErrorCode, Port, Returned, UserNumber, email};
use runner::trace;

use super::calls::{create_request, found_user, get_request};
use super::{Driver, run_concurrently};

/// The key that correlates a request and its response.
const REQUEST_ID: &str = "x-request-id";

/// Replaces the client of `port` with a new client, if `connect` succeeds.
pub(super) fn reconnect(driver: &mut Driver, port: Port) {
    let endpoint = format!("http://{}", driver.address(port));
    let Ok(client) = driver.runtime.block_on(UserServiceClient::connect(&endpoint)) else {
        return;
    };

    // The destructor of the old client may spawn a task.
    let old_client = driver.clients.insert(port, Arc::new(client));
    driver.runtime.block_on(async { drop(old_client) });
}

/// Returns the client of `port`, and connects it if necessary.
fn client(driver: &mut Driver, port: Port) -> Result<Arc<UserServiceClient>, ErrorCode> {
    if !driver.clients.contains_key(&port) {
        reconnect(driver, port);
    }
    driver.clients.get(&port).map(Arc::clone).ok_or(ErrorCode::Unavailable)
}

/// Gets `user` through the client of `port`.
pub(super) fn get(driver: &mut Driver, port: Port, user: UserNumber) -> Answer {
    let id = driver.ids.id_of(user);
    let answer = get_by_id(driver, port, &id);

    trace_lookup(port, user, &answer);
    answer
}

/// Looks up `id` through the client of `port`. A server whose `serve` has not returned may still be
/// starting on another thread, so its first lookup is repeated while it is `Unavailable`.
pub(super) fn get_by_id(driver: &mut Driver, port: Port, id: &str) -> Answer {
    const RETRIES: usize = 100;
    const PAUSE: Duration = Duration::from_millis(4);

    let retries = if driver.starting.contains(&port) { RETRIES } else { 0 };
    driver.starting.retain(|other| *other != port);

    let mut answer = look_up(driver, port, id);
    for _ in 0..retries {
        if answer != Err(ErrorCode::Unavailable) {
            break;
        }
        std::thread::sleep(PAUSE);
        answer = look_up(driver, port, id);
    }
    answer
}

fn look_up(driver: &mut Driver, port: Port, id: &str) -> Answer {
    let client = client(driver, port)?;
    found_user(id, driver.runtime.block_on(client.get_user(get_request(id))))
}

/// Gets all `users` at once through the client of `port`.
pub(super) fn get_concurrently(driver: &mut Driver, port: Port, users: &[UserNumber]) -> Vec<Answer> {
    let client = client(driver, port);

    let mut calls = Vec::new();
    for &user in users {
        let client = client.clone();
        let id = driver.ids.id_of(user);
        calls.push(async move { found_user(&id, client?.get_user(get_request(&id)).await) });
    }
    run_concurrently(&driver.runtime, calls)
}

/// Connects `count` clients, and gets `user` through each of them in two rounds.
pub(super) fn crowd_get(driver: &mut Driver, port: Port, user: UserNumber, count: u16) -> Vec<Answer> {
    let endpoint = format!("http://{}", driver.address(port));
    let id = driver.ids.id_of(user);

    driver.runtime.block_on(async {
        let mut clients = Vec::new();
        for _ in 0..count {
            clients.push(UserServiceClient::connect(&endpoint).await);
        }

        let mut answers = Vec::new();
        for client in clients.iter().chain(&clients) {
            answers.push(match client {
                Ok(client) => found_user(&id, client.get_user(get_request(&id)).await),
                Err(_) => Err(ErrorCode::Unavailable),
            });
        }
        answers
    })
}

/// Records a lookup and its result for the diagram.
fn trace_lookup(port: Port, user: UserNumber, answer: &Answer) {
    let client = format_args!("client{port}");
    let server = format_args!(":{port}");

    trace::message(client, server, format_args!("get_user(u{user}.id)"));
    match answer {
        Ok(user) => trace::message(server, client, format_args!("Ok({})", user.email)),
        // The client may have made the error itself, for example if no server runs.
        Err(code) => trace::local(client, format_args!("{:?}", Returned(Err(code.clone())))),
    }
}

/// Creates `user` through the client of `port`, and records its ID.
pub(super) fn create(driver: &mut Driver, port: Port, user: UserNumber, name: &str) -> Answer {
    let client = client(driver, port)?;
    let request = create_request(name, &email(user));
    let result = driver.runtime.block_on(client.create_user(request));
    driver.ids.record(user, result)
}

/// Gets `user` with this `request_id`. Returns the response's `x-request-id`.
pub(super) fn get_with_request_id(
    driver: &mut Driver,
    port: Port,
    user: UserNumber,
    request_id: &str,
) -> Option<String> {
    let client = client(driver, port).ok()?;
    let mut request = get_request(&driver.ids.id_of(user));
    request.metadata_mut().insert(REQUEST_ID, request_id);

    let response = driver.runtime.block_on(client.get_user(request)).ok()?;
    response.metadata().get(REQUEST_ID).cloned()
}
