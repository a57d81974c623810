//! Decides whether a request comes from the marking page, and from which marker.
//!
//! Every user of the machine can connect to the loopback interface, and every web page can make a
//! marker's browser do so. A token is therefore required in a header. It is never in a cookie,
//! which browsers send to all ports of a host, and never on a command line, which others can read.

use hyper::header::{HOST, ORIGIN};
use hyper::{HeaderMap, Method, StatusCode};

use crate::links;
use crate::marker::{Marker, Role};
use crate::public_url::PublicUrl;
use crate::token::Token;
use moulinette_cohort::decisions::marking::{Links, MarkerName};
use moulinette_model::locale::tr;

/// The names under which a browser may reach the server without a proxy.
const LOOPBACK_HOSTS: [&str; 3] = ["127.0.0.1", "localhost", "[::1]"];

/// The header in which a reverse proxy names the scheme that the browser used.
const FORWARDED_SCHEME: &str = "x-forwarded-proto";

/// The person who started the server. The token is new at every start, and is never stored.
pub(crate) struct Instructor {
    pub(crate) name: MarkerName,
    pub(crate) token: Token,
}

/// The reason why a request gets no reply from a class. The message is in the current language.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    #[error("{}", tr!("marking-error-host"))]
    Host,
    #[error("{}", tr!("marking-error-origin"))]
    Origin,
    #[error("{}", tr!("marking-error-token"))]
    Token,
    #[error("{}", tr!("marking-error-instructors-name"))]
    NameOfInstructor,
    #[error("{}", tr!("marking-error-too-many"))]
    TooManyRequests,
    #[error("{}", tr!("marking-error-links"))]
    UnreadableLinks,
    #[error("{}", tr!("marking-error-no-page"))]
    UnknownPath,
    #[error("{}", tr!("marking-error-too-long"))]
    LargeBody,
    #[error("{}", tr!("marking-error-incomplete"))]
    IncompleteBody,
    #[error("{}", tr!("marking-error-bug"))]
    Panic,
}

impl Refusal {
    pub(crate) fn status(self) -> StatusCode {
        match self {
            Self::Host | Self::Origin | Self::NameOfInstructor => StatusCode::FORBIDDEN,
            Self::Token => StatusCode::UNAUTHORIZED,
            Self::TooManyRequests => StatusCode::TOO_MANY_REQUESTS,
            Self::UnreadableLinks => StatusCode::SERVICE_UNAVAILABLE,
            Self::UnknownPath => StatusCode::NOT_FOUND,
            Self::LargeBody => StatusCode::PAYLOAD_TOO_LARGE,
            Self::IncompleteBody => StatusCode::REQUEST_TIMEOUT,
            Self::Panic => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

/// Returns the marker whose token is in `headers`.
pub(crate) fn identify(
    headers: &HeaderMap,
    instructor: &Instructor,
    links: &Links,
) -> Result<Marker, Refusal> {
    let token = Token::from_headers(headers).ok_or(Refusal::Token)?;
    if token.digest() == instructor.token.digest() {
        return Ok(Marker {
            name: instructor.name.clone(),
            role: Role::Instructor,
        });
    }

    // Two markers with one name would replace each other's points.
    let name = links::find_assistant(links, &token).ok_or(Refusal::Token)?;
    if *name == instructor.name {
        return Err(Refusal::NameOfInstructor);
    }

    Ok(Marker {
        name: name.clone(),
        role: Role::Assistant,
    })
}

/// Fails if the request names another host, or was made by a page of another origin. `public` is
/// the URL of the reverse proxy, if there is one.
pub(crate) fn require_same_origin(
    method: &Method,
    headers: &HeaderMap,
    public: Option<&PublicUrl>,
) -> Result<(), Refusal> {
    // Refuse DNS rebinding: a site can point its own name at 127.0.0.1, and its requests would then
    // have the same origin.
    let own_origin = find_own_origin(headers, public).ok_or(Refusal::Host)?;

    // Browsers leave out the `Origin` header only from requests that read.
    let is_allowed = match headers.get(ORIGIN) {
        Some(origin) => *origin == own_origin,
        None => method == Method::GET,
    };
    if is_allowed {
        Ok(())
    } else {
        Err(Refusal::Origin)
    }
}

/// Returns the origin that the page has at the host in `headers`, or `None` if the page is not
/// served at that host.
fn find_own_origin(headers: &HeaderMap, public: Option<&PublicUrl>) -> Option<String> {
    let host = headers.get(HOST)?.to_str().ok()?;

    if let Some(public) = public {
        let scheme = headers.get(FORWARDED_SCHEME);
        let is_unencrypted = scheme.is_some_and(|scheme| scheme != "https");
        if host.eq_ignore_ascii_case(public.host()) && !is_unencrypted {
            return Some(public.origin());
        }

        // The loopback names are only for clients that connect directly.
        if scheme.is_some() {
            return None;
        }
    }
    is_loopback(host).then(|| format!("http://{host}"))
}

/// Returns whether the `Host` header `host` names the loopback interface. Any port is accepted,
/// because an SSH tunnel may listen on a different port than the server.
fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    LOOPBACK_HOSTS.contains(&name)
}
