//! Generates histories of several traces that overlap, whose spans end in any order, with flushes
//! in between.
//!
//! The span with the number `n` is in the span slot `n`, and its context in the context slot `n`.

use ex07_protocol::{Attributes, Kind, SamplerKind, Slot, Status, Step, Value, steps::*};
use proptest::bool::weighted;
use proptest::sample::{Index, select};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::LINKED;

/// The most spans of a history. Their context slots stay below [`LINKED`].
const MAX_SPANS: usize = 8;
/// The first slot for a context between a span and its parent.
const INTERMEDIATE_SLOTS: Slot = 10;

/// Makes a step on the span or the context in a slot.
pub type StepOn = fn(Slot) -> Step;

/// The way in which a span gets its parent.
#[derive(Debug, Clone, Copy)]
pub enum Path {
    SpanWithParent,
    WithParent,
    /// The span's parent is a `child` of an earlier span's context.
    ThroughChild,
    /// The parent's context is injected and extracted.
    ThroughHeaders,
}

/// The paths that stay within one service.
pub const LOCAL_PATHS: &[Path] = &[Path::SpanWithParent, Path::WithParent, Path::ThroughChild];

/// A call that must change neither a span's parent nor its export.
#[derive(Debug, Clone, Copy)]
enum Call {
    OnBuilder(StepOn),
    OnSpan(StepOn),
}

const CALLS: [Call; 8] = [
    Call::OnBuilder(|span| with_kind(span, Kind::Server)),
    Call::OnBuilder(|span| with_link(span, LINKED)),
    Call::OnBuilder(|span| with_attribute(span, "user".into(), Value::Int(span.into()))),
    Call::OnSpan(|span| set_attribute(span, "cart".into(), Value::Int(span.into()))),
    Call::OnSpan(|span| add_event(span, "paid".into())),
    Call::OnSpan(|span| add_event_with(span, "paid".into(), Attributes::new())),
    Call::OnSpan(|span| set_status(span, Status::Ok)),
    Call::OnSpan(|span| set_error(span, "no".into())),
];

/// A kind of history.
#[derive(Clone)]
pub struct Shape {
    pub sampler: SamplerKind,
    pub paths: &'static [Path],
    /// The ways in which a span may end before the end of the history.
    pub endings: &'static [StepOn],
    /// The queries on each new context.
    pub context_queries: &'static [StepOn],
    /// The queries on each span, after all spans have ended.
    pub span_queries: &'static [StepOn],
}

impl Default for Shape {
    /// Returns the shape of local, sampled traces whose spans are dropped.
    fn default() -> Self {
        Self {
            sampler: SamplerKind::SamplesAll,
            paths: LOCAL_PATHS,
            endings: &[drop_span],
            context_queries: &[],
            span_queries: &[],
        }
    }
}

/// The start of one span, and the events until the next start.
#[derive(Debug, Clone)]
struct Turn {
    /// Chooses the parent among the earlier spans. The first span is always a root.
    parent: Option<Index>,
    path: Path,
    /// The sampler's answer if the span is a root.
    root_decision: bool,
    calls: Vec<Call>,
    /// The endings of spans, each chosen among the spans so far.
    endings: Vec<(Index, StepOn)>,
    flushes: bool,
}

/// Generates a history of this `shape`. At its end, all spans are dropped and flushed.
pub fn histories(shape: Shape) -> impl Strategy<Value = Vec<Step>> {
    let turns = vec(turn(&shape), 2..=MAX_SPANS);
    turns.prop_map(move |turns| history(&shape, &turns))
}

/// Generates the random choices for one span of a history.
fn turn(shape: &Shape) -> impl Strategy<Value = Turn> + use<> {
    let parent = option::weighted(0.75, any::<Index>());
    let root_decision = any::<bool>();
    let calls = vec(select(&CALLS), 0..=2);
    let endings = vec((any::<Index>(), select(shape.endings)), 0..=2);
    let flushes = weighted(0.25);

    let fields = (parent, select(shape.paths), root_decision, calls, endings, flushes);
    fields.prop_map(|(parent, path, root_decision, calls, endings, flushes)| Turn {
        parent,
        path,
        root_decision,
        calls,
        endings,
        flushes,
    })
}

/// Returns the steps of all `turns`, and then ends and queries every span.
fn history(shape: &Shape, turns: &[Turn]) -> Vec<Step> {
    let mut script = vec![new_tracer(shape.sampler)];
    let mut decisions = Vec::new();

    for (number, turn) in turns.iter().enumerate() {
        let parent = match turn.parent {
            Some(choice) if number > 0 => Some(choice.index(number)),
            _ => None,
        };

        // The sampler repeats the parent's decision, so a child may consult either.
        let decision = parent.map_or(turn.root_decision, |parent| decisions[parent]);
        decisions.push(decision);
        if shape.sampler == SamplerKind::Scripted {
            script.push(set_decision(decision));
        }

        let span = number as Slot;
        match parent {
            Some(parent) => script.extend(build_child(shape, turn.path, span, parent as Slot)),
            None => script.push(build(span)),
        }
        script.extend(start_with_calls(shape, turn, span));

        for (choice, ending) in &turn.endings {
            script.push(ending(choice.index(number + 1) as Slot));
        }
        script.extend(turn.flushes.then(flush));
    }

    let spans = 0..turns.len() as Slot;
    script.extend(spans.clone().map(drop_span));
    script.push(flush());
    for query in shape.span_queries {
        script.extend(spans.clone().map(query));
    }
    script
}

/// Returns the steps that create the builder of `span`, which descends from the context `parent`.
fn build_child(shape: &Shape, path: Path, span: Slot, parent: Slot) -> Vec<Step> {
    let intermediate = INTERMEDIATE_SLOTS + span;
    let carrier = span;

    let mut steps = match path {
        Path::SpanWithParent => return vec![build_under(span, parent)],
        Path::WithParent => return vec![build(span), with_parent(span, parent)],
        Path::ThroughChild => vec![child(intermediate, parent)],
        Path::ThroughHeaders => vec![inject(carrier, parent), receive(intermediate, carrier)],
    };
    for query in shape.context_queries {
        steps.push(query(intermediate));
    }
    steps.push(build_under(span, intermediate));
    steps
}

/// Returns the steps that start the builder of `span`, with the turn's calls before and after the
/// start, and then query the span's context.
fn start_with_calls(shape: &Shape, turn: &Turn, span: Slot) -> Vec<Step> {
    let mut steps = vec![start(span)];
    for call in &turn.calls {
        match call {
            Call::OnBuilder(step_on) => steps.insert(0, step_on(span)),
            Call::OnSpan(step_on) => steps.push(step_on(span)),
        }
    }

    let context = span;
    steps.push(keep_context(context, span));
    for query in shape.context_queries {
        steps.push(query(context));
    }
    steps
}
