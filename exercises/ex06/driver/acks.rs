//! Acknowledging and refusing what a consumer holds.

use super::{Driver, Place, Who, group_refusal};
use ex06_protocol::{Refusal, consumer, group};
use std::collections::{BTreeSet, HashMap};

/// The messages that a consumer holds, in order.
pub(super) fn holding(world: &Driver, who: Who) -> Vec<(Place, u64)> {
    let held = world.held.get(&who).into_iter().flatten();
    held.flat_map(|(place, offsets)| offsets.iter().map(move |offset| (place.clone(), *offset)))
        .collect()
}

/// The message of that number among those that a consumer holds.
pub(super) fn nth(world: &Driver, who: Who, nth: u8) -> Option<(Place, u64)> {
    let holding = holding(world, who);
    let at = usize::from(nth) % holding.len().max(1);
    holding.into_iter().nth(at)
}

/// What was held up to an offset is held no more.
pub(super) fn release(world: &mut Driver, who: Who, place: &Place, offset: u64) {
    let held = world.held.entry(who).or_default();
    if let Some(offsets) = held.get_mut(place) {
        *offsets = std::mem::take(offsets)
            .into_iter()
            .filter(|held| *held > offset)
            .collect();
    }
    held.retain(|_, offsets| !offsets.is_empty());
}

pub(super) fn acknowledge_at(world: &mut Driver, who: Who, place: Place, offset: u64) -> Result<(), Refusal> {
    let (g, c) = (group(who.0), consumer(who.1));
    let offsets = HashMap::from([(place, offset)]);
    world.broker.acknowledge(&g, &c, offsets).map_err(group_refusal)
}

pub(super) fn nack_at(world: &mut Driver, who: Who, place: Place, offset: u64) -> Result<(), Refusal> {
    let (g, c) = (group(who.0), consumer(who.1));
    let offsets = HashMap::from([(place, offset)]);
    world.broker.nack(&g, &c, offsets).map_err(group_refusal)
}

pub(super) fn acknowledge(world: &mut Driver, who: Who) -> Result<(), Refusal> {
    let held = world.held.remove(&who).unwrap_or_default();
    let last = |offsets: &BTreeSet<u64>| offsets.last().copied();
    let offsets: HashMap<Place, u64> = held
        .into_iter()
        .filter_map(|(place, offsets)| Some((place, last(&offsets)?)))
        .collect();
    if offsets.is_empty() {
        return Ok(());
    }
    let (g, c) = (group(who.0), consumer(who.1));
    world.broker.acknowledge(&g, &c, offsets).map_err(group_refusal)
}

pub(super) fn acknowledge_up_to(world: &mut Driver, who: Who, number: u8) -> Result<(), Refusal> {
    let Some((place, offset)) = nth(world, who, number) else {
        return Ok(());
    };
    release(world, who, &place, offset);
    acknowledge_at(world, who, place, offset)
}

pub(super) fn nack(world: &mut Driver, who: Who) -> Result<(), Refusal> {
    let holding = holding(world, who);
    let [(place, offset)] = holding.as_slice() else {
        return Ok(());
    };
    release(world, who, place, *offset);
    nack_at(world, who, place.clone(), *offset)
}
