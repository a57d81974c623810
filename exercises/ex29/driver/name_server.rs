//! The sockets of a stand-in name server on the loopback interface.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};

use ex29_protocol::{Records, ServerMode};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};

use super::dns_response::responses;

/// The number of bytes of the ID at the start of a message.
const ID_BYTES: usize = 2;
/// More bytes than any query has.
const MAX_QUERY_BYTES: usize = 2048;

/// The UDP queries that a server has received.
type Queries = Arc<Mutex<Vec<Vec<u8>>>>;

/// A name server, which runs until its runtime ends.
pub(super) struct NameServer {
    pub(super) address: SocketAddr,
    pub(super) mode: ServerMode,
    queries: Queries,
}

impl NameServer {
    /// Starts a server for `records`. A server that truncates its answers also listens on TCP.
    pub(super) async fn start(records: Records, mode: ServerMode) -> Self {
        loop {
            let socket = UdpSocket::bind("127.0.0.1:0").await.expect("the loopback is there");
            let address = socket.local_addr().expect("the socket is bound");

            if mode == ServerMode::Truncates {
                let listener = match TcpListener::bind(address).await {
                    // The port is free only for UDP, so try another port.
                    Err(error) if error.kind() == io::ErrorKind::AddrInUse => continue,
                    bound => bound.expect("the loopback is there"),
                };
                runner::task::spawn(accept_connections(listener, records.clone()));
            }

            let queries = Queries::default();
            runner::task::spawn(serve_udp(socket, records, mode, Arc::clone(&queries)));
            return Self { address, mode, queries };
        }
    }

    /// Returns the UDP queries so far. Their IDs are set to zero, because IDs are random and
    /// reports must be reproducible.
    pub(super) fn queries_without_ids(&self) -> Vec<Vec<u8>> {
        let mut queries = self.queries.lock().unwrap_or_else(PoisonError::into_inner).clone();
        for query in &mut queries {
            let id_end = query.len().min(ID_BYTES);
            query[..id_end].fill(0);
        }
        queries
    }
}

/// Appends each datagram to `queries`, and responds as `mode` says.
async fn serve_udp(socket: UdpSocket, records: Records, mode: ServerMode, queries: Queries) {
    let mut buffer = [0; MAX_QUERY_BYTES];
    while let Ok((length, client)) = socket.recv_from(&mut buffer).await {
        let query = &buffer[..length];
        queries
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(query.to_vec());

        for response in responses(query, &records, mode) {
            let _ = socket.send_to(&response, client).await;
        }
    }
}

/// Serves each TCP connection in a task of its own.
async fn accept_connections(listener: TcpListener, records: Records) {
    while let Ok((stream, _)) = listener.accept().await {
        runner::task::spawn(serve_tcp(stream, records.clone()));
    }
}

/// Answers queries in full until the client closes the connection. Over TCP, each message follows
/// its length (RFC 1035, section 4.2.2).
async fn serve_tcp(mut stream: TcpStream, records: Records) -> io::Result<()> {
    loop {
        let query_length = stream.read_u16().await?;
        let mut query = vec![0; usize::from(query_length)];
        stream.read_exact(&mut query).await?;

        for response in responses(&query, &records, ServerMode::Plain) {
            let mut framed = (response.len() as u16).to_be_bytes().to_vec();
            framed.extend(response);
            stream.write_all(&framed).await?;
        }
    }
}
