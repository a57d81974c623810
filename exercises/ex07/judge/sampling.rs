//! Checks of the calls to the sampler, and of the effect of its decision.

use ex07_protocol::{LONG_NAME, SamplerKind, Script, Slot, Step, Value, steps::*};
use judge::{Case, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{receive_unknown_flag, scripts_of, slot};
use crate::judge::histories::{Path, Shape, StepOn, histories, working_calls};
use crate::judge::model::{Rule, obeys};
use crate::judge::progress::require_exported_span;
use crate::judge::{CTX_A, LINKED, SPAN_A, SPAN_B, SPAN_C, matches_reference_under};

/// Generates scripts that start and drop root spans under one of `samplers`, among flushes and
/// `other` steps. At the end, all spans are dropped and flushed.
fn roots_among(
    samplers: &'static [SamplerKind],
    other: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        3 => slot().prop_map(start),
        2 => slot().prop_map(drop_span),
        1 => Just(flush()),
        3 => other,
    ];

    (select(samplers), scripts_of(step, 16)).prop_map(|(sampler, steps)| {
        let mut script = vec![new_tracer(sampler)];
        script.extend(steps);
        script.extend([drop_span(SPAN_A), drop_span(SPAN_B), drop_span(SPAN_C), flush()]);
        script
    })
}

/// R8: exactly the spans that the sampler accepts are exported.
pub fn unsampled_spans_are_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    const SAMPLERS: &[SamplerKind] = &[
        SamplerKind::On,
        SamplerKind::Off,
        SamplerKind::Ratio(0),
        SamplerKind::Ratio(1000),
    ];

    let ending = prop_oneof![slot().prop_map(drop_span), slot().prop_map(end)];
    let failure_or_link_forces_an_export = [
        new_tracer(SamplerKind::Off),
        with_link(SPAN_A, LINKED),
        start(SPAN_A),
        set_error(SPAN_A, "no".into()),
        keep_context(CTX_A, SPAN_A),
        build_under(SPAN_B, CTX_A),
        start(SPAN_B),
        drop_span(SPAN_A),
        panic_with(SPAN_B),
        flush(),
    ];

    property
        .cases(96)
        .forall(roots_among(SAMPLERS, ending), obeys(&[Rule::Exports]))
        .and_then(|| property.every(shrink::never([&failure_or_link_forces_an_export]), matches_reference))
}

/// R8: the sampler's decision when a span starts is final, even if it would later decide otherwise.
pub fn sampling_is_decided_when_the_span_starts(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = roots_among(&[SamplerKind::Scripted], any::<bool>().prop_map(set_decision));
    property.cases(160).forall(scripts, matches_reference)
}

/// Returns a script with one root span for each of `decisions`. The script reads the sampler's
/// calls after building, starting and ending each span.
fn watch_sampler_calls(decisions: Vec<bool>, ending: StepOn) -> Vec<Step> {
    let mut script = vec![new_tracer(SamplerKind::Scripted)];
    for (number, decision) in decisions.into_iter().enumerate() {
        let slot = number as Slot;
        let change = set_attribute(slot, "user".into(), Value::Int(1));

        script.extend([set_decision(decision), build(slot), sampler_calls()]);
        script.extend([start(slot), keep_context(slot, slot), ids(slot), sampler_calls()]);
        script.extend([change, ending(slot), sampler_calls()]);
    }
    script
}

/// R8: when a root span starts, the sampler is called once, with the span's trace ID and name.
pub fn the_sampler_is_asked_once_about_the_span(property: &mut PropertyRunner<Script>) -> Verdict {
    const ENDINGS: &[StepOn] = &[drop_span, end];
    const RULES: &[Rule] = &[Rule::SamplerCalls];

    let scripts = (vec(any::<bool>(), 1..5), select(ENDINGS))
        .prop_map(|(decisions, ending)| watch_sampler_calls(decisions, ending));
    let name_is_cached_or_truncated = [
        new_tracer(SamplerKind::Scripted),
        start(LONG_NAME),
        start(LONG_NAME),
        sampler_calls(),
    ];

    property
        .cases(64)
        .forall(scripts, obeys(RULES))
        .and_then(|| property.every(shrink::never([&name_is_cached_or_truncated]), obeys(RULES)))
}

/// Returns a script with one root span for each of `decisions`. The script reads each span's flag
/// after the scripted sampler has changed its answer.
fn read_flags(sampler: SamplerKind, decisions: Vec<bool>) -> Vec<Step> {
    let mut script = vec![new_tracer(sampler)];
    for (number, decision) in decisions.into_iter().enumerate() {
        let slot = number as Slot;
        script.extend([set_decision(decision), start(slot), keep_context(slot, slot)]);
        script.extend([set_decision(!decision), sampled(slot)]);
    }
    script
}

/// R8: `is_sampled` on a root span's context returns the sampler's decision.
pub fn is_sampled_returns_the_decision_of_the_sampler(property: &mut PropertyRunner<Script>) -> Verdict {
    let sampler = select(vec![SamplerKind::On, SamplerKind::Off, SamplerKind::Scripted]);
    let scripts = (sampler, vec(any::<bool>(), 1..5)).prop_map(|(sampler, decisions)| read_flags(sampler, decisions));

    property.cases(64).forall(scripts, matches_reference)
}

/// R9: with a ratio, a trace is exported with all its spans or with none.
pub fn all_or_no_spans_of_a_trace_are_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = select(vec![300, 500, 700]).prop_flat_map(|per_mille| {
        histories(Shape {
            sampler: SamplerKind::Ratio(per_mille),
            ..Shape::default()
        })
    });

    let verdict = property.cases(64).forall(scripts, obeys(&[Rule::WholeTraces]));
    require_exported_span(property, verdict)
}

/// R8, R2: the decision on a root reaches its children, here and in other services. All spans of a
/// sampled trace are exported when dropped, and none of an unsampled one, however it ends.
pub fn sampling_decision_reaches_all_descendants(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULE: &str =
        "R8: the decision on a root holds for its whole trace, and exactly the sampled spans are exported.";

    let shape = Shape {
        paths: &[
            Path::SpanWithParent,
            Path::WithParent,
            Path::ThroughChild,
            Path::ThroughHeaders,
        ],
        calls: working_calls(property),
        endings: &[drop_span, end, panic_with],
        context_queries: &[sampled],
        ..Shape::default()
    };
    let follows_decisions = obeys(&[Rule::SampledFlag, Rule::Exports]);
    let verdict = property.cases(96).forall(histories(shape), |case: &Case<'_, Script>| {
        follows_decisions(case).map_err(|violation| violation.rule(RULE))
    });

    let mut unknown_flag_hides_the_decision = receive_unknown_flag();
    unknown_flag_hides_the_decision.extend([build_under(SPAN_A, CTX_A), start(SPAN_A), drop_span(SPAN_A), flush()]);
    let end_exports_an_unsampled_span = vec![
        new_tracer(SamplerKind::Scripted),
        set_decision(false),
        start(SPAN_A),
        end(SPAN_A),
        flush(),
    ];
    let fixed = shrink::never([unknown_flag_hides_the_decision, end_exports_an_unsampled_span]);

    verdict.and_then(|| property.every(fixed, matches_reference_under(RULE)))
}
