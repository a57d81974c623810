//! The W3C propagator and composite propagators.

use ex07_protocol::{PropagatorKind, Script, Slot, Step, own_header, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{
    CTX_A, CTX_B, HEADERS, TOO_LONG, VALID_STATES, longest_state, matches_if_specified, one_of, script, slot, span,
    trace, unsampled_context,
};

const GOOD: &str = "00-12345678901234567890123456789012-1234567890123456-01";

/// R5, R4: `inject` writes `traceparent`, and `tracestate` if there is one.
pub fn inject_writes_both_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (trace(), span(), any::<bool>(), prop::option::of(one_of(&VALID_STATES))).prop_map(
        |((high, low), span, sampled, list)| {
            let mut script = vec![context(CTX_A, high, low, span, sampled)];
            script.extend(list.map(|list| set_state(CTX_A, list)));
            script.extend([
                inject(HEADERS, CTX_A),
                sent(HEADERS, "traceparent".to_owned()),
                sent_state(HEADERS),
            ]);
            script
        },
    );
    property.cases(96).forall(script, matches_if_specified).and_then(|| {
        // A second injection replaces both headers.
        let script = [
            inject(HEADERS, CTX_A),
            sent(HEADERS, "tracestate".into()),
            set_state(CTX_A, "a=1".into()),
            inject(HEADERS, CTX_A),
            set_state(CTX_B, longest_state()),
            set_parent(CTX_B),
            inject(HEADERS, CTX_B),
            sent(HEADERS, "traceparent".into()),
            sent_state(HEADERS),
        ];
        property.every(shrink::never([&script]), matches_reference)
    })
}

/// R5: `extract` returns the context in `traceparent`, or `None` if that header is absent or
/// invalid.
pub fn extract_reads_the_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let value = one_of(&[
        GOOD,
        "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00",
        "cc-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-more",
        "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
        "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
        "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
        "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7",
        "garbage",
    ]);
    let key = one_of(&[
        "traceparent",
        "traceparent",
        "traceparent",
        "trace-parent",
        "trace.parent",
        "parent",
    ]);
    let step = prop_oneof![
        3 => (slot(), key, value).prop_map(|(k, key, value)| header(k, key, value)),
        1 => slot().prop_map(|k| header(k, "tracestate".to_owned(), "foo=1".to_owned())),
        3 => slot().prop_map(extract),
    ];
    property
        .cases(128)
        .forall(script(step, 10), matches_if_specified)
        .and_then(|| {
            let script = |parent| {
                vec![
                    header(HEADERS, "traceparent".into(), parent),
                    header(HEADERS, "tracestate".into(), "a=1".into()),
                    extract_state(HEADERS),
                ]
            };
            let parents = [GOOD.replace("-01", "-00"), format!("cc{}-x", &GOOD[2..])];
            property.every(parents.map(script).to_vec(), matches_if_specified)
        })
}

/// Returns steps that extract from a valid `traceparent` and this `tracestate`.
fn extract_with_state(k: Slot, list: String) -> Vec<Step> {
    vec![
        header(k, "traceparent".to_owned(), GOOD.to_owned()),
        header(k, "tracestate".to_owned(), list),
        extract_state(k),
    ]
}

/// Returns a valid `tracestate` with this number of members.
fn list_of(members: usize) -> String {
    let member = |number| format!("k{number}={number}");
    (0..members).map(member).collect::<Vec<_>>().join(",")
}

fn valid_list() -> impl Strategy<Value = String> {
    prop_oneof![
        3 => one_of(&VALID_STATES),
        2 => (1..=32_usize).prop_map(list_of),
        1 => Just(list_of(32)),
        1 => Just(format!("{}=1", "k".repeat(256))),
        1 => Just(format!("k={}", "v".repeat(256))),
    ]
}

/// R4: `extract` keeps all members of a valid `tracestate`, in order.
pub fn extract_preserves_a_valid_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(
            valid_list().prop_map(|list| extract_with_state(HEADERS, list)),
            matches_if_specified,
        )
        .and_then(|| {
            let printable: String = (' '..='~').filter(|c| !",=".contains(*c)).collect();
            let lists = [
                format!("a={printable}"),
                "abcdefghijklmnopqrstuvwxyz0123456789_-*/@a=1,9=2".into(),
                "foobar=1,foo=1,fo=1".into(),
                format!(" ,\t{}, ,", list_of(32).replace(',', ",, ")),
                format!("a=1  ,\t{0}={0} \t,b={0} ", "k".repeat(256)),
                format!("a={}b", "b ".repeat(127)),
                longest_state(),
            ];
            property.every(
                lists.map(|list| extract_with_state(HEADERS, list)).to_vec(),
                matches_if_specified,
            )
        })
}

/// R4: a `tracestate` with a malformed member or over 32 members is discarded, but not the
/// `traceparent`.
pub fn extract_drops_an_invalid_tracestate_but_keeps_the_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let member = one_of(&[
        "foo",
        "foo =1",
        "FOO=1",
        "fOo=1",
        "foo.bar=1",
        "@foo=1",
        "=1",
        "foo=1=2",
        "foo=é",
        "foo=a\u{7f}",
        "é=1",
        "_a=1",
        "a b=1",
        "foobarbaz",
        "foo+=1",
        "foo=a\u{1}b",
        "-a=1",
    ]);
    let member = prop_oneof![
        8 => member,
        1 => Just(format!("{}=1", "k".repeat(TOO_LONG))),
        1 => Just(format!("k={}", "v".repeat(TOO_LONG))),
    ];
    let among = (
        vec(one_of(&["a=1", "b=2", "c@d=3"]), 0..4),
        member,
        any::<prop::sample::Index>(),
    )
        .prop_map(|(mut members, bad, at)| {
            members.insert(at.index(members.len() + 1), bad);
            members.join(",")
        });
    let list = prop_oneof![6 => among, 1 => (33..40_usize).prop_map(list_of)];
    let script = list.prop_map(|list| [extract_with_state(HEADERS, list), vec![extract(HEADERS)]].concat());
    property.cases(160).forall(script, matches_if_specified).and_then(|| {
        // Each character is tried at each place where the grammar differs.
        let characters = ('\0'..='\x7f').chain(['é', '٣', '\u{a0}']);
        let lists = characters.flat_map(|c| {
            [
                format!("{c}a=1"),
                format!("a{c}b=1"),
                format!("a=1{c}2"),
                format!("a=1{c}"),
            ]
        });
        let long = [
            list_of(33),
            list_of(256),
            format!("a={}b", "b ".repeat(128)),
            format!("{}@a=1", "k".repeat(255)),
            list_of(32) + ",bad",
        ];
        property.every(
            lists.chain(long).map(|list| extract_with_state(HEADERS, list)),
            matches_if_specified,
        )
    })
}

fn propagator() -> impl Strategy<Value = PropagatorKind> {
    select(vec![
        PropagatorKind::W3C,
        PropagatorKind::Own(1),
        PropagatorKind::Own(2),
        PropagatorKind::Own(3),
    ])
}

/// Returns the name of the header that a propagator uses.
fn header_of(propagator: PropagatorKind) -> String {
    match propagator {
        PropagatorKind::W3C => "traceparent".to_owned(),
        PropagatorKind::Own(number) => own_header(number),
    }
}

/// R5, R15: `CompositePropagator` writes the headers of each of its propagators.
pub fn composite_injects_with_every_propagator(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (span(), vec(propagator(), 0..4)).prop_map(|(span, kinds)| {
        let mut script = vec![context(CTX_A, 1, 2, span, true), inject_all(HEADERS, CTX_A, kinds)];
        let all = [
            PropagatorKind::W3C,
            PropagatorKind::Own(1),
            PropagatorKind::Own(2),
            PropagatorKind::Own(3),
        ];
        script.extend(all.map(|propagator| sent(HEADERS, header_of(propagator))));
        script
    });
    property.cases(96).forall(script, matches_reference).and_then(|| {
        let script = vec![
            inject(HEADERS, CTX_B),
            unsampled_context(CTX_A),
            set_state(CTX_A, "a=1".into()),
            inject_all(HEADERS, CTX_A, vec![PropagatorKind::Own(1), PropagatorKind::W3C]),
            sent(HEADERS, "traceparent".into()),
            sent(HEADERS, own_header(1)),
            sent_state(HEADERS),
        ];
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

/// R5, R15: `CompositePropagator` returns the context from the first of its propagators that finds
/// one.
pub fn composite_extracts_the_first_context_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let incoming = (propagator(), span(), any::<bool>()).prop_map(|(propagator, span, is_good)| {
        let value = if is_good {
            format!("00-{:032x}-{span:016x}-0{}", 7, span & 1)
        } else {
            "garbage".to_owned()
        };
        header(HEADERS, header_of(propagator), value)
    });
    let asking = vec(propagator(), 0..4).prop_map(|kinds| extract_any(HEADERS, kinds));
    let script =
        (vec(incoming, 0..5), vec(asking, 1..4)).prop_map(|(headers, questions)| [headers, questions].concat());
    property.cases(128).forall(script, matches_reference).and_then(|| {
        let query = extract_any(HEADERS, vec![PropagatorKind::Own(1), PropagatorKind::W3C]);
        let ending = vec![
            query.clone(),
            header(HEADERS, own_header(1), GOOD.replace("-01", "-00")),
            query,
        ];
        property.every(
            shrink::by_steps([[extract_with_state(HEADERS, "a=1".into()), ending].concat()]),
            matches_reference,
        )
    })
}
