//! HTTP health checks. A probe passes if its endpoint returns a 2xx status.

use std::io;
use std::time::{Duration, Instant};

use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::NodeInfo;

/// The maximum number of bytes read for a status line.
const MAX_LINE_BYTES: u64 = 1024;

/// The results of the liveness and readiness probes.
#[derive(Debug, Clone)]
pub struct HealthProbes {
    /// Whether the process is alive.
    pub liveness: bool,
    /// Whether it can take requests.
    pub readiness: bool,
    /// The time at which the probes finished.
    pub last_check: Instant,
}

/// Probes the liveness and readiness endpoints of nodes.
pub struct HealthChecker {
    interval: Duration,
    liveness_endpoint: String,
    readiness_endpoint: String,
}

impl HealthChecker {
    /// Creates a checker meant to be called every `interval`, which is also the probe timeout.
    #[must_use]
    pub fn new(interval: Duration) -> Self {
        Self {
            interval,
            liveness_endpoint: "/health/live".to_owned(),
            readiness_endpoint: "/health/ready".to_owned(),
        }
    }

    /// Sets the path of the liveness endpoint.
    #[must_use]
    pub fn with_liveness(mut self, endpoint: &str) -> Self {
        endpoint.clone_into(&mut self.liveness_endpoint);
        self
    }

    /// Sets the path of the readiness endpoint.
    #[must_use]
    pub fn with_readiness(mut self, endpoint: &str) -> Self {
        endpoint.clone_into(&mut self.readiness_endpoint);
        self
    }

    /// Runs both probes, at the same time.
    pub async fn check(&self, node: &NodeInfo) -> HealthProbes {
        let (liveness, readiness) = tokio::join!(
            self.probe(&node.addr, &self.liveness_endpoint),
            self.probe(&node.addr, &self.readiness_endpoint)
        );
        HealthProbes {
            liveness,
            readiness,
            last_check: Instant::now(),
        }
    }

    async fn probe(&self, addr: &str, path: &str) -> bool {
        let answer = timeout(self.interval, status(addr, path)).await;
        matches!(answer, Ok(Ok(Some(200..=299))))
    }
}

/// Sends a GET request and returns the status code, or `None` if the status line is malformed.
async fn status(addr: &str, path: &str) -> io::Result<Option<u16>> {
    let mut stream = TcpStream::connect(addr).await?;
    let request = format!("GET {path} HTTP/1.1\r\nHost: {addr}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await?;
    let mut line = String::new();
    BufReader::new(stream.take(MAX_LINE_BYTES)).read_line(&mut line).await?;
    Ok(status_of(&line))
}

/// Parses the status code from an HTTP status line.
fn status_of(line: &str) -> Option<u16> {
    let mut words = line.split_ascii_whitespace();
    words.next().filter(|version| version.starts_with("HTTP/"))?;
    words.next()?.parse().ok()
}
