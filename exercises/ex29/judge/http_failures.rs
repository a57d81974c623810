//! Error statuses, unreachable and silent servers, and response framing.

use crate::judge::http::{base64_text, check_calls, json_response};
use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, ConsulCall, EtcdCall, Failure, Outcome, Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use serde_json::{Value, json};

/// R12: a status other than 200 gives `Refused(status)`, except for the 404s of R10 and R11.
pub fn http_error_status_returns_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || "key".to_owned();
    let mut calls = Vec::new();
    for status in [500, 404, 400, 403, 202, 408, 429, 503, 504] {
        let mut etcd = vec![EtcdCall::Get(key())];
        let mut consul = vec![ConsulCall::Healthy("web".into())];
        if [500, 404, 400].contains(&status) {
            etcd.extend([
                EtcdCall::Put(key(), key()),
                EtcdCall::Prefix(key()),
                EtcdCall::Delete(key()),
                EtcdCall::Grant(5),
            ]);
            consul.extend([
                ConsulCall::Put(key(), vec![1]),
                ConsulCall::Register((key(), key(), "h".into(), 80), Vec::new(), None),
            ]);
        }
        if [500, 400, 403].contains(&status) {
            etcd.extend([
                EtcdCall::LeasePut(key(), key(), 5),
                EtcdCall::KeepAlive(5),
                EtcdCall::Revoke(5),
            ]);
            consul.extend([ConsulCall::Get(key()), ConsulCall::Deregister(key())]);
        }
        let body = match status {
            403 => "Permission denied",
            503 => "",
            _ => "{}",
        };
        let answer = Answer {
            status,
            body: body.into(),
            chunked: false,
        };
        let steps = etcd
            .into_iter()
            .map(|call| etcd_http(call, answer.clone()))
            .chain(consul.into_iter().map(|call| consul_http(call, None, answer.clone())));
        calls.extend(steps.map(|step| (step, Outcome::Failed(Failure::Refused(status)))));
    }
    check_calls(property, calls, &|_, _| Ok(()))
}

fn outcome(case: &Case<'_, Script>, right: &Outcome) -> Result<(), Violation> {
    for (at, _, seen) in case.steps() {
        if let Response::silent_etcd(Outcome::Failed(Failure::Refused(408))) = seen {
            let text = "the client closed its side of the connection, so etcd cancelled the request (408)";
            return Err(Violation::new(at, format!("{right:?}"), text));
        }
        if let Response::no_agent(outcome) | Response::silent_etcd(outcome) | Response::silent_consul(outcome) = seen
            && outcome != right
        {
            return Err(Violation::wrong_value(at, right, outcome));
        }
    }
    Ok(())
}

/// R12: a closed port gives `ConnectionFailed`.
pub fn closed_port_returns_connection_failed(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![no_agent()]], |case| {
        outcome(case, &Outcome::Failed(Failure::ConnectionFailed))
    })
}

/// R12: the etcd client uses the first endpoint that accepts the connection.
pub fn etcd_http_uses_the_first_reachable_endpoint(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for dead in [0, 1, 5] {
        scripts.push(vec![endpoints(dead, vec![200; 3])]);
        scripts.push(vec![endpoints(dead, vec![503, 200])]);
        // A client without endpoints is unspecified.
        scripts.push(vec![endpoints(dead + 1, Vec::new())]);
    }
    property.every(scripts, matches_reference)
}

/// R12: a silent server gives `Timeout` once the timeout has elapsed.
pub fn silent_server_returns_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(vec![vec![silent_etcd()], vec![silent_consul()]], |case| {
        outcome(case, &Outcome::Failed(Failure::Timeout))
    })
}

/// R12: a chunked response body is read completely.
pub fn chunked_http_responses_are_decoded(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let chunked = |body: Value| Answer {
        chunked: true,
        ..json_response(body)
    };
    let mut calls = Vec::new();
    for value in [text("a value that is longer than a chunk"), "x".repeat(50_000)] {
        let pair = json!({ "kvs": [{ "key": base64_text("key"), "value": base64_text(&value) }], "count": "1" });
        calls.push((
            etcd_http(EtcdCall::Get(text("key")), chunked(pair)),
            Outcome::Value(Some(value)),
        ));
    }
    // Line breaks inside a chunk are data.
    let mut answer = chunked(json!([{ "Key": "key", "Value": BASE64.encode("value"), "Flags": 10 }]));
    answer.body = answer.body.replace(',', "\r\n\r\n,");
    calls.push((
        consul_http(ConsulCall::Get(text("key")), None, answer),
        Outcome::Bytes(Some(b"value".to_vec())),
    ));
    // Chunks end inside a character and next to a space.
    let id = "é ".repeat(12);
    let service = json!({ "ID": id, "Service": "web", "Address": "h", "Port": 80 });
    let answer = chunked(json!([{ "Node": { "Address": "h" }, "Service": service }]));
    calls.push((
        consul_http(ConsulCall::Healthy(text("web")), None, answer),
        Outcome::Instances(vec![(id, text("web"), text("h"), 80)]),
    ));
    calls.push((
        consul_http(ConsulCall::Put(text("key"), vec![1]), None, chunked(json!(true))),
        Outcome::Flag(true),
    ));
    check_calls(property, calls, &|_, _| Ok(()))
}
