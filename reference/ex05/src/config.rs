//! Lock service configuration.

use std::time::Duration;

/// The settings of a lock service; times are in milliseconds.
#[derive(Debug, Clone)]
pub struct LockServiceConfig {
    /// The lease duration used when the client specifies none.
    pub default_lease_duration: u64,
    /// The longest lease that a client may request.
    pub max_lease_duration: u64,
    /// The minimum time between scans for expired locks in [`tick`](crate::LockService::tick).
    pub cleanup_interval: u64,
    /// The fraction of the lease that remains when renewal becomes due.
    pub renewal_margin: f64,
}

impl Default for LockServiceConfig {
    fn default() -> Self {
        Self {
            default_lease_duration: 30_000,
            max_lease_duration: 300_000,
            cleanup_interval: 5_000,
            renewal_margin: 0.5,
        }
    }
}

impl LockServiceConfig {
    pub(crate) fn default_lease(&self) -> Duration {
        Duration::from_millis(self.default_lease_duration)
    }

    pub(crate) fn cleanup_interval(&self) -> Duration {
        Duration::from_millis(self.cleanup_interval)
    }

    /// Returns how long before expiry `lease` is due for renewal. Clamps `renewal_margin` to
    /// `0.0..=1.0` and treats NaN as 0.
    pub(crate) fn margin(&self, lease: Duration) -> Duration {
        let fraction = if self.renewal_margin > 0.0 {
            self.renewal_margin.min(1.0)
        } else {
            0.0
        };
        lease.mul_f64(fraction)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_margin_is_a_part_of_the_lease() {
        let hour = Duration::from_secs(3600);
        let margin = |renewal_margin| {
            LockServiceConfig {
                renewal_margin,
                ..LockServiceConfig::default()
            }
            .margin(hour)
        };
        assert_eq!(margin(0.5), hour / 2);
        assert_eq!((margin(7.0), margin(-1.0)), (hour, Duration::ZERO));
        assert_eq!(margin(f64::NAN), Duration::ZERO);
    }
}
