//! Physical clocks: skew, drift, and setting one clock by another.

use ex26_protocol::{Moment, Response, Sample, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

/// A moment within about thirty years, to the nanosecond.
fn moment() -> impl Strategy<Value = Moment> {
    prop_oneof![0..4_u64, 0..1_000_000_000_u64, 0..1_000_000_000_000_000_000_u64]
}

fn minus(later: Moment, earlier: Moment) -> i128 {
    i128::from(later) - i128::from(earlier)
}

/// An exchange with a server that is ahead by `offset`; the ways there and back take `there` and `back`.
fn exchange(offset: i64, there: u64, back: u64, thinking: u64) -> Sample {
    let start = 1_000_000_000_000_000_u64;
    let server = |client: u64| client.saturating_add_signed(offset);
    let (arrives, leaves) = (start + there, start + there + thinking);
    Sample {
        t1: start,
        t2: server(arrives),
        t3: server(leaves),
        t4: leaves + back,
    }
}

/// R2: skew is how far the remote clock is ahead, negative if it is behind.
pub fn skew_has_a_sign(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (moment(), moment()).prop_map(|(local, remote)| vec![skew(local, remote)]);
    property.cases(96).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::skew { local, remote }, Response::skew(found)) = (step, seen)
                && *found != minus(*remote, *local)
            {
                let text = format!(
                    "the remote clock is ahead by {} ns, not {found}",
                    minus(*remote, *local)
                );
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R2: seen from the other side, skew is the opposite.
pub fn skews_are_opposite(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (moment(), moment()).prop_map(|(local, remote)| vec![skew(local, remote), skew(remote, local)]);
    let verdict = property.cases(48).forall(script, |case| {
        let mut before: Option<(Moment, Moment, i128)> = None;
        for (at, step, seen) in case.steps() {
            let (Step::skew { local, remote }, Response::skew(found)) = (step, seen) else {
                continue;
            };
            if let Some((other_local, other_remote, other)) = before
                && (other_local, other_remote) == (*remote, *local)
                && other != -*found
            {
                return Err(Violation::at(
                    at,
                    format!("one side sees {other} ns, the other {found} ns"),
                ));
            }
            before = Some((*local, *remote, *found));
        }
        Ok(())
    });
    // Nothing is its own opposite: so some skew must be seen.
    let day = 86_400_000_000_000;
    let text = "the clocks are a day apart, and no skew is seen";
    property.require_progress(verdict, &[skew(0, day)], text, |seen| *seen != Response::skew(0))
}

/// What a clock drifts, in ns, with a sign.
fn drifted(rate: i64, millis: u64) -> i128 {
    // Thousandths of a millionth of milliseconds: 10^-12 of a second each.
    i128::from(rate) * i128::from(millis) / 1000
}

/// Whether two are the same but for the rounding of floating point numbers.
fn is_close(found: i128, right: i128) -> bool {
    (found - right).unsigned_abs() <= right.unsigned_abs() / 1_000_000_000 + 2
}

/// Rates up to 1000 ppm and times up to a century.
fn drifts() -> impl Strategy<Value = (i64, u64)> {
    let millis = prop_oneof![0..1000_u64, 0..100_000_000_u64, 0..3_000_000_000_000_u64];
    (-1_000_000..=1_000_000_i64, millis)
}

/// R3: drift is elapsed time by the rate, whichever way.
pub fn drift_follows_its_rate(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = drifts().prop_map(|(rate, millis)| vec![drift(rate, millis)]);
    property.cases(96).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::drift { rate, millis }, Response::drift(found)) = (step, seen)
                && !is_close(*found, drifted(*rate, *millis).abs())
            {
                let text = format!("it drifts {} ns, not {found}", drifted(*rate, *millis).abs());
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R3, R12: a clock that runs slow falls behind: its drift is negative.
pub fn drift_has_a_sign(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = drifts().prop_map(|(rate, millis)| vec![signed_drift(rate, millis)]);
    property.cases(96).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::signed_drift { rate, millis }, Response::signed_drift(found)) = (step, seen)
                && !is_close(*found, drifted(*rate, *millis))
            {
                let text = format!("it drifts {} ns, not {found}", drifted(*rate, *millis));
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// The offset that four readings tell.
fn told(sample: &Sample) -> i128 {
    (minus(sample.t2, sample.t1) + minus(sample.t3, sample.t4)) / 2
}

/// Looks at each offset; half a nanosecond may be rounded either way.
fn offsets(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        if let (Step::offset { sample }, Response::offset(found)) = (step, seen)
            && (found - told(sample)).abs() > 1
        {
            let text = format!("the offset is {} ns, not {found}", told(sample));
            return Err(Violation::at(at, text));
        }
    }
    Ok(())
}

fn exchanges(offset: impl Strategy<Value = i64>) -> impl Strategy<Value = Sample> {
    (offset, 0..2_000_000_000_u64, 0..2_000_000_000_u64, 0..1_000_000_000_u64)
        .prop_map(|(offset, there, back, thinking)| exchange(offset, there, back, thinking))
}

/// R4: the offset is ((t2 - t1) + (t3 - t4)) / 2.
pub fn an_offset_comes_from_four_readings(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = exchanges(0..500_000_000_000_i64).prop_map(|sample| vec![offset(sample)]);
    property.cases(96).forall(script, offsets)
}

/// R4: a server that is behind has a negative offset.
pub fn a_server_that_is_behind_has_a_negative_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = exchanges(-500_000_000_000..-5_000_000_000_i64).prop_map(|sample| vec![offset(sample)]);
    property.cases(96).forall(script, offsets)
}

/// R4, R5: a clock that is right stays where it is, however long the messages take, if both ways take as long.
pub fn a_right_clock_is_not_moved(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..2_000_000_000_u64, 0..1_000_000_000_u64, moment())
        .prop_map(|(way, thinking, local)| vec![apply(vec![exchange(0, way, way, thinking)], local)]);
    property.cases(64).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::apply { samples, .. }, Response::apply((_, moved))) = (step, seen) else {
                continue;
            };
            // Each half may be rounded.
            if samples.last().is_some_and(|sample| told(sample) == 0) && moved.abs() > 1 {
                return Err(Violation::at(
                    at,
                    format!("the clock was right, and is moved by {moved} ns"),
                ));
            }
        }
        Ok(())
    })
}

/// R4: delay is (t4 - t1) - (t3 - t2): what the messages took, without what the server took.
pub fn delay_is_the_time_on_the_way(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = exchanges(-500_000_000_000..500_000_000_000_i64).prop_map(|sample| vec![delay(sample)]);
    property.cases(96).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::delay { sample }, Response::delay(found)) = (step, seen) else {
                continue;
            };
            let right = minus(sample.t4, sample.t1) - minus(sample.t3, sample.t2);
            // A script made smaller may have an answer before its question: that is no exchange.
            if right >= 0 && *found != right {
                return Err(Violation::at(at, format!("the messages took {right} ns, not {found}")));
            }
        }
        Ok(())
    })
}

/// R4: whatever the ways take, the true offset is within half the delay of the one that is told.
pub fn offsets_are_within_half_the_delay(property: &mut PropertyRunner<Script>) -> Verdict {
    let ways = (
        0..4_000_000_000_u64,
        0..4_000_000_000_u64,
        -9_000_000_000..9_000_000_000_i64,
    );
    let script = ways.prop_map(|(there, back, ahead)| {
        let sample = exchange(ahead, there, back, 1000);
        vec![offset(sample), delay(sample)]
    });
    property.cases(96).forall(script, |case| {
        let mut found = None;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::offset { sample }, Response::offset(offset)) => found = Some((*sample, *offset)),
                (Step::delay { sample }, Response::delay(delay)) => {
                    let Some((matches_reference, offset)) = found else {
                        continue;
                    };
                    if matches_reference != *sample || minus(sample.t4, sample.t1) < minus(sample.t3, sample.t2) {
                        continue;
                    }
                    // Of all offsets that the readings allow, the two farthest: one way took no time.
                    let farthest = [minus(sample.t2, sample.t1), minus(sample.t3, sample.t4)];
                    if farthest.iter().any(|far| (far - offset).abs() > delay / 2 + 2) {
                        let text = format!(
                            "the offset may be anything between {farthest:?}, told are {offset} and a delay of {delay}"
                        );
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Looks at what samples do to a client.
fn applied(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::apply { samples, .. }, Response::apply((offset, moved))) = (step, seen) else {
            continue;
        };
        let right = samples.last().map_or(0, told);
        if (offset - right).abs() > 1 {
            return Err(Violation::at(at, format!("the offset is {right} ns, not {offset}")));
        }
        if (moved - right).abs() > 1 {
            return Err(Violation::at(
                at,
                format!("the clock is off by {right} ns, and moved by {moved}"),
            ));
        }
    }
    Ok(())
}

/// R5: a client's time is the local one moved by the offset, forward or back.
pub fn a_client_moves_its_clock_by_the_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let sample = exchanges(-500_000_000_000..500_000_000_000_i64);
    let later = 600_000_000_000..900_000_000_000_000_000_u64;
    let script = (sample, later).prop_map(|(sample, local)| vec![apply(vec![sample], local)]);
    property.cases(96).forall(script, applied)
}

/// R5: the last sample counts; before the first the clock is not moved.
pub fn the_last_sample_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let samples = vec(exchanges(-500_000_000_000..500_000_000_000_i64), 0..5);
    let later = 600_000_000_000..900_000_000_000_000_000_u64;
    let script = (samples, later).prop_map(|(samples, local)| vec![apply(samples, local)]);
    property.cases(64).forall(script, applied)
}

/// R6, R12: a client without servers cannot ask, and one with servers can.
pub fn nobody_to_ask_is_an_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..4_u8).prop_map(|servers| vec![sync(servers)]);
    property.cases(12).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::sync { servers }, Response::sync(answered)) = (step, seen)
                && *answered != (*servers > 0)
            {
                let text = format!(
                    "there are {servers} servers, and the answer is {}",
                    if *answered { "Ok" } else { "an error" }
                );
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R6, R12: who asks a server takes its time over, whatever the clock was set by before.
pub fn asking_sets_the_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![resync()], |case| {
        for (at, _, seen) in case.steps() {
            let text = match seen {
                Response::resync((_, true)) => {
                    "the client was an hour off, and still is after it has asked a server that is right"
                }
                Response::resync((false, _)) => {
                    "`apply` has not moved the client, so there is nothing that asking could set right"
                }
                _ => continue,
            };
            return Err(Violation::at(at, text));
        }
        Ok(())
    })
}
