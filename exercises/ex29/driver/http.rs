//! A stand-in HTTP server that sends a fixed response and records requests.
//!
//! It treats `Host`, HTTP/1.0 and half-closed connections as etcd 3.4.16 and Consul 1.7.3 do.

use ex29_protocol::{Answer, HttpRequest};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// A server on the loopback, at a port that the machine chose.
pub(super) struct Server {
    pub(super) address: SocketAddr,
    requests: Arc<Mutex<Vec<HttpRequest>>>,
}

impl Server {
    /// Starts a server. With `None`, it never responds.
    pub(super) async fn start(answer: Option<Answer>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("the loopback is there");
        let address = listener.local_addr().expect("it listens");
        let requests = Arc::new(Mutex::new(Vec::new()));
        let received = Arc::clone(&requests);
        runner::task::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                runner::task::spawn(serve(stream, answer.clone(), Arc::clone(&received)));
            }
        });
        Self { address, requests }
    }

    /// Returns the requests received so far.
    pub(super) fn requests(&self) -> Vec<HttpRequest> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Returns the address of a closed port.
pub(super) async fn closed_port() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("the loopback is there");
    listener.local_addr().expect("it listens")
}

/// Serves the requests of one connection.
async fn serve(mut stream: TcpStream, answer: Option<Answer>, received: Arc<Mutex<Vec<HttpRequest>>>) {
    let mut unread = Vec::new();
    let mut etcd_is_busy = false;
    loop {
        let Request { sent, last, http_1_0 } = loop {
            if let Some(request) = first(&mut unread) {
                break request;
            }
            match stream.read_buf(&mut unread).await {
                // etcd cancels a request in progress when the client half-closes. Only the silent
                // server does so, because an immediate answer would race with the close.
                Ok(0) if etcd_is_busy => return refuse(stream, 408).await,
                Ok(0) if answer.is_none() => std::future::pending().await,
                Ok(0) | Err(_) => return,
                Ok(_) => {}
            }
        };
        etcd_is_busy = answer.is_none() && sent.target.starts_with("/v3/");
        let lacks_host = sent.lacks_host;
        received.lock().unwrap_or_else(PoisonError::into_inner).push(sent);
        if lacks_host {
            return refuse(stream, 400).await;
        }
        let Some(answer) = &answer else { continue };
        if stream.write_all(&written(answer, http_1_0)).await.is_err() || last {
            return;
        }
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
    last: bool,
    http_1_0: bool,
}

/// Removes the first request from `unread`, if it is complete.
fn first(unread: &mut Vec<u8>) -> Option<Request> {
    let end = unread.windows(4).position(|ipv4| ipv4 == b"\r\n\r\n")?;
    let head = String::from_utf8_lossy(&unread[..end]).into_owned();
    let header = |wanted: &str| {
        let mut headers = head.lines().skip(1).filter_map(|line| line.split_once(':'));
        let found = headers.find(|(name, _)| name.trim().eq_ignore_ascii_case(wanted));
        found.map(|(_, value)| value.trim().to_owned())
    };
    let length = header("content-length").and_then(|length| length.parse().ok());
    let body: usize = end + 4;
    let rest = body.checked_add(length.unwrap_or(0_usize))?;
    if unread.len() < rest {
        return None;
    }
    let mut words = head.lines().next().unwrap_or_default().split(' ');
    let http_1_0 = words.clone().nth(2) == Some("HTTP/1.0");
    let sent = HttpRequest {
        lacks_host: !http_1_0 && header("host").is_none(),
        method: words.next().unwrap_or_default().to_owned(),
        target: words.next().unwrap_or_default().to_owned(),
        // An empty token is none.
        token: header("x-consul-token").filter(|token| !token.is_empty()),
        body: String::from_utf8_lossy(&unread[body..rest]).into_owned(),
        binary_body: String::from_utf8(unread[body..rest].to_vec())
            .err()
            .map(|error| error.into_bytes()),
    };
    let close = header("connection").is_some_and(|connection| connection.eq_ignore_ascii_case("close"));
    let last = close || http_1_0;
    unread.drain(..rest);
    Some(Request { sent, last, http_1_0 })
}

/// Encodes a response.
fn written(answer: &Answer, http_1_0: bool) -> Vec<u8> {
    let version = if http_1_0 { "1.0" } else { "1.1" };
    let mut bytes = format!(
        "HTTP/{version} {} Answer\r\nContent-Type: application/json\r\n",
        answer.status
    )
    .into_bytes();
    let body = answer.body.as_bytes();
    if answer.chunked && http_1_0 {
        // HTTP/1.0 has no chunks (RFC 9112, section 6.1): the body ends with the connection.
        bytes.extend(b"\r\n");
        bytes.extend(body);
    } else if answer.chunked {
        bytes.extend(b"Transfer-Encoding: chunked\r\n\r\n");
        // Long bodies get chunk sizes of several hexadecimal digits.
        let size = if body.len() > 4096 { body.len() - 160 } else { 11 };
        for chunk in body.chunks(size) {
            bytes.extend(format!("{:x}\r\n", chunk.len()).bytes());
            bytes.extend(chunk);
            bytes.extend(b"\r\n");
        }
        bytes.extend(b"0\r\n\r\n");
    } else {
        bytes.extend(format!("Content-Length: {}\r\n\r\n", body.len()).bytes());
        bytes.extend(body);
    }
    bytes
}
