//! An in-process imitation of tonic.
use std::any::Any;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

#[derive(Clone, Debug)]
pub struct GetUserRequest {
    pub user_id: String,
}

#[derive(Clone, Debug)]
pub struct GetUserResponse {
    pub user: Option<User>,
}

#[derive(Clone, Debug)]
pub struct User {
    pub id: String,
    pub name: String,
    pub email: String,
}

#[derive(Clone, Debug)]
pub struct CreateUserRequest {
    pub name: String,
    pub email: String,
}

#[derive(Clone, Debug)]
pub struct CreateUserResponse {
    pub user: User,
}

pub trait UserService: Send + Sync + 'static {
    fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> impl std::future::Future<Output = Result<Response<GetUserResponse>, Status>> + Send;
    fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> impl std::future::Future<Output = Result<Response<CreateUserResponse>, Status>> + Send;
}

#[derive(Debug)]
pub struct Request<T> {
    message: T,
    metadata: MetadataMap,
}

impl<T> Request<T> {
    pub fn new(message: T) -> Self {
        Self {
            message,
            metadata: MetadataMap::new(),
        }
    }
    pub fn into_inner(self) -> T {
        self.message
    }
    pub fn get_ref(&self) -> &T {
        &self.message
    }
    pub fn metadata(&self) -> &MetadataMap {
        &self.metadata
    }
    pub fn metadata_mut(&mut self) -> &mut MetadataMap {
        &mut self.metadata
    }
}

#[derive(Debug)]
pub struct Response<T> {
    message: T,
    metadata: MetadataMap,
}

impl<T> Response<T> {
    pub fn new(message: T) -> Self {
        Self {
            message,
            metadata: MetadataMap::new(),
        }
    }
    pub fn into_inner(self) -> T {
        self.message
    }
    pub fn get_ref(&self) -> &T {
        &self.message
    }
}

impl<T> Response<T> {
    pub fn metadata(&self) -> &MetadataMap {
        &self.metadata
    }
}

/// Choice: keys are case-insensitive, as in gRPC.
#[derive(Debug, Clone, Default)]
pub struct MetadataMap {
    entries: BTreeMap<String, String>,
}

impl MetadataMap {
    pub fn new() -> Self {
        Self::default()
    }
    pub fn insert(&mut self, key: &str, value: &str) {
        self.entries.insert(key.to_ascii_lowercase(), value.into());
    }
    pub fn get(&self, key: &str) -> Option<&String> {
        self.entries.get(&key.to_ascii_lowercase())
    }
}

#[derive(Debug, Clone)]
pub struct Status {
    code: Code,
    message: String,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Code {
    Ok = 0,
    Cancelled = 1,
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    AlreadyExists = 6,
    PermissionDenied = 7,
    Unauthenticated = 16,
    Internal = 13,
    Unavailable = 14,
    Unimplemented = 12,
}

impl Status {
    pub fn new(code: Code, msg: impl Into<String>) -> Self {
        Self {
            code,
            message: msg.into(),
        }
    }
    pub fn not_found(msg: impl Into<String>) -> Self {
        Self::new(Code::NotFound, msg)
    }
    pub fn invalid_argument(msg: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, msg)
    }
    pub fn internal(msg: impl Into<String>) -> Self {
        Self::new(Code::Internal, msg)
    }
    pub fn already_exists(msg: impl Into<String>) -> Self {
        Self::new(Code::AlreadyExists, msg)
    }
    pub fn unauthenticated(msg: impl Into<String>) -> Self {
        Self::new(Code::Unauthenticated, msg)
    }
    pub fn code(&self) -> Code {
        self.code
    }
    pub fn message(&self) -> &str {
        &self.message
    }
}

// Choice: a std mutex and random identifiers.
#[derive(Clone, Default)]
pub struct UserServiceServer {
    directory: Arc<Mutex<BTreeMap<String, User>>>,
}

impl UserServiceServer {
    pub fn new() -> Self {
        Self::default()
    }
}

fn poisoned<E>(_: E) -> Status {
    Status::internal("Lock poisoned")
}

impl UserService for UserServiceServer {
    async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status> {
        let directory = self.directory.lock().map_err(poisoned)?;
        let user = directory
            .get(&req.get_ref().user_id)
            .ok_or_else(|| Status::not_found("User not found"))?;
        Ok(Response::new(GetUserResponse {
            user: Some(user.clone()),
        }))
    }

    async fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status> {
        let CreateUserRequest { name, email } = req.into_inner();
        // Choice: a blank name counts as missing.
        if name.trim().is_empty() {
            return Err(Status::invalid_argument("Name required"));
        }
        let user = User {
            id: format!("{:032x}", rand::random::<u128>()),
            name,
            email,
        };
        self.directory
            .lock()
            .map_err(poisoned)?
            .insert(user.id.clone(), user.clone());
        Ok(Response::new(CreateUserResponse { user }))
    }
}

type Services = Vec<Box<dyn Any + Send + Sync>>;

// Choice: a table of addresses stands in for the network.
static NETWORK: Mutex<BTreeMap<String, Services>> = Mutex::new(BTreeMap::new());

fn authority(address: &str) -> Result<String, Status> {
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    if rest.is_empty() || rest.contains(char::is_whitespace) {
        return Err(Status::invalid_argument("Malformed address"));
    }
    Ok(rest
        .trim_end_matches('/')
        .replace("localhost:", "127.0.0.1:"))
}

pub struct Server;

impl Server {
    pub fn builder() -> ServerBuilder {
        ServerBuilder {
            services: Vec::new(),
        }
    }
}

pub struct ServerBuilder {
    services: Services,
}

impl ServerBuilder {
    pub fn add_service<S: Send + Sync + 'static>(mut self, s: S) -> Self {
        self.services.push(Box::new(s));
        self
    }

    /// Publishes the services and returns.
    pub async fn serve(self, addr: &str) -> Result<(), Status> {
        NETWORK
            .lock()
            .map_err(poisoned)?
            .insert(authority(addr)?, self.services);
        println!("Serving on {addr}");
        Ok(())
    }
}

pub struct UserServiceClient {
    endpoint: String,
}

impl UserServiceClient {
    /// Choice: lazy; without a server, it is the calls that fail.
    pub async fn connect(endpoint: &str) -> Result<Self, Status> {
        authority(endpoint)?;
        Ok(Self {
            endpoint: endpoint.into(),
        })
    }

    pub async fn get_user(
        &self,
        req: Request<GetUserRequest>,
    ) -> Result<Response<GetUserResponse>, Status> {
        self.resolve()?.get_user(req).await
    }

    pub async fn create_user(
        &self,
        req: Request<CreateUserRequest>,
    ) -> Result<Response<CreateUserResponse>, Status> {
        self.resolve()?.create_user(req).await
    }

    fn resolve(&self) -> Result<UserServiceServer, Status> {
        let network = NETWORK.lock().map_err(poisoned)?;
        let services = network
            .get(&authority(&self.endpoint)?)
            .ok_or_else(|| Status::new(Code::Unavailable, "No server"))?;
        services
            .iter()
            .find_map(|s| s.downcast_ref::<UserServiceServer>())
            .cloned()
            .ok_or_else(|| Status::new(Code::Unimplemented, "No user service"))
    }
}

pub mod build {
    pub fn compile_protos(path: &str) -> Result<(), std::io::Error> {
        println!("tonic_build::compile_protos(\"{}\")", path);
        Ok(())
    }
}
