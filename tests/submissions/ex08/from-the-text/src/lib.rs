//! A small gRPC framework around an in-memory task service.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::marker::PhantomData;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, broadcast};
use tokio_stream::{Stream, StreamExt, wrappers::BroadcastStream};
use tonic::transport::server::{Connected, TcpConnectInfo, TcpIncoming};
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Code, Request, Response, Status, Streaming};

use proto::task_service_server::{TaskService, TaskServiceServer};
use proto::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent,
    TaskStatus, TaskUpdate, WatchTaskRequest,
};

pub mod proto {
    tonic::include_proto!("taskservice");

    pub const DESCRIPTORS: &[u8] = tonic::include_file_descriptor_set!("task_service");
}

const WATCH_CAPACITY: usize = 256;

#[derive(Debug, Clone)]
pub struct GrpcServerConfig {
    pub listen_addr: String,
    pub enable_reflection: bool,
    pub enable_health_check: bool,
    pub max_message_size: usize,
    pub request_timeout_ms: u64,
    pub max_concurrent_connections: usize,
}

impl Default for GrpcServerConfig {
    fn default() -> Self {
        Self {
            listen_addr: "[::1]:50051".to_string(),
            enable_reflection: true,
            enable_health_check: true,
            max_message_size: 4 * 1024 * 1024,
            request_timeout_ms: 30000,
            max_concurrent_connections: 1000,
        }
    }
}

#[derive(Debug, Clone)]
pub struct GrpcClientConfig {
    pub endpoints: Vec<String>,
    pub load_balancing: LoadBalancingStrategy,
    pub connection_pool_size: usize,
    pub connect_timeout_ms: u64,
    pub request_timeout_ms: u64,
    pub retry_policy: RetryPolicy,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LoadBalancingStrategy {
    RoundRobin,
    Random,
    LeastConnections,
    WeightedRoundRobin(Vec<u32>),
}

#[derive(Debug, Clone)]
pub struct RetryPolicy {
    pub max_retries: u32,
    pub initial_backoff_ms: u64,
    pub max_backoff_ms: u64,
    pub backoff_multiplier: f64,
    pub retryable_codes: Vec<Code>,
}

impl Default for RetryPolicy {
    fn default() -> Self {
        Self {
            max_retries: 3,
            initial_backoff_ms: 100,
            max_backoff_ms: 5000,
            backoff_multiplier: 2.0,
            retryable_codes: vec![Code::Unavailable, Code::DeadlineExceeded],
        }
    }
}

pub trait TokenValidator: Send + Sync {
    fn validate(&self, token: &str) -> Result<Claims, AuthError>;
}

#[derive(Debug, Clone)]
pub struct Claims {
    pub subject: String,
    pub roles: Vec<String>,
    pub expires_at: i64,
}

#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    #[error("Token missing")]
    MissingToken,
    #[error("Invalid token: {0}")]
    InvalidToken(String),
    #[error("Token expired")]
    TokenExpired,
    #[error("Insufficient permissions")]
    InsufficientPermissions,
}

pub trait MetricsCollector: Send + Sync {
    fn record_request(&self, method: &str, status: Code, duration_ms: u64);
    fn increment_active_requests(&self);
    fn decrement_active_requests(&self);
}

pub type ResponseStream<T> = Pin<Box<dyn Stream<Item = Result<T, Status>> + Send>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    Unknown,
    Serving,
    NotServing,
}

#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    #[error("Failed to bind: {0}")]
    BindError(String),
    #[error("Transport error: {0}")]
    TransportError(String),
    #[error("Configuration error: {0}")]
    ConfigError(String),
}

#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[error("Connection failed: {0}")]
    ConnectionFailed(String),
    #[error("All retries exhausted")]
    RetriesExhausted,
    #[error("Request timeout")]
    Timeout,
    #[error("gRPC error: {0}")]
    GrpcError(#[from] Status),
}

fn unix_now() -> i64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |d| d.as_secs() as i64)
}

pub trait Interceptor: Send + Sync {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status>;

    fn intercept_response<T>(&self, response: &mut Response<T>) -> Result<(), Status>
    where
        Self: Sized;

    fn name(&self) -> &str;

    /// Runs once for each call that this interceptor let in, however the call ends.
    fn on_finish(&self, _method: &str, _code: Code, _elapsed: Duration) {}
}

/// Makes the response hook callable on a trait object.
trait DynInterceptor: Interceptor {
    fn intercept_head(&self, head: &mut Response<()>) -> Result<(), Status>;
}

impl<I: Interceptor> DynInterceptor for I {
    fn intercept_head(&self, head: &mut Response<()>) -> Result<(), Status> {
        self.intercept_response(head)
    }
}

#[derive(Default)]
pub struct LoggingInterceptor {}

impl LoggingInterceptor {
    pub fn new() -> Self {
        Self {}
    }
}

impl Interceptor for LoggingInterceptor {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        eprintln!("request from {:?}", request.remote_addr());
        Ok(())
    }

    fn intercept_response<T>(&self, _: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "logging"
    }

    fn on_finish(&self, method: &str, code: Code, elapsed: Duration) {
        eprintln!("{method}: {code:?} after {elapsed:?}");
    }
}

pub struct AuthInterceptor {
    validator: Arc<dyn TokenValidator>,
}

impl AuthInterceptor {
    pub fn new(validator: Arc<dyn TokenValidator>) -> Self {
        Self { validator }
    }

    fn extract_token(&self, request: &Request<()>) -> Option<String> {
        let header = request.metadata().get("authorization")?.to_str().ok()?;
        let (scheme, token) = header.trim().split_once(' ')?;
        scheme
            .eq_ignore_ascii_case("bearer")
            .then(|| token.trim().to_owned())
    }
}

impl From<AuthError> for Status {
    fn from(error: AuthError) -> Self {
        match error {
            AuthError::InsufficientPermissions => Status::permission_denied(error.to_string()),
            _ => Status::unauthenticated(error.to_string()),
        }
    }
}

impl Interceptor for AuthInterceptor {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let token = self.extract_token(request).ok_or(AuthError::MissingToken)?;
        let claims = self.validator.validate(&token)?;
        request.extensions_mut().insert(claims);
        Ok(())
    }

    fn intercept_response<T>(&self, _: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "auth"
    }
}

pub struct MetricsInterceptor {
    metrics: Arc<dyn MetricsCollector>,
}

impl MetricsInterceptor {
    pub fn new(metrics: Arc<dyn MetricsCollector>) -> Self {
        Self { metrics }
    }
}

impl Interceptor for MetricsInterceptor {
    fn intercept_request(&self, _: &mut Request<()>) -> Result<(), Status> {
        self.metrics.increment_active_requests();
        Ok(())
    }

    fn intercept_response<T>(&self, _: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "metrics"
    }

    fn on_finish(&self, method: &str, code: Code, elapsed: Duration) {
        self.metrics
            .record_request(method, code, elapsed.as_millis() as u64);
        self.metrics.decrement_active_requests();
    }
}

/// A call in progress. Dropping it reports its outcome to the interceptors.
struct Call {
    method: &'static str,
    started: Instant,
    code: Code,
    entered: Vec<Arc<dyn DynInterceptor>>,
}

impl Call {
    fn head(&self) -> Result<Response<()>, Status> {
        let mut head = Response::new(());
        for interceptor in self.entered.iter().rev() {
            interceptor.intercept_head(&mut head)?;
        }
        Ok(head)
    }

    fn check<T>(&mut self, result: Result<T, Status>) -> Result<T, Status> {
        result.inspect_err(|status| self.code = status.code())
    }

    fn reply<T>(mut self, result: Result<T, Status>) -> Result<Response<T>, Status> {
        let message = self.check(result)?;
        let head = self.check(self.head())?;
        self.code = Code::Ok;
        Ok(head.map(|()| message))
    }

    fn stream<T: 'static>(
        mut self,
        items: ResponseStream<T>,
    ) -> Result<Response<ResponseStream<T>>, Status> {
        let head = self.check(self.head())?;
        let stream: ResponseStream<T> = Box::pin(CallStream {
            call: Some(self),
            items,
        });
        Ok(head.map(|()| stream))
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        for interceptor in self.entered.iter().rev() {
            interceptor.on_finish(self.method, self.code, self.started.elapsed());
        }
    }
}

/// Keeps a call open until its stream ends or first fails.
struct CallStream<T> {
    call: Option<Call>,
    items: ResponseStream<T>,
}

impl<T> Stream for CallStream<T> {
    type Item = Result<T, Status>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        if self.call.is_none() {
            return Poll::Ready(None);
        }
        let item = ready!(self.items.as_mut().poll_next(cx));
        let code = match &item {
            Some(Ok(_)) => return Poll::Ready(item),
            Some(Err(status)) => status.code(),
            None => Code::Ok,
        };
        if let Some(call) = &mut self.call.take() {
            call.code = code;
        }
        Poll::Ready(item)
    }
}

struct Record {
    task: Task,
    changes: Option<broadcast::Sender<Task>>,
}

#[derive(Clone, Default)]
struct Store(Arc<Mutex<HashMap<String, Record>>>);

impl Store {
    fn create(&self, request: CreateTaskRequest) -> Task {
        let mut records = self.0.lock().unwrap();
        let now = unix_now();
        let task = Task {
            // Tasks are never removed, so the count never repeats.
            id: format!("task-{}", records.len() + 1),
            title: request.title,
            description: request.description,
            status: TaskStatus::Pending.into(),
            created_at: now,
            updated_at: now,
            metadata: request.metadata,
        };
        records.insert(
            task.id.clone(),
            Record {
                task: task.clone(),
                changes: None,
            },
        );
        task
    }

    fn with<R>(&self, id: &str, action: impl FnOnce(&mut Record) -> R) -> Result<R, Status> {
        self.0
            .lock()
            .unwrap()
            .get_mut(id)
            .map(action)
            .ok_or_else(|| Status::not_found("no such task"))
    }

    fn all(&self) -> Vec<Task> {
        self.0
            .lock()
            .unwrap()
            .values()
            .map(|r| r.task.clone())
            .collect()
    }

    fn update(&self, update: TaskUpdate) -> Result<Task, Status> {
        TaskStatus::try_from(update.status)
            .map_err(|_| Status::invalid_argument("unknown status"))?;
        self.with(&update.id, |record| {
            record.task.status = update.status;
            record.task.updated_at = unix_now();
            if let Some(changes) = &record.changes {
                let _ = changes.send(record.task.clone());
            }
            record.task.clone()
        })
    }
}

fn event(task: Task) -> TaskEvent {
    TaskEvent { task: Some(task) }
}

struct Tasks {
    store: Store,
    interceptors: Vec<Arc<dyn DynInterceptor>>,
}

impl Tasks {
    fn admit<T>(&self, method: &'static str, request: Request<T>) -> Result<(Call, T), Status> {
        let (metadata, extensions, message) = request.into_parts();
        let mut head = Request::from_parts(metadata, extensions, ());
        let mut call = Call {
            method,
            started: Instant::now(),
            code: Code::Cancelled,
            entered: Vec::new(),
        };
        for interceptor in &self.interceptors {
            call.check(interceptor.intercept_request(&mut head))?;
            call.entered.push(interceptor.clone());
        }
        Ok((call, message))
    }
}

#[tonic::async_trait]
impl TaskService for Tasks {
    type ListTasksStream = ResponseStream<Task>;
    type StreamUpdatesStream = ResponseStream<TaskEvent>;
    type WatchTaskStream = ResponseStream<TaskEvent>;

    async fn create_task(
        &self,
        request: Request<CreateTaskRequest>,
    ) -> Result<Response<Task>, Status> {
        let (call, request) = self.admit("CreateTask", request)?;
        call.reply(Ok(self.store.create(request)))
    }

    async fn get_task(&self, request: Request<GetTaskRequest>) -> Result<Response<Task>, Status> {
        let (call, request) = self.admit("GetTask", request)?;
        call.reply(self.store.with(&request.id, |record| record.task.clone()))
    }

    async fn list_tasks(
        &self,
        request: Request<ListTasksRequest>,
    ) -> Result<Response<Self::ListTasksStream>, Status> {
        let (call, _) = self.admit("ListTasks", request)?;
        call.stream(Box::pin(tokio_stream::iter(self.store.all()).map(Ok)))
    }

    async fn import_tasks(
        &self,
        request: Request<Streaming<CreateTaskRequest>>,
    ) -> Result<Response<ImportSummary>, Status> {
        let (mut call, mut requests) = self.admit("ImportTasks", request)?;
        let mut ids = Vec::new();
        while let Some(request) = call.check(requests.message().await)? {
            ids.push(self.store.create(request).id);
        }
        call.reply(Ok(ImportSummary { ids }))
    }

    async fn stream_updates(
        &self,
        request: Request<Streaming<TaskUpdate>>,
    ) -> Result<Response<Self::StreamUpdatesStream>, Status> {
        let (call, updates) = self.admit("StreamUpdates", request)?;
        let store = self.store.clone();
        let events = updates.map(move |update| store.update(update?).map(event));
        call.stream(Box::pin(events))
    }

    async fn watch_task(
        &self,
        request: Request<WatchTaskRequest>,
    ) -> Result<Response<Self::WatchTaskStream>, Status> {
        let (mut call, request) = self.admit("WatchTask", request)?;
        // Snapshot and subscription share one lock, so no change falls between them.
        let (current, receiver) = call.check(self.store.with(&request.id, |record| {
            let changes = record
                .changes
                .get_or_insert_with(|| broadcast::Sender::new(WATCH_CAPACITY));
            (record.task.clone(), changes.subscribe())
        }))?;
        let later = BroadcastStream::new(receiver).map(|change| {
            change
                .map(event)
                .map_err(|lag| Status::data_loss(lag.to_string()))
        });
        call.stream(Box::pin(
            tokio_stream::once(Ok(event(current))).chain(later),
        ))
    }
}

pub struct GrpcServerBuilder {
    config: GrpcServerConfig,
    interceptors: Vec<Arc<dyn DynInterceptor>>,
}

impl GrpcServerBuilder {
    pub fn new(config: GrpcServerConfig) -> Self {
        Self {
            config,
            interceptors: Vec::new(),
        }
    }

    pub fn with_interceptor(mut self, interceptor: impl Interceptor + 'static) -> Self {
        self.interceptors.push(Arc::new(interceptor));
        self
    }

    pub fn with_reflection(mut self) -> Self {
        self.config.enable_reflection = true;
        self
    }

    pub fn with_health_check(mut self) -> Self {
        self.config.enable_health_check = true;
        self
    }

    pub async fn build(self) -> Result<GrpcServer, ServerError> {
        let Self {
            config,
            interceptors,
        } = self;
        let addr = config
            .listen_addr
            .parse()
            .map_err(|e| ServerError::ConfigError(format!("listen_addr: {e}")))?;
        if config.max_concurrent_connections == 0 {
            return Err(ServerError::ConfigError("no connection allowed".into()));
        }
        Ok(GrpcServer {
            config,
            addr,
            tasks: Tasks {
                store: Store::default(),
                interceptors,
            },
        })
    }
}

/// A socket that occupies one of the server's connection slots.
struct Connection {
    socket: TcpStream,
    _slot: OwnedSemaphorePermit,
}

impl Connected for Connection {
    type ConnectInfo = TcpConnectInfo;

    fn connect_info(&self) -> TcpConnectInfo {
        self.socket.connect_info()
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_read(cx, buf)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(cx)
    }
}

pub struct GrpcServer {
    config: GrpcServerConfig,
    addr: SocketAddr,
    tasks: Tasks,
}

impl GrpcServer {
    pub async fn serve(self) -> Result<(), ServerError> {
        self.serve_with_shutdown(std::future::pending()).await
    }

    /// Serves until `shutdown` resolves, then waits for the calls in progress.
    pub async fn serve_with_shutdown<F>(self, shutdown: F) -> Result<(), ServerError>
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let Self {
            config,
            addr,
            tasks,
        } = self;
        let slots = Arc::new(Semaphore::new(
            config
                .max_concurrent_connections
                .min(Semaphore::MAX_PERMITS),
        ));
        // Connections beyond the limit are closed at once.
        let incoming = TcpIncoming::bind(addr)
            .map_err(|e| ServerError::BindError(e.to_string()))?
            .with_nodelay(Some(true))
            .filter_map(move |accepted| {
                let _slot = slots.clone().try_acquire_owned().ok()?;
                Some(accepted.map(|socket| Connection { socket, _slot }))
            });
        let (reporter, health) = tonic_health::server::health_reporter();
        reporter.set_serving::<TaskServiceServer<Tasks>>().await;
        let reflection = tonic_reflection::server::Builder::configure()
            .register_encoded_file_descriptor_set(proto::DESCRIPTORS)
            .build_v1()
            .map_err(|e| ServerError::ConfigError(e.to_string()))?;
        let service = TaskServiceServer::new(tasks)
            .max_decoding_message_size(config.max_message_size)
            .max_encoding_message_size(config.max_message_size);
        Server::builder()
            .timeout(Duration::from_millis(config.request_timeout_ms))
            .add_service(service)
            .add_optional_service(config.enable_health_check.then_some(health))
            .add_optional_service(config.enable_reflection.then_some(reflection))
            .serve_with_incoming_shutdown(incoming, async move {
                shutdown.await;
                reporter.set_not_serving::<TaskServiceServer<Tasks>>().await;
            })
            .await
            .map_err(|e| ServerError::TransportError(e.to_string()))
    }
}

struct Backend {
    pool: Vec<Arc<Channel>>,
    weight: u64,
}

impl Backend {
    fn load(&self) -> usize {
        self.pool.iter().map(|c| Arc::strong_count(c) - 1).sum()
    }
}

pub struct GrpcClient<T> {
    config: GrpcClientConfig,
    backends: Vec<Backend>,
    turn: AtomicU64,
    _phantom: PhantomData<T>,
}

impl<T> GrpcClient<T> {
    /// Opens a pool for each reachable endpoint, and fails if there is none.
    pub async fn connect(config: GrpcClientConfig) -> Result<Self, ClientError> {
        let mut backends = Vec::new();
        let mut failure = "no usable endpoint".to_owned();
        for (i, uri) in config.endpoints.iter().enumerate() {
            let weight = match &config.load_balancing {
                LoadBalancingStrategy::WeightedRoundRobin(weights) => {
                    weights.get(i).map_or(1, |&w| u64::from(w))
                }
                _ => 1,
            };
            if weight == 0 {
                continue;
            }
            let endpoint = Endpoint::from_shared(uri.clone())
                .map_err(|e| ClientError::ConnectionFailed(e.to_string()))?
                .connect_timeout(Duration::from_millis(config.connect_timeout_ms));
            match endpoint.connect().await {
                Ok(first) => {
                    let rest = (1..config.connection_pool_size).map(|_| endpoint.connect_lazy());
                    let pool = std::iter::once(first).chain(rest).map(Arc::new).collect();
                    backends.push(Backend { pool, weight });
                }
                Err(error) => failure = format!("{uri}: {error}"),
            }
        }
        if backends.is_empty() {
            return Err(ClientError::ConnectionFailed(failure));
        }
        Ok(Self {
            config,
            backends,
            turn: AtomicU64::new(0),
            _phantom: PhantomData,
        })
    }

    /// Picks a channel, which counts as busy while the handle lives.
    pub fn channel(&self) -> Arc<Channel> {
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        let backend = match self.config.load_balancing {
            LoadBalancingStrategy::LeastConnections => {
                self.backends.iter().min_by_key(|b| b.load())
            }
            LoadBalancingStrategy::Random => self.by_ticket(RandomState::new().hash_one(turn)),
            _ => self.by_ticket(turn),
        };
        backend
            .and_then(|b| b.pool.iter().min_by_key(|c| Arc::strong_count(c)))
            .expect("connect leaves at least one channel")
            .clone()
    }

    fn by_ticket(&self, ticket: u64) -> Option<&Backend> {
        let ticket = ticket % self.backends.iter().map(|b| b.weight).sum::<u64>();
        let mut end = 0;
        self.backends.iter().find(|b| {
            end += b.weight;
            ticket < end
        })
    }

    /// The timeout applies to each attempt, and is retried like `DeadlineExceeded`.
    pub async fn call_with_retry<Req, Res, F, Fut>(
        &self,
        request: Req,
        call: F,
    ) -> Result<Res, ClientError>
    where
        F: Fn(Req) -> Fut + Clone,
        Fut: Future<Output = Result<Response<Res>, Status>>,
        Req: Clone,
    {
        let policy = &self.config.retry_policy;
        let limit = Duration::from_millis(self.config.request_timeout_ms);
        let mut backoff = policy.initial_backoff_ms as f64;
        for attempt in 0..=policy.max_retries {
            let last = attempt == policy.max_retries;
            match tokio::time::timeout(limit, call(request.clone())).await {
                Ok(Ok(response)) => return Ok(response.into_inner()),
                Ok(Err(status)) if !policy.retryable_codes.contains(&status.code()) => {
                    return Err(status.into());
                }
                Err(_) if last || !policy.retryable_codes.contains(&Code::DeadlineExceeded) => {
                    return Err(ClientError::Timeout);
                }
                _ => {}
            }
            if !last {
                let pause = (backoff as u64).min(policy.max_backoff_ms);
                tokio::time::sleep(Duration::from_millis(pause)).await;
                backoff *= policy.backoff_multiplier;
            }
        }
        Err(ClientError::RetriesExhausted)
    }
}

struct HealthEntry {
    status: HealthStatus,
    changes: broadcast::Sender<HealthStatus>,
}

impl Default for HealthEntry {
    fn default() -> Self {
        Self {
            status: HealthStatus::Unknown,
            changes: broadcast::Sender::new(WATCH_CAPACITY),
        }
    }
}

#[derive(Default)]
pub struct HealthCheckService {
    services: Mutex<HashMap<String, HealthEntry>>,
}

impl HealthCheckService {
    pub fn new() -> Self {
        Self::default()
    }

    pub async fn set_status(&self, service: &str, status: HealthStatus) {
        let mut services = self.services.lock().unwrap();
        let entry = services.entry(service.to_owned()).or_default();
        if entry.status != status {
            entry.status = status;
            let _ = entry.changes.send(status);
        }
    }

    pub async fn get_status(&self, service: &str) -> HealthStatus {
        self.services
            .lock()
            .unwrap()
            .get(service)
            .map_or(HealthStatus::Unknown, |entry| entry.status)
    }

    pub fn watch(&self, service: &str) -> broadcast::Receiver<HealthStatus> {
        self.services
            .lock()
            .unwrap()
            .entry(service.to_owned())
            .or_default()
            .changes
            .subscribe()
    }
}
