//! The operations that race with each other.

use std::fmt;

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

use crate::Service;

/// One call on a thread of its own. `r1` is the first revision of the script, `l0` its lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Writes `/x`.
    Put(u8),
    /// Writes `/x` with the lease.
    PutLeased,
    /// Writes `/x` with the lease, in a transaction.
    TxnLeased,
    /// Reads `/x`.
    Get,
    /// Reads `/x` at `r1`.
    GetPast,
    /// Reads all keys.
    GetAll,
    /// Reads `/x` and `/y` in a transaction.
    GetBoth,
    /// Deletes `/x`.
    Delete,
    /// Deletes all keys.
    DeleteAll,
    /// Writes `/x` and `/y` if `/x` was last written at `r1`.
    Swap(u8),
    /// Writes `/z` if it is absent.
    Create(u8),
    /// Revokes the lease.
    Revoke,
    /// Renews the lease.
    KeepAlive,
    /// Compacts to the last recorded revision.
    Compact,
    /// Watches `/x` from `r1`, as watch 1.
    Watch,
    /// Registers [`Service::raced`] with this number.
    Register(u8),
    /// Deregisters that service.
    Deregister,
    /// Discovers that service.
    Discover,
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let call = match self {
            Self::Put(value) => format!(r#"put("/x", [{value}], ..)"#),
            Self::PutLeased => r#"put("/x", [1], PutOptions { lease: Some(l0), .. })"#.to_owned(),
            Self::TxnLeased => r#"txn({ success: [Put("/x", [1], lease: l0)], .. })"#.to_owned(),
            Self::Get => r#"get("/x", ..)"#.to_owned(),
            Self::GetPast => r#"get("/x", GetOptions { revision: Some(revs[0]), .. })"#.to_owned(),
            Self::GetAll => r#"get("/", GetOptions { prefix: true, .. })"#.to_owned(),
            Self::GetBoth => r#"txn({ success: [Get("/x"), Get("/y")], .. })"#.to_owned(),
            Self::Delete => r#"delete("/x", false)"#.to_owned(),
            Self::DeleteAll => r#"delete("/", true)"#.to_owned(),
            Self::Swap(value) => {
                let writes = format!(r#"[Put("/x", [{value}]), Put("/y", [{value}])]"#);
                format!(r#"txn({{ compare: [("/x", Equal, ModRevision(revs[0]))], success: {writes}, .. }})"#)
            }
            Self::Create(value) => {
                format!(r#"txn({{ compare: [("/z", Equal, Version(0))], success: [Put("/z", [{value}])], .. }})"#)
            }
            Self::Revoke => "lease_revoke(l0)".to_owned(),
            Self::KeepAlive => "lease_keepalive(l0)".to_owned(),
            Self::Compact => "compact(revs.last())".to_owned(),
            Self::Watch => r#"watch("/x", WatchOptions { start_revision: Some(revs[0]), .. }) /* w1 */"#.to_owned(),
            Self::Register(number) => format!("register_service({{ {}, .. }})", Service::raced(*number)),
            Self::Deregister => r#"deregister_service("api-1", "prod")"#.to_owned(),
            Self::Discover => r#"discover("api", "prod")"#.to_owned(),
        };
        write!(f, "registry.{call}")
    }
}

/// The result of an [`Action`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// The call succeeded. For a transaction, its comparison held.
    Done,
    /// The comparison did not hold, or there was nothing to delete.
    Unchanged,
    /// The keys and values read, sorted.
    Values(Vec<(String, Vec<u8>)>),
    /// The addresses of the discovered services, sorted.
    Addresses(Vec<String>),
    /// An error.
    Refused(ErrorVariant),
}
