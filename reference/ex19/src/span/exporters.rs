//! Span exporters.
//!
//! Unlike `opentelemetry-otlp` and `opentelemetry-jaeger`, these print to standard output instead
//! of contacting a collector. The exercise only checks that exporters are called.

use crate::Span;
use std::io::{self, Write};

/// Sends spans that have ended. It gets each of them once, and may be called by several threads.
pub trait SpanExporter: Send + Sync {
    /// Exports a batch of spans.
    ///
    /// # Errors
    ///
    /// Fails if the spans could not be sent.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

/// Why spans could not be sent.
#[derive(Debug)]
pub struct ExportError(pub String);

impl From<io::Error> for ExportError {
    fn from(error: io::Error) -> Self {
        Self(error.to_string())
    }
}

/// Prints one line per span, prefixed with the protocol and endpoint.
fn write(protocol: &str, endpoint: &str, spans: &[Span]) -> Result<(), ExportError> {
    let mut out = io::stdout().lock();
    for span in spans {
        let (trace, id) = (&span.trace_id.0, &span.span_id.0);
        let took = span.duration().unwrap_or_default();
        writeln!(
            out,
            "{protocol} {endpoint} {trace} {id} {:?} {took:?} {:?}",
            span.name, span.status
        )?;
    }
    Ok(())
}

/// A simulated exporter for OTLP, the OpenTelemetry protocol.
pub struct OtlpExporter {
    endpoint: String,
}

impl OtlpExporter {
    /// Creates an exporter for a collector address such as `http://localhost:4317`.
    #[must_use]
    pub fn new(endpoint: &str) -> Self {
        Self {
            endpoint: endpoint.to_owned(),
        }
    }
}

impl SpanExporter for OtlpExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        write("otlp", &self.endpoint, &spans)
    }
}

/// A simulated exporter for a Jaeger agent.
pub struct JaegerExporter {
    agent_endpoint: String,
}

impl JaegerExporter {
    /// Creates an exporter for an agent address such as `localhost:6831`.
    #[must_use]
    pub fn new(endpoint: &str) -> Self {
        Self {
            agent_endpoint: endpoint.to_owned(),
        }
    }
}

impl SpanExporter for JaegerExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        write("jaeger", &self.agent_endpoint, &spans)
    }
}
