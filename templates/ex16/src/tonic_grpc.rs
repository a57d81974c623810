//! EX16: the work of a gRPC framework.
//!
//! Replace each `todo!()` and choose the internal structure of the types. The names and types of
//! this interface must not change; the requirements are in the statement. You may split the code
//! into several modules, provided that you re-export everything here.

use std::future::Future;

/// A request to look up a user.
#[derive(Clone, Debug)]
pub struct GetUserRequest {
    /// The ID that `create_user` has given to the user.
    pub user_id: String,
}

/// The response to a lookup.
#[derive(Clone, Debug)]
pub struct GetUserResponse {
    /// The user that was found. An unknown ID gives an error, not `None`.
    pub user: Option<User>,
}

/// A user.
#[derive(Clone, Debug)]
pub struct User {
    /// The ID, which is unique within a service.
    pub id: String,
    /// The name, which must not be empty.
    pub name: String,
    /// The e-mail.
    pub email: String,
}

/// A request to create a user.
#[derive(Clone, Debug)]
pub struct CreateUserRequest {
    /// The name, which must not be empty.
    pub name: String,
    /// The e-mail.
    pub email: String,
}

/// The response to a creation.
#[derive(Clone, Debug)]
pub struct CreateUserResponse {
    /// The new user, with its ID.
    pub user: User,
}

/// The envelope of a request (R1).
#[derive(Debug)]
pub struct Request<T> {
    message: T,
    // Add your own fields.
}

impl<T> Request<T> {
    /// Wraps a message, without metadata.
    pub fn new(message: T) -> Self {
        Self { message }
    }

    /// Returns the message.
    pub fn into_inner(self) -> T {
        self.message
    }

    /// Borrows the message.
    pub fn get_ref(&self) -> &T {
        todo!("get_ref")
    }

    /// Returns the metadata.
    pub fn metadata(&self) -> &MetadataMap {
        todo!("metadata")
    }

    /// Returns the metadata for writing.
    pub fn metadata_mut(&mut self) -> &mut MetadataMap {
        todo!("metadata_mut")
    }
}

/// The envelope of a response (R1).
#[derive(Debug)]
pub struct Response<T> {
    message: T,
    // Add your own fields.
}

impl<T> Response<T> {
    /// Wraps a message, without metadata.
    pub fn new(message: T) -> Self {
        Self { message }
    }

    /// Returns the message.
    pub fn into_inner(self) -> T {
        self.message
    }

    /// Borrows the message.
    pub fn get_ref(&self) -> &T {
        todo!("get_ref")
    }
}

/// The keys and values that accompany a message (R2).
#[derive(Debug, Clone, Default)]
pub struct MetadataMap {
    // Your choice.
}

impl MetadataMap {
    /// Creates an empty map.
    pub fn new() -> Self {
        todo!("new")
    }

    /// Replaces all values of a key with this one.
    pub fn insert(&mut self, key: &str, value: &str) {
        todo!("insert {key} {value}")
    }

    /// Returns the first value of a key.
    pub fn get(&self, key: &str) -> Option<&String> {
        todo!("get {key}")
    }
}

/// The gRPC status codes (R3).
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Code {
    /// No error.
    Ok = 0,
    /// The caller cancelled the call.
    Cancelled = 1,
    /// An error without further information.
    Unknown = 2,
    /// The request is invalid.
    InvalidArgument = 3,
    /// The deadline has passed.
    DeadlineExceeded = 4,
    /// The requested entity does not exist.
    NotFound = 5,
    /// The entity to create already exists.
    AlreadyExists = 6,
    /// The caller lacks permission.
    PermissionDenied = 7,
    /// The server does not know this method.
    Unimplemented = 12,
    /// The server failed internally.
    Internal = 13,
    /// No server answers.
    Unavailable = 14,
    /// The caller has not identified itself.
    Unauthenticated = 16,
}

/// The reason why a call has no response (R3).
#[derive(Debug, Clone)]
pub struct Status {
    // Your choice.
}

impl Status {
    /// Creates a status from a code and a message.
    pub fn new(code: Code, msg: impl Into<String>) -> Self {
        todo!("new {code:?} {}", msg.into())
    }

    /// Creates a `NotFound` status.
    pub fn not_found(msg: impl Into<String>) -> Self {
        Self::new(Code::NotFound, msg)
    }

    /// Creates an `InvalidArgument` status.
    pub fn invalid_argument(msg: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, msg)
    }

    /// Creates an `Internal` status.
    pub fn internal(msg: impl Into<String>) -> Self {
        Self::new(Code::Internal, msg)
    }

    /// Creates an `AlreadyExists` status.
    pub fn already_exists(msg: impl Into<String>) -> Self {
        Self::new(Code::AlreadyExists, msg)
    }

    /// Creates an `Unauthenticated` status.
    pub fn unauthenticated(msg: impl Into<String>) -> Self {
        Self::new(Code::Unauthenticated, msg)
    }

    /// Returns the code.
    pub fn code(&self) -> Code {
        todo!("code")
    }

    /// Returns the message.
    pub fn message(&self) -> &str {
        todo!("message")
    }
}

/// The service: one method for each `rpc` (R4 to R6).
pub trait UserService: Send + Sync + 'static {
    /// Returns the user with this ID, or `NotFound`.
    fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> impl Future<Output = Result<Response<GetUserResponse>, Status>> + Send;

    /// Stores and returns a user with a new ID. An empty name gives `InvalidArgument`.
    fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> impl Future<Output = Result<Response<CreateUserResponse>, Status>> + Send;
}

/// A service that keeps its users in memory.
pub struct UserServiceServer {
    // Your choice.
}

impl UserServiceServer {
    /// Creates a service without users.
    #[expect(clippy::new_without_default, reason = "`Default` is optional")]
    pub fn new() -> Self {
        todo!("new")
    }
}

impl UserService for UserServiceServer {
    async fn get_user(&self, req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        todo!("get_user {req:?}")
    }

    async fn create_user(&self, req: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        todo!("create_user {req:?}")
    }
}

/// The entry point for building a server.
pub struct Server;

impl Server {
    /// Returns a builder without services.
    pub fn builder() -> ServerBuilder {
        todo!("builder")
    }
}

/// A server that is not serving yet (R7).
pub struct ServerBuilder {
    // Your choice.
}

impl ServerBuilder {
    /// Adds a service.
    pub fn add_service<S: Send + Sync + 'static>(self, s: S) -> Self {
        let _ = s;
        todo!("add_service")
    }

    /// Starts serving at `host:port`.
    pub async fn serve(self, addr: &str) -> Result<(), Status> {
        todo!("serve {addr}")
    }
}

/// A client of the service at an address (R7, R8).
pub struct UserServiceClient {
    /// The argument of `connect`.
    pub endpoint: String,
    // Your choice.
}

impl UserServiceClient {
    /// Creates a client of `http://host:port`.
    pub async fn connect(endpoint: &str) -> Result<Self, Status> {
        todo!("connect {endpoint}")
    }

    /// Calls the service's `get_user`.
    pub async fn get_user(&self, req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        todo!("get_user {req:?}")
    }
}

// Extensions. The statement says whether they count.

/// The work of a `build.rs`: reading service definitions.
pub mod build {
    use std::io;

    /// Reads a `.proto` file, and fails if the file does not exist (extension).
    pub fn compile_protos(path: &str) -> Result<(), io::Error> {
        todo!("compile_protos {path}")
    }
}

impl MetadataMap {
    /// Adds a value to a key (extension).
    pub fn append(&mut self, key: &str, value: &str) {
        todo!("append {key} {value}")
    }

    /// Returns all values of a key, in order (extension).
    pub fn get_all(&self, key: &str) -> Vec<&str> {
        todo!("get_all {key}")
    }
}

impl<T> Response<T> {
    /// Returns the metadata (extension).
    pub fn metadata(&self) -> &MetadataMap {
        todo!("metadata")
    }
}

impl UserServiceClient {
    /// Calls the service's `create_user` (extension).
    pub async fn create_user(&self, req: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        todo!("create_user {req:?}")
    }
}
