//! A table of records.

use super::{DnsRecord, SrvRecord};
use crate::error::DnsError;
use std::net::IpAddr;

/// Records by name.
#[derive(Clone)]
pub(crate) struct Zone {
    records: Vec<(String, DnsRecord)>,
}

/// Normalizes a name for comparison: lowercase (RFC 4343), without trailing dots.
fn canonical(name: &str) -> String {
    name.trim_end_matches('.').to_ascii_lowercase()
}

impl Zone {
    pub(crate) fn new(records: Vec<(String, DnsRecord)>) -> Self {
        let records = records.into_iter().map(|(name, record)| (canonical(&name), record));
        Self {
            records: records.collect(),
        }
    }

    /// Filters and maps the records for `name` with `wanted`. Returns `NotFound` if none remain.
    fn find<T>(&self, name: &str, wanted: impl Fn(&DnsRecord) -> Option<T>) -> Result<Vec<T>, DnsError> {
        let name = canonical(name);
        let records = self.records.iter().filter(|(of, _)| *of == name);
        let found: Vec<T> = records.filter_map(|(_, record)| wanted(record)).collect();
        if found.is_empty() {
            Err(DnsError::NotFound)
        } else {
            Ok(found)
        }
    }

    pub(crate) fn srv(&self, name: &str) -> Result<Vec<SrvRecord>, DnsError> {
        self.find(name, |record| match record {
            DnsRecord::Srv(srv) => Some(srv.clone()),
            DnsRecord::Address(_) => None,
        })
    }

    pub(crate) fn addresses(&self, name: &str) -> Result<Vec<IpAddr>, DnsError> {
        self.find(name, |record| match record {
            DnsRecord::Address(address) => Some(*address),
            DnsRecord::Srv(_) => None,
        })
    }
}
