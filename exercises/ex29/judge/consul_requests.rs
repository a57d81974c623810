//! Decodes and checks the requests of the Consul client.

use ex29_protocol::{CheckConfig, ConsulCall, HttpRequest, Instance, Step};
use serde_json::{Value, json};

use crate::judge::http::{Mismatch, json_body, only_request, require};

/// The forms of the query parameter that asks for only the passing instances.
const PASSING_PARAMETERS: [&str; 3] = ["passing", "passing=true", "passing=1"];

/// Checks that a Consul call sends exactly the request that R11 describes.
pub fn check_consul_request(step: &Step, requests: &[HttpRequest]) -> Result<(), Mismatch> {
    let Step::consul_http { call, .. } = step else {
        return Ok(());
    };
    let is_read = matches!(call, ConsulCall::Healthy(_) | ConsulCall::Get(_));
    let request = only_request(requests, if is_read { "GET" } else { "PUT" })?;
    check_path(request, &path_of(call))?;

    match call {
        ConsulCall::Register(instance, tags, check) => {
            let body = json_body(request)?;
            check_instance(&body, instance, tags)?;
            check_health_check(&body["Check"], check.as_ref())
        }
        ConsulCall::Healthy(_) => check_asks_for_passing(request),
        ConsulCall::Put(_, value) => {
            let body = request.body_bytes();
            require(body == value, "a body of", describe_bytes(value), describe_bytes(body))
        }
        ConsulCall::Get(_) | ConsulCall::Deregister(_) => Ok(()),
    }
}

/// Returns whether `request` is about the key, the value or the instance of `call`. A path that is
/// not escaped names another key. This is more lenient than [`check_consul_request`].
pub fn is_consul_request_for(call: &ConsulCall, request: &HttpRequest) -> bool {
    let has_path = check_path(request, &path_of(call)).is_ok();
    match call {
        ConsulCall::Put(_, value) => has_path && request.body_bytes() == value,
        ConsulCall::Get(_) | ConsulCall::Deregister(_) => has_path,
        ConsulCall::Register(..) | ConsulCall::Healthy(_) => true,
    }
}

/// Returns the path of the request for `call`, without escapes.
fn path_of(call: &ConsulCall) -> String {
    match call {
        ConsulCall::Register(..) => "/v1/agent/service/register".to_owned(),
        ConsulCall::Deregister(id) => format!("/v1/agent/service/deregister/{id}"),
        ConsulCall::Healthy(name) => format!("/v1/health/service/{name}"),
        ConsulCall::Get(key) | ConsulCall::Put(key, _) => format!("/v1/kv/{key}"),
    }
}

/// Checks that the path of `request` is an escaped form of `expected`. The query is ignored.
fn check_path(request: &HttpRequest, expected: &str) -> Result<(), Mismatch> {
    let path = request.target.split('?').next().unwrap_or_default();
    let is_escaped = path.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#');

    let holds = is_escaped && unescape(path.as_bytes()) == expected.as_bytes();
    require(
        holds,
        "path",
        format!("{expected:?}, percent-encoded"),
        format!("{path:?}"),
    )
}

/// Replaces each percent escape, such as `%20`, by its byte.
fn unescape(path: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut rest = path;
    while let [first, after_first @ ..] = rest {
        if let [b'%', high, low, after_escape @ ..] = rest
            && let Some(byte) = parse_hex_byte(*high, *low)
        {
            bytes.push(byte);
            rest = after_escape;
        } else {
            bytes.push(*first);
            rest = after_first;
        }
    }
    bytes
}

/// Returns the byte that two hexadecimal digits in ASCII stand for.
fn parse_hex_byte(high: u8, low: u8) -> Option<u8> {
    let digits = [high, low];
    u8::from_str_radix(str::from_utf8(&digits).ok()?, 16).ok()
}

fn describe_bytes(bytes: &[u8]) -> String {
    format!("{} bytes: {}", bytes.len(), bytes.escape_ascii())
}

/// Checks that the query of `request` asks for only the passing instances.
fn check_asks_for_passing(request: &HttpRequest) -> Result<(), Mismatch> {
    let (_, query) = request.target.split_once('?').unwrap_or_default();
    let asks_for_passing = query
        .split('&')
        .any(|parameter| PASSING_PARAMETERS.contains(&parameter));
    require(asks_for_passing, "query", "\"passing=true\"", format!("{query:?}"))
}

/// Checks that the `body` of a registration describes `instance`. An empty list of tags may be
/// left out.
fn check_instance(body: &Value, instance: &Instance, tags: &[String]) -> Result<(), Mismatch> {
    let fields = [
        ("ID", json!(instance.id)),
        ("Name", json!(instance.name)),
        ("Address", json!(instance.address)),
        ("Port", json!(instance.port)),
    ];
    for (field, expected) in fields {
        require(body[field] == expected, &format!("`{field}`:"), &expected, &body[field])?;
    }

    let sent_tags = body["Tags"].as_array().cloned().unwrap_or_default();
    require(sent_tags == tags, "`Tags`:", json!(tags), &body["Tags"])
}

/// Checks that the field `Check` of a registration, which is `sent`, describes the `expected`
/// health check. An empty URL or address counts as absent.
fn check_health_check(sent: &Value, expected: Option<&CheckConfig>) -> Result<(), Mismatch> {
    let Some(expected) = expected else {
        return require(sent.is_null(), "`Check`:", "absent", sent);
    };

    for (field, target) in [("HTTP", &expected.http), ("TCP", &expected.tcp)] {
        let sent_target = sent[field].as_str().filter(|text| !text.is_empty());
        let holds = sent_target == target.as_deref();
        require(holds, &format!("`Check.{field}`:"), json!(target), &sent[field])?;
    }

    for (field, millis) in [("Interval", expected.interval_ms), ("Timeout", expected.timeout_ms)] {
        let holds = sent[field].as_str().and_then(parse_millis) == Some(millis);
        let description = format!("\"{millis}ms\" or equivalent");
        require(holds, &format!("`Check.{field}`:"), description, &sent[field])?;
    }
    Ok(())
}

/// Parses a Consul duration, such as `10s`, `1.5s` or `1m30s`, into milliseconds.
fn parse_millis(duration: &str) -> Option<u64> {
    let is_in_number = |character: char| character.is_ascii_digit() || character == '.';

    let mut millis = 0.0;
    let mut rest = duration;
    while !rest.is_empty() {
        let number_end = rest.find(|character| !is_in_number(character))?;
        let (number, after_number) = rest.split_at(number_end);

        let unit_end = after_number.find(is_in_number).unwrap_or(after_number.len());
        let (unit, after_unit) = after_number.split_at(unit_end);

        millis += number.parse::<f64>().ok()? * millis_per_unit(unit)?;
        rest = after_unit;
    }
    Some(millis.round() as u64)
}

fn millis_per_unit(unit: &str) -> Option<f64> {
    match unit {
        "ns" => Some(0.000_001),
        "us" | "µs" => Some(0.001),
        "ms" => Some(1.0),
        "s" => Some(1_000.0),
        "m" => Some(60_000.0),
        "h" => Some(3_600_000.0),
        _ => None,
    }
}
