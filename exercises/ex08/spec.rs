//! The public tests of EX08.

use ex08::proto::task_service_client::TaskServiceClient;
use ex08::proto::{CreateTaskRequest, GetTaskRequest, ListTasksRequest, TaskStatus, TaskUpdate, WatchTaskRequest};
use ex08::{
    AuthError, AuthInterceptor, Claims, ClientError, GrpcClient, GrpcClientConfig, GrpcServerBuilder, GrpcServerConfig,
    HealthCheckService, HealthStatus, Interceptor, LoadBalancingStrategy, LoggingInterceptor, MetricsCollector,
    MetricsInterceptor, RetryPolicy, ServerError, TokenValidator,
};
use std::net::TcpListener;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::time::timeout;
use tonic::transport::Channel;
use tonic::{Code, Request, Response, Status};

/// R14: `GrpcServerConfig::default` has the values of the statement.
#[tokio::test]
async fn test_server_config_default() {
    let config = GrpcServerConfig::default();
    assert_eq!(config.listen_addr, "[::1]:50051");
    assert!(config.enable_reflection && config.enable_health_check);
}

/// R14: `RetryPolicy::default` has the values of the statement.
#[tokio::test]
async fn test_retry_policy_default() {
    let policy = RetryPolicy::default();
    assert_eq!(policy.max_retries, 3);
    assert!(policy.retryable_codes.contains(&Code::Unavailable));
}

/// R8: `get_status` and `watch` report the status that `set_status` sets.
#[tokio::test]
async fn test_health_check_service() {
    let health = HealthCheckService::new();
    assert_eq!(health.get_status("myservice").await, HealthStatus::Unknown);
    health.set_status("myservice", HealthStatus::Serving).await;
    assert_eq!(health.get_status("myservice").await, HealthStatus::Serving);
    let mut watcher = health.watch("myservice");
    health.set_status("myservice", HealthStatus::NotServing).await;
    let heard = timeout(Duration::from_secs(5), watcher.recv()).await;
    assert!(heard.is_ok());
}

/// R14: `LoadBalancingStrategy` has four variants.
#[test]
fn test_load_balancing_strategies() {
    let strategies = [
        LoadBalancingStrategy::RoundRobin,
        LoadBalancingStrategy::Random,
        LoadBalancingStrategy::LeastConnections,
        LoadBalancingStrategy::WeightedRoundRobin(vec![1, 2, 3]),
    ];
    for strategy in strategies {
        match strategy {
            LoadBalancingStrategy::RoundRobin
            | LoadBalancingStrategy::Random
            | LoadBalancingStrategy::LeastConnections => {}
            LoadBalancingStrategy::WeightedRoundRobin(weights) => assert_eq!(weights.len(), 3),
        }
    }
}

/// Accepts one token.
struct OneToken;

impl TokenValidator for OneToken {
    fn validate(&self, token: &str) -> Result<Claims, AuthError> {
        match token.trim_start_matches("Bearer ") {
            "Token-of-user123" => Ok(Claims {
                subject: "user123".to_string(),
                roles: vec!["admin".to_string(), "user".to_string()],
                expires_at: 4_000_000_000_000,
            }),
            _ => Err(AuthError::InvalidToken(token.to_string())),
        }
    }
}

/// R14: each `AuthError` has a message.
#[test]
fn test_auth_error_display() {
    let errors = [
        AuthError::MissingToken,
        AuthError::InvalidToken("bad format".to_string()),
        AuthError::TokenExpired,
        AuthError::InsufficientPermissions,
    ];
    for error in errors {
        assert!(!error.to_string().is_empty());
    }
}

/// R14: the message of `BindError` contains its reason.
#[test]
fn test_server_error_display() {
    let error = ServerError::BindError("address in use".to_string());
    assert!(error.to_string().contains("address in use"));
}

/// R14: the message of `RetriesExhausted` contains the word `retries`.
#[test]
fn test_client_error_display() {
    assert!(ClientError::RetriesExhausted.to_string().contains("retries"));
}

/// R14: the messages of `TransportError`, `ConfigError` and `ConnectionFailed` contain their
/// reason.
#[test]
fn test_errors_display_their_reason() {
    let reason = || "no route".to_string();
    assert!(ServerError::TransportError(reason()).to_string().contains("no route"));
    assert!(ServerError::ConfigError(reason()).to_string().contains("no route"));
    assert!(ClientError::ConnectionFailed(reason()).to_string().contains("no route"));
}

/// Counts requests.
struct Counting {
    name: String,
    calls: Arc<AtomicU32>,
}

impl Interceptor for Counting {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        self.calls.fetch_add(1, Ordering::SeqCst);
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        &self.name
    }
}

/// R14: a type with the three methods of the statement implements `Interceptor`.
#[tokio::test]
async fn test_interceptor_chain() {
    let calls = Arc::new(AtomicU32::new(0));
    let interceptor = Counting {
        name: "test".to_string(),
        calls: Arc::clone(&calls),
    };
    let mut request = Request::new(());
    interceptor.intercept_request(&mut request).unwrap();
    assert_eq!(calls.load(Ordering::SeqCst), 1);
}

/// R14: `Claims` has a subject and roles.
#[tokio::test]
async fn test_claims_structure() {
    let claims = Claims {
        subject: "user123".to_string(),
        roles: vec!["admin".to_string(), "user".to_string()],
        expires_at: 1_700_000_000,
    };
    assert_eq!(claims.subject, "user123");
    assert_eq!(claims.roles.len(), 2);
    assert!(claims.roles.contains(&"admin".to_string()));
}

fn client_config(endpoints: Vec<String>) -> GrpcClientConfig {
    GrpcClientConfig {
        endpoints,
        load_balancing: LoadBalancingStrategy::RoundRobin,
        connection_pool_size: 10,
        connect_timeout_ms: 5000,
        request_timeout_ms: 30_000,
        retry_policy: RetryPolicy {
            initial_backoff_ms: 1,
            ..RetryPolicy::default()
        },
    }
}

/// R14: `GrpcClientConfig` has the fields of the statement.
#[tokio::test]
async fn test_grpc_client_config() {
    let config = client_config(vec!["http://localhost:50051".to_string()]);
    assert_eq!(config.endpoints.len(), 1);
    assert_eq!(config.connection_pool_size, 10);
}

/// R14: metadata of a request can be read.
#[tokio::test]
async fn test_metadata_extraction() {
    let mut request = Request::new(());
    request.metadata_mut().insert("x-request-id", "12345".parse().unwrap());
    let id = request
        .metadata()
        .get("x-request-id")
        .map(|value| value.to_str().unwrap_or(""));
    assert_eq!(id, Some("12345"));
}

/// A socket that clients can connect to, and its URL.
fn listening() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("binding a loopback port failed");
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    (listener, endpoint)
}

/// A configuration with the address of `listener`, and without auxiliary services.
fn server_config(listener: &TcpListener) -> GrpcServerConfig {
    GrpcServerConfig {
        listen_addr: listener.local_addr().unwrap().to_string(),
        enable_reflection: false,
        enable_health_check: false,
        ..GrpcServerConfig::default()
    }
}

/// Starts a server on a free port, and returns a client.
async fn serve(set_up: impl FnOnce(GrpcServerBuilder) -> GrpcServerBuilder) -> TaskServiceClient<Channel> {
    let (listener, endpoint) = listening();
    let builder = GrpcServerBuilder::new(server_config(&listener));
    drop(listener);
    tokio::spawn(set_up(builder).build().await.unwrap().serve());

    for _ in 0..200 {
        if let Ok(client) = TaskServiceClient::connect(endpoint.clone()).await {
            return client;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    panic!("no server listens at `listen_addr`");
}

fn new_task() -> CreateTaskRequest {
    CreateTaskRequest {
        title: "learn".to_string(),
        ..CreateTaskRequest::default()
    }
}

/// R14: the module `proto` has the generated code.
#[test]
fn test_completion_is_declared() {
    let _: Option<TaskServiceClient<Channel>> = None;
}

/// R1: through a server, `get_task` reads the task that `create_task` has created.
#[tokio::test]
async fn test_unary_calls() {
    let mut client = serve(|builder| builder).await;
    let created = client.create_task(new_task()).await.unwrap().into_inner();

    let read = client.get_task(GetTaskRequest { id: created.id }).await.unwrap();
    assert_eq!(read.get_ref().title, "learn");
}

/// R2, R3, R4, R5: an imported task is listed, and its update reaches a watcher.
#[tokio::test]
async fn test_streaming_calls() {
    let mut client = serve(|builder| builder).await;
    client.import_tasks(tokio_stream::iter([new_task()])).await.unwrap();

    let mut tasks = client.list_tasks(ListTasksRequest {}).await.unwrap().into_inner();
    let id = tasks.message().await.unwrap().expect("the list is empty").id;

    let request = WatchTaskRequest { id: id.clone() };
    let mut watch = client.watch_task(request).await.unwrap().into_inner();
    let event = watch.message().await.unwrap().expect("the watch has ended");
    assert_eq!(event.task.unwrap().status(), TaskStatus::Pending);

    let update = TaskUpdate {
        id,
        status: TaskStatus::InProgress.into(),
    };
    let answers = client.stream_updates(tokio_stream::iter([update])).await.unwrap();
    for mut stream in [answers.into_inner(), watch] {
        let event = stream.message().await.unwrap().expect("the stream has ended");
        assert_eq!(event.task.unwrap().status(), TaskStatus::InProgress);
    }
}

/// R7: a server with `AuthInterceptor` rejects a call without a token, and serves a valid token.
#[tokio::test]
async fn test_authentication() {
    let mut client = serve(|builder| builder.with_interceptor(AuthInterceptor::new(Arc::new(OneToken)))).await;
    assert!(client.create_task(new_task()).await.is_err());

    let mut request = Request::new(new_task());
    let header = "Bearer Token-of-user123".parse().unwrap();
    request.metadata_mut().insert("authorization", header);
    client.create_task(request).await.unwrap();
}

/// Counts the reports of calls that have started or finished.
#[derive(Default)]
struct Reports(AtomicU32);

impl MetricsCollector for Reports {
    fn record_request(&self, _method: &str, _status: Code, _duration_ms: u64) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }

    fn increment_active_requests(&self) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }

    fn decrement_active_requests(&self) {}
}

/// R6: `LoggingInterceptor` and `MetricsInterceptor` let a call pass, and the collector is told.
#[tokio::test]
async fn test_logging_and_metrics() {
    let reports = Arc::new(Reports::default());
    let metrics = MetricsInterceptor::new(Arc::<Reports>::clone(&reports));
    let logging = LoggingInterceptor::new();
    let mut client = serve(|builder| builder.with_interceptor(logging).with_interceptor(metrics)).await;

    client.create_task(new_task()).await.unwrap();
    assert!(reports.0.load(Ordering::SeqCst) > 0, "the collector was not called");
}

/// R14: the `name` of each of the three interceptors is not empty.
#[tokio::test]
async fn test_interceptor_names() {
    assert!(!LoggingInterceptor::new().name().is_empty());
    assert!(!AuthInterceptor::new(Arc::new(OneToken)).name().is_empty());
    assert!(!MetricsInterceptor::new(Arc::new(Reports::default())).name().is_empty());
}

/// R8: `HealthCheckService` is `Send + Sync`.
#[tokio::test]
async fn test_health_is_send_and_sync() {
    let _: Box<dyn Send + Sync> = Box::new(HealthCheckService::new());
}

/// R10: `build` or `serve` fails if the address is in use.
#[tokio::test]
async fn test_address_in_use() {
    let (listener, _) = listening();
    if let Ok(server) = GrpcServerBuilder::new(server_config(&listener)).build().await {
        assert!(server.serve().await.is_err());
    }
}

/// R12: without a response, `call_with_retry` fails, but not before `request_timeout_ms`.
#[tokio::test]
async fn test_request_timeout() {
    let (_listener, endpoint) = listening();
    let mut config = client_config(vec![endpoint]);
    config.request_timeout_ms = 900;
    config.retry_policy.retryable_codes = vec![Code::Unavailable];
    let client: GrpcClient<()> = GrpcClient::connect(config).await.unwrap();
    let stalled = |_: ()| std::future::pending::<Result<Response<()>, Status>>();

    tokio::time::pause();
    let start = tokio::time::Instant::now();
    let result = timeout(Duration::from_secs(60), client.call_with_retry((), stalled)).await;
    assert!(result.expect("the call still runs after a minute").is_err());
    assert!(start.elapsed() > Duration::from_millis(450), "the call ends too early");
}

/// R12: `call_with_retry` retries after `Unavailable`, and returns the first success.
#[tokio::test]
async fn test_call_with_retry() {
    let (_listener, endpoint) = listening();
    let client: GrpcClient<()> = GrpcClient::connect(client_config(vec![endpoint])).await.unwrap();
    let attempts = Arc::new(AtomicU32::new(0));
    let counter = Arc::clone(&attempts);
    let answer = client
        .call_with_retry(20, move |request: u32| {
            let attempt = counter.fetch_add(1, Ordering::SeqCst);
            async move {
                if attempt < 2 {
                    return Err(Status::unavailable("not yet"));
                }
                Ok(Response::new(request + 1))
            }
        })
        .await;
    assert_eq!(answer.unwrap(), 21);
    assert_eq!(attempts.load(Ordering::SeqCst), 3);
}
