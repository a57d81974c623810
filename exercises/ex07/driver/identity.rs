//! Reads the ID by which an exported span is recognized.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use ex07::{ActiveSpan, TraceContext};

/// Stands in for `ActiveSpan::context` in a submission that lacks the method.
#[expect(dead_code, reason = "the submission's own method takes precedence")]
trait WithoutContext {
    fn context(&self) -> &TraceContext {
        resume_unwind(Box::new("`context` is missing"))
    }
}

impl WithoutContext for ActiveSpan {}

/// Returns the span ID of `active`, or `None` if `context` is unwritten.
pub(super) fn span_id(active: &ActiveSpan) -> Option<u64> {
    catch_unwind(AssertUnwindSafe(|| active.context().span_id.0)).ok()
}
