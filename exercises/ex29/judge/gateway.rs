//! etcd over HTTP: what a client sends, and what it makes of the answers.

use crate::judge::network::{Predicate, coded, compare, request, says};
use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, EtcdCall, Failure, Outcome, Response, Script, Sent, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use serde_json::{Value, json};

/// A number, or one in a string: JSON of Protocol Buffers allows both.
fn number(value: &Value) -> Option<i64> {
    value.as_i64().or_else(|| value.as_str()?.parse().ok())
}

/// Sends such calls to an etcd, and looks at the requests and at what came back.
fn etcd(
    property: &mut PropertyRunner<Script>,
    calls: Vec<(EtcdCall, Answer, Outcome)>,
    predicate: Predicate<'_, EtcdCall>,
) -> Verdict {
    let right: Vec<Outcome> = calls.iter().map(|(.., right)| right.clone()).collect();
    let scripts = calls.into_iter().map(|(call, answer, _)| vec![etcd_http(call, answer)]);
    let scripts: Vec<Vec<Step>> = scripts.collect();
    let all = scripts.clone();
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::etcd_http { call, .. }, Response::etcd_http((sent, outcome))) = (step, seen) else {
                continue;
            };
            let known = all.iter().position(|script| script[0] == *step);
            let checked = request(sent, "POST").and_then(|(sent, body)| predicate(call, sent, &body));
            checked.map_err(|text| Violation::at(at, text))?;
            compare(at, outcome, known.map(|known| &right[known]))?;
        }
        Ok(())
    })
}

fn path(sent: &Sent, wanted: &str) -> Result<(), String> {
    if sent.target == wanted {
        Ok(())
    } else {
        Err(format!("the request goes to {}, it must go to {wanted}", sent.target))
    }
}

fn field(body: &Value, name: &str, wanted: &str) -> Result<(), String> {
    let found = body[name].as_str().and_then(|text| BASE64.decode(text).ok());
    // A field that is empty may be left out.
    let left_out = body[name].is_null() && wanted.is_empty();
    if left_out || found.as_deref() == Some(wanted.as_bytes()) {
        return Ok(());
    }
    Err(format!("`{name}` is {}, it must be {wanted:?} in base64", body[name]))
}

/// R10: over HTTP, etcd is sent key and value in base64, and the lease if there is one.
pub fn etcd_is_asked_to_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let answer = || says(json!({ "header": { "revision": "3" } }));
    let calls = vec![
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
        if lease == Some(wanted) {
            return Ok(());
        }
        Err(format!("`lease` is {}, it must be {wanted}", body["lease"]))
    })
}

/// R10: over HTTP, `get` asks etcd for the key alone; an answer without keys is `None`.
pub fn etcd_is_asked_to_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let found =
        |key: &str, value: &str| says(json!({ "kvs": [{ "key": coded(key), "value": coded(value) }], "count": "1" }));
    let nothing = || says(json!({ "header": { "revision": "3" } }));
    // A value that is empty is left out of the answer.
    let empty = says(json!({ "kvs": [{ "key": coded("key"), "version": "1" }], "count": "1" }));
    let calls = vec![
        (
            EtcdCall::Get(text("key")),
            found("key", "some value é"),
            Outcome::Value(Some(text("some value é"))),
        ),
        (EtcdCall::Get(text("other")), nothing(), Outcome::Value(None)),
        (EtcdCall::Get(text("key")), empty, Outcome::Value(Some(String::new()))),
    ];
    etcd(property, calls, &|call, sent, body| {
        path(sent, "/v3/kv/range")?;
        let EtcdCall::Get(key) = call else { return Ok(()) };
        field(body, "key", key)?;
        field(body, "range_end", "").map_err(|_| "`range_end` asks for more than the key".to_owned())
    })
}

/// R10: over HTTP, a prefix is the range of keys that ends where its last byte is one larger.
pub fn etcd_is_asked_for_prefixes(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let pairs = json!({ "kvs": [
        { "key": coded("/s/a"), "value": coded("1") },
        { "key": coded("/s/b"), "value": coded("2") },
    ], "count": "2" });
    let both = Outcome::Pairs(vec![(text("/s/a"), text("1")), (text("/s/b"), text("2"))]);
    let calls = vec![
        (EtcdCall::Prefix(text("/s/")), says(pairs.clone()), both.clone()),
        (EtcdCall::Prefix(text("")), says(pairs), both),
        (
            EtcdCall::Prefix(text("az")),
            says(json!({})),
            Outcome::Pairs(Vec::new()),
        ),
        (
            EtcdCall::Prefix(text("/é")),
            says(json!({ "count": "0" })),
            Outcome::Pairs(Vec::new()),
        ),
    ];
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
        if found.as_ref() == Some(&end) {
            return Ok(());
        }
        Err(format!(
            "`range_end` is {}, it must be the prefix with its last byte one larger: {:?} in base64",
            body["range_end"],
            BASE64.encode(end)
        ))
    })
}

/// R10: over HTTP, leases are granted, kept alive and revoked; their ids are 64-bit numbers, in answers as strings.
pub fn etcd_is_asked_for_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = 7_587_848_390_000_000_123_i64;
    let alive = says(json!({ "result": { "ID": id.to_string(), "TTL": "30" } }));
    let over = says(json!({ "result": { "ID": id.to_string() } }));
    let unknown = Answer {
        status: 404,
        body: json!({ "code": 5, "message": "etcdserver: requested lease not found" }).to_string(),
        chunked: false,
    };
    let no_lease = Outcome::Failed(Failure::LeaseNotFound);
    let calls = vec![
        (
            EtcdCall::Grant(30),
            says(json!({ "ID": id.to_string(), "TTL": "30" })),
            Outcome::Id(id),
        ),
        (EtcdCall::KeepAlive(id), alive, Outcome::Done),
        (EtcdCall::KeepAlive(id + 1), over, no_lease.clone()),
        (EtcdCall::Revoke(id), says(json!({ "header": {} })), Outcome::Done),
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
        if number(&body[name]) == Some(wanted) {
            return Ok(());
        }
        Err(format!("`{name}` is {}, it must be {wanted}", body[name]))
    })
}

/// R10: over HTTP, `delete` tells whether etcd had something to delete.
pub fn etcd_tells_what_it_deleted(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = vec![
        (
            EtcdCall::Delete("key".to_owned()),
            says(json!({ "deleted": "1" })),
            Outcome::Flag(true),
        ),
        (
            EtcdCall::Delete("other".to_owned()),
            says(json!({ "header": {} })),
            Outcome::Flag(false),
        ),
    ];
    etcd(property, calls, &|call, sent, body| {
        path(sent, "/v3/kv/deleterange")?;
        let EtcdCall::Delete(key) = call else { return Ok(()) };
        field(body, "key", key)?;
        field(body, "range_end", "").map_err(|_| "`range_end` deletes more than the key".to_owned())
    })
}
