//! Error statuses, unreachable and silent servers, and response framing.

use ex29_protocol::{Answer, ConsulCall, Downtime, EtcdCall, Failure, Outcome, Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use serde_json::json;

use crate::judge::consul_http::{health_entry, instance_at};
use crate::judge::http::*;
use crate::judge::shorthand::web_instance;

const ACCEPTED: u16 = 202;
const TOO_MANY_REQUESTS: u16 = 429;
const GATEWAY_TIMEOUT: u16 = 504;

/// Returns a response with an error `status`. As with the real servers, not every body is JSON.
pub fn refusal(status: u16) -> Answer {
    match status {
        FORBIDDEN => text_response(status, "Permission denied"),
        UNAVAILABLE => text_response(status, ""),
        _ => text_response(status, "{}"),
    }
}

/// Returns an exchange for each of `statuses` with each call, which must give `Refused(status)`.
fn refused_with(statuses: &[u16], etcd_calls: &[EtcdCall], consul_calls: &[ConsulCall]) -> Vec<Exchange> {
    let mut exchanges = Vec::new();
    for &status in statuses {
        let refused = Outcome::Failed(Failure::Refused(status));
        for call in etcd_calls {
            exchanges.push(Exchange::etcd(call.clone(), refusal(status), refused.clone()));
        }
        for call in consul_calls {
            exchanges.push(Exchange::consul(call.clone(), refusal(status), refused.clone()));
        }
    }
    exchanges
}

/// R12: a status other than 200 gives `Refused(status)`, except for the 404s of R10 and R11.
pub fn http_error_status_returns_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    const LEASE: i64 = 5;
    let key = || "key".to_owned();

    let mut exchanges = refused_with(
        &[
            INTERNAL_ERROR,
            NOT_FOUND,
            BAD_REQUEST,
            FORBIDDEN,
            ACCEPTED,
            REQUEST_TIMEOUT,
            TOO_MANY_REQUESTS,
            UNAVAILABLE,
            GATEWAY_TIMEOUT,
        ],
        &[EtcdCall::Get(key())],
        &[ConsulCall::Healthy("web".into())],
    );

    // A 404 has no special meaning for these calls.
    exchanges.extend(refused_with(
        &[INTERNAL_ERROR, NOT_FOUND, BAD_REQUEST],
        &[
            EtcdCall::Put(key(), key()),
            EtcdCall::Prefix(key()),
            EtcdCall::Delete(key()),
            EtcdCall::Grant(30),
        ],
        &[
            ConsulCall::Put(key(), vec![1]),
            ConsulCall::Register(web_instance("web-1"), Vec::new(), None),
        ],
    ));

    // For these calls, a 404 means that the lease, the key or the instance is unknown.
    exchanges.extend(refused_with(
        &[INTERNAL_ERROR, BAD_REQUEST, FORBIDDEN],
        &[
            EtcdCall::LeasePut(key(), key(), LEASE),
            EtcdCall::KeepAlive(LEASE),
            EtcdCall::Revoke(LEASE),
        ],
        &[ConsulCall::Get(key()), ConsulCall::Deregister(key())],
    ));
    check_exchanges(property, &exchanges, any_requests)
}

/// Checks that each call to a server that is down gives the error `expected`.
fn fails_with(case: &Case<'_, Script>, expected: Failure) -> Result<(), Violation> {
    let expected = Outcome::Failed(expected);
    for (at, _, response) in case.steps() {
        match response {
            Response::etcd_down(Outcome::Failed(Failure::Refused(REQUEST_TIMEOUT))) => {
                let actual = "the client closed its side of the connection, so etcd cancelled the request (408)";
                return Err(Violation::new(at, format!("{expected:?}"), actual));
            }
            Response::etcd_down(actual) | Response::consul_down(actual) if *actual != expected => {
                return Err(Violation::wrong_value(at, &expected, actual));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R12: a closed port gives `ConnectionFailed`.
pub fn closed_port_returns_connection_failed(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [consul_down(ConsulCall::Get("key".into()), Downtime::ClosedPort)];
    property.every(shrink::never([script]), |case| {
        fails_with(case, Failure::ConnectionFailed)
    })
}

/// R12: the etcd client uses the first endpoint that accepts the connection.
pub fn etcd_http_uses_the_first_reachable_endpoint(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for closed_ports in [0, 1, 5] {
        let later_server_is_contacted = endpoints(closed_ports, vec![OK, OK, OK]);
        let refused_request_is_repeated = endpoints(closed_ports, vec![UNAVAILABLE, OK]);
        // A client without any endpoint is unspecified, so there is one more closed port.
        let last_failure_is_lost = endpoints(closed_ports + 1, Vec::new());

        scripts.extend([
            vec![later_server_is_contacted],
            vec![refused_request_is_repeated],
            vec![last_failure_is_lost],
        ]);
    }
    property.every(scripts, matches_reference)
}

/// R12: a silent server gives `Timeout` once the timeout has elapsed.
pub fn silent_server_returns_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        [etcd_down(EtcdCall::Get("key".into()), Downtime::Silence)],
        [consul_down(ConsulCall::Get("key".into()), Downtime::Silence)],
    ];
    property.every(shrink::never(scripts), |case| fails_with(case, Failure::Timeout))
}

/// R12: a chunked response body is read completely.
pub fn chunked_http_responses_are_decoded(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || "key".to_owned();

    let mut exchanges = Vec::new();
    for value in ["a value that is longer than a chunk".to_owned(), "x".repeat(50_000)] {
        let answer = chunked(range_response(&[("key", &value)]));
        exchanges.push(Exchange::etcd(
            EtcdCall::Get(key()),
            answer,
            Outcome::Value(Some(value)),
        ));
    }

    // Line breaks inside a chunk are data.
    let mut answer = chunked(kv_response("key", b"value"));
    answer.body = answer.body.replace(',', "\r\n\r\n,");
    let value = Outcome::Bytes(Some(b"value".to_vec()));
    exchanges.push(Exchange::consul(ConsulCall::Get(key()), answer, value));

    // Chunks end inside a character and next to a space.
    let id = "é ".repeat(12);
    let answer = chunked(json_response(json!([health_entry(&id, "h", "h")])));
    let instances = Outcome::Instances(vec![instance_at(&id, "h")]);
    exchanges.push(Exchange::consul(ConsulCall::Healthy("web".into()), answer, instances));

    // The whole body fits in one chunk.
    let answer = chunked(json_response(json!(true)));
    exchanges.push(Exchange::consul(
        ConsulCall::Put(key(), vec![1]),
        answer,
        Outcome::Flag(true),
    ));

    check_exchanges(property, &exchanges, any_requests)
}
