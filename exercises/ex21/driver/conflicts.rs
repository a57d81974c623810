//! Direct calls to `resolve_conflict`.

use chrono::DateTime;
use ex21::{ConflictResolver, ConflictableValue, MultiLeaderCluster};
use ex21_protocol::{Conflictable, OTHER_TIME, Resolver};
use runner::collections::VecSet;
use runner::sorting::sort;

/// Merges `b+c` and `a+b` into `a+b+c`. Commutative, associative and idempotent.
fn union(one: &str, other: &str) -> String {
    let parts: VecSet<&str> = one.split('+').chain(other.split('+')).collect();
    parts.into_iter().collect::<Vec<_>>().join("+")
}

/// Like [`union`], but keeps repeated parts.
fn sum(one: &str, other: &str) -> String {
    let mut parts: Vec<_> = one.split('+').chain(other.split('+')).collect();
    sort(&mut parts);
    parts.join("+")
}

/// Creates a cluster without leaders that uses `resolver`.
pub(super) fn cluster(resolver: Resolver) -> MultiLeaderCluster {
    MultiLeaderCluster::new(match resolver {
        Resolver::LastWrite => ConflictResolver::LastWriteWins,
        Resolver::Sum => ConflictResolver::Merge(Box::new(sum)),
        Resolver::Union => ConflictResolver::Merge(Box::new(union)),
    })
}

/// Calls `resolve_conflict`. A timestamp that neither argument has is reported as [`OTHER_TIME`].
pub(super) fn resolve(resolver: Resolver, left: Conflictable, right: Conflictable) -> Conflictable {
    let argument_nanos = [left.nanos, right.nanos];
    let resolved = cluster(resolver).resolve_conflict(&to_api(left), &to_api(right));

    let nanos = match resolved.timestamp.timestamp_nanos_opt() {
        Some(nanos) if argument_nanos.contains(&nanos) => nanos,
        _ => OTHER_TIME,
    };
    Conflictable {
        value: resolved.value,
        origin: resolved.origin,
        nanos,
        version: resolved.version,
    }
}

/// Converts a value of the protocol to the submission's type.
fn to_api(value: Conflictable) -> ConflictableValue {
    ConflictableValue {
        value: value.value,
        version: value.version,
        timestamp: DateTime::from_timestamp_nanos(value.nanos),
        origin: value.origin,
    }
}
