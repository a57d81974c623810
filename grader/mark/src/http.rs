//! The HTTP server. It checks each request, serves the files of the page, and passes the page's
//! calls to a handler.
//!
//! A request can name no file on disk but a listed output. The page's files are compiled in, and all
//! about the class is a call: `POST /api` with a JSON body. In a folder of classes, the page and the
//! calls of each class are below `/-/KEY/`.

use std::convert::Infallible;
use std::io;
use std::net::Ipv4Addr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::header::{ACCEPT_LANGUAGE, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};

use crate::access::{self, Instructor, Refusal};
use crate::connections::{Activity, Connections};
use crate::links::LinksFile;
use crate::marker::Marker;
use crate::rate_limit::{OpenCall, RateLimiter};
use crate::token::Token;
use crate::{assets, links, outputs};
use moulinette_cohort::decisions::marking::{Links, MarkerName};
use moulinette_model::locale::{self, Language};

/// The largest head of a request, in bytes. It leaves room for the cookies of other applications.
const MAX_HEAD_BYTES: usize = 64 << 10;
/// The largest body of a call, in bytes.
const MAX_BODY_BYTES: usize = 1 << 20;
/// The time that a client has for sending the head of a request, and again for its body.
const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// The time to wait after a connection could not be accepted, as when no file descriptor is free.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The content security policy. It lets the page load only its own files, even if some text were
/// not escaped.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// The headers of every response that does not set them itself.
const HEADERS: [(&str, &str); 6] = [
    ("content-security-policy", POLICY),
    ("cache-control", "no-store"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
];

/// A function that takes the sender, the key of the class and the body of an authorised API request,
/// and returns the status and the JSON of the response. The function may block. It is called with
/// the language that the page asks for as the current language.
pub(crate) type Handler =
    dyn Fn(&Marker, Option<&str>, &[u8]) -> (StatusCode, String) + Send + Sync;

type Reply = Response<Full<Bytes>>;

/// A socket on the loopback interface, with the token that admits the instructor.
pub struct Server {
    listener: std::net::TcpListener,
    port: u16,
    instructor: Instructor,
}

/// The state that all connections share.
struct Site {
    instructor: Instructor,
    links: LinksFile,
    rate_limiter: RateLimiter,
    handler: Box<Handler>,
    is_folder: bool,
}

impl Site {
    /// Splits `path` into the key of a class, if it has one, and the path of a file or of the calls.
    fn split_path<'a>(&self, path: &'a str) -> (Option<&'a str>, &'a str) {
        if !self.is_folder {
            return (None, path);
        }
        if path == "/" {
            return (None, "/overview.html");
        }

        let below = path.strip_prefix("/-/");
        match below.and_then(|rest| rest.split_at_checked(rest.find('/')?)) {
            Some((key, rest)) => (Some(key), rest),
            None => (None, path),
        }
    }
}

impl Server {
    /// Listens on `port` of 127.0.0.1, or on a free port if it is 0. `instructor` is the marker's
    /// name of the person who starts the server.
    pub fn bind(port: u16, instructor: MarkerName) -> io::Result<Self> {
        let listener = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        listener.set_nonblocking(true)?;

        Ok(Self {
            port: listener.local_addr()?.port(),
            listener,
            instructor: Instructor {
                name: instructor,
                token: Token::generate()?,
            },
        })
    }

    /// Returns the port that the server listens on.
    pub fn port(&self) -> u16 {
        self.port
    }

    /// Returns the address that the instructor opens, which has the instructor's token. It leads
    /// through the reverse proxy at `public_url`, if that is given.
    pub fn url(&self, public_url: Option<&str>) -> String {
        let local_url = links::local_url(self.port);
        let page = public_url.unwrap_or(&local_url);
        self.instructor.token.append_to(page)
    }

    /// Accepts connections for the class or the folder of classes in `dir`, until the future is dropped.
    pub(crate) async fn accept(
        self,
        dir: &Path,
        is_folder: bool,
        handler: Box<Handler>,
    ) -> io::Result<()> {
        let listener = TcpListener::from_std(self.listener)?;
        let site = Arc::new(Site {
            instructor: self.instructor,
            links: LinksFile::open(dir),
            rate_limiter: RateLimiter::default(),
            handler,
            is_folder,
        });

        let mut connections = Connections::default();
        loop {
            let Ok((stream, _)) = listener.accept().await else {
                tokio::time::sleep(ACCEPT_PAUSE).await;
                continue;
            };
            let serve = |activity| serve_connection(stream, Arc::clone(&site), activity);
            connections.add(serve).await;
        }
    }
}

/// Answers the requests of one connection. A broken connection concerns only the client, so its
/// error is ignored.
async fn serve_connection(stream: TcpStream, site: Arc<Site>, activity: Activity) {
    let _ = stream.set_nodelay(true);
    let service = service_fn(|request| respond(request, Arc::clone(&site), activity.clone()));

    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new());
    builder.header_read_timeout(READ_TIMEOUT);
    builder.max_header_size(MAX_HEAD_BYTES);
    let _ = builder
        .serve_connection(TokioIo::new(stream), service)
        .await;
}

async fn respond(
    request: Request<Incoming>,
    site: Arc<Site>,
    activity: Activity,
) -> Result<Reply, Infallible> {
    let language = find_language(&request);
    let mut response = match route(request, site, activity).await {
        Ok(response) => response,
        Err(refusal) => locale::with(language, || failure(refusal)),
    };

    for (name, value) in HEADERS {
        let value = HeaderValue::from_static(value);
        response.headers_mut().entry(name).or_insert(value);
    }
    Ok(response)
}

/// Counts `request` against the limits of its sender, and answers it.
async fn route(
    request: Request<Incoming>,
    site: Arc<Site>,
    activity: Activity,
) -> Result<Reply, Refusal> {
    // The limits come before any use of the disk, so they go by the links as they were last read.
    let cached_links = site.links.cached();
    let known_sender = access::identify(request.headers(), &site.instructor, &cached_links).ok();
    let name = known_sender.as_ref().map(|marker| &marker.name);

    // All requests without a token share one limit. The page's files are still served beyond that
    // limit, or one client could keep all markers from loading the page. Like a refusal, such a
    // response comes from memory.
    let Some(open_call) = site.rate_limiter.admit(name, Instant::now()) else {
        let (_, path) = site.split_path(find_path(&request, &cached_links)?);
        return find_asset(request.method(), path).ok_or(Refusal::TooManyRequests);
    };

    if known_sender.is_none() {
        return answer(request, open_call, site).await;
    }

    activity.begin_call();
    let response = answer(request, open_call, site).await;
    activity.end_call();
    response
}

/// Answers a request that is within the limits.
async fn answer(
    request: Request<Incoming>,
    open_call: OpenCall,
    site: Arc<Site>,
) -> Result<Reply, Refusal> {
    // The links are read for each request, so that a revoked link stops working at once.
    let links = site.links.read().await.ok_or(Refusal::UnreadableLinks)?;

    let (class, path) = site.split_path(find_path(&request, &links)?);
    if let Some(asset) = find_asset(request.method(), path) {
        return Ok(asset);
    }

    let sender = access::identify(request.headers(), &site.instructor, &links)?;
    if request.method() != Method::POST || path != "/api" {
        return Err(Refusal::UnknownPath);
    }
    let class = class.map(str::to_owned);
    call(request, sender, class, open_call, site).await
}

/// Returns the language that the page is shown in. A request that is refused has no class whose
/// language could be used.
fn find_language(request: &Request<Incoming>) -> Language {
    let header = request.headers().get(ACCEPT_LANGUAGE);
    let code = header.and_then(|value| value.to_str().ok());
    code.and_then(Language::from_code).unwrap_or_default()
}

/// Returns the path of `request`, without the path of the reverse proxy. Fails if the request has
/// a foreign host or origin.
fn find_path<'a>(request: &'a Request<Incoming>, links: &Links) -> Result<&'a str, Refusal> {
    let public_url = links::public_url(links);
    access::require_same_origin(request.method(), request.headers(), public_url.as_ref())?;

    let path = request.uri().path();
    Ok(match &public_url {
        Some(url) => url.strip_prefix(path),
        None => path,
    })
}

/// Returns the response to a request for one of the page's files. These files are the same for
/// every class, so they need no token.
fn find_asset(method: &Method, path: &str) -> Option<Reply> {
    if method != Method::GET {
        return None;
    }

    if let Some(page) = outputs::find_viewer(path) {
        let mut response = reply(StatusCode::OK, "text/html; charset=utf-8", page);
        let policy = HeaderValue::from_static(&outputs::POLICY);
        response
            .headers_mut()
            .insert(CONTENT_SECURITY_POLICY, policy);
        return Some(response);
    }

    let (media_type, text) = assets::find(path)?;
    Some(reply(StatusCode::OK, media_type, text))
}

/// Reads the body of a call, and passes it to the handler.
async fn call(
    request: Request<Incoming>,
    sender: Marker,
    class: Option<String>,
    open_call: OpenCall,
    site: Arc<Site>,
) -> Result<Reply, Refusal> {
    let language = find_language(&request);
    let reading = Limited::new(request.into_body(), MAX_BODY_BYTES).collect();
    let body = match tokio::time::timeout(READ_TIMEOUT, reading).await {
        Ok(Ok(body)) => body.to_bytes(),
        Ok(Err(error)) if error.is::<LengthLimitError>() => return Err(Refusal::LargeBody),
        _ => return Err(Refusal::IncompleteBody),
    };

    // The work goes on if the client disconnects, so the work owns the permits.
    let turn = open_call.wait_for_turn().await;
    let work = move || {
        let _permits = (open_call, turn);
        locale::with(language, || {
            (site.handler)(&sender, class.as_deref(), &body)
        })
    };
    match tokio::task::spawn_blocking(work).await {
        Ok((status, json)) => Ok(reply(status, "application/json", json)),
        // The text of a panic may quote the class, so it is only in the server's own output.
        Err(_panic) => Err(Refusal::Panic),
    }
}

/// Returns the JSON body of the response to a failed call: `{"error": REASON}`.
pub(crate) fn describe_failure(reason: impl ToString) -> String {
    serde_json::json!({ "error": reason.to_string() }).to_string()
}

fn failure(refusal: Refusal) -> Reply {
    reply(
        refusal.status(),
        "application/json",
        describe_failure(refusal),
    )
}

fn reply(status: StatusCode, media_type: &'static str, body: impl Into<Bytes>) -> Reply {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;

    let media_type = HeaderValue::from_static(media_type);
    response.headers_mut().insert(CONTENT_TYPE, media_type);
    response
}
