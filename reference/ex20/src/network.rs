//! A simulated network with message loss, partitions and latency.

use rand::Rng;
use std::time::Duration;

/// Simulates an unreliable network. Rates are probabilities, from 0 to 1.
#[derive(Debug)]
pub struct NetworkSimulator {
    /// The probability that a message is lost.
    pub packet_loss_rate: f64,
    /// The minimum latency.
    pub min_latency_ms: u64,
    /// The maximum latency, inclusive.
    pub max_latency_ms: u64,
    /// The probability that a message that was not lost is blocked by a partition.
    pub partition_probability: f64,
}

/// Why a message did not arrive.
#[derive(Debug)]
pub enum NetworkError {
    /// The network dropped the message.
    PacketLost,
    /// The message did not arrive in time.
    Timeout,
    /// A partition separates the two nodes.
    Partitioned,
    /// The sender or receiver is unknown or has failed.
    ConnectionRefused,
}

impl NetworkSimulator {
    /// Creates a network with no loss, partitions or latency.
    pub fn reliable() -> Self {
        Self {
            packet_loss_rate: 0.0,
            min_latency_ms: 0,
            max_latency_ms: 0,
            partition_probability: 0.0,
        }
    }

    /// Creates a network with 10% loss, 5% partition probability and 10 to 500 ms of latency.
    pub fn unreliable() -> Self {
        Self {
            packet_loss_rate: 0.1,
            min_latency_ms: 10,
            max_latency_ms: 500,
            partition_probability: 0.05,
        }
    }

    /// Sends a message; returns it when it has arrived.
    pub async fn send_message<T>(&self, msg: T) -> Result<T, NetworkError> {
        // `draw` owns the random generator. Holding it across the `.await` would make the future
        // `!Send`.
        let latency = self.draw()?;
        tokio::time::sleep(latency).await;
        Ok(msg)
    }

    /// Sends a message, failing with `Timeout` if it takes longer than `limit`.
    pub async fn send_with_timeout<T>(&self, msg: T, limit: Duration) -> Result<T, NetworkError> {
        match tokio::time::timeout(limit, self.send_message(msg)).await {
            Ok(sent) => sent,
            Err(_) => Err(NetworkError::Timeout),
        }
    }

    /// Randomly picks the outcome for one message: its latency or an error.
    fn draw(&self) -> Result<Duration, NetworkError> {
        let mut rng = rand::thread_rng();
        if rng.r#gen::<f64>() < self.packet_loss_rate {
            return Err(NetworkError::PacketLost);
        }
        if rng.r#gen::<f64>() < self.partition_probability {
            return Err(NetworkError::Partitioned);
        }
        Ok(Duration::from_millis(
            rng.gen_range(self.min_latency_ms..=self.max_latency_ms),
        ))
    }
}
