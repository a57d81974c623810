//! Finds the object in a slot, and creates a default object if the script has not set the slot.

use std::sync::Arc;

use ex07::{Baggage, Span, SpanBuilder, TraceContext, Tracer};
use ex07_protocol::{FixedContext, Slot, name};

use super::propagation::Headers;
use super::sampling::SamplesAll;
use super::{Driver, contexts};

/// Returns the context in a slot. The default context is sampled and has fixed IDs.
pub(super) fn context(driver: &mut Driver, slot: Slot) -> &mut TraceContext {
    let default = || contexts::with_fields(FixedContext::default_in(slot));
    driver.contexts.entry(slot).or_insert_with(default)
}

pub(super) fn carrier(driver: &mut Driver, slot: Slot) -> &mut Headers {
    driver.carriers.entry(slot).or_default()
}

#[expect(clippy::unwrap_or_default, reason = "a submission may have `new` without `Default`")]
pub(super) fn baggage(driver: &mut Driver, slot: Slot) -> &mut Baggage {
    driver.baggage.entry(slot).or_insert_with(Baggage::new)
}

/// Returns the script's tracer. The default tracer samples everything.
pub(super) fn tracer(driver: &mut Driver) -> &Tracer {
    let exporter = Arc::clone(&driver.recorder);
    let default = || Tracer::new("service", Arc::new(SamplesAll), exporter);
    driver.tracer.get_or_insert_with(default)
}

/// Removes and returns the builder in a slot. The default builder comes from the tracer.
pub(super) fn take_builder(driver: &mut Driver, slot: Slot) -> SpanBuilder {
    if let Some(builder) = driver.builders.remove(&slot) {
        return builder;
    }
    tracer(driver).span(name(slot))
}

/// Returns the data that `end` returned for a slot. Otherwise flushes, and returns the first
/// exported span of the slot.
pub(super) fn span_data(driver: &mut Driver, slot: Slot) -> Option<Span> {
    if let Some(data) = driver.ended.get(&slot) {
        return Some(data.clone());
    }

    tracer(driver).flush();
    let exported = driver.recorder.spans();
    exported
        .iter()
        .find(|span| driver.recorder.given_name_of(span) == name(slot))
        .cloned()
}
