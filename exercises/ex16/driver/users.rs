//! Direct calls to the user service.

use std::sync::Arc;

use ex16::{CreateUserResponse, Response, Status, User, UserService, UserServiceServer};
use ex16_protocol::{Answer, Call, Census, ErrorCode, UserNumber};
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};

use super::calls::{create_request, found_user, get_request, plain_request, view};
use super::{Driver, run_concurrently};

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

/// Tries to create the user with this `index` in a census, and returns the user that its ID must give.
///
/// Every second user has the same name. A service may change that name, or return the user who has
/// it. The other users have their own names, and must keep the requested e-mail.
async fn create_somebody(service: Arc<UserServiceServer>, index: u16) -> Option<User> {
    let email = format!("somebody{index}@example.com");
    let is_namesake = index.is_multiple_of(2);

    let mut name = "somebody".to_owned();
    if !is_namesake {
        // A service may refuse digits in a name.
        let letter = |digit: u8| char::from(digit - b'0' + b'a');
        name.extend(index.to_string().bytes().map(letter));
    }
    let response = service.create_user(create_request(&name, &email)).await.ok()?;

    let mut user = response.into_inner().user;
    if !is_namesake {
        user.email = email;
    }
    Some(user)
}

/// Returns whether the service finds `user` under its ID, or `None` if the service refuses the call.
async fn is_found(service: Arc<UserServiceServer>, user: User) -> Option<bool> {
    let result = service.get_user(get_request(&user.id)).await;
    match found_user(&user.id, result) {
        Ok(found) => Some(found == view(&user, &user.id)),
        Err(ErrorCode::NotFound | ErrorCode::ResponseWithoutUser) => Some(false),
        Err(_) => None,
    }
}

/// Tries to create `count` users in quick succession, and then looks up each created user.
pub(super) fn census(driver: &mut Driver, count: u16) -> Census {
    let service = service(driver);
    driver.runtime.block_on(async {
        let mut users = Vec::new();
        for index in 0..count {
            users.extend(create_somebody(Arc::clone(&service), index).await);
        }

        let mut results = Vec::new();
        for user in users {
            results.push(is_found(Arc::clone(&service), user).await);
        }
        summarise(&results)
    })
}

/// Like [`census`], but makes all creations at once, and then all lookups.
pub(super) fn concurrent_census(driver: &mut Driver, count: u16) -> Census {
    let service = service(driver);
    let creations = (0..count).map(|index| create_somebody(Arc::clone(&service), index));
    let users = run_concurrently(&driver.runtime, creations.collect());

    let lookups = users
        .into_iter()
        .flatten()
        .map(|user| is_found(Arc::clone(&service), user));
    summarise(&run_concurrently(&driver.runtime, lookups.collect()))
}

/// Counts the `results` of [`is_found`].
fn summarise(results: &[Option<bool>]) -> Census {
    let count = |result| results.iter().filter(|it| **it == result).count();
    Census {
        created: results.len(),
        found: count(Some(true)),
        refused: count(None),
    }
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
