//! Makes up clock readings and NTP exchanges. All times are in nanoseconds.

use ex26_protocol::{Moment, SECOND, Sample};
use proptest::prelude::*;

pub const MINUTE: i128 = 60 * SECOND;
pub const HOUR: i128 = 60 * MINUTE;
pub const DAY: i128 = 24 * HOUR;
pub const YEAR: i128 = 365 * DAY;

/// The time in February 2036 at which the 32-bit seconds of NTP wrap.
pub const NTP_ERA_1: i128 = 2_085_978_496 * SECOND;

/// Times around the epoch, the end of NTP era 0, and the limits of 32-bit seconds and 64-bit
/// nanoseconds.
pub const DATES: [Moment; 9] = [
    0,
    -1,
    -3 * SECOND / 2,
    -80 * YEAR,
    NTP_ERA_1 - 1,
    (1 << 31) * SECOND - 1,
    (1 << 32) * SECOND - 1,
    (1 << 63) - 1,
    (1 << 64) + 1,
];

/// Time differences, from 0 to more than an `i64` of nanoseconds holds.
pub const SPANS: [i128; 7] = [0, 7, 999_999, SECOND, 4000 * SECOND + 7, 70 * YEAR + 7, 300 * YEAR + 7];

/// The sign of the offset of a server that is ahead, and of a server that is behind.
pub const AHEAD: i128 = 1;
pub const BEHIND: i128 = -1;

/// The durations of the parts of an exchange.
#[derive(Debug, Clone, Copy)]
pub struct Durations {
    pub request: i128,
    pub work: i128,
    pub reply: i128,
}

impl Durations {
    /// Returns durations in which the request, the server's work and the reply each take `time`.
    pub const fn each(time: i128) -> Self {
        Self::symmetric(time, time)
    }

    /// Returns durations in which the request and the reply both take `transit`.
    pub const fn symmetric(transit: i128, work: i128) -> Self {
        Self {
            request: transit,
            work,
            reply: transit,
        }
    }
}

/// Returns an exchange that begins at the client's time `start`, with a server that is ahead by
/// `offset`.
pub fn exchange(start: Moment, offset: i128, durations: Durations) -> Sample {
    let request_arrives = start + durations.request;
    let reply_leaves = request_arrives + durations.work;
    Sample {
        t1: start,
        t2: request_arrives + offset,
        t3: reply_leaves + offset,
        t4: reply_leaves + durations.reply,
    }
}

/// Generates times after the epoch, many of them within its first second.
pub fn moments() -> impl Strategy<Value = Moment> {
    prop_oneof![0..4_i128, 0..SECOND, 0..60 * YEAR]
}

/// Generates times between 1971 and 2030.
pub fn ordinary_dates() -> impl Strategy<Value = Moment> {
    YEAR..60 * YEAR
}

/// Generates exchanges of less than 5 seconds, with a server that is ahead by one of `offsets`.
pub fn exchanges(offsets: impl Strategy<Value = i128>) -> impl Strategy<Value = Sample> {
    let durations = (0..2 * SECOND, 0..SECOND, 0..2 * SECOND);
    let durations = durations.prop_map(|(request, work, reply)| Durations { request, work, reply });

    (ordinary_dates(), offsets, durations).prop_map(|(start, offset, durations)| exchange(start, offset, durations))
}

/// Returns exchanges at extreme dates, with an extreme duration or an extreme offset. The offsets
/// have each of the `signs`.
pub fn extreme_exchanges(signs: &[i128]) -> Vec<Sample> {
    let mut samples = Vec::new();
    for start in DATES {
        for span in SPANS {
            for sign in signs {
                samples.push(exchange(start, sign * span, Durations::each(0)));
                samples.push(exchange(start, sign * span, Durations::each(5)));
            }

            let slow_request = Durations {
                request: span,
                work: 0,
                reply: 0,
            };
            let slow_server = Durations::symmetric(1, span);
            samples.push(exchange(start, 0, slow_request));
            samples.push(exchange(start, 0, slow_server));
        }
    }
    samples
}
