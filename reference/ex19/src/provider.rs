//! Tracers and their provider, which connects spans to exporters.

use crate::span::current;
use crate::span::pipeline::Pipeline;
use crate::{OtlpExporter, Span, SpanContext, SpanExporter};
use std::collections::HashMap;
use std::sync::Arc;

/// Makes tracers whose spans all go to the same exporters.
pub struct TracerProvider {
    pipeline: Arc<Pipeline>,
    /// Attributes added to every span from this provider.
    attributes: HashMap<String, String>,
}

impl TracerProvider {
    /// Returns a builder with no exporters.
    #[must_use]
    pub fn builder() -> TracerProviderBuilder {
        TracerProviderBuilder {
            exporters: Vec::new(),
            attributes: HashMap::new(),
        }
    }

    /// Creates a tracer for the component called `name`.
    #[must_use]
    pub fn tracer(&self, name: &str) -> Tracer<'_> {
        Tracer {
            name: name.to_owned(),
            provider: self,
        }
    }

    /// Blocks until all spans ended so far have been passed to the exporters.
    pub fn force_flush(&self) {
        self.pipeline.flush();
    }
}

/// A builder for [`TracerProvider`].
pub struct TracerProviderBuilder {
    exporters: Vec<Box<dyn SpanExporter>>,
    attributes: HashMap<String, String>,
}

impl TracerProviderBuilder {
    /// Adds an exporter. Every exporter receives all spans.
    #[must_use]
    pub fn with_exporter(mut self, exporter: impl SpanExporter + 'static) -> Self {
        self.exporters.push(Box::new(exporter));
        self
    }

    /// Sets the standard `service.name` attribute on all spans.
    fn with_service_name(mut self, service_name: &str) -> Self {
        self.attributes
            .insert("service.name".to_owned(), service_name.to_owned());
        self
    }

    /// Builds the provider.
    #[must_use]
    pub fn build(self) -> TracerProvider {
        TracerProvider {
            pipeline: Arc::new(Pipeline::new(self.exporters)),
            attributes: self.attributes,
        }
    }
}

/// Starts spans.
pub struct Tracer<'a> {
    name: String,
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
        let mut attributes = self.provider.attributes.clone();
        attributes.insert("otel.scope.name".to_owned(), self.name.clone());
        Span::start(name, parent, attributes, Some(Arc::clone(&self.provider.pipeline)))
    }
}

/// Builds a provider that exports over OTLP and tags its spans with `service_name`.
#[must_use]
pub fn setup_tracing(service_name: &str, otlp_endpoint: &str) -> TracerProvider {
    TracerProvider::builder()
        .with_service_name(service_name)
        .with_exporter(OtlpExporter::new(otlp_endpoint))
        .build()
}
