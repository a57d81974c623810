//! The requests of the user service, and the conversion of its results.

use std::time::Duration;

use ex16::{
    Code, CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, Request, Response, Status, User,
};
use ex16_protocol::{Answer, ErrorCode, UserNumber, UserView, email, name};
use runner::collections::VecMap;
use tokio::time::timeout;

use super::Driver;

/// The key under which R8 correlates a request and its response.
pub(super) const REQUEST_ID: &str = "x-request-id";

/// The time limit of a call, on a paused clock that advances only when all tasks are idle.
pub(super) const TIMEOUT: Duration = Duration::from_secs(60);

/// The IDs that one service has given to its users, by e-mail.
#[derive(Default)]
pub(super) struct Ids(VecMap<String, String>);

impl Ids {
    /// Returns the ID of the user with this `email`, or else an ID that no user has.
    pub(super) fn id_of(&self, email: &str) -> String {
        match self.0.get(email) {
            Some(id) => id.clone(),
            None => "nobody".to_owned(),
        }
    }

    /// Adds all IDs of `other`.
    pub(super) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    /// Records the ID of the user in `response`, which answers a creation with this `name` and
    /// `email`, and returns that user.
    pub(super) fn record(&mut self, name: &str, email: &str, response: Response<CreateUserResponse>) -> Answer {
        let user = response.into_inner().user;
        let earlier_id = self.0.insert(email.to_owned(), user.id.clone());

        // An idempotent creation breaks R6, but adds no second user.
        let is_existing_user = earlier_id.as_ref() == Some(&user.id) && user.name == name;
        if is_existing_user {
            return Err(ErrorCode::ExistingUser);
        }
        Ok(view(&user, &user.id))
    }
}

pub(super) fn create_request(name: &str, email: &str) -> Request<CreateUserRequest> {
    Request::new(CreateUserRequest {
        name: name.to_owned(),
        email: email.to_owned(),
    })
}

/// Returns the request that creates `user` with its plain name and e-mail.
pub(super) fn plain_request(user: UserNumber) -> Request<CreateUserRequest> {
    create_request(&name(user), &email(user))
}

/// Returns the request with this `index` in a step that creates many users.
pub(super) fn bulk_request(index: u16) -> Request<CreateUserRequest> {
    create_request("somebody", &format!("somebody{index}@example.com"))
}

pub(super) fn get_request(id: &str) -> Request<GetUserRequest> {
    Request::new(GetUserRequest { user_id: id.to_owned() })
}

/// Converts `user`, which should have the ID `expected_id`.
pub(super) fn view(user: &User, expected_id: &str) -> UserView {
    UserView {
        name: user.name.clone(),
        email: user.email.clone(),
        has_id: !expected_id.is_empty() && user.id == expected_id,
    }
}

/// Converts the `response` to a lookup of `id`. A response without a user counts as an error.
pub(super) fn found_user(id: &str, response: Response<GetUserResponse>) -> Answer {
    match response.into_inner().user {
        Some(user) => Ok(view(&user, id)),
        None => Err(ErrorCode::Other),
    }
}

pub(super) fn error_code(status: Status) -> ErrorCode {
    match status.code() {
        Code::InvalidArgument => ErrorCode::InvalidArgument,
        Code::NotFound => ErrorCode::NotFound,
        Code::AlreadyExists => ErrorCode::AlreadyExists,
        Code::Unavailable => ErrorCode::Unavailable,
        Code::Unimplemented => ErrorCode::Unimplemented,
        _ => ErrorCode::Other,
    }
}

/// Runs a call of a client or a server to completion. Panics if the call hangs, so that a hang is
/// not taken for an error status.
pub(super) fn wait<T>(driver: &Driver, call: impl Future<Output = Result<T, Status>>) -> Result<T, ErrorCode> {
    let Ok(result) = driver.runtime.block_on(async { timeout(TIMEOUT, call).await }) else {
        panic!("the call never returns");
    };
    result.map_err(error_code)
}
