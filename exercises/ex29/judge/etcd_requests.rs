//! Decodes and checks the requests of the etcd client.

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{EtcdCall, HttpRequest, Step};
use serde_json::{Value, json};

use crate::judge::http::{Mismatch, json_body, only_request, require};

/// The lease ID that means no lease.
const NO_LEASE: i64 = 0;

/// Checks that an etcd call sends exactly the request that R10 describes.
pub fn check_etcd_request(step: &Step, requests: &[HttpRequest]) -> Result<(), Mismatch> {
    let Step::etcd_http { call, .. } = step else {
        return Ok(());
    };
    let request = only_request(requests, "POST")?;
    let body = json_body(request)?;

    let path = path_of(call);
    require(request.target == path, "path", path, &request.target)?;

    match call {
        EtcdCall::Put(key, value) => check_write(&body, key, value, NO_LEASE),
        EtcdCall::LeasePut(key, value, lease) => check_write(&body, key, value, *lease),
        EtcdCall::Get(key) | EtcdCall::Delete(key) => check_range(&body, key.as_bytes(), b""),
        // etcd 3.4.16 answers 400 to an empty key; see `RangeRequest` in its `rpc.proto`.
        EtcdCall::Prefix(prefix) if prefix.is_empty() => check_range(&body, b"\0", b"\0"),
        EtcdCall::Prefix(prefix) => check_range(&body, prefix.as_bytes(), &range_end(prefix)),
        EtcdCall::Grant(ttl) => check_number(&body, "TTL", *ttl),
        EtcdCall::KeepAlive(lease) | EtcdCall::Revoke(lease) => check_number(&body, "ID", *lease),
    }
}

fn path_of(call: &EtcdCall) -> &'static str {
    match call {
        EtcdCall::Put(..) | EtcdCall::LeasePut(..) => "/v3/kv/put",
        EtcdCall::Get(_) | EtcdCall::Prefix(_) => "/v3/kv/range",
        EtcdCall::Delete(_) => "/v3/kv/deleterange",
        EtcdCall::Grant(_) => "/v3/lease/grant",
        EtcdCall::KeepAlive(_) => "/v3/lease/keepalive",
        EtcdCall::Revoke(_) => "/v3/lease/revoke",
    }
}

/// Returns `prefix` with its last byte increased by 1. No byte of UTF-8 text is 255.
fn range_end(prefix: &str) -> Vec<u8> {
    let mut end = prefix.as_bytes().to_vec();
    if let Some(last_byte) = end.last_mut() {
        *last_byte += 1;
    }
    end
}

/// Checks the body of a request that writes `value` to `key`.
fn check_write(body: &Value, key: &str, value: &str, lease: i64) -> Result<(), Mismatch> {
    check_bytes(body, "key", key.as_bytes())?;
    check_bytes(body, "value", value.as_bytes())?;
    check_number(body, "lease", lease)
}

/// Checks the body of a request for the keys from `key` up to `range_end`. An empty `range_end`
/// means only `key` itself.
fn check_range(body: &Value, key: &[u8], range_end: &[u8]) -> Result<(), Mismatch> {
    check_bytes(body, "key", key)?;
    check_bytes(body, "range_end", range_end)
}

/// Checks that `field` of `body` has the `expected` bytes in base64.
fn check_bytes(body: &Value, field: &str, expected: &[u8]) -> Result<(), Mismatch> {
    let holds = decode_bytes(&body[field]).as_deref() == Some(expected);

    let as_text = String::from_utf8_lossy(expected);
    let description = format!("{} ({as_text:?} in base64)", json!(BASE64.encode(expected)));
    require(holds, &format!("`{field}`:"), description, &body[field])
}

/// Checks that `field` of `body` has the `expected` number.
fn check_number(body: &Value, field: &str, expected: i64) -> Result<(), Mismatch> {
    let holds = decode_number(&body[field]) == Some(expected);
    require(holds, &format!("`{field}`:"), expected, &body[field])
}

/// Decodes a field in base64. A field that is left out is empty.
fn decode_bytes(field: &Value) -> Option<Vec<u8>> {
    match field {
        Value::Null => Some(Vec::new()),
        Value::String(text) => BASE64.decode(text).ok(),
        _ => None,
    }
}

/// Decodes a number or a string of digits, both of which the JSON mapping of Protocol Buffers
/// allows. A field that is left out is 0.
fn decode_number(field: &Value) -> Option<i64> {
    match field {
        Value::Null => Some(0),
        Value::String(digits) => digits.parse().ok(),
        _ => field.as_i64(),
    }
}

/// Returns whether `request` is about the keys, the value and the lease of `call`. This is more
/// lenient than [`check_etcd_request`]: a request fails only if its success would be false.
pub fn is_etcd_request_for(call: &EtcdCall, request: &HttpRequest) -> bool {
    let body: Value = serde_json::from_str(&request.body).unwrap_or_default();

    match call {
        EtcdCall::Put(key, value) => has_entry(&body, key, value),
        EtcdCall::LeasePut(key, value, lease) => {
            has_entry(&body, key, value) && check_number(&body, "lease", *lease).is_ok()
        }
        EtcdCall::Prefix(prefix) => covers_prefix(&body, prefix),
        EtcdCall::Get(key) => !names_another_key(&body, key),
        EtcdCall::Delete(key) => {
            let has_range = decode_bytes(&body["range_end"]).is_some_and(|end| !end.is_empty());
            !names_another_key(&body, key) && !has_range
        }
        EtcdCall::KeepAlive(lease) | EtcdCall::Revoke(lease) => {
            decode_number(&body["ID"]).is_none_or(|id| id == *lease || id == NO_LEASE)
        }
        EtcdCall::Grant(_) => true,
    }
}

/// Returns whether `body` has this `key` and this `value`.
fn has_entry(body: &Value, key: &str, value: &str) -> bool {
    check_bytes(body, "key", key.as_bytes()).is_ok() && check_bytes(body, "value", value.as_bytes()).is_ok()
}

/// Returns whether `body` has a valid key other than `key`. etcd would refuse an invalid key.
fn names_another_key(body: &Value, key: &str) -> bool {
    let sent_key = decode_bytes(&body["key"]).unwrap_or_default();
    !sent_key.is_empty() && sent_key != key.as_bytes()
}

/// Returns whether the range of `body` includes the keys that start with `prefix`. A wider range is
/// safe if the client filters the keys.
fn covers_prefix(body: &Value, prefix: &str) -> bool {
    let start = decode_bytes(&body["key"]).unwrap_or_default();
    let end = decode_bytes(&body["range_end"]).unwrap_or_default();

    let is_unbounded = end == [0];
    let late_key = format!("{prefix}🦀").into_bytes();
    start.as_slice() <= prefix.as_bytes() && (is_unbounded || end > late_key)
}
