//! Fail points.

use ex28_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

fn name() -> impl Strategy<Value = String> {
    select(vec!["a", "b", "db"]).prop_map(str::to_owned)
}

fn set() -> impl Strategy<Value = Step> {
    (name(), any::<bool>()).prop_map(|(name, on)| cfg(name, on))
}

/// R5, R11: a point is as it was configured last.
pub fn points_are_on_or_off(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![set(), name().prop_map(enabled), name().prop_map(fires)];
    property.cases(64).forall(vec(step, 1..12), |case| {
        let mut points = std::collections::BTreeMap::new();
        for (at, step, seen) in case.steps() {
            let known = match step {
                Step::cfg { name, enabled } => {
                    points.insert(name.clone(), *enabled);
                    continue;
                }
                Step::enabled { name } | Step::fires { name } => points.get(name),
                _ => continue,
            };
            // What is not known is another check's matter.
            let (Response::enabled(found) | Response::fires(found)) = seen else {
                continue;
            };
            if let Some(right) = known
                && *found != Some(*right)
            {
                return Err(Violation::at(
                    at,
                    format!("the point is {found:?}, it was configured as {right}"),
                ));
            }
        }
        Ok(())
    })
}

/// R5, R11: `get` gives `None` for a point that was never configured.
pub fn unknown_points_are_none(property: &mut PropertyRunner<Script>) -> Verdict {
    let ask = || prop_oneof![name().prop_map(enabled), name().prop_map(fires)];
    let script = (vec(ask(), 1..4), set(), vec(ask(), 1..6)).prop_map(|(before, set, after)| {
        let mut script = before;
        script.push(set);
        script.extend(after);
        script
    });
    property.cases(32).forall(script, matches_reference)
}

/// R5: a handle sees what is configured after it was given out.
pub fn handles_see_what_happens_later(property: &mut PropertyRunner<Script>) -> Verdict {
    let handle = || 0..2 as Slot;
    let name = || select(vec!["a", "b"]).prop_map(str::to_owned);
    let step = prop_oneof![
        3 => (name(), any::<bool>()).prop_map(|(name, on)| cfg(name, on)),
        2 => (name(), handle()).prop_map(|(name, handle)| hold(name, handle)),
        3 => handle().prop_map(held),
    ];
    property.cases(96).forall(vec(step, 4..20), matches_reference)
}

/// R5: a handle sees what another thread configures.
pub fn handles_work_across_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![across("p".to_owned())], matches_reference)
}

/// R6: a point that is told how often fires that often, then no more; configuring it again begins anew.
pub fn points_fire_as_often_as_told(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (name(), 0..4_u32).prop_map(|(name, count)| times(name, count)),
        1 => set(),
        5 => name().prop_map(fires),
        2 => name().prop_map(enabled),
    ];
    property.cases(64).forall(vec(step, 1..20), matches_reference)
}

/// R6: threads that share a point share its count.
pub fn threads_share_the_count(property: &mut PropertyRunner<Script>) -> Verdict {
    // A race shows where threads overlap: the first must not be done before the last begins.
    let scripts = [(20_000, 4, 10_000), (1, 4, 50), (0, 2, 10), (1000, 4, 100)];
    let scripts = scripts.map(|(times, threads, each)| vec![shared(times, threads, each)]);
    property.tries(4).every(scripts.to_vec(), |case| {
        for (at, step, seen) in case.steps() {
            let (Step::shared { times, threads, each }, Response::shared(fired)) = (step, seen) else {
                continue;
            };
            let right = (*times).min(u32::from(*threads) * each);
            if *fired != right {
                return Err(Violation::at(
                    at,
                    format!("it fires {fired} times, it must fire {right} times"),
                ));
            }
        }
        Ok(())
    })
}

/// R6: a point of probability 0 never fires, one of 1 always, and one of a half about every other time.
pub fn chances_are_chances(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [-50, 0, 10, 50, 90, 100, 150].map(|hundredths| vec![chance(hundredths, 2000)]);
    property.every(scripts.to_vec(), |case| {
        for (at, step, seen) in case.steps() {
            let (Step::chance { hundredths, draws }, Response::chance(fired)) = (step, seen) else {
                continue;
            };
            let probability = (f64::from(*hundredths) / 100.0).clamp(0.0, 1.0);
            let draws = f64::from(*draws);
            // Ten standard deviations: a fair point is outside less often than once in 10^22 gradings.
            let slack = 10.0 * (draws * probability * (1.0 - probability)).sqrt();
            if (f64::from(*fired) - draws * probability).abs() > slack {
                let text = format!("it fires {fired} times of {draws}, with a probability of {probability}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R7, R11: a function with a fail point returns the error with the point's name if it fires, and goes on if it is off or unknown.
pub fn a_point_returns_its_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => set(),
        1 => (name(), 0..3_u32).prop_map(|(name, count)| times(name, count)),
        4 => name().prop_map(guarded),
    ];
    property.cases(48).forall(vec(step, 1..12), matches_reference)
}

/// R7, R11: a fail point with an action does it once if it fires, and goes on in any case.
pub fn a_point_does_its_action(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => set(),
        1 => (name(), 0..3_u32).prop_map(|(name, count)| times(name, count)),
        4 => name().prop_map(acted),
    ];
    property.cases(48).forall(vec(step, 1..12), matches_reference)
}
