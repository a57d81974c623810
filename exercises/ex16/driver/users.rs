//! Direct calls to the user service.

use std::sync::Arc;

use ex16::{CreateUserResponse, Response, Status, User, UserService, UserServiceServer};
use ex16_protocol::{Answer, Call, UserNumber};
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};

use super::Driver;
use super::calls::{create_request, found_user, get_request, plain_request, view};

/// Creates a service inside the runtime, because the service may spawn tasks.
pub(super) fn new_service(runtime: &Runtime) -> UserServiceServer {
    runtime.block_on(async { UserServiceServer::new() })
}

/// Returns the service that scripts call directly, and creates it if necessary.
fn service(driver: &mut Driver) -> Arc<UserServiceServer> {
    let runtime = &driver.runtime;
    let service = driver.service.get_or_insert_with(|| Arc::new(new_service(runtime)));
    Arc::clone(service)
}

/// Creates a user in the service, and records its ID.
pub(super) fn create(driver: &mut Driver, user: UserNumber, name: &str, email: &str) -> Answer {
    let service = service(driver);
    let result = driver
        .runtime
        .block_on(service.create_user(create_request(name, email)));
    driver.ids.record(user, result)
}

/// Looks up `id` in the service.
pub(super) fn get(driver: &mut Driver, id: &str) -> Answer {
    let service = service(driver);
    look_up(&driver.runtime, &service, id)
}

/// Looks up the ID of `user` in a new service, which has no users.
pub(super) fn get_elsewhere(driver: &Driver, user: UserNumber) -> Answer {
    let other_service = new_service(&driver.runtime);
    look_up(&driver.runtime, &other_service, &driver.ids.id_of(user))
}

fn look_up(runtime: &Runtime, service: &UserServiceServer, id: &str) -> Answer {
    let result = runtime.block_on(service.get_user(get_request(id)));
    found_user(id, result)
}

/// Tries to create `count` users in quick succession, and returns the created users.
fn create_many(driver: &mut Driver, count: u16) -> Vec<User> {
    let service = service(driver);
    driver.runtime.block_on(async {
        let mut users = Vec::new();
        for index in 0..count {
            let request = create_request("somebody", &format!("somebody{index}@example.com"));
            if let Ok(response) = service.create_user(request).await {
                users.push(response.into_inner().user);
            }
        }
        users
    })
}

/// Tries to create `count` users, and returns whether each created user is then found.
pub(super) fn census(driver: &mut Driver, count: u16) -> bool {
    let users = create_many(driver, count);
    users
        .iter()
        .all(|user| get(driver, &user.id) == Ok(view(user, &user.id)))
}

/// The result of a call in a race. The driver can record a new ID only after the race.
enum Outcome {
    Created(UserNumber, Result<Response<CreateUserResponse>, Status>),
    Found(Answer),
}

/// Makes two calls to the service, in the order that `schedule` gives.
pub(super) fn race(driver: &mut Driver, first: Call, second: Call, schedule: Schedule) -> Raced<Answer> {
    let service = service(driver);
    let ids = &driver.ids;

    let perform = async |call: Call| match call {
        Call::Create(user) => Outcome::Created(user, service.create_user(plain_request(user)).await),
        Call::Get(user) => {
            let id = ids.id_of(user);
            let result = service.get_user(get_request(&id)).await;
            Outcome::Found(found_user(&id, result))
        }
    };

    let outcomes = driver.runtime.race(schedule, || perform(first), || perform(second));
    outcomes.map(|outcome| match outcome {
        Outcome::Created(user, result) => driver.ids.record(user, result),
        Outcome::Found(answer) => answer,
    })
}
