//! All keys of a prefix, now or then.

use super::{Driver, keys};
use ex09::{GetOptions, KeyValue, SortOrder};
use ex09_protocol::{Moment, Order};

/// Keys as they come; none if that is an error.
fn found(world: &Driver, prefix: &str, options: GetOptions) -> Vec<KeyValue> {
    match world.wait(world.registry.get(prefix, options)) {
        Ok(found) => found.kvs,
        Err(_) => Vec::new(),
    }
}

fn all() -> GetOptions {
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

pub(super) fn list(world: &Driver, prefix: &str) -> Vec<(String, Vec<u8>)> {
    keys::held(found(world, prefix, all()))
}

pub(super) fn list_at(world: &Driver, prefix: &str, moment: Moment) -> Vec<(String, Vec<u8>)> {
    let then = GetOptions {
        revision: world.notes.revision(moment),
        ..all()
    };
    keys::held(found(world, prefix, then))
}

pub(super) fn count(world: &Driver, prefix: &str) -> usize {
    match world.wait(world.registry.get(prefix, all())) {
        Ok(found) => found.count,
        Err(_) => 0,
    }
}

/// The keys in the order in which they come.
fn coming(world: &Driver, prefix: &str, options: GetOptions) -> Vec<String> {
    let mut keys = Vec::new();
    for kv in found(world, prefix, options) {
        keys.push(kv.key);
    }
    keys
}

pub(super) fn in_order(world: &Driver, prefix: &str, order: Order) -> Vec<String> {
    let options = GetOptions {
        sort_order: sort_order(order),
        ..all()
    };
    coming(world, prefix, options)
}

pub(super) fn first(world: &Driver, prefix: &str, order: Order, limit: u8) -> Vec<String> {
    let options = GetOptions {
        sort_order: sort_order(order),
        limit: Some(usize::from(limit.max(1))),
        ..all()
    };
    coming(world, prefix, options)
}

pub(super) fn keys_only(world: &Driver, prefix: &str) -> Vec<(String, Vec<u8>)> {
    let options = GetOptions {
        keys_only: true,
        ..all()
    };
    keys::held(found(world, prefix, options))
}
