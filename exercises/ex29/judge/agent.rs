//! Consul over HTTP: what a client sends, and what it makes of the answers.

use crate::judge::network::{Predicate, compare, request, says};
use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, Checked, ConsulCall, Outcome, Response, Script, Sent, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use serde_json::{Value, json};

/// What a path says: the escapes are undone.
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

/// Sends such calls to a Consul, and looks at the requests and at what came back.
fn consul(
    property: &mut PropertyRunner<Script>,
    calls: Vec<(ConsulCall, Answer, Outcome)>,
    predicate: Predicate<'_, ConsulCall>,
) -> Verdict {
    let right: Vec<Outcome> = calls.iter().map(|(.., right)| right.clone()).collect();
    let scripts = calls
        .into_iter()
        .map(|(call, answer, _)| vec![consul_http(call, None, answer)]);
    let scripts: Vec<Vec<Step>> = scripts.collect();
    let all = scripts.clone();
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::consul_http { call, .. }, Response::consul_http((sent, outcome))) = (step, seen) else {
                continue;
            };
            let method = match call {
                ConsulCall::Healthy(_) | ConsulCall::Get(_) => "GET",
                _ => "PUT",
            };
            let known = all.iter().position(|script| script[0] == *step);
            let checked = request(sent, method).and_then(|(sent, body)| predicate(call, sent, &body));
            checked.map_err(|text| Violation::at(at, text))?;
            compare(at, outcome, known.map(|known| &right[known]))?;
        }
        Ok(())
    })
}

/// A path may have a query.
fn path_of(sent: &Sent, wanted: &str) -> Result<(), String> {
    let (path, _) = sent.target.split_once('?').unwrap_or((&sent.target, ""));
    if path.bytes().any(|byte| !byte.is_ascii_graphic()) {
        return Err(format!("the path {path:?} is not escaped"));
    }
    if unescaped(path) == wanted {
        return Ok(());
    }
    Err(format!("the request goes to {path}, it must go to {wanted}, escaped"))
}

/// How many ms a duration of Consul's is: `10s`, `1500ms`, `1m`, `1500000us`.
fn millis(value: &Value) -> Option<u64> {
    let text = value.as_str()?;
    let split = text.find(|letter: char| !letter.is_ascii_digit() && letter != '.')?;
    let number: f64 = text[..split].parse().ok()?;
    let unit = match &text[split..] {
        "ns" => 0.000_001,
        "us" | "µs" => 0.001,
        "ms" => 1.0,
        "s" => 1_000.0,
        "m" => 60_000.0,
        _ => return None,
    };
    Some((number * unit).round() as u64)
}

fn check(body: &Value, wanted: Option<&Checked>) -> Result<(), String> {
    let check = &body["Check"];
    let Some(wanted) = wanted else {
        return if check.is_null() {
            Ok(())
        } else {
            Err(format!("there is no check, `Check` is {check}"))
        };
    };
    let same =
        |name: &str, wanted: &Option<String>| check[name].as_str().filter(|text| !text.is_empty()) == wanted.as_deref();
    if !same("HTTP", &wanted.http) || !same("TCP", &wanted.tcp) {
        return Err(format!(
            "`Check` is {check}, what is checked is {:?} and {:?}",
            wanted.http, wanted.tcp
        ));
    }
    for (name, wanted) in [("Interval", wanted.interval), ("Timeout", wanted.timeout)] {
        if millis(&check[name]) != Some(wanted) {
            return Err(format!(
                "`{name}` is {}, it must be {wanted} ms, written as \"10s\" or \"1500ms\"",
                check[name]
            ));
        }
    }
    Ok(())
}

/// R11: over HTTP, Consul is sent an instance with its tags and its check; `deregister_service` names its id.
pub fn consul_is_told_of_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let plain = (text("web-1"), text("web"), text("10.0.0.1"), 8080);
    let checked = |http: Option<&str>, tcp: Option<&str>| {
        Some(Checked {
            http: http.map(text),
            tcp: tcp.map(text),
            interval: 10_000,
            timeout: 1_500,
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
        (ConsulCall::Deregister(text("web 1/é")), done(), Outcome::Done),
    ];
    consul(property, calls, &|call, sent, body| match call {
        ConsulCall::Register((id, name, address, port), tags, wanted) => {
            path_of(sent, "/v1/agent/service/register")?;
            let tagged = body["Tags"].as_array().map(Vec::as_slice).unwrap_or_default();
            let right = body["ID"] == json!(id)
                && body["Name"] == json!(name)
                && body["Address"] == json!(address)
                && body["Port"] == json!(port)
                && tagged
                    .iter()
                    .map(Value::as_str)
                    .eq(tags.iter().map(|tag| Some(tag.as_str())));
            if !right {
                return Err(format!(
                    "the body is {body}; ID, Name, Address, Port and Tags must be those of the instance"
                ));
            }
            check(body, wanted.as_ref())
        }
        ConsulCall::Deregister(id) => path_of(sent, &format!("/v1/agent/service/deregister/{id}")),
        _ => Ok(()),
    })
}

/// R11: over HTTP, Consul is asked for passing instances only; one without an address is at its node's.
pub fn consul_tells_who_is_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let entry = |id: &str, address: &str| {
        json!({
            "Node": { "Node": "n1", "Address": "10.1.0.9" },
            "Service": { "ID": id, "Service": "web", "Address": address, "Port": 8080, "Tags": [] },
            "Checks": [{ "Status": "passing" }],
        })
    };
    let found = Outcome::Instances(vec![
        (text("web-1"), text("web"), text("10.0.0.1"), 8080),
        (text("web-2"), text("web"), text("10.1.0.9"), 8080),
    ]);
    let calls = vec![
        (
            ConsulCall::Healthy(text("web")),
            says(json!([entry("web-1", "10.0.0.1"), entry("web-2", "")])),
            found,
        ),
        (
            ConsulCall::Healthy(text("no body")),
            says(json!([])),
            Outcome::Instances(Vec::new()),
        ),
    ];
    consul(property, calls, &|call, sent, _| {
        let ConsulCall::Healthy(name) = call else { return Ok(()) };
        path_of(sent, &format!("/v1/health/service/{name}"))?;
        let (_, query) = sent.target.split_once('?').unwrap_or_default();
        let passing = |part: &str| ["passing", "passing=true", "passing=1"].contains(&part);
        if query.split('&').any(passing) {
            return Ok(());
        }
        Err(format!("the query is {query:?}, it must ask for `passing` instances"))
    })
}

/// R11: over HTTP, values are sent to Consul as they are, and come back in base64.
pub fn consul_keeps_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let text = str::to_owned;
    let missing = Answer {
        status: 404,
        body: String::new(),
        chunked: false,
    };
    let found = says(json!([{ "Key": "a/b", "Value": BASE64.encode([0, 159, 255]), "Flags": 0 }]));
    let empty = says(json!([{ "Key": "empty", "Value": null, "Flags": 0 }]));
    let calls = vec![
        (
            ConsulCall::Put(text("config/a"), b"some value".to_vec()),
            says(json!(true)),
            Outcome::Flag(true),
        ),
        (
            ConsulCall::Put(text("a key"), b"refused".to_vec()),
            says(json!(false)),
            Outcome::Flag(false),
        ),
        (
            ConsulCall::Get(text("a/b")),
            found,
            Outcome::Bytes(Some(vec![0, 159, 255])),
        ),
        (ConsulCall::Get(text("empty")), empty, Outcome::Bytes(Some(Vec::new()))),
        (ConsulCall::Get(text("nothing")), missing, Outcome::Bytes(None)),
    ];
    consul(property, calls, &|call, sent, _| {
        let (ConsulCall::Get(key) | ConsulCall::Put(key, _)) = call else {
            return Ok(());
        };
        path_of(sent, &format!("/v1/kv/{key}"))?;
        match call {
            ConsulCall::Put(_, value) if sent.body.as_bytes() != value => {
                let text = "it must be the value itself, announced by `Content-Length`";
                Err(format!("the body is {:?}, {text}", sent.body))
            }
            _ => Ok(()),
        }
    })
}

/// R11: Consul's token goes with each request, if there is one.
pub fn the_token_goes_along(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = [
        ConsulCall::Healthy("web".to_owned()),
        ConsulCall::Put("key".to_owned(), b"x".to_vec()),
    ];
    let tokens = [None, Some("b1gs33cr3t".to_owned())];
    let mut scripts = Vec::new();
    for (call, body) in calls.into_iter().zip([json!([]), json!(true)]) {
        for token in &tokens {
            scripts.push(vec![consul_http(call.clone(), token.clone(), says(body.clone()))]);
        }
    }
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::consul_http { token, .. }, Response::consul_http((sent, _))) = (step, seen) else {
                continue;
            };
            if sent.is_empty() {
                return Err(Violation::at(at, "nothing was sent"));
            }
            if let Some(wrong) = sent.iter().find(|sent| sent.token != *token) {
                let text = format!("the header X-Consul-Token is {:?}, it must be {token:?}", wrong.token);
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}
