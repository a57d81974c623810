//! Layers that record their calls.

use super::{contents, open_child};
use ex19::{Layer, Span, TracingSubscriber};
use ex19_protocol::LayerCall;
use std::sync::{Arc, Mutex, PoisonError, Weak};

/// The entries that a layer wrote.
pub struct Log<T>(Mutex<Vec<T>>);

impl<T: Clone> Log<T> {
    fn new() -> Arc<Self> {
        Arc::new(Self(Mutex::default()))
    }

    pub(super) fn read(&self) -> Vec<T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Appends `entry` to `log`, if the log still exists. A layer stays installed after its script.
fn append<T>(log: &Weak<Log<T>>, entry: impl FnOnce() -> T) {
    if let Some(log) = log.upgrade() {
        let entry = entry();
        log.0.lock().unwrap_or_else(PoisonError::into_inner).push(entry);
    }
}

/// A layer that logs its calls.
struct CallLogger(Weak<Log<LayerCall>>);

impl Layer for CallLogger {
    fn on_new_span(&self, span: &Span) {
        append(&self.0, || LayerCall::New {
            name: span.name.clone(),
        });
    }

    fn on_close(&self, span: &Span) {
        append(&self.0, || LayerCall::Close {
            name: span.name.clone(),
            has_duration: span.duration().is_some(),
        });
    }
}

/// Installs a subscriber with this number of layers, and returns the log of each layer.
pub(super) fn install(layers: u8) -> Vec<Arc<Log<LayerCall>>> {
    let mut subscriber = TracingSubscriber::new();
    let mut logs = Vec::new();
    for _ in 0..layers {
        let log = Log::new();
        subscriber = subscriber.with_layer(CallLogger(Arc::downgrade(&log)));
        logs.push(log);
    }

    subscriber.init();
    logs
}

/// A layer that logs a description of each span that it is shown.
struct SpanLogger(Weak<Log<String>>);

impl Layer for SpanLogger {
    fn on_new_span(&self, span: &Span) {
        append(&self.0, || describe(span));
    }

    fn on_close(&self, span: &Span) {
        append(&self.0, || describe(span));
    }
}

/// Returns the name, IDs and contents of `span` as a text.
fn describe(span: &Span) -> String {
    format!("{} {:?}", contents::name_and_ids(span), contents::all(span))
}

/// Returns whether a layer is shown a child span as its creator sees it, at its start and its end.
pub(super) fn layer_sees_child() -> bool {
    let parent = contents::root_span("parent");
    let log = Log::new();
    let layer = SpanLogger(Arc::downgrade(&log));
    TracingSubscriber::new().with_layer(layer).init();

    let mut child = open_child("child", &parent);
    let at_start = describe(&child);

    child.set_attribute("user", "x");
    child.add_event("event");
    child.end();
    let at_end = describe(&child);

    // The log may have more entries, because dropping a copy of the parent may notify the layer.
    let shown = log.read();
    shown.contains(&at_start) && shown.contains(&at_end)
}
