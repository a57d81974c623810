//! Checks of unusual texts, settings and sizes. None of them is critical.

use std::collections::BTreeSet;

use ex08_protocol::Code::{NotFound, Unavailable};
use ex08_protocol::Health::{NotServing, Serving, Unknown};
use ex08_protocol::HealthCall::{Get, Set, Watch};
use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::Validity::{Invalid, Valid};
use ex08_protocol::{Code, Input, Method, Policy, Response, Script, Step, steps::*};
use judge::generators::{Alphabet, boundary_values, sizes, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use runner::Protocol;

use crate::judge::auth::{accepts_exactly_valid_tokens, bearer, check_tokens};
use crate::judge::generators::{task, task_of, titles};
use crate::judge::health::reports_health;
use crate::judge::integrity::{check_long_streams, fields_are_changed, imports_change_fields, keys_are_dropped};
use crate::judge::interceptors::{METHODS, check_long_chains, passes_the_chain_as_the_reference, rejected_call};
use crate::judge::model::keeps_tasks;
use crate::judge::retries::{SAMPLES, has_the_right_outcome, policy, waits_as_configured};
use crate::judge::tasks::responds_as_the_reference;
use crate::judge::watches::{check_many_watchers, skips_no_change};
use crate::judge::{T0, T1, T2, W0, W1, each_alone};

/// The length of the longest usual text, in bytes.
const LONGEST_TEXT: usize = 1025;

/// Returns small groups of texts. The unusual texts that resemble each other share a group.
fn groups_of_similar_texts() -> Vec<BTreeSet<String>> {
    let texts = texts(Alphabet::Any, LONGEST_TEXT);

    let mut groups = Vec::new();
    for neighbours in texts.windows(3) {
        // Several texts are the first text in another case, or with padding.
        let group = neighbours.iter().chain(texts.first());
        groups.push(group.cloned().collect());
    }
    groups
}

/// R1: a task keeps any title, description and metadata.
pub fn tasks_keep_unusual_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut keys_are_confused = Vec::new();
    for (slot, keys) in (0..).zip(groups_of_similar_texts()) {
        let metadata = keys.into_iter().map(|key| (key, String::new()));
        keys_are_confused.extend([create("learn".into(), String::new(), metadata.collect()), get(slot)]);
    }
    let large_fields_are_cut = vec![create("é".repeat(1100), "d".repeat(70_000), Vec::new()), get(T0)];

    let scripts = [
        fields_are_changed(&texts(Alphabet::Any, LONGEST_TEXT)),
        keys_are_confused,
        large_fields_are_cut,
    ];
    property
        .corners(|property| property.every(scripts, responds_as_the_reference))
        .and_then(|| property.sizes(1025, keys_are_dropped, responds_as_the_reference))
}

/// R2, R3, R4: streams carry any fields and any number of messages, also beside other open streams.
pub fn streams_handle_unusual_fields_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty_streams_fail = vec![task("learn"), import(Vec::new()), update_at_once(Vec::new()), list()];
    let events_change_fields = vec![
        task_of(" Été "),
        update(vec![(T0, InProgress), (T0, Completed), (T0, Completed)]),
    ];
    let open_stream_blocks_calls = vec![
        task("learn"),
        task("teach"),
        hold_streams(T0),
        get(T0),
        update(vec![(T1, InProgress), (T0, Failed)]),
        task("grade"),
        import(titles(2)),
        get(T2),
    ];
    let scripts = [empty_streams_fail, events_change_fields, open_stream_blocks_calls];
    let unusual_imports = imports_change_fields(&texts(Alphabet::Any, LONGEST_TEXT));

    property
        .corners(|property| property.every(shrink::never(scripts), responds_as_the_reference))
        .and_then(|| property.corners(|property| property.every([unusual_imports], responds_as_the_reference)))
        .and_then(|| check_long_streams(property, keeps_tasks_and_refuses_nothing))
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
            (Step::import { titles }, Response::import(ids)) => *ids != Ok(titles.len()),
            (_, Response::events(events)) => events.end != Code::StillOpen,
            (_, Response::create(Err(_)) | Response::list(Err(_)) | Response::subscribe(Err(_))) => true,
            _ => false,
        };
        ensure!(
            !is_refused,
            Violation::new(at, "the call succeeds in full", Script::show(response))
        );
    }
    Ok(())
}

/// R5: `watch_task` serves many watchers and many changes, and starts with a task in any status.
pub fn watches_handle_many_watchers_and_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let finished_task_is_not_sent = vec![
        task_of(" Été "),
        task("teach"),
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
        .and_then(|| check_many_watchers(property, skips_no_change_and_refuses_nothing))
}

fn skips_no_change_and_refuses_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    refuses_nothing(case)?;
    skips_no_change(case)
}

/// R6: every method passes the interceptors in order, however many interceptors there are.
pub fn interceptors_see_every_method_in_long_chains(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = METHODS.map(|method| rejected_call(method, 3, 1));

    property
        .corners(|property| property.every(each_alone(calls), passes_the_chain_as_the_reference))
        .and_then(|| check_long_chains(property, passes_the_chain_as_the_reference))
}

/// R6: logging and metrics let every call pass, whatever its metadata, and metrics report the call.
pub fn logging_and_metrics_handle_every_call(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut headers = texts(Alphabet::Unicode, 257);
    headers.push(String::new());

    let mut scripts = Vec::from_iter(headers.chunks(4).map(|few| observe_headers(few.to_vec())));
    scripts.push(observe(vec![(Method::GetTask, Input::Invalid)]));

    // A watch need not end, and may be reported only at its end.
    for method in METHODS.into_iter().filter(|method| *method != Method::WatchTask) {
        scripts.push(observe(vec![(method, Input::Valid); 2]));
    }
    property.corners(|property| property.every(each_alone(scripts), matches_reference))
}

/// R7: `AuthInterceptor` passes any token unchanged to the validator, also after many other tokens.
pub fn auth_interceptor_handles_unusual_tokens(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut tokens = texts(Alphabet::Alphanumeric, LONGEST_TEXT);
    tokens.extend(["a:b,c", "Bearer", "Bearer1", "eraB", "rear"].map(String::from));
    tokens.push("T".repeat(4097));

    let token_is_changed = Vec::from_iter(tokens.iter().map(|token| auth(bearer(token), Valid)));
    let short_header_panics = vec![auth(Some("x1".into()), Invalid)];

    property
        .corners(|property| property.every([token_is_changed, short_header_panics], accepts_exactly_valid_tokens))
        .and_then(|| check_tokens(property, auth, 1025))
}

/// R8: health is kept for any name of a service, and with many services, watchers and changes.
pub fn health_handles_unusual_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let names_are_confused = groups_of_similar_texts().into_iter().map(|names| {
        let mut calls = Vec::from_iter(names.iter().cloned().map(Watch));
        for name in names.into_iter().rev() {
            calls.extend([Get(name.clone()), Set(name.clone(), Serving), Get(name)]);
        }
        vec![health(calls)]
    });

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
        .corners(|property| property.every(names_are_confused, reports_health))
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
