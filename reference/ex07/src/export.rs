//! The exporter trait and a stdout exporter.

use std::io::{self, Write};

use crate::Span;

/// Sends spans out of the process. It gets each span once, and may be called by several threads.
pub trait SpanExporter: Send + Sync {
    /// Sends some spans that have ended.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

/// Why spans could not be sent.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// The export failed for the given reason.
    #[error("Export failed: {0}")]
    Failed(String),
}

impl From<io::Error> for ExportError {
    fn from(error: io::Error) -> Self {
        Self::Failed(error.to_string())
    }
}

/// Prints one line per span to standard output, for debugging.
pub struct StdoutExporter;

impl SpanExporter for StdoutExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        // Avoid `println!`, which panics on a broken pipe.
        let mut out = io::stdout().lock();
        for Span {
            context,
            name,
            kind,
            start_time,
            end_time,
            status,
            ..
        } in &spans
        {
            let (trace, span) = (context.trace_id.0, context.span_id.0);
            let took = end_time.and_then(|end| end.duration_since(*start_time).ok());
            writeln!(out, "{trace:032x} {span:016x} {name:?} {kind:?} {took:?} {status:?}")?;
        }
        Ok(out.flush()?)
    }
}
