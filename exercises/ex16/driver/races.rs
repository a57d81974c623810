//! Two calls on two threads.

use ex16::{CreateUserResponse, GetUserResponse, Response, Server, Status, UserService};
use ex16_protocol::{Answer, Call, ErrorCode, Port, RACING_USERS, UserNumber};
use runner::schedule::{Raced, Schedule};

use super::calls::{Ids, create_request, error_code, found_user, get_request};
use super::{Driver, clients, servers, users};

/// The result of a call in a race. The driver can record the result only after the race.
enum Outcome {
    Created {
        name: String,
        email: String,
        result: Result<Response<CreateUserResponse>, Status>,
    },
    Found {
        id: String,
        result: Result<Response<GetUserResponse>, Status>,
    },
    NotConnected,
}

/// Converts `outcome`, and adds the ID of a created user to `ids`.
fn record(ids: &mut Ids, outcome: Outcome) -> Answer {
    match outcome {
        Outcome::Created { name, email, result } => ids.record(&name, &email, result.map_err(error_code)?),
        Outcome::Found { id, result } => found_user(&id, result.map_err(error_code)?),
        Outcome::NotConnected => Err(ErrorCode::Other),
    }
}

/// Makes two direct calls to the service, in the order that `schedule` gives.
pub(super) fn call_service(driver: &mut Driver, first: Call, second: Call, schedule: Schedule) -> Raced<Answer> {
    let service = users::service(driver);
    let ids = &driver.service_ids;

    let perform = async |call: Call| match call {
        Call::Create { name, email } => {
            let result = service.create_user(create_request(&name, &email)).await;
            Outcome::Created { name, email, result }
        }
        Call::Get { email } => {
            let id = ids.id_of(&email);
            let result = service.get_user(get_request(&id)).await;
            Outcome::Found { id, result }
        }
    };

    let outcomes = driver.runtime.race(schedule, || perform(first), || perform(second));
    outcomes.map(|outcome| record(&mut driver.service_ids, outcome))
}

/// Makes two calls through the client of `port`, in the order that `schedule` gives.
pub(super) fn call_client(
    driver: &mut Driver,
    port: Port,
    first: Call,
    second: Call,
    schedule: Schedule,
) -> Raced<Answer> {
    let client = clients::client(driver, port);
    let ids = &*driver.server_ids.entry(port).or_default();

    let perform = async |call: Call| match (&client, call) {
        (Ok(client), Call::Create { name, email }) => {
            let result = client.create_user(create_request(&name, &email)).await;
            Outcome::Created { name, email, result }
        }
        (Ok(client), Call::Get { email }) => {
            let id = ids.id_of(&email);
            let result = client.get_user(get_request(&id)).await;
            Outcome::Found { id, result }
        }
        (Err(_), _) => Outcome::NotConnected,
    };

    let outcomes = driver.runtime.race(schedule, || perform(first), || perform(second));
    outcomes.map(|outcome| record(driver.ids_at(port), outcome))
}

/// A server that has started during a race.
struct Started {
    port: Port,
    ids: Ids,
}

/// Starts servers at the ports `first` and `second`, in the order that `schedule` gives. Returns
/// whether each `serve` succeeds.
pub(super) fn start_servers(driver: &mut Driver, first: Port, second: Port, schedule: Schedule) -> Raced<bool> {
    // Creates the service before the race, and returns the operation that serves it.
    let prepare = |port: Port, user: UserNumber| {
        let (service, ids) = servers::service_with(driver, &[user]);
        let address = driver.address(port);
        move || async move {
            let result = Server::builder().add_service(service).serve(&address).await;
            result.is_ok().then_some(Started { port, ids })
        }
    };

    let [first_user, second_user] = RACING_USERS;
    let start_first = prepare(first, first_user);
    let start_second = prepare(second, second_user);
    let outcomes = driver.runtime.race(schedule, start_first, start_second);

    outcomes.map(|outcome| {
        let Some(Started { port, ids }) = outcome else {
            return false;
        };
        servers::record_start(driver, port, ids);
        true
    })
}
