//! Checks of the time at which Kafka's `poll` returns.

use std::time::Duration;

use ex18_protocol::{Called, Op, Outcome, Reset::Earliest, Response, Script, Slot, Step, Waited, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::scripts::{OTHER, TOPIC, lone_consumer, member};
use crate::judge::{Case, Mismatch};

/// The delay that a poll which waits may have, so that it can look for messages at intervals.
const SLACK: Duration = Duration::from_millis(20);

/// The number of groups that wait for the message in [`send_wakes_one_poll`].
const WAITING_GROUPS: usize = 3;

/// R17: `poll` returns a message as soon as one is available.
pub fn a_poll_waits_for_a_message(property: &mut PropertyRunner<Script>) -> Verdict {
    const DELAYS_MS: [u16; 5] = [1, 7, 33, 140, 1100];
    const TIMEOUTS_US: [u32; 3] = [0, 500, 1_000_000];
    const LONG_TIMEOUT_MS: u16 = 2000;
    const SECOND_DELAY_MS: u16 = 3;

    let consumer = lone_consumer(0, &[TOPIC, OTHER]);
    let mut scripts = Vec::new();
    for delay_ms in DELAYS_MS {
        let first_wait = poll_meanwhile(0, TOPIC, delay_ms, LONG_TIMEOUT_MS);
        let second_wait = poll_meanwhile(0, OTHER, SECOND_DELAY_MS, LONG_TIMEOUT_MS);
        scripts.push(vec![consumer.clone(), first_wait, second_wait]);
    }
    for timeout_us in TIMEOUTS_US {
        let send_then_poll = [send(OTHER, None), timed_poll(0, timeout_us)];
        scripts.push([&[consumer.clone()][..], &send_then_poll, &send_then_poll].concat());
    }

    property
        .every(scripts, returns_on_time)
        .and_then(|| property.every(shrink::never(send_wakes_one_poll()), wakes_each_group))
}

/// Returns scripts in which five consumers wait while a message is sent. Each consumer is the first
/// to wait in one script.
fn send_wakes_one_poll() -> Vec<Vec<Step>> {
    let consumers = [
        member(0),
        member(1),
        join(2, Some(OTHER), Earliest, vec![TOPIC]),
        lone_consumer(3, &[TOPIC]),
        lone_consumer(4, &[OTHER]),
    ];
    let mut waiters: Vec<Op> = (0..consumers.len() as Slot).map(Op::Poll).collect();

    let mut scripts = Vec::new();
    for _ in &consumers {
        let mut script = consumers.to_vec();
        script.push(while_waiting(waiters.clone(), vec![Op::Send]));
        scripts.push(script);
        waiters.rotate_left(1);
    }
    scripts
}

/// The property that, in [`send_wakes_one_poll`], a poll of each group returns the message before
/// its timeout. A consumer without a group counts as a group.
fn wakes_each_group(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::while_waiting { waiters, .. }, Response::while_waiting(outcomes)) = (step, response) else {
            continue;
        };
        let is_served_in_time = |outcome: &&Outcome| matches!(outcome, Outcome::Record(Some(_)));
        let served = outcomes[..waiters.len()].iter().filter(is_served_in_time).count();

        let expected = "c0 or c1, c2 and c3 are woken, and return the message";
        let actual = format!("polls that return the message before their timeout: {served}");
        ensure!(served >= WAITING_GROUPS, Violation::new(at, expected, actual));
    }
    Ok(())
}

/// R17: `poll` returns a message that is there at once, and otherwise `None` when the timeout ends.
pub fn poll_returns_none_at_its_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    const TIMEOUTS_US: [u32; 8] = [20_000, 0, 500, 1000, 2500, 37_000, 1_000_000, 5_100_000];
    const USUAL_TIMEOUT_US: u32 = 50_000;
    const DELAY_MS: u16 = 60;
    const TIMEOUT_AFTER_DELAY_MS: u16 = 100;

    let mut script = vec![lone_consumer(0, &[TOPIC])];
    script.extend(TIMEOUTS_US.map(|timeout_us| timed_poll(0, timeout_us)));

    // A message on another topic neither ends nor extends the wait.
    script.push(poll_meanwhile(0, OTHER, DELAY_MS, TIMEOUT_AFTER_DELAY_MS));

    // A poll also waits once the last message is read, and if no topic is subscribed.
    let poll = timed_poll(0, USUAL_TIMEOUT_US);
    script.extend([send(TOPIC, None), poll.clone(), poll.clone()]);
    script.extend([subscribe(0, vec![]), poll]);

    property.every([script], returns_on_time)
}

/// The result that a timed poll must have.
struct Expected {
    has_message: bool,
    /// The earliest time at which the poll may return.
    due: Duration,
    /// The time by which the poll may be late.
    slack: Duration,
}

impl Expected {
    const MESSAGE_AT_ONCE: Self = Self {
        has_message: true,
        due: Duration::ZERO,
        slack: Duration::ZERO,
    };

    fn message_after(due: Duration) -> Self {
        Self {
            has_message: true,
            due,
            slack: SLACK,
        }
    }

    fn none_after(due: Duration) -> Self {
        Self {
            has_message: false,
            due,
            slack: SLACK,
        }
    }

    /// Fails unless the poll returned the expected kind of result at the expected time.
    fn check(&self, waited: &Waited) -> Result<(), Mismatch> {
        let has_message = waited.message.is_some();
        let elapsed = Duration::from_micros(waited.microseconds);

        let is_on_time = (self.due..=self.due + self.slack).contains(&elapsed);
        if has_message == self.has_message && is_on_time {
            return Ok(());
        }
        Err(Mismatch::new(
            describe_poll(self.has_message, self.due),
            describe_poll(has_message, elapsed),
        ))
    }
}

/// Returns a text such as "a message after 7ms".
fn describe_poll(has_message: bool, elapsed: Duration) -> String {
    let result = if has_message { "a message" } else { "None" };
    format!("{result} after {elapsed:?}")
}

/// The topics of a single consumer, and the messages that it has not read.
#[derive(Default)]
struct Inbox {
    subscribed: Vec<Slot>,
    /// The topic of each unread message.
    unread: Vec<Slot>,
}

impl Inbox {
    /// Removes an unread message of a subscribed topic, and returns whether there was one.
    fn take_message(&mut self) -> bool {
        let index = self.unread.iter().position(|topic| self.subscribed.contains(topic));
        if let Some(index) = index {
            self.unread.remove(index);
        }
        index.is_some()
    }

    /// Applies a poll during which nothing is sent, and returns its expected result.
    fn poll(&mut self, timeout: Duration) -> Expected {
        if self.take_message() {
            Expected::MESSAGE_AT_ONCE
        } else {
            Expected::none_after(timeout)
        }
    }

    /// Applies a poll during which a message is sent to `topic`, and returns its expected result.
    /// Returns `None` if the message comes so late that either result is right.
    fn poll_meanwhile(&mut self, topic: Slot, delay: Duration, timeout: Duration) -> Option<Expected> {
        let had_message = self.take_message();
        if !had_message && self.subscribed.contains(&topic) {
            let is_in_time = delay + SLACK < timeout;
            return is_in_time.then_some(Expected::message_after(delay));
        }

        self.unread.push(topic);
        if had_message {
            Some(Expected::MESSAGE_AT_ONCE)
        } else {
            Some(Expected::none_after(timeout))
        }
    }
}

/// The property that each timed poll of a single consumer returns at the right time.
fn returns_on_time(case: &Case<'_>) -> Result<(), Violation> {
    let mut inbox = Inbox::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::join { topics, .. } | Step::subscribe { topics, .. }, _) => inbox.subscribed.clone_from(topics),
            (Step::send { topic, .. }, _) => inbox.unread.push(*topic),
            (&Step::timed_poll { timeout_us, .. }, Response::timed_poll(Called(Some(waited)))) => {
                let expected = inbox.poll(Duration::from_micros(timeout_us.into()));
                expected.check(waited).map_err(|mismatch| mismatch.at(at))?;
            }
            (
                &Step::poll_meanwhile {
                    topic,
                    delay_ms,
                    timeout_ms,
                    ..
                },
                Response::poll_meanwhile(Called(Some(waited))),
            ) => {
                let delay = Duration::from_millis(delay_ms.into());
                let timeout = Duration::from_millis(timeout_ms.into());
                let Some(expected) = inbox.poll_meanwhile(topic, delay, timeout) else {
                    // The rest of the script depends on a result that is left open.
                    return Ok(());
                };
                expected.check(waited).map_err(|mismatch| mismatch.at(at))?;
            }
            _ => {}
        }
    }
    Ok(())
}
