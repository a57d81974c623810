//! The hidden checks of EX18: four message queues, asked by scripts.
//!
//! NATS, RabbitMQ and Redis answer one client at a time, so a script's answers are determined and compared with the reference's
//! (`matches_reference`): times and ids stay in the driver, which knows entries by their numbers. Kafka leaves open which partition a message
//! goes to, in which order partitions are read and who of a group reads what; there a ledger replays the script and asks for
//! what every design shares: offsets without gaps, each partition in order, each message once for each group.
//!
//! The clock of the runtime is paused. It moves only when nothing else can be done, so waiting costs no time and no verdict
//! depends on load. The statement says that time is tokio's; a design that looks again from time to time passes too.
//!
//! # Other designs considered
//! - A group with one position a partition, taken by whoever polls first, instead of members that own partitions. Hence `None` is
//!   an answer for a member of several, and what a group leaves unread is looked at when everybody has polled.
//! - `broadcast` channels large enough, a shared log with a position for each subscriber, a `VecDeque` under a mutex for each.
//! - A RabbitMQ whose `next` answers `None` at once if nothing is ready, and one that waits: the driver takes both for nothing.
//! - Streams as sorted vectors, ids counted for all streams together, pending entries by consumer.

mod groups;
mod kafka;
mod ledger;
mod messages;
mod nats;
mod pending;
mod rabbit;
mod redis;

use ex18_protocol::{Script, Step};
use proptest::{collection::vec, prelude::*};

judge::checks! {
    crate::driver::Driver;
    messages::message_ids_never_repeat,
    messages::messages_are_dated,
    kafka::offsets_count_from_zero_without_gaps,
    kafka::each_partition_has_its_own_offsets,
    kafka::topics_are_created_once,
    kafka::a_key_stays_in_its_partition,
    kafka::keys_reach_every_partition,
    kafka::messages_arrive_as_they_were_sent,
    kafka::topics_are_read_in_order,
    kafka::partitions_are_read_in_order,
    kafka::consumers_without_a_group_read_everything,
    kafka::a_subscription_replaces_the_one_before,
    kafka::no_topic_starves,
    kafka::a_poll_waits_for_a_message,
    kafka::a_poll_waits_as_long_as_it_is_told,
    groups::members_share_the_messages,
    groups::members_share_the_partitions,
    groups::groups_read_independently,
    groups::members_come_and_go,
    groups::latest_begins_at_the_end,
    groups::a_group_goes_on_where_it_was,
    groups::members_may_poll_at_once,
    nats::every_subscriber_hears_everything,
    nats::subscribers_come_and_go,
    nats::subjects_do_not_mix,
    nats::messages_say_what_was_published,
    nats::a_slow_subscriber_loses_nothing,
    nats::a_subscription_waits_for_messages,
    nats::the_end_comes_with_the_client,
    rabbit::queues_are_first_in_first_out,
    rabbit::messages_say_what_was_put,
    rabbit::each_message_goes_to_one_consumer,
    rabbit::declaring_again_keeps_the_messages,
    rabbit::channels_share_the_queues,
    rabbit::unknown_queues_are_refused,
    rabbit::unknown_exchanges_are_refused,
    rabbit::a_consumer_notices_new_messages,
    rabbit::waiting_consumers_share_what_comes,
    rabbit::what_a_consumer_held_comes_again_in_its_place,
    rabbit::acknowledged_messages_do_not_come_again,
    rabbit::only_the_holder_acknowledges,
    redis::ids_grow_within_a_millisecond,
    redis::ids_tell_the_time,
    redis::entries_keep_their_fields,
    redis::reading_begins_behind_the_id,
    redis::ids_compare_as_numbers,
    redis::several_streams_are_read_at_once,
    redis::nonsense_is_no_id,
    pending::each_entry_goes_to_one_consumer,
    pending::a_group_begins_where_it_is_told,
    pending::a_group_is_created_once,
    pending::unknown_groups_are_refused,
    pending::acknowledgements_are_counted,
    pending::what_is_delivered_is_pending,
    pending::a_group_tells_its_place,
    pending::pending_entries_can_be_claimed,
}

/// A script that begins with these steps, and goes on with up to so many others.
fn after(beginning: Vec<Step>, steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;
