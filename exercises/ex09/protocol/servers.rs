//! Loopback servers for health checks.
//!
//! Each has its own thread, so that a registry may probe with blocking sockets.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};

use runner::aio::{Flavor, Runtime};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::task::JoinHandle;

use crate::Slot;

/// The status of a server that accepts connections, and never answers.
pub const NO_ANSWER: u16 = 0;

/// The servers of a script. Each gets its address on first use and starts stopped.
#[derive(Debug, Default)]
pub struct Servers(Vec<Server>);

#[derive(Debug)]
struct Server {
    slot: Slot,
    /// Reserves the port while the server is stopped.
    port: TcpSocket,
    /// The accepting task and its runtime, while the server runs.
    open: Option<(JoinHandle<()>, Runtime)>,
}

impl Servers {
    /// Returns a server's `host:port`.
    pub fn address(&mut self, slot: Slot) -> String {
        self.server(slot).address().to_string()
    }

    /// Starts a server that answers health checks with `status`.
    pub fn open(&mut self, slot: Slot, status: u16) {
        let server = self.server(slot);
        server.stop();

        let address = server.address();
        let thread = Runtime::new(Flavor::MultiThread(1));
        let mut acceptor = None;
        thread.block_on(async {
            let listener = TcpListener::bind(address).await.expect("the port is kept");
            acceptor = Some(tokio::spawn(accept(listener, status)));
        });
        server.open = acceptor.map(|acceptor| (acceptor, thread));
    }

    /// Stops a server, so that connections are refused.
    pub fn stop(&mut self, slot: Slot) {
        self.server(slot).stop();
    }

    /// Returns the server of a slot, which is created on first use.
    fn server(&mut self, slot: Slot) -> &mut Server {
        if let Some(index) = self.0.iter().position(|server| server.slot == slot) {
            return &mut self.0[index];
        }

        self.0.push(Server::new(slot));
        self.0.last_mut().expect("a server was just added")
    }
}

impl Server {
    fn new(slot: Slot) -> Self {
        let port = TcpSocket::new_v4().expect("there are sockets");
        // The listener sets this option too, so that both sockets can have the port.
        port.set_reuseaddr(true).expect("sockets know this option");
        port.bind((Ipv4Addr::LOCALHOST, 0).into()).expect("a port is free");
        let open = None;
        Self { slot, port, open }
    }

    fn address(&self) -> SocketAddr {
        self.port.local_addr().expect("it is bound")
    }

    fn stop(&mut self) {
        if let Some((acceptor, thread)) = self.open.take() {
            acceptor.abort();
            // The listener is closed only once the task has ended.
            let _ = thread.block_on(acceptor);
        }
    }
}

async fn accept(listener: TcpListener, status: u16) {
    while let Ok((stream, _)) = listener.accept().await {
        tokio::spawn(answer(stream, status));
    }
}

/// Answers one request, with 404 if the method or path is unknown.
async fn answer(mut stream: TcpStream, status: u16) -> io::Result<()> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        if stream.read_buf(&mut head).await? == 0 {
            return Ok(());
        }
    }
    if status == NO_ANSWER {
        return std::future::pending().await;
    }

    let line = String::from_utf8_lossy(&head);
    let mut words = line.split(' ');
    let status = match (words.next(), words.next()) {
        (Some("GET"), Some(target)) if target.ends_with("/health") => status,
        (Some("HEAD"), _) => 204,
        _ => 404,
    };
    let answer = format!("HTTP/1.1 {status} Answer\r\nAge: 200\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    stream.write_all(answer.as_bytes()).await
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpStream;

    use super::*;

    fn asked(address: &str, path: &str) -> io::Result<String> {
        let mut stream = TcpStream::connect(address)?;
        stream.write_all(format!("GET {path} HTTP/1.1\r\nHost: {address}\r\n\r\n").as_bytes())?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;
        Ok(answer.split(' ').nth(1).unwrap_or_default().to_owned())
    }

    #[test]
    fn a_server_restarts_at_the_same_address() {
        let mut servers = Servers::default();
        let address = servers.address(0);
        assert!(asked(&address, "/health").is_err());
        for status in [200, 503] {
            servers.open(0, status);
            assert_eq!(servers.address(0), address);
            assert_eq!(asked(&address, "/health").expect("it is open"), status.to_string());
            assert_eq!(asked(&address, "/").expect("it is open"), "404");
            servers.stop(0);
            assert!(TcpStream::connect(&address).is_err());
        }
    }
}
