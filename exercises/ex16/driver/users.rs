//! Direct calls to the user service.

use std::collections::HashSet;
use std::sync::Arc;

use ex16::{User, UserService, UserServiceServer};
use ex16_protocol::{Answer, Census, RequestId, Typo, UserNumber};
use runner::aio::Runtime;

use super::Driver;
use super::calls::{
    REQUEST_ID, bulk_request, create_request, error_code, found_user, get_request, plain_request, view,
};

/// Creates a service inside the runtime, because the service may spawn tasks.
pub(super) fn new_service(runtime: &Runtime) -> UserServiceServer {
    runtime.block_on(async { UserServiceServer::new() })
}

/// Returns the service that scripts call directly, and creates it if necessary.
pub(super) fn service(driver: &mut Driver) -> Arc<UserServiceServer> {
    let runtime = &driver.runtime;
    let service = driver.service.get_or_insert_with(|| Arc::new(new_service(runtime)));
    Arc::clone(service)
}

/// Creates a user in the service, and records its ID.
pub(super) fn create(driver: &mut Driver, name: &str, email: &str) -> Answer {
    let service = service(driver);
    let result = driver
        .runtime
        .block_on(service.create_user(create_request(name, email)));
    driver.service_ids.record(name, email, result.map_err(error_code)?)
}

/// Looks up `id` in the service.
pub(super) fn get(driver: &mut Driver, id: &str) -> Answer {
    let service = service(driver);
    look_up(&driver.runtime, &service, id)
}

/// Looks up the ID of the user with this `email` in a new service, which has no users.
pub(super) fn get_elsewhere(driver: &Driver, email: &str) -> Answer {
    let other_service = new_service(&driver.runtime);
    look_up(&driver.runtime, &other_service, &driver.service_ids.id_of(email))
}

fn look_up(runtime: &Runtime, service: &UserServiceServer, id: &str) -> Answer {
    let result = runtime.block_on(service.get_user(get_request(id)));
    found_user(id, result.map_err(error_code)?)
}

/// Returns `id` with this `typo`.
pub(super) fn misspell(mut id: String, typo: Typo) -> String {
    match typo {
        Typo::TrailingSpace => id.push(' '),
        Typo::FirstCharRemoved => id = id.chars().skip(1).collect(),
        Typo::LastCharRemoved => {
            id.pop();
        }
        Typo::LeadingZero => {
            let first_digit = id.find(|character: char| character.is_ascii_digit());
            id.insert(first_digit.unwrap_or(0), '0');
        }
    }
    id
}

/// Tries to create `count` users in quick succession, and returns the created users.
fn create_many(driver: &mut Driver, count: u16) -> Vec<User> {
    let service = service(driver);
    driver.runtime.block_on(async {
        let mut users = Vec::new();
        for index in 0..count {
            if let Ok(response) = service.create_user(bulk_request(index)).await {
                users.push(response.into_inner().user);
            }
        }
        users
    })
}

/// Tries to create `count` users, and returns the number of distinct IDs that they get.
pub(super) fn count_ids(driver: &mut Driver, count: u16) -> usize {
    let users = create_many(driver, count);
    let ids: HashSet<String> = users.into_iter().map(|user| user.id).collect();
    ids.len()
}

/// Tries to create `count` users, and then gets the created users until an answer is wrong.
pub(super) fn census(driver: &mut Driver, count: u16) -> Census {
    let users = create_many(driver, count);

    let mut first_lost = None;
    for user in &users {
        let expected = view(user, &user.id);
        let answer = get(driver, &user.id);
        if answer.as_ref() != Ok(&expected) {
            first_lost = Some((expected, answer));
            break;
        }
    }
    Census {
        created: users.len(),
        first_lost,
    }
}

/// Creates `user` and gets it, both with the metadata `request_id` under `key`. Returns the
/// `x-request-id` of each response, up to the first error.
pub(super) fn correlate(driver: &mut Driver, user: UserNumber, key: &str, request_id: &str) -> Vec<RequestId> {
    let service = service(driver);
    let mut echoed_ids = Vec::new();

    let mut creation = plain_request(user);
    creation.metadata_mut().insert(key, request_id);
    let Ok(created) = driver.runtime.block_on(service.create_user(creation)) else {
        return echoed_ids;
    };
    echoed_ids.push(created.metadata().get(REQUEST_ID).cloned());

    let mut lookup = get_request(&created.into_inner().user.id);
    lookup.metadata_mut().insert(key, request_id);
    if let Ok(found) = driver.runtime.block_on(service.get_user(lookup)) {
        echoed_ids.push(found.metadata().get(REQUEST_ID).cloned());
    }
    echoed_ids
}
