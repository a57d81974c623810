//! Interceptors, tokens and metrics.

use std::collections::BTreeSet;

use ex08_protocol::{Opinion, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::matches_reference_or;

fn names(count: impl Into<proptest::collection::SizeRange>) -> impl Strategy<Value = Vec<String>> {
    vec(select(vec!["a", "b", "c", "d"]).prop_map(str::to_owned), count)
}

/// R6, R20: requests pass interceptors in the order in which they were added, responses backwards.
pub fn interceptors_run_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(6)
        .forall(names(0..5).prop_map(|names| vec![chain(names, None)]), |case| {
            matches_reference_or(
                case,
                "the interceptors did not run once each, requests in order and responses backwards",
            )
        })
}

/// R6, R20: the first refusal is the answer, and neither later interceptors nor the service see the request.
pub fn a_refusal_stops_the_chain(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (names(2..5), 0..4_u8).prop_map(|(names, refusing)| {
        let refusing = refusing % names.len() as u8;
        vec![chain(names, Some(refusing))]
    });
    property.cases(8).forall(script, |case| {
        let heard =
            |lines: &[String]| -> Vec<String> { lines.iter().filter(|line| line.contains(" in ")).cloned().collect() };
        for ((at, _, seen), expected) in case.steps().zip(case.expected()) {
            if let (Response::chain((lines, code)), Response::chain((right, refusal))) = (seen, expected)
                && (heard(lines) != heard(right) || code != refusal)
            {
                let text = format!("after a refusal: expected {right:?} and code {refusal}, got {lines:?} and {code}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R6: logs can tell the library's interceptors by their names.
pub fn interceptors_have_names(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![interceptor_names()], |case| {
        let Some((at, _, Response::interceptor_names(names))) = case.steps().next() else {
            return Ok(());
        };
        let different: BTreeSet<&String> = names.iter().filter(|name| !name.is_empty()).collect();
        if different.len() == names.len() {
            return Ok(());
        }
        Err(Violation::at(at, "each must have a name, and one of its own"))
    })
}

/// R6, R20: what an interceptor sets in the metadata later ones and the client see.
pub fn metadata_pass_through_the_chain(property: &mut PropertyRunner<Script>) -> Verdict {
    let value = select(vec!["1", "request-42", "a b"]).prop_map(str::to_owned);
    property
        .cases(4)
        .forall(value.prop_map(|value| vec![metadata(value)]), |case| {
            matches_reference_or(case, "metadata that an interceptor set are lost")
        })
}

fn header() -> impl Strategy<Value = Option<String>> {
    select(vec![
        None,
        Some("Bearer secret"),
        Some("Bearer secret"),
        Some("Bearer other"),
        Some("Basic secret"),
        Some("secret"),
        Some("Bearer "),
    ])
    .prop_map(|header| header.map(str::to_owned))
}

fn opinion() -> impl Strategy<Value = Opinion> {
    select(vec![
        Opinion::Good,
        Opinion::Good,
        Opinion::Invalid,
        Opinion::Expired,
        Opinion::Insufficient,
    ])
}

/// R7: the token of `Bearer` is judged, its claims are added to the request, and each error has its code.
pub fn tokens_are_extracted_and_judged(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (header(), opinion()).prop_map(|(header, opinion)| auth(header, opinion));
    property.cases(60).forall(vec(step, 1..4), |case| {
        matches_reference_or(case, "the code, the subject or the roles are not those of the token")
    })
}

/// R7, R20: a server with the interceptor serves only calls with a good token.
pub fn a_server_asks_for_tokens(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (header(), opinion()).prop_map(|(header, opinion)| guarded(header, opinion));
    property
        .cases(8)
        .forall(step.prop_map(|step: Step| vec![step]), |case| {
            matches_reference_or(case, "the call does not have the code that its token deserves")
        })
}

/// R8: each call is recorded with its method and its code, and none is active afterwards.
///
/// The code of a stream is in its trailers (*gRPC over HTTP2*, "Responses"), which is the code that
/// grpcurl 1.9.3 reports.
pub fn every_call_is_measured(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        [vec![], vec![true], vec![false], vec![false, true, true, false]]
            .map(|calls| vec![metrics(calls)])
            .to_vec(),
        |case| {
            matches_reference_or(
                case,
                "the records, or the number of calls that are active at the end, are not right",
            )
        },
    )
}
