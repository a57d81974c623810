//! Contexts and headers as plain data.

use ex19::{SpanContext, SpanId, TraceContextPropagator, TraceId};
use ex19_protocol::{CALLER, Context, caller_state};
use std::collections::HashMap;

/// Returns the context of a caller in another service.
pub(super) fn caller(flags: u8) -> SpanContext {
    let (trace, span) = CALLER;
    let mut caller = SpanContext::new(TraceId(trace.to_owned()), SpanId(span.to_owned()));
    caller.trace_flags = flags;
    caller.trace_state = caller_state(flags);
    caller
}

/// Splits a `tracestate` list, and trims the white space around its members.
pub(super) fn members(list: &str) -> Vec<String> {
    let members = list.split(',').map(|member| member.trim_matches([' ', '\t']));
    members.filter(|member| !member.is_empty()).map(str::to_owned).collect()
}

fn plain(context: SpanContext) -> Context {
    Context {
        sampled: context.trace_flags & 1 == 1,
        state: members(&context.trace_state),
        trace: context.trace_id.0,
        span: context.span_id.0,
    }
}

pub(super) fn fresh(trace: String, span: String) -> Context {
    plain(SpanContext::new(TraceId(trace), SpanId(span)))
}

/// The headers of a context.
fn sent(context: Context) -> HashMap<String, String> {
    let mut made = SpanContext::new(TraceId(context.trace), SpanId(context.span));
    made.trace_flags = u8::from(context.sampled);
    made.trace_state = context.state.join(",");
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject(&made, &mut headers);
    headers
}

pub(super) fn inject(context: Context) -> (Option<String>, Option<Vec<String>>) {
    let mut headers = sent(context);
    let state = headers.remove("tracestate");
    (headers.remove("traceparent"), state.as_deref().map(members))
}

pub(super) fn extract(traceparent: Option<String>, tracestate: Option<String>) -> Option<Context> {
    let headers = [("traceparent", traceparent), ("tracestate", tracestate)];
    let there = headers
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)));
    TraceContextPropagator::new().extract(&there.collect()).map(plain)
}

pub(super) fn reread(context: Context) -> Option<Context> {
    TraceContextPropagator::new().extract(&sent(context)).map(plain)
}

pub(super) fn reread_caller(flags: u8) -> Option<Context> {
    let propagator = TraceContextPropagator::new();
    let mut headers = HashMap::new();
    propagator.inject(&caller(flags), &mut headers);
    propagator.extract(&headers).map(plain)
}
