//! The critical checks on sequential histories. `model` has their property.

use ex18_protocol::Reset::{Earliest, Latest};
use ex18_protocol::{Envelope, Received, Response, Script, Slot, Step, StreamId, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::bursts::{BURST, SUBSCRIBER_BURST, loses_no_message};
use crate::judge::kafka::sending;
use crate::judge::model::delivers_once;
use crate::judge::redis::adding;
use crate::judge::{ALL, BACKLOG, Case, PAST_64, PAST_U8, RELATED, after, for_related, payloads};

/// Fails a passing `verdict` unless `script` delivers a message.
pub fn require_delivery(property: &mut PropertyRunner<Script>, verdict: Verdict, script: &[Step]) -> Verdict {
    let progress = Progress::new(script, "no message is delivered", |response| match response {
        Response::poll_all(records) => !records.is_empty(),
        Response::receive_all(Some((payloads, _))) | Response::take_all(payloads) => !payloads.is_empty(),
        Response::group_read_all(entries) => !entries.is_empty(),
        _ => false,
    });
    property.require_progress(verdict, progress)
}

/// Runs generated scripts with `ending`, and then the examples. The first must deliver a message.
///
/// The scripts of `refused` make calls that must be refused or ignored. If one of them panics, the
/// generated scripts that panic are skipped.
fn check(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>>,
    ending: &[Step],
    examples: &[Vec<Step>],
    refused: &[Vec<Step>],
) -> Verdict {
    let generated = property.tolerating_panics(refused, |property| {
        property.cases(96).forall(with_suffix(scripts, ending), delivers_once)
    });
    let verdict = generated.and_then(|| property.every(shrink::never(examples), delivers_once));
    require_delivery(property, verdict, &examples[0])
}

/// Drains the consumers 0 to 2 twice, since a member may get `None` before its turn comes.
pub fn poll_everything() -> Vec<Step> {
    (0..6).map(|c| poll_all(c % 3, ALL)).collect()
}

/// Generates sends and polls among changes of groups and subscriptions.
fn kafka_steps() -> impl Strategy<Value = Step> {
    let (c, topics) = (|| 0..3_u8, || subsequence(vec![0, 1], 1..=2));
    let (group, reset) = (
        select(vec![Some(0), Some(0), Some(1), None]),
        select(vec![Earliest, Earliest, Latest]),
    );
    prop_oneof![
        8 => sending(2),
        7 => c().prop_map(poll),
        3 => (c(), group, reset, topics()).prop_map(|(c, group, reset, topics)| join(c, group, reset, topics)),
        1 => (c(), topics()).prop_map(|(c, topics)| subscribe(c, topics)),
        1 => c().prop_map(leave),
    ]
}

/// Ends a Kafka script: a new member of group 0 takes over, and everything is read.
fn kafka_ending() -> Vec<Step> {
    [vec![join(2, Some(0), Earliest, vec![0, 1])], poll_everything()].concat()
}

fn member(c: Slot) -> Step {
    join(c, Some(0), Earliest, vec![0, 1])
}

/// R7, R5: each group receives each message of its topics once, in order.
pub fn groups_receive_each_message_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [
        vec![send(0, None), member(0), poll_all(0, ALL)],
        for_related(&[
            |t| join(t, Some(0), Earliest, vec![t]),
            |t| send(t, None),
            |c| poll_all(c, ALL),
        ]),
        [
            vec![send(0, None)],
            for_related(&[|g| join(g, Some(g), Earliest, vec![0]), |c| poll_all(c, ALL)]),
        ]
        .concat(),
        [
            vec![member(0)],
            vec![send(0, None); BACKLOG.into()],
            vec![poll_all(0, ALL)],
        ]
        .concat(),
    ];
    let scripts = after(vec![member(0), member(1)], kafka_steps(), 40);
    check(property, scripts, &kafka_ending(), &examples, &[])
        .and_then(|| property.burst(&[send_burst(BURST)], loses_no_message))
}

/// R4, R7: a key stays in one partition, and a group receives each partition once, in order.
pub fn partitions_keep_their_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let sends = |t| (0..100).chain(0..9).map(move |key| send(t, Some(key)));
    let examples = [
        [
            vec![create(0, 4), member(0)],
            sends(0).take(12).collect(),
            vec![poll(0), join(1, Some(0), Latest, vec![0])],
            poll_everything(),
        ]
        .concat(),
        // Partition 10 of t1 is not partition 0 of t11.
        [
            vec![
                join(0, None, Earliest, vec![1, 11]),
                poll(0),
                create(1, PAST_64.into()),
                create(11, 3),
            ],
            sends(1).chain(sends(11)).collect(),
            poll_everything(),
        ]
        .concat(),
    ];
    // Creating a topic again must not empty it. Its number of partitions may not change either.
    let steps = prop_oneof![20 => kafka_steps(), 1 => Just(create(0, 3))];
    let scripts = after(vec![create(0, 4), create(1, 2), member(0), member(1)], steps, 40);

    // A producer that remembers the partition of each key must remember them all.
    let some_keys = Vec::from_iter(sends(0).take(9));
    let other_keys = vec![spread(0, judge::BURST, "other-{}".to_owned())];
    let many_keys = [vec![create(0, 4)], some_keys.clone(), other_keys, some_keys].concat();

    check(property, scripts, &kafka_ending(), &examples, &[vec![create(0, 3); 2]])
        .and_then(|| property.burst(&many_keys, delivers_once))
}

/// R9, R10: each subscriber receives each later message of its subject once, in order.
pub fn subscribers_receive_each_message_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let (l, s) = (|| 0..3_u8, || 0..2_u8);
    let steps = prop_oneof![
        3 => (l(), s()).prop_map(|(l, s)| listen(l, s)),
        1 => l().prop_map(stop_listening),
        6 => (s(), 1..3_u16).prop_map(|(s, messages)| publish(s, messages)),
        5 => l().prop_map(receive),
    ];
    let scripts = (
        after(vec![listen(0, 0), listen(1, 0)], steps, 24),
        option::weighted(0.2, Just(disconnect())),
    )
        .prop_map(|(steps, last)| steps.into_iter().chain(last).collect());
    let examples = [
        vec![listen(0, 0), publish(0, 1), receive_all(0)],
        for_related(&[|s| listen(s, s), |s| publish(s, 1), receive_all]),
        (0..PAST_64)
            .map(|l| listen(l, 0))
            .chain([publish(0, 2)])
            .chain((0..PAST_64).map(receive_all))
            .collect(),
        vec![listen(0, 0), publish(0, BACKLOG), receive_all(0), receive_all(0)],
    ];
    check(property, scripts, &[0, 1, 2].map(receive_all), &examples, &[])
        .and_then(|| property.burst(&[publish_burst(SUBSCRIBER_BURST)], loses_no_message))
}

/// The consumers of generated scripts. 0 and 10 have the same tag, on different channels.
const WORKERS: [Slot; 4] = [0, 1, 2, 10];

fn rabbit_beginning() -> Vec<Step> {
    vec![
        declare(0),
        declare(1),
        consume(10, 0),
        another_channel(),
        consume(0, 0),
        consume(1, 1),
        consume(2, 0),
    ]
}

fn rabbit_steps() -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => (0..2_u8).prop_map(put),
        8 => select(WORKERS.to_vec()).prop_map(take),
        1 => (0..2_u8).prop_map(|w| take_meanwhile(w, w, 5)),
        1 => (0..2_u8).prop_map(declare),
        1 => Just(another_channel()),
    ]
}

/// R12, R11: each message of a queue goes to one of its consumers, in order.
pub fn queues_deliver_each_message_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [
        vec![declare(0), put(0), consume(0, 0), take_all(0)],
        [
            for_related(&[declare, put]),
            RELATED
                .map(|q| [another_channel(), consume(q, q), take_all(q)])
                .concat(),
        ]
        .concat(),
        [
            vec![declare(0), consume(0, 0)],
            vec![put(0); BACKLOG.into()],
            vec![take_all(0)],
        ]
        .concat(),
        vec![declare(0), put_elsewhere(0), consume(0, 0), take_all(0)],
    ];
    let scripts = after(rabbit_beginning(), rabbit_steps(), 24);
    check(property, scripts, &WORKERS.map(take_all), &examples, &[])
}

/// Drops all consumers, and reads what is left in the queues 0 and 1.
pub fn requeue_everything() -> Vec<Step> {
    let rest = [consume(0, 0), consume(1, 1), take_all(0), take_all(1)];
    [WORKERS.map(drop_consumer), rest].concat()
}

/// R13: a message is redelivered after its consumer is dropped, unless that consumer acknowledged
/// it.
pub fn unacknowledged_messages_are_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let w = || select(WORKERS.to_vec());
    let steps = prop_oneof![
        12 => rabbit_steps(),
        2 => (w(), 0..3_u8).prop_map(|(w, number)| ack(w, number)),
        3 => (w(), w()).prop_map(|(w, other)| ack_for(w, other)),
        1 => w().prop_map(ack_again),
        1 => w().prop_map(ack_returned),
        1 => w().prop_map(drop_consumer),
        1 => (0..3_u8, 0..2_u8).prop_map(|(w, q)| consume(w, q)),
    ];
    // Consumers of both queues hold a first message, so that positions and tags coincide.
    let holding = [
        rabbit_beginning(),
        vec![put(0), put(1), put(0), take(0), take(1), take(10)],
    ]
    .concat();
    let scripts = prop_oneof![
        after(rabbit_beginning(), steps.clone(), 40),
        after(holding.clone(), steps, 12)
    ];
    let misplaced = [
        ack_for(0, 1),
        ack_for(0, 10),
        ack_for(2, 0),
        ack_returned(0),
        ack_again(0),
    ];
    let redelivered = |messages, rounds| {
        [
            vec![declare(0)],
            vec![put(0); messages],
            vec![[consume(0, 0), take_all(0)]; rounds].concat(),
        ]
        .concat()
    };
    let examples = [
        redelivered(2, 30),
        redelivered(PAST_U8.into(), 2),
        [&holding, &misplaced[..3], &requeue_everything()].concat(),
        [
            &holding,
            &[drop_consumer(10), ack(1, 0)][..],
            &misplaced[3..],
            &requeue_everything(),
        ]
        .concat(),
    ];
    let equal = [
        vec![repeat_payloads(), declare(0), consume(0, 0)],
        vec![put(0); 3],
        vec![take_all(0), ack(0, 0), ack_again(0), consume(0, 0), take_all(0)],
    ];
    check(property, scripts, &requeue_everything(), &examples, &[])
        .and_then(|| property.every(shrink::never([equal.concat()]), keeps_two))
        .and_then(|| property.burst(&[put_burst(BURST)], loses_no_message))
        .and_then(|| property.burst(&[requeue_burst(judge::BURST.into())], loses_no_message))
}

/// Checks that one acknowledgement, made twice, removes at most one of three equal messages.
fn keeps_two(case: &Case<'_>) -> Result<(), Violation> {
    match case.steps().next_back() {
        Some((at, _, Response::take_all(payloads))) if payloads.len() < 2 => Err(Violation::new(
            at,
            "the two messages that were not acknowledged",
            format!("{payloads:?}"),
        )),
        _ => Ok(()),
    }
}

fn redis_beginning() -> Vec<Step> {
    let groups = [(0, 0), (0, 1), (1, 0)].map(|(x, g)| group(x, g, StreamId::Number(0)));
    [&[add(0, 3), add(1, 2)][..], &groups].concat()
}

/// Returns a script that creates a group again, and acknowledges nothing, an entry that is not
/// pending and an unknown ID.
fn refused_redis_calls() -> [Vec<Step>; 1] {
    let start = group(0, 0, StreamId::Number(0));
    [vec![
        add(0, 1),
        start.clone(),
        start,
        group_ack(0, 0, vec![]),
        group_ack(0, 0, vec![0, 1]),
    ]]
}

/// The streams and groups of generated scripts.
const GROUPS: [(Slot, Slot); 4] = [(0, 0), (0, 1), (1, 0), (1, 1)];

/// The group that [`redis_beginning`] leaves out, so that a script can choose where it starts.
const LATE_GROUP: (Slot, Slot) = (1, 1);

/// Generates the `count` argument. A huge one, which may overflow, is left to other checks.
fn count() -> impl Strategy<Value = Option<usize>> {
    option::of(1..5_usize)
}

fn redis_steps() -> impl Strategy<Value = Step> {
    let entry = || (0..12_u8).prop_map(StreamId::Entry);
    // As text, 9 comes after the ID of every entry.
    let id = prop_oneof![
        select(vec![0, 9]).prop_map(StreamId::Number),
        Just(StreamId::Last),
        entry()
    ];
    let target = || select(GROUPS.to_vec());
    prop_oneof![
            3 => adding(2),
            2 => (0..2_u8, entry(), count()).prop_map(|(x, after, count)| read(x, after, count)),
            1 => (entry(), entry(), count()).prop_map(|(one, other, count)| read_several(vec![(0, one), (1, other)], count)),
            2 => (target(), id).prop_map(|((x, g), id)| group(x, g, id)),
            5 => (target(), 0..3_u8, count()).prop_map(|((x, g), consumer, count)| group_read(x, g, consumer, count)),
            3 => (target(), vec(0..8_u8, 0..4)).prop_map(|((x, g), entries)| group_ack(x, g, entries)),
    ]
}

/// Generates scripts that use [`LATE_GROUP`] only once it exists, and create it at the latest at
/// their end. A panic at an unknown group does no harm.
fn redis_scripts(steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    after(redis_beginning(), steps, 24).prop_map(|mut script| {
        let mut exists = false;
        script.retain(|step| match step {
            Step::group { x, g, .. } => {
                exists |= (*x, *g) == LATE_GROUP;
                true
            }
            Step::group_read { x, g, .. } | Step::group_ack { x, g, .. } | Step::group_claim { x, g, .. } => {
                exists || (*x, *g) != LATE_GROUP
            }
            _ => true,
        });

        if !exists {
            script.push(group(LATE_GROUP.0, LATE_GROUP.1, StreamId::Number(0)));
        }
        script
    })
}

/// R17, R14, R15, R16: `xread` and each group receive a stream's entries once each, in order.
pub fn stream_readers_skip_and_repeat_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = || group(0, 0, StreamId::Number(0));
    // Within a millisecond, the sequence number gains a digit.
    let reads = (0..120).map(|entry| read(0, StreamId::Entry(entry), Some(2)));
    let examples = [
        vec![add(0, 1), start(), group_read_all(0, 0)],
        [
            add(0, BACKLOG),
            start(),
            group_read(0, 0, 0, Some(10)),
            group_read_all(0, 0),
        ]
        .into_iter()
        .chain(reads)
        .collect(),
        for_related(&[|x| add(x, 1), |x| read(x, StreamId::Number(0), None)]),
        [
            vec![add(0, 1)],
            for_related(&[|g| group(0, g, StreamId::Number(0)), |g| group_read_all(0, g)]),
        ]
        .concat(),
    ];
    let ending = GROUPS.map(|(x, g)| group_read_all(x, g));
    check(
        property,
        redis_scripts(redis_steps()),
        &ending,
        &examples,
        &refused_redis_calls(),
    )
    .and_then(|| property.burst(&[add_burst(BURST)], loses_no_message))
}

/// R19, R18: an entry can be claimed from its delivery until its acknowledgement, and only then.
pub fn entries_are_pending_until_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let claiming = (select(GROUPS.to_vec()), 0..3_u8, vec(0..6_u8, 1..4));
    let steps = prop_oneof![
        3 => redis_steps(),
        1 => claiming.prop_map(|((x, g), consumer, entries)| group_claim(x, g, consumer, entries)),
    ];
    let script = |entries, steps: &[Step]| {
        let beginning = [add(0, entries), group(0, 0, StreamId::Number(0)), group_read_all(0, 0)];
        [&beginning, steps, &[group_claim_all(0, 0)]].concat()
    };
    let claims = [
        group_claim(0, 0, 0, vec![0]),
        group_claim(0, 0, 1, vec![1]),
        group_ack(0, 0, vec![1]),
    ];
    let examples = [script(3, &claims), script(PAST_U8, &[group_ack(0, 0, vec![200, 7])])];
    let ending = GROUPS.map(|(x, g)| group_claim_all(x, g));
    check(
        property,
        redis_scripts(steps),
        &ending,
        &examples,
        &refused_redis_calls(),
    )
    .and_then(|| property.burst(&script(judge::BURST, &[]), delivers_once))
}

/// R5, R9, R11, R14: payloads, keys and fields arrive unchanged, also if they are empty, equal or large.
pub fn payloads_arrive_unchanged(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = vec![
        join(0, None, Earliest, vec![0]),
        listen(0, 0),
        declare(0),
        consume(0, 0),
    ];
    for (payload, key) in payloads().into_iter().zip([None, Some("Key é")].into_iter().cycle()) {
        let letter = Envelope {
            key: key.map(str::to_owned),
            payload: payload.clone(),
        };
        script.extend([send_payload(0, letter), poll_payload(0)]);
        script.extend([
            publish_payload(0, payload.clone()),
            receive_payload(0),
            take_payload(0, 0, payload),
        ]);
    }
    let fields =
        [("a", "x=y,\n"), ("A", ""), ("long", &"é".repeat(3000))].map(|(name, value)| (name.into(), value.into()));
    script.extend([add_fields(0, fields.into()), read_fields(0)]);
    let verdict = property.every(shrink::never([&script]), keeps_payloads);
    let progress = [listen(0, 0), publish(0, 1), receive(0)];
    let progress = Progress::new(&progress, "no message is delivered", |response| {
        matches!(response, Response::receive(Some(Received::Message(_))))
    });
    property.require_progress(verdict, progress)
}

/// Checks that each read returns what the step before it wrote, if that was accepted.
fn keeps_payloads(case: &Case<'_>) -> Result<(), Violation> {
    for ((_, write, written), (at, step, response)) in case.steps().zip(case.steps().skip(1)) {
        let is_intact = match (write, written, step, response) {
            (Step::send_payload { letter, .. }, Response::send_payload(true), _, Response::poll_payload(read)) => {
                read.as_ref() == Some(letter)
            }
            (
                Step::publish_payload { payload, .. },
                Response::publish_payload(true),
                _,
                Response::receive_payload(read),
            ) => read.as_ref().is_some_and(|(_, read)| read == payload),
            (_, _, Step::take_payload { payload, .. }, Response::take_payload((true, read))) => {
                read.as_ref().is_some_and(|(_, read)| read == payload)
            }
            (Step::add_fields { fields, .. }, Response::add_fields(true), _, Response::read_fields(read)) => read
                .iter()
                .any(|read| fields.iter().all(|(name, value)| read.get(name) == Some(value))),
            _ => true,
        };
        let rule = match response {
            Response::poll_payload(_) => "R5: `poll` returns a message as it was sent.",
            Response::receive_payload(_) => "R9: a subscriber receives a message as it was published.",
            Response::take_payload(_) => "R11: a queue delivers a message as it was published.",
            _ => "R14: an entry keeps its fields.",
        };
        ensure!(
            is_intact,
            Violation::new(at, "the content that was just sent", "other content, or none").rule(rule)
        );
    }
    Ok(())
}
