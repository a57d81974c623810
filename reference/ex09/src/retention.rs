//! Chooses the revision for automatic compaction.
//!
//! Only one commit time is stored per interval, so about `retention / interval` entries are needed
//! regardless of the commit rate.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

use crate::{RegistryConfig, Revision};

/// Tracks the approximate age of revisions.
#[derive(Debug)]
pub(crate) struct Retention {
    interval: Duration,
    retention: Duration,
    /// The time and revision of one commit per interval, oldest first.
    marks: VecDeque<(Instant, Revision)>,
}

impl Retention {
    pub(crate) fn new(config: &RegistryConfig) -> Self {
        Self {
            interval: Duration::from_secs(config.compaction_interval_secs),
            retention: Duration::from_secs(config.revision_retention_secs),
            marks: VecDeque::new(),
        }
    }

    /// Records a commit. Returns the newest tracked revision that has passed the retention period
    /// since the last call, if any.
    pub(crate) fn note(&mut self, revision: Revision, now: Instant) -> Option<Revision> {
        if self
            .marks
            .back()
            .is_none_or(|(last, _)| now.duration_since(*last) >= self.interval)
        {
            self.marks.push_back((now, revision));
        }
        let mut forgotten = None;
        while let Some((_, revision)) = self
            .marks
            .pop_front_if(|(at, _)| now.duration_since(*at) > self.retention)
        {
            forgotten = Some(revision);
        }
        forgotten
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_revision_is_forgotten_once_its_retention_is_over() {
        let config = RegistryConfig {
            compaction_interval_secs: 10,
            revision_retention_secs: 60,
            ..RegistryConfig::default()
        };
        let (mut retention, start) = (Retention::new(&config), Instant::now());
        let after = |seconds| start + Duration::from_secs(seconds);
        assert_eq!(retention.note(1, after(0)), None);
        assert_eq!(retention.note(2, after(5)), None);
        assert_eq!(retention.note(3, after(10)), None);
        assert_eq!(retention.note(4, after(60)), None);
        assert_eq!(retention.note(5, after(61)), Some(1));
        assert_eq!(retention.note(6, after(100)), Some(3));
        assert_eq!(retention.note(7, after(101)), None);
    }
}
