//! Checks of unusual texts, settings and sizes. The critical checks run the same helpers.

use ex08_protocol::Code::{NotFound, Unavailable};
use ex08_protocol::Health::{NotServing, Serving, Unknown};
use ex08_protocol::HealthCall::{Get, Set, Watch};
use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::Validity::{Expired, Invalid, Valid, ValidWithoutRoles};
use ex08_protocol::{Code, Input, Method, Policy, Response, Script, Slot, Step, steps::*};
use judge::generators::{Alphabet, boundary_values, sizes, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use runner::Protocol;

use crate::judge::auth::{Request, accepts_exactly_valid_tokens};
use crate::judge::generators::{task, titles};
use crate::judge::health::reports_health;
use crate::judge::interceptors::{METHODS, passes_the_chain_as_the_reference, rejected_call};
use crate::judge::model::keeps_tasks;
use crate::judge::retries::{SAMPLES, has_the_right_outcome, policy, waits_as_configured};
use crate::judge::tasks::responds_as_the_reference;
use crate::judge::watches::{skips_no_change, watched_changes};
use crate::judge::{T0, T1, T2, W0, W1, each_alone};

/// The property by which a helper judges its scripts.
type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// The length of the longest usual text, in bytes.
const LONGEST_TEXT: usize = 1025;

/// R1: a task keeps any title, description and metadata.
pub fn tasks_keep_unusual_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    field_corners(property, responds_as_the_reference)
}

/// Returns the creation of a task that has `text` in each field.
fn task_of(text: &str) -> Step {
    let metadata = vec![(text.to_owned(), text.to_owned())];
    create(text.to_owned(), text.to_owned(), metadata)
}

/// Helper: checks `CreateTask` and `GetTask` with unusual fields.
pub fn field_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let texts = texts(Alphabet::Any, LONGEST_TEXT);
    let read = |creation| vec![creation, get(T0)];

    let mut fields_are_changed = Vec::from_iter(texts.iter().map(|text| task_of(text)));
    fields_are_changed.extend((0..).take(texts.len()).map(get));

    let mut similar_keys = Vec::from_iter(texts.iter().map(|text| (text.clone(), String::new())));
    similar_keys.push((String::new(), "v".into()));
    let many_keys = (0..LONGEST_TEXT).map(|number| (format!("k{number}"), format!("v{number}")));

    let keys_are_confused = read(create("a".into(), String::new(), similar_keys));
    let keys_are_dropped = read(create("a".into(), String::new(), many_keys.collect()));
    let large_fields_are_cut = read(create("é".repeat(1100), "d".repeat(70_000), Vec::new()));

    let scripts = [
        fields_are_changed,
        keys_are_confused,
        keys_are_dropped,
        large_fields_are_cut,
    ];
    property.corners(|property| property.every(scripts, holds))
}

/// R2, R3, R4: streams carry any fields and any number of messages, also beside other open streams.
pub fn streams_handle_unusual_fields_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty_streams_fail = vec![task("a"), import(Vec::new()), update_at_once(Vec::new()), list()];
    let events_change_fields = vec![
        task_of(" Été "),
        update(vec![(T0, InProgress), (T0, Completed), (T0, Completed)]),
    ];
    let open_stream_blocks_calls = vec![
        task("a"),
        task("b"),
        hold_streams(T0),
        get(T0),
        update(vec![(T1, InProgress), (T0, Failed)]),
        task("c"),
        import(titles(2)),
        get(T2),
    ];
    let scripts = [empty_streams_fail, events_change_fields, open_stream_blocks_calls];

    property
        .corners(|property| property.every(shrink::never(scripts), responds_as_the_reference))
        .and_then(|| stream_corners(property, keeps_tasks_and_refuses_nothing))
}

fn keeps_tasks_and_refuses_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    refuses_nothing(case)?;
    keeps_tasks(case)
}

/// Requires that no call or stream of the task service fails, or ends early.
fn refuses_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let is_refused = match (step, response) {
            (Step::update_at_once { changes }, Response::update_at_once(answered)) => *answered != Ok(changes.len()),
            (_, Response::events(events)) => events.end != Code::StillOpen,
            (
                _,
                Response::create(Err(_)) | Response::import(Err(_)) | Response::list(Err(_)) | Response::watch(Err(_)),
            ) => true,
            _ => false,
        };
        ensure!(
            !is_refused,
            Violation::new(at, "the call succeeds in full", Script::show(response))
        );
    }
    Ok(())
}

/// Helper: checks imports, updates and lists with unusual fields, and with many tasks.
pub fn stream_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let streams_change_fields = vec![import(texts(Alphabet::Any, LONGEST_TEXT)), list()];
    let long_stream_is_cut = |count: Slot| {
        vec![
            task("a"),
            import(titles(count)),
            task("b"),
            update_at_once((T2..=count).step_by(3).map(|slot| (slot, Completed)).collect()),
            get(T0),
            get(T1),
            get(count),
            get(count + 1),
            list(),
        ]
    };

    property
        .corners(|property| property.every(shrink::never([streams_change_fields]), holds))
        .and_then(|| property.burst(257, 1025, long_stream_is_cut, holds))
}

/// R5: `watch_task` serves many watchers and many changes, and starts with a task in any status.
pub fn watches_handle_many_watchers_and_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let finished_task_is_not_sent = vec![
        task_of(" Été "),
        task("b"),
        update_at_once(vec![(T0, Completed), (T1, Failed)]),
        watch(W0, T0),
        watch(W1, T1),
    ];

    let mut watch_ends_after_some_changes = vec![task_of(" Été "), watch(W0, T0)];
    for state in [InProgress, Pending].into_iter().cycle().take(17) {
        watch_ends_after_some_changes.extend([update_at_once(vec![(T0, state)]), events(W0, 1)]);
    }

    let scripts = [finished_task_is_not_sent, watch_ends_after_some_changes];
    property
        .corners(|property| property.every(shrink::never(scripts), responds_as_the_reference))
        .and_then(|| watch_corners(property, skips_no_change_and_refuses_nothing))
}

fn skips_no_change_and_refuses_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    refuses_nothing(case)?;
    skips_no_change(case)
}

/// Helper: checks many watchers that come and go, and many watchers at once.
pub fn watch_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let watchers_are_limited = |count| watched_changes(count, 1);

    let mut closed_watches_keep_their_place = vec![task("a")];
    for _ in 0..33 {
        closed_watches_keep_their_place.extend([watch(W0, T0), unwatch(W0)]);
    }
    closed_watches_keep_their_place.extend([watch(W0, T0), update_at_once(vec![(T0, Failed)]), events(W0, 1)]);

    property
        .corners(|property| property.every(shrink::never([closed_watches_keep_their_place]), holds))
        .and_then(|| property.sizes(65, watchers_are_limited, holds))
}

/// R6: every method passes the interceptors in order, however many interceptors there are.
pub fn interceptors_see_every_method_in_long_chains(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = METHODS.map(|method| rejected_call(method, 3, 1));

    property
        .corners(|property| property.every(each_alone(calls), passes_the_chain_as_the_reference))
        .and_then(|| chain_corners(property, passes_the_chain_as_the_reference))
}

/// Helper: checks long chains, whose last interceptor rejects a call.
pub fn chain_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let long_chain_is_cut = |count: u8| vec![rejected_call(Method::CreateTask, count - 1, 0)];
    property.sizes(u8::MAX, long_chain_is_cut, holds)
}

/// R6: logging and metrics let every call pass, whatever its metadata, and metrics report the call.
pub fn logging_and_metrics_handle_every_call(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut headers = texts(Alphabet::Unicode, 257);
    headers.push(String::new());

    // A watch need not end, and may be reported only at its end.
    let mut scripts = vec![
        observe_headers(headers),
        observe(vec![(Method::GetTask, Input::Invalid)]),
    ];
    for method in METHODS.into_iter().filter(|method| *method != Method::WatchTask) {
        scripts.push(observe(vec![(method, Input::Valid); 2]));
    }
    property.corners(|property| property.every(each_alone(scripts), matches_reference))
}

/// R7: `AuthInterceptor` passes any token unchanged to the validator, also after many other tokens.
pub fn auth_interceptor_handles_unusual_tokens(property: &mut PropertyRunner<Script>) -> Verdict {
    token_corners(property, auth, 1025)
}

/// Helper: checks unusual tokens and claims, and a valid token after up to `most` rejected tokens.
pub fn token_corners(property: &mut PropertyRunner<Script>, request: Request, most: u16) -> Verdict {
    let bearer = |token: &str, validity| request(Some(format!("Bearer {token}")), validity);

    let mut tokens = texts(Alphabet::Alphanumeric, LONGEST_TEXT);
    tokens.extend(["aB.c-D_e~f", "a+b/c==", "a:b,c", "Bearer", "Bearer1", "eraB"].map(String::from));
    tokens.push("T".repeat(4097));

    let mut token_is_changed = Vec::from_iter(tokens.iter().map(|token| bearer(token, Valid)));
    token_is_changed.push(bearer("ab", ValidWithoutRoles));

    let rejections_lock_out = |count| {
        let mut script = vec![bearer("t", Valid)];
        script.extend((0..count).map(|number| bearer(&format!("t{number}"), Invalid)));
        script.extend([bearer("t", Expired), bearer("t0", Valid), bearer("t", Valid)]);
        script
    };

    property
        .corners(|property| property.every([token_is_changed], accepts_exactly_valid_tokens))
        .and_then(|| property.sizes(most, rejections_lock_out, accepts_exactly_valid_tokens))
}

/// R8: health is kept for any name of a service, and with many services, watchers and changes.
pub fn health_handles_unusual_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut names = texts(Alphabet::Any, LONGEST_TEXT);
    names.push(String::new());

    let mut names_are_confused = Vec::from_iter(names.iter().cloned().map(Watch));
    for name in names.iter().rev() {
        names_are_confused.extend([Get(name.clone()), Set(name.clone(), Serving), Get(name.clone())]);
    }

    let services_are_forgotten = |count: u16| {
        let names = || (0..count).map(|number| format!("s{number}"));
        let mut calls = vec![Watch("a".into())];
        calls.extend(names().map(|name| Set(name, Serving)));
        calls.push(Set("a".into(), NotServing));
        calls.extend(names().map(Get));
        vec![health(calls)]
    };
    let watchers_are_dropped = |count| {
        let mut calls = vec![Watch("a".into()); count];
        calls.extend([Set("a".into(), Serving), Set("a".into(), NotServing)]);
        vec![health(calls)]
    };
    let changes_stop = |count| {
        let statuses = [Serving, NotServing, Unknown].into_iter().cycle().take(count);
        let mut calls = vec![Watch("a".into())];
        calls.extend(statuses.map(|status| Set("a".into(), status)));
        calls.push(Get("a".into()));
        vec![health(calls)]
    };

    property
        .corners(|property| property.every([vec![health(names_are_confused)]], reports_health))
        .and_then(|| property.sizes(1025, services_are_forgotten, reports_health))
        .and_then(|| property.sizes(257, watchers_are_dropped, reports_health))
        .and_then(|| property.sizes(257, changes_stop, reports_health))
}

/// R10: the server respects small and large limits, in streams too, and for many connections.
pub fn server_respects_unusual_limits(property: &mut PropertyRunner<Script>) -> Verdict {
    // A response also holds an ID and timestamps, whose lengths are open.
    const RESPONSE_MARGIN: u32 = 200;

    let mut steps = Vec::new();
    for limit in [500, 70_000] {
        steps.extend([
            message(limit, limit - RESPONSE_MARGIN),
            imported_messages(limit, limit - RESPONSE_MARGIN),
            imported_messages(limit, limit + 1),
        ]);
    }
    steps.extend([1900, 70_000, 5_000_000].map(long_timeout));
    steps.extend([reconnect(1, 17), reconnect(65, 1)]);

    property.corners(|property| property.every(each_alone(steps), matches_reference))
}

/// R11: `serve_with_shutdown` also waits for a call that goes on for many seconds.
pub fn shutdown_waits_for_a_slow_call(property: &mut PropertyRunner<Script>) -> Verdict {
    // The driver's servers have a request timeout of 30 s.
    let script = [slow_shutdown(16)];
    property.corners(|property| property.every(shrink::never([script]), matches_reference))
}

/// R12: `call_with_retry` follows any `max_retries`, also in many calls and in concurrent calls.
pub fn retry_handles_many_retries_and_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    let call = |max_retries, failures: u32, times| {
        retry(
            policy(max_retries, &[Unavailable]),
            vec![Unavailable; failures as usize],
            times,
        )
    };

    let mut steps = Vec::new();
    for max_retries in boundary_values(0..=u32::MAX - 1) {
        steps.push(call(max_retries, 3, 1));
    }
    for retries in sizes(1025) {
        steps.extend([call(retries, retries, 1), call(retries, retries + 1, 1)]);
    }

    let client_keeps_a_budget = call(3, 3, u8::MAX);
    let client_gives_up = call(1, 2, 65);
    steps.extend([client_keeps_a_budget, client_gives_up]);
    for codes in [vec![Unavailable; 3], vec![Unavailable; 4], vec![Unavailable, NotFound]] {
        steps.push(retry_concurrently(policy(3, &[Unavailable]), codes));
    }

    property.corners(|property| property.every(each_alone(steps), has_the_right_outcome))
}

/// R12: a short or long `request_timeout_ms` ends a slow attempt, also after retries, and no other.
pub fn client_timeout_limits_every_attempt(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for timeout_ms in [200, 1900, 70_000, 5_000_000] {
        for failures in [0, 2] {
            let durations_ms = [timeout_ms * 4 / 5, timeout_ms * 6 / 5];
            steps.extend(durations_ms.map(|duration_ms| slow_attempt(timeout_ms, failures, duration_ms)));
        }
    }
    property.corners(|property| property.every(each_alone(steps), matches_reference))
}

/// R13: the backoff follows small, large and fractional settings, also over many retries.
pub fn retry_backoff_handles_unusual_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let outage = |initial_backoff_ms, multiplier, max_backoff_ms, retries: u32| {
        let policy = Policy {
            initial_backoff_ms,
            max_backoff_ms,
            multiplier,
            ..policy(retries, &[Unavailable])
        };
        retry(policy, vec![Unavailable; retries as usize], SAMPLES)
    };

    let zero_means_the_default = outage(0, 2.0, 5000, 2);
    let short_backoff_is_raised = outage(1, 10.0, 20, 4);
    let fractions_of_milliseconds_are_lost = outage(3, 1.25, 5000, 20);
    let multiplier_is_rounded = outage(1000, 1.04, 60_000, 33);
    let multiplier_is_limited = outage(10, 99.5, 5_000_000, 4);
    let long_backoff_is_cut = outage(70_000, 2.5, 5_000_000, 6);
    let factor_overflows = outage(100, 2.0, 5900, 66);
    let steps = [
        zero_means_the_default,
        short_backoff_is_raised,
        fractions_of_milliseconds_are_lost,
        multiplier_is_rounded,
        multiplier_is_limited,
        long_backoff_is_cut,
        factor_overflows,
    ];

    property.corners(|property| {
        property.every(each_alone(steps), |case| {
            has_the_right_outcome(case)?;
            waits_as_configured(case)
        })
    })
}
