//! Remembers a hang while checks still run, so that a grading that reaches its deadline can name the
//! cause.

use std::sync::{Arc, OnceLock};

use super::check_run::CheckRun;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::Verdict;

/// The first test and the first call that have hung in one exercise. Clones share their contents.
#[derive(Debug, Clone, Default)]
pub struct FirstHang {
    of_test: Arc<OnceLock<Message>>,
    of_call: Arc<OnceLock<Message>>,
}

impl FirstHang {
    /// Notes the result of a test or a hidden check, if the check has timed out beyond doubt.
    pub(super) fn note(&self, check_run: &CheckRun) {
        let record = &check_run.record;
        if record.verdict != Verdict::TimedOut || check_run.doubt.is_some() {
            return;
        }

        let check = record.id.to_string();
        if record.id.kind().is_test() {
            let message = msg!("reason-deadline-after-test", check = check);
            self.of_test.get_or_init(|| message);
        } else if let Some(reason) = &record.reason
            && !reason.call.is_empty()
        {
            let call = reason.call.trim_end_matches(';').to_owned();
            let message = msg!("reason-deadline-after-call", call = call, check = check);
            self.of_call.get_or_init(|| message);
        }
    }

    /// Returns the reason why an exercise that has reached the deadline has no mark.
    pub(crate) fn explain_deadline(&self) -> Message {
        let hang = self.of_call.get().or(self.of_test.get());
        hang.cloned().unwrap_or_else(|| msg!("reason-deadline"))
    }
}
