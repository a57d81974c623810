//! Calls through clients.

use std::collections::HashSet;
use std::sync::Arc;

use ex16::{Server, UserServiceClient};
use ex16_protocol::{Answer, ErrorCode, Port, RequestId, UserNumber, email};
use runner::trace;
use tokio::time::timeout;

use super::Driver;
use super::calls::{REQUEST_ID, TIMEOUT, bulk_request, create_request, found_user, get_request, plain_request, wait};
use super::servers::{new_host, service_with};

pub(super) fn connect(driver: &Driver, endpoint: &str) -> Result<UserServiceClient, ErrorCode> {
    wait(driver, UserServiceClient::connect(endpoint))
}

/// Replaces the client of `port` with a new client. Returns whether `connect` succeeds.
pub(super) fn reconnect(driver: &mut Driver, port: Port) -> bool {
    let endpoint = format!("http://{}", driver.address(port));
    let Ok(client) = connect(driver, &endpoint) else {
        return false;
    };

    // The destructor of the old client may spawn a task.
    let old_client = driver.clients.insert(port, Arc::new(client));
    driver.runtime.block_on(async { drop(old_client) });
    true
}

/// Returns the client of `port`, and connects it if necessary.
pub(super) fn client(driver: &mut Driver, port: Port) -> Result<Arc<UserServiceClient>, ErrorCode> {
    if !driver.clients.contains_key(&port) {
        reconnect(driver, port);
    }
    driver.clients.get(&port).map(Arc::clone).ok_or(ErrorCode::Other)
}

/// Creates a user through the client of `port`, and records its ID.
pub(super) fn create(driver: &mut Driver, port: Port, name: &str, email: &str) -> Answer {
    let client = client(driver, port)?;
    let result = wait(driver, client.create_user(create_request(name, email)));
    let answer = result.and_then(|response| driver.ids_at(port).record(name, email, response));

    trace_call(port, "create_user", email, &answer);
    answer
}

/// Gets the user with this `email` through the client of `port`.
pub(super) fn get(driver: &mut Driver, port: Port, email: &str) -> Answer {
    let client = client(driver, port)?;
    let id = driver.ids_at(port).id_of(email);
    let answer = look_up(driver, &client, &id);

    trace_call(port, "get_user", email, &answer);
    answer
}

fn look_up(driver: &Driver, client: &UserServiceClient, id: &str) -> Answer {
    let response = wait(driver, client.get_user(get_request(id)))?;
    found_user(id, response)
}

/// Records a client call and its result for the diagram.
fn trace_call(port: Port, method: &str, email: &str, answer: &Answer) {
    let client = format_args!("client{port}");
    let server = format_args!(":{port}");

    trace::message(client, server, format_args!("{method} {email}"));
    match answer {
        Ok(user) => trace::message(server, client, format_args!("Ok {}", user.email)),
        Err(code) => trace::message(server, client, format_args!("{code:?}")),
    }
}

/// Asks the same port of an unused host for the user that has this `email` at `port`.
pub(super) fn get_at_another_host(driver: &mut Driver, port: Port, email: &str) -> Answer {
    let id = driver.ids_at(port).id_of(email);
    let client = connect(driver, &format!("http://{}:{port}", new_host()))?;
    look_up(driver, &client, &id)
}

/// Serves one user at a host name that starts with `prefix`, and gets that user through a client.
/// The rest of the name makes it unique within the process.
pub(super) fn get_by_host_name(driver: &Driver, prefix: &str) -> Answer {
    const USER: UserNumber = 1;

    let unique_suffix = driver.host.replace('.', "-");
    let address = format!("{prefix}-{unique_suffix}.test:50051");
    let (service, ids) = service_with(driver, &[USER]);
    wait(driver, Server::builder().add_service(service).serve(&address))?;

    let client = connect(driver, &format!("http://{address}"))?;
    look_up(driver, &client, &ids.id_of(&email(USER)))
}

/// Gets `user` with this `request_id`. Returns the response's `x-request-id`, unless the call
/// fails.
pub(super) fn get_with_request_id(
    driver: &mut Driver,
    port: Port,
    user: UserNumber,
    request_id: &str,
) -> Option<RequestId> {
    let client = client(driver, port).ok()?;
    let mut request = get_request(&driver.ids_at(port).id_of(&email(user)));
    request.metadata_mut().insert(REQUEST_ID, request_id);

    let response = wait(driver, client.get_user(request)).ok()?;
    Some(response.metadata().get(REQUEST_ID).cloned())
}

/// Creates `user` with this `request_id`. Returns the response's `x-request-id`, unless the call
/// fails.
pub(super) fn create_with_request_id(
    driver: &mut Driver,
    port: Port,
    user: UserNumber,
    request_id: &str,
) -> Option<RequestId> {
    let client = client(driver, port).ok()?;
    let mut request = plain_request(user);
    request.metadata_mut().insert(REQUEST_ID, request_id);

    let response = wait(driver, client.create_user(request)).ok()?;
    Some(response.metadata().get(REQUEST_ID).cloned())
}

/// Spawns this many `tasks`, each of which creates a user through the client of `port`. Returns the
/// number of distinct IDs that the users get.
pub(super) fn create_from_tasks(driver: &mut Driver, port: Port, tasks: u16) -> usize {
    let Ok(client) = client(driver, port) else {
        return 0;
    };

    driver.runtime.block_on(async {
        let mut running = Vec::new();
        for index in 0..tasks {
            let client = Arc::clone(&client);
            running.push(runner::task::spawn(async move {
                let result = timeout(TIMEOUT, client.create_user(bulk_request(index))).await.ok()?;
                Some(result.ok()?.into_inner().user.id)
            }));
        }

        let mut ids = HashSet::new();
        for task in running {
            if let Ok(Some(id)) = task.await {
                ids.insert(id);
            }
        }
        ids.len()
    })
}
