//! Layers that record their calls.

use ex19::{Layer, Span, TracingSubscriber};
use ex19_protocol::{LAYERS, LayerCall};
use runner::sorting::sort_by_key;
use std::sync::{Arc, Mutex, Once, PoisonError, Weak};

/// The logs of the running script. The layers stay installed after that script.
static LOGS: Mutex<Vec<Weak<Log>>> = Mutex::new(Vec::new());

/// The calls that a layer received.
#[derive(Default)]
pub struct Log(Mutex<Vec<LayerCall>>);

impl Log {
    /// Returns the calls, grouped by span. Spans that are dropped together may close in any order.
    pub(super) fn read(&self) -> Vec<LayerCall> {
        let mut calls = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        sort_by_key(&mut calls, |call| match call {
            LayerCall::New { name } | LayerCall::Close { name, .. } => name.clone(),
        });
        calls
    }
}

/// Appends `call` to the log of a layer, if the log still exists.
fn append(layer: usize, call: LayerCall) {
    let logs = LOGS.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(log) = logs.get(layer).and_then(Weak::upgrade) {
        log.0.lock().unwrap_or_else(PoisonError::into_inner).push(call);
    }
}

/// A layer that writes its calls to the log with this index.
struct CallLogger(usize);

impl Layer for CallLogger {
    fn on_new_span(&self, span: &Span) {
        let name = span.name.clone();
        append(self.0, LayerCall::New { name });
    }

    fn on_close(&self, span: &Span) {
        let name = span.name.clone();
        let has_duration = span.end_time.is_some();
        append(self.0, LayerCall::Close { name, has_duration });
    }
}

/// Returns a new log for each layer. Calls `init` only once, since a second call may be refused.
pub(super) fn install() -> Vec<Arc<Log>> {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once_force(|_| {
        let mut subscriber = TracingSubscriber::new();
        for layer in 0..LAYERS {
            subscriber = subscriber.with_layer(CallLogger(layer.into()));
        }
        subscriber.init();
    });

    let logs: Vec<Arc<Log>> = (0..LAYERS).map(|_| Arc::default()).collect();
    *LOGS.lock().unwrap_or_else(PoisonError::into_inner) = logs.iter().map(Arc::downgrade).collect();
    logs
}
