//! Consul over HTTP: requests and the decoding of responses.

use crate::judge::http::{Mismatch, Predicate, check_calls, json_response, request, require};
use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, CheckConfig, ConsulCall, HttpRequest, Outcome, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};
use serde_json::{Value, json};

/// A name with characters that need escaping in a path.
pub const RESERVED: &str = "A?b#c%41+d\t€";

/// Decodes percent escapes.
fn unescaped(target: &str) -> String {
    let mut bytes = Vec::new();
    let mut rest = target.as_bytes();
    while let Some((first, more)) = rest.split_first() {
        let hex = more.get(..2).and_then(|hex| std::str::from_utf8(hex).ok());
        let byte = hex.and_then(|hex| u8::from_str_radix(hex, 16).ok());
        match (first, byte) {
            (b'%', Some(byte)) => {
                bytes.push(byte);
                rest = &more[2..];
            }
            _ => {
                bytes.push(*first);
                rest = more;
            }
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Checks the request and the result of each call.
fn consul(
    property: &mut PropertyRunner<Script>,
    calls: Vec<(ConsulCall, Answer, Outcome)>,
    predicate: Predicate<'_, ConsulCall>,
) -> Verdict {
    let calls = calls
        .into_iter()
        .map(|(call, answer, expected)| (consul_http(call, None, answer), expected));
    check_calls(property, calls.collect(), &|step, sent| {
        let Step::consul_http { call, .. } = step else {
            return Ok(());
        };
        let method = match call {
            ConsulCall::Healthy(_) | ConsulCall::Get(_) => "GET",
            _ => "PUT",
        };
        let (sent, body) = request(sent, method)?;
        predicate(call, sent, &body)
    })
}

/// Checks the path of a request, ignoring its query.
pub fn path_of(sent: &HttpRequest, wanted: &str) -> Result<(), Mismatch> {
    let (path, _) = sent.target.split_once('?').unwrap_or((&sent.target, ""));
    let is_escaped = path.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#');
    require(
        is_escaped && unescaped(path) == wanted,
        "path",
        format!("{wanted:?}, percent-encoded"),
        format!("{path:?}"),
    )
}

/// Parses a Consul duration such as `10s` or `1500ms` into milliseconds.
fn millis(value: &Value) -> Option<u64> {
    let text = value.as_str().filter(|text| text.len() < 64)?;
    let split = text.find(|letter: char| !letter.is_ascii_digit() && letter != '.')?;
    let number: f64 = text[..split].parse().ok()?;
    let end = text[split..]
        .find(|letter: char| letter.is_ascii_digit())
        .map_or(text.len(), |length| split + length);
    let unit = match &text[split..end] {
        "ns" => 0.000_001,
        "us" | "µs" => 0.001,
        "ms" => 1.0,
        "s" => 1_000.0,
        "m" => 60_000.0,
        _ => return None,
    };
    let rest = if end == text.len() {
        0
    } else {
        millis(&json!(text[end..]))?
    };
    ((number * unit).round() as u64).checked_add(rest)
}

fn check(body: &Value, wanted: Option<&CheckConfig>) -> Result<(), Mismatch> {
    let check = &body["Check"];
    let Some(wanted) = wanted else {
        return require(check.is_null(), "`Check`:", "absent", check);
    };
    for (name, wanted) in [("HTTP", &wanted.http), ("TCP", &wanted.tcp)] {
        let actual = check[name].as_str().filter(|text| !text.is_empty());
        require(
            actual == wanted.as_deref(),
            &format!("`Check.{name}`:"),
            json!(wanted),
            &check[name],
        )?;
    }
    for (name, wanted) in [("Interval", wanted.interval), ("Timeout", wanted.timeout)] {
        require(
            millis(&check[name]) == Some(wanted),
            &format!("`Check.{name}`:"),
            format!("\"{wanted}ms\" or equivalent"),
            &check[name],
        )?;
    }
    Ok(())
}

/// R11: `register_service` sends the instance with its tags and check, and `deregister_service`
/// sends its ID.
pub fn consul_http_registers_and_deregisters_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let plain = (text("web-1"), text("web"), text("10.0.0.1"), 8080);
    let checked = |http: Option<&str>, tcp: Option<&str>| {
        Some(CheckConfig {
            http: http.map(text),
            tcp: tcp.map(text),
            interval: if http.is_some() { 10_000 } else { 90_050 },
            timeout: if http.is_some() { 1_500 } else { 5 },
        })
    };
    let done = || Answer {
        status: 200,
        body: String::new(),
        chunked: false,
    };
    let tags = vec![text("v1"), text("primary")];
    let calls = vec![
        (
            ConsulCall::Register(plain.clone(), Vec::new(), None),
            done(),
            Outcome::Done,
        ),
        (
            ConsulCall::Register(plain.clone(), tags, checked(Some("http://10.0.0.1:8080/health"), None)),
            done(),
            Outcome::Done,
        ),
        (
            ConsulCall::Register(plain, Vec::new(), checked(None, Some("10.0.0.1:8080"))),
            done(),
            Outcome::Done,
        ),
        (
            ConsulCall::Register(
                (text("Web \"é\""), text("Web"), text("::1"), u16::MAX),
                vec![text("a,b"), text("c\\d")],
                None,
            ),
            done(),
            Outcome::Done,
        ),
        (ConsulCall::Deregister(text(RESERVED)), done(), Outcome::Done),
        (ConsulCall::Deregister(text("web 1/é")), done(), Outcome::Done),
    ];
    consul(property, calls, &|call, sent, body| match call {
        ConsulCall::Register((id, name, address, port), tags, wanted) => {
            path_of(sent, "/v1/agent/service/register")?;
            let tagged = body["Tags"].as_array().map(Vec::as_slice).unwrap_or_default();
            for (field, expected) in [
                ("ID", json!(id)),
                ("Name", json!(name)),
                ("Address", json!(address)),
                ("Port", json!(port)),
            ] {
                require(body[field] == expected, &format!("`{field}`:"), &expected, &body[field])?;
            }
            require(json!(tagged) == json!(tags), "`Tags`:", json!(tags), &body["Tags"])?;
            check(body, wanted.as_ref())
        }
        ConsulCall::Deregister(id) => path_of(sent, &format!("/v1/agent/service/deregister/{id}")),
        _ => Ok(()),
    })
}

/// R11: `healthy_services` requests passing instances, and uses the node's address for an instance
/// without one.
pub fn consul_http_returns_passing_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let entry = |id: &str, address: &str| {
        json!({
            "Node": { "Node": "n1", "Address": "10.1.0.9" },
            "Service": { "ID": id, "Service": "web", "Address": address, "Port": 50_080, "Tags": [] },
            "Checks": [{ "Status": "passing" }],
        })
    };
    let found = Outcome::Instances(vec![
        (text("web-1"), text("web"), text("10.0.0.1"), 50_080),
        (text("web-2"), text("web"), text("10.1.0.9"), 50_080),
    ]);
    // Instance IDs are unique only within a node.
    let nodes = (100..165).map(|node| format!("10.1.0.{node}"));
    let entries = nodes.clone().map(|node| {
        let mut entry = entry("web", "");
        entry["Node"] = json!({ "Node": node, "Address": node });
        entry
    });
    let many = Outcome::Instances(nodes.map(|node| (text("web"), text("web"), node, 50_080)).collect());
    let calls = vec![
        (
            ConsulCall::Healthy(text("web")),
            json_response(json!([entry("web-1", "10.0.0.1"), entry("web-2", "")])),
            found,
        ),
        (
            ConsulCall::Healthy(text("no body")),
            json_response(json!([])),
            Outcome::Instances(Vec::new()),
        ),
        (
            ConsulCall::Healthy(text(RESERVED)),
            json_response(json!([])),
            Outcome::Instances(Vec::new()),
        ),
        (ConsulCall::Healthy(text("web")), json_response(entries.collect()), many),
    ];
    consul(property, calls, &|call, sent, _| {
        let ConsulCall::Healthy(name) = call else { return Ok(()) };
        path_of(sent, &format!("/v1/health/service/{name}"))?;
        let (_, query) = sent.target.split_once('?').unwrap_or_default();
        let passing = |part: &str| ["passing", "passing=true", "passing=1"].contains(&part);
        require(
            query.split('&').any(passing),
            "query",
            "\"passing=true\"",
            format!("{query:?}"),
        )
    })
}

/// R11: `kv_put` sends the value unchanged, and `kv_get` decodes it from base64.
pub fn consul_http_puts_and_gets_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let missing = Answer {
        status: 404,
        body: String::new(),
        chunked: false,
    };
    let found = json_response(json!([{ "Key": "a/b", "Value": BASE64.encode([0, 159, 255]), "Flags": 0 }]));
    let empty = json_response(json!([{ "Key": "empty", "Value": null, "Flags": 0 }]));
    let calls = vec![
        (
            ConsulCall::Put(text("config/a"), b"some value".to_vec()),
            json_response(json!(true)),
            Outcome::Flag(true),
        ),
        (
            ConsulCall::Put(text("a key"), b"refused".to_vec()),
            json_response(json!(false)),
            Outcome::Flag(false),
        ),
        (
            ConsulCall::Get(text("a/b")),
            found,
            Outcome::Bytes(Some(vec![0, 159, 255])),
        ),
        (
            ConsulCall::Put(text(RESERVED), b"\0\xff\r\n\r\n".to_vec()),
            json_response(json!(true)),
            Outcome::Flag(true),
        ),
        (
            ConsulCall::Put(text("a/"), Vec::new()),
            Answer {
                body: text("true\n"),
                ..json_response(Value::Null)
            },
            Outcome::Flag(true),
        ),
        (
            ConsulCall::Put(text("a"), "é".repeat(4_200).into()),
            json_response(json!(true)),
            Outcome::Flag(true),
        ),
        (ConsulCall::Get(text(RESERVED)), missing.clone(), Outcome::Bytes(None)),
        (ConsulCall::Get(text("empty")), empty, Outcome::Bytes(Some(Vec::new()))),
        (ConsulCall::Get(text("nothing")), missing, Outcome::Bytes(None)),
    ];
    consul(property, calls, &|call, sent, _| {
        let (ConsulCall::Get(key) | ConsulCall::Put(key, _)) = call else {
            return Ok(());
        };
        path_of(sent, &format!("/v1/kv/{key}"))?;
        match call {
            ConsulCall::Put(_, value) => {
                let body = sent.binary_body.as_deref().unwrap_or(sent.body.as_bytes());
                let describe = |bytes: &[u8]| format!("{} bytes: {}", bytes.len(), bytes.escape_ascii());
                require(body == value, "a body of", describe(value), describe(body))
            }
            _ => Ok(()),
        }
    })
}

/// R11: every Consul request carries the client's token, if it has one.
pub fn consul_http_sends_the_token(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = [
        ConsulCall::Healthy("web".to_owned()),
        ConsulCall::Put("key".to_owned(), b"x".to_vec()),
        ConsulCall::Get("key".into()),
        ConsulCall::Deregister("a".into()),
        ConsulCall::Register(("a".into(), "web".into(), "h".into(), 80), Vec::new(), None),
    ];
    let tokens = [None, Some("Example-Token+/=".to_owned())];
    let mut scripts = Vec::new();
    for (call, body) in calls.into_iter().zip([
        json!([]),
        json!(true),
        json!([{ "Value": null }]),
        Value::Null,
        Value::Null,
    ]) {
        for token in &tokens {
            scripts.push(vec![consul_http(
                call.clone(),
                token.clone(),
                json_response(body.clone()),
            )]);
        }
    }
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::consul_http { token, .. }, Response::consul_http((sent, _))) = (step, seen) else {
                continue;
            };
            ensure!(!sent.is_empty(), Violation::new(at, "a request", "no request"));
            if let Some(wrong) = sent.iter().find(|sent| sent.token != *token) {
                return Err(Violation::new(
                    at,
                    format!("X-Consul-Token: {token:?}"),
                    format!("X-Consul-Token: {:?}", wrong.token),
                ));
            }
        }
        Ok(())
    })
}
