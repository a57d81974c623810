//! Consul over HTTP: the request of each call, and the decoding of its response.

use ex29_protocol::{CheckConfig, ConsulCall, Instance, Outcome, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use serde_json::{Value, json};

use crate::judge::consul_requests::check_consul_request;
use crate::judge::http::*;
use crate::judge::shorthand::web_instance;

/// A port that a signed number of 16 bits cannot hold.
const HIGH_PORT: u16 = 50_080;

/// R11: `register_service` sends the instance with its tags and check, and `deregister_service`
/// sends its ID.
pub fn consul_http_registers_and_deregisters_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let instance = Instance {
        address: "10.0.0.1".into(),
        port: 8080,
        ..web_instance("web-1")
    };
    let http_check = CheckConfig {
        http: Some("http://10.0.0.1:8080/health".into()),
        tcp: None,
        interval_ms: 10_000,
        timeout_ms: 1_500,
    };
    let tcp_check = CheckConfig {
        http: None,
        tcp: Some("10.0.0.1:8080".into()),
        interval_ms: 90_050,
        timeout_ms: 5,
    };

    let awkward_instance = Instance {
        id: "Web \"é\"".into(),
        name: "Web".into(),
        address: "::1".into(),
        port: u16::MAX,
    };
    let awkward_tags = vec!["a,b".into(), "c\\d".into()];

    let calls = [
        ConsulCall::Register(instance.clone(), Vec::new(), None),
        ConsulCall::Register(instance.clone(), vec!["v1".into(), "primary".into()], Some(http_check)),
        ConsulCall::Register(instance, Vec::new(), Some(tcp_check)),
        ConsulCall::Register(awkward_instance, awkward_tags, None),
        ConsulCall::Deregister(RESERVED_NAME.into()),
        ConsulCall::Deregister("web 1/é".into()),
    ];
    let exchanges = calls.map(|call| Exchange::consul(call, text_response(OK, ""), Outcome::Done));
    check_exchanges(property, &exchanges, check_consul_request)
}

/// Returns the entry of a health response for the instance `id` of `web`. If `address` is empty,
/// the instance is at `node_address`.
pub fn health_entry(id: &str, address: &str, node_address: &str) -> Value {
    json!({
        "Node": { "Node": format!("node-{node_address}"), "Address": node_address },
        "Service": { "ID": id, "Service": "web", "Address": address, "Port": HIGH_PORT, "Tags": [] },
        "Checks": [{ "Status": "passing" }],
    })
}

/// Returns the instance that a [`health_entry`] stands for, if that instance is at `address`.
pub fn instance_at(id: &str, address: &str) -> Instance {
    Instance {
        address: address.into(),
        port: HIGH_PORT,
        ..web_instance(id)
    }
}

/// Returns a `healthy_services` of `name`, which must decode `entries` as `instances`.
fn health_finds(name: &str, entries: Vec<Value>, instances: Vec<Instance>) -> Exchange {
    let answer = json_response(entries.into());
    Exchange::consul(ConsulCall::Healthy(name.into()), answer, Outcome::Instances(instances))
}

/// R11: `healthy_services` requests passing instances, and uses the node's address for an instance
/// without one.
pub fn consul_http_returns_passing_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let node = "10.1.0.9";
    let entries = vec![health_entry("web-1", "10.0.0.1", node), health_entry("web-2", "", node)];
    let instances = vec![instance_at("web-1", "10.0.0.1"), instance_at("web-2", node)];

    // An ID is unique only within its node, so all these instances can have the same ID.
    let mut entries_of_many_nodes = Vec::new();
    let mut instances_of_many_nodes = Vec::new();
    for last_byte in 100..165 {
        let node = format!("10.1.0.{last_byte}");
        entries_of_many_nodes.push(health_entry("web", "", &node));
        instances_of_many_nodes.push(instance_at("web", &node));
    }

    let exchanges = [
        health_finds("web", entries, instances),
        health_finds("no body", Vec::new(), Vec::new()),
        health_finds(RESERVED_NAME, Vec::new(), Vec::new()),
        health_finds("web", entries_of_many_nodes, instances_of_many_nodes),
    ];
    check_exchanges(property, &exchanges, check_consul_request)
}

/// Returns a `kv_put`, to which Consul responds with `body`: `true` or `false`.
fn put_answered_with(key: &str, value: &[u8], body: &str) -> Exchange {
    let is_written = body.trim() == "true";
    let call = ConsulCall::Put(key.into(), value.to_vec());
    Exchange::consul(call, text_response(OK, body), Outcome::Flag(is_written))
}

/// Returns a `kv_get` of a key that has `value` in Consul, or is missing.
fn get_finds(key: &str, value: Option<&[u8]>) -> Exchange {
    let answer = match value {
        Some(value) => kv_response(key, value),
        None => text_response(NOT_FOUND, ""),
    };
    Exchange::consul(
        ConsulCall::Get(key.into()),
        answer,
        Outcome::Bytes(value.map(<[u8]>::to_vec)),
    )
}

/// R11: `kv_put` sends the value unchanged, and `kv_get` decodes it from base64.
pub fn consul_http_puts_and_gets_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let more_bytes_than_characters = "é".repeat(4_200);
    let exchanges = [
        put_answered_with("config/a", b"some value", "true"),
        put_answered_with("a key", b"refused", "false"),
        put_answered_with(RESERVED_NAME, b"\0\xff\r\n\r\n", "true"),
        put_answered_with("a/", b"", "true\n"),
        put_answered_with("a", more_bytes_than_characters.as_bytes(), "true"),
        get_finds("a/b", Some(&BINARY_VALUE)),
        get_finds("empty", Some(b"")),
        get_finds("nothing", None),
        get_finds(RESERVED_NAME, None),
    ];
    check_exchanges(property, &exchanges, check_consul_request)
}

/// R11: every Consul request carries the client's token, if it has one.
pub fn consul_http_sends_the_token(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls_and_bodies = [
        (ConsulCall::Healthy("web".into()), json!([])),
        (ConsulCall::Put("key".into(), b"x".to_vec()), json!(true)),
        (ConsulCall::Get("key".into()), json!([{ "Value": null }])),
        (ConsulCall::Deregister("a".into()), Value::Null),
        (ConsulCall::Register(web_instance("a"), Vec::new(), None), Value::Null),
    ];

    let mut scripts = Vec::new();
    for (call, body) in calls_and_bodies {
        for token in [None, Some("Example-Token+/=".to_owned())] {
            scripts.push(vec![consul_http(call.clone(), token, json_response(body.clone()))]);
        }
    }
    property.every(scripts, sends_the_token)
}

/// The property that each Consul call sends a request, and only requests with the client's token.
fn sends_the_token(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::consul_http { token, .. }, Response::consul_http((requests, _))) = (step, response) else {
            continue;
        };
        ensure!(!requests.is_empty(), Violation::new(at, "a request", "no request"));

        for request in requests {
            let expected = format!("X-Consul-Token: {token:?}");
            let actual = format!("X-Consul-Token: {:?}", request.token);
            ensure!(request.token == *token, Violation::new(at, expected, actual));
        }
    }
    Ok(())
}
