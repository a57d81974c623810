//! Acknowledgement and rejection.

use super::{Driver, Place, Who, group_refusal, trace_request};
use ex06_protocol::{Refusal, consumer, group};
use runner::collections::VecSet;
use std::collections::HashMap;

/// The messages that a consumer holds, in order.
pub(super) fn holding(driver: &Driver, who: Who) -> Vec<(Place, u64)> {
    let held = driver.held.get(&who).into_iter().flatten();
    held.flat_map(|(place, offsets)| offsets.iter().map(move |offset| (place.clone(), *offset)))
        .collect()
}

/// Returns the `nth` held message, wrapping around.
pub(super) fn nth(driver: &Driver, who: Who, nth: u8) -> Option<(Place, u64)> {
    let holding = holding(driver, who);
    let at = usize::from(nth) % holding.len().max(1);
    holding.into_iter().nth(at)
}

/// Forgets the held messages up to and including `offset`.
pub(super) fn release(driver: &mut Driver, who: Who, place: &Place, offset: u64) {
    let held = driver.held.entry(who).or_default();
    if let Some(offsets) = held.get_mut(place) {
        *offsets = std::mem::take(offsets)
            .into_iter()
            .filter(|held| *held > offset)
            .collect();
    }
    held.retain(|_, offsets| !offsets.is_empty());
}

pub(super) fn acknowledge_at(driver: &mut Driver, who: Who, place: Place, offset: u64) -> Result<(), Refusal> {
    let (g, c) = (group(who.0), consumer(who.1));
    let offsets = HashMap::from([(place, offset)]);
    trace_request(who, format_args!("ack offset {offset}"));
    driver.broker.acknowledge(&g, &c, offsets).map_err(group_refusal)
}

pub(super) fn nack_at(driver: &mut Driver, who: Who, place: Place, offset: u64) -> Result<(), Refusal> {
    let (g, c) = (group(who.0), consumer(who.1));
    let offsets = HashMap::from([(place, offset)]);
    trace_request(who, format_args!("nack offset {offset}"));
    driver.broker.nack(&g, &c, offsets).map_err(group_refusal)
}

pub(super) fn acknowledge(driver: &mut Driver, who: Who) -> Result<(), Refusal> {
    let held = driver.held.remove(&who).unwrap_or_default();
    let last = |offsets: &VecSet<u64>| offsets.last().copied();
    let offsets: HashMap<Place, u64> = held
        .into_iter()
        .filter_map(|(place, offsets)| Some((place, last(&offsets)?)))
        .collect();
    if offsets.is_empty() {
        return Ok(());
    }
    let (g, c) = (group(who.0), consumer(who.1));
    trace_request(who, format_args!("ack all held"));
    driver.broker.acknowledge(&g, &c, offsets).map_err(group_refusal)
}

pub(super) fn acknowledge_up_to(driver: &mut Driver, who: Who, number: u8) -> Result<(), Refusal> {
    let Some((place, offset)) = nth(driver, who, number) else {
        return Ok(());
    };
    release(driver, who, &place, offset);
    acknowledge_at(driver, who, place, offset)
}

pub(super) fn nack(driver: &mut Driver, who: Who) -> Result<(), Refusal> {
    let holding = holding(driver, who);
    let [(place, offset)] = holding.as_slice() else {
        return Ok(());
    };
    release(driver, who, place, *offset);
    nack_at(driver, who, place.clone(), *offset)
}

pub(super) fn nack_nth(driver: &mut Driver, who: Who, number: u8) -> Result<(), Refusal> {
    let Some((place, offset)) = nth(driver, who, number) else {
        return Ok(());
    };
    if let Some(offsets) = driver.held.entry(who).or_default().get_mut(&place) {
        offsets.remove(&offset);
    }
    nack_at(driver, who, place, offset)
}
