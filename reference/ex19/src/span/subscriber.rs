//! The global subscriber, whose layers observe all spans.

use crate::Span;
use std::io::{self, Write};
use std::sync::{Arc, PoisonError, RwLock};

/// An observer that is notified when spans start and end.
pub trait Layer: Send + Sync {
    /// Called when a span starts.
    fn on_new_span(&self, span: &Span);
    /// Called when a span has ended and its duration is available.
    fn on_close(&self, span: &Span);
}

type Layers = Vec<Box<dyn Layer>>;

/// The global layers. The `Arc` lets callers release the lock before running a layer, which may
/// itself create spans.
static INSTALLED: RwLock<Option<Arc<Layers>>> = RwLock::new(None);

/// A set of layers to install with [`init`](Self::init).
#[derive(Default)]
pub struct TracingSubscriber {
    layers: Layers,
}

impl TracingSubscriber {
    /// Creates a subscriber with no layers.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a layer.
    #[must_use]
    pub fn with_layer(mut self, layer: impl Layer + 'static) -> Self {
        self.layers.push(Box::new(layer));
        self
    }

    /// Installs the layers for the whole process, replacing any previous subscriber.
    pub fn init(self) {
        let layers = Some(Arc::new(self.layers));
        *INSTALLED.write().unwrap_or_else(PoisonError::into_inner) = layers;
    }
}

fn installed() -> Option<Arc<Layers>> {
    INSTALLED.read().unwrap_or_else(PoisonError::into_inner).clone()
}

/// Notifies all layers that `span` has started.
pub(crate) fn opened(span: &Span) {
    for layer in installed().iter().flat_map(|layers| layers.iter()) {
        layer.on_new_span(span);
    }
}

/// Notifies all layers that `span` has ended.
pub(crate) fn closed(span: &Span) {
    for layer in installed().iter().flat_map(|layers| layers.iter()) {
        layer.on_close(span);
    }
}

/// A layer that logs the start and end of each span to standard output.
pub struct OpenTelemetryLayer {
    tracer_name: String,
}

impl OpenTelemetryLayer {
    /// Creates a layer that prefixes its lines with `tracer_name`.
    #[must_use]
    pub fn new(tracer_name: &str) -> Self {
        Self {
            tracer_name: tracer_name.to_owned(),
        }
    }
}

/// Ignores write errors. `println!` would panic on a closed pipe and crash the traced program.
impl Layer for OpenTelemetryLayer {
    fn on_new_span(&self, span: &Span) {
        let _ = writeln!(io::stdout(), "[{}] {} begins", self.tracer_name, span.name);
    }

    fn on_close(&self, span: &Span) {
        let took = span.duration().unwrap_or_default();
        let _ = writeln!(io::stdout(), "[{}] {} ends after {took:?}", self.tracer_name, span.name);
    }
}
