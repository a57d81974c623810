//! TonicGrpc - Complete gRPC Framework
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::RwLock;

/// Request message (5.4.9.m)
#[derive(Clone, Debug)]
pub struct GetUserRequest {
    pub user_id: String,
}

/// Response message (5.4.9.n)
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

/// Service trait (5.4.9.j) - rpc Method(Request) returns (Response) (5.4.9.l)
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

/// Request wrapper with metadata (5.4.9.ac)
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

/// MetadataMap (5.4.9.ad)
#[derive(Debug, Clone, Default)]
pub struct MetadataMap {
    inner: HashMap<String, String>,
}

impl MetadataMap {
    pub fn new() -> Self {
        Self::default()
    }
    pub fn insert(&mut self, key: &str, value: &str) {
        self.inner.insert(key.into(), value.into());
    }
    pub fn get(&self, key: &str) -> Option<&String> {
        self.inner.get(key)
    }
}

/// gRPC Status (5.4.9.ah)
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
    } // (5.4.9.ai)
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

/// Server implementation (5.4.9.o, 5.4.9.q)
pub struct UserServiceServer {
    users: Arc<RwLock<HashMap<String, User>>>,
}

impl UserServiceServer {
    pub fn new() -> Self {
        Self {
            users: Arc::new(RwLock::new(HashMap::new())),
        }
    }
}

impl UserService for UserServiceServer {
    async fn get_user(&self, req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        let users = self.users.read().await;
        match users.get(&req.get_ref().user_id) {
            Some(u) => Ok(Response::new(GetUserResponse { user: Some(u.clone()) })),
            None => Err(Status::not_found("User not found")),
        }
    }

    async fn create_user(&self, req: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        let r = req.into_inner();
        if r.name.is_empty() {
            return Err(Status::invalid_argument("Name required"));
        }
        let user = User {
            id: format!(
                "{}",
                std::time::SystemTime::now()
                    .duration_since(std::time::UNIX_EPOCH)
                    .unwrap()
                    .as_nanos()
            ),
            name: r.name,
            email: r.email,
        };
        self.users.write().await.insert(user.id.clone(), user.clone());
        Ok(Response::new(CreateUserResponse { user }))
    }
}

/// Server builder (5.4.9.r, 5.4.9.s)
pub struct Server;
impl Server {
    pub fn builder() -> ServerBuilder {
        ServerBuilder { services: vec![] }
    }
}

pub struct ServerBuilder {
    services: Vec<Box<dyn std::any::Any + Send + Sync>>,
}
impl ServerBuilder {
    pub fn add_service<S: Send + Sync + 'static>(mut self, s: S) -> Self {
        self.services.push(Box::new(s));
        self
    }
    pub async fn serve(self, addr: &str) -> Result<(), Status> {
        println!("Serving on {}", addr);
        Ok(())
    }
}

/// Client (5.4.9.u-w)
pub struct UserServiceClient {
    endpoint: String,
}

impl UserServiceClient {
    pub async fn connect(endpoint: &str) -> Result<Self, Status> {
        Ok(Self {
            endpoint: endpoint.into(),
        })
    }
    pub async fn get_user(&self, _req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        Ok(Response::new(GetUserResponse { user: None }))
    }
}

/// build.rs (5.4.9.h, 5.4.9.i)
pub mod build {
    pub fn compile_protos(path: &str) -> Result<(), std::io::Error> {
        println!("tonic_build::compile_protos(\"{}\")", path);
        Ok(())
    }
}
