//! A stand-in HTTP server that sends a fixed response and records requests.
//!
//! The server treats `Host`, HTTP/1.0 and half-closed connections as etcd 3.4.16 and Consul 1.7.3
//! do.

use std::sync::{Arc, Mutex, PoisonError};

use ex29_protocol::{Answer, HttpRequest};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

const BAD_REQUEST: u16 = 400;
const REQUEST_TIMEOUT: u16 = 408;

/// The empty line between the head and the body of a message.
const END_OF_HEAD: &[u8] = b"\r\n\r\n";

/// The size of the chunks of a short body, in bytes.
const SMALL_CHUNK_BYTES: usize = 11;
/// The most bytes of a short body. A longer body has two chunks, whose sizes have several
/// hexadecimal digits.
const MAX_SHORT_BODY_BYTES: usize = 4096;
/// The size of the second chunk of a long body, in bytes.
const LAST_CHUNK_BYTES: usize = 160;

/// The requests that a server has received.
type Requests = Arc<Mutex<Vec<HttpRequest>>>;

/// A server on the loopback interface, which runs until its runtime ends.
pub(super) struct Server {
    /// The server's `host:port`.
    pub(super) address: String,
    requests: Requests,
}

impl Server {
    /// Starts a server that responds to each request with `answer`. With `None`, it is silent.
    pub(super) async fn start(answer: Option<Answer>) -> Self {
        let (listener, address) = listen_on_free_port().await;
        let requests = Requests::default();
        runner::task::spawn(accept_connections(listener, answer, Arc::clone(&requests)));
        Self { address, requests }
    }

    /// Returns the requests received so far.
    pub(super) fn requests(&self) -> Vec<HttpRequest> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Returns the `host:port` of a port that has just been closed.
pub(super) async fn closed_port() -> String {
    let (listener, address) = listen_on_free_port().await;
    drop(listener);
    address
}

/// Listens on a port that the machine chooses. Returns the listener and its `host:port`.
async fn listen_on_free_port() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("the loopback is there");
    let address = listener.local_addr().expect("the listener is bound");
    (listener, address.to_string())
}

/// Serves each connection in a task of its own.
async fn accept_connections(listener: TcpListener, answer: Option<Answer>, requests: Requests) {
    while let Ok((stream, _)) = listener.accept().await {
        runner::task::spawn(serve(stream, answer.clone(), Arc::clone(&requests)));
    }
}

/// Records each request of one connection, and responds with `answer` if there is an answer.
async fn serve(mut stream: TcpStream, answer: Option<Answer>, requests: Requests) {
    let is_silent = answer.is_none();
    let mut unread = Vec::new();
    let mut is_etcd_request_pending = false;

    while let Some(request) = read_request(&mut stream, &mut unread).await {
        requests
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(request.sent.clone());
        if request.sent.lacks_host {
            return refuse(stream, BAD_REQUEST).await;
        }

        let Some(answer) = &answer else {
            is_etcd_request_pending = request.sent.target.starts_with("/v3/");
            continue;
        };
        let written = stream.write_all(&encode_response(answer, request.is_http_1_0)).await;
        if written.is_err() || request.is_last {
            return;
        }
    }

    // The client has closed its side, so etcd cancels a request in progress. Only the silent server
    // does so, because an immediate answer would race with the close.
    if is_etcd_request_pending {
        refuse(stream, REQUEST_TIMEOUT).await;
    } else if is_silent {
        std::future::pending::<()>().await;
    }
}

/// Answers with an error status and closes the connection.
async fn refuse(mut stream: TcpStream, status: u16) {
    let response = format!("HTTP/1.1 {status} Refused\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    let _ = stream.write_all(response.as_bytes()).await;
}

/// A parsed request.
struct Request {
    sent: HttpRequest,
    /// Whether the connection closes after the response.
    is_last: bool,
    is_http_1_0: bool,
}

/// Reads the next request, or returns `None` once the client has closed its side. `unread` keeps
/// the bytes that have arrived and are not yet parsed.
async fn read_request(stream: &mut TcpStream, unread: &mut Vec<u8>) -> Option<Request> {
    loop {
        if let Some(request) = take_request(unread) {
            return Some(request);
        }

        let new_bytes = stream.read_buf(unread).await.ok()?;
        if new_bytes == 0 {
            return None;
        }
    }
}

/// Removes the first request from `unread`, if the request is complete.
fn take_request(unread: &mut Vec<u8>) -> Option<Request> {
    let head_end = unread
        .windows(END_OF_HEAD.len())
        .position(|bytes| bytes == END_OF_HEAD)?;
    let head = String::from_utf8_lossy(&unread[..head_end]).into_owned();

    let body_length = header(&head, "content-length").unwrap_or_default().parse().unwrap_or(0);
    let body_start = head_end + END_OF_HEAD.len();
    let body_end = body_start.checked_add(body_length)?;
    let body = unread.get(body_start..body_end)?.to_vec();

    unread.drain(..body_end);
    Some(parse_request(&head, body))
}

/// Parses a request from its `head`, which is the request line and the headers.
fn parse_request(head: &str, body: Vec<u8>) -> Request {
    let request_line = head.lines().next().unwrap_or_default();
    let mut words = request_line.split(' ');
    let method = words.next().unwrap_or_default();
    let target = words.next().unwrap_or_default();
    let is_http_1_0 = words.next() == Some("HTTP/1.0");

    let token = header(head, "x-consul-token").filter(|token| !token.is_empty());
    let is_binary = str::from_utf8(&body).is_err();
    let sent = HttpRequest {
        method: method.to_owned(),
        target: target.to_owned(),
        lacks_host: !is_http_1_0 && header(head, "host").is_none(),
        token: token.map(str::to_owned),
        body: String::from_utf8_lossy(&body).into_owned(),
        binary_body: is_binary.then_some(body),
    };

    let connection = header(head, "connection").unwrap_or_default();
    let is_last = is_http_1_0 || connection.eq_ignore_ascii_case("close");
    Request {
        sent,
        is_last,
        is_http_1_0,
    }
}

/// Returns the value of the first header of `head` that has this name, in any case.
fn header<'a>(head: &'a str, wanted_name: &str) -> Option<&'a str> {
    for line in head.lines().skip(1) {
        if let Some((name, value)) = line.split_once(':')
            && name.trim().eq_ignore_ascii_case(wanted_name)
        {
            return Some(value.trim());
        }
    }
    None
}

/// Encodes `answer` as a response in the client's version of HTTP.
fn encode_response(answer: &Answer, is_http_1_0: bool) -> Vec<u8> {
    let version = if is_http_1_0 { "1.0" } else { "1.1" };
    let status = answer.status;
    let mut response = format!("HTTP/{version} {status} Answer\r\nContent-Type: application/json\r\n").into_bytes();

    let body = answer.body.as_bytes();
    if !answer.chunked {
        response.extend(format!("Content-Length: {}\r\n\r\n", body.len()).bytes());
        response.extend(body);
    } else if is_http_1_0 {
        // HTTP/1.0 has no chunks (RFC 9112, section 6.1): the body ends with the connection.
        response.extend(b"\r\n");
        response.extend(body);
    } else {
        response.extend(b"Transfer-Encoding: chunked\r\n\r\n");
        response.extend(encode_chunks(body));
    }
    response
}

/// Encodes `body` in chunks, followed by the empty chunk (RFC 9112, section 7.1).
fn encode_chunks(body: &[u8]) -> Vec<u8> {
    let is_long = body.len() > MAX_SHORT_BODY_BYTES;
    let chunk_size = if is_long {
        body.len() - LAST_CHUNK_BYTES
    } else {
        SMALL_CHUNK_BYTES
    };

    let mut encoded = Vec::new();
    for chunk in body.chunks(chunk_size) {
        encoded.extend(format!("{:x}\r\n", chunk.len()).bytes());
        encoded.extend(chunk);
        encoded.extend(b"\r\n");
    }
    encoded.extend(b"0\r\n\r\n");
    encoded
}
