//! Checks of `AuthInterceptor`, alone and in a server.

use ex08_protocol::Validity::{Expired, Insufficient, Invalid, Valid};
use ex08_protocol::{Code, Response, Script, Step, Validity, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, option::weighted, prelude::*, sample::select};

/// The header of most requests, so that a cache of tokens is often hit.
const USUAL_HEADER: &str = "Bearer x1";

/// The constructor of the step `auth` or `authenticated_call`.
type Request = fn(Option<String>, Validity) -> Step;

/// Generates scripts of `request`s. Each has the usual header, one of `other_headers`, or none.
fn request_histories(request: Request, other_headers: &'static [&str]) -> impl Strategy<Value = Vec<Step>> {
    let header = prop_oneof![1 => Just(USUAL_HEADER), 2 => select(other_headers)];
    let header = weighted(0.9, header.prop_map(str::to_owned));
    let validity = select(vec![Valid, Valid, Invalid, Expired, Insufficient]);

    let step = (header, validity).prop_map(move |(header, validity)| request(header, validity));
    vec(step, 10..16)
}

/// R7: `AuthInterceptor` gives `PermissionDenied` for a lack of permissions, and else rejects with
/// `Unauthenticated`.
pub fn auth_interceptor_returns_the_code_of_the_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = vec![[auth(None, Invalid)]];
    for validity in [Invalid, Expired, Insufficient] {
        scripts.push([auth(Some(USUAL_HEADER.into()), validity)]);
    }

    let short_header_panics = [auth(Some("x1".into()), Invalid)];
    property
        .every(shrink::never(scripts), matches_reference)
        .and_then(|| property.every(shrink::never([short_header_panics]), accepts_only_valid_tokens))
}

/// R7: `AuthInterceptor::intercept_request` accepts only a token that the validator accepts now.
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
    let verdict = property.cases(128).forall(histories, accepts_only_valid_tokens);

    let valid_request = [auth(Some(USUAL_HEADER.into()), Valid)];
    let is_accepted = |response: &Response| *response == Response::auth(Code::Ok);
    let progress = Progress::new(&valid_request, "a valid token is rejected", is_accepted);
    property.require_progress(verdict, progress)
}

/// R7: a server with `AuthInterceptor` serves a call only if its token is valid.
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
        .cases(4)
        .forall(histories, accepts_only_valid_tokens)
        .and_then(|| property.every(shrink::never(with_other_services), accepts_only_valid_tokens));

    let valid_call = [authenticated_call(Some(USUAL_HEADER.into()), Valid)];
    let is_served = |response: &Response| *response == Response::authenticated_call(true);
    let progress = Progress::new(&valid_call, "a call with a valid token is not served", is_served);
    property.require_progress(verdict, progress)
}

/// Requires that a request is accepted only while the validator accepts its token. The form of the
/// header is open.
fn accepts_only_valid_tokens(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let is_accepted = matches!(
            response,
            Response::auth(Code::Ok) | Response::authenticated_call(true) | Response::call_without_token(true)
        );
        let has_valid_token = match step {
            Step::auth { header, validity } | Step::authenticated_call { header, validity } => {
                header.is_some() && *validity == Valid
            }
            _ => false,
        };
        ensure!(
            has_valid_token || !is_accepted,
            Violation::new(at, "the request is rejected", "the request is accepted")
        );
    }
    Ok(())
}
