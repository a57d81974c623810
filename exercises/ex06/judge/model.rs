//! The model of a broker: the published messages, and which of them each group must still receive
//! or must not receive again.
//!
//! The model follows the submission's own receipts and deliveries, so the choice of partitions and
//! owners does not matter. Each check names the [`Rule`]s that it enforces.

mod callers;
mod commits;
mod delivery;
mod group;
mod publishing;
mod rules;
mod seeking;
mod settling;
mod state;
mod time;

use std::collections::{BTreeMap, BTreeSet};

use ex06_protocol::{Client, Place, Refusal, Response, Semantics, Slot, Step, topic_name};
use judge::Violation;

use crate::judge::{Case, DEFAULT_ACK_TIMEOUT_MS, DEFAULT_MAX_UNACKED, DEFAULT_RETENTION_MS};
use group::Group;
use publishing::{Message, Topic};
use rules::Report;
pub use rules::{BrokenRule, DRAINED_SAFELY, IN_ORDER, NOTHING_LOST, Rule, SAFE, SEEKING};
use time::Clock;

/// The messages of each partition, in the order of publication.
type Logs = BTreeMap<Place, Vec<Message>>;

/// The fields of `BrokerConfig` that the model needs.
struct Config {
    retention_ms: u64,
    ack_timeout_ms: u64,
    max_unacked: usize,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            retention_ms: DEFAULT_RETENTION_MS,
            ack_timeout_ms: DEFAULT_ACK_TIMEOUT_MS,
            max_unacked: DEFAULT_MAX_UNACKED,
        }
    }
}

#[derive(Default)]
struct Model {
    config: Config,
    clock: Clock,
    /// The number of messages that the driver has made.
    message_count: usize,
    topics: BTreeMap<String, Topic>,
    logs: Logs,
    groups: BTreeMap<Slot, Group>,
    report: Report,
}

/// Returns the property that a case breaks none of the `rules`.
pub fn obeys(rules: &'static [Rule]) -> impl Fn(&Case<'_>) -> Result<(), Violation> {
    move |case| match first_broken_rule(case, rules) {
        Some(broken) => Err(broken.violation),
        None => Ok(()),
    }
}

/// Runs the model on `case`, and returns the first violation of one of the `rules`.
pub fn first_broken_rule(case: &Case<'_>, rules: &'static [Rule]) -> Option<BrokenRule> {
    let mut model = Model {
        report: Report::new(rules),
        ..Model::default()
    };

    for (at, step, response) in case.steps() {
        model.report.at = at;
        model.check_caller(step, response);

        // Each of these functions ignores the steps of the others.
        model.apply_configuration(step);
        model.apply_time(step, case);
        model.apply_topic_call(step, response);
        model.apply_publication(step, response);
        model.apply_membership_call(step, response);
        model.apply_delivery(step, response);
        model.apply_settlement(step, response);
        model.apply_seek(step, response);

        if model.report.first_broken.is_some() {
            return model.report.first_broken;
        }
    }

    // A missing message is shown at the last poll of a member.
    let last_poll = case
        .steps()
        .rfind(|(_, _, response)| matches!(response, Response::poll(Ok(_))));
    if let Some((at, _, _)) = last_poll {
        model.report.at = at;
    }

    for group in model.groups.values() {
        group.check_nothing_is_missing(&model.logs, Rule::Completion, &mut model.report);
    }
    model.report.first_broken
}

impl Model {
    /// Starts afresh if `step` replaces the broker.
    fn apply_configuration(&mut self, step: &Step) {
        let mut config = Config::default();
        match *step {
            Step::retention { millis } => config.retention_ms = millis,
            Step::ack_timeout { millis } => config.ack_timeout_ms = millis,
            Step::limit_unacked { messages } => config.max_unacked = messages,
            Step::ack_timeout_and_limit { millis, messages } => {
                config.ack_timeout_ms = millis;
                config.max_unacked = usize::from(messages.max(1));
            }
            _ => return,
        }

        *self = Self {
            config,
            report: std::mem::take(&mut self.report),
            ..Self::default()
        };
    }

    /// Applies a step that changes the members of a group or their partitions.
    fn apply_membership_call(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (
                Step::join {
                    client,
                    topics,
                    semantics,
                },
                Response::join(result),
            ) => {
                let names = topics.iter().copied().map(topic_name).collect();
                self.join(*client, names, *semantics, result);
            }
            (Step::leave { client }, Response::leave(result)) if self.is_member(*client) => match result {
                Ok(()) => self.group(client.group).leave(client.consumer),
                Err(refusal) => {
                    self.report.fail_acceptance(refusal);
                    self.report.give_up();
                }
            },
            // Whatever its result, the departure of a non-member may rebalance the group.
            (Step::leave { client }, _) => self.group(client.group).doubt_holders(),
            (Step::rejoin { client }, Response::rejoin(result)) => self.rejoin(*client, result),
            (Step::join_again { client }, _) => self.group(client.group).doubt_holders(),
            (Step::rebalance { group }, _) => self.group(*group).doubt_holders(),
            _ => {}
        }
    }

    /// Adds a member that subscribes to those `topics` that exist. Like the driver, skips a second
    /// join and a join without topics.
    fn join(
        &mut self,
        client: Client,
        mut topics: BTreeSet<String>,
        semantics: Semantics,
        result: &Result<(), Refusal>,
    ) {
        topics.retain(|name| self.topics.contains_key(name));
        if topics.is_empty() || self.is_member(client) {
            return;
        }

        if let Err(refusal) = result {
            return self.report.fail_acceptance(refusal);
        }

        let group = self.groups.entry(client.group).or_default();
        group.excuse_backlog(&topics, &self.logs);
        group.join(client.consumer, topics, semantics);
    }

    /// Lets a member leave and join again with the same topics.
    fn rejoin(&mut self, client: Client, result: &Result<(), Refusal>) {
        let group = self.group(client.group);
        let Some(member) = group.members.get(&client.consumer) else {
            return;
        };
        let topics = member.topics.union(&member.deleted_topics).cloned().collect();
        let semantics = member.semantics;
        group.leave(client.consumer);

        if let Err(refusal) = result {
            // The response does not show which of the calls has failed.
            self.report.fail_acceptance(refusal);
            self.report.give_up();
            return;
        }

        self.join(client, topics, semantics, result);
    }

    /// Returns a group, which is empty if nobody has joined it.
    fn group(&mut self, group: Slot) -> &mut Group {
        self.groups.entry(group).or_default()
    }

    fn is_member(&self, client: Client) -> bool {
        let group = self.groups.get(&client.group);
        group.is_some_and(|group| group.members.contains_key(&client.consumer))
    }
}

/// Returns the messages that were published to a partition.
fn log_of<'l>(logs: &'l Logs, place: &Place) -> &'l [Message] {
    logs.get(place).map_or(&[], Vec::as_slice)
}

/// Returns whether the partition `place` belongs to `topic`.
fn is_in_topic(place: &Place, topic: &str) -> bool {
    let (name, _) = place;
    name == topic
}
