//! Tests of slots, priorities and cancellation.

use std::process::{Command, Stdio};
use std::sync::mpsc;

use futures_util::future::join_all;
use tokio::time::timeout;

use super::*;

const TIMEOUT: Duration = Duration::from_secs(60);

fn with_one_slot(test: impl AsyncFnOnce(&Scheduler)) {
    let directory = tempfile::tempdir().unwrap();
    let scheduler = Scheduler::new(Some(1), HostSlots::new(directory.path(), [0]));
    block_on(async { timeout(TIMEOUT, test(&scheduler)).await }).unwrap();
}

/// Runs a shell script as the current job until the job is cancelled.
fn run_until_cancelled(script: &str) {
    let mut child = Command::new("sh")
        .args(["-c", script])
        .stdin(Stdio::piped())
        .spawn()
        .unwrap();
    CurrentJob::get()
        .unwrap()
        .supervisor_pid
        .store(child.id(), Ordering::Relaxed);
    let (sender, receiver) = mpsc::channel();
    let _guard = on_cancel(move || sender.send(()).unwrap());
    let _ = receiver.recv_timeout(TIMEOUT);
    child.kill().unwrap();
    child.wait().unwrap();
}

#[test]
fn only_overlapping_cpu_sets_compete_for_slots() {
    let directory = tempfile::tempdir().unwrap();
    let acquire = |cpu| HostSlots::new(directory.path(), [cpu]).try_acquire();
    let held = acquire(3).unwrap();
    assert!(acquire(3).is_none() && acquire(4).is_some());
    drop(held);
    assert!(acquire(3).is_some());
}

#[test]
fn an_unusable_slot_directory_does_not_block() {
    let slots = HostSlots::new("/dev/null/slots".as_ref(), [0]);
    assert!(
        [slots.try_acquire(), slots.try_acquire()]
            .iter()
            .all(Option::is_some)
    );
}

#[test]
fn older_queues_go_first() {
    with_one_slot(async |scheduler| {
        let queues = [(); 3].map(|()| scheduler.queue());
        let held = scheduler.dispatcher.acquire(None).await;
        let jobs = join_all(
            queues
                .iter()
                .rev()
                .map(|queue| queue.run(Phase::Build, Instant::now)),
        );
        let (starts, ()) = tokio::join!(biased; jobs, async { drop(held) });
        assert!(starts.iter().rev().is_sorted());
    });
}

#[test]
fn only_a_sleeping_check_gives_up_its_slot_and_dropping_a_job_cancels_it() {
    let brief = Duration::from_millis(500);
    for (phase, script, wait) in [
        (Phase::Checks, "read line", TIMEOUT),
        (Phase::Checks, "while :; do :; done", brief),
        (Phase::Budgets, "read line", brief),
    ] {
        with_one_slot(async |scheduler| {
            let queue = scheduler.queue();
            let second_ran = tokio::select! {
                biased;
                () = queue.run(phase, || run_until_cancelled(script)) => panic!("the first job ended"),
                second = timeout(wait, queue.run(Phase::Build, || ())) => second.is_ok(),
            };
            scheduler.drain().await;
            assert_eq!(second_ran, wait == TIMEOUT, "{phase:?}: {script}");
            assert!(!scheduler.dispatcher.has_running_jobs());
        });
    }
}

/// Returns whether `try_join` runs its second part on another thread, in a scheduler with `slots`
/// slots. `enter` calls the function that calls `try_join`.
fn joins_on_two_threads(slots: usize, enter: fn(fn() -> bool) -> bool) -> bool {
    fn join() -> bool {
        let thread_id = || Ok::<_, ()>(std::thread::current().id());
        let (first, second) = try_join(thread_id, thread_id).unwrap();
        first != second
    }

    let directory = tempfile::tempdir().unwrap();
    let scheduler = Scheduler::new(Some(slots), HostSlots::new(directory.path(), 0..slots));
    block_on(scheduler.queue().run(Phase::Build, move || enter(join)))
}

#[test]
fn a_job_takes_a_second_slot_only_if_one_is_free() {
    assert!(joins_on_two_threads(2, |join| join()));
    assert!(!joins_on_two_threads(1, |join| join()));
}

#[test]
fn a_job_that_runs_alone_takes_no_second_slot() {
    assert!(!joins_on_two_threads(2, crate::exclusion::run_alone));
}
