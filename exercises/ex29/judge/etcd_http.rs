//! etcd over HTTP: requests and the decoding of responses.

use crate::judge::PAST_A_BYTE;
use crate::judge::http::{Mismatch, Predicate, base64_text, check_calls, json_response, request, require};
use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, EtcdCall, Failure, HttpRequest, Outcome, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use serde_json::{Value, json};

/// Text with surrounding white space, whose base64 form contains `+`, `/` and padding.
pub const AWKWARD: &str = " A>>>>???🦀\n";

/// Parses a JSON number or a string of digits. The JSON mapping of Protocol Buffers allows both.
pub fn number(value: &Value) -> Option<i64> {
    value.as_i64().or_else(|| value.as_str()?.parse().ok())
}

/// Checks the request and the result of each call.
fn etcd(
    property: &mut PropertyRunner<Script>,
    calls: Vec<(EtcdCall, Answer, Outcome)>,
    predicate: Predicate<'_, EtcdCall>,
) -> Verdict {
    let calls = calls
        .into_iter()
        .map(|(call, answer, expected)| (etcd_http(call, answer), expected));
    check_calls(property, calls.collect(), &|step, sent| {
        let Step::etcd_http { call, .. } = step else {
            return Ok(());
        };
        let (sent, body) = request(sent, "POST")?;
        predicate(call, sent, &body)
    })
}

fn path(sent: &HttpRequest, wanted: &str) -> Result<(), Mismatch> {
    require(sent.target == wanted, "path", wanted, &sent.target)
}

fn field(body: &Value, name: &str, wanted: &str) -> Result<(), Mismatch> {
    let found = body[name].as_str().and_then(|text| BASE64.decode(text).ok());
    // A field that is empty may be left out.
    let left_out = body[name].is_null() && wanted.is_empty();
    let holds = left_out || found.as_deref() == Some(wanted.as_bytes());
    require(
        holds,
        &format!("`{name}`:"),
        format!("{} ({wanted:?} in base64)", base64_text(wanted)),
        &body[name],
    )
}

/// R10: a write sends the key and value in base64, and the lease if there is one.
pub fn etcd_http_put_sends_key_value_and_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let answer = || json_response(json!({ "header": { "revision": "3" } }));
    let calls = vec![
        (
            EtcdCall::Put(text(AWKWARD), AWKWARD.repeat(600)),
            answer(),
            Outcome::Done,
        ),
        (EtcdCall::LeasePut(text("a"), text(""), -5), answer(), Outcome::Done),
        (EtcdCall::Put(text("key"), text("value")), answer(), Outcome::Done),
        (EtcdCall::Put(text("/é/?"), text("")), answer(), Outcome::Done),
        (
            EtcdCall::LeasePut(text("a"), text("10.0.0.1:80"), 7_587_848_390_000_000_001),
            answer(),
            Outcome::Done,
        ),
    ];
    etcd(property, calls, &|call, sent, body| {
        path(sent, "/v3/kv/put")?;
        let (EtcdCall::Put(key, value) | EtcdCall::LeasePut(key, value, _)) = call else {
            return Ok(());
        };
        field(body, "key", key)?;
        field(body, "value", value)?;
        let wanted = match call {
            EtcdCall::LeasePut(.., lease) => *lease,
            _ => 0,
        };
        let lease = if body["lease"].is_null() {
            Some(0)
        } else {
            number(&body["lease"])
        };
        require(lease == Some(wanted), "`lease`:", wanted, &body["lease"])
    })
}

/// R10: `get` requests exactly its key and returns the decoded value, or `None` without `kvs`.
pub fn etcd_http_get_decodes_the_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let found = |key: &str, value: &str| {
        json_response(json!({ "kvs": [{ "key": base64_text(key), "value": base64_text(value) }], "count": "1" }))
    };
    let nothing = || json_response(json!({ "header": { "revision": "3" } }));
    // A value that is empty is left out of the answer.
    let empty = json_response(json!({ "kvs": [{ "key": base64_text("key"), "version": "1" }], "count": "1" }));
    let calls = vec![
        (
            EtcdCall::Get(text("key")),
            found("key", "some value é"),
            Outcome::Value(Some(text("some value é"))),
        ),
        (
            EtcdCall::Get(text(AWKWARD)),
            found(AWKWARD, AWKWARD),
            Outcome::Value(Some(text(AWKWARD))),
        ),
        (EtcdCall::Get(text("other")), nothing(), Outcome::Value(None)),
        (EtcdCall::Get(text("key")), empty, Outcome::Value(Some(String::new()))),
    ];
    etcd(property, calls, &|call, sent, body| {
        path(sent, "/v3/kv/range")?;
        let EtcdCall::Get(key) = call else { return Ok(()) };
        field(body, "key", key)?;
        field(body, "range_end", "")
    })
}

/// R10: `get_prefix` requests the range that ends at the prefix with its last byte increased by 1,
/// and returns every entry.
pub fn etcd_http_get_prefix_requests_the_key_range(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let pairs = json!({ "kvs": [
        { "key": base64_text("/s/a"), "value": base64_text("1") },
        { "key": base64_text("/s/b"), "value": base64_text("2") },
    ], "count": "2" });
    let both = Outcome::Pairs(vec![(text("/s/a"), text("1")), (text("/s/b"), text("2"))]);
    let mut calls = vec![
        (
            EtcdCall::Prefix(text("/s/")),
            json_response(pairs.clone()),
            both.clone(),
        ),
        (EtcdCall::Prefix(text("")), json_response(pairs), both),
        (
            EtcdCall::Prefix(text("az")),
            json_response(json!({})),
            Outcome::Pairs(Vec::new()),
        ),
        (
            EtcdCall::Prefix(text("/é")),
            json_response(json!({ "count": "0" })),
            Outcome::Pairs(Vec::new()),
        ),
    ];
    for prefix in ["¿", "a\u{7f}", "/", "ab=", AWKWARD] {
        let answer = json_response(json!({ "kvs": [{ "key": base64_text(prefix) }], "count": "1" }));
        calls.push((
            EtcdCall::Prefix(text(prefix)),
            answer,
            Outcome::Pairs(vec![(text(prefix), text(""))]),
        ));
    }
    let many: Vec<_> = (0..PAST_A_BYTE)
        .map(|key| (format!("k{key:03}"), "x".repeat(180)))
        .collect();
    let entries: Vec<_> = many
        .iter()
        .map(|(key, value)| json!({ "key": base64_text(key), "value": base64_text(value) }))
        .collect();
    calls.push((
        EtcdCall::Prefix(text("k")),
        json_response(json!({ "kvs": entries, "count": "257" })),
        Outcome::Pairs(many),
    ));
    etcd(property, calls, &|call, sent, body| {
        path(sent, "/v3/kv/range")?;
        let EtcdCall::Prefix(prefix) = call else { return Ok(()) };
        // etcd 3.4.16 answers 400 to an empty key; see `RangeRequest` in its `rpc.proto`.
        if prefix.is_empty() {
            return field(body, "key", "\0").and(field(body, "range_end", "\0"));
        }
        field(body, "key", prefix)?;
        let mut end = prefix.clone().into_bytes();
        if let Some(last) = end.last_mut() {
            *last += 1;
        }
        let found = body["range_end"].as_str().and_then(|found| BASE64.decode(found).ok());
        require(
            found.as_ref() == Some(&end),
            "`range_end`:",
            json!(BASE64.encode(&end)),
            &body["range_end"],
        )
    })
}

/// R10: lease calls send and decode 64-bit numbers, and an ended lease gives `LeaseNotFound`.
pub fn etcd_http_grants_renews_and_revokes_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    // A 64-bit float cannot hold this ID.
    let id = 7_587_848_390_000_000_123_i64;
    let alive = json_response(json!({ "result": { "ID": id.to_string(), "TTL": "30" } }));
    let over = json_response(json!({ "result": { "ID": id.to_string() } }));
    let unknown = Answer {
        status: 404,
        body: json!({ "code": 5, "message": "etcdserver: requested lease not found" }).to_string(),
        chunked: false,
    };
    let no_lease = Outcome::Failed(Failure::LeaseNotFound);
    let calls = vec![
        (
            EtcdCall::Grant(30),
            json_response(json!({ "ID": id.to_string(), "TTL": "30" })),
            Outcome::Id(id),
        ),
        (EtcdCall::KeepAlive(id), alive, Outcome::Done),
        (EtcdCall::KeepAlive(id), unknown.clone(), no_lease.clone()),
        (
            EtcdCall::KeepAlive(5),
            json_response(json!({ "result": { "ID": "5", "TTL": "1" } })),
            Outcome::Done,
        ),
        (
            EtcdCall::Grant(1),
            json_response(json!({ "ID": "5", "TTL": "2" })),
            Outcome::Id(5),
        ),
        (
            EtcdCall::Grant(1 << 32),
            json_response(json!({ "ID": "5", "TTL": "4294967296" })),
            Outcome::Id(5),
        ),
        (EtcdCall::KeepAlive(id + 1), over, no_lease.clone()),
        (
            EtcdCall::Revoke(id),
            json_response(json!({ "header": {} })),
            Outcome::Done,
        ),
        (EtcdCall::Revoke(id + 1), unknown.clone(), no_lease.clone()),
        (EtcdCall::LeasePut("k".to_owned(), "v".to_owned(), 5), unknown, no_lease),
    ];
    etcd(property, calls, &|call, sent, body| {
        let (target, name, wanted) = match call {
            EtcdCall::Grant(ttl) => ("/v3/lease/grant", "TTL", *ttl),
            EtcdCall::KeepAlive(lease) => ("/v3/lease/keepalive", "ID", *lease),
            EtcdCall::Revoke(lease) => ("/v3/lease/revoke", "ID", *lease),
            _ => return Ok(()),
        };
        path(sent, target)?;
        require(
            number(&body[name]) == Some(wanted),
            &format!("`{name}`:"),
            wanted,
            &body[name],
        )
    })
}

/// R10: `delete` sends exactly its key and returns whether etcd deleted it.
pub fn etcd_http_delete_returns_whether_the_key_existed(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = vec![
        (
            EtcdCall::Delete("key".to_owned()),
            json_response(json!({ "deleted": "1" })),
            Outcome::Flag(true),
        ),
        (
            EtcdCall::Delete("a/b/".to_owned()),
            json_response(json!({ "header": {} })),
            Outcome::Flag(false),
        ),
    ];
    etcd(property, calls, &|call, sent, body| {
        path(sent, "/v3/kv/deleterange")?;
        let EtcdCall::Delete(key) = call else { return Ok(()) };
        field(body, "key", key)?;
        field(body, "range_end", "")
    })
}
