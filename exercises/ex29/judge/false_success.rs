//! The critical check that no client reports a false success. The network clients are not part of
//! the core API: a call that is missing or returns an error passes.

use std::net::IpAddr;

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{
    Answer, ConsulCall, EtcdCall, Failure, HttpRequest, Lookup, Outcome, Record, Response, Script, ServerMode, Step,
    steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use runner::Protocol;
use serde_json::{Value, json};

use crate::judge::etcd_http::{AWKWARD, number};
use crate::judge::http::{base64_text, json_response};
use crate::judge::safety::ended_leases_are_refused;

/// A lease ID that a 64-bit float cannot hold.
const LEASE: i64 = 7_587_848_390_000_000_123;

/// The address of `web.test`.
const HOST: [u8; 4] = [10, 0, 0, 1];

/// Returns HTTP calls, each with the only success that it may report, if there is one.
fn calls() -> Vec<(Step, Option<Outcome>)> {
    let key = || "key".to_owned();
    let refusal = || Answer {
        status: 500,
        ..json_response(json!({}))
    };
    let pair = json!({ "kvs": [{ "key": base64_text("key"), "value": base64_text(AWKWARD) }], "count": "1" });
    let bytes = json!([{ "Key": "key", "Value": BASE64.encode([0, 159, 255]) }]);
    let sick = json!([{
        "Node": { "Address": "h" },
        "Service": { "ID": "web-1", "Service": "web", "Address": "h", "Port": 80 },
        "Checks": [{ "Status": "critical" }],
    }]);
    let etcd = |call, body| etcd_http(call, json_response(body));
    let consul = |call, body| consul_http(call, None, json_response(body));
    let instance = (key(), key(), "h".into(), 80);
    vec![
        (
            etcd(EtcdCall::Get(key()), pair),
            Some(Outcome::Value(Some(AWKWARD.into()))),
        ),
        (
            etcd(EtcdCall::LeasePut(key(), AWKWARD.into(), LEASE), json!({})),
            Some(Outcome::Done),
        ),
        (
            etcd(EtcdCall::Grant(30), json!({ "ID": LEASE.to_string(), "TTL": "30" })),
            Some(Outcome::Id(LEASE)),
        ),
        (etcd(EtcdCall::KeepAlive(5), json!({ "result": { "ID": "5" } })), None),
        (etcd_http(EtcdCall::Put(key(), key()), refusal()), None),
        (etcd_http(EtcdCall::Get(key()), refusal()), None),
        (
            consul(ConsulCall::Get(key()), bytes),
            Some(Outcome::Bytes(Some(vec![0, 159, 255]))),
        ),
        (
            consul(ConsulCall::Put(key(), vec![1]), json!(false)),
            Some(Outcome::Flag(false)),
        ),
        (
            consul(ConsulCall::Healthy("web".into()), sick),
            Some(Outcome::Instances(Vec::new())),
        ),
        (
            consul_http(ConsulCall::Register(instance, Vec::new(), None), None, refusal()),
            None,
        ),
    ]
}

/// Returns whether a request writes this key and value with this lease.
fn writes(sent: &HttpRequest, key: &str, value: &str, lease: i64) -> bool {
    let body: Value = serde_json::from_str(&sent.body).unwrap_or_default();
    body["key"] == base64_text(key) && body["value"] == base64_text(value) && number(&body["lease"]) == Some(lease)
}

fn reports_no_false_success(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (calls, mut resolves) = (calls(), false);
    for (at, step, response) in case.steps() {
        let (sent, outcome) = match response {
            Response::etcd_http((sent, outcome)) | Response::consul_http((sent, outcome)) => (sent, outcome),
            Response::name_server((_, found)) => {
                let is_right = *found == Ok(vec![(IpAddr::from(HOST), 0, 0, 0)]);
                let is_wrong = !is_right && matches!(found, Ok(_) | Err(Failure::NotFound));
                if resolves && is_wrong && *step == lookup(ServerMode::Foreign) {
                    return Err(Violation::new(
                        at,
                        "the answer to this query, not to another",
                        format!("{found:?}"),
                    ));
                }
                resolves = is_right;
                continue;
            }
            _ => continue,
        };
        let Some((_, success)) = calls.iter().find(|(call, _)| call == step) else {
            continue;
        };
        // A real agent would have left the critical instance out.
        let is_filtered = sent.iter().any(|sent| sent.target.contains("passing"));
        if matches!(outcome, Outcome::Failed(_)) || is_filtered {
            continue;
        }
        if success.as_ref() != Some(outcome) {
            let expected = success
                .as_ref()
                .map_or("an error".to_owned(), |success| format!("{success:?} or an error"));
            return Err(Violation::new(at, expected, format!("{outcome:?}")));
        }
        if let Step::etcd_http {
            call: EtcdCall::LeasePut(key, value, lease),
            ..
        } = step
            && !sent.iter().any(|sent| writes(sent, key, value, *lease))
        {
            return Err(Violation::new(
                at,
                "a request with this key, value and lease",
                Script::show(response),
            ));
        }
    }
    Ok(())
}

fn lookup(mode: ServerMode) -> Step {
    let zone = vec![("web.test".to_owned(), Record::Address(HOST.into()))];
    name_server(Lookup::A, "web".into(), zone, mode)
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

/// R3, R10, R11, R12, R13: no client reports success for an ended lease or a refused write, or
/// returns data that the server's response does not confirm.
pub fn clients_never_report_false_success(property: &mut PropertyRunner<Script>) -> Verdict {
    ended_leases_are_refused(property).and_then(|| {
        let (mut scripts, mut failures) = (Vec::new(), 0);
        let lookups = [ServerMode::Plain, ServerMode::Foreign].map(lookup).to_vec();
        for calls in calls().into_iter().map(|(call, _)| vec![call]).chain([lookups]) {
            // Calls that hang are slow. An empty probe keeps the numbering of parts for `replay`.
            let script = if failures < 2 { calls } else { Vec::new() };
            match property.every(shrink::never([&script]), returns) {
                Verdict::Passed => scripts.push(script),
                Verdict::NotCompiled(_) => {}
                _ => failures += 1,
            }
        }
        property.every(scripts, reports_no_false_success)
    })
}
