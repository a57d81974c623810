//! Virtual time, with which real time keeps up if the submission needs that.

use super::convert::{known_peers, to_member, to_update};
use super::single::Single;
use ex04::GossipMessage;
use ex04_protocol::{Answers, Config, LONGEST_WAIT, SELF, SHORT_INTERVAL, State, Update};
use std::sync::OnceLock;
use std::time::Duration;

/// The time of a script, in milliseconds.
#[derive(Default)]
pub(super) struct Clock {
    pub(super) now: u64,
    sleeps: bool,
}

impl Clock {
    pub(super) fn new(config: Config) -> Self {
        static NEEDS_REAL_TIME: OnceLock<bool> = OnceLock::new();

        let sleeps = config.interval == SHORT_INTERVAL && *NEEDS_REAL_TIME.get_or_init(needs_real_time);
        Self { now: 0, sleeps }
    }

    /// Returns the time at which a timer expires. Rounding up keeps the timer from being early.
    pub(super) fn deadline(&self, delay: Duration) -> u64 {
        self.now + delay.as_nanos().div_ceil(1_000_000) as u64
    }

    pub(super) fn advance_to(&mut self, time: u64) {
        if self.sleeps {
            std::thread::sleep(Duration::from_millis(time - self.now));
        }
        self.now = time;
    }
}

/// Returns whether ticks and timers alone fail to make a member forget two silent peers, of which
/// one is reported as a suspect.
fn needs_real_time() -> bool {
    let update = |peer, state| Update {
        peer,
        state,
        incarnation: 0,
    };
    let mut single = Single::new(Config {
        retention: 3,
        ..Config::default()
    });
    single.behave(2, Answers::Never);
    single.behave(3, Answers::Never);

    let members = (1..=3).map(|peer| to_member(update(peer, State::Alive))).collect();
    single.deliver(1, GossipMessage::Sync { members });
    let updates = vec![to_update(update(3, State::Suspect))];
    single.deliver(1, GossipMessage::Gossip { updates });

    for _ in 0..LONGEST_WAIT {
        single.run_round();
        if known_peers(&single.node, SELF).len() <= 1 {
            return false;
        }
    }
    true
}
