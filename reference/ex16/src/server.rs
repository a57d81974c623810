//! The server builder, which binds services to an address.

use crate::status::Status;
use crate::transport::{Services, listen};

/// The entry point for building a server.
#[derive(Debug)]
pub struct Server;

impl Server {
    /// Returns a builder with no services.
    pub fn builder() -> ServerBuilder {
        ServerBuilder { services: Vec::new() }
    }
}

/// Collects services before the server starts.
#[derive(Debug)]
pub struct ServerBuilder {
    services: Services,
}

impl ServerBuilder {
    /// Adds a service.
    pub fn add_service<S: Send + Sync + 'static>(mut self, s: S) -> Self {
        self.services.push(Box::new(s));
        self
    }

    /// Registers the services at `host:port` and returns. They stay available until the process
    /// exits.
    pub async fn serve(self, addr: &str) -> Result<(), Status> {
        listen(addr, self.services)
    }
}
