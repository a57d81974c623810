//! Deliveries: which messages a poll may return, and which it must return.

use ex06_protocol::{Client, Drained, Place, Record, Response, Semantics, Slot, Step};

use super::group::{Group, Held};
use super::publishing::Message;
use super::rules::Report;
use super::state::State;
use super::{Logs, Model, Rule, log_of};

/// The deliveries after which a broker may move a message to a dead letter queue. The course text
/// names such queues, but gives no threshold and no way to read them.
const REQUIRED_DELIVERIES: u32 = 3;

impl Model {
    /// Applies a step that polls.
    pub(super) fn apply_delivery(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::poll { client, max }, Response::poll(Ok(records))) => self.poll(*client, *max, records),
            (Step::consume { client, max }, Response::consume(Ok(consumed))) => {
                self.poll(*client, *max, &consumed.records);
                self.check_acceptance(*client, consumed.refusal.as_ref());
                self.group(client.group)
                    .acknowledge_all(client.consumer, consumed.refusal.is_none());
            }
            (Step::poll { client, .. }, Response::poll(Err(refusal)))
            | (Step::consume { client, .. }, Response::consume(Err(refusal))) => {
                self.check_acceptance(*client, Some(refusal));
            }
            (Step::drain { group }, Response::drain(drained)) => self.drain(*group, drained),
            _ => {}
        }
    }

    /// Checks the messages that a poll has returned, and their number.
    fn poll(&mut self, client: Client, max: usize, records: &[Record]) {
        let group = self.groups.entry(client.group).or_default();
        let pending = group.count_pending(client.consumer, &self.logs);
        let held_before = group.members.get(&client.consumer).map(|member| member.held.len());

        self.deliver_all(client, records);

        // A non-member is owed no message.
        if let Some(held_before) = held_before {
            let due = pending.min(max);
            self.check_batch_size(max, due, records.len());
            self.check_limit(held_before, max, due, records.len());
        }
    }

    /// Checks a poll of `max` messages that has returned `delivered` messages when `due` were
    /// pending.
    fn check_batch_size(&mut self, max: usize, due: usize, delivered: usize) {
        if delivered > max {
            self.report
                .fail(Rule::BatchSize, format!("at most {max} message(s)"), delivered);
        }
        if delivered == 0 && due > 0 {
            self.report.fail(Rule::Progress, "at least one message", "no message");
        }
    }

    /// Checks [`Rule::Limit`] on a poll of `max` messages by a consumer that had `held_before`
    /// messages. Without a limit, the poll would return `due` messages.
    fn check_limit(&mut self, held_before: usize, max: usize, due: usize, delivered: usize) {
        let limit = self.config.max_unacked;
        let held = held_before + delivered;
        if held > limit {
            let expected = format!("at most {limit} unacknowledged messages");
            self.report
                .fail(Rule::Limit, expected, format!("the consumer holds {held}"));
        }

        let room = limit.saturating_sub(held_before);
        let fits_in_limit = max <= room;
        if fits_in_limit && delivered == 0 && due > 0 {
            let expected = format!("a message, because there is room for {room}");
            self.report.fail(Rule::Limit, expected, "no message");
        }
    }

    /// Applies the polls and acknowledgements of a drain. If the drain has ended because no more
    /// messages came, no message may be missing.
    fn drain(&mut self, group: Slot, drained: &Drained) {
        for batch in &drained.batches {
            self.allow_for_slow_drain();
            self.deliver_all(
                Client {
                    group,
                    consumer: batch.consumer,
                },
                &batch.records,
            );
            self.group(group).acknowledge_all(batch.consumer, batch.is_acknowledged);
        }
        self.allow_for_slow_drain();

        // After a refused acknowledgement, a member may be at its limit.
        let is_acknowledged = drained.batches.iter().all(|batch| batch.is_acknowledged);
        // A broker that waits for an acknowledgement before it delivers more has lost nothing.
        let may_be_waiting = self.group(group).may_await_acknowledgement();

        if drained.is_complete && is_acknowledged && !may_be_waiting {
            let group = self.groups.entry(group).or_default();
            group.check_nothing_is_missing(&self.logs, Rule::Drain, &mut self.report);
        }
    }

    /// Checks and records the deliveries of one poll.
    fn deliver_all(&mut self, client: Client, records: &[Record]) {
        if !self.report.enforces(Rule::NoDuplicate) {
            self.group(client.group).allow_deferred_join(client.consumer);
        }

        for record in records {
            match self.locate(client, record) {
                Ok(index) => {
                    // Each of these checks scans the log.
                    if self.report.enforces(Rule::Delivery) {
                        self.check_safety(client, record, index);
                    }
                    if self.report.enforces(Rule::Position) {
                        self.check_position(client.group, record, index);
                    }
                    self.record_delivery(client, record, index);
                }
                Err(expected) => {
                    self.report.fail(Rule::Delivery, expected, format!("{record:?}"));
                    self.report.fail(Rule::Position, expected, format!("{record:?}"));
                }
            }
        }
    }

    /// Returns the index of a delivered message in the log of its partition. If `client` must not
    /// receive such a message at all, returns what was expected instead.
    fn locate(&self, client: Client, record: &Record) -> Result<usize, &'static str> {
        let group = self.groups.get(&client.group);
        let member = group.and_then(|group| group.members.get(&client.consumer));
        if !member.is_some_and(|member| member.may_read(&record.topic)) {
            return Err("only messages of topics that this consumer has joined");
        }

        let log = log_of(&self.logs, &record.place());

        // The offset is usually the index, which saves a search in a long log.
        if let Ok(index) = usize::try_from(record.offset)
            && log.get(index).is_some_and(|message| message.id == record.id)
        {
            return Ok(index);
        }

        let index = log.iter().position(|message| message.id == record.id);
        index.ok_or("only messages that were published to this partition")
    }

    /// Checks that the message at `index` of its log is not repeated without cause, and overtakes
    /// no earlier message.
    fn check_safety(&mut self, client: Client, record: &Record, index: usize) {
        let group = &self.groups[&client.group];
        let place = record.place();
        let state = group.state(&place, index);

        // With a short timeout, an early redelivery is a matter of timing and not of safety.
        let is_still_held = state.holder.is_some() && state.is_certain && !self.has_short_timeout();
        let may_repeat = state.holder == Some(client.consumer) && !self.report.enforces(Rule::NoDuplicate);

        let expected = if state.is_settled {
            "no message that the group has already consumed".to_owned()
        } else if is_still_held && !may_repeat {
            "no message that a member of the group still holds".to_owned()
        } else if state.deliveries == 0
            && let Some(overtaken) = group.first_due(&place, &log_of(&self.logs, &place)[..index])
        {
            // Acknowledging the delivered message would also acknowledge the overtaken message.
            format!("{} first, which is earlier in the partition", overtaken.id)
        } else {
            return;
        };
        self.report.fail(Rule::Delivery, expected, format!("{record:?}"));
    }

    /// Checks that the message at `index` of its log is the first pending message of its partition,
    /// and that its offset is that index.
    fn check_position(&mut self, group: Slot, record: &Record, index: usize) {
        let place = record.place();
        let log = log_of(&self.logs, &place);
        let next = self.groups[&group].pending_indices(&place, log).next();
        if next == Some(index) && record.offset == index as u64 {
            return;
        }

        let (topic, partition) = &place;
        let expected = match next {
            Some(next) => format!("{} ({topic}, partition {partition}, offset {next})", log[next].id),
            None => format!("no further message of {topic}, partition {partition}"),
        };
        self.report.fail(Rule::Position, expected, format!("{record:?}"));
    }

    /// Records that `client` now holds the message at `index` of its log.
    fn record_delivery(&mut self, client: Client, record: &Record, index: usize) {
        let place = record.place();
        let may_vanish = log_of(&self.logs, &place)[index].may_vanish;
        let is_certain = !may_vanish && !self.may_time_out_unnoticed();
        let now_ms = self.clock.now_ms;

        let group = self.group(client.group);
        let Some(member) = group.members.get_mut(&client.consumer) else {
            return;
        };
        member.held.insert(Held {
            place: place.clone(),
            offset: record.offset,
            index,
        });
        let semantics = member.semantics;

        let state = &mut group.states_mut(&place, index + 1)[index];
        let deliveries = state.deliveries + 1;
        let may_become_dead_letter = deliveries >= REQUIRED_DELIVERIES;
        *state = State {
            deliveries,
            delivered_at_ms: now_ms,
            holder: Some(client.consumer),
            is_certain,
            // The statement leaves `ExactlyOnce` after a failure open.
            is_excused: state.is_excused || may_become_dead_letter || semantics != Semantics::AtLeastOnce,
            is_settled: semantics == Semantics::AtMostOnce,
            ..State::default()
        };
    }
}

impl Group {
    /// Returns the first of `messages` that is due and cannot vanish. `messages` is the beginning
    /// of the log of the partition `place`.
    fn first_due<'m>(&self, place: &Place, messages: &'m [Message]) -> Option<&'m Message> {
        for (state, message) in self.states(place).zip(messages) {
            if state.is_due() && !message.may_vanish {
                return Some(message);
            }
        }
        None
    }

    /// Returns the indices in `log` of the *pending* messages: the retained messages of the
    /// partition `place` that are due, or to which a seek has moved the group back.
    fn pending_indices(&self, place: &Place, log: &[Message]) -> impl Iterator<Item = usize> {
        let states = self.states(place).take(log.len());
        states.enumerate().filter_map(|(index, state)| {
            let is_pending = (state.is_due() || state.is_replayed) && !log[index].is_removed;
            is_pending.then_some(index)
        })
    }

    /// Counts the pending messages in the topics of `consumer`.
    fn count_pending(&self, consumer: Slot, logs: &Logs) -> usize {
        let Some(member) = self.members.get(&consumer) else {
            return 0;
        };

        let mut count = 0;
        for (place, log) in logs {
            let (topic, _) = place;
            if member.topics.contains(topic) {
                count += self.pending_indices(place, log).count();
            }
        }
        count
    }

    /// Checks that each message of a subscribed topic is held or need not be delivered. A missing
    /// message breaks `rule`.
    pub(super) fn check_nothing_is_missing(&self, logs: &Logs, rule: Rule, report: &mut Report) {
        for (place, log) in logs {
            let (topic, _) = place;
            let has_subscriber = self.members.values().any(|member| member.topics.contains(topic));
            if !has_subscriber {
                continue;
            }

            for (state, message) in self.states(place).zip(log) {
                let is_accounted_for = state.holder.is_some() || state.is_excused || message.may_vanish;
                if !is_accounted_for {
                    let expected = format!("a delivery of {}, which the group has not acknowledged", message.id);
                    return report.fail(rule, expected, "no member receives it");
                }
            }
        }
    }
}
