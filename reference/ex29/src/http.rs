//! A minimal HTTP/1.1 client (RFC 9112) for etcd and Consul, with one request per connection.

use std::io;
use std::time::Duration;
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;

/// The maximum size of a response body or header line, in bytes.
const LIMIT: u64 = 16 << 20;

/// A request.
pub(crate) struct Request<'a> {
    /// GET, PUT or POST.
    pub method: &'a str,
    /// The path and the query, already escaped.
    pub target: &'a str,
    /// Further headers.
    pub headers: &'a [(&'a str, &'a str)],
    /// The body.
    pub body: &'a [u8],
}

/// An HTTP response.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Response {
    /// The status code.
    pub status: u16,
    /// The body.
    pub body: Vec<u8>,
}

/// The reason why a request got no response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The connection failed, or the response was not valid HTTP.
    Connection,
    /// The response did not arrive in time.
    Timeout,
}

/// Sends a request to `address` (`host:port`, with an optional `http://`), timing out after
/// `limit`.
pub(crate) async fn send(address: &str, request: &Request<'_>, limit: Duration) -> Result<Response, Failure> {
    let host = address.strip_prefix("http://").unwrap_or(address).trim_end_matches('/');
    match timeout(limit, exchange(host, request)).await {
        Ok(answer) => answer.map_err(|_| Failure::Connection),
        Err(_) => Err(Failure::Timeout),
    }
}

async fn exchange(host: &str, request: &Request<'_>) -> io::Result<Response> {
    let mut stream = TcpStream::connect(host).await?;
    let mut head = format!(
        "{} {} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n",
        request.method, request.target
    );
    for (name, value) in request.headers {
        head += &format!("{name}: {value}\r\n");
    }
    head += &format!("Content-Length: {}\r\n\r\n", request.body.len());
    stream.write_all(&[head.as_bytes(), request.body].concat()).await?;
    read(BufReader::new(stream)).await
}

fn nonsense() -> io::Error {
    io::Error::from(io::ErrorKind::InvalidData)
}

/// Reads a line and strips its line ending.
async fn line(stream: &mut (impl AsyncBufRead + Unpin)) -> io::Result<String> {
    let mut line = String::new();
    stream.take(LIMIT).read_line(&mut line).await?;
    match line.strip_suffix('\n') {
        Some(line) => Ok(line.trim_end_matches('\r').to_owned()),
        None => Err(nonsense()),
    }
}

/// How the end of a response body is determined.
enum Length {
    /// The body ends when the connection closes.
    Open,
    /// The body has this many bytes (`Content-Length`).
    Known(u64),
    /// The body ends with an empty chunk.
    Chunked,
}

async fn read(mut stream: impl AsyncBufRead + Unpin) -> io::Result<Response> {
    let first = line(&mut stream).await?;
    let status = first.split(' ').nth(1).and_then(|status| status.parse().ok());
    let status = status.ok_or_else(nonsense)?;
    let mut length = Length::Open;
    loop {
        let header = line(&mut stream).await?;
        let Some((name, value)) = header.split_once(':') else {
            break;
        };
        let value = value.trim();
        if name.eq_ignore_ascii_case("transfer-encoding") && value.eq_ignore_ascii_case("chunked") {
            length = Length::Chunked;
        } else if name.eq_ignore_ascii_case("content-length") {
            length = Length::Known(value.parse().map_err(|_| nonsense())?);
        }
    }
    let mut body = Vec::new();
    match length {
        Length::Open => {
            stream.take(LIMIT).read_to_end(&mut body).await?;
        }
        Length::Known(length) => part(&mut stream, length, &mut body).await?,
        Length::Chunked => loop {
            let size = line(&mut stream).await?;
            let size = size.split(';').next().unwrap_or_default().trim();
            let size = u64::from_str_radix(size, 16).map_err(|_| nonsense())?;
            if size == 0 {
                break;
            }
            part(&mut stream, size, &mut body).await?;
            line(&mut stream).await?;
        },
    }
    Ok(Response { status, body })
}

/// Appends exactly `length` bytes to `body`. Fails if the stream ends early or `body` would exceed
/// `LIMIT`.
async fn part(stream: &mut (impl AsyncBufRead + Unpin), length: u64, body: &mut Vec<u8>) -> io::Result<()> {
    if length > LIMIT.saturating_sub(body.len() as u64) {
        return Err(nonsense());
    }
    let read = stream.take(length).read_to_end(body).await?;
    if read as u64 == length { Ok(()) } else { Err(nonsense()) }
}

/// Percent-encodes a path (RFC 3986), leaving slashes unchanged.
pub(crate) fn escaped(path: &str) -> String {
    let mut escaped = String::new();
    for byte in path.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~/".contains(&byte) {
            escaped.push(char::from(byte));
        } else {
            escaped += &format!("%{byte:02X}");
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn body(answer: &str) -> Option<Vec<u8>> {
        let answer = read(answer.as_bytes()).await.ok()?;
        (answer.status == 200).then_some(answer.body)
    }

    #[tokio::test]
    async fn the_three_ways_to_end_a_body() {
        let known = "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nokrest";
        let open = "HTTP/1.1 200 OK\r\n\r\nok";
        let chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1;x=y\r\nk\r\n0\r\n\r\n";
        for answer in [known, open, chunked] {
            assert_eq!(body(answer).await.as_deref(), Some(&b"ok"[..]), "{answer}");
        }
    }

    #[tokio::test]
    async fn what_ends_early_is_no_answer() {
        for answer in [
            "",
            "HTTP/1.1 200",
            "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok",
            "x\r\n\r\n",
        ] {
            assert_eq!(body(answer).await, None, "{answer}");
        }
    }
}
