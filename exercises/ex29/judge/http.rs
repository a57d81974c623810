//! The parts that the checks of both HTTP clients share.

use std::fmt::Display;

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, ConsulCall, EtcdCall, HttpRequest, Outcome, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use serde_json::{Value, json};

pub const OK: u16 = 200;
pub const BAD_REQUEST: u16 = 400;
pub const FORBIDDEN: u16 = 403;
pub const NOT_FOUND: u16 = 404;
pub const REQUEST_TIMEOUT: u16 = 408;
pub const INTERNAL_ERROR: u16 = 500;
pub const UNAVAILABLE: u16 = 503;

/// Text with surrounding white space, whose base64 form contains `+`, `/` and padding.
pub const AWKWARD_TEXT: &str = " A>>>>???🦀\n";
/// A name with characters that need escaping in a path.
pub const RESERVED_NAME: &str = "A?b#c%41+d\t€";
/// A lease ID that a 64-bit float cannot hold.
pub const LARGE_LEASE: i64 = 7_587_848_390_000_000_123;
/// Bytes that are not valid UTF-8.
pub const BINARY_VALUE: [u8; 3] = [0, 159, 255];

/// Returns a response with a `Content-Length`.
pub fn text_response(status: u16, body: &str) -> Answer {
    Answer {
        status,
        body: body.to_owned(),
        chunked: false,
    }
}

/// Returns a response with status 200 and this JSON body.
pub fn json_response(body: Value) -> Answer {
    text_response(OK, &body.to_string())
}

/// Returns `answer` with a body that is sent in chunks.
pub fn chunked(answer: Answer) -> Answer {
    Answer {
        chunked: true,
        ..answer
    }
}

/// Returns `text` as a JSON string in base64.
pub fn base64_text(text: &str) -> Value {
    json!(BASE64.encode(text))
}

/// Returns etcd's response to a read that finds these keys and values. As etcd does, the response
/// leaves out an empty value.
pub fn range_response(entries: &[(impl AsRef<str>, impl AsRef<str>)]) -> Answer {
    let mut encoded_entries = Vec::new();
    for (key, value) in entries {
        let mut entry = json!({ "key": base64_text(key.as_ref()), "version": "1" });
        if !value.as_ref().is_empty() {
            entry["value"] = base64_text(value.as_ref());
        }
        encoded_entries.push(entry);
    }
    json_response(json!({ "kvs": encoded_entries, "count": entries.len().to_string() }))
}

/// Returns `count` sorted keys that start with `k`, each with a value of `value_bytes` bytes.
pub fn numbered_entries(count: u16, value_bytes: usize) -> Vec<(String, String)> {
    let entry = |number| (format!("k{number:04}"), "x".repeat(value_bytes));
    (0..count).map(entry).collect()
}

/// Returns Consul's response to a `kv_get` of `key`. As in Consul, an empty value is null.
pub fn kv_response(key: &str, value: &[u8]) -> Answer {
    let encoded_value = (!value.is_empty()).then(|| BASE64.encode(value));
    json_response(json!([{ "Key": key, "Value": encoded_value, "Flags": 0 }]))
}

/// A call with the server's response, and the outcome that the call must have.
pub struct Exchange {
    step: Step,
    outcome: Outcome,
}

impl Exchange {
    pub fn etcd(call: EtcdCall, answer: Answer, outcome: Outcome) -> Self {
        Self {
            step: etcd_http(call, answer),
            outcome,
        }
    }

    /// Returns an exchange with a Consul client that has no token.
    pub fn consul(call: ConsulCall, answer: Answer, outcome: Outcome) -> Self {
        Self {
            step: consul_http(call, None, answer),
            outcome,
        }
    }
}

/// The expected and the actual form of a part of a request.
pub struct Mismatch {
    expected: String,
    actual: String,
}

/// Checks the requests that a step has sent.
pub type RequestCheck = fn(&Step, &[HttpRequest]) -> Result<(), Mismatch>;

/// The [`RequestCheck`] of a check that is only about outcomes.
pub fn any_requests(_: &Step, _: &[HttpRequest]) -> Result<(), Mismatch> {
    Ok(())
}

/// Unless `holds`, reports that `subject` is `actual` in place of `expected`.
pub fn require(holds: bool, subject: &str, expected: impl Display, actual: impl Display) -> Result<(), Mismatch> {
    if holds {
        return Ok(());
    }
    Err(Mismatch {
        expected: format!("{subject} {expected}"),
        actual: format!("{subject} {actual}"),
    })
}

/// Checks that `requests` are exactly one valid request with this `method`, and returns it.
pub fn only_request<'a>(requests: &'a [HttpRequest], method: &str) -> Result<&'a HttpRequest, Mismatch> {
    require(requests.len() == 1, "requests sent:", 1, requests.len())?;
    let request = &requests[0];

    // RFC 9112, section 3.2; enforced by etcd 3.4.16 and Consul 1.7.3.
    require(
        !request.lacks_host,
        "an HTTP/1.1 request",
        "with `Host`",
        "without `Host`",
    )?;
    require(request.method == method, "method", method, &request.method)?;
    Ok(request)
}

/// Checks that the body of `request` is JSON, and returns the parsed body.
pub fn json_body(request: &HttpRequest) -> Result<Value, Mismatch> {
    let body: Value = serde_json::from_str(&request.body).unwrap_or_default();
    if body.is_null() {
        return Err(Mismatch {
            expected: "a JSON body of `Content-Length` bytes".into(),
            actual: format!("the body {:?}", request.body),
        });
    }
    Ok(body)
}

/// Makes the call of each exchange, and checks its requests and its outcome. Nothing is shrunk,
/// because the expected outcome depends on the whole response.
pub fn check_exchanges(
    property: &mut PropertyRunner<Script>,
    exchanges: &[Exchange],
    check_requests: RequestCheck,
) -> Verdict {
    let mut verdict = Verdict::Passed;
    for exchange in exchanges {
        let script = [exchange.step.clone()];
        let is_right = |case: &Case<'_, Script>| check_exchange(case, &exchange.outcome, check_requests);
        verdict = verdict.and_then(|| property.every(shrink::never([script]), is_right));
    }
    verdict
}

/// Checks that the HTTP call of `case` sends the right requests and has the `expected` outcome.
fn check_exchange(case: &Case<'_, Script>, expected: &Outcome, check_requests: RequestCheck) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Response::etcd_http((requests, actual)) | Response::consul_http((requests, actual))) = response else {
            continue;
        };

        if let Err(mismatch) = check_requests(step, requests) {
            return Err(Violation::new(at, mismatch.expected, mismatch.actual));
        }
        if actual != expected {
            return Err(Violation::new(at, describe(expected), describe(actual)));
        }
    }
    Ok(())
}

/// Describes an outcome. A list starts with its length, because a report may cut the list short.
fn describe(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Pairs(entries) => format!("{} entries: {outcome:?}", entries.len()),
        Outcome::Instances(instances) => format!("{} instances: {outcome:?}", instances.len()),
        _ => format!("{outcome:?}"),
    }
}
