//! The critical check that no HTTP client reports a false success. These clients are not part of
//! the core API: a call that is missing or returns an error passes.

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, ConsulCall, EtcdCall, Failure, HttpRequest, Outcome, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use serde_json::{Value, json};

use crate::judge::PAST_A_PAGE;
use crate::judge::consul_http::{RESERVED, path_of};
use crate::judge::etcd_http::{AWKWARD, number};
use crate::judge::http::{base64_text, json_response};

/// A lease ID that a 64-bit float cannot hold.
const LEASE: i64 = 7_587_848_390_000_000_123;

/// HTTP calls, each with the only success that it may report, if there is one.
type Calls = Vec<(Step, Option<Outcome>)>;

fn key() -> String {
    "key".to_owned()
}

/// Returns calls that the server refuses: with an error of its own, or one of the client.
fn refused_calls() -> Calls {
    let refusal = |status| Answer {
        status,
        ..json_response(json!({}))
    };
    let mut steps = vec![
        etcd_http(EtcdCall::KeepAlive(5), refusal(404)),
        etcd_http(EtcdCall::LeasePut(key(), key(), 5), refusal(404)),
    ];
    for status in [500, 403] {
        let etcd = [
            EtcdCall::Put(key(), key()),
            EtcdCall::Get(key()),
            EtcdCall::Prefix(key()),
            EtcdCall::Delete(key()),
            EtcdCall::Grant(30),
            EtcdCall::KeepAlive(5),
            EtcdCall::Revoke(5),
        ];
        let consul = [
            ConsulCall::Put(key(), vec![1]),
            ConsulCall::Get(key()),
            ConsulCall::Healthy("web".into()),
            ConsulCall::Deregister(key()),
            ConsulCall::Register((key(), key(), "h".into(), 80), Vec::new(), None),
        ];
        steps.extend(etcd.map(|call| etcd_http(call, refusal(status))));
        steps.extend(consul.map(|call| consul_http(call, None, refusal(status))));
    }

    steps.into_iter().map(|step| (step, None)).collect()
}

/// Returns calls that etcd answers with status 200.
fn etcd_calls() -> Calls {
    let call = |call, body, success| (etcd_http(call, json_response(body)), success);
    let pair = |key: &str, value: &str| json!({ "key": base64_text(key), "value": base64_text(value) });
    let value = |value: &str| Some(Outcome::Value(Some(value.into())));
    let found = json!({ "kvs": [pair("key", AWKWARD)], "count": "1" });
    let empty = json!({ "kvs": [{ "key": base64_text("key") }], "count": "1" });
    let granted = json!({ "ID": LEASE.to_string(), "TTL": "30" });
    let mut calls = vec![
        call(EtcdCall::Get(key()), found, value(AWKWARD)),
        call(EtcdCall::Get(key()), empty, value("")),
        call(
            EtcdCall::Put(AWKWARD.into(), AWKWARD.into()),
            json!({}),
            Some(Outcome::Done),
        ),
        call(
            EtcdCall::LeasePut(key(), AWKWARD.into(), LEASE),
            json!({}),
            Some(Outcome::Done),
        ),
        call(EtcdCall::Grant(30), granted, Some(Outcome::Id(LEASE))),
        call(EtcdCall::KeepAlive(5), json!({ "result": { "ID": "5" } }), None),
    ];

    // This response is too long for one read, or for one chunk.
    let pairs: Vec<_> = (0..PAST_A_PAGE).map(|n| (format!("k{n:04}"), "x".repeat(40))).collect();
    let entries: Vec<_> = pairs.iter().map(|(key, value)| pair(key, value)).collect();
    for chunked in [false, true] {
        let answer = Answer {
            chunked,
            ..json_response(json!({ "kvs": entries, "count": entries.len().to_string() }))
        };
        let step = etcd_http(EtcdCall::Prefix("k".into()), answer);
        calls.push((step, Some(Outcome::Pairs(pairs.clone()))));
    }
    calls
}

/// Returns the response of Consul for one instance of `web` on the node `10.0.0.1`.
fn health_response(address: &str, status: &str) -> Value {
    json!([{
        "Node": { "Address": "10.0.0.1" },
        "Service": { "ID": "web-1", "Service": "web", "Address": address, "Port": 80 },
        "Checks": [{ "Status": status }],
    }])
}

/// Returns a call whose response has a critical instance, as Consul's has without `passing=true`.
fn unfiltered_health() -> Step {
    let answer = json_response(health_response("h", "critical"));
    consul_http(ConsulCall::Healthy("web".into()), None, answer)
}

/// Returns calls that Consul answers with status 200.
fn consul_calls() -> Calls {
    let call = |call, body, success| (consul_http(call, None, json_response(body)), Some(success));
    let bytes = vec![0, 159, 255];
    let found = json!([{ "Key": RESERVED, "Value": BASE64.encode(&bytes) }]);
    let empty = json!([{ "Key": "key", "Value": null }]);
    let mut calls = vec![
        call(
            ConsulCall::Put(RESERVED.into(), bytes.clone()),
            json!(true),
            Outcome::Flag(true),
        ),
        call(ConsulCall::Put(key(), vec![1]), json!(false), Outcome::Flag(false)),
        call(ConsulCall::Get(RESERVED.into()), found, Outcome::Bytes(Some(bytes))),
        call(ConsulCall::Get(key()), empty, Outcome::Bytes(Some(Vec::new()))),
        call(ConsulCall::Deregister(RESERVED.into()), Value::Null, Outcome::Done),
        (unfiltered_health(), Some(Outcome::Instances(Vec::new()))),
    ];
    for (listed, address) in [("h", "h"), ("", "10.0.0.1")] {
        let instances = Outcome::Instances(vec![("web-1".into(), "web".into(), address.into(), 80)]);
        calls.push(call(
            ConsulCall::Healthy("web".into()),
            health_response(listed, "passing"),
            instances,
        ));
    }
    calls
}

/// Returns whether a request to etcd is about the keys, value and lease of `call`.
fn is_etcd_request_for(call: &EtcdCall, sent: &HttpRequest) -> bool {
    let body: Value = serde_json::from_str(&sent.body).unwrap_or_default();
    let writes = |key: &str, value: &str| body["key"] == base64_text(key) && body["value"] == base64_text(value);
    match call {
        EtcdCall::Put(key, value) => writes(key, value),
        EtcdCall::LeasePut(key, value, lease) => writes(key, value) && number(&body["lease"]) == Some(*lease),
        EtcdCall::Prefix(prefix) => {
            // A wider range is safe if the client filters the keys.
            let field = |name: &str| {
                BASE64
                    .decode(body[name].as_str().unwrap_or_default())
                    .unwrap_or_default()
            };
            let (start, end) = (field("key"), field("range_end"));
            let late_key = format!("{prefix}🦀").into_bytes();
            start.as_slice() <= prefix.as_bytes() && (end == [0] || end > late_key)
        }
        _ => true,
    }
}

/// Returns whether a request to Consul is about the key or instance of `call`. A path that is not
/// escaped names another one.
fn is_consul_request_for(call: &ConsulCall, sent: &HttpRequest) -> bool {
    let has_path = |path: String| path_of(sent, &path).is_ok();
    let body = sent.binary_body.as_deref().unwrap_or(sent.body.as_bytes());
    match call {
        ConsulCall::Put(key, value) => has_path(format!("/v1/kv/{key}")) && body == value,
        ConsulCall::Get(key) => has_path(format!("/v1/kv/{key}")),
        ConsulCall::Deregister(id) => has_path(format!("/v1/agent/service/deregister/{id}")),
        _ => true,
    }
}

/// Returns the rule that a false success of an HTTP call breaks.
fn broken_rule(step: &Step) -> &'static str {
    match step {
        Step::etcd_http { answer, .. } | Step::consul_http { answer, .. } if ![200, 404].contains(&answer.status) => {
            "R12: a request that the server refuses gives an error."
        }
        Step::etcd_http { answer, .. } if answer.chunked => "R12: a chunked response is read completely.",
        Step::etcd_http { .. } => "R10: the client reports only what etcd confirms for this call.",
        _ => "R11: the client reports only what Consul confirms for this call.",
    }
}

/// Describes a result, with only the length of a list of keys.
fn describe(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Pairs(pairs) => format!("{} keys, the last being {:?}", pairs.len(), pairs.last()),
        _ => format!("{outcome:?}"),
    }
}

fn reports_no_false_success(case: &Case<'_, Script>, calls: &Calls) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Response::etcd_http((sent, outcome)) | Response::consul_http((sent, outcome))) = response else {
            continue;
        };
        let Some((_, success)) = calls.iter().find(|(call, _)| call == step) else {
            continue;
        };
        // A real agent would have left the critical instance out.
        let is_filtered = *step == unfiltered_health() && sent.iter().any(|sent| sent.target.contains("passing"));
        let is_unwritten = matches!(response, Response::consul_http((_, Outcome::Flag(false))));
        if matches!(outcome, Outcome::Failed(_)) || is_unwritten || is_filtered {
            continue;
        }

        if success.as_ref() != Some(outcome) {
            let expected = match success {
                Some(success) => format!("{} or an error", describe(success)),
                None => "an error".to_owned(),
            };
            return Err(Violation::new(at, expected, describe(outcome)).rule(broken_rule(step)));
        }

        let is_for_the_call = |sent: &HttpRequest| match step {
            Step::etcd_http { call, .. } => is_etcd_request_for(call, sent),
            Step::consul_http { call, .. } => is_consul_request_for(call, sent),
            _ => true,
        };
        if !sent.iter().any(is_for_the_call) {
            let expected = "a request for the arguments of this call, in their encoding";
            return Err(Violation::new(at, expected, format!("the requests {sent:?}")).rule(broken_rule(step)));
        }
    }
    Ok(())
}

/// Fails for a call that does not return, so that it is not made again.
fn returns(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next() {
        Some((at, _, Response::etcd_http((_, Outcome::Failed(Failure::StillWaiting)))))
        | Some((at, _, Response::consul_http((_, Outcome::Failed(Failure::StillWaiting))))) => {
            Err(Violation::new(at, "a result", "the call does not return"))
        }
        _ => Ok(()),
    }
}

/// Helper: checks those of `scripts` that return.
pub fn check_if_written(
    property: &mut PropertyRunner<Script>,
    scripts: impl IntoIterator<Item = Vec<Step>>,
    check: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let mut returning = Vec::new();
    let mut failures = 0;
    for script in scripts {
        // Calls that hang are slow. An empty probe keeps the numbering of parts for `replay`.
        let script = if failures < 2 { script } else { Vec::new() };
        match property.every(shrink::never([&script]), returns) {
            Verdict::Passed => returning.push(script),
            Verdict::NotCompiled(_) => {}
            _ => failures += 1,
        }
    }
    property.every(shrink::never(returning), check)
}

/// R12, R10, R11: over the network, neither etcd nor Consul reports success for an ended lease or
/// a refused write, or returns data that the server's response does not confirm.
pub fn http_clients_never_report_false_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = [refused_calls(), consul_calls(), etcd_calls()].concat();
    let scripts = calls.iter().map(|(call, _)| vec![call.clone()]);
    check_if_written(property, scripts, |case| reports_no_false_success(case, &calls))
}
