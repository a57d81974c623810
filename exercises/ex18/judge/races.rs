//! Conflicting operations on two threads. A race passes if the model accepts its calls in some
//! order.

use ex18_protocol::{Op, Outcome, RACE_TIMEOUT_MS, Response, Script, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use runner::schedule::Schedule;

use crate::judge::Case;
use crate::judge::model::delivers_once;
use crate::judge::safety::{drain_twice, require_delivery};
use crate::judge::scripts::{GROUP, QUEUE, START, STREAM, SUBJECT, TOPIC, create_stream_group, member};
use crate::judge::waiters::{LEAVER, check_waiting_consumers, check_waiting_polls, check_waiting_subscribers};

/// Returns a script that takes the steps `before`, races `first` against the operations `second`,
/// and takes the steps `after`.
fn racing(before: &[Step], first: Op, second: &[Op], after: &[Step]) -> Vec<Step> {
    let mut script = before.to_vec();
    script.push(race(first, second.to_vec(), Schedule::default()));
    script.extend_from_slice(after);
    script
}

/// Returns the steps in which a further member joins the Kafka group, and the group reads
/// everything.
fn group_reads_the_rest() -> Vec<Step> {
    [vec![member(2)], drain_twice()].concat()
}

/// The property that the first call of a race, which waits for a message, does not time out when
/// the other thread provides a message during the call.
fn is_woken(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::race(raced) = response else {
            continue;
        };
        let [waiter_outcomes, event_outcomes] = &raced.results;

        let has_timed_out = matches!(waiter_outcomes[..], [Outcome::AtTimeout(_)]);
        let is_event_refused = event_outcomes.contains(&Outcome::IsOk(false));
        if has_timed_out && !is_event_refused && !raced.is_sequential() {
            let actual = format!("it still waits after {RACE_TIMEOUT_MS} ms");
            return Err(Violation::new(at, "the waiting call returns the message", actual));
        }
    }
    Ok(())
}

/// Returns whether `step` races a `next` of NATS or RabbitMQ against a call that provides a
/// message.
fn must_wake_next(step: &Step) -> bool {
    let Step::race { first, second, .. } = step else {
        return false;
    };
    let is_next = matches!(first, Op::Receive(_) | Op::Take(_));
    let provides_message = matches!(second[..], [Op::Publish | Op::Put | Op::DropConsumer(_)]);
    is_next && provides_message
}

/// Like [`delivers_once`], but also requires that a `next` is woken, since it has no timeout of its
/// own.
fn delivers_and_wakes(case: &Case<'_>) -> Result<(), Violation> {
    delivers_once(case)?;
    if case.steps().any(|(_, step, _)| must_wake_next(step)) {
        is_woken(case)?;
    }
    Ok(())
}

/// Returns races among sends, polls and changes of a Kafka group's members.
fn kafka_races() -> Vec<Vec<Step>> {
    let two_members = [member(0), member(1), send(TOPIC, None), send(TOPIC, None)];
    let after_first_poll = [&two_members[..], &[poll(0)]].concat();
    let one_member = [send(TOPIC, None), member(0)];
    let ending = group_reads_the_rest();
    vec![
        racing(&[], Op::Send, &[Op::Send], &ending),
        racing(&two_members, Op::Poll(0), &[Op::Poll(1)], &ending),
        racing(&two_members, Op::Poll(0), &[Op::Send], &ending),
        racing(&after_first_poll, Op::Leave(0), &[Op::Poll(1)], &ending),
        racing(&one_member, Op::Join(1), &[Op::Poll(0)], &ending),
    ]
}

/// Returns races among NATS publications and changes of subscriptions.
fn nats_races() -> Vec<Vec<Step>> {
    let one_subscriber = [listen(0, SUBJECT)];
    // The next publication may remove the subject, whose only subscriber is gone.
    let dropped_subscriber = [listen(2, SUBJECT), stop_listening(2)];
    let ending = [publish(SUBJECT, 1), receive_all(0), receive_all(1)];
    vec![
        racing(&[], Op::Listen(0), &[Op::Listen(1)], &ending),
        racing(&one_subscriber, Op::Publish, &[Op::Publish], &ending),
        racing(&dropped_subscriber, Op::Publish, &[Op::Listen(0)], &ending),
        racing(&one_subscriber, Op::StopListening(0), &[Op::Listen(1)], &ending),
        racing(&one_subscriber, Op::Receive(0), &[Op::Publish], &ending),
    ]
}

/// Returns races among RabbitMQ's declarations, publications and deliveries.
fn rabbit_races() -> Vec<Vec<Step>> {
    let empty_queue = [declare(QUEUE), consume(0, QUEUE), consume(1, QUEUE)];
    let filled_queue = [&empty_queue[..], &[put(QUEUE), put(QUEUE)]].concat();
    let ending = [take_all(0), take_all(1)];
    vec![
        racing(
            &[],
            Op::Declare,
            &[Op::Declare, Op::Put],
            &[consume(0, QUEUE), take_all(0)],
        ),
        racing(&empty_queue, Op::Put, &[Op::Put], &ending),
        racing(&filled_queue, Op::Take(0), &[Op::Take(1)], &ending),
        racing(&empty_queue, Op::Take(0), &[Op::Put], &ending),
    ]
}

/// Returns races among additions to a stream and the reads of its group.
fn redis_races() -> Vec<Vec<Step>> {
    let read_after_each_id = [START, StreamId::Entry(0), StreamId::Entry(1)].map(|id| read(STREAM, id, None));
    let unread_entries = [add(STREAM, 2), create_stream_group()];
    let ending = [group_read_all(STREAM, GROUP)];
    vec![
        racing(&[], Op::Add, &[Op::Add], &read_after_each_id),
        racing(&unread_entries, Op::Add, &[Op::Add, Op::GroupRead(0)], &ending),
        racing(&unread_entries, Op::GroupRead(0), &[Op::GroupRead(1)], &ending),
    ]
}

/// R20: concurrent calls lose no message and deliver none twice.
pub fn concurrent_calls_lose_and_repeat_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = [kafka_races(), nats_races(), rabbit_races(), redis_races()].concat();

    // One of two creations of a group is refused, and a panic there does no harm.
    if property.returns(&[add(STREAM, 1), create_stream_group(), create_stream_group()]) {
        let ending = [group_read_all(STREAM, GROUP)];
        scripts.push(racing(
            &[add(STREAM, 2)],
            Op::Group,
            &[Op::Group, Op::GroupRead(0)],
            &ending,
        ));
    }

    let verdict = property
        .races(scripts, delivers_and_wakes)
        .and_then(|| check_waiting_polls(property))
        .and_then(|| check_waiting_subscribers(property))
        .and_then(|| check_waiting_consumers(property, &[Op::Put]));

    let progress = [add(STREAM, 2), create_stream_group(), group_read_all(STREAM, GROUP)];
    require_delivery(property, verdict, &progress)
}

/// R20, R4, R13, R19: concurrent acknowledgements, claims and creations lose and repeat nothing.
pub fn concurrent_acknowledgements_lose_and_repeat_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let holding_one = [
        declare(QUEUE),
        consume(0, QUEUE),
        consume(1, QUEUE),
        put(QUEUE),
        put(QUEUE),
        take(0),
    ];
    let holding_both = [&holding_one[..], &[take(0)]].concat();
    let requeue_and_take = [drop_consumer(0), consume(1, QUEUE), take_all(1)];

    let one_pending = [
        add(STREAM, 2),
        create_stream_group(),
        group_read(STREAM, GROUP, 0, Some(1)),
    ];
    let claim_and_read = [group_claim_all(STREAM, GROUP), group_read_all(STREAM, GROUP)];

    let scripts = vec![
        racing(&[], Op::CreateTopic, &[Op::Send], &group_reads_the_rest()),
        racing(&holding_one, Op::Ack(0), &[Op::Take(0)], &requeue_and_take),
        racing(
            &holding_one,
            Op::DropConsumer(0),
            &[Op::Take(1), Op::Put],
            &requeue_and_take,
        ),
        racing(&holding_both, Op::Take(1), &[Op::DropConsumer(0)], &requeue_and_take),
        racing(&one_pending, Op::GroupAck, &[Op::GroupClaim(1)], &claim_and_read),
        racing(&one_pending, Op::GroupAck, &[Op::GroupRead(0)], &claim_and_read),
    ];
    let verdict = check_waiting_consumers(property, &[Op::DropConsumer(LEAVER), Op::Put])
        .and_then(|| property.races(scripts, delivers_and_wakes));

    let progress = [&holding_one[..], &requeue_and_take].concat();
    require_delivery(property, verdict, &progress)
}

/// R20: of two equal concurrent calls only one counts, and a concurrent `send` wakes a `poll`.
pub fn concurrent_calls_return_exact_results(property: &mut PropertyRunner<Script>) -> Verdict {
    let one_pending = [add(STREAM, 1), create_stream_group(), group_read_all(STREAM, GROUP)];
    let equal_calls = vec![
        racing(&[], Op::Send, &[Op::Send], &[]),
        racing(&[add(STREAM, 1)], Op::Group, &[Op::Group], &[]),
        racing(&one_pending, Op::GroupAck, &[Op::GroupAck], &[]),
    ];
    let poll_listens_too_late = racing(&[member(0)], Op::Poll(0), &[Op::Send], &[]);

    let verdict = property
        .atomic(equal_calls)
        .and_then(|| property.races(vec![poll_listens_too_late], is_woken));
    require_delivery(property, verdict, &one_pending)
}
