//! Interceptors, tokens and metrics.

use std::collections::BTreeSet;

use ex08_protocol::{Auth, Code, Input, Method, Metrics, Rejection, Response, Script, Step, Validity, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

/// `StreamUpdates` completes the task, so that the `WatchTask` after it ends.
const METHODS: [Method; 6] = [
    Method::CreateTask,
    Method::GetTask,
    Method::ListTasks,
    Method::ImportTasks,
    Method::StreamUpdates,
    Method::WatchTask,
];

const ONLY_VALID_TOKENS: &str = "R7: a request needs a bearer token that the validator accepts.";

/// Returns requests for one interceptor, in which a valid token later stops being valid.
fn token_history() -> Vec<(Option<String>, Validity)> {
    let token = |validity| (Some("Bearer a".into()), validity);
    vec![
        token(Validity::Invalid),
        token(Validity::Valid),
        (None, Validity::Valid),
        (Some("Bearer b".into()), Validity::Invalid),
        token(Validity::Insufficient),
        token(Validity::Expired),
    ]
}

/// R6, R20: requests pass through interceptors in order, responses in reverse order, and the first
/// rejection is the response.
pub fn interceptors_run_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let others = [
        (0, Rejection::None),
        (17, Rejection::None),
        (3, Rejection::Request(1)),
        (3, Rejection::Response(1)),
    ]
    .map(|(count, rejection)| vec![chain(Method::GetTask, count, rejection)]);
    let examples = METHODS.map(|method| vec![chain(method, 2, Rejection::None)]);
    property.every(shrink::if_short(examples.into_iter().chain(others)), matches_reference)
}

/// R6, R20: a rejected request fails and changes no task, whichever method it calls.
pub fn request_rejected_by_an_interceptor_has_no_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = (0..)
        .zip(METHODS)
        .map(|(n, method)| vec![chain(method, 3, Rejection::Request(n % 3))]);
    // The last interceptor rejects, in the shortest chain and in a long one.
    let lengths = [1, 33].map(|count| vec![chain(Method::CreateTask, count, Rejection::Request(count - 1))]);
    let examples = examples.chain(lengths);
    let verdict = property.every(shrink::if_short(examples), |case| match case.steps().next() {
        Some((at, _, Response::chain(call))) if call.code == Code::Ok || call.tasks_changed => {
            Err(
                Violation::new(at, "the call fails and changes no task", format!("{call:?}"))
                    .rule("R6: the service never sees a request that an interceptor rejects."),
            )
        }
        _ => Ok(()),
    });
    let accepted = [chain(Method::CreateTask, 2, Rejection::None)];
    let progress = Progress::new(
        &accepted,
        "an accepted request is not served",
        |seen| matches!(seen, Response::chain(call) if call.code == Code::Ok),
    );
    property.require_progress(verdict, progress)
}

/// R6: the library's three interceptors have distinct, non-empty names.
pub fn interceptors_have_names(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![interceptor_names()]], |case| {
        let Some((at, _, Response::interceptor_names(names))) = case.steps().next() else {
            return Ok(());
        };
        let different: BTreeSet<&String> = names.iter().filter(|name| !name.is_empty()).collect();
        if different.len() == names.len() {
            return Ok(());
        }
        Err(Violation::new(
            at,
            "three distinct, non-empty names",
            format!("{names:?}"),
        ))
    })
}

/// R6, R20: metadata set by an interceptor reaches the following interceptors and the client.
pub fn metadata_pass_through_the_chain(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::if_short(
            [Method::CreateTask, Method::ListTasks, Method::StreamUpdates].map(|method| vec![metadata(method)]),
        ),
        matches_reference,
    )
}

/// R7: `AuthInterceptor` validates the `Bearer` token, then adds its claims or returns the error's
/// code.
pub fn auth_interceptor_validates_the_bearer_token(property: &mut PropertyRunner<Script>) -> Verdict {
    let long = format!("Bearer {}", "t".repeat(5000));
    let headers = [
        "Bearer secret",
        "Bearer aB.c-d_e+f/g==",
        "Bearer Bearer",
        "Bearer rear",
        &long,
        "",
        "secret",
        "Bearer",
        "Bearer ",
        "Bearersecret",
        "Bearers secret",
        "NotBearer secret",
        "Basic secret",
        "Digest secret",
    ];
    let examples = headers.map(|header| vec![auth(vec![(Some(header.into()), Validity::Valid)])]);
    property.every(
        shrink::if_short(examples.into_iter().chain([vec![auth(token_history())]])),
        matches_reference,
    )
}

/// Requires that only a bearer token that is valid at the time is accepted, and with no other
/// token's claims.
fn accepts_only_valid_tokens(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (at, requests, subjects): (_, _, Vec<Option<&str>>) = match case.steps().next() {
        Some((at, Step::auth { requests }, Response::auth(results))) => {
            (at, requests, results.iter().map(subject).collect())
        }
        Some((at, Step::authenticated_calls { requests }, Response::authenticated_calls(served))) => {
            (at, requests, served.iter().map(|served| served.then_some("")).collect())
        }
        Some((at, _, Response::call_without_token(true))) => {
            return Err(Violation::new(at, "the call is rejected", "it is served").rule(ONLY_VALID_TOKENS));
        }
        _ => return Ok(()),
    };
    for (number, ((header, validity), subject)) in (1..).zip(requests.iter().zip(subjects)) {
        let Some(subject) = subject else { continue };
        let token = header.as_deref().and_then(|header| header.strip_prefix("Bearer "));
        let Some(token) = token.filter(|_| *validity == Validity::Valid) else {
            return Err(
                Violation::new(at, format!("request {number} is rejected"), "it is accepted").rule(ONLY_VALID_TOKENS),
            );
        };
        if !subject.is_empty() && subject != token {
            let expected = format!("request {number} gets the claims of {token:?}");
            return Err(Violation::new(at, expected, format!("those of {subject:?}")));
        }
    }
    Ok(())
}

/// Returns the subject of an accepted request, which is empty if it has no claims.
fn subject(result: &Auth) -> Option<&str> {
    let subject = result.claims.as_ref().map_or("", |(subject, ..)| subject.as_str());
    (result.code == Code::Ok).then_some(subject)
}

/// R7: `AuthInterceptor` accepts only a bearer token that the validator accepts now, whatever came
/// before.
pub fn only_valid_tokens_are_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    let header = select(vec![
        "Bearer x1",
        "Bearer x1",
        "Bearer x1",
        "Bearer x1",
        "Bearer x1",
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
    ])
    .prop_map(str::to_owned);
    let validity = select(vec![
        Validity::Valid,
        Validity::Valid,
        Validity::Invalid,
        Validity::Expired,
        Validity::Insufficient,
    ]);
    let requests = vec((proptest::option::weighted(0.9, header), validity), 1..10);
    let scripts = requests.prop_map(|requests| vec![auth(requests)]);

    // A panic on a malformed header lets no request through.
    let malformed = [None, Some(""), Some("x1"), Some("Bearer "), Some("Bearer é")]
        .map(|header| [auth(vec![(header.map(str::to_owned), Validity::Invalid)])]);
    let verdict = property.tolerating_panics(&malformed, |property| {
        property.cases(128).forall(scripts, accepts_only_valid_tokens)
    });
    let valid = [auth(vec![(Some("Bearer x1".into()), Validity::Valid)])];
    let progress = Progress::new(
        &valid,
        "a valid token is rejected",
        |seen| matches!(seen, Response::auth(results) if results.iter().all(|result| result.code == Code::Ok)),
    );
    property.require_progress(verdict, progress)
}

/// R7, R20: a server with `AuthInterceptor` serves a call only if its token is valid.
pub fn server_with_auth_serves_only_valid_tokens(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(
        shrink::never([[authenticated_calls(token_history())]]),
        accepts_only_valid_tokens,
    );
    let with_other_services = [(true, false), (false, true), (true, true)]
        .map(|(health, reflection)| vec![call_without_token(health, reflection)]);
    let verdict = verdict.and_then(|| property.every_unless_panic(with_other_services, accepts_only_valid_tokens));

    let valid = [authenticated_calls(vec![(Some("Bearer x1".into()), Validity::Valid)])];
    let progress = Progress::new(&valid, "a call with a valid token is not served", |seen| {
        *seen == Response::authenticated_calls(vec![true])
    });
    property.require_progress(verdict, progress)
}

/// R8: a call is active until it ends, and is then recorded once with its method and code.
///
/// The code of a stream is in its trailers (*gRPC over HTTP2*, "Responses"), which is the code that
/// grpcurl 1.9.3 reports.
pub fn metrics_record_each_call_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = [Input::Valid, Input::Invalid, Input::Rejected]
        .map(|input| metrics(METHODS.map(|method| (method, input)).to_vec()));
    let steps = [metrics(Vec::new())].into_iter().chain(calls);
    property
        .every(shrink::if_short(steps.map(|step| vec![step])), matches_reference)
        .and_then(|| property.every(shrink::never([[abandon_watch()]]), records_the_cancellation))
}

/// Checks that a dropped watch is recorded once, and not as a failure of the server or the request.
fn records_the_cancellation(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, Response::abandon_watch(actual))) = case.steps().next() else {
        return Ok(());
    };
    // The server sends no status, so any code that can describe a dropped stream is accepted.
    let allowed = [Code::Cancelled, Code::Ok, Code::Unknown, Code::Aborted].map(|code| {
        let path = "/taskservice.TaskService/WatchTask";
        let recorded = vec![(path.to_owned(), code), (format!("completed {path}"), code)];
        (1, Metrics { recorded, active: 0 })
    });
    if allowed.contains(actual) {
        return Ok(());
    }
    Err(Violation::new(at, format!("{:?}", allowed[0]), format!("{actual:?}")))
}
