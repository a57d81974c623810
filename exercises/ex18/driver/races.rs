//! Operations on two threads, or in several tasks. The module of each system prepares its own.

use super::job::{Finish, Job};
use super::{Driver, kafka, nats, rabbit, redis};
use ex18_protocol::{Op, Outcome};
use runner::schedule::{Raced, Schedule};

fn prepare(driver: &mut Driver, op: Op) -> Job {
    let job = match op {
        Op::CreateTopic => kafka::create_job(driver),
        Op::Send => kafka::send_job(driver),
        Op::Join(c) => kafka::join_job(driver, c),
        Op::Poll(c) => kafka::poll_job(driver, c),
        Op::Leave(c) => kafka::leave_job(driver, c),
        Op::Publish => nats::publish_job(driver),
        Op::Listen(l) => nats::listen_job(driver, l),
        Op::Receive(l) => nats::receive_job(driver, l),
        Op::StopListening(l) => nats::stop_job(driver, l),
        Op::Declare => rabbit::declare_job(driver),
        Op::Put => rabbit::put_job(driver),
        Op::Take(w) => rabbit::take_job(driver, w),
        Op::Ack(w) => rabbit::ack_job(driver, w),
        Op::DropConsumer(w) => rabbit::drop_job(driver, w),
        Op::Add => redis::add_job(driver),
        Op::Group => redis::group_job(driver),
        Op::GroupRead(consumer) => redis::read_job(driver, consumer),
        Op::GroupAck => redis::ack_job(driver),
        Op::GroupClaim(consumer) => redis::claim_job(driver, consumer),
    };
    job.unwrap_or_else(|| Job::plain(async || Outcome::Skipped))
}

async fn run(jobs: Vec<Job>) -> Vec<Finish> {
    let mut finishes = Vec::new();
    for job in jobs {
        finishes.push(job.start().await);
    }
    finishes
}

pub(super) fn while_waiting(driver: &mut Driver, waiters: Vec<Op>, events: Vec<Op>) -> Vec<Outcome> {
    let waiters = waiters.into_iter().map(|op| prepare(driver, op).start()).collect();
    let events = events.into_iter().map(|op| prepare(driver, op).start()).collect();

    let finishes = driver.runtime.while_waiting(waiters, events);
    finishes.into_iter().map(|finish| finish(driver)).collect()
}

pub(super) fn race(driver: &mut Driver, a: Op, b: Vec<Op>, schedule: Schedule) -> Raced<Vec<Outcome>> {
    let a = vec![prepare(driver, a)];
    let b = b.into_iter().map(|op| prepare(driver, op)).collect();
    let raced = driver.runtime.race(schedule, || run(a), || run(b));
    raced.map(|finishes| finishes.into_iter().map(|finish| finish(driver)).collect())
}
