//! Parent selection: current spans, explicit parents and remote contexts.

use super::{exports, headers, no_imports, on_new_thread};
use ex19::{Span, SpanContext, SpanGuard, TraceId, TracerProvider, info_span};
use ex19_protocol::{CALLER, IdOwner, Inherited, Lineage, Operation, Slot, name};
use runner::collections::VecMap;
use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::thread;

/// The name of the spans that `Operation::Open` creates.
const MACRO_SPAN: &str = "work";

/// The spans and guards of a sequence of operations.
#[derive(Default)]
struct Scope {
    /// Newest first, so that they are dropped in reverse order, like local variables.
    guards: VecDeque<(Slot, SpanGuard)>,
    /// The index in `made` of each slot's span.
    slots: VecMap<Slot, usize>,
    made: Vec<Span>,
    ended: Vec<usize>,
    provider: Option<TracerProvider>,
}

pub(super) fn open(name: &str) -> Span {
    info_span!(name)
}

pub(super) fn under(name: &str, parent: &Span) -> Span {
    // As in the course: the parent is named by a variable that holds it.
    let parent = parent.clone();
    info_span!(name, parent)
}

fn start(scope: &mut Scope, name: &str) -> Span {
    provider(scope).tracer("t").start(name)
}

fn receive(scope: &mut Scope, name: &str, flags: u8) -> Span {
    provider(scope)
        .tracer("t")
        .start_with_context(name, &headers::caller(flags))
}

fn provider(scope: &mut Scope) -> &TracerProvider {
    scope.provider.get_or_insert_with(|| exports::recording().0)
}

fn enter(scope: &mut Scope, s: Slot) {
    leave(scope, s);
    if let Some(at) = scope.slots.get(&s)
        && !scope.ended.contains(at)
    {
        let guard = scope.made[*at].enter();
        scope.guards.push_front((s, guard));
    }
}

fn leave(scope: &mut Scope, s: Slot) {
    scope.guards.retain(|(slot, _)| *slot != s);
}

fn fresh(name: &str) -> Span {
    Span::new(name, TraceId::generate(), None)
}

fn end(scope: &mut Scope, s: Slot) {
    leave(scope, s);
    if let Some(&at) = scope.slots.get(&s) {
        scope.made[at].end();
        scope.ended.push(at);
    }
}

fn unwind(scope: &mut Scope, s: Slot) {
    let at = scope.guards.iter().position(|(slot, _)| *slot == s);
    let _ = catch_unwind(AssertUnwindSafe(|| {
        let _guard = at.and_then(|at| scope.guards.remove(at));
        resume_unwind(Box::new("simulated failure"))
    }));
}

fn perform(scope: &mut Scope, operation: &Operation) {
    let (s, span) = match operation {
        Operation::Open(s) => (s, open(MACRO_SPAN)),
        Operation::Under(s, of) => match scope.slots.get(of) {
            Some(at) => (s, under(&name(*s), &scope.made[*at])),
            None => return,
        },
        Operation::Start(s) => (s, start(scope, &name(*s))),
        Operation::Receive(s, flags) => (s, receive(scope, &name(*s), *flags)),
        Operation::New(s) => (s, fresh(&name(*s))),
        Operation::End(s) => return end(scope, *s),
        Operation::Unwind(s) => return unwind(scope, *s),
        Operation::Enter(s) => return enter(scope, *s),
        Operation::Leave(s) => return leave(scope, *s),
    };
    scope.slots.insert(*s, scope.made.len());
    scope.made.push(span);
}

/// Runs the operations on a new thread and describes the created spans.
fn described<T: Send + 'static>(operations: Vec<Operation>, describe: fn(&[Span]) -> Vec<T>) -> Vec<T> {
    on_new_thread(move || {
        let mut scope = Scope::default();
        operations.iter().for_each(|operation| perform(&mut scope, operation));
        describe(&scope.made)
    })
}

/// Returns the trace and parent of each span.
fn found(made: &[Span]) -> Vec<Lineage> {
    let relative = |is_it: &dyn Fn(&Span) -> bool, is_caller: bool| match made.iter().position(is_it) {
        Some(number) => IdOwner::Span(number as u32),
        None if is_caller => IdOwner::Caller,
        None => IdOwner::Unknown,
    };
    let place = |span: &Span| {
        let is_callers = span.trace_id.0 == CALLER.0;
        Lineage {
            trace_of: relative(&|other| other.trace_id == span.trace_id && !is_callers, is_callers),
            parent: span
                .parent_id
                .as_ref()
                .map(|parent| relative(&|other| other.span_id == *parent, parent.0 == CALLER.1)),
        }
    };
    made.iter().map(place).collect()
}

fn passed_on(made: &[Span]) -> Vec<Inherited> {
    let described = made.iter().map(|span| {
        let context = SpanContext::from_span(span);
        Inherited {
            has_own_ids: context.trace_id == span.trace_id && context.span_id == span.span_id,
            sampled: context.trace_flags & 1 == 1,
            state: headers::members(&context.trace_state),
        }
    });
    described.collect()
}

pub(super) fn lineages(operations: Vec<Operation>) -> Vec<Lineage> {
    described(operations, found)
}

pub(super) fn decisions(operations: Vec<Operation>) -> Vec<Inherited> {
    described(operations, passed_on)
}

pub(super) fn unimported() -> Vec<Lineage> {
    found(&no_imports::spans())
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

pub(super) fn count_nested(depth: u16) -> usize {
    on_new_thread(move || {
        let mut entered = Vec::new();
        for _ in 0..depth {
            let span = open("parent");
            let guard = span.enter();
            entered.push((span, guard));
        }

        let mut right = 0;
        while let Some((span, guard)) = entered.pop() {
            let child = open("child");
            right += usize::from(child.parent_id.as_ref() == Some(&span.span_id));
            drop(guard);
        }
        right
    })
}

pub(super) fn exported_after(operations: Vec<Operation>) -> Vec<String> {
    on_new_thread(move || {
        let (recording, kept) = exports::recording();
        let mut scope = Scope {
            provider: Some(recording),
            ..Scope::default()
        };
        operations.iter().for_each(|operation| perform(&mut scope, operation));
        provider(&mut scope).force_flush();

        // The statement leaves open which provider gets a span from `info_span!`.
        let mut names = kept.names();
        names.retain(|name| name != MACRO_SPAN);
        names
    })
}
