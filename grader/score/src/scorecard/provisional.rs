//! Tells why a mark is provisional, and what is still undecided.

use super::{ExerciseScore, Scorecard, State};
use moulinette_model::crates::CrateRequest;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::verdict::{CLOSE_LIMIT, LOW_LIMIT, Verdict};

impl Scorecard {
    /// Returns whether a check that counts was inconclusive.
    pub fn has_inconclusive_check(&self) -> bool {
        let mut checks = self.exercises.iter().flat_map(|exercise| &exercise.checks);
        checks.any(|check| check.verdict == Verdict::Inconclusive)
    }

    /// Returns a message for each budget that is inconclusive because the reference misses its
    /// limit. Each message names the next step.
    pub fn list_low_limits(&self) -> Vec<&Message> {
        let checks = self.exercises.iter().flat_map(|exercise| &exercise.checks);
        let messages = checks.filter_map(|check| check.reason.as_ref()?.actual.as_ref());
        messages
            .filter(|message| matches!(message.id.as_deref(), Some(LOW_LIMIT | CLOSE_LIMIT)))
            .collect()
    }

    /// Returns whether the range of a provisional mark contains both passing and failing marks.
    pub fn is_pass_undecided(&self) -> bool {
        !self.passed && self.mark_at_most.is_some_and(|mark| mark >= self.pass_mark)
    }
}

impl ExerciseScore {
    /// Returns whether the mark is provisional, and the submission lacks a completion.
    pub fn awaits_completion(&self) -> bool {
        self.provisional && self.missing_completion.is_some()
    }

    /// Returns the parsed `requested_crates`.
    pub fn crate_requests(&self) -> impl Iterator<Item = CrateRequest> {
        self.requested_crates
            .iter()
            .map(|it| CrateRequest::parse(it))
    }

    /// Returns the exercise's percentage if every inconclusive check passed.
    pub fn upper_bound(&self) -> Points {
        self.percentage_at_most.unwrap_or(self.percentage)
    }

    /// Returns whether the cap applies only because critical checks were inconclusive.
    pub fn is_cap_undecided(&self) -> bool {
        let mut open = self.open().filter(|check| check.triggers_cap());
        let has_cap = self.state == State::Graded && self.cap.is_some();
        has_cap && open.all(|check| check.verdict == Verdict::Inconclusive)
    }

    /// Returns whether the checks ran, and a critical one has certainly lowered the points. The
    /// `cap` also scales the hand marks of work on which no check ran, but such work has shown no
    /// fault.
    pub fn is_capped(&self) -> bool {
        self.state == State::Graded && self.cap.is_some() && !self.is_cap_undecided()
    }
}
