//! Error types for each backend.

use crate::http::Failure;

/// The reason why an etcd request failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EtcdError {
    /// No endpoint was reachable, or the response was malformed.
    ConnectionFailed,
    /// The key or service does not exist.
    KeyNotFound,
    /// The lease is unknown, expired or revoked.
    LeaseNotFound,
    /// The server took too long.
    Timeout,
    /// The server answered with this HTTP status.
    Refused(u16),
}

/// The reason why a Consul request failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsulError {
    /// The agent was unreachable, or its response was malformed.
    ConnectionFailed,
    /// The service is not registered.
    NotFound,
    /// The agent took too long.
    Timeout,
    /// The agent answered with this HTTP status.
    Refused(u16),
}

/// The reason why a DNS lookup failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DnsError {
    /// The name does not exist, or has no record of that type.
    NotFound,
    /// The name server did not answer in time.
    Timeout,
    /// The name server reported an error, or a socket operation failed.
    ServerFailure,
}

/// Which backend failed, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DiscoveryError {
    /// The etcd lookup failed.
    Etcd(EtcdError),
    /// The Consul lookup failed.
    Consul(ConsulError),
    /// The DNS lookup failed.
    Dns(DnsError),
}

impl From<Failure> for EtcdError {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Connection => Self::ConnectionFailed,
            Failure::Timeout => Self::Timeout,
        }
    }
}

impl From<Failure> for ConsulError {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Connection => Self::ConnectionFailed,
            Failure::Timeout => Self::Timeout,
        }
    }
}
