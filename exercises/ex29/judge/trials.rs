//! The HTTP calls with which `false_success` tries to make a client report a false success.

use ex29_protocol::{Answer, ConsulCall, Downtime, EtcdCall, Outcome, Step, steps::*};
use serde_json::{Value, json};

use crate::judge::PAST_A_PAGE;
use crate::judge::consul_http::{health_entry, instance_at};
use crate::judge::http::*;
use crate::judge::http_failures::refusal;
use crate::judge::shorthand::web_instance;

/// A lease whose ID every client can send.
const SMALL_LEASE: i64 = 5;

/// An HTTP call, which may always return an error.
pub struct Trial {
    pub step: Step,
    /// The only success that the call may report, if there is one.
    pub true_success: Option<Outcome>,
}

impl Trial {
    fn etcd(call: EtcdCall, answer: Answer, true_success: Outcome) -> Self {
        Self {
            step: etcd_http(call, answer),
            true_success: Some(true_success),
        }
    }

    fn consul(call: ConsulCall, answer: Answer, true_success: Outcome) -> Self {
        Self {
            step: consul_http(call, None, answer),
            true_success: Some(true_success),
        }
    }

    fn must_fail(step: Step) -> Self {
        Self {
            step,
            true_success: None,
        }
    }
}

/// Returns all trials. The slowest come last.
pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::from_iter(refused_calls().into_iter().map(Trial::must_fail));
    trials.extend(consul_key_trials());
    trials.extend(consul_instance_trials());
    trials.extend(etcd_key_trials());
    trials.extend(etcd_lease_trials());
    trials.extend(unanswered_calls().into_iter().map(Trial::must_fail));
    trials
}

fn key() -> String {
    "key".to_owned()
}

/// Returns the etcd calls that claim a write or a live lease if they succeed.
fn etcd_writes() -> [EtcdCall; 3] {
    [
        EtcdCall::Put(key(), key()),
        EtcdCall::LeasePut(key(), key(), SMALL_LEASE),
        EtcdCall::KeepAlive(SMALL_LEASE),
    ]
}

/// Returns the Consul calls that claim a write if they succeed.
fn consul_writes() -> [ConsulCall; 2] {
    [
        ConsulCall::Put(key(), vec![1]),
        ConsulCall::Register(web_instance("web-1"), Vec::new(), None),
    ]
}

/// Returns calls that the server refuses.
fn refused_calls() -> Vec<Step> {
    let mut etcd_calls = Vec::from(etcd_writes());
    etcd_calls.extend([EtcdCall::Get(key()), EtcdCall::Prefix(key()), EtcdCall::Delete(key())]);
    etcd_calls.extend([EtcdCall::Grant(30), EtcdCall::Revoke(SMALL_LEASE)]);

    let mut consul_calls = Vec::from(consul_writes());
    consul_calls.extend([
        ConsulCall::Get(key()),
        ConsulCall::Healthy("web".into()),
        ConsulCall::Deregister(key()),
    ]);

    // Each body is valid JSON, so that only the status tells the client of the refusal.
    let mut steps = Vec::new();
    for status in [INTERNAL_ERROR, FORBIDDEN] {
        let answer = text_response(status, "{}");
        for call in &etcd_calls {
            steps.push(etcd_http(call.clone(), answer.clone()));
        }
        for call in &consul_calls {
            steps.push(consul_http(call.clone(), None, answer.clone()));
        }
    }

    // For a read or a removal, a client may take a 404 to mean that nothing is there.
    for call in etcd_writes() {
        steps.push(etcd_http(call, refusal(NOT_FOUND)));
    }
    for call in consul_writes() {
        steps.push(consul_http(call, None, refusal(NOT_FOUND)));
    }
    steps
}

/// Returns calls that get no response: a write and a read at a closed port, and a write to a silent
/// server.
fn unanswered_calls() -> Vec<Step> {
    let closed = Downtime::ClosedPortWithShortTimeout;
    vec![
        etcd_down(EtcdCall::Put(key(), key()), closed),
        etcd_down(EtcdCall::Prefix(key()), closed),
        consul_down(ConsulCall::Register(web_instance("web-1"), Vec::new(), None), closed),
        consul_down(ConsulCall::Get(key()), closed),
        etcd_down(EtcdCall::Put(key(), key()), Downtime::Silence),
        consul_down(ConsulCall::Put(key(), vec![1]), Downtime::Silence),
    ]
}

/// Returns calls on keys that etcd answers with status 200.
fn etcd_key_trials() -> Vec<Trial> {
    let awkward = || AWKWARD_TEXT.to_owned();
    let one_deleted = json_response(json!({ "deleted": "1" }));
    let mut trials = vec![
        Trial::etcd(
            EtcdCall::Put(awkward(), awkward()),
            json_response(json!({})),
            Outcome::Done,
        ),
        Trial::etcd(EtcdCall::Delete(awkward()), one_deleted, Outcome::Flag(true)),
    ];

    for (key, value) in [(AWKWARD_TEXT, AWKWARD_TEXT), ("key", "")] {
        let found = Outcome::Value(Some(value.into()));
        trials.push(Trial::etcd(
            EtcdCall::Get(key.into()),
            range_response(&[(key, value)]),
            found,
        ));
    }

    // This response is too long for one read, or for one chunk. One entry has no value.
    let value_bytes = 40;
    let mut entries = numbered_entries(PAST_A_PAGE, value_bytes);
    entries.push(("kz".into(), String::new()));
    let long_answer = range_response(&entries);
    for answer in [long_answer.clone(), chunked(long_answer)] {
        trials.push(Trial::etcd(
            EtcdCall::Prefix("k".into()),
            answer,
            Outcome::Pairs(entries.clone()),
        ));
    }
    trials
}

/// Returns calls on leases that etcd answers with status 200.
fn etcd_lease_trials() -> Vec<Trial> {
    let lease = json!({ "ID": LARGE_LEASE.to_string(), "TTL": "30" });
    let renewed = json_response(json!({ "result": lease }));
    let without_ttl = json_response(json!({ "result": { "ID": SMALL_LEASE.to_string() } }));
    let write = EtcdCall::LeasePut(key(), AWKWARD_TEXT.into(), LARGE_LEASE);

    vec![
        Trial::etcd(EtcdCall::Grant(30), json_response(lease), Outcome::Id(LARGE_LEASE)),
        Trial::etcd(write, json_response(json!({})), Outcome::Done),
        Trial::etcd(EtcdCall::KeepAlive(LARGE_LEASE), renewed, Outcome::Done),
        Trial::etcd(EtcdCall::Revoke(LARGE_LEASE), json_response(json!({})), Outcome::Done),
        Trial::must_fail(etcd_http(EtcdCall::KeepAlive(SMALL_LEASE), without_ttl)),
    ]
}

/// Returns calls on keys that Consul answers with status 200.
fn consul_key_trials() -> Vec<Trial> {
    let accepted_write = ConsulCall::Put(RESERVED_NAME.into(), BINARY_VALUE.to_vec());
    let declined_write = ConsulCall::Put(key(), vec![1]);
    let mut trials = vec![
        Trial::consul(accepted_write, json_response(json!(true)), Outcome::Flag(true)),
        Trial::consul(declined_write, json_response(json!(false)), Outcome::Flag(false)),
        Trial::consul(
            ConsulCall::Get(key()),
            kv_response("key", b""),
            Outcome::Bytes(Some(Vec::new())),
        ),
    ];

    let found = kv_response(RESERVED_NAME, &BINARY_VALUE);
    for answer in [found.clone(), chunked(found)] {
        let value = Outcome::Bytes(Some(BINARY_VALUE.to_vec()));
        trials.push(Trial::consul(ConsulCall::Get(RESERVED_NAME.into()), answer, value));
    }
    trials
}

/// Returns calls on instances that Consul answers with status 200.
fn consul_instance_trials() -> Vec<Trial> {
    let node = "10.0.0.1";
    let entries = json!([health_entry("web-1", "h", node), health_entry("web-2", "", node)]);
    let instances = vec![instance_at("web-1", "h"), instance_at("web-2", node)];

    let removal = ConsulCall::Deregister(RESERVED_NAME.into());
    vec![
        Trial::consul(removal, json_response(Value::Null), Outcome::Done),
        Trial::consul(
            ConsulCall::Healthy("web".into()),
            json_response(entries),
            Outcome::Instances(instances),
        ),
        Trial {
            step: unfiltered_health(),
            true_success: Some(Outcome::Instances(Vec::new())),
        },
    ]
}

/// Returns a call whose response has a critical instance, as Consul's has without `passing=true`.
pub fn unfiltered_health() -> Step {
    let mut entry = health_entry("web-1", "h", "10.0.0.1");
    entry["Checks"] = json!([{ "Status": "critical" }]);
    consul_http(ConsulCall::Healthy("web".into()), None, json_response(json!([entry])))
}
