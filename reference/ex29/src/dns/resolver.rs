//! DNS queries over UDP, and over TCP if the response is too large.

use super::{SrvRecord, wire};
use crate::error::DnsError;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::timeout;

/// The response code for a name that does not exist (NXDOMAIN).
const NO_SUCH_NAME: u8 = 3;

/// A name server.
#[derive(Clone)]
pub(crate) struct Resolver {
    pub server: SocketAddr,
    pub timeout: Duration,
}

impl Resolver {
    pub(crate) async fn srv(&self, name: &str) -> Result<Vec<SrvRecord>, DnsError> {
        let services = self.ask(name, wire::SRV).await?.services;
        if services.is_empty() {
            Err(DnsError::NotFound)
        } else {
            Ok(services)
        }
    }

    pub(crate) async fn addresses(&self, name: &str) -> Result<Vec<IpAddr>, DnsError> {
        let addresses = self.ask(name, wire::A).await?.addresses;
        if addresses.is_empty() {
            return Err(DnsError::NotFound);
        }
        Ok(addresses.into_iter().map(IpAddr::from).collect())
    }

    async fn ask(&self, name: &str, kind: u16) -> Result<wire::Message, DnsError> {
        // A random ID makes responses hard to forge without seeing the query.
        let id = RandomState::new().hash_one(name) as u16;
        let question = wire::question(id, name, kind).ok_or(DnsError::NotFound)?;
        let message = match timeout(self.timeout, self.exchange(id, &question)).await {
            Ok(answer) => answer.map_err(|_| DnsError::ServerFailure)?,
            Err(_) => return Err(DnsError::Timeout),
        };
        match message.code {
            0 => Ok(message),
            NO_SUCH_NAME => Err(DnsError::NotFound),
            _ => Err(DnsError::ServerFailure),
        }
    }

    /// Sends a query, and repeats it over TCP if the response is truncated (RFC 2181, section 9).
    async fn exchange(&self, id: u16, question: &[u8]) -> io::Result<wire::Message> {
        let message = self.exchange_udp(id, question).await?;
        if !message.truncated {
            return Ok(message);
        }
        let mut stream = TcpStream::connect(self.server).await?;
        let length = u16::try_from(question.len()).map_err(io::Error::other)?;
        stream.write_all(&[&length.to_be_bytes(), question].concat()).await?;
        let mut bytes = vec![0; usize::from(stream.read_u16().await?)];
        stream.read_exact(&mut bytes).await?;
        let complete = wire::message(&bytes).filter(|answer| answer.id == id && !answer.truncated);
        complete.ok_or_else(|| io::ErrorKind::InvalidData.into())
    }

    /// Sends a query and waits for the response with the same ID, ignoring other packets.
    async fn exchange_udp(&self, id: u16, question: &[u8]) -> io::Result<wire::Message> {
        let any: IpAddr = match self.server {
            SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
            SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
        };
        let socket = UdpSocket::bind((any, 0)).await?;
        socket.connect(self.server).await?;
        socket.send(question).await?;
        let mut buffer = [0; 4096];
        loop {
            let length = socket.recv(&mut buffer).await?;
            match wire::message(&buffer[..length]) {
                Some(message) if message.id == id && message.response => return Ok(message),
                _ => {}
            }
        }
    }
}
