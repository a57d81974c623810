//! Calls to `FailpointRegistry`.

use super::{Driver, HOUR, millis, probability, whole_millis};
use ex10::{Failpoint, FailpointAction, FailpointCondition, FailpointError};
use ex10_protocol::{Action, Condition, Outcome, Window};
use runner::errors::*;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::task::LocalSet;
use tokio::time::timeout;

/// Converts `action` to the submission's type. Each callback counts its calls in `calls`.
pub(super) fn convert_action(calls: &Arc<AtomicU64>, action: Action) -> FailpointAction {
    let convert = |inner| convert_action(calls, inner);
    match action {
        Action::Off => FailpointAction::Off,
        Action::Return(message) => FailpointAction::Return(message),
        Action::Sleep(time) => FailpointAction::Sleep(millis(time)),
        Action::Probability(percent, inner) => FailpointAction::Probability {
            percent,
            action: Box::new(convert(*inner)),
        },
        Action::CountedAction(remaining, inner) => FailpointAction::CountedAction {
            remaining,
            action: Box::new(convert(*inner)),
        },
        Action::Sequence(actions) => FailpointAction::Sequence(actions.into_iter().map(convert).collect()),
        Action::Callback(failures) => callback(Arc::clone(calls), failures.into()),
    }
}

/// Returns a callback that fails its first `failures` calls, and adds each call to `all_calls`.
fn callback(all_calls: Arc<AtomicU64>, failures: u64) -> FailpointAction {
    let own_calls = AtomicU64::new(0);
    FailpointAction::Callback(Arc::new(move || {
        all_calls.fetch_add(1, Ordering::Relaxed);

        let earlier_calls = own_calls.fetch_add(1, Ordering::Relaxed);
        if earlier_calls < failures {
            Err("called".to_owned())
        } else {
            Ok(())
        }
    }))
}

fn convert_condition(condition: Condition) -> FailpointCondition {
    match condition {
        Condition::Always => FailpointCondition::Always,
        Condition::OnThread(name) => FailpointCondition::OnThread(name),
        Condition::Probability(percent) => FailpointCondition::WithProbability(probability(percent)),
        Condition::AfterCount(count) => FailpointCondition::AfterCount(count),
        Condition::BeforeCount(count) => FailpointCondition::BeforeCount(count),
        Condition::Window(window) => {
            let times = real_times(window);
            FailpointCondition::TimeWindow {
                start: times.start,
                end: times.end,
            }
        }
    }
}

/// Places `window` on the real clock, relative to the present.
fn real_times(window: Window) -> std::ops::Range<Instant> {
    let now = Instant::now();
    let soon = now + Duration::from_millis(3);
    let past = now.checked_sub(Duration::from_millis(50)).unwrap_or(now);
    match window {
        Window::Past => past..now,
        Window::Present => past..now + HOUR,
        Window::Future => now + HOUR..now + 2 * HOUR,
        Window::StartsIn3Ms => soon..now + HOUR,
        Window::EndsIn3Ms => past..soon,
    }
}

pub(super) fn outcome(answer: Result<(), FailpointError>) -> Outcome {
    match answer {
        Ok(()) => Outcome::Passed,
        Err(FailpointError::Triggered(_)) => Outcome::Triggered,
        Err(error) => Outcome::OtherError(AnyError(&error).variant()),
    }
}

pub(super) fn register(
    driver: &Driver,
    name: String,
    action: Action,
    condition: Option<Condition>,
    count: Option<u32>,
) {
    let failpoint = Failpoint {
        name,
        action: convert_action(&driver.calls, action),
        condition: condition.map(convert_condition),
        count,
    };
    driver.runtime.block_on(driver.registry().register(failpoint));
}

/// Hits a failpoint, and returns the virtual milliseconds taken, or `None` after `timeout_ms`.
pub(super) fn time_check(driver: &Driver, name: &str, timeout_ms: u32) -> Option<u64> {
    driver.runtime.block_on(async {
        let started = tokio::time::Instant::now();
        let hit = timeout(millis(timeout_ms), driver.registry().maybe_fail(name)).await;
        hit.is_ok().then(|| whole_millis(started.elapsed()))
    })
}

/// Uses the registry while another task sleeps in the failpoint `sleeper`. Returns the outcome of a
/// hit of `name`, or `None` if the sleeping task blocks the registry.
pub(super) fn check_beside(driver: &Driver, sleeper: String, name: &str) -> Option<Outcome> {
    let registry = Arc::clone(driver.registry());
    driver.runtime.block_on(async {
        let sleeping_task = runner::task::spawn(async move { registry.maybe_fail(&sleeper).await.is_ok() });
        tokio::task::yield_now().await;

        let answer = timeout(Duration::from_secs(1), driver.registry().maybe_fail(name)).await;

        sleeping_task.abort();
        answer.ok().map(outcome)
    })
}

/// Hits a failpoint `times` times with `maybe_fail`, and returns the number of errors.
pub(super) fn count_errors(driver: &Driver, name: &str, times: u16) -> u32 {
    driver.runtime.block_on(async {
        let mut errors = 0;
        for _ in 0..times {
            errors += u32::from(driver.registry().maybe_fail(name).await.is_err());
        }
        errors
    })
}

/// Hits a failpoint on a new thread, which has `thread_name` or no name.
pub(super) fn check_on(driver: &Driver, thread_name: Option<String>, name: String) -> Outcome {
    let mut builder = std::thread::Builder::new();
    if let Some(thread_name) = thread_name {
        builder = builder.name(thread_name);
    }

    let registry = Arc::clone(driver.registry());
    let thread = builder.spawn(move || runner::block_on(registry.maybe_fail(&name)));
    match thread.expect("a thread starts").join() {
        Ok(answer) => outcome(answer),
        Err(panic) => std::panic::resume_unwind(panic),
    }
}

/// Hits a failpoint once from each of `task_count` tasks, and returns the number of errors. The
/// tasks are local, so their futures need not be `Send`.
pub(super) fn check_together(driver: &Driver, name: &str, task_count: u8) -> u32 {
    let local_set = LocalSet::new();
    let mut tasks = Vec::new();
    for _ in 0..task_count {
        let registry = Arc::clone(driver.registry());
        let name = name.to_owned();
        tasks.push(local_set.spawn_local(async move { registry.maybe_fail(&name).await.is_err() }));
    }

    driver.runtime.block_on(local_set.run_until(async {
        let mut errors = 0;
        for task in tasks {
            errors += u32::from(task.await.expect("`maybe_fail` should not panic"));
        }
        errors
    }))
}

/// Returns whether the action `Panic` panics or gives the error `Panic`.
pub(super) fn hit_panic(driver: &Driver) -> bool {
    let failpoint = Failpoint {
        name: "crash".to_owned(),
        action: FailpointAction::Panic("crash".to_owned()),
        condition: None,
        count: None,
    };
    driver.runtime.block_on(driver.registry().register(failpoint));

    let hit = || driver.runtime.block_on(driver.registry().maybe_fail("crash"));
    matches!(
        catch_unwind(AssertUnwindSafe(hit)),
        Err(_) | Ok(Err(FailpointError::Panic(_)))
    )
}
