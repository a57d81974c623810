//! Steps with very many spans, or with threads that no schedule controls. Each step that exports
//! has a provider of its own.

use super::exporters::{Hook, Inbox, Recorder, provider_with};
use super::{headers, open_span};
use ex19::{Span, TracerProvider};
use runner::sorting::sort;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, ScopedJoinHandle};
use std::time::Duration;

/// The time for which an exporter blocks at once. A correct flush waits, whatever the load.
const HOLD: Duration = Duration::from_millis(10);
/// How often a lagging exporter gives way to a thread that waits for it, before it stops lagging.
const MAX_STALLS: u32 = 16;
/// The number of spans between two flushes of a thread that flushes.
const SPANS_PER_FLUSH: u8 = 8;

/// Returns an exporter that puts the name of each span in `inbox`.
fn name_recorder(inbox: &Arc<Inbox<String>>) -> Recorder<String> {
    Recorder::new(inbox, |span: &Span| span.name.clone())
}

/// Waits for `thread`. If the thread has panicked, the panic continues here.
fn join(thread: ScopedJoinHandle<'_, ()>) {
    thread.join().unwrap_or_else(|panic| resume_unwind(panic));
}

/// Enters `depth` nested spans, and leaves them from the innermost. Before leaving a span, creates
/// a child. Returns how many of the children have that span as their parent.
pub(super) fn count_nested(depth: u16) -> usize {
    let mut entered = Vec::new();
    for _ in 0..depth {
        let span = open_span("parent");
        let guard = span.enter();
        entered.push((span, guard));
    }

    let mut right_parents = 0;
    while let Some((span, guard)) = entered.pop() {
        let child = open_span("child");
        if child.parent_id.as_ref() == Some(&span.span_id) {
            right_parents += 1;
        }
        drop(guard);
    }
    right_parents
}

/// Ends `spans` spans and drops a provider whose second exporter fails. Returns how many spans the
/// first and the third exporter have.
pub(super) fn exported_beside_failure(spans: u16) -> [usize; 2] {
    let before = Inbox::new();
    let after = Inbox::new();
    let failing = name_recorder(&Inbox::new()).with_hook(Box::new(|| false));
    let provider = TracerProvider::builder()
        .with_exporter(name_recorder(&before))
        .with_exporter(failing)
        .with_exporter(name_recorder(&after))
        .build();

    for _ in 0..spans {
        provider.tracer("t").start("n").end();
    }

    drop(provider);
    [before.read().len(), after.read().len()]
}

/// Starts `spans` spans under the caller with `flags`, and only then ends them. Returns how many
/// spans the exporter has after a flush.
pub(super) fn exported_overlapping(spans: u16, flags: u8) -> usize {
    let inbox = Inbox::new();
    let provider = provider_with(name_recorder(&inbox));
    let tracer = provider.tracer("t");
    let caller = headers::caller(flags);

    let mut running = Vec::new();
    for _ in 0..spans {
        running.push(tracer.start_with_context("n", &caller));
    }
    for span in &mut running {
        span.end();
    }

    provider.force_flush();
    inbox.read().len()
}

/// Ends `spans` spans while the exporter lags. Returns how many spans the exporter has after a
/// flush.
pub(super) fn exported_burst(spans: u32) -> usize {
    let ended = Arc::new(AtomicU32::new(0));
    let inbox = Inbox::new();
    let hook = lag_while_spans_end(Arc::clone(&ended), spans);
    let provider = provider_with(name_recorder(&inbox).with_hook(hook));

    let tracer = provider.tracer("t");
    for _ in 0..spans {
        tracer.start("n").end();
        ended.fetch_add(1, SeqCst);
    }

    provider.force_flush();
    inbox.read().len()
}

/// Returns a hook that delays an export on any other thread while the counter `ended` rises towards
/// `total`, so that a queue in front of the exporter fills up.
///
/// If the counter stalls, the export goes on: `end` may be waiting for room in the queue, which is
/// correct.
fn lag_while_spans_end(ended: Arc<AtomicU32>, total: u32) -> Hook {
    let ending_thread = thread::current().id();
    let stalls = AtomicU32::new(0);

    Box::new(move || {
        let may_lag = thread::current().id() != ending_thread && stalls.load(SeqCst) < MAX_STALLS;
        while may_lag && ended.load(SeqCst) < total {
            let ended_before = ended.load(SeqCst);
            thread::sleep(HOLD);

            if ended.load(SeqCst) == ended_before {
                stalls.fetch_add(1, SeqCst);
                break;
            }
        }
        true
    })
}

/// Ends `spans` spans on each of several threads. Returns the sorted names that the exporter has
/// after a flush.
pub(super) fn exported_from_threads(threads: u8, spans: u8) -> Vec<String> {
    let inbox = Inbox::new();
    let provider = &provider_with(name_recorder(&inbox));

    thread::scope(|scope| {
        let mut running = Vec::new();
        for thread_number in 0..threads {
            running.push(scope.spawn(move || end_spans(provider, thread_number, spans)));
        }
        running.into_iter().for_each(join);
    });
    provider.force_flush();

    let mut names = inbox.read();
    sort(&mut names);
    names
}

/// Starts and ends `spans` spans. A thread with an odd number also flushes now and then.
fn end_spans(provider: &TracerProvider, thread_number: u8, spans: u8) {
    let is_flushing_thread = thread_number % 2 == 1;
    let tracer = provider.tracer("t");

    for span_number in 1..=spans {
        tracer.start(&format!("{thread_number}-{span_number}")).end();
        if is_flushing_thread && span_number % SPANS_PER_FLUSH == 0 {
            provider.force_flush();
        }
    }
}

/// Flushes while another thread's flush is exporting a span. Returns whether the span has arrived
/// when the second flush returns.
///
/// The exporter blocks until that flush returns or [`HOLD`] has passed. Unlike a schedule, this
/// also holds up a thread that the submission started.
pub(super) fn flush_during_export() -> bool {
    let (announce_export, export_began) = channel();
    let (announce_return, flush_returned) = channel::<()>();
    let flush_returned = Mutex::new(flush_returned);
    let block: Hook = Box::new(move || {
        let _ = announce_export.send(());
        let flush_returned = flush_returned.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = flush_returned.recv_timeout(HOLD);
        true
    });

    let inbox = Inbox::new();
    let provider = provider_with(name_recorder(&inbox).with_hook(block));
    provider.tracer("t").start("any").end();

    thread::scope(|scope| {
        let first_flush = scope.spawn(|| provider.force_flush());
        // A faulty provider may never call the exporter.
        while export_began.recv_timeout(HOLD).is_err() && !first_flush.is_finished() {}

        provider.force_flush();
        let has_arrived = !inbox.read().is_empty();

        let _ = announce_return.send(());
        join(first_flush);
        has_arrived
    })
}
