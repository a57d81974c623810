//! `call_with_retry` with scripted attempts, on tokio's paused clock.

use super::balancing::{client_config, listen};
use super::{from_tonic, lock};
use ex08::{ClientError, GrpcClient, GrpcClientConfig, RetryPolicy};
use ex08_protocol::{Code, Outcome, Policy, RetriedCall};
use runner::errors::*;
use runner::{std_hooks, trace};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;
use tonic::{Response, Status};

/// A timeout that no script reaches, whether it limits each attempt or the whole call.
const DAY_MS: u64 = 86_400_000;

/// Makes the same call several `times` through one client. Attempts fail with `codes`, then succeed.
pub(super) async fn retry(policy: Policy, codes: Vec<Code>, times: u8) -> Vec<RetriedCall> {
    let call_in_turn = async |client: &GrpcClient<()>| {
        let mut calls = Vec::new();
        for _ in 0..times {
            calls.push(timed_call(client, codes.clone()).await);
        }
        calls
    };
    with_client(&policy, call_in_turn).await
}

/// Like [`retry`], but makes two calls at once.
pub(super) async fn retry_concurrently(policy: Policy, codes: Vec<Code>) -> Vec<RetriedCall> {
    let call_at_once = async |client: &GrpcClient<()>| {
        let (first, second) = tokio::join!(timed_call(client, codes.clone()), timed_call(client, codes.clone()));
        vec![first, second]
    };
    with_client(&policy, call_at_once).await
}

/// Connects a client with this `policy`, and runs `make_calls` on the paused clock.
async fn with_client(
    policy: &Policy,
    make_calls: impl AsyncFnOnce(&GrpcClient<()>) -> Vec<RetriedCall>,
) -> Vec<RetriedCall> {
    let (_listeners, endpoints) = listen(1);
    let client = match connect(retrying_config(policy, endpoints)).await {
        Ok(client) => client,
        Err(failed_call) => return vec![failed_call],
    };

    // The runner must know of the pause, so that a wait in a loop of `yield_now` ends.
    tokio::time::pause();
    let _paused = std_hooks::set_clock_paused(true);
    let calls = make_calls(&client).await;
    tokio::time::resume();

    calls
}

/// Returns whether a call succeeds whose first attempts fail at once with `Unavailable`. After these
/// `failures`, each attempt takes `duration_ms`.
pub(super) async fn slow_attempt(timeout_ms: u64, failures: usize, duration_ms: u64) -> bool {
    let (_listeners, endpoints) = listen(1);
    let mut config = client_config(endpoints);
    config.request_timeout_ms = timeout_ms;
    config.retry_policy.initial_backoff_ms = 1;
    let Ok(client) = connect(config).await else {
        return false;
    };

    let attempts = Arc::new(AtomicUsize::new(0));
    let attempt = move |request: u32| {
        let is_slow = attempts.fetch_add(1, Ordering::SeqCst) >= failures;
        async move {
            if !is_slow {
                return respond(request, Code::Unavailable).await;
            }
            tokio::time::sleep(Duration::from_millis(duration_ms)).await;
            respond(request, Code::Ok).await
        }
    };

    tokio::time::pause();
    let _paused = std_hooks::set_clock_paused(true);
    let result = client.call_with_retry(0, attempt).await;
    tokio::time::resume();

    result.is_ok()
}

/// Connects a client. A failure is returned as a call without attempts.
async fn connect(config: GrpcClientConfig) -> Result<GrpcClient<()>, RetriedCall> {
    GrpcClient::connect(config).await.map_err(|error| RetriedCall {
        outcome: Outcome::OtherError(AnyError(&error).variant()),
        attempts: 0,
        waits_ms: Vec::new(),
    })
}

/// Returns the configuration of a client with this `policy`.
fn retrying_config(policy: &Policy, endpoints: Vec<String>) -> GrpcClientConfig {
    let mut config = client_config(endpoints);
    config.connection_pool_size = 1;
    config.request_timeout_ms = DAY_MS;
    config.retry_policy = RetryPolicy {
        max_retries: policy.max_retries,
        initial_backoff_ms: policy.initial_backoff_ms,
        max_backoff_ms: policy.max_backoff_ms,
        backoff_multiplier: policy.multiplier,
        retryable_codes: policy.retryable_codes.iter().copied().map(to_tonic).collect(),
    };
    config
}

/// Calls `call_with_retry` once, and measures the time from each attempt to the next.
async fn timed_call(client: &GrpcClient<()>, codes: Vec<Code>) -> RetriedCall {
    let starts = Arc::new(Mutex::new(Vec::new()));
    let shared_starts = Arc::clone(&starts);
    let attempt = move |request: u32| {
        let mut starts = lock(&shared_starts);
        let code = codes.get(starts.len()).copied().unwrap_or(Code::Ok);
        starts.push(Instant::now());

        trace::message("client", "server", format_args!("attempt {}", starts.len()));
        respond(request, code)
    };

    let any_request = 7_u32;
    let outcome = outcome(client.call_with_retry(any_request, attempt).await);
    trace::local("client", format_args!("{outcome:?}"));

    let times = lock(&starts);
    let waits_ms = times.windows(2).map(|pair| milliseconds(pair[1] - pair[0])).collect();
    RetriedCall {
        outcome,
        attempts: times.len(),
        waits_ms,
    }
}

/// Plays the server in one attempt: answers with `code`.
async fn respond(request: u32, code: Code) -> Result<Response<u32>, Status> {
    // This ends a busy wait for the runner, whose clock would otherwise advance in ever larger steps.
    runner::aio::yield_now().await;

    trace::message("server", "client", format_args!("{code:?}"));
    match code {
        Code::Ok => Ok(Response::new(request)),
        _ => Err(Status::new(to_tonic(code), "scripted failure")),
    }
}

fn to_tonic(code: Code) -> tonic::Code {
    tonic::Code::from(code as i32)
}

fn outcome(result: Result<u32, ClientError>) -> Outcome {
    match result {
        Ok(_) => Outcome::Success,
        Err(ClientError::GrpcError(status)) => Outcome::GrpcError(from_tonic(status.code())),
        Err(ClientError::RetriesExhausted) => Outcome::RetriesExhausted,
        Err(ClientError::Timeout) => Outcome::Timeout,
        Err(error) => Outcome::OtherError(AnyError(&error).variant()),
    }
}

fn milliseconds(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}
