//! The table `[timeouts]` of `exercise.toml`, which ends a test or a script that hangs long before
//! the exercise's limits would.

use std::collections::BTreeMap;

use judge_shared::Timeouts;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::CheckId;
use crate::limits::Limits;

pub use judge_shared::PeakTime;

/// The key of the entry that applies to all checks.
pub const DEFAULT_KEY: &str = "default";

/// The timeouts of tests and scripts, by check ID. The entry `default` applies to all checks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TimeoutTable(pub BTreeMap<String, CheckTimeouts>);

/// The timeouts of one test, or of each script of one hidden check.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct CheckTimeouts {
    /// CPU time, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 10, max = 600_000))]
    pub cpu_ms: Option<u64>,
    /// The time for which the submission may wait, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 10, max = 600_000))]
    pub wait_ms: Option<u64>,
    /// The time for which the check itself plans to sleep, in milliseconds. It adds to `wait_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 600_000))]
    pub sleep_ms: Option<u64>,
}

impl TimeoutTable {
    /// Returns whether the table has no entry.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the entry of `check`, in which each missing key has the value of the default entry.
    pub fn of(&self, check: &CheckId) -> CheckTimeouts {
        let default = self.0.get(DEFAULT_KEY).copied().unwrap_or_default();
        let own = self.0.get(&check.to_string()).unwrap_or(&default);

        CheckTimeouts {
            cpu_ms: own.cpu_ms.or(default.cpu_ms),
            wait_ms: own.wait_ms.or(default.wait_ms),
            sleep_ms: own.sleep_ms.or(default.sleep_ms),
        }
    }
}

impl CheckTimeouts {
    /// Returns the timeouts to enforce, which never exceed the exercise's `limits`.
    pub fn within(self, limits: &Limits) -> Timeouts {
        let full_cpu_ms = limits.cpu.as_millis() as u64;
        let cpu_ms = self.cpu_ms.unwrap_or(full_cpu_ms).min(full_cpu_ms);

        // A monitor counts running time as waiting time too.
        let full_idle_ms = limits.wall.as_millis() as u64;
        let wait_ms = self.wait_ms.unwrap_or(full_idle_ms);
        let idle_ms = cpu_ms + wait_ms + self.sleep_ms.unwrap_or(0);

        Timeouts {
            cpu_ms,
            idle_ms: idle_ms.min(full_idle_ms),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::exercise::ProcessLimits;

    fn enforce(table: serde_json::Value) -> (u64, u64) {
        let table: TimeoutTable = serde_json::from_value(table).unwrap();
        let entry = table.of(&"spec/a".parse().unwrap());
        let timeouts = entry.within(&ProcessLimits::default().limits());
        (timeouts.cpu_ms, timeouts.idle_ms)
    }

    #[test]
    fn the_limits_apply_without_an_entry_and_bound_each_entry() {
        let full = (2000, 10_000);
        assert_eq!(enforce(json!({"spec/b": {"cpu_ms": 10}})), full);

        let long = json!({"cpu_ms": 9000, "wait_ms": 9000});
        assert_eq!(enforce(json!({"spec/a": long})), full);
    }

    #[test]
    fn an_entry_takes_its_missing_keys_from_the_default() {
        let default = json!({"cpu_ms": 100, "wait_ms": 1000});
        assert_eq!(enforce(json!({"default": default})), (100, 1100));

        let own = json!({"cpu_ms": 200, "sleep_ms": 30});
        let table = json!({"default": default, "spec/a": own});
        assert_eq!(enforce(table), (200, 1230));
    }
}
