//! Whose child a span is: spans that are entered, named as parents, or in other services.

use super::{bare, headers};
use ex19::{Span, SpanContext, SpanGuard, SpanId, TraceId, TracerProvider, info_span};
use ex19_protocol::{CALLER, Place, Relative, Slot, Turn, name};
use std::collections::{BTreeMap, VecDeque};
use std::panic::resume_unwind;
use std::thread;

/// The spans and guards of some turns.
#[derive(Default)]
struct Stage {
    /// The newest first: they are dropped in the order in which programs do.
    guards: VecDeque<(Slot, SpanGuard)>,
    /// Each slot's span, as a number of `made`.
    slots: BTreeMap<Slot, usize>,
    made: Vec<Span>,
    provider: Option<TracerProvider>,
}

/// A caller in another service.
pub(super) fn caller(sampled: bool) -> SpanContext {
    let (trace, span) = CALLER;
    let mut caller = SpanContext::new(TraceId(trace.to_owned()), SpanId(span.to_owned()));
    caller.trace_flags = u8::from(sampled);
    caller.trace_state = "vendor=1".to_owned();
    caller
}

pub(super) fn open(name: &str) -> Span {
    info_span!(name)
}

fn under(name: &str, parent: &Span) -> Span {
    // As in the course: the parent is named by a variable that holds it.
    let parent = parent.clone();
    info_span!(name, parent)
}

fn start(stage: &mut Stage, name: &str) -> Span {
    provider(stage).tracer("t").start(name)
}

fn receive(stage: &mut Stage, name: &str, sampled: bool) -> Span {
    provider(stage).tracer("t").start_with_context(name, &caller(sampled))
}

fn provider(stage: &mut Stage) -> &TracerProvider {
    stage.provider.get_or_insert_with(|| TracerProvider::builder().build())
}

fn enter(stage: &mut Stage, s: Slot) {
    leave(stage, s);
    if let Some(at) = stage.slots.get(&s) {
        let guard = stage.made[*at].enter();
        stage.guards.push_front((s, guard));
    }
}

fn leave(stage: &mut Stage, s: Slot) {
    stage.guards.retain(|(slot, _)| *slot != s);
}

fn play(stage: &mut Stage, turn: &Turn) {
    let (s, span) = match turn {
        Turn::Open(s) => (s, open(&name(*s))),
        Turn::Under(s, of) => match stage.slots.get(of) {
            Some(at) => (s, under(&name(*s), &stage.made[*at])),
            None => return,
        },
        Turn::Start(s) => (s, start(stage, &name(*s))),
        Turn::Receive(s, sampled) => (s, receive(stage, &name(*s), *sampled)),
        Turn::Enter(s) => return enter(stage, *s),
        Turn::Leave(s) => return leave(stage, *s),
    };
    stage.slots.insert(*s, stage.made.len());
    stage.made.push(span);
}

/// Plays on a thread of its own, and tells something of all spans that were made.
fn told<T: Send + 'static>(turns: Vec<Turn>, tell: fn(&[Span]) -> Vec<T>) -> Vec<T> {
    let played = thread::spawn(move || {
        let mut stage = Stage::default();
        turns.iter().for_each(|turn| play(&mut stage, turn));
        tell(&stage.made)
    });
    played.join().unwrap_or_else(|panic| resume_unwind(panic))
}

/// Where spans belong among each other.
fn found(made: &[Span]) -> Vec<Place> {
    let relative = |is_it: &dyn Fn(&Span) -> bool, is_caller: bool| match made.iter().position(is_it) {
        Some(number) => Relative::Span(number as u32),
        None if is_caller => Relative::Caller,
        None => Relative::Stranger,
    };
    let place = |span: &Span| {
        let is_callers = span.trace_id.0 == CALLER.0;
        Place {
            first: relative(&|other| other.trace_id == span.trace_id && !is_callers, is_callers),
            parent: span
                .parent_id
                .as_ref()
                .map(|parent| relative(&|other| other.span_id == *parent, parent.0 == CALLER.1)),
        }
    };
    made.iter().map(place).collect()
}

fn passed_on(made: &[Span]) -> Vec<(bool, Vec<String>)> {
    let told = made.iter().map(|span| {
        let context = SpanContext::from_span(span);
        (context.trace_flags & 1 == 1, headers::members(&context.trace_state))
    });
    told.collect()
}

pub(super) fn places(turns: Vec<Turn>) -> Vec<Place> {
    told(turns, found)
}

pub(super) fn decisions(turns: Vec<Turn>) -> Vec<(bool, Vec<String>)> {
    told(turns, passed_on)
}

pub(super) fn unimported() -> Vec<Place> {
    found(&bare::spans())
}

pub(super) fn elsewhere() -> bool {
    let entering = thread::spawn(|| {
        let span = open("here");
        let _guard = span.enter();
        thread::spawn(|| open("there").parent_id.is_none()).join()
    });
    entering
        .join()
        .and_then(|other| other)
        .unwrap_or_else(|panic| resume_unwind(panic))
}
