//! Exporters that keep a description of each span, and the steps that export a single span.

use super::{contents, headers};
use ex19::{ExportError, Span, SpanExporter, TracerProvider};
use ex19_protocol::{Attributes, Contents, ExportedCopy};
use std::sync::{Arc, Mutex, PoisonError};

/// The descriptions of the spans that one exporter received.
pub struct Inbox<T>(Mutex<Vec<T>>);

impl<T: Clone> Inbox<T> {
    pub(super) fn new() -> Arc<Self> {
        Arc::new(Self(Mutex::default()))
    }

    /// Returns the descriptions in order of arrival.
    pub(super) fn read(&self) -> Vec<T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Runs at the start of each export, and may block. The export fails if the hook returns `false`.
pub(super) type Hook = Box<dyn Fn() -> bool + Send + Sync>;

/// An exporter that puts a description of each span in an inbox.
pub(super) struct Recorder<T: 'static> {
    inbox: Arc<Inbox<T>>,
    describe: fn(&Span) -> T,
    hook: Hook,
}

impl<T> Recorder<T> {
    /// Returns an exporter that accepts every batch at once.
    pub(super) fn new(inbox: &Arc<Inbox<T>>, describe: fn(&Span) -> T) -> Self {
        Self {
            inbox: Arc::clone(inbox),
            describe,
            hook: Box::new(|| true),
        }
    }

    pub(super) fn with_hook(self, hook: Hook) -> Self {
        Self { hook, ..self }
    }
}

impl<T: Send + 'static> SpanExporter for Recorder<T> {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let is_accepted = (self.hook)();
        if !is_accepted {
            return Err(ExportError("simulated failure".to_owned()));
        }

        let mut received = self.inbox.0.lock().unwrap_or_else(PoisonError::into_inner);
        received.extend(spans.iter().map(self.describe));
        Ok(())
    }
}

/// Returns a provider whose only exporter is `recorder`.
pub(super) fn provider_with<T: Send + 'static>(recorder: Recorder<T>) -> TracerProvider {
    TracerProvider::builder().with_exporter(recorder).build()
}

/// Some contents of a span, and a text that identifies the span.
#[derive(Clone)]
struct Description<T> {
    identity: String,
    contents: T,
}

/// Starts a sampled span called `name`, applies `fill` to the span, ends the span and flushes.
/// Returns the exported copies, as `describe` sees them.
fn export_one<T: Clone + Send + 'static>(
    name: &str,
    describe: fn(&Span) -> Description<T>,
    fill: impl FnOnce(&mut Span),
) -> Vec<ExportedCopy<T>> {
    const SAMPLED: u8 = 1;

    let inbox = Inbox::new();
    let provider = provider_with(Recorder::new(&inbox, describe));

    let mut span = provider.tracer("t").start_with_context(name, &headers::caller(SAMPLED));
    fill(&mut span);
    span.end();
    provider.force_flush();

    let original = describe(&span);
    let mut copies = Vec::new();
    for copy in inbox.read() {
        copies.push(ExportedCopy {
            is_same_span: copy.identity == original.identity,
            contents: copy.contents,
        });
    }
    copies
}

/// Exports a span with the `given` contents.
pub(super) fn exported_contents(given: Contents) -> Vec<ExportedCopy<Contents>> {
    let describe = |span: &Span| Description {
        identity: contents::name_and_ids(span) + &contents::all_times(span),
        contents: contents::all(span),
    };

    export_one("GET /é", describe, |span| {
        for (key, value) in &given.attributes {
            span.set_attribute(key, value);
        }
        for event in &given.events {
            span.add_event(event);
        }
        span.set_status(contents::to_span_status(given.status));
    })
}

/// Exports a span with the attribute `user`, and a number of `others`.
pub(super) fn exported_attributes(user: &str, others: u16) -> Vec<ExportedCopy<Attributes>> {
    let describe = |span: &Span| Description {
        identity: contents::name_and_ids(span),
        contents: contents::attributes(span),
    };

    export_one("work", describe, |span| {
        span.set_attribute("user", user);
        for number in 0..others {
            span.set_attribute(&format!("key-{number}"), "x");
        }
    })
}
