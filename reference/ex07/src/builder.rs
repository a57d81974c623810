//! The span builder.

use std::collections::HashMap;
use std::sync::Arc;

use crate::pipeline::Pipeline;
use crate::{ActiveSpan, AttributeValue, SpanKind, SpanLink, SpanStatus, TraceContext, TraceFlags};

/// Configures a span. Timing begins at [`SpanBuilder::start`].
pub struct SpanBuilder {
    name: String,
    kind: SpanKind,
    attributes: HashMap<String, AttributeValue>,
    links: Vec<SpanLink>,
    parent: Option<TraceContext>,
    /// The tracer's export pipeline, or `None` for a standalone builder.
    pipeline: Option<Arc<Pipeline>>,
}

impl SpanBuilder {
    /// Creates a builder without a tracer. The span is returned by [`ActiveSpan::end`] but never
    /// exported.
    ///
    /// ```
    /// use ex07::SpanBuilder;
    ///
    /// assert_eq!(SpanBuilder::new("order").start().end().name, "order");
    /// ```
    pub fn new(name: impl Into<String>) -> Self {
        Self::within(name.into(), None)
    }

    pub(crate) fn within(name: String, pipeline: Option<Arc<Pipeline>>) -> Self {
        Self {
            name,
            kind: SpanKind::Internal,
            attributes: HashMap::new(),
            links: Vec::new(),
            parent: None,
            pipeline,
        }
    }

    /// Sets the span kind. The default is `Internal`.
    pub fn with_kind(self, kind: SpanKind) -> Self {
        Self { kind, ..self }
    }

    /// Sets an attribute, replacing any previous value.
    pub fn with_attribute(mut self, key: impl Into<String>, value: impl Into<AttributeValue>) -> Self {
        self.attributes.insert(key.into(), value.into());
        self
    }

    /// Adds a link.
    pub fn with_link(mut self, context: TraceContext) -> Self {
        self.links.push(SpanLink {
            context,
            attributes: HashMap::new(),
        });
        self
    }

    /// Sets a local or remote parent. A span without a parent starts a new trace.
    pub fn with_parent(self, parent: &TraceContext) -> Self {
        self.child_of(parent)
    }

    pub(crate) fn child_of(self, parent: &TraceContext) -> Self {
        Self {
            parent: Some(parent.clone()),
            ..self
        }
    }

    /// Starts the span. The sampling decision is made once, here, and stored in the context's
    /// flags.
    pub fn start(self) -> ActiveSpan {
        let mut context = self
            .parent
            .as_ref()
            .map_or_else(TraceContext::new_root, TraceContext::child);
        let mut attributes = self.attributes;
        let mut exports_to = None;
        if let Some(pipeline) = self.pipeline {
            let is_sampled = pipeline.sampler.should_sample(&context, &self.name);
            context.flags = TraceFlags::with_sampled(is_sampled);
            attributes
                .entry("service.name".to_owned())
                .or_insert_with(|| AttributeValue::String(pipeline.service_name.clone()));
            exports_to = is_sampled.then_some(pipeline);
        }
        ActiveSpan::started(
            |now| crate::Span {
                context,
                name: self.name,
                kind: self.kind,
                start_time: now,
                end_time: None,
                attributes,
                events: Vec::new(),
                status: SpanStatus::Unset,
                links: self.links,
            },
            exports_to,
        )
    }
}
