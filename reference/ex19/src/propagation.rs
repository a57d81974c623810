//! Context propagation through W3C Trace Context headers.
//!
//! ```text
//! traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
//!       version  trace-id                         parent-id        trace-flags
//! ```

use crate::span::context::SAMPLED;
use crate::{SpanContext, SpanId, TraceId};
use std::collections::HashMap;

const TRACEPARENT: &str = "traceparent";
const TRACESTATE: &str = "tracestate";

/// Writes contexts into headers and reads them back.
#[derive(Default)]
pub struct TraceContextPropagator;

impl TraceContextPropagator {
    /// Creates a propagator.
    #[must_use]
    pub fn new() -> Self {
        Self
    }

    /// Writes `ctx` into the headers. Any existing `tracestate` belongs to another trace, so it is
    /// replaced or removed.
    pub fn inject(&self, ctx: &SpanContext, carrier: &mut HashMap<String, String>) {
        let (trace, span, flags) = (&ctx.trace_id.0, &ctx.span_id.0, ctx.trace_flags);
        carrier.insert(TRACEPARENT.to_owned(), format!("00-{trace}-{span}-{flags:02x}"));
        if ctx.trace_state.is_empty() {
            carrier.remove(TRACESTATE);
        } else {
            carrier.insert(TRACESTATE.to_owned(), ctx.trace_state.clone());
        }
    }

    /// Reads a context from the headers. Returns `None` if `traceparent` is missing or invalid.
    #[must_use]
    pub fn extract(&self, carrier: &HashMap<String, String>) -> Option<SpanContext> {
        let mut fields = carrier.get(TRACEPARENT)?.splitn(5, '-');
        let version = digits(fields.next()?, 2)?;
        let trace_id = digits(fields.next()?, 32).filter(|id| !is_zero(id))?;
        let span_id = digits(fields.next()?, 16).filter(|id| !is_zero(id))?;
        let flags = u8::from_str_radix(digits(fields.next()?, 2)?, 16).ok()?;
        let goes_on = fields.next().is_some();
        if version != "00" || goes_on {
            return None;
        }
        Some(SpanContext {
            trace_id: TraceId(trace_id.to_owned()),
            span_id: SpanId(span_id.to_owned()),
            // Unknown flag bits are not propagated.
            trace_flags: flags & SAMPLED,
            trace_state: carrier.get(TRACESTATE).cloned().unwrap_or_default(),
        })
    }
}

/// Returns `field` if it is exactly `count` hexadecimal digits. The standard requires lowercase.
fn digits(field: &str, count: usize) -> Option<&str> {
    let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    (field.len() == count && field.bytes().all(is_digit)).then_some(field)
}

fn is_zero(id: &str) -> bool {
    id.bytes().all(|digit| digit == b'0')
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDS: &str = "12345678901234567890123456789012-1234567890123456";

    fn is_read(header: &str) -> bool {
        let carrier = HashMap::from([(TRACEPARENT.to_owned(), header.to_owned())]);
        TraceContextPropagator::new().extract(&carrier).is_some()
    }

    #[test]
    fn fields_that_are_not_digits_are_refused() {
        assert!(is_read(&format!("00-{IDS}-ff")));
        for flags in ["0A", "+1", "1", "001", ""] {
            assert!(!is_read(&format!("00-{IDS}-{flags}")), "{flags:?}");
        }
    }
}
