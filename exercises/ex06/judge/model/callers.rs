//! The results that depend on whether the caller is a member of its group.

use ex06_protocol::{Client, Refusal, Response, Slot, Step, group_name};

use super::{Model, Rule};

impl Model {
    /// Checks that a call by `client` has no `refusal`, if the client is a member.
    pub(super) fn check_acceptance(&mut self, client: Client, refusal: Option<&Refusal>) {
        if let Some(refusal) = refusal
            && self.is_member(client)
        {
            self.report.fail_acceptance(refusal);
        }
    }

    /// Checks that a step which names an unknown group or a non-member fails with the right error.
    pub(super) fn check_caller(&mut self, step: &Step, response: &Response) {
        // Without a topic, a call has two reasons to fail.
        if self.topics.is_empty() {
            return;
        }

        let expected = match *step {
            Step::rebalance { group } => self.unknown_group_refusal(group),
            Step::poll { client, .. }
            | Step::acknowledge_offsets { client, .. }
            | Step::nack_offsets { client, .. }
            | Step::commit_offsets { client, .. }
            | Step::leave { client }
            | Step::seek_back { client, .. }
            | Step::seek_to_beginning { client, .. }
            | Step::seek_to_end { client, .. } => self.non_member_refusal(client),
            _ => None,
        };
        let Some(expected) = expected else {
            return;
        };

        let actual = match refusal_in(response) {
            Some(refusal) if *refusal == expected => return,
            Some(refusal) => format!("Err({refusal:?})"),
            None => "Ok".to_owned(),
        };
        self.report.fail(Rule::Caller, format!("Err({expected:?})"), actual);
    }

    /// Returns `GroupNotFound` if no consumer has ever joined `group`.
    fn unknown_group_refusal(&self, group: Slot) -> Option<Refusal> {
        let is_known = self.groups.get(&group).is_some_and(|group| group.was_joined);
        if is_known {
            None
        } else {
            Some(Refusal::GroupNotFound(group_name(group)))
        }
    }

    /// Returns the error that the calls of `client` must give. Returns `None` for a member, and
    /// for a group that all members have left, where the statement allows either error.
    fn non_member_refusal(&self, client: Client) -> Option<Refusal> {
        if let Some(refusal) = self.unknown_group_refusal(client.group) {
            return Some(refusal);
        }

        let is_group_empty = self.groups[&client.group].members.is_empty();
        if is_group_empty || self.is_member(client) {
            return None;
        }
        Some(Refusal::ConsumerNotRegistered(client.consumer_id()))
    }
}

/// Returns the error in the response to one of the steps that [`Model::check_caller`] checks.
fn refusal_in(response: &Response) -> Option<&Refusal> {
    match response {
        Response::poll(Err(refusal))
        | Response::acknowledge_offsets(Err(refusal))
        | Response::nack_offsets(Err(refusal))
        | Response::commit_offsets(Err(refusal))
        | Response::leave(Err(refusal))
        | Response::rebalance(Err(refusal))
        | Response::seek_back(Err(refusal))
        | Response::seek_to_beginning(Err(refusal))
        | Response::seek_to_end(Err(refusal)) => Some(refusal),
        _ => None,
    }
}
