//! Holds up an export while another thread uses the tracer. Unlike a controlled schedule, this
//! reaches an export that a full batch starts, or that runs on the submission's own thread.

use std::panic::resume_unwind;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use ex07::{ExportError, Span, SpanExporter, Tracer};
use ex07_protocol::Overlap;

use super::exporting::drop_spans;
use super::recorder::Recorder;
use super::sampling::SamplesAll;

/// The longest that an export is held up. A design may block the other thread until the export is
/// over, so both outcomes of the wait are correct, and load cannot fail a correct submission.
const HOLD: Duration = Duration::from_millis(25);

/// The exporter's ends of the channels that hold up an export.
struct Gate {
    announce_export: Sender<()>,
    resumption: Receiver<()>,
}

/// An exporter whose first batch waits for the other thread.
struct GatedExporter {
    recorder: Recorder,
    /// The first batch that is not empty takes the gate.
    gate: Mutex<Option<Gate>>,
}

impl GatedExporter {
    fn take_gate(&self) -> Option<Gate> {
        self.gate.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

impl SpanExporter for GatedExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if !spans.is_empty()
            && let Some(gate) = self.take_gate()
        {
            let _ = gate.announce_export.send(());
            let _ = gate.resumption.recv_timeout(HOLD);
        }
        self.recorder.export(spans)
    }
}

/// Lets a worker thread drop `spans` spans and flush. During the first export, the calling thread
/// drops one more span. That thread flushes at once if `flushes`, and otherwise after the worker.
pub(super) fn use_tracer_during_export(spans: u16, flushes: bool) -> Overlap {
    let (announce_export, announcement) = channel();
    let (resume_export, resumption) = channel();
    let exporter = Arc::new(GatedExporter {
        recorder: Recorder::default(),
        gate: Mutex::new(Some(Gate {
            announce_export,
            resumption,
        })),
    });
    let tracer = Tracer::new("service", Arc::new(SamplesAll), exporter.clone());

    let mut flush_returned_early = false;
    thread::scope(|scope| {
        let worker = scope.spawn(|| {
            drop_spans(&tracer, spans);
            tracer.flush();
        });

        // Wait for the first export. A faulty tracer may finish without calling the exporter.
        while announcement.recv_timeout(HOLD).is_err() && !worker.is_finished() {}

        drop(tracer.span("late").start());
        if flushes {
            tracer.flush();
            flush_returned_early = exporter.recorder.spans().len() <= usize::from(spans);
        }

        let _ = resume_export.send(());
        worker.join().unwrap_or_else(|panic| resume_unwind(panic));
    });
    if !flushes {
        tracer.flush();
    }

    let ended_spans = usize::from(spans) + 1;
    Overlap {
        tally: exporter.recorder.tally(ended_spans),
        flush_returned_early,
    }
}
