//! Servers that refuse, are not there, say nothing, or answer in another way than most.

use crate::judge::network::{coded, says};
use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, ConsulCall, EtcdCall, Failure, Outcome, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use serde_json::{Value, json};

/// R12: an HTTP status that refuses is told: `Refused(status)`.
pub fn refusals_are_told(property: &mut PropertyRunner<Script>) -> Verdict {
    let refused = |status| Answer {
        status,
        body: "{}".to_owned(),
        chunked: false,
    };
    let mut scripts = Vec::new();
    for status in [403, 500, 503] {
        scripts.push(vec![etcd_http(EtcdCall::Get("key".to_owned()), refused(status))]);
        scripts.push(vec![consul_http(
            ConsulCall::Get("key".to_owned()),
            None,
            refused(status),
        )]);
        scripts.push(vec![consul_http(
            ConsulCall::Healthy("web".to_owned()),
            None,
            refused(status),
        )]);
    }
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::etcd_http { answer, .. } | Step::consul_http { answer, .. }) = step else {
                continue;
            };
            let (Response::etcd_http((_, outcome)) | Response::consul_http((_, outcome))) = seen else {
                continue;
            };
            // Shrinking makes answers that are no refusals.
            let right = Outcome::Failed(Failure::Refused(answer.status));
            if [403, 500, 503].contains(&answer.status) && *outcome != right {
                return Err(Violation::at(
                    at,
                    format!("the call returns {outcome:?}, it must return {right:?}"),
                ));
            }
        }
        Ok(())
    })
}

fn outcome(case: &Case<'_, Script>, right: &Outcome) -> Result<(), Violation> {
    for (at, _, seen) in case.steps() {
        if let Response::silent_etcd(Outcome::Failed(Failure::Refused(408))) = seen {
            let text = "the client closed its side of the connection, so etcd cancelled the request (408)";
            return Err(Violation::at(at, text));
        }
        if let Response::no_agent(outcome) | Response::silent_etcd(outcome) | Response::silent_consul(outcome) = seen
            && outcome != right
        {
            return Err(Violation::at(
                at,
                format!("the call returns {outcome:?}, it must return {right:?}"),
            ));
        }
    }
    Ok(())
}

/// R12: a server where nobody listens is `ConnectionFailed`.
pub fn nobody_there_is_an_error(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![no_agent()], |case| {
        outcome(case, &Outcome::Failed(Failure::ConnectionFailed))
    })
}

/// R12: etcd's endpoints are tried in turn until one can be connected to.
pub fn endpoints_are_tried_in_turn(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for dead in 0..3 {
        scripts.push(vec![endpoints(dead, true)]);
        // What a client does without any endpoint is left open.
        scripts.push(vec![endpoints(dead + 1, false)]);
    }
    property.every(scripts, matches_reference)
}

/// R12: a server that accepts and does not answer in time is `Timeout`.
pub fn nobody_waits_forever(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(vec![vec![silent_etcd()], vec![silent_consul()]], |case| {
        outcome(case, &Outcome::Failed(Failure::Timeout))
    })
}

/// R12: the body of an HTTP answer may come in chunks.
pub fn answers_may_come_in_chunks(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let chunked = |body: Value| Answer {
        chunked: true,
        ..says(body)
    };
    let pair = json!({ "kvs": [{ "key": coded("key"), "value": coded("a value that is longer than a chunk") }], "count": "1" });
    let found = json!([{ "Key": "key", "Value": BASE64.encode("another value"), "Flags": 0 }]);
    let scripts = vec![
        vec![etcd_http(EtcdCall::Get(text("key")), chunked(pair))],
        vec![consul_http(ConsulCall::Get(text("key")), None, chunked(found))],
    ];
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            let right = match step {
                Step::etcd_http { answer, .. } if answer.body.contains("kvs") => {
                    Outcome::Value(Some(text("a value that is longer than a chunk")))
                }
                Step::consul_http { answer, .. } if answer.body.contains("Key") => {
                    Outcome::Bytes(Some(b"another value".to_vec()))
                }
                _ => continue,
            };
            if let Response::etcd_http((_, outcome)) | Response::consul_http((_, outcome)) = seen
                && *outcome != right
            {
                return Err(Violation::at(
                    at,
                    format!("the call returns {outcome:?}, it must return {right:?}"),
                ));
            }
        }
        Ok(())
    })
}
