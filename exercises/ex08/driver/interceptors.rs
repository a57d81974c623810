//! Chains of interceptors, and authentication.

use super::tasks::{call, first_task, list, named};
use super::{client, code, config, from_tonic, soon, started};
use ex08::{AuthError, AuthInterceptor, Claims, GrpcServerBuilder, Interceptor, TokenValidator};
use ex08_protocol::{Auth, ChainCall, Code, Method, Rejection, Validity};
use runner::trace;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The state shared by the interceptors of a chain.
#[derive(Default)]
struct Log {
    rejection: Option<Rejection>,
    requests: Vec<u8>,
    responses: Vec<u8>,
    /// The request's `x-path` after the last interceptor that ran.
    path: String,
}

/// Logs calls, adds its position to `x-path`, and may reject.
struct Recorder {
    position: u8,
    log: Arc<Mutex<Log>>,
}

fn path(metadata: &MetadataMap) -> String {
    metadata
        .get("x-path")
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
        .to_owned()
}

impl Recorder {
    fn visit(&self, metadata: &mut MetadataMap, place: Rejection) -> Result<(), Status> {
        if let Ok(value) = format!("{}/{}", path(metadata), self.position).parse() {
            metadata.insert("x-path", value);
        }
        if lock(&self.log).rejection == Some(place) {
            return Err(Status::resource_exhausted("rejected"));
        }
        Ok(())
    }
}

impl Interceptor for Recorder {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let result = self.visit(request.metadata_mut(), Rejection::Request(self.position));
        let mut log = lock(&self.log);
        log.requests.push(self.position);
        log.path = path(request.metadata());
        result
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        ["b", "a"][usize::from(self.position % 2)]
    }

    fn intercept_metadata(&self, metadata: &mut MetadataMap) -> Result<(), Status> {
        lock(&self.log).responses.push(self.position);
        self.visit(metadata, Rejection::Response(self.position))
    }
}

/// Makes one logged call. Returns the log, the result and whether a task changed.
async fn logged_call(method: Method, count: u8, rejection: Rejection) -> (Log, Result<MetadataMap, Code>, bool) {
    let log = Arc::<Mutex<Log>>::default();
    let mut builder = GrpcServerBuilder::new(config());
    for position in 0..count {
        builder = builder.with_interceptor(Recorder {
            position,
            log: Arc::clone(&log),
        });
    }
    let mut client = client(started(builder).await);
    let id = first_task(&client).await;
    *lock(&log) = Log {
        rejection: Some(rejection),
        ..Log::default()
    };
    let result = call(&mut client, method, &id, true).await;
    let log = std::mem::take(&mut *lock(&log));
    let tasks = list(client, None).await.unwrap_or_default();
    (log, result, tasks.iter().any(|task| task.id != id || task.status != 0))
}

pub(super) async fn chain(method: Method, count: u8, rejection: Rejection) -> ChainCall {
    let (log, result, tasks_changed) = logged_call(method, count, rejection).await;
    let code = code(&result);
    // Interceptors may or may not see an error response.
    let saw_response = if result.is_ok() { log.responses } else { Vec::new() };
    trace::message("client", "server", format_args!("{method:?}"));
    for position in &log.requests {
        trace::local("server", format_args!("request at interceptor {position}"));
    }
    for position in &saw_response {
        trace::local("server", format_args!("reply at interceptor {position}"));
    }
    trace::message("server", "client", format_args!("{code:?}"));
    ChainCall {
        saw_request: log.requests,
        saw_response,
        code,
        tasks_changed,
    }
}

pub(super) async fn metadata(method: Method) -> (String, Result<String, Code>) {
    let (log, result, _) = logged_call(method, 3, Rejection::None).await;
    (log.path, result.map(|metadata| path(&metadata)))
}

/// Returns a preset result for any token.
pub(super) struct Validator(Mutex<Validity>);

impl Validator {
    pub(super) fn new() -> Arc<Self> {
        Arc::new(Self(Mutex::new(Validity::Valid)))
    }
}

impl TokenValidator for Validator {
    fn validate(&self, token: &str) -> Result<Claims, AuthError> {
        match *lock(&self.0) {
            Validity::Valid => Ok(Claims {
                subject: token.to_owned(),
                roles: vec!["writer".into(), "reader".into()],
                expires_at: 32_503_680_000,
            }),
            Validity::Invalid => Err(AuthError::InvalidToken("unknown token".into())),
            Validity::Expired => Err(AuthError::TokenExpired),
            Validity::Insufficient => Err(AuthError::InsufficientPermissions),
        }
    }
}

fn with_header<T>(message: T, header: Option<String>) -> Request<T> {
    let mut request = Request::new(message);
    if let Some(value) = header.and_then(|header| header.parse().ok()) {
        request.metadata_mut().insert("authorization", value);
    }
    request
}

pub(super) fn auth(requests: Vec<(Option<String>, Validity)>) -> Vec<Auth> {
    let validator = Validator::new();
    let interceptor = AuthInterceptor::new(Arc::<Validator>::clone(&validator));
    let mut results = Vec::new();
    for (header, validity) in requests {
        *lock(&validator.0) = validity;
        let mut request = with_header((), header);
        let code = interceptor
            .intercept_request(&mut request)
            .err()
            .map_or(Code::Ok, |status| from_tonic(status.code()));
        let claims = request
            .extensions()
            .get::<Claims>()
            .map(|claims| (claims.subject.clone(), claims.roles.clone(), claims.expires_at));
        results.push(Auth { code, claims });
    }
    results
}

pub(super) async fn authenticated_calls(requests: Vec<(Option<String>, Validity)>) -> Vec<bool> {
    let validator = Validator::new();
    let auth = AuthInterceptor::new(Arc::<Validator>::clone(&validator));
    let mut client = client(started(GrpcServerBuilder::new(config()).with_interceptor(auth)).await);
    let mut served = Vec::new();
    for (header, validity) in requests {
        *lock(&validator.0) = validity;
        served.push(
            soon(client.create_task(with_header(named("a".into()), header)))
                .await
                .is_ok(),
        );
    }
    served
}

pub(super) async fn call_without_token(health: bool, reflection: bool) -> bool {
    let mut config = config();
    config.enable_health_check = health;
    config.enable_reflection = reflection;

    let auth = AuthInterceptor::new(Validator::new());
    let mut client = client(started(GrpcServerBuilder::new(config).with_interceptor(auth)).await);
    soon(client.create_task(named("a".into()))).await.is_ok()
}
