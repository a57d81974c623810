//! Clients of servers that speak HTTP: what the checks of them share.

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex29_protocol::{Answer, Outcome, Sent};
use judge::Violation;
use serde_json::{Value, json};

/// An answer with this body.
pub fn says(body: Value) -> Answer {
    Answer {
        status: 200,
        body: body.to_string(),
        chunked: false,
    }
}

/// Text in base64.
pub fn coded(text: &str) -> Value {
    json!(BASE64.encode(text))
}

/// What a request must be, and what the call must return.
pub type Predicate<'a, C> = &'a dyn Fn(&C, &Sent, &Value) -> Result<(), String>;

/// Looks at a request: there must be one, of this method.
pub fn request<'a>(sent: &'a [Sent], method: &str) -> Result<(&'a Sent, Value), String> {
    let [sent] = sent else {
        return Err(format!("{} requests were sent, there must be one", sent.len()));
    };
    // RFC 9112, section 3.2; enforced by etcd 3.4.16 and Consul 1.7.3.
    if sent.lacks_host {
        return Err("the HTTP/1.1 request has no `Host` header, so the server answers 400".to_owned());
    }
    if sent.method != method {
        return Err(format!("the request is a {}, it must be a {method}", sent.method));
    }
    // Without its length, a body is not seen.
    if sent.body.is_empty() && (method == "POST" || sent.target.ends_with("/register")) {
        return Err("the request has no body, or none that `Content-Length` announces".to_owned());
    }
    let body = if sent.body.is_empty() {
        Value::Null
    } else {
        serde_json::from_str(&sent.body).unwrap_or(Value::Null)
    };
    Ok((sent, body))
}

/// The outcome must be this, if the script is one that was thought of: shrinking makes others.
pub fn compare(at: usize, outcome: &Outcome, right: Option<&Outcome>) -> Result<(), Violation> {
    match right {
        Some(right) if right != outcome => Err(Violation::at(
            at,
            format!("the call returns {outcome:?}, for that answer it must return {right:?}"),
        )),
        _ => Ok(()),
    }
}
