//! DNS: every source answers with records, which are then looked through in the same way.

use crate::DnsError;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;
use tokio::net::UdpSocket;

/// See the statement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SrvRecord {
    /// See the statement.
    pub priority: u16,
    /// See the statement.
    pub weight: u16,
    /// See the statement.
    pub port: u16,
    /// See the statement.
    pub target: String,
}

/// See the statement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DnsRecord {
    /// See the statement.
    Srv(SrvRecord),
    /// See the statement.
    Address(IpAddr),
}

/// See the statement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServiceEndpoint {
    /// See the statement.
    pub address: IpAddr,
    /// See the statement.
    pub port: u16,
    /// See the statement.
    pub priority: u16,
    /// See the statement.
    pub weight: u16,
}

#[derive(Clone)]
enum Source {
    Anything,
    Table(Vec<(String, DnsRecord)>),
    Server(SocketAddr, Duration),
}

/// Discovery below a domain.
#[derive(Clone)]
pub struct DnsServiceDiscovery {
    domain: String,
    source: Source,
}

fn same_name(a: &str, b: &str) -> bool {
    a.trim_end_matches('.').eq_ignore_ascii_case(b.trim_end_matches('.'))
}

/// A name at a place of a message, and where it ends.
fn name_at(bytes: &[u8], mut at: usize, depth: u8) -> Option<(String, usize)> {
    let mut name = String::new();
    loop {
        let length = usize::from(*bytes.get(at)?);
        if length >= 192 {
            if depth == 0 {
                return None;
            }
            let target = (length - 192) * 256 + usize::from(*bytes.get(at + 1)?);
            return Some((name + &name_at(bytes, target, depth - 1)?.0, at + 2));
        }
        at += 1;
        if length == 0 {
            return Some((name, at));
        }
        name += std::str::from_utf8(bytes.get(at..at + length)?).ok()?;
        name.push('.');
        at += length;
    }
}

fn word(bytes: &[u8], at: usize) -> Option<u16> {
    Some(u16::from(*bytes.get(at)?) << 8 | u16::from(*bytes.get(at + 1)?))
}

/// The records of an answer, whatever their type.
fn records(bytes: &[u8]) -> Option<Vec<DnsRecord>> {
    let mut at = 12;
    for _ in 0..word(bytes, 4)? {
        at = name_at(bytes, at, 20)?.1 + 4;
    }
    let mut all = Vec::new();
    for _ in 0..word(bytes, 6)? {
        at = name_at(bytes, at, 20)?.1;
        let data = at + 10;
        let length = usize::from(word(bytes, at + 8)?);
        match word(bytes, at)? {
            1 => {
                let address: [u8; 4] = bytes.get(data..data + 4)?.try_into().ok()?;
                all.push(DnsRecord::Address(IpAddr::from(address)));
            }
            33 => all.push(DnsRecord::Srv(SrvRecord {
                priority: word(bytes, data)?,
                weight: word(bytes, data + 2)?,
                port: word(bytes, data + 4)?,
                target: name_at(bytes, data + 6, 20)?.0,
            })),
            _ => {}
        }
        at = data + length;
    }
    Some(all)
}

async fn ask(server: SocketAddr, limit: Duration, name: &str, kind: u8) -> Result<Vec<DnsRecord>, DnsError> {
    let nanos = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).map_or(0, |time| time.subsec_nanos());
    let id = ((nanos / 100) as u16).to_be_bytes();
    let mut question = vec![id[0], id[1], 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
    for label in name.split('.').filter(|label| !label.is_empty()) {
        question.push(label.len() as u8);
        question.extend_from_slice(label.as_bytes());
    }
    question.extend_from_slice(&[0, 0, kind, 0, 1]);
    let talk = async {
        let socket = UdpSocket::bind("0.0.0.0:0").await.map_err(|_| DnsError::ServerFailure)?;
        socket.send_to(&question, server).await.map_err(|_| DnsError::ServerFailure)?;
        let mut buffer = vec![0; 65_535];
        loop {
            let (length, from) = socket.recv_from(&mut buffer).await.map_err(|_| DnsError::ServerFailure)?;
            if from != server || length < 12 || buffer[..2] != id {
                continue;
            }
            return match buffer[3] & 15 {
                _ if buffer[2] & 2 != 0 => Err(DnsError::ServerFailure),
                0 => records(&buffer[..length]).ok_or(DnsError::ServerFailure),
                3 => Err(DnsError::NotFound),
                _ => Err(DnsError::ServerFailure),
            };
        }
    };
    tokio::time::timeout(limit, talk).await.unwrap_or(Err(DnsError::Timeout))
}

impl DnsServiceDiscovery {
    /// Anything.
    pub fn new(domain_suffix: &str) -> Self {
        Self { domain: domain_suffix.to_owned(), source: Source::Anything }
    }

    /// A table.
    pub fn with_zone(domain_suffix: &str, records: Vec<(String, DnsRecord)>) -> Self {
        Self { domain: domain_suffix.to_owned(), source: Source::Table(records) }
    }

    /// A server.
    pub fn with_server(domain_suffix: &str, server: SocketAddr, timeout: Duration) -> Self {
        Self { domain: domain_suffix.to_owned(), source: Source::Server(server, timeout) }
    }

    async fn all(&self, name: &str, kind: u8) -> Result<Vec<DnsRecord>, DnsError> {
        match &self.source {
            Source::Anything => Ok(vec![
                DnsRecord::Srv(SrvRecord { priority: 0, weight: 100, port: 8080, target: "node1".to_owned() }),
                DnsRecord::Address(IpAddr::from([127, 0, 0, 1])),
            ]),
            Source::Table(table) => {
                let of_name = table.iter().filter(|(of, _)| same_name(of, name));
                Ok(of_name.map(|(_, record)| record.clone()).collect())
            }
            Source::Server(server, limit) => ask(*server, *limit, name, kind).await,
        }
    }

    async fn addresses(&self, name: &str) -> Result<Vec<IpAddr>, DnsError> {
        let mut found = Vec::new();
        for record in self.all(name, 1).await? {
            if let DnsRecord::Address(address) = record {
                found.push(address);
            }
        }
        if found.is_empty() { Err(DnsError::NotFound) } else { Ok(found) }
    }

    /// By SRV.
    pub async fn discover_srv(&self, service: &str) -> Result<Vec<ServiceEndpoint>, DnsError> {
        let mut found = Vec::new();
        for record in self.all(&format!("_{service}._tcp.{}", self.domain), 33).await? {
            let DnsRecord::Srv(SrvRecord { priority, weight, port, target }) = record else { continue };
            let addresses = self.addresses(&target).await.unwrap_or_default();
            for address in addresses {
                found.push(ServiceEndpoint { address, port, priority, weight });
            }
        }
        found.sort_by(|a, b| a.priority.cmp(&b.priority).then(b.weight.cmp(&a.weight)));
        if found.is_empty() { Err(DnsError::NotFound) } else { Ok(found) }
    }

    /// By A.
    pub async fn discover_a(&self, service: &str) -> Result<Vec<IpAddr>, DnsError> {
        self.addresses(&[service, &self.domain].join(".")).await
    }

    /// In Kubernetes.
    pub fn kubernetes_dns(service: &str, namespace: &str) -> String {
        [service, namespace, "svc.cluster.local"].join(".")
    }
}
