//! etcd over HTTP: the request of each call, and the decoding of its response.

use ex29_protocol::{Answer, EtcdCall, Failure, Outcome, Script};
use judge::{PropertyRunner, Verdict};
use serde_json::json;

use crate::judge::PAST_A_BYTE;
use crate::judge::etcd_requests::check_etcd_request;
use crate::judge::http::*;

/// Returns the response that has only a header, as etcd's has if all other fields are empty.
fn empty_response() -> Answer {
    json_response(json!({ "header": { "revision": "3" } }))
}

/// R10: a write sends the key and value in base64, and the lease if there is one.
pub fn etcd_http_put_sends_key_value_and_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_value = AWKWARD_TEXT.repeat(600);
    let negative_lease = -5;
    let calls = [
        EtcdCall::Put("key".into(), "value".into()),
        EtcdCall::Put("/é/?".into(), String::new()),
        EtcdCall::Put(AWKWARD_TEXT.into(), long_value),
        EtcdCall::LeasePut("a".into(), String::new(), negative_lease),
        EtcdCall::LeasePut("a".into(), "10.0.0.1:80".into(), LARGE_LEASE),
    ];

    let exchanges = calls.map(|call| Exchange::etcd(call, empty_response(), Outcome::Done));
    check_exchanges(property, &exchanges, check_etcd_request)
}

/// R10: `get` requests exactly its key and returns the decoded value, or `None` without `kvs`.
pub fn etcd_http_get_decodes_the_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut exchanges = Vec::new();
    for (key, value) in [("key", "some value é"), (AWKWARD_TEXT, AWKWARD_TEXT), ("key", "")] {
        let answer = range_response(&[(key, value)]);
        let found = Outcome::Value(Some(value.into()));
        exchanges.push(Exchange::etcd(EtcdCall::Get(key.into()), answer, found));
    }

    let missing_key = EtcdCall::Get("other".into());
    exchanges.push(Exchange::etcd(missing_key, empty_response(), Outcome::Value(None)));
    check_exchanges(property, &exchanges, check_etcd_request)
}

/// Returns a `get_prefix` for which etcd finds `entries`, which must be sorted.
fn prefix_finds(prefix: &str, entries: Vec<(String, String)>) -> Exchange {
    let answer = range_response(&entries);
    Exchange::etcd(EtcdCall::Prefix(prefix.into()), answer, Outcome::Pairs(entries))
}

/// R10: `get_prefix` requests the range that ends at the prefix with its last byte increased by 1,
/// and returns every entry.
pub fn etcd_http_get_prefix_requests_the_key_range(property: &mut PropertyRunner<Script>) -> Verdict {
    let two_entries = vec![("/s/a".into(), "1".into()), ("/s/b".into(), "2".into())];
    let mut exchanges = vec![prefix_finds("/s/", two_entries.clone()), prefix_finds("", two_entries)];

    for (prefix, body_without_kvs) in [("az", json!({})), ("/é", json!({ "count": "0" }))] {
        let call = EtcdCall::Prefix(prefix.into());
        exchanges.push(Exchange::etcd(
            call,
            json_response(body_without_kvs),
            Outcome::Pairs(Vec::new()),
        ));
    }

    // The range of the first two prefixes ends in bytes that are not valid UTF-8.
    for prefix in ["¿", "a\u{7f}", "/", "ab=", AWKWARD_TEXT] {
        let entry_without_value = (prefix.to_owned(), String::new());
        exchanges.push(prefix_finds(prefix, vec![entry_without_value]));
    }

    let value_bytes = 180;
    exchanges.push(prefix_finds("k", numbered_entries(PAST_A_BYTE, value_bytes)));
    check_exchanges(property, &exchanges, check_etcd_request)
}

/// Returns a `grant_lease` of `ttl` seconds, for which etcd grants the lease `id`.
fn grant_returns(ttl: i64, id: i64) -> Exchange {
    /// etcd raises a shorter lifetime to this number of seconds.
    const MIN_TTL: i64 = 2;

    let granted = json!({ "ID": id.to_string(), "TTL": ttl.max(MIN_TTL).to_string() });
    Exchange::etcd(EtcdCall::Grant(ttl), json_response(granted), Outcome::Id(id))
}

/// Returns a `keep_alive` of the lease `id`, after which the lease has `ttl` seconds left.
fn renewal_leaves(id: i64, ttl: i64) -> Exchange {
    let renewed = json!({ "result": { "ID": id.to_string(), "TTL": ttl.to_string() } });
    Exchange::etcd(EtcdCall::KeepAlive(id), json_response(renewed), Outcome::Done)
}

/// Returns `call` with the 404 that etcd gives for an unknown lease.
fn names_unknown_lease(call: EtcdCall) -> Exchange {
    let answer = text_response(
        NOT_FOUND,
        r#"{"code":5,"message":"etcdserver: requested lease not found"}"#,
    );
    Exchange::etcd(call, answer, Outcome::Failed(Failure::LeaseNotFound))
}

/// R10: lease calls send and decode 64-bit numbers, and an ended lease gives `LeaseNotFound`.
pub fn etcd_http_grants_renews_and_revokes_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    const SMALL_LEASE: i64 = 5;
    const ENDED_LEASE: i64 = LARGE_LEASE + 1;
    const PAST_U32: i64 = 1 << 32;

    let without_ttl = json_response(json!({ "result": { "ID": ENDED_LEASE.to_string() } }));
    let lease_calls = [
        grant_returns(30, LARGE_LEASE),
        grant_returns(1, SMALL_LEASE),
        grant_returns(PAST_U32, SMALL_LEASE),
        renewal_leaves(LARGE_LEASE, 30),
        renewal_leaves(SMALL_LEASE, 1),
        Exchange::etcd(
            EtcdCall::KeepAlive(ENDED_LEASE),
            without_ttl,
            Outcome::Failed(Failure::LeaseNotFound),
        ),
        Exchange::etcd(EtcdCall::Revoke(LARGE_LEASE), empty_response(), Outcome::Done),
        names_unknown_lease(EtcdCall::KeepAlive(LARGE_LEASE)),
        names_unknown_lease(EtcdCall::Revoke(ENDED_LEASE)),
    ];
    // `etcd_http_put_sends_key_value_and_lease` checks the request of a write.
    let write = names_unknown_lease(EtcdCall::LeasePut("k".into(), "v".into(), SMALL_LEASE));

    let verdict = check_exchanges(property, &lease_calls, check_etcd_request);
    verdict.and_then(|| check_exchanges(property, &[write], any_requests))
}

/// R10: `delete` sends exactly its key and returns whether etcd deleted it.
pub fn etcd_http_delete_returns_whether_the_key_existed(property: &mut PropertyRunner<Script>) -> Verdict {
    let one_deleted = json_response(json!({ "deleted": "1" }));
    let exchanges = [
        Exchange::etcd(EtcdCall::Delete("key".into()), one_deleted, Outcome::Flag(true)),
        Exchange::etcd(EtcdCall::Delete("a/b/".into()), empty_response(), Outcome::Flag(false)),
    ];
    check_exchanges(property, &exchanges, check_etcd_request)
}
