//! The HTTP server. It checks each request, serves the files of the page, and passes the page's
//! calls to a handler.
//!
//! No part of a request ever becomes a path on disk. The page's files are compiled in, and everything
//! about the class is a call: `POST /api` with a JSON body.

use std::convert::Infallible;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt, Full, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};

use crate::access::{self, Refusal, Token};
use crate::assets;
use crate::marker::{Marker, Role};
use moulinette_cohort::marking::MarkerName;

/// The largest body of a call, in bytes.
const MAX_BODY_BYTES: usize = 1 << 20;
/// The time to wait after a connection could not be accepted, as when no file descriptor is free.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The content security policy. It lets the page load only its own files, even if some text were
/// not escaped.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// The headers of every response.
const HEADERS: [(&str, &str); 6] = [
    ("content-security-policy", POLICY),
    ("cache-control", "no-store"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
];

/// A function that takes the sender and the body of an authorised API request, and returns the
/// status and the JSON of the response. The function may block.
pub(crate) type Handler = dyn Fn(&Marker, &[u8]) -> (StatusCode, String) + Send + Sync;

type Reply = Response<Full<Bytes>>;

/// A socket on the loopback interface, with the token that admits requests.
pub struct Server {
    listener: std::net::TcpListener,
    address: SocketAddr,
    instructor: Marker,
    token: Token,
}

/// The state that all connections share.
struct Site {
    instructor: Marker,
    token: Token,
    handler: Box<Handler>,
}

impl Server {
    /// Listens on `port` of 127.0.0.1, or on a free port if it is 0.
    pub fn bind(port: u16, instructor: MarkerName) -> io::Result<Self> {
        let listener = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        listener.set_nonblocking(true)?;

        Ok(Self {
            address: listener.local_addr()?,
            listener,
            instructor: Marker {
                name: instructor,
                role: Role::Instructor,
            },
            token: Token::generate()?,
        })
    }

    /// Returns the port that the server listens on.
    pub fn port(&self) -> u16 {
        self.address.port()
    }

    /// Returns the URL that the marker opens. The token follows the `#`, in the part of a URL that
    /// browsers never send to a server.
    pub fn url(&self) -> String {
        format!("http://{}/#token={}", self.address, self.token.to_hex())
    }

    /// Accepts connections until the future is dropped.
    pub(crate) async fn accept(self, handler: Box<Handler>) -> io::Result<()> {
        let listener = TcpListener::from_std(self.listener)?;
        let site = Arc::new(Site {
            instructor: self.instructor,
            token: self.token,
            handler,
        });

        loop {
            match listener.accept().await {
                Ok((stream, _)) => drop(tokio::spawn(serve_connection(stream, Arc::clone(&site)))),
                Err(_) => tokio::time::sleep(ACCEPT_PAUSE).await,
            }
        }
    }
}

/// Answers the requests of one connection. A broken connection concerns only the client, so its
/// error is ignored.
async fn serve_connection(stream: TcpStream, site: Arc<Site>) {
    let _ = stream.set_nodelay(true);
    let service = service_fn(|request| respond(request, Arc::clone(&site)));

    // With a timer, hyper closes connections that send no request.
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new());
    let _ = builder
        .serve_connection(TokioIo::new(stream), service)
        .await;
}

async fn respond(request: Request<Incoming>, site: Arc<Site>) -> Result<Reply, Infallible> {
    let mut response = match route(request, site).await {
        Ok(response) => response,
        Err(refusal @ Refusal::Token) => failure(StatusCode::UNAUTHORIZED, refusal),
        Err(refusal) => failure(StatusCode::FORBIDDEN, refusal),
    };

    for (name, value) in HEADERS {
        let value = HeaderValue::from_static(value);
        response.headers_mut().insert(name, value);
    }
    Ok(response)
}

async fn route(request: Request<Incoming>, site: Arc<Site>) -> Result<Reply, Refusal> {
    access::require_same_origin(request.method(), request.headers())?;

    // These files are the same for every class, so they need no token.
    let path = request.uri().path();
    if request.method() == Method::GET
        && let Some((media_type, text)) = assets::find(path)
    {
        return Ok(reply(StatusCode::OK, media_type, text));
    }

    site.token.require(request.headers())?;
    if request.method() != Method::POST || path != "/api" {
        return Ok(failure(StatusCode::NOT_FOUND, "there is no such page"));
    }
    Ok(call(request.into_body(), site).await)
}

async fn call(body: Incoming, site: Arc<Site>) -> Reply {
    let Ok(body) = Limited::new(body, MAX_BODY_BYTES).collect().await else {
        return failure(StatusCode::PAYLOAD_TOO_LARGE, "the text is too long");
    };

    let work = move || (site.handler)(&site.instructor, &body.to_bytes());
    match tokio::task::spawn_blocking(work).await {
        Ok((status, json)) => reply(status, "application/json", json),
        Err(panic) => failure(StatusCode::INTERNAL_SERVER_ERROR, panic),
    }
}

/// Returns the JSON body of the response to a failed call: `{"error": REASON}`.
pub(crate) fn describe_failure(reason: impl ToString) -> String {
    serde_json::json!({ "error": reason.to_string() }).to_string()
}

fn failure(status: StatusCode, reason: impl ToString) -> Reply {
    reply(status, "application/json", describe_failure(reason))
}

fn reply(status: StatusCode, media_type: &'static str, body: impl Into<Bytes>) -> Reply {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;

    let media_type = HeaderValue::from_static(media_type);
    response.headers_mut().insert(CONTENT_TYPE, media_type);
    response
}
