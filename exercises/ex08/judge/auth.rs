//! Checks of `AuthInterceptor`, alone and in a server.

use ex08_protocol::Validity::{Expired, Insufficient, Invalid, Valid};
use ex08_protocol::{Code, Response, Script, Step, Validity, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, option::weighted, prelude::*, sample::select};

const ONLY_VALID_TOKENS: &str = "R7: a request needs a bearer token that the validator accepts.";

/// The header of most requests, so that a cache of tokens is often hit.
const USUAL_HEADER: &str = "Bearer x1";

/// The constructor of the step `auth` or `authenticated_call`.
type Request = fn(Option<String>, Validity) -> Step;

/// Returns a script of `request`s in which a token becomes valid, and later stops being valid.
fn verdict_is_cached(request: Request) -> Vec<Step> {
    let header = |text: &str| Some(text.to_owned());
    vec![
        request(header("Bearer a"), Invalid),
        request(header("Bearer a"), Valid),
        request(None, Valid),
        request(header("Bearer b"), Invalid),
        request(header("Bearer a"), Insufficient),
        request(header("Bearer a"), Expired),
    ]
}

/// Generates scripts of `request`s. Each has the usual header, one of `other_headers`, or none.
fn request_histories(request: Request, other_headers: &'static [&str]) -> impl Strategy<Value = Vec<Step>> {
    let header = prop_oneof![1 => Just(USUAL_HEADER), 2 => select(other_headers)];
    let header = weighted(0.9, header.prop_map(str::to_owned));
    let validity = select(vec![Valid, Valid, Invalid, Expired, Insufficient]);

    let step = (header, validity).prop_map(move |(header, validity)| request(header, validity));
    vec(step, 1..10)
}

/// R7: `AuthInterceptor` validates the `Bearer` token, then adds its claims or returns the error's
/// code.
pub fn auth_interceptor_validates_the_bearer_token(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_header = format!("Bearer {}", "t".repeat(5000));
    let well_formed = [
        "Bearer secret",
        "Bearer aB.c-d_e+f/g==",
        "Bearer Bearer",
        "Bearer rear",
        &long_header,
    ];
    let incomplete = ["", "secret", "Bearer", "Bearer ", "Bearersecret"];
    let other_schemes = ["Bearers secret", "NotBearer secret", "Basic secret", "Digest secret"];

    let mut scripts = Vec::new();
    for header in well_formed.into_iter().chain(incomplete).chain(other_schemes) {
        scripts.push(vec![auth(Some(header.into()), Valid)]);
    }
    scripts.push(verdict_is_cached(auth));
    property.every(shrink::if_short(scripts), matches_reference)
}

/// R7: `AuthInterceptor` accepts only a bearer token that the validator accepts now, whatever came
/// before.
pub fn only_valid_tokens_are_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    const OTHER_HEADERS: [&str; 10] = [
        "Bearer x2",
        "Bearer X1",
        "Bearer rear",
        "Basic x1",
        "Digest x1",
        "x1",
        "",
        "Bearer ",
        "Bearer é",
        "NotBearer x1",
    ];
    let histories = request_histories(auth, &OTHER_HEADERS);

    // A panic on a malformed header lets no request through.
    let mut malformed = vec![[auth(None, Invalid)]];
    for header in ["", "x1", "Bearer ", "Bearer é"] {
        malformed.push([auth(Some(header.into()), Invalid)]);
    }
    let verdict = property.tolerating_panics(&malformed, |property| {
        property.cases(128).forall(histories, accepts_only_valid_tokens)
    });

    let valid_request = [auth(Some(USUAL_HEADER.into()), Valid)];
    let is_accepted = |response: &Response| matches!(response, Response::auth(result) if result.code == Code::Ok);
    let progress = Progress::new(&valid_request, "a valid token is rejected", is_accepted);
    property.require_progress(verdict, progress)
}

/// R7, R20: a server with `AuthInterceptor` serves a call only if its token is valid.
pub fn server_with_auth_serves_only_valid_tokens(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = request_histories(authenticated_call, &[USUAL_HEADER, "Bearer x2"]);

    let health_drops_the_interceptors = vec![call_without_token(true, false)];
    let reflection_drops_the_interceptors = vec![call_without_token(false, true)];
    let both_drop_the_interceptors = vec![call_without_token(true, true)];
    let with_other_services = [
        health_drops_the_interceptors,
        reflection_drops_the_interceptors,
        both_drop_the_interceptors,
    ];

    let verdict = property
        .every(
            shrink::by_steps([verdict_is_cached(authenticated_call)]),
            accepts_only_valid_tokens,
        )
        .and_then(|| property.cases(4).forall(histories, accepts_only_valid_tokens))
        .and_then(|| property.every_unless_panic(with_other_services, accepts_only_valid_tokens));

    let valid_call = [authenticated_call(Some(USUAL_HEADER.into()), Valid)];
    let is_served = |response: &Response| *response == Response::authenticated_call(true);
    let progress = Progress::new(&valid_call, "a call with a valid token is not served", is_served);
    property.require_progress(verdict, progress)
}

/// Requires that only a bearer token that is valid at the time is accepted, and with no other
/// token's claims.
fn accepts_only_valid_tokens(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (is_accepted, claims) = match response {
            Response::auth(result) => (result.code == Code::Ok, result.claims.as_ref()),
            Response::authenticated_call(is_served) | Response::call_without_token(is_served) => (*is_served, None),
            _ => continue,
        };
        if !is_accepted {
            continue;
        }

        let Some(token) = valid_token(step) else {
            return Err(Violation::new(at, "the request is rejected", "it is accepted").rule(ONLY_VALID_TOKENS));
        };

        // Missing or empty claims are not those of another token.
        if let Some(claims) = claims {
            let subject = &claims.subject;
            ensure!(
                subject.is_empty() || subject == token,
                Violation::new(
                    at,
                    format!("the claims of {token:?}"),
                    format!("the claims of {subject:?}")
                )
            );
        }
    }
    Ok(())
}

/// Returns the bearer token that `step` sends, if the validator accepts it.
fn valid_token(step: &Step) -> Option<&str> {
    let (Step::auth { header, validity } | Step::authenticated_call { header, validity }) = step else {
        return None;
    };
    if *validity != Valid {
        return None;
    }
    header.as_deref()?.strip_prefix("Bearer ")
}
