//! Checks of `RatioSampler`: its consistency and the sampled fraction.

use std::collections::BTreeMap;

use ex07_protocol::{Response, SamplerKind, Script, Step, TraceBits, ratio, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{context_in, one_of, scripts_of};

/// The ratios to test, in thousandths.
const RATIOS: [i16; 5] = [50, 250, 500, 750, 950];
/// The number of traces per ratio.
const DRAWS: u16 = 4096;

/// The allowed difference between the sampled fraction of `DRAWS` traces and the ratio.
///
/// By Hoeffding's bound, the fraction deviates by `t` with a probability below
/// `2 exp(-2 * 4096 * t^2)`, which is under 3.5e-11 for `t = 0.055`. The check tests five
/// fractions, so false alarms stay below 2e-10. The decisions are independent for any sampler
/// that compares uniform IDs, or a hash of them, with a threshold.
const TOLERANCE: f64 = 0.055;

/// R16: `RatioSampler::should_sample` depends only on the ratio and the trace ID.
pub fn ratio_sampler_depends_only_on_the_trace_id(property: &mut PropertyRunner<Script>) -> Verdict {
    // There are few traces and ratios, so that a script often repeats a combination.
    let trace = select(vec![
        TraceBits { high: 1, low: 2 },
        TraceBits { high: u64::MAX, low: 7 },
        TraceBits::of(0x1234_5678_9abc_def0_0fed_cba9_8765_4321),
        TraceBits { high: 3, low: 1 << 62 },
    ]);
    let sampler = select(vec![300, 500, 700]).prop_map(SamplerKind::Ratio);
    let name = one_of(&["a", "b", "GET /orders"]);
    let query =
        (sampler, context_in(trace), name).prop_map(|(sampler, context, name)| should_sample(sampler, context, name));

    let verdict = property.cases(96).forall(scripts_of(query, 24), answers_are_consistent);

    require_sampled_trace(property, verdict, 900)
}

/// Turns a passing `verdict` into a failure if a ratio of `per_mille` samples none of many traces.
fn require_sampled_trace(property: &mut PropertyRunner<Script>, verdict: Verdict, per_mille: i16) -> Verdict {
    let script = [count_sampled(per_mille, 0, 2 * DRAWS)];
    let samples_some = |response: &Response| matches!(response, Response::count_sampled(1..));
    property.require_progress(verdict, Progress::new(&script, "no trace is sampled", samples_some))
}

/// Requires that samplers with the same ratio always give the same answer for the same trace.
fn answers_are_consistent(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut first_answers = BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (Step::should_sample { sampler, context, .. }, Response::should_sample(answer)) = (step, response) else {
            continue;
        };
        let SamplerKind::Ratio(per_mille) = sampler else {
            continue;
        };

        let first_answer = *first_answers.entry((per_mille, context.trace)).or_insert(answer);
        let expected = format!("{first_answer}, as earlier for this ratio and trace");
        ensure!(answer == first_answer, Violation::new(at, expected, answer));
    }
    Ok(())
}

/// Requires that each sampled fraction of [`DRAWS`] traces is within [`TOLERANCE`] of its ratio.
fn fractions_match_ratios(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let wanted = match step {
            Step::count_sampled {
                per_mille,
                count: DRAWS,
                ..
            } => ratio(*per_mille),
            _ => continue,
        };
        let Response::count_sampled(sampled) = response else {
            continue;
        };

        let fraction = f64::from(*sampled) / f64::from(DRAWS);
        if (fraction - wanted).abs() > TOLERANCE {
            let expected = format!("a sampled fraction of {wanted} ± {TOLERANCE}");
            let actual = format!("{fraction:.3}");
            return Err(Violation::new(at, expected, actual));
        }
    }
    Ok(())
}

/// R9: the fraction of random traces that a `RatioSampler` samples is close to its ratio.
pub fn ratio_sampler_samples_the_given_fraction(property: &mut PropertyRunner<Script>) -> Verdict {
    let measure_all_ratios = |seed| RATIOS.map(|per_mille| count_sampled(per_mille, seed, DRAWS)).to_vec();
    let scripts = any::<u64>().prop_map(measure_all_ratios);

    let verdict = property.cases(1).forall(scripts, fractions_match_ratios);

    // A correct sampler misses all 8,192 traces with a probability below 1e-14.
    require_sampled_trace(property, verdict, 4)
}
