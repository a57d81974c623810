//! etcd's v3 interface as JSON over HTTP: keys and values are base64 (RFC 4648), 64-bit numbers may
//! be strings.

use super::KeyValues;
use crate::error::EtcdError;
use crate::http::{Request, send};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};
use std::time::Duration;

/// The HTTP status for gRPC's `NOT_FOUND`, returned for example for an unknown lease.
const NOT_FOUND: u16 = 404;

/// A server's endpoints.
pub(crate) struct Gateway {
    endpoints: Vec<String>,
    timeout: Duration,
}

/// Returns the exclusive `range_end` for a prefix query. If there is no upper bound, returns `[0]`,
/// which etcd treats as unbounded.
fn end(prefix: &str) -> Vec<u8> {
    let mut end = prefix.as_bytes().to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return end;
        }
    }
    vec![0]
}

/// Decodes a base64 response field as UTF-8.
fn text(value: &Value) -> Result<String, EtcdError> {
    // The gateway omits empty values.
    let bytes = BASE64_STANDARD.decode(value.as_str().unwrap_or_default());
    let text = bytes.ok().and_then(|bytes| String::from_utf8(bytes).ok());
    text.ok_or(EtcdError::ConnectionFailed)
}

/// Reads an integer given as a JSON number or string. Returns 0 if it is missing or invalid.
fn number(value: &Value) -> i64 {
    let written = value.as_str().and_then(|text| text.parse().ok());
    value.as_i64().or(written).unwrap_or_default()
}

impl Gateway {
    pub(crate) fn new(endpoints: Vec<String>, timeout: Duration) -> Self {
        Self { endpoints, timeout }
    }

    /// Posts `body` to each endpoint in turn until one responds.
    async fn ask(&self, path: &str, body: Value) -> Result<Value, EtcdError> {
        let body = body.to_string();
        let request = Request {
            method: "POST",
            target: path,
            headers: &[("Content-Type", "application/json")],
            body: body.as_bytes(),
        };
        let mut failure = EtcdError::ConnectionFailed;
        for endpoint in &self.endpoints {
            match send(endpoint, &request, self.timeout).await {
                Ok(answer) if answer.status == 200 => {
                    return serde_json::from_slice(&answer.body).map_err(|_| EtcdError::ConnectionFailed);
                }
                Ok(answer) => return Err(EtcdError::Refused(answer.status)),
                Err(why) => failure = why.into(),
            }
        }
        Err(failure)
    }

    /// Sends a lease request, mapping status 404 to `LeaseNotFound`.
    async fn ask_lease(&self, path: &str, lease: i64) -> Result<Value, EtcdError> {
        match self.ask(path, json!({ "ID": lease })).await {
            Err(EtcdError::Refused(NOT_FOUND)) => Err(EtcdError::LeaseNotFound),
            answer => answer,
        }
    }
}

impl KeyValues for Gateway {
    async fn put(&self, key: &str, value: &str, lease: Option<i64>) -> Result<(), EtcdError> {
        let mut body = json!({ "key": BASE64_STANDARD.encode(key), "value": BASE64_STANDARD.encode(value) });
        if let Some(lease) = lease {
            body["lease"] = json!(lease);
        }
        match self.ask("/v3/kv/put", body).await {
            Err(EtcdError::Refused(NOT_FOUND)) if lease.is_some() => Err(EtcdError::LeaseNotFound),
            answer => answer.map(drop),
        }
    }

    async fn range(&self, key: &str, prefix: bool) -> Result<Vec<(String, String)>, EtcdError> {
        // etcd rejects an empty key, so a query for all keys starts at `\0`.
        let first = if prefix && key.is_empty() { "\0" } else { key };
        let mut body = json!({ "key": BASE64_STANDARD.encode(first) });
        if prefix {
            body["range_end"] = json!(BASE64_STANDARD.encode(end(key)));
        }
        let answer = self.ask("/v3/kv/range", body).await?;
        let found = answer["kvs"].as_array().map(Vec::as_slice).unwrap_or_default();
        let pair = |found: &Value| Ok((text(&found["key"])?, text(&found["value"])?));
        found.iter().map(pair).collect()
    }

    async fn delete(&self, key: &str) -> Result<bool, EtcdError> {
        let body = json!({ "key": BASE64_STANDARD.encode(key) });
        let answer = self.ask("/v3/kv/deleterange", body).await?;
        Ok(number(&answer["deleted"]) > 0)
    }

    async fn grant(&self, ttl: i64) -> Result<i64, EtcdError> {
        let answer = self.ask("/v3/lease/grant", json!({ "TTL": ttl })).await?;
        match number(&answer["ID"]) {
            0 => Err(EtcdError::ConnectionFailed),
            lease => Ok(lease),
        }
    }

    async fn keep_alive(&self, lease: i64) -> Result<(), EtcdError> {
        let answer = self.ask_lease("/v3/lease/keepalive", lease).await?;
        // etcd reports an expired lease with a TTL of 0.
        match number(&answer["result"]["TTL"]) {
            0 => Err(EtcdError::LeaseNotFound),
            _ => Ok(()),
        }
    }

    async fn revoke(&self, lease: i64) -> Result<(), EtcdError> {
        self.ask_lease("/v3/lease/revoke", lease).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_ends_before_its_successor() {
        assert_eq!(end("/services/"), b"/services0");
        assert_eq!(end(""), [0]);
    }

    #[test]
    fn numbers_may_be_strings() {
        assert_eq!(
            [json!("7"), json!(7), Value::Null].map(|value| number(&value)),
            [7, 7, 0]
        );
    }
}
