//! The critical checks that no client reports a false success. These clients are not part of the
//! core API: a call that is missing or returns an error passes.

use std::net::IpAddr;

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{
    Answer, ConsulCall, EtcdCall, Failure, HttpRequest, Lookup, Outcome, Record, Records, Response, Script, ServerMode,
    Step, steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use runner::Protocol;
use serde_json::{Value, json};

use crate::judge::consul_http::{RESERVED, path_of};
use crate::judge::etcd_http::{AWKWARD, number};
use crate::judge::http::{base64_text, json_response};

/// A lease ID that a 64-bit float cannot hold.
const LEASE: i64 = 7_587_848_390_000_000_123;

/// The HTTP status with which the server refuses a request.
const SERVER_ERROR: u16 = 500;

/// The address of `web.test`.
const HOST: [u8; 4] = [10, 0, 0, 1];

/// The address of every other name.
const OTHER_HOST: [u8; 4] = [10, 0, 0, 2];

/// Returns HTTP calls, each with the only success that it may report, if there is one.
fn calls() -> Vec<(Step, Option<Outcome>)> {
    let key = || "key".to_owned();
    let refusal = || Answer {
        status: SERVER_ERROR,
        ..json_response(json!({}))
    };
    let unknown_lease = Answer {
        status: 404,
        ..refusal()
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
        (etcd_http(EtcdCall::Prefix(key()), refusal()), None),
        (etcd_http(EtcdCall::Delete(key()), refusal()), None),
        (etcd_http(EtcdCall::Revoke(5), refusal()), None),
        (etcd_http(EtcdCall::KeepAlive(5), unknown_lease.clone()), None),
        (etcd_http(EtcdCall::LeasePut(key(), key(), 5), unknown_lease), None),
        (consul_http(ConsulCall::Get(key()), None, refusal()), None),
        (consul_http(ConsulCall::Deregister(key()), None, refusal()), None),
        (
            consul(ConsulCall::Put(RESERVED.into(), vec![1]), json!(true)),
            Some(Outcome::Flag(true)),
        ),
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

/// Returns the rule that a false success of an HTTP call breaks.
fn broken_rule(step: &Step) -> &'static str {
    match step {
        Step::etcd_http { answer, .. } | Step::consul_http { answer, .. } if answer.status == SERVER_ERROR => {
            "R12: a request that the server refuses gives an error."
        }
        Step::etcd_http { .. } => "R10: the client reports only what the response of etcd confirms.",
        _ => "R11: the client reports only what the response of Consul confirms.",
    }
}

fn reports_no_false_success(case: &Case<'_, Script>) -> Result<(), Violation> {
    let calls = calls();
    for (at, step, response) in case.steps() {
        let (Response::etcd_http((sent, outcome)) | Response::consul_http((sent, outcome))) = response else {
            continue;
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
            return Err(Violation::new(at, expected, format!("{outcome:?}")).rule(broken_rule(step)));
        }
        if let Step::etcd_http {
            call: EtcdCall::LeasePut(key, value, lease),
            ..
        } = step
            && !sent.iter().any(|sent| writes(sent, key, value, *lease))
        {
            let violation = Violation::new(at, "a request with this key, value and lease", Script::show(response));
            return Err(violation.rule("R10: etcd receives the write that the client reports."));
        }
        // A path that is not escaped names another key, which the server then overwrites.
        if let Step::consul_http {
            call: ConsulCall::Put(key, _),
            ..
        } = step
            && *outcome == Outcome::Flag(true)
            && !sent.iter().any(|sent| path_of(sent, &format!("/v1/kv/{key}")).is_ok())
        {
            let violation = Violation::new(at, "a request for this key", Script::show(response));
            return Err(violation.rule("R11: Consul receives the write that the client reports."));
        }
    }
    Ok(())
}

/// Returns a zone in which names that resemble `web.test` have another address.
fn zone() -> Records {
    let others = ["xweb.test", "a.web.test", "web.test.org"].map(|name| (name, OTHER_HOST));
    let all = others.into_iter().chain([("web.test", HOST)]);
    all.map(|(name, address)| (name.to_owned(), Record::Address(address.into())))
        .collect()
}

fn lookup(mode: ServerMode) -> Step {
    name_server(Lookup::A, "web".into(), zone(), mode)
}

/// The property that a lookup of `web` returns no other address than its own, and that the answer
/// to another query is not taken for its own.
fn finds_no_other_address(case: &Case<'_, Script>) -> Result<(), Violation> {
    let host = IpAddr::from(HOST);
    let mut resolves = false;
    for (at, step, response) in case.steps() {
        let found: Vec<IpAddr> = match response {
            Response::addresses(Ok(found)) => found.clone(),
            Response::name_server((_, Ok(found))) => found.iter().map(|endpoint| endpoint.0).collect(),
            Response::name_server((_, Err(Failure::NotFound))) => Vec::new(),
            _ => continue,
        };

        let is_misled = resolves && found.is_empty() && *step == lookup(ServerMode::Foreign);
        if is_misled || found.iter().any(|address| *address != host) {
            let rule = match response {
                Response::addresses(_) => "R8: a lookup never returns the address of another name.",
                _ => "R13: a lookup returns only the addresses that answer its own query.",
            };
            let expected = format!("only {host}, the address of web.test");
            return Err(Violation::new(at, expected, format!("{found:?}")).rule(rule));
        }
        resolves = !found.is_empty();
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

/// Checks those of `scripts` that return.
fn check_if_written(
    property: &mut PropertyRunner<Script>,
    scripts: impl IntoIterator<Item = Vec<Step>>,
    check: fn(&Case<'_, Script>) -> Result<(), Violation>,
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
    property.every(returning, check)
}

/// R12, R10, R11: over the network, neither etcd nor Consul reports success for an ended lease or
/// a refused write, or returns data that the server's response does not confirm.
pub fn http_clients_never_report_false_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = calls().into_iter().map(|(call, _)| vec![call]);
    check_if_written(property, scripts, reports_no_false_success)
}

/// R13, R8: a DNS lookup never returns the address of another name, or the answer to another query.
pub fn dns_lookups_never_return_a_wrong_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        vec![addresses(zone(), "web".into())],
        vec![lookup(ServerMode::Plain), lookup(ServerMode::Foreign)],
        vec![lookup(ServerMode::AdditionalRecords)],
    ];
    check_if_written(property, scripts, finds_no_other_address)
}
