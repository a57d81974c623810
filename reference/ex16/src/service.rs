//! The service and its implementation.

use std::collections::HashMap;
use std::future::Future;

use tokio::sync::RwLock;

use crate::envelope::{Request, Response};
use crate::messages::{CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, User};
use crate::status::{Code, Status};

/// The trait that tonic would generate from `service UserService`, with one method per `rpc`.
pub trait UserService: Send + Sync + 'static {
    /// Looks up a user by ID.
    fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> impl Future<Output = Result<Response<GetUserResponse>, Status>> + Send;

    /// Creates a user.
    fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> impl Future<Output = Result<Response<CreateUserResponse>, Status>> + Send;
}

/// A [`UserService`] that stores users in memory.
#[derive(Debug, Default)]
pub struct UserServiceServer {
    users: RwLock<HashMap<String, User>>,
}

impl UserServiceServer {
    /// Creates a service with no users.
    pub fn new() -> Self {
        Self::default()
    }
}

impl UserService for UserServiceServer {
    async fn get_user(&self, req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        let users = self.users.read().await;
        let Some(user) = users.get(&req.message.user_id) else {
            return Err(Status::new(Code::NotFound, "no user has this id"));
        };
        let user = Some(user.clone());
        Ok(answer(&req, GetUserResponse { user }))
    }

    async fn create_user(&self, req: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        let CreateUserRequest { name, email } = req.message.clone();
        if name.is_empty() {
            return Err(Status::new(Code::InvalidArgument, "a user needs a name"));
        }
        // Hold one lock from the choice of the ID to the insert, so no other call takes that ID.
        let mut users = self.users.write().await;
        // Users are never removed, so the user count gives a unique ID.
        let id = format!("user-{}", users.len());
        let user = User { id, name, email };
        users.insert(user.id.clone(), user.clone());
        Ok(answer(&req, CreateUserResponse { user }))
    }
}

/// The metadata key used to trace a request across services.
const REQUEST_ID: &str = "x-request-id";

/// Builds a response that echoes the request's `x-request-id` values, if any.
fn answer<Q, A>(request: &Request<Q>, message: A) -> Response<A> {
    let metadata = request.metadata.select(REQUEST_ID);
    Response { message, metadata }
}
