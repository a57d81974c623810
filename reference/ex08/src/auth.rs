//! Bearer token authentication.

use std::sync::Arc;

use tonic::{Request, Response, Status};

use crate::error::AuthError;
use crate::interceptor::Interceptor;

/// Validates bearer tokens.
pub trait TokenValidator: Send + Sync {
    /// Validates `token` and returns its claims.
    ///
    /// # Errors
    ///
    /// Returns the reason if the token is rejected.
    fn validate(&self, token: &str) -> Result<Claims, AuthError>;
}

/// The claims of a validated token.
#[derive(Debug, Clone)]
pub struct Claims {
    /// The caller's identity.
    pub subject: String,
    /// The caller's roles.
    pub roles: Vec<String>,
    /// The expiry time, in seconds since the Unix epoch.
    pub expires_at: i64,
}

/// Rejects requests without a valid token.
pub struct AuthInterceptor {
    validator: Arc<dyn TokenValidator>,
}

impl AuthInterceptor {
    /// Creates an interceptor that checks tokens with `validator`.
    #[must_use]
    pub fn new(validator: Arc<dyn TokenValidator>) -> Self {
        Self { validator }
    }

    /// The token of `authorization: Bearer <token>`.
    fn extract_token(&self, request: &Request<()>) -> Option<String> {
        let header = request.metadata().get("authorization")?.to_str().ok()?;
        let (scheme, token) = header.split_once(' ')?;
        (scheme.eq_ignore_ascii_case("bearer") && !token.trim().is_empty()).then(|| token.trim().to_owned())
    }
}

impl Interceptor for AuthInterceptor {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let token = self.extract_token(request).ok_or(AuthError::MissingToken)?;
        self.validator.validate(&token)?;
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "auth"
    }
}
