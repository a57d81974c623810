//! Executes protocol steps on the API of the exercise.

mod job;
mod kafka;
mod messages;
mod nats;
mod rabbit;
mod races;
mod redis;

use ex18_protocol::{
    Accepted, Envelope, Op, Outcome, Pending, Queues, Received, Record, Reset, Slot, StreamId, Waited,
};
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use std::collections::BTreeMap;
use std::mem;
use std::time::Duration;

/// The time limit when no message is due.
const TIMEOUT: Duration = Duration::from_millis(10);
/// The time limit when a message is due.
const LONG: Duration = Duration::from_secs(1);

/// One of each system, and the number of the last message.
pub struct Driver {
    runtime: Runtime,
    kafka: kafka::Kafka,
    nats: nats::Nats,
    rabbit: rabbit::Rabbit,
    redis: redis::Redis,
    messages: u32,
    repeats: bool,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            kafka: kafka::Kafka::default(),
            nats: nats::Nats::default(),
            rabbit: rabbit::Rabbit::default(),
            redis: redis::Redis::default(),
            messages: 0,
            repeats: false,
        }
    }
}

impl Drop for Driver {
    /// Inside the runtime, where a submission may expect to be.
    fn drop(&mut self) {
        let (kafka, nats) = (mem::take(&mut self.kafka), mem::take(&mut self.nats));
        let (rabbit, redis) = (mem::take(&mut self.rabbit), mem::take(&mut self.redis));
        self.runtime.block_on(async { drop((kafka, nats, rabbit, redis)) });
    }
}

impl Driver {
    /// Returns the payload of the next message.
    fn next_message(&mut self) -> String {
        if self.repeats {
            return "same".to_owned();
        }
        self.messages += 1;
        format!("m{}", self.messages)
    }
}

/// A payload as text.
fn text(payload: &[u8]) -> String {
    String::from_utf8_lossy(payload).into_owned()
}

impl Queues for Driver {
    fn message_ids(&mut self, messages: u16) -> bool {
        messages::ids(messages)
    }
    fn message_is_dated(&mut self) -> bool {
        messages::is_dated()
    }

    fn create(&mut self, t: Slot, partitions: u16) -> bool {
        kafka::create(self, t, partitions)
    }
    fn send(&mut self, t: Slot, key: Option<u8>) -> Option<Record> {
        kafka::send(self, t, key)
    }
    fn spread(&mut self, t: Slot, keys: u16, pattern: String) -> Vec<i64> {
        kafka::spread(self, t, keys, pattern)
    }
    fn send_payload(&mut self, t: Slot, letter: Envelope) -> bool {
        kafka::send_payload(self, t, letter)
    }
    fn poll_payload(&mut self, c: Slot) -> Option<Envelope> {
        kafka::poll_payload(self, c)
    }
    fn join(&mut self, c: Slot, group: Option<Slot>, reset: Reset, topics: Vec<Slot>) -> Option<Record> {
        kafka::join(self, c, group, reset, topics)
    }
    fn subscribe(&mut self, c: Slot, topics: Vec<Slot>) {
        kafka::subscribe(self, c, topics);
    }
    fn poll(&mut self, c: Slot) -> Option<Record> {
        kafka::poll(self, c)
    }
    fn poll_all(&mut self, c: Slot, most: u16) -> Vec<Record> {
        kafka::poll_all(self, c, most)
    }
    fn leave(&mut self, c: Slot) {
        kafka::leave(self, c);
    }
    fn poll_meanwhile(&mut self, c: Slot, t: Slot, after: u16, time: u16) -> Option<Waited> {
        kafka::poll_meanwhile(self, c, t, after, time)
    }
    fn timed_poll(&mut self, c: Slot, time: u32) -> Option<Waited> {
        kafka::timed_poll(self, c, time)
    }

    fn listen(&mut self, l: Slot, s: Slot) -> bool {
        nats::listen(self, l, s)
    }
    fn stop_listening(&mut self, l: Slot) {
        nats::stop_listening(self, l);
    }
    fn publish(&mut self, s: Slot, messages: u16) -> bool {
        nats::publish(self, s, messages)
    }
    fn publish_payload(&mut self, s: Slot, payload: Vec<u8>) -> bool {
        nats::publish_payload(self, s, payload)
    }
    fn receive(&mut self, l: Slot) -> Option<Received> {
        nats::receive(self, l)
    }
    fn receive_all(&mut self, l: Slot) -> Option<(Vec<String>, Received)> {
        nats::receive_all(self, l)
    }
    fn receive_payload(&mut self, l: Slot) -> Option<(String, Vec<u8>)> {
        nats::receive_payload(self, l)
    }
    fn receive_meanwhile(&mut self, l: Slot, s: Slot, after: u16) -> Option<Received> {
        nats::receive_meanwhile(self, l, s, after)
    }
    fn disconnect(&mut self) {
        nats::disconnect(self);
    }

    fn declare(&mut self, q: Slot) -> bool {
        rabbit::declare(self, q)
    }
    fn another_channel(&mut self) {
        rabbit::another_channel(self);
    }
    fn put(&mut self, q: Slot) -> bool {
        rabbit::put(self, q)
    }
    fn put_on_exchange(&mut self, q: Slot, exchange: String) -> bool {
        rabbit::put_on_exchange(self, q, exchange)
    }
    fn consume(&mut self, w: Slot, q: Slot) -> bool {
        rabbit::consume(self, w, q)
    }
    fn take(&mut self, w: Slot) -> Option<String> {
        rabbit::take(self, w)
    }
    fn take_all(&mut self, w: Slot) -> Vec<String> {
        rabbit::take_all(self, w)
    }
    fn take_payload(&mut self, w: Slot, q: Slot, payload: Vec<u8>) -> (bool, Option<(String, Vec<u8>)>) {
        rabbit::take_payload(self, w, q, payload)
    }
    fn take_meanwhile(&mut self, w: Slot, q: Slot, after: u16) -> Option<String> {
        rabbit::take_meanwhile(self, w, q, after)
    }
    fn take_together(&mut self, w: Slot, other: Slot, q: Slot) -> Vec<String> {
        rabbit::take_together(self, w, other, q)
    }
    fn ack(&mut self, w: Slot, number: u8) -> Accepted {
        Accepted(rabbit::ack(self, w, number))
    }
    fn ack_for(&mut self, w: Slot, other: Slot) -> Accepted {
        Accepted(rabbit::ack_for(self, w, other))
    }
    fn ack_again(&mut self, w: Slot) -> Accepted {
        Accepted(rabbit::ack_again(self, w))
    }
    fn ack_returned(&mut self, w: Slot) -> Accepted {
        Accepted(rabbit::ack_returned(self, w))
    }
    fn drop_consumer(&mut self, w: Slot) {
        rabbit::drop_consumer(self, w);
    }

    fn add(&mut self, x: Slot, entries: u16) -> bool {
        redis::add(self, x, entries)
    }
    fn add_in_order(&mut self, x: Slot, entries: u16) -> bool {
        redis::add_in_order(self, x, entries)
    }
    fn add_dated(&mut self, x: Slot) -> bool {
        redis::add_dated(self, x)
    }
    fn add_fields(&mut self, x: Slot, fields: BTreeMap<String, String>) -> bool {
        redis::add_fields(self, x, fields)
    }
    fn read_fields(&mut self, x: Slot) -> Vec<BTreeMap<String, String>> {
        redis::read_fields(self, x)
    }
    fn read(&mut self, x: Slot, after: StreamId, count: Option<usize>) -> Option<Vec<u32>> {
        redis::read(self, x, after, count)
    }
    fn read_several(
        &mut self,
        streams: Vec<(Slot, StreamId)>,
        count: Option<usize>,
    ) -> Option<Vec<(String, Vec<u32>)>> {
        redis::read_several(self, streams, count)
    }
    fn read_raw_id(&mut self, x: Slot, id: String) -> bool {
        redis::read_raw_id(self, x, id)
    }
    fn read_unbalanced(&mut self, streams: u8, ids: u8) -> bool {
        redis::read_unbalanced(self, streams, ids)
    }
    fn group(&mut self, x: Slot, g: Slot, start: StreamId) -> Accepted {
        Accepted(redis::group(self, x, g, start))
    }
    fn group_raw_id(&mut self, x: Slot, start: String) -> Accepted {
        Accepted(redis::group_raw_id(self, x, start))
    }
    fn group_read(&mut self, x: Slot, g: Slot, consumer: Slot, count: Option<usize>) -> Option<Vec<u32>> {
        redis::group_read(self, x, g, consumer, count)
    }
    fn group_read_all(&mut self, x: Slot, g: Slot) -> Vec<u32> {
        redis::group_read_all(self, x, g)
    }
    fn group_claim_all(&mut self, x: Slot, g: Slot) -> Vec<u32> {
        redis::group_claim_all(self, x, g)
    }
    fn group_ack(&mut self, x: Slot, g: Slot, entries: Vec<u8>) -> Option<usize> {
        redis::group_ack(self, x, g, entries)
    }
    fn group_claim(&mut self, x: Slot, g: Slot, consumer: Slot, entries: Vec<u8>) -> Option<Vec<u32>> {
        redis::group_claim(self, x, g, consumer, entries)
    }
    fn ack_invalid(&mut self, entry: u8, invalid: String) -> bool {
        redis::ack_invalid(self, entry, invalid)
    }
    fn claim_invalid(&mut self, entry: u8, invalid: String) -> bool {
        redis::claim_invalid(self, entry, invalid)
    }
    fn pending(&mut self, x: Slot, g: Slot) -> Option<Pending> {
        redis::pending(self, x, g)
    }
    fn delivered(&mut self, x: Slot, g: Slot) -> Option<u32> {
        redis::delivered(self, x, g)
    }
    fn described(&mut self, x: Slot, g: Slot) -> Option<(String, String)> {
        redis::described(self, x, g)
    }

    fn start_id(&mut self, x: Slot, g: Slot) -> Option<(u64, u64)> {
        redis::last_delivered(self, x, g)
    }

    fn short_ids_agree(&mut self, x: Slot) -> bool {
        redis::short_ids_agree(self, x)
    }

    fn repeat_payloads(&mut self) {
        self.repeats = true;
    }

    fn poll_metadata(&mut self, c: Slot) -> bool {
        kafka::poll_metadata(self, c)
    }

    fn disconnect_meanwhile(&mut self, l: Slot) -> Option<Received> {
        nats::disconnect_meanwhile(self, l)
    }

    fn send_burst(&mut self, messages: u32) -> Option<u32> {
        kafka::burst(self, messages)
    }
    fn publish_burst(&mut self, messages: u32) -> Option<u32> {
        nats::burst(self, messages)
    }
    fn put_burst(&mut self, messages: u32) -> Option<u32> {
        rabbit::burst(self, messages)
    }
    fn requeue_burst(&mut self, messages: u32) -> Option<u32> {
        rabbit::requeue_burst(self, messages)
    }
    fn add_burst(&mut self, entries: u32) -> Option<u32> {
        redis::burst(self, entries)
    }
    fn put_elsewhere(&mut self, q: Slot) -> bool {
        rabbit::put_elsewhere(self, q)
    }

    fn while_waiting(&mut self, waiters: Vec<Op>, events: Vec<Op>) -> Vec<Outcome> {
        races::while_waiting(self, waiters, events)
    }

    fn race(&mut self, a: Op, b: Vec<Op>, schedule: Schedule) -> Raced<Vec<Outcome>> {
        races::race(self, a, b, schedule)
    }
}
