//! Tracers and their provider, which connects spans to exporters.

use crate::span::current;
use crate::span::pipeline::Pipeline;
use crate::{OtlpExporter, Span, SpanContext, SpanExporter};
use std::sync::Arc;

/// Makes tracers whose spans all go to the same exporters.
pub struct TracerProvider {
    pipeline: Arc<Pipeline>,
}

impl TracerProvider {
    /// Returns a builder with no exporters.
    #[must_use]
    pub fn builder() -> TracerProviderBuilder {
        TracerProviderBuilder { exporters: Vec::new() }
    }

    /// Creates a tracer. The name is unused, because the exporters are simulated.
    #[must_use]
    pub fn tracer(&self, _name: &str) -> Tracer<'_> {
        Tracer { provider: self }
    }

    /// Blocks until all spans ended so far have been passed to the exporters.
    pub fn force_flush(&self) {
        self.pipeline.flush();
    }
}

/// A builder for [`TracerProvider`].
pub struct TracerProviderBuilder {
    exporters: Vec<Box<dyn SpanExporter>>,
}

impl TracerProviderBuilder {
    /// Adds an exporter. Every exporter receives all spans.
    #[must_use]
    pub fn with_exporter(mut self, exporter: impl SpanExporter + 'static) -> Self {
        self.exporters.push(Box::new(exporter));
        self
    }

    /// Builds the provider.
    #[must_use]
    pub fn build(self) -> TracerProvider {
        TracerProvider {
            pipeline: Arc::new(Pipeline::new(self.exporters)),
        }
    }
}

/// Starts spans.
pub struct Tracer<'a> {
    provider: &'a TracerProvider,
}

impl Tracer<'_> {
    /// Starts a child of the current span, or a new trace if there is none.
    #[must_use]
    pub fn start(&self, name: &str) -> Span {
        self.start_with_parent(name, current::context())
    }

    /// Starts a child of the remote span `ctx`, ignoring the current span.
    #[must_use]
    pub fn start_with_context(&self, name: &str, ctx: &SpanContext) -> Span {
        self.start_with_parent(name, Some(ctx.clone()))
    }

    fn start_with_parent(&self, name: &str, parent: Option<SpanContext>) -> Span {
        Span::start(name, parent, Some(Arc::clone(&self.provider.pipeline)))
    }
}

/// Builds a provider that exports over OTLP.
#[must_use]
pub fn setup_tracing(_service_name: &str, otlp_endpoint: &str) -> TracerProvider {
    TracerProvider::builder()
        .with_exporter(OtlpExporter::new(otlp_endpoint))
        .build()
}
