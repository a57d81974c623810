//! A model of the contexts and spans that a script creates.
//!
//! The model follows the steps, and knows how contexts are related, which are sampled, and which
//! spans must be exported. `rules` compares the responses with that knowledge.

mod rules;

use std::collections::BTreeMap;

use ex07_protocol::{Ids, SamplerKind, Slot, Step};
pub use rules::{Rule, obeys};

/// The index of a context in [`Model::contexts`].
type ContextId = usize;
/// The index of a span in [`Model::spans`].
type SpanIndex = usize;

/// The way in which a context was created.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// The script chose the context's IDs.
    Fixed,
    Root,
    ChildOf(ContextId),
}

struct Context {
    origin: Origin,
    /// The sampled flag, or `None` if the statement leaves it open.
    sampled: Option<bool>,
    /// The IDs, once a response has shown them.
    ids: Option<Ids>,
}

/// The context in a slot.
#[derive(Clone, Copy)]
struct HeldContext {
    id: ContextId,
    /// Whether the context came through a header, which carries no parent.
    is_extracted: bool,
}

/// The statement's demand on the export of a span.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Export {
    /// The span is active, or is not sampled.
    Forbidden,
    /// The span may be exported once: `end` ended it, the exporter failed before the next flush, or
    /// the sampling decision is unknown.
    Optional,
    /// The span must be exported by the next flush.
    Queued,
    /// The span must have been exported.
    Required,
}

struct Span {
    slot: Slot,
    context: ContextId,
    /// Whether a drop has ended the span, rather than `end`.
    is_dropped: bool,
    export: Export,
}

/// The state after some steps of a script.
#[derive(Default)]
struct Model {
    /// All contexts, including those of spans, in order of creation.
    contexts: Vec<Context>,
    context_slots: BTreeMap<Slot, HeldContext>,
    /// The context that was last injected into each carrier.
    carriers: BTreeMap<Slot, ContextId>,
    /// The parent of each builder that has a parent.
    parents: BTreeMap<Slot, ContextId>,
    /// All spans since the tracer was created, in order of their starts.
    spans: Vec<Span>,
    active: BTreeMap<Slot, SpanIndex>,
    /// The tracer's sampler, or `None` for the default sampler.
    sampler: Option<SamplerKind>,
    scripted_sampler_refuses: bool,
    exporter_fails: bool,
}

/// Returns the answer of a sampler that gives the same answer in every state and for every trace.
fn constant_answer(sampler: SamplerKind) -> Option<bool> {
    match sampler {
        SamplerKind::On | SamplerKind::SamplesAll | SamplerKind::Ratio(1000..) => Some(true),
        SamplerKind::Off | SamplerKind::Ratio(..=0) => Some(false),
        SamplerKind::Ratio(_) | SamplerKind::Scripted => None,
    }
}

impl Model {
    /// Applies a step that creates or moves a context. Ignores other steps.
    fn apply_to_contexts(&mut self, step: &Step) {
        match *step {
            Step::new_root { context } => {
                let root = self.add_context(Origin::Root, None);
                self.put_context(context, root);
            }
            Step::set_context { context, fields } => {
                let fixed = self.add_context(Origin::Fixed, Some(fields.sampled));
                self.put_context(context, fixed);
            }
            Step::child { context, parent } => {
                let parent = self.context_in(parent).id;
                let child = self.add_context(Origin::ChildOf(parent), self.contexts[parent].sampled);
                self.put_context(context, child);
            }
            Step::keep_context { context, span } => {
                if let Some(&span) = self.active.get(&span) {
                    self.put_context(context, self.spans[span].context);
                }
            }
            Step::inject { carrier, context } => {
                let injected = self.context_in(context).id;
                self.carriers.insert(carrier, injected);
            }
            Step::receive { context, carrier } => {
                if let Some(&id) = self.carriers.get(&carrier) {
                    self.context_slots
                        .insert(context, HeldContext { id, is_extracted: true });
                }
            }
            _ => {}
        }
    }

    /// Applies a step that builds, starts or ends a span. Ignores other steps.
    fn apply_to_spans(&mut self, step: &Step) {
        match step {
            Step::build { span } => {
                self.parents.remove(span);
            }
            Step::build_under { span, parent } | Step::with_parent { span, parent } => {
                let parent = self.context_in(*parent).id;
                self.parents.insert(*span, parent);
            }
            Step::start { span } => self.start_span(*span),
            Step::drop_span { span } | Step::panic_with { span } => self.drop_span(*span),
            Step::end { span } => self.end_span(*span),
            _ => {}
        }
    }

    /// Applies a step on the tracer, its sampler or its exporter. Ignores other steps.
    fn apply_to_tracer(&mut self, step: &Step) {
        match *step {
            Step::new_tracer { sampler } => {
                self.sampler = Some(sampler);
                self.exporter_fails = false;
                self.parents.clear();
                self.spans.clear();
                self.active.clear();
            }
            Step::set_decision { decision } => self.scripted_sampler_refuses = !decision,
            Step::exporter_works { works } => {
                self.exporter_fails = !works;
                if self.exporter_fails {
                    self.change_queued_spans_to(Export::Optional);
                }
            }
            Step::exporter_works_once {} => {
                self.exporter_fails = true;
                self.change_queued_spans_to(Export::Optional);
            }
            Step::flush {} => self.change_queued_spans_to(Export::Required),
            _ => {}
        }
    }

    fn add_context(&mut self, origin: Origin, sampled: Option<bool>) -> ContextId {
        self.contexts.push(Context {
            origin,
            sampled,
            ids: None,
        });
        self.contexts.len() - 1
    }

    fn put_context(&mut self, slot: Slot, id: ContextId) {
        self.context_slots.insert(
            slot,
            HeldContext {
                id,
                is_extracted: false,
            },
        );
    }

    /// Returns the context in a slot. As in the driver, an empty slot gets a fixed, sampled context.
    fn context_in(&mut self, slot: Slot) -> HeldContext {
        if !self.context_slots.contains_key(&slot) {
            let default = self.add_context(Origin::Fixed, Some(true));
            self.put_context(slot, default);
        }
        self.context_slots[&slot]
    }

    /// Returns the first ancestor of a context, or the context itself if it has no known parent.
    fn root_of(&self, context: ContextId) -> ContextId {
        match self.contexts[context].origin {
            Origin::ChildOf(parent) => self.root_of(parent),
            Origin::Root | Origin::Fixed => context,
        }
    }

    /// Starts the builder in a slot, after dropping the span that is active there.
    fn start_span(&mut self, slot: Slot) {
        self.drop_span(slot);

        let parent = self.parents.remove(&slot);
        let origin = parent.map_or(Origin::Root, Origin::ChildOf);
        let context = self.add_context(origin, self.decision_for(parent));

        let index = self.spans.len();
        self.active.insert(slot, index);

        self.spans.push(Span {
            slot,
            context,
            is_dropped: false,
            export: Export::Forbidden,
        });
    }

    /// Returns whether a span that starts now is sampled, or `None` if that is open. A child may
    /// follow its parent or ask the sampler, so its decision is known only if both agree.
    fn decision_for(&self, parent: Option<ContextId>) -> Option<bool> {
        let answer = match self.sampler.unwrap_or(SamplerKind::SamplesAll) {
            SamplerKind::Scripted => Some(!self.scripted_sampler_refuses),
            sampler => constant_answer(sampler),
        };
        match parent {
            Some(parent) if self.contexts[parent].sampled != answer => None,
            _ => answer,
        }
    }

    /// Drops the span that is active in a slot, and decides whether the span must be exported.
    fn drop_span(&mut self, slot: Slot) {
        let Some(index) = self.active.remove(&slot) else {
            return;
        };
        let span = &mut self.spans[index];

        span.is_dropped = true;
        span.export = match self.contexts[span.context].sampled {
            Some(false) => Export::Forbidden,
            Some(true) if !self.exporter_fails => Export::Queued,
            _ => Export::Optional,
        };
    }

    /// Ends the span that is active in a slot with `end`, which may export the span or not.
    fn end_span(&mut self, slot: Slot) {
        let Some(index) = self.active.remove(&slot) else {
            return;
        };
        let span = &mut self.spans[index];

        let is_unsampled = self.contexts[span.context].sampled == Some(false);
        if !is_unsampled {
            span.export = Export::Optional;
        }
    }

    fn change_queued_spans_to(&mut self, export: Export) {
        for span in &mut self.spans {
            if span.export == Export::Queued {
                span.export = export;
            }
        }
    }

    /// Returns the span that was started in a slot, unless several were. The driver finds an
    /// exported span by its slot, so only such a span can be recognized.
    fn only_span_in(&self, slot: Slot) -> Option<&Span> {
        let mut in_slot = self.spans.iter().filter(|span| span.slot == slot);
        let first = in_slot.next()?;
        in_slot.next().is_none().then_some(first)
    }
}
