//! Conflicts on their own: two values, and what stays.

use chrono::DateTime;
use ex21::{ConflictResolver, ConflictableValue, MultiLeaderCluster};
use ex21_protocol::{Rival, Rule, Settled, name};
use std::collections::BTreeSet;

/// All parts of both: `b+c` and `a+b` make `a+b+c`. It does not matter which comes first, or how often one comes.
fn union(one: &str, other: &str) -> String {
    let parts: BTreeSet<&str> = one.split('+').chain(other.split('+')).collect();
    parts.into_iter().collect::<Vec<_>>().join("+")
}

pub(super) fn cluster(rule: Rule) -> MultiLeaderCluster {
    MultiLeaderCluster::new(match rule {
        Rule::LastWrite => ConflictResolver::LastWriteWins,
        Rule::Union => ConflictResolver::Merge(Box::new(union)),
    })
}

pub(super) fn resolve(rule: Rule, rivals: Vec<Rival>) -> Option<Settled> {
    let cluster = cluster(rule);
    let values = rivals.into_iter().map(|rival| ConflictableValue {
        value: name('v', rival.leader),
        version: rival.version,
        timestamp: DateTime::from_timestamp(rival.time, 0).unwrap_or_default(),
        origin: name('l', rival.leader),
    });
    let settled = values.reduce(|one, other| cluster.resolve_conflict(&one, &other))?;
    Some(Settled {
        value: settled.value,
        origin: settled.origin,
        time: settled.timestamp.timestamp(),
        version: settled.version,
    })
}
