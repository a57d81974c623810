//! Seeks: their results, and their effect on a group.

use ex06_protocol::{Client, Place, Refusal, Response, Step, topic_name};

use super::publishing::Message;
use super::{Model, Rule, log_of};

/// The position that a seek asks for.
#[derive(Clone, Copy)]
enum Target {
    /// This many messages before the last message, or offset 0.
    Back(u8),
    /// This far beyond the first offset that is certainly invalid.
    Beyond(u32),
    Beginning,
    End,
}

impl Target {
    /// Returns the offset of this position in a partition whose messages are `log`.
    fn offset_in(self, log: &[Message]) -> u64 {
        let end = log.len() as u64;
        match self {
            Self::Back(back) => end.saturating_sub(1 + u64::from(back)),
            Self::Beyond(beyond) => end + 1 + u64::from(beyond),
            Self::Beginning => first_retained_offset(log),
            Self::End => end,
        }
    }

    /// Returns the index in `log` of the first message at or after this position.
    fn index_in(self, log: &[Message]) -> usize {
        match self {
            Self::Beginning => 0,
            Self::End | Self::Beyond(_) => log.len(),
            Self::Back(_) => {
                // The offsets of the receipts may have gaps.
                let offset = self.offset_in(log);
                log.partition_point(|message| message.offset < offset)
            }
        }
    }
}

fn first_retained_offset(log: &[Message]) -> u64 {
    log.iter().take_while(|message| message.is_removed).count() as u64
}

impl Model {
    /// Checks and applies a step that seeks.
    pub(super) fn apply_seek(&mut self, step: &Step, response: &Response) {
        let (Response::seek_back(result)
        | Response::seek_beyond(result)
        | Response::seek_to_beginning(result)
        | Response::seek_to_end(result)) = response
        else {
            return;
        };

        let (client, topic, partition, target) = match *step {
            Step::seek_back {
                client,
                topic,
                partition,
                back,
            } => (client, topic, partition, Target::Back(back)),
            Step::seek_beyond {
                client,
                topic,
                partition,
                beyond,
            } => (client, topic, partition, Target::Beyond(beyond)),
            Step::seek_to_beginning {
                client,
                topic,
                partition,
            } => (client, topic, partition, Target::Beginning),
            Step::seek_to_end {
                client,
                topic,
                partition,
            } => (client, topic, partition, Target::End),
            _ => return,
        };
        let place = (topic_name(topic), partition);

        if let Some(expected) = self.specified_result(client, &place, target)
            && *result != expected
        {
            self.report
                .fail(Rule::Seek, format!("{expected:?}"), format!("{result:?}"));
        }
        if result.is_ok() {
            self.move_group(client, &place, target);
        }
    }

    /// Returns the result that a member's seek must have. Returns `None` for a non-member, and if
    /// the statement leaves the result open.
    fn specified_result(&self, client: Client, place: &Place, target: Target) -> Option<Result<(), Refusal>> {
        let member = self.groups.get(&client.group)?.members.get(&client.consumer)?;

        let (name, partition) = place;
        let Some(topic) = self.topics.get(name) else {
            return Some(Err(Refusal::TopicNotFound(name.clone())));
        };
        if *partition >= topic.partitions {
            return Some(Err(Refusal::PartitionNotFound(name.clone(), *partition)));
        }

        let log = log_of(&self.logs, place);
        let needs_a_message = !matches!(target, Target::End);
        if !member.topics.contains(name) || (log.is_empty() && needs_a_message) {
            return None;
        }

        let requested = target.offset_in(log);
        let min = first_retained_offset(log);
        let max = log.len() as u64;
        if (min..=max).contains(&requested) {
            Some(Ok(()))
        } else {
            Some(Err(Refusal::InvalidOffset { requested, min, max }))
        }
    }

    /// Applies a seek that has succeeded. The messages before `target` need not be delivered. Any
    /// message of the partition may come again, because a rebalance may undo the seek.
    ///
    /// Without [`Rule::Seek`], the position is not judged, so no message of the partition need be
    /// delivered.
    fn move_group(&mut self, client: Client, place: &Place, target: Target) {
        let (topic, _) = place;
        let group = self.groups.entry(client.group).or_default();
        let member = group.members.get(&client.consumer);

        let is_subscribed = member.is_some_and(|member| member.topics.contains(topic));
        if !is_subscribed || matches!(target, Target::Beyond(_)) {
            self.report.give_up();
            return;
        }

        group.release(client.consumer, |held| held.place == *place);

        let log = log_of(&self.logs, place);
        let first_index = target.index_in(log);
        let judges_position = self.report.enforces(Rule::Seek);
        for (index, state) in group.states_mut(place, log.len()).iter_mut().enumerate() {
            let is_skipped = index < first_index;
            state.is_excused |= is_skipped || !judges_position;
            state.is_replayed = !is_skipped;
            state.reopen();
        }
    }
}
