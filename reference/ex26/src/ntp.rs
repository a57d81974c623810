//! NTP synchronization: estimates a clock offset and its error bound from four timestamps.

use std::time::{Duration, SystemTime};

use thiserror::Error;

/// Why a clock could not be set. The simulated server always answers, so there is no variant.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum NTPError {}

/// How far `remote` is ahead of `local`, in nanoseconds; negative if it is behind.
fn ahead(local: SystemTime, remote: SystemTime) -> i128 {
    // The cast is lossless: a `Duration` in nanoseconds fits in 94 bits.
    let nanos = |duration: Duration| duration.as_nanos() as i128;
    match remote.duration_since(local) {
        Ok(ahead) => nanos(ahead),
        Err(behind) => -nanos(behind.duration()),
    }
}

/// Converts the absolute value of `nanos` to a duration, saturating at `u64::MAX` nanoseconds.
fn distance(nanos: i128) -> Duration {
    Duration::from_nanos(u64::try_from(nanos.unsigned_abs()).unwrap_or(u64::MAX))
}

/// One exchange with a server: two readings of each clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NTPSample {
    /// The request leaves, by the client's clock.
    pub t1: SystemTime,
    /// The request arrives, by the server's clock.
    pub t2: SystemTime,
    /// The answer leaves, by the server's clock.
    pub t3: SystemTime,
    /// The answer arrives, by the client's clock.
    pub t4: SystemTime,
}

impl NTPSample {
    /// Returns how far the server is ahead in nanoseconds, assuming symmetric network delays:
    /// `((t2 - t1) + (t3 - t4)) / 2`, rounded towards zero.
    #[must_use]
    pub fn offset(&self) -> i128 {
        self.server_lead()
    }

    /// Returns how far the server is ahead, in nanoseconds.
    fn server_lead(&self) -> i128 {
        (ahead(self.t1, self.t2) + ahead(self.t4, self.t3)) / 2
    }

    /// Returns the round-trip delay, `(t4 - t1) - (t3 - t2)`. The error of the offset is at most
    /// half of this.
    #[must_use]
    pub fn delay(&self) -> Duration {
        let nanos = ahead(self.t1, self.t4) - ahead(self.t2, self.t3);
        // Clock drift during the exchange can make the result negative, so clamp it to zero.
        distance(nanos.max(0))
    }
}

/// A client that tracks its clock's offset from an NTP server.
#[derive(Debug, Clone)]
pub struct NTPClient {
    /// How far the servers are ahead, in nanoseconds.
    offset: i128,
}

impl NTPClient {
    /// Creates a client with an offset of zero.
    #[must_use]
    pub fn new(_servers: Vec<String>) -> Self {
        Self { offset: 0 }
    }

    /// Queries a server, stores the offset and returns its absolute value.
    ///
    /// # Errors
    ///
    /// Never fails, because the server is simulated.
    pub async fn sync(&mut self) -> Result<Duration, NTPError> {
        let sample = self.query_server().await?;
        self.offset = sample.server_lead();
        Ok(distance(self.offset))
    }

    /// Stores the offset measured by `sample`.
    pub fn apply(&mut self, sample: &NTPSample) {
        self.offset = sample.offset();
    }

    /// The server's time now.
    #[must_use]
    pub fn synchronized_time(&self) -> SystemTime {
        self.corrected(SystemTime::now())
    }

    /// The server's time when the local clock shows `local`.
    #[must_use]
    pub fn synchronized_at(&self, local: SystemTime) -> SystemTime {
        self.corrected(local)
    }

    /// Returns `local` plus the offset.
    fn corrected(&self, local: SystemTime) -> SystemTime {
        let distance = distance(self.offset);
        let moved = if self.offset < 0 {
            local.checked_sub(distance)
        } else {
            local.checked_add(distance)
        };
        moved.unwrap_or(local)
    }

    /// Simulates an exchange with a server. There is no network, so all timestamps come from the
    /// local clock.
    async fn query_server(&self) -> Result<NTPSample, NTPError> {
        let t1 = SystemTime::now();
        let t2 = SystemTime::now();
        Ok(NTPSample {
            t1,
            t2,
            t3: t2,
            t4: SystemTime::now(),
        })
    }
}
