//! Conflicting operations on two threads.

use ex18_protocol::{Op, Outcome, RACE_TIMEOUT_MS, Reset::Earliest, Response, Script, Slot, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use runner::schedule::Schedule;

use crate::judge::Case;
use crate::judge::model::delivers_once;
use crate::judge::safety::{poll_everything, require_delivery};
use crate::judge::waiters::{HOLDER, check_waiting_consumers, check_waiting_subscribers};

fn script(before: &[Step], a: Op, b: &[Op], after: &[Step]) -> Vec<Step> {
    [before, &[race(a, b.to_vec(), Schedule::default())], after].concat()
}

fn member(c: Slot) -> Step {
    join(c, Some(0), Earliest, vec![0])
}

fn kafka(before: &[Step], a: Op, b: &[Op]) -> Vec<Step> {
    script(before, a, b, &[&[member(2)][..], &poll_everything()].concat())
}

fn first_group() -> Step {
    group(0, 0, StreamId::Number(0))
}

/// Checks a race of a waiting call, and of calls that give it a message.
fn is_woken(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::race(raced) = response
            && !raced.is_sequential()
            && matches!(raced.results[0][..], [Outcome::AtTimeout(_)])
            && !raced.results[1].contains(&Outcome::IsOk(false))
        {
            let actual = format!("it still waits after {RACE_TIMEOUT_MS} ms");
            return Err(Violation::new(at, "the waiting call returns the message", actual));
        }
    }
    Ok(())
}

/// Also requires that a `next` of NATS or RabbitMQ is woken, since it has no timeout of its own.
fn delivers_and_wakes(case: &Case<'_>) -> Result<(), Violation> {
    let is_waiting = |step: &Step| matches!(step, Step::race { a: Op::Receive(_) | Op::Take(_), b, .. } if matches!(b[..], [Op::Publish | Op::Put | Op::DropConsumer(_)]));
    delivers_once(case)?;
    if case.steps().any(|(_, step, _)| is_waiting(step)) {
        is_woken(case)
    } else {
        Ok(())
    }
}

/// R20: concurrent calls lose no message and deliver none twice.
pub fn concurrent_calls_lose_and_repeat_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let members = [member(0), member(1), send(0, None), send(0, None)];
    let (listening, received) = ([listen(0, 0)], [publish(0, 1), receive_all(0), receive_all(1)]);
    let consuming = [declare(0), consume(0, 0), consume(1, 0)];
    let (filled, taken) = ([&consuming[..], &[put(0), put(0)]].concat(), [take_all(0), take_all(1)]);
    let (grouped, read_all) = ([add(0, 2), first_group()], [group_read_all(0, 0)]);
    let reads = [StreamId::Number(0), StreamId::Entry(0), StreamId::Entry(1)].map(|id| read(0, id, None));
    let mut scripts = vec![
        kafka(&[], Op::Send, &[Op::Send]),
        kafka(&members, Op::Poll(0), &[Op::Poll(1)]),
        kafka(&members, Op::Poll(0), &[Op::Send]),
        kafka(&[&members[..], &[poll(0)]].concat(), Op::Leave(0), &[Op::Poll(1)]),
        kafka(&[send(0, None), member(0)], Op::Join(1), &[Op::Poll(0)]),
        script(&[], Op::Listen(0), &[Op::Listen(1)], &received),
        script(&listening, Op::Publish, &[Op::Publish], &received),
        script(
            &[listen(2, 0), stop_listening(2)],
            Op::Publish,
            &[Op::Listen(0)],
            &received,
        ),
        script(&listening, Op::StopListening(0), &[Op::Listen(1)], &received),
        script(&listening, Op::Receive(0), &[Op::Publish], &received),
        script(&[], Op::Declare, &[Op::Declare, Op::Put], &[consume(0, 0), take_all(0)]),
        script(&consuming, Op::Put, &[Op::Put], &taken),
        script(&filled, Op::Take(0), &[Op::Take(1)], &taken),
        script(&consuming, Op::Take(0), &[Op::Put], &taken),
        script(&[], Op::Add, &[Op::Add], &reads),
        script(&grouped, Op::Add, &[Op::Add, Op::GroupRead(0)], &read_all),
        script(&grouped, Op::GroupRead(0), &[Op::GroupRead(1)], &read_all),
    ];

    // One of the two creations is refused, and a panic there does no harm.
    if property.returns(&[add(0, 1), first_group(), first_group()]) {
        scripts.push(script(
            &[add(0, 2)],
            Op::Group,
            &[Op::Group, Op::GroupRead(0)],
            &read_all,
        ));
    }

    let verdict = property
        .races(scripts, delivers_and_wakes)
        .and_then(|| check_waiting_subscribers(property))
        .and_then(|| check_waiting_consumers(property, &[Op::Put]));
    require_delivery(property, verdict, &[&grouped[..], &read_all].concat())
}

/// R20, R4, R13, R19: concurrent acknowledgements, claims and creations lose and repeat nothing.
pub fn concurrent_acknowledgements_lose_and_repeat_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let holding = [declare(0), consume(0, 0), consume(1, 0), put(0), put(0), take(0)];
    let holding_all = [&holding[..], &[take(0)]].concat();
    let requeued = [drop_consumer(0), consume(1, 0), take_all(1)];
    let pending = [add(0, 2), first_group(), group_read(0, 0, 0, Some(1))];
    let claimed = [group_claim_all(0, 0), group_read_all(0, 0)];
    let scripts = vec![
        kafka(&[], Op::CreateTopic, &[Op::Send]),
        script(&holding, Op::Ack(0), &[Op::Take(0)], &requeued),
        script(&holding, Op::DropConsumer(0), &[Op::Take(1), Op::Put], &requeued),
        script(&holding_all, Op::Take(1), &[Op::DropConsumer(0)], &requeued),
        script(&pending, Op::GroupAck, &[Op::GroupClaim(1)], &claimed),
        script(&pending, Op::GroupAck, &[Op::GroupRead(0)], &claimed),
    ];
    let verdict = check_waiting_consumers(property, &[Op::DropConsumer(HOLDER), Op::Put])
        .and_then(|| property.races(scripts, delivers_and_wakes));
    require_delivery(property, verdict, &[&holding[..], &requeued].concat())
}

/// R20: of two equal concurrent calls only one counts, and a concurrent `send` wakes a `poll`.
pub fn concurrent_calls_return_exact_results(property: &mut PropertyRunner<Script>) -> Verdict {
    let pending = [add(0, 1), first_group(), group_read_all(0, 0)];
    let scripts = vec![
        script(&[], Op::Send, &[Op::Send], &[]),
        script(&[add(0, 1)], Op::Group, &[Op::Group], &[]),
        script(&pending, Op::GroupAck, &[Op::GroupAck], &[]),
    ];
    let waiting = script(&[member(0)], Op::Poll(0), &[Op::Send], &[]);
    let verdict = property
        .atomic(scripts)
        .and_then(|| property.races(vec![waiting], is_woken));
    require_delivery(property, verdict, &pending)
}
