//! Shared parts of the checks of HTTP clients.

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, HttpRequest, Outcome, Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation, shrink};
use serde_json::{Value, json};

/// Returns a response with status 200 and this JSON body.
pub fn json_response(body: Value) -> Answer {
    Answer {
        status: 200,
        body: body.to_string(),
        chunked: false,
    }
}

/// Returns `text` as a JSON string in base64.
pub fn base64_text(text: &str) -> Value {
    json!(BASE64.encode(text))
}

/// The expected and the actual form of part of a request.
pub type Mismatch = (String, String);

/// Checks the request of a call. The last argument is its JSON body, or null.
pub type Predicate<'a, C> = &'a dyn Fn(&C, &HttpRequest, &Value) -> Result<(), Mismatch>;

/// Reports a difference in `subject` unless `holds`.
pub fn require(
    holds: bool,
    subject: &str,
    expected: impl std::fmt::Display,
    actual: impl std::fmt::Display,
) -> Result<(), Mismatch> {
    if holds {
        Ok(())
    } else {
        Err((format!("{subject} {expected}"), format!("{subject} {actual}")))
    }
}

/// Checks that there is one valid request, and returns it with its JSON body.
pub fn request<'a>(sent: &'a [HttpRequest], method: &str) -> Result<(&'a HttpRequest, Value), Mismatch> {
    require(sent.len() == 1, "requests sent:", 1, sent.len())?;
    let sent = &sent[0];
    // RFC 9112, section 3.2; enforced by etcd 3.4.16 and Consul 1.7.3.
    require(!sent.lacks_host, "an HTTP/1.1 request", "with `Host`", "without `Host`")?;
    require(sent.method == method, "method", method, &sent.method)?;
    let body = serde_json::from_str(&sent.body).unwrap_or(Value::Null);
    if body.is_null() && (method == "POST" || sent.target.ends_with("/register")) {
        return Err((
            "a JSON body of `Content-Length` bytes".into(),
            format!("the body {:?}", sent.body),
        ));
    }
    Ok((sent, body))
}

/// Checks the result of a call.
fn compare(expected: &Outcome, actual: &Outcome) -> Result<(), Mismatch> {
    let describe = |outcome: &Outcome| match outcome {
        Outcome::Pairs(pairs) => format!("{} entries: {outcome:?}", pairs.len()),
        Outcome::Instances(instances) => format!("{} instances: {outcome:?}", instances.len()),
        _ => format!("{outcome:?}"),
    };
    if expected == actual {
        Ok(())
    } else {
        Err((describe(expected), describe(actual)))
    }
}

/// Checks the requests that a step sent.
type RequestCheck<'a> = &'a dyn Fn(&Step, &[HttpRequest]) -> Result<(), Mismatch>;

/// Runs each step and checks its requests and result. Steps are not shrunk, because the expected
/// result depends on the whole response.
pub fn check_calls(
    property: &mut PropertyRunner<Script>,
    calls: Vec<(Step, Outcome)>,
    check_requests: RequestCheck<'_>,
) -> Verdict {
    calls.into_iter().fold(Verdict::Passed, |verdict, (step, expected)| {
        verdict.and_then(|| {
            property.every(shrink::never([[step]]), |case| {
                for (at, step, response) in case.steps() {
                    if let Response::etcd_http((sent, actual)) | Response::consul_http((sent, actual)) = response {
                        let checked = check_requests(step, sent).and_then(|()| compare(&expected, actual));
                        checked.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
                    }
                }
                Ok(())
            })
        })
    })
}
