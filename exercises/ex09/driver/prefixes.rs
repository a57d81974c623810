//! Reads of prefixes.

use super::{Driver, keys};
use ex09::{GetOptions, KeyValue, SortOrder};
use ex09_protocol::{Order, Query};

/// Returns the entries in the submission's order, or none on an error.
pub(super) fn read_entries(driver: &Driver, prefix: &str, options: GetOptions) -> Vec<KeyValue> {
    match driver.wait(driver.registry.get(prefix, options)) {
        Ok(found) => found.kvs,
        Err(_) => Vec::new(),
    }
}

/// Returns the options of a plain read of a prefix.
pub(super) fn prefix_options() -> GetOptions {
    GetOptions {
        prefix: true,
        ..GetOptions::default()
    }
}

fn sort_order(order: Order) -> SortOrder {
    match order {
        Order::Ascend => SortOrder::Ascend,
        Order::Descend => SortOrder::Descend,
    }
}

pub(super) fn list(driver: &Driver, prefix: &str) -> Vec<(String, Vec<u8>)> {
    keys::to_pairs(read_entries(driver, prefix, prefix_options()))
}

pub(super) fn count(driver: &Driver, prefix: &str) -> usize {
    match driver.wait(driver.registry.get(prefix, prefix_options())) {
        Ok(found) => found.count,
        Err(_) => 0,
    }
}

/// Returns the keys in the order of the response.
fn read_keys(driver: &Driver, prefix: &str, options: GetOptions) -> Vec<String> {
    let mut keys = Vec::new();
    for kv in read_entries(driver, prefix, options) {
        keys.push(kv.key);
    }
    keys
}

pub(super) fn in_order(driver: &Driver, prefix: &str, order: Order) -> Vec<String> {
    let options = GetOptions {
        sort_order: sort_order(order),
        ..prefix_options()
    };
    read_keys(driver, prefix, options)
}

pub(super) fn first(driver: &Driver, prefix: &str, order: Order, limit: u8) -> Vec<String> {
    let options = GetOptions {
        sort_order: sort_order(order),
        limit: Some(usize::from(limit.max(1))),
        ..prefix_options()
    };
    read_keys(driver, prefix, options)
}

pub(super) fn query(driver: &Driver, key: &str, query: Query) -> Vec<(String, Vec<u8>)> {
    let options = GetOptions {
        prefix: query.prefix,
        sort_order: sort_order(query.order),
        limit: query.limit.map(|limit| limit as usize),
        keys_only: query.keys_only,
        revision: driver.handles.revision(query.moment),
    };

    let mut entries = Vec::new();
    for kv in read_entries(driver, key, options) {
        entries.push((kv.key, kv.value));
    }
    entries
}

pub(super) fn keys_only(driver: &Driver, prefix: &str) -> Vec<(String, Vec<u8>)> {
    let options = GetOptions {
        keys_only: true,
        ..prefix_options()
    };
    keys::to_pairs(read_entries(driver, prefix, options))
}
