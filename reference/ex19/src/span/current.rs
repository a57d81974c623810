//! Tracks each thread's current span: the most recently entered span that has not been exited.
//!
//! Guards can be dropped in any order, so a guard removes its own entry from the stack instead of
//! popping the top one.

use crate::{Span, SpanContext};
use std::cell::RefCell;
use std::rc::Rc;

thread_local! {
    /// Entered spans, the current one last.
    static ENTERED: RefCell<Vec<Rc<SpanContext>>> = const { RefCell::new(Vec::new()) };
}

/// Keeps a span entered until dropped. Cannot be sent to another thread.
#[must_use = "the span is left when the guard is dropped"]
pub struct SpanGuard(Rc<SpanContext>);

impl SpanGuard {
    pub(crate) fn enter(span: &Span) -> Self {
        let entry = Rc::new(SpanContext::from_span(span));
        ENTERED.with_borrow_mut(|entered| entered.push(Rc::clone(&entry)));
        Self(entry)
    }
}

impl Drop for SpanGuard {
    fn drop(&mut self) {
        // During thread shutdown the thread-local may already be destroyed, leaving nothing to
        // remove.
        let _ = ENTERED.try_with(|entered| entered.borrow_mut().retain(|entry| !Rc::ptr_eq(entry, &self.0)));
    }
}

/// The context of the current span, if there is one.
pub(crate) fn context() -> Option<SpanContext> {
    ENTERED.with_borrow(|entered| entered.last().map(|entry| SpanContext::clone(entry)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{SpanId, info_span};

    fn current() -> Option<SpanId> {
        context().map(|context| context.span_id)
    }

    #[test]
    fn guards_may_be_dropped_in_any_order() {
        let (outer, inner) = (info_span!("outer"), info_span!("inner"));
        let (first, second) = (outer.enter(), inner.enter());
        drop(first);
        assert_eq!(current(), Some(inner.span_id));
        drop(second);
        assert_eq!(current(), None);
    }

    #[test]
    fn a_span_may_be_entered_twice() {
        let span = info_span!("again");
        let (_first, second) = (span.enter(), span.enter());
        drop(second);
        assert_eq!(current(), Some(span.span_id));
    }
}
