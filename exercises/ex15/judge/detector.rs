//! Properties of phi that hold for any formula based on a mean and a deviation.
//!
//! A detector may start with estimated intervals, so values are compared only after `max_samples`
//! plus three real ones. Windows hold at least three intervals.

use std::collections::BTreeMap;

use ex15_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::fixed;
use crate::judge::vacuity::{Progress, require_change};
use crate::judge::{LONG_SILENCE, THRESHOLD};

/// The settings and intervals of a detector.
#[derive(Clone)]
struct History {
    threshold: f64,
    samples: usize,
    intervals: Vec<u32>,
}

impl Default for History {
    fn default() -> Self {
        Self {
            threshold: 8.0,
            samples: 10,
            intervals: Vec::new(),
        }
    }
}

impl History {
    /// Returns the retained intervals, once no estimate can remain among them.
    fn window(&self) -> Option<&[u32]> {
        let enough = self.intervals.len() >= self.samples + 3;
        enough.then(|| &self.intervals[self.intervals.len() - self.samples..])
    }

    /// Returns the interval, if all retained intervals are equal.
    fn beat(&self) -> Option<u32> {
        let window = self.window()?;
        window
            .iter()
            .all(|interval| *interval == window[0])
            .then_some(window[0])
    }
}

/// The result of one call to `phi`.
struct Reading {
    at: usize,
    detector: Slot,
    history: History,
    silence: u32,
    phi: f64,
}

/// Collects the results of `phi`, and rejects negative values and NaN.
fn readings(case: &Case<'_, Script>) -> Result<Vec<Reading>, Violation> {
    let mut history = BTreeMap::<Slot, History>::new();
    let mut readings = Vec::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            // Only shrinking produces such a small window.
            (Step::detector { samples: ..3, .. }, _) => return Ok(Vec::new()),
            (Step::detector { d, tenths, samples }, _) => {
                let new = History {
                    threshold: f64::from(*tenths) / 10.0,
                    samples: usize::from(*samples),
                    intervals: Vec::new(),
                };
                history.insert(*d, new);
            }
            // Makes shrinking keep the step that creates the detector.
            (Step::beats { d, .. } | Step::phi { d, .. }, _) if !history.contains_key(d) => return Ok(Vec::new()),
            (Step::beats { d, millis }, _) => history.entry(*d).or_default().intervals.extend(millis),
            (Step::phi { d, millis }, Response::phi(actual)) => {
                let phi = actual.filter(|phi| *phi >= 0.0);
                readings.push(Reading {
                    at,
                    detector: *d,
                    history: history.entry(*d).or_default().clone(),
                    silence: *millis,
                    phi: phi.ok_or_else(|| Violation::new(at, "phi >= 0", show(*actual)))?,
                });
            }
            _ => {}
        }
    }
    Ok(readings)
}

fn show(phi: Option<f64>) -> String {
    format!("{:.6}", phi.unwrap_or(f64::NAN))
}

fn show_both(one: &Reading, other: &Reading) -> String {
    let text = |reading: &Reading| {
        format!(
            "d{} gives {} after {} ms",
            reading.detector,
            show(Some(reading.phi)),
            reading.silence
        )
    };
    if one.at == other.at {
        text(one)
    } else {
        format!("{}; {}", text(one), text(other))
    }
}

/// Checks each ordered pair of results. The error of `accepts` describes the expected relation.
fn predicate(
    accepts: impl Fn(&Reading, &Reading) -> Result<(), String>,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        let readings = readings(case)?;
        for (now, later) in readings.iter().enumerate() {
            for earlier in &readings[..=now] {
                accepts(earlier, later).map_err(|text| Violation::new(later.at, text, show_both(earlier, later)))?;
                accepts(later, earlier).map_err(|text| Violation::new(later.at, text, show_both(later, earlier)))?;
            }
        }
        Ok(())
    }
}

fn intervals_ms(times: std::ops::Range<usize>) -> impl Strategy<Value = Vec<u32>> {
    vec(500..2000_u32, times)
}

/// R1, R15: phi is at least 0 and never NaN, with no interval, with intervals of zero, and before
/// the last heartbeat.
pub fn phi_is_never_negative_or_nan(property: &mut PropertyRunner<Script>) -> Verdict {
    let interval = prop_oneof![Just(0), 0..3_u32, 500..2000_u32];
    let silence = prop_oneof![Just(0), 0..3000_u32, Just(LONG_SILENCE)];
    let scripts = (3..8_u16, vec(interval, 0..8), silence, any::<bool>()).prop_map(|(samples, all, silence, heard)| {
        let mut script = vec![detector(0, THRESHOLD, samples)];
        script.extend(heard.then(|| beats(0, all)));
        script.extend([phi(0, silence), phi(0, 0), phi_before(0, 500)]);
        script
    });
    let verdict = property.cases(96).forall(scripts, |case| {
        let readings = readings(case)?;
        for (at, _, seen) in case.steps() {
            let Response::phi_before(phi) = seen else { continue };
            let zero = readings.iter().find(|reading| reading.silence == 0);
            match phi.filter(|phi| *phi >= 0.0) {
                None => return Err(Violation::new(at, "phi >= 0", show(*phi))),
                Some(phi) if zero.is_some_and(|zero| phi > zero.phi + 1e-6) => {
                    return Err(Violation::new(
                        at,
                        format!("{}, as for a silence of zero", show(zero.map(|zero| zero.phi))),
                        show(Some(phi)),
                    ));
                }
                Some(_) => {}
            }
        }
        Ok(())
    });
    require_change(property, Progress::Phi, verdict)
}

/// R1, R15: phi never falls while a node is silent.
pub fn phi_rises_with_silence(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (3..8_u16, intervals_ms(1..14), vec(0..20_000_u32, 2..8)).prop_map(|(samples, all, silences)| {
        let mut script = vec![detector(0, THRESHOLD, samples), beats(0, all)];
        script.extend(silences.into_iter().map(|silence| phi(0, silence)));
        script
    });
    let holds = predicate(|one, other| {
        let is_same = one.history.intervals == other.history.intervals;
        let falls = is_same && one.silence < other.silence && one.phi > other.phi + 1e-6;
        let text = || {
            format!(
                "phi does not fall between {} ms and {} ms of silence",
                one.silence, other.silence
            )
        };
        if falls { Err(text()) } else { Ok(()) }
    });
    let verdict = property.cases(96).forall(scripts, &holds);
    require_change(property, Progress::Phi, verdict).and_then(|| fixed::run(property, fixed::silences(), &holds))
}

/// R1, R15: phi exceeds 20 after a silence of several hundred intervals.
pub fn phi_is_high_after_a_long_silence(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (10..120_u16, 3..8_u16, intervals_ms(3..14)).prop_map(|(tenths, samples, all)| {
        vec![
            detector(0, tenths, samples),
            beats(0, all),
            phi(0, LONG_SILENCE),
            suspects(0, LONG_SILENCE),
        ]
    });
    let holds = |case: &Case<'_, Script>| {
        let readings = readings(case)?;
        if let Some(low) = readings.iter().find(|reading| {
            reading.history.intervals.len() > 2 && reading.silence == LONG_SILENCE && reading.phi < 20.0
        }) {
            return Err(Violation::new(low.at, "phi > 20", show(Some(low.phi))));
        }
        let heard = case
            .steps()
            .any(|(_, step, _)| matches!(step, Step::beats { millis, .. } if millis.len() > 2));
        let unsuspected = case.steps().find(|(_, step, seen)| {
            matches!(
                step,
                Step::suspects {
                    millis: LONG_SILENCE,
                    ..
                }
            ) && **seen == Response::suspects(false)
        });
        match unsuspected {
            Some((at, _, _)) if heard => Err(Violation::wrong_value(at, true, false)),
            _ => Ok(()),
        }
    };
    property
        .cases(64)
        .forall(scripts, holds)
        .and_then(|| fixed::run(property, fixed::long_silences(), &holds))
}

/// R1, R15: a silence no longer than each of the last intervals leaves phi below 1.
pub fn phi_is_low_within_the_usual_interval(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (3..8_u16, intervals_ms(11..16), 0..2000_u32).prop_map(|(samples, all, silence)| {
        vec![
            detector(0, THRESHOLD, samples),
            beats(0, all),
            phi(0, silence),
            phi(0, 0),
            phi(0, 500),
        ]
    });
    let holds = predicate(|reading, _| {
        let least = reading.history.window().and_then(|window| window.iter().min());
        match least {
            Some(least) if reading.silence <= *least && reading.phi >= 1.0 => Err(format!(
                "phi < 1 after {} ms, as no interval is below {least} ms",
                reading.silence
            )),
            _ => Ok(()),
        }
    });
    let verdict = property.cases(96).forall(scripts, &holds);
    require_change(property, Progress::Phi, verdict).and_then(|| fixed::run(property, fixed::usual_silences(), &holds))
}

/// R1, R15: `is_suspected` is true when phi exceeds the threshold.
pub fn is_suspected_when_phi_exceeds_the_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (5..120_u16, 3..8_u16, intervals_ms(1..12), 0..6000_u32).prop_map(|(tenths, samples, all, silence)| {
            vec![
                detector(0, tenths, samples),
                beats(0, all),
                phi(0, silence),
                suspects(0, silence),
            ]
        });
    let holds = |case: &Case<'_, Script>| {
        let readings = readings(case)?;
        let Some(reading) = readings.last() else { return Ok(()) };
        let threshold = reading.history.threshold;
        for (at, step, seen) in case.steps() {
            let (Step::suspects { millis, .. }, Response::suspects(suspects)) = (step, seen) else {
                continue;
            };
            let is_near = (reading.phi - threshold).abs() < 1e-6;
            if at > reading.at && *millis == reading.silence && !is_near && *suspects != (reading.phi > threshold) {
                return Err(Violation::new(
                    at,
                    format!(
                        "{}, because phi is {:.3} and the threshold {threshold:.1}",
                        !suspects, reading.phi
                    ),
                    suspects,
                ));
            }
        }
        Ok(())
    };
    let verdict = property.cases(128).forall(scripts, holds);
    require_change(property, Progress::Phi, verdict).and_then(|| fixed::run(property, fixed::thresholds(), &holds))
}

/// R2: the same silence is less suspicious from a slower node.
pub fn phi_is_lower_for_longer_intervals(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (3..8_u16, 500..1500_u32, 3..6_u32).prop_map(|(samples, beat, times)| {
        let (quick, slow) = (vec![beat; 12], vec![beat * times; 12]);
        let make = [
            detector(0, THRESHOLD, samples),
            beats(0, quick),
            detector(1, THRESHOLD, samples),
            beats(1, slow),
        ];
        [make.to_vec(), vec![phi(0, 2 * beat), phi(1, 2 * beat)]].concat()
    });
    property.cases(64).forall(
        scripts,
        predicate(|quick, slow| {
            let (Some(a), Some(b)) = (quick.history.beat(), slow.history.beat()) else {
                return Ok(());
            };
            let applies = a >= 500 && b >= 3 * a && quick.silence == 2 * a && slow.silence == 2 * a;
            if applies && quick.phi < slow.phi + 0.2 {
                return Err(format!(
                    "after {} ms, a clearly higher phi for intervals of {a} ms than of {b} ms",
                    2 * a
                ));
            }
            Ok(())
        }),
    )
}

/// R2: at an equal mean, the same silence is less suspicious from an irregular node.
pub fn phi_is_lower_for_irregular_intervals(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..5_u16, 10..20_u32).prop_map(|(pairs, tenths)| {
        let beat = 100 * tenths;
        let (even, odd) = (vec![beat; 14], [beat / 2, beat * 3 / 2].repeat(7));
        let make = [
            detector(0, THRESHOLD, 2 * pairs),
            beats(0, even),
            detector(1, THRESHOLD, 2 * pairs),
            beats(1, odd),
        ];
        [make.to_vec(), vec![phi(0, 5 * beat / 2), phi(1, 5 * beat / 2)]].concat()
    });
    property.cases(48).forall(
        scripts,
        predicate(|even, odd| {
            let (Some(beat), Some(window)) = (even.history.beat(), odd.history.window()) else {
                return Ok(());
            };
            let is_odd = window.len() % 2 == 0 && window.windows(2).all(|two| two[0].abs_diff(two[1]) == beat);
            let is_mean = window.iter().take(2).sum::<u32>() == 2 * beat;
            let is_late = even.silence == 5 * beat / 2 && odd.silence == even.silence;
            if is_odd && is_mean && is_late && beat >= 1000 && even.phi < odd.phi + 0.5 {
                return Err(format!(
                    "after {} ms, a clearly higher phi for the regular intervals of {beat} ms",
                    even.silence
                ));
            }
            Ok(())
        }),
    )
}

/// R2: phi depends only on the last `max_samples` intervals.
pub fn phi_ignores_intervals_beyond_max_samples(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (
        3..8_u16,
        intervals_ms(11..13),
        8000..20_000_u32,
        1..9_usize,
        500..3000_u32,
    )
        .prop_map(|(samples, last, slow, times, silence)| {
            vec![
                detector(0, THRESHOLD, samples),
                beats(0, vec![slow; times]),
                beats(0, last.clone()),
                detector(1, THRESHOLD, samples),
                beats(1, last),
                phi(0, silence),
                phi(1, silence),
            ]
        });
    let holds = predicate(|one, other| {
        let (Some(a), Some(b)) = (one.history.window(), other.history.window()) else {
            return Ok(());
        };
        let applies = one.detector != other.detector && a == b && one.silence == other.silence;
        let is_near = one.phi == other.phi || (one.phi - other.phi).abs() < 0.05 + 0.01 * one.phi;
        if applies && !is_near {
            return Err(format!("equal values, as the last {} intervals are equal", a.len()));
        }
        Ok(())
    });
    let verdict = property.cases(64).forall(scripts, &holds);
    require_change(property, Progress::Phi, verdict).and_then(|| fixed::run(property, fixed::histories(), &holds))
}

/// R2: the oldest of the last `max_samples` intervals still affects phi.
pub fn phi_uses_all_max_samples_intervals(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (3..8_u16).prop_map(|samples| {
        let quick = |times: u16| vec![1000; usize::from(times)];
        let counts = [quick(5), vec![10_000], quick(samples - 1)].concat();
        let is_past = [vec![10_000], quick(samples + 3)].concat();
        let make = [
            detector(0, THRESHOLD, samples),
            beats(0, counts),
            detector(1, THRESHOLD, samples),
            beats(1, is_past),
        ];
        [make.to_vec(), vec![phi(0, 2500), phi(1, 2500)]].concat()
    });
    let holds = predicate(|one, other| {
        let (Some(window), Some(1000)) = (one.history.window(), other.history.beat()) else {
            return Ok(());
        };
        let applies = window.len() > 1 && window[0] == 10_000 && window[1..].iter().all(|quick| *quick == 1000);
        let is_late = one.silence == 2500 && other.silence == 2500;
        if applies && is_late && one.phi + 0.3 > other.phi {
            let text = "a clearly lower phi where the interval of 10 s is still retained";
            return Err(text.to_owned());
        }
        Ok(())
    });
    property
        .cases(16)
        .forall(scripts, &holds)
        .and_then(|| fixed::run(property, fixed::large_window(), &holds))
}
