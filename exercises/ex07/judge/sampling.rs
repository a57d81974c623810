//! Calls to the sampler, the effect of its decision, and sampled fractions.

use std::collections::BTreeMap;

use ex07_protocol::{Response, SamplerKind, Script, Slot, Step, name, ratio, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::contexts::{building, tree};
use crate::judge::progress::{require_exported_span, require_sampled_trace};
use crate::judge::{
    CTX_A, HEADERS, LINKED, LONG_NAME, SPAN_A, SPAN_B, SPAN_C, lineage::Lineage, matches_if_specified,
    matches_reference_under, one_of, receive_flags, script, slot, span,
};

/// Generates starts and ends of root spans, flushes and `other` steps.
fn roots_among(other: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        3 => slot().prop_map(start),
        2 => slot().prop_map(finish),
        1 => Just(flush()),
        3 => other,
    ];
    vec(step, 1..16)
}

/// R8: exactly the spans that the sampler accepts are exported.
pub fn unsampled_spans_are_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let mixed = select(vec![
        SamplerKind::On,
        SamplerKind::Off,
        SamplerKind::Ratio(0),
        SamplerKind::Ratio(1000),
    ]);
    let refusing = select(vec![SamplerKind::Off, SamplerKind::Ratio(0)]);
    let script = prop_oneof![
        3 => (mixed, roots_among(slot().prop_map(finish))),
        1 => (refusing, roots_among(slot().prop_map(end))),
    ]
    .prop_map(|(decider, steps)| {
        [
            vec![trace_with(decider)],
            steps,
            vec![finish(SPAN_A), finish(SPAN_B), finish(SPAN_C), flush()],
        ]
        .concat()
    });
    property
        .cases(96)
        .forall(script, |case: &Case<'_, Script>| {
            let has = |wanted: fn(&Step) -> bool| case.steps().any(|(_, step, _)| wanted(step));
            let refuses = has(|step| {
                matches!(
                    step,
                    Step::trace_with {
                        decider: SamplerKind::Off | SamplerKind::Ratio(0)
                    }
                )
            });
            // The statement does not say whether `end` exports a sampled span.
            if has(|step| matches!(step, Step::end { .. })) && !refuses {
                return Ok(());
            }
            matches_if_specified(case)
        })
        .and_then(|| {
            let script = [
                trace_with(SamplerKind::Off),
                with_link(SPAN_A, LINKED),
                start(SPAN_A),
                set_error(SPAN_A, "no".into()),
                note(CTX_A, SPAN_A),
                build_under(SPAN_B, CTX_A),
                start(SPAN_B),
                finish(SPAN_A),
                panic_with(SPAN_B),
                flush(),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R8: the sampler's decision when a span starts is final, even if it would later decide otherwise.
pub fn sampling_is_decided_when_the_span_starts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = roots_among(any::<bool>().prop_map(set_decision)).prop_map(|steps| {
        let ending = vec![finish(SPAN_A), finish(SPAN_B), finish(SPAN_C), flush()];
        [vec![trace_with(SamplerKind::Scripted)], steps, ending].concat()
    });
    property.cases(160).forall(script, matches_reference)
}

/// R8: when a root span starts, the sampler is called once, with the span's trace ID and name.
pub fn the_sampler_is_asked_once_about_the_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(any::<bool>(), 1..5), any::<bool>()).prop_map(|(answers, drops)| {
        let mut script = vec![trace_with(SamplerKind::Scripted)];
        for (s, answer) in (0..).zip(answers) {
            script.extend([
                set_decision(answer),
                build(s),
                asked(),
                start(s),
                note(s, s),
                ids(s),
                asked(),
            ]);
            script.extend([set_attribute(s, "user".to_owned(), ex07_protocol::Value::Int(1))]);
            script.extend([if drops { finish(s) } else { end(s) }, asked()]);
        }
        script
    });
    property
        .cases(64)
        .forall(script, sampler_is_called_at_start)
        .and_then(|| {
            let script = [
                trace_with(SamplerKind::Scripted),
                start(LONG_NAME),
                start(LONG_NAME),
                asked(),
            ];
            property.every(shrink::never([&script]), sampler_is_called_at_start)
        })
}

/// A started root span: its step index, its name, and its trace ID if known.
type Started = (usize, String, Option<String>);

fn sampler_is_called_at_start(case: &Case<'_, Script>) -> Result<(), Violation> {
    // The roots since the last `asked` step, and the starting step of each span and context.
    let mut started: Vec<Started> = Vec::new();
    let mut active = BTreeMap::<Slot, usize>::new();
    let mut noted = BTreeMap::<Slot, usize>::new();
    let mut is_scripted = false;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::trace_with { decider }, _) => is_scripted = *decider == SamplerKind::Scripted,
            (Step::start { s }, _) if is_scripted => {
                active.insert(*s, at);
                started.push((at, name(*s), None));
            }
            (Step::note { c, s }, _) => {
                noted.extend(active.get(s).map(|start| (*c, *start)));
            }
            (Step::ids { c }, Response::ids(ids)) => {
                if let Some((_, _, trace)) = started.iter_mut().find(|(start, ..)| noted.get(c) == Some(start)) {
                    *trace = Some(ids.trace.clone());
                }
            }
            (Step::finish { s } | Step::end { s }, _) => {
                active.remove(s);
            }
            (Step::asked {}, Response::asked(queries)) => {
                let agree = |((trace, name), (_, started, its_trace)): (&(String, String), &Started)| {
                    name == started && its_trace.as_ref().is_none_or(|its_trace| its_trace == trace)
                };
                if queries.len() != started.len() || !queries.iter().zip(&started).all(agree) {
                    let roots: Vec<_> = started.iter().map(|(_, name, _)| name).collect();
                    let names: Vec<_> = queries.iter().map(|(_, name)| name).collect();
                    let actual = if names == roots {
                        "a call with another `trace_id`".to_owned()
                    } else {
                        format!("calls for {names:?}")
                    };
                    return Err(Violation::new(
                        at,
                        format!("one call for each of {roots:?}, with its `trace_id`"),
                        actual,
                    ));
                }
                started.clear();
            }
            _ => {}
        }
    }
    Ok(())
}

/// R8: `is_sampled` on a root span's context returns the sampler's decision.
pub fn is_sampled_returns_the_decision_of_the_sampler(property: &mut PropertyRunner<Script>) -> Verdict {
    let decider = select(vec![SamplerKind::On, SamplerKind::Off, SamplerKind::Scripted]);
    let script = (decider, vec(any::<bool>(), 1..5)).prop_map(|(decider, answers)| {
        let mut script = vec![trace_with(decider)];
        for (s, answer) in (0..).zip(answers) {
            script.extend([
                set_decision(answer),
                start(s),
                note(s, s),
                set_decision(!answer),
                sampled(s),
            ]);
        }
        script
    });
    property.cases(64).forall(script, matches_reference)
}

/// Generates trace IDs whose halves are often boundary values.
fn extreme_trace() -> impl Strategy<Value = (u64, u64)> {
    let half =
        || prop_oneof![3 => select(vec![0, 1, u64::MAX, u64::MAX - 1, 1 << 63, u64::MAX >> 1]), 1 => any::<u64>()];
    (half(), half())
}

/// R9: a ratio of 0 or less samples nothing and one of 1 or more everything, whatever the trace.
pub fn ratio_zero_samples_nothing_and_one_everything(property: &mut PropertyRunner<Script>) -> Verdict {
    let per_mille = select(vec![0, 0, 1000, 1000, -1, -1000, 1001, 2000]);
    let query = (per_mille, extreme_trace(), span()).prop_map(|(per_mille, (high, low), span)| {
        should_sample(SamplerKind::Ratio(per_mille), high, low, span, "any".to_owned())
    });
    let fixed = (select(vec![SamplerKind::On, SamplerKind::Off]), extreme_trace(), span())
        .prop_map(|(decider, (high, low), span)| should_sample(decider, high, low, span, "any".to_owned()));
    property
        .cases(160)
        .forall(script(prop_oneof![5 => query, 1 => fixed], 8), matches_if_specified)
}

/// R9: a `RatioSampler`'s decision depends only on its ratio and the trace ID, not on the span ID
/// or name.
pub fn ratio_sampler_depends_only_on_the_trace_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let trace = select(vec![
        (1, 2),
        (u64::MAX, 7),
        (0x1234_5678_9abc_def0, 0x0fed_cba9_8765_4321),
        (3, 1 << 62),
    ]);
    let query = (
        select(vec![300, 500, 700]),
        trace,
        span(),
        one_of(&["a", "b", "GET /orders"]),
    )
        .prop_map(|(per_mille, (high, low), span, called)| {
            should_sample(SamplerKind::Ratio(per_mille), high, low, span, called)
        });
    let verdict = property.cases(96).forall(script(query, 24), |case: &Case<'_, Script>| {
        let mut answers = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            if let (
                Step::should_sample {
                    decider: SamplerKind::Ratio(ratio),
                    high,
                    low,
                    ..
                },
                Response::should_sample(answer),
            ) = (step, seen)
                && *answers.entry((*ratio, *high, *low)).or_insert(*answer) != *answer
            {
                return Err(Violation::new(
                    at,
                    format!("{}, as earlier for this ratio and trace", !answer),
                    answer,
                ));
            }
        }
        Ok(())
    });
    require_sampled_trace(property, verdict)
}

/// The ratios to test, in thousandths.
const RATIOS: [i16; 5] = [50, 250, 500, 750, 950];
/// The number of traces per ratio.
const DRAWS: u16 = 4096;

/// The allowed difference between the sampled fraction of `DRAWS` traces and the ratio.
///
/// By Hoeffding's bound, the fraction deviates by `t` with a probability below
/// `2 exp(-2 * 4096 * t^2)`, which is under 3.5e-11 for `t = 0.055`. The two checks test ten
/// fractions, so false alarms stay below 3.5e-10. The decisions are independent for any sampler
/// that compares uniform IDs, or a hash of them, with a threshold.
const TOLERANCE: f64 = 0.055;

fn fractions_match_ratios(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        if let (
            Step::count_sampled {
                per_mille,
                count: DRAWS,
                ..
            }
            | Step::count_recorded {
                per_mille,
                count: DRAWS,
            },
            Response::count_sampled(sampled) | Response::count_recorded(sampled),
        ) = (step, seen)
        {
            let share = f64::from(*sampled) / f64::from(DRAWS);
            let due = ratio(*per_mille);
            if (share - due).abs() > TOLERANCE {
                return Err(Violation::new(
                    at,
                    format!("a sampled fraction of {due} ± {TOLERANCE}"),
                    if share < due {
                        "a smaller fraction"
                    } else {
                        "a larger fraction"
                    },
                ));
            }
        }
    }
    Ok(())
}

/// R9: the fraction of random traces that a `RatioSampler` samples is close to its ratio.
pub fn ratio_sampler_samples_the_given_fraction(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = any::<u64>().prop_map(|seed| RATIOS.map(|per_mille| count_sampled(per_mille, seed, DRAWS)).to_vec());
    property.cases(1).forall(script, fractions_match_ratios).and_then(|| {
        // The rarer answer has a mean of 120. By Chernoff's bound, it is outside 40..=220 with a
        // probability below 1e-13.
        property.every(
            shrink::never([[4, 996].map(|per_mille| count_sampled(per_mille, 1, 30_000))]),
            |case| {
                for ((at, _, seen), range) in case.steps().zip([40..=220, 29_780..=29_960]) {
                    if let Response::count_sampled(count) = seen
                        && !range.contains(count)
                    {
                        return Err(Violation::new(at, format!("a count in {range:?}"), count));
                    }
                }
                Ok(())
            },
        )
    })
}

/// R9, R8: a tracer with a `RatioSampler` exports that fraction of its root spans.
pub fn tracer_exports_the_sampled_fraction(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([RATIOS.map(|per_mille| count_recorded(per_mille, DRAWS)).to_vec()]),
        fractions_match_ratios,
    )
}

/// R9: with a ratio, a trace is exported with all its spans or with none.
pub fn all_or_no_spans_of_a_trace_are_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let parents = vec((0..4_u8, any::<bool>()), 2..10);
    let script = (select(vec![300, 500, 700]), parents).prop_map(|(per_mille, parents)| {
        let mut script = vec![trace_with(SamplerKind::Ratio(per_mille))];
        for (s, (distance, is_root)) in (0_u8..).zip(parents) {
            let is_root = s == 0 || (is_root && distance == 0);
            let parent = (!is_root).then(|| (s - 1).saturating_sub(distance));
            script.extend(building(s, parent));
            script.extend([start(s), note(s, s), finish(s)]);
        }
        script.push(flush());
        script
    });
    let verdict = property.cases(96).forall(script, all_or_none);
    require_exported_span(property, verdict)
}

fn all_or_none(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut lineage = Lineage::default();
    let mut dropped = Vec::new();
    for (at, step, seen) in case.steps() {
        lineage.apply(step);
        match (step, seen) {
            (Step::finish { s }, _) => dropped.push(*s),
            (Step::flush {}, Response::flush(names)) => {
                for mut tree in lineage.trees().into_iter().filter(|tree| tree.len() > 1) {
                    tree.retain(|s| dropped.contains(s));
                    let exported = tree.iter().filter(|s| names.contains(&name(**s))).count();
                    if exported != 0 && exported != tree.len() {
                        return Err(Violation::new(
                            at,
                            format!(
                                "all or none of the {} spans in the trace of {:?} are exported",
                                tree.len(),
                                name(tree[0])
                            ),
                            "only some are",
                        ));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R8, R2: the decision on a root reaches its children, here and in other services. All spans of a
/// sampled trace are exported when dropped, and none of an unsampled one, however it ends.
pub fn sampling_decision_reaches_all_descendants(property: &mut PropertyRunner<Script>) -> Verdict {
    const ROOT: Slot = 0;
    const LOCAL: Slot = 1;
    const RECEIVED: Slot = 2;
    const REMOTE: Slot = 3;
    const FAILED: Slot = 4;

    // `set_error` is no core operation, so it is called only if it returns.
    let probe = [start(FAILED), set_error(FAILED, "no".into())];
    let has_set_error = property.returns(&probe);

    // The sampler's answer never changes, so a child may consult it or follow its parent.
    let script = |decision| {
        let mut script = vec![trace_with(SamplerKind::Scripted), set_decision(decision)];
        script.extend([build(ROOT), start(ROOT), note(ROOT, ROOT), sampled(ROOT)]);
        script.extend([child(LOCAL, ROOT), sampled(LOCAL)]);
        script.extend([inject(HEADERS, ROOT), receive(RECEIVED, HEADERS), sampled(RECEIVED)]);
        script.extend([build_under(REMOTE, RECEIVED), start(REMOTE), note(REMOTE, REMOTE)]);
        script.extend([sampled(REMOTE), finish(REMOTE)]);

        script.extend([build_under(FAILED, ROOT), start(FAILED)]);
        script.extend(has_set_error.then(|| set_error(FAILED, "no".into())));
        script.push(panic_with(FAILED));

        script.extend([if decision { finish(ROOT) } else { end(ROOT) }, flush()]);
        script
    };
    // Only the lowest bit of a remote parent's flags is the decision.
    let mut unknown_flags = receive_flags(0x03);
    unknown_flags.extend([build_under(REMOTE, CTX_A), start(REMOTE), finish(REMOTE), flush()]);

    let rule = "R8: the decision on a root holds for its whole trace, and exactly the sampled spans are exported.";
    let examples = [script(true), script(false), unknown_flags];
    property
        .every(shrink::never(examples), matches_reference_under(rule))
        .and_then(|| {
            property
                .cases(48)
                .forall(mixed_traces(has_set_error), |case: &Case<'_, Script>| {
                    if !sampler_agrees_with_parents(case) {
                        return Ok(());
                    }
                    matches_reference_under(rule)(case)
                })
        })
}

/// Generates sampled and unsampled traces that overlap. A span may fail, and may end before its
/// children start.
fn mixed_traces(has_set_error: bool) -> impl Strategy<Value = Vec<Step>> {
    let endings = vec![finish as fn(Slot) -> Step, panic_with];
    let fate = (any::<bool>(), any::<bool>(), prop::option::of(select(endings)));
    (tree(), vec(fate, 8)).prop_map(move |(parents, fates)| {
        let mut script = vec![trace_with(SamplerKind::Scripted)];
        let mut decisions = Vec::new();
        for (s, (parent, (root_decision, fails, ending))) in (0..).zip(parents.iter().zip(fates)) {
            let decision = parent.map_or(root_decision, |parent| decisions[usize::from(parent)]);
            decisions.push(decision);

            script.push(set_decision(decision));
            script.extend(building(s, *parent));
            script.extend([start(s), note(s, s)]);
            script.extend((fails && has_set_error).then(|| set_error(s, "no".into())));
            script.extend(ending.map(|ending| ending(s)));
        }

        script.extend((0..parents.len() as Slot).map(finish));
        script.push(flush());
        script
    })
}

/// Returns whether the sampler's answer for each child is the decision of its parent. If shrinking
/// has broken that, the child may follow either.
fn sampler_agrees_with_parents(case: &Case<'_, Script>) -> bool {
    let mut is_scripted = false;
    let mut answer = true;
    let mut parents = BTreeMap::<Slot, bool>::new();
    let mut spans = BTreeMap::<Slot, bool>::new();
    let mut contexts = BTreeMap::<Slot, bool>::new();

    for (_, step, _) in case.steps() {
        match step {
            Step::trace_with { decider } => is_scripted = *decider == SamplerKind::Scripted,
            Step::set_decision { sample } => answer = *sample,
            Step::build_under { s, c } | Step::with_parent { s, c } => {
                let Some(decision) = contexts.get(c) else {
                    return false;
                };
                parents.insert(*s, *decision);
            }
            Step::start { s } => {
                if !is_scripted || parents.remove(s).is_some_and(|decision| decision != answer) {
                    return false;
                }
                spans.insert(*s, answer);
            }
            Step::note { c, s } => contexts.extend(spans.get(s).map(|decision| (*c, *decision))),
            Step::finish { s } | Step::panic_with { s } => {
                spans.remove(s);
            }
            _ => {}
        }
    }
    true
}
