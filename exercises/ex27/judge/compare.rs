//! Compares selected aspects of the responses with the reference's, so that a check fails only for
//! a mistake in its own requirement.

use ex27_protocol::{Response, Script};
use judge::Violation;
use runner::Protocol;

use crate::judge::log_refusals::count_comparable_steps;
use crate::judge::{Case, append_response};

/// A part of a response that the statement determines.
#[derive(Clone, Copy)]
pub enum Aspect {
    /// The request that `start_election` returns.
    VoteRequest,
    Role,
    CurrentTerm,
    /// Whether a vote is granted.
    Vote,
    /// The term in the response to a candidate.
    VoterTerm,
    /// The result of `handle_vote_response`.
    Victory,

    /// Whether an `AppendEntries` succeeds.
    Success,
    /// The term in the response to a leader.
    FollowerTerm,
    /// Whether the `match_index` of a success covers the request. The model gives the upper bound.
    MatchIndex,
    /// The `match_index` of a success.
    ExactMatchIndex,
    /// The index that `append` returns.
    NewIndex,
    Entries,
    CommitIndex,
    /// The snapshot that the manager holds.
    KeptSnapshot,

    Quorum,
}

impl Aspect {
    /// Returns whether two responses to the same step differ in this aspect.
    fn differs(self, actual: &Response, expected: &Response) -> bool {
        if let (Some(actual), Some(expected)) = (append_response(actual), append_response(expected)) {
            return match self {
                Self::Success => actual.success != expected.success,
                Self::FollowerTerm => actual.term != expected.term,
                Self::MatchIndex => actual.success && expected.success && actual.match_index < expected.match_index,
                Self::ExactMatchIndex => {
                    actual.success && expected.success && actual.match_index != expected.match_index
                }
                _ => false,
            };
        }

        if let (Response::request_vote(actual), Response::request_vote(expected)) = (actual, expected) {
            return match self {
                Self::Vote => actual.granted != expected.granted,
                Self::VoterTerm => actual.term != expected.term,
                _ => false,
            };
        }

        self.is_all_of(actual) && actual != expected
    }

    /// Returns whether this aspect is the whole `response`.
    fn is_all_of(self, response: &Response) -> bool {
        matches!(
            (self, response),
            (Self::VoteRequest, Response::start_election(_))
                | (Self::Role, Response::role(_))
                | (Self::CurrentTerm, Response::current_term(_))
                | (Self::Victory, Response::vote_response(_))
                | (
                    Self::NewIndex,
                    Response::write(_) | Response::append(_) | Response::append_many(_)
                )
                | (Self::Entries, Response::entries(_))
                | (Self::CommitIndex, Response::commit_index(_))
                | (Self::KeptSnapshot, Response::kept_snapshot(_))
                | (Self::Quorum, Response::has_quorum(_))
        )
    }
}

/// Returns the property that each response agrees with the reference's in all `aspects`, for as
/// long as the two are [comparable](count_comparable_steps).
pub fn agrees_on(aspects: &'static [Aspect]) -> impl Fn(&Case<'_>) -> Result<(), Violation> + Copy {
    move |case| {
        for (at, _, actual) in case.steps().take(count_comparable_steps(case)) {
            let expected = &case.expected()[at];
            if aspects.iter().any(|aspect| aspect.differs(actual, expected)) {
                return Err(describe_difference(case, at, actual));
            }
        }
        Ok(())
    }
}

/// Describes the response to the step `at`, which differs from the reference's. The statement does
/// not determine the `match_index` of a rejection, so the message leaves that index out.
fn describe_difference(case: &Case<'_>, at: usize, actual: &Response) -> Violation {
    match append_response(&case.expected()[at]) {
        Some(expected) if !expected.success => {
            let expected = format!(
                "AppendEntriesResponse {{ term: {}, success: false, .. }}",
                expected.term
            );
            Violation::new(at, expected, Script::show(actual))
        }
        _ => case.wrong_response(at),
    }
}
