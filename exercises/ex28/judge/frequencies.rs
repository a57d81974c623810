//! The statistical check of fail points that fire with a probability.

use ex28_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::{HANDLE, POINT};

/// The number of calls for an ordinary probability.
const CALLS: u32 = 2000;
/// Enough calls to tell a probability of 0.0038 from 0.
const MANY_CALLS: u32 = 28_000;
/// The number of pairs of calls that test independence.
const PAIRS: u32 = 500;

/// The allowed distance of a count from its mean, in standard deviations.
const MAX_DEVIATIONS: f64 = 10.0;

/// R6: after `cfg_chance(name, p)`, each call to `fires` returns true with probability `p`.
pub fn cfg_chance_fires_with_the_given_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for probability in [-0.5, 0.0, 1e-30, 0.1, 0.5, 0.9, 1.0, 1.5, 1e30] {
        scripts.push(count_firings(probability, CALLS));
    }
    // Whole percentages round these probabilities to 0 and 1.
    for probability in [0.0038, 0.9962] {
        scripts.push(count_firings(probability, MANY_CALLS));
    }

    property.every(shrink::never(scripts), frequencies_match_the_probability)
}

/// Returns a script that gives a point a probability, and counts its single and double firings.
fn count_firings(probability: f64, calls: u32) -> [Step; 4] {
    [
        cfg_chance(POINT.into(), probability),
        keep_handle(POINT.into(), HANDLE),
        firings(HANDLE, calls),
        double_firings(POINT.into(), PAIRS),
    ]
}

/// Requires that the counts of single and double firings fit the probability of the script's point.
fn frequencies_match_the_probability(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut chance = 0.0;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::cfg_chance { probability, .. }, _) => chance = probability.clamp(0.0, 1.0),
            (Step::firings { calls, .. }, Response::firings(count)) => check_frequency(at, *count, *calls, chance)?,
            // For other probabilities, pairs may be so rare that the bound is too tight.
            (Step::double_firings { pairs, .. }, Response::double_firings(count)) if chance == 0.5 => {
                check_frequency(at, *count, *pairs, chance * chance)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks that `successes` is a plausible result of `trials` independent trials with `probability`.
fn check_frequency(at: usize, successes: u32, trials: u32, probability: f64) -> Result<(), Violation> {
    let mean = f64::from(trials) * probability;
    let standard_deviation = (mean * (1.0 - probability)).sqrt();
    let slack = MAX_DEVIATIONS * standard_deviation;
    if (f64::from(successes) - mean).abs() <= slack {
        return Ok(());
    }

    let about = if slack < 1.0 { "" } else { "about " };
    Err(Violation::new(at, format!("{about}{mean:.0} of {trials}"), successes))
}
