//! The client stub, whose methods mirror those of the service.

use std::sync::Arc;

use crate::envelope::{Request, Response};
use crate::messages::{CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse};
use crate::service::{UserService, UserServiceServer};
use crate::status::{Code, Status};
use crate::transport::{Services, reach};

/// A hand-written version of the client that tonic would generate for `service UserService`.
#[derive(Debug)]
pub struct UserServiceClient {
    /// The server, as `http://host:port`.
    pub endpoint: String,
}

impl UserServiceClient {
    /// Creates a client for `http://host:port`. The server need not be running until the first
    /// call.
    pub async fn connect(endpoint: &str) -> Result<Self, Status> {
        Ok(Self {
            endpoint: endpoint.to_owned(),
        })
    }

    /// Calls `GetUser`.
    pub async fn get_user(&self, req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        let services = reach(&self.endpoint)?;
        self.users(&services)?.get_user(req).await
    }

    /// Calls `CreateUser`.
    pub async fn create_user(&self, req: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        let services = reach(&self.endpoint)?;
        self.users(&services)?.create_user(req).await
    }

    /// Finds the user service among a server's services, or returns `Unimplemented`.
    fn users<'s>(&self, services: &'s Arc<Services>) -> Result<&'s UserServiceServer, Status> {
        let found = services.iter().find_map(|service| service.downcast_ref());
        found.ok_or_else(|| Status::new(Code::Unimplemented, format!("{} has no UserService", self.endpoint)))
    }
}
