//! The operations that race with each other.

use std::fmt;

use serde::{Deserialize, Serialize};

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
    /// Registers [`Service::raced`](crate::Service::raced) with this number.
    Register(u8),
    /// Deregisters that service.
    Deregister,
    /// Discovers that service.
    Discover,
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let call = match self {
            Self::Put(value) => format!(r#"put("/x", vec![{value}], Default::default())"#),
            Self::PutLeased => r#"put("/x", vec![1], /* lease l0 */)"#.to_owned(),
            Self::TxnLeased => r#"txn(/* put "/x" = 1 with lease l0 */)"#.to_owned(),
            Self::Get => r#"get("/x", Default::default())"#.to_owned(),
            Self::GetPast => r#"get("/x", /* at revision r1 */)"#.to_owned(),
            Self::GetAll => r#"get("/", /* prefix */)"#.to_owned(),
            Self::GetBoth => r#"txn(/* get "/x", get "/y" */)"#.to_owned(),
            Self::Delete => r#"delete("/x", false)"#.to_owned(),
            Self::DeleteAll => r#"delete("/", true)"#.to_owned(),
            Self::Swap(value) => format!(r#"txn(/* if mod_revision of "/x" is r1, put "/x" and "/y" = {value} */)"#),
            Self::Create(value) => format!(r#"txn(/* if version of "/z" is 0, put "/z" = {value} */)"#),
            Self::Revoke => "lease_revoke(l0)".to_owned(),
            Self::KeepAlive => "lease_keepalive(l0)".to_owned(),
            Self::Compact => "compact(/* the latest revision */)".to_owned(),
            Self::Watch => r#"watch("/x", /* from r1, as w1 */)"#.to_owned(),
            Self::Register(number) => format!(r#"register_service(/* "api-1" of "prod" at 10.0.0.{number} */)"#),
            Self::Deregister => r#"deregister_service("api-1", "prod")"#.to_owned(),
            Self::Discover => r#"discover("api", "prod")"#.to_owned(),
        };
        write!(f, "registry.{call}")
    }
}

/// The result of an [`Action`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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
    Refused,
}
