//! `AuthInterceptor`, alone and in a server.

use super::tasks::titled;
use super::{Authenticate, Client, await_response, client, from_tonic, lock, start_built};
use ex08::{AuthError, AuthInterceptor, Claims, GrpcServerBuilder, GrpcServerConfig, Interceptor, TokenValidator};
use ex08_protocol::{Code, Validity};
use std::sync::{Arc, Mutex};
use tonic::Request;

/// A Unix time that is far in the future, whether it is read as seconds or milliseconds.
const FAR_FUTURE: i64 = 4_000_000_000_000;

/// Gives the result that the script has set, whatever the token.
struct Validator(Arc<Mutex<Validity>>);

impl TokenValidator for Validator {
    fn validate(&self, token: &str) -> Result<Claims, AuthError> {
        match *lock(&self.0) {
            Validity::Valid => Ok(Claims {
                subject: token.to_owned(),
                roles: vec!["admin".into(), "user".into()],
                expires_at: FAR_FUTURE,
            }),
            Validity::Invalid => Err(AuthError::InvalidToken("unknown token".into())),
            Validity::Expired => Err(AuthError::TokenExpired),
            Validity::Insufficient => Err(AuthError::InsufficientPermissions),
        }
    }
}

/// Returns a request for `message`, with `header` as its `authorization`.
fn with_header<T>(message: T, header: Option<String>) -> Request<T> {
    let mut request = Request::new(message);
    if let Some(header) = header
        && let Ok(value) = header.parse()
    {
        request.metadata_mut().insert("authorization", value);
    }
    request
}

/// Creates an `AuthInterceptor` whose validator follows `validity`. Returns a function that passes
/// one request to that interceptor.
pub(super) fn new_interceptor(validity: &Arc<Mutex<Validity>>) -> Authenticate {
    let interceptor = AuthInterceptor::new(Arc::new(Validator(Arc::clone(validity))));
    Box::new(move |header| intercept(&interceptor, header))
}

/// Passes a request with `header` to `interceptor`.
fn intercept(interceptor: &AuthInterceptor, header: Option<String>) -> Code {
    let mut request = with_header((), header);
    match interceptor.intercept_request(&mut request) {
        Ok(()) => Code::Ok,
        Err(status) => from_tonic(status.code()),
    }
}

/// Starts a server with an `AuthInterceptor` whose validator follows `validity`. Returns a client.
pub(super) async fn start_server(config: GrpcServerConfig, validity: &Arc<Mutex<Validity>>) -> Client {
    let interceptor = AuthInterceptor::new(Arc::new(Validator(Arc::clone(validity))));
    let builder = GrpcServerBuilder::new(config.clone()).with_interceptor(interceptor);
    client(start_built(builder, &config).await)
}

/// Returns whether `CreateTask` succeeds with this `authorization` header.
pub(super) async fn is_served(client: &mut Client, header: Option<String>) -> bool {
    let request = with_header(titled("a".into()), header);
    await_response(client.create_task(request)).await.is_ok()
}
