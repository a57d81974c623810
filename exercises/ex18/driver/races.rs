//! Operations on two threads, or in several tasks. The module of each system prepares its own.

use super::job::{Finish, Job};
use super::{Driver, kafka, nats, rabbit, redis, stream_groups};
use ex18_protocol::{Op, Outcome};
use runner::schedule::{Raced, Schedule};

/// Returns the job for `op`. The job does nothing if the operation's object does not exist.
fn prepare(driver: &mut Driver, op: Op) -> Job {
    let job = match op {
        Op::Send => kafka::send_job(driver),
        Op::Join(consumer) => kafka::join_job(driver, consumer),
        Op::Poll(consumer) => kafka::poll_job(driver, consumer),
        Op::Leave(consumer) => kafka::leave_job(driver, consumer),
        Op::Publish => nats::publish_job(driver),
        Op::Listen(subscriber) => nats::listen_job(driver, subscriber),
        Op::Receive(subscriber) => nats::receive_job(driver, subscriber),
        Op::StopListening(subscriber) => nats::stop_job(driver, subscriber),
        Op::Declare => rabbit::declare_job(driver),
        Op::Put => rabbit::put_job(driver),
        Op::Take(worker) => rabbit::take_job(driver, worker),
        Op::Add => redis::add_job(driver),
        Op::GroupRead(consumer) => stream_groups::read_job(driver, consumer),
    };
    job.unwrap_or_else(|| Job::plain(async || Outcome::Skipped))
}

/// Runs `jobs` one after another.
async fn run(jobs: Vec<Job>) -> Vec<Finish> {
    let mut finishes = Vec::new();
    for job in jobs {
        finishes.push(job.start().await);
    }
    finishes
}

/// Records the results of finished jobs in the driver, and returns their outcomes.
fn record_all(driver: &mut Driver, finishes: Vec<Finish>) -> Vec<Outcome> {
    finishes.into_iter().map(|finish| finish(driver)).collect()
}

/// Runs `events` while `waiters` wait. Returns the outcomes of the waiters, and then of the events.
pub(super) fn while_waiting(driver: &mut Driver, waiters: Vec<Op>, events: Vec<Op>) -> Vec<Outcome> {
    let waiters = waiters.into_iter().map(|op| prepare(driver, op).start()).collect();
    let events = events.into_iter().map(|op| prepare(driver, op).start()).collect();

    let finishes = driver.runtime.while_waiting(waiters, events);
    record_all(driver, finishes)
}

/// Runs `first` and `second` on two threads, which take turns as `schedule` says.
pub(super) fn race(driver: &mut Driver, first: Op, second: Vec<Op>, schedule: Schedule) -> Raced<Vec<Outcome>> {
    let first_jobs = vec![prepare(driver, first)];
    let second_jobs = second.into_iter().map(|op| prepare(driver, op)).collect();

    let raced = driver.runtime.race(schedule, || run(first_jobs), || run(second_jobs));
    raced.map(|finishes| record_all(driver, finishes))
}
