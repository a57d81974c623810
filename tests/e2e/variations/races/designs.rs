//! Small correct and racy designs, each run under all schedules with up to two preemptions. This is
//! a test program of its own, which `races.rs` compiles against an instrumented kit.

use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::sync::{Arc, Condvar, Mutex, OnceLock, RwLock, mpsc};
use std::thread;
use std::time::Duration;

use runner::aio::{Flavor, Runtime};
use runner::schedule::{End, Raced, Schedule, race};

/// Returns the first schedule in which `run` does not have the results 0 and 1, in any order.
fn search(run: impl Fn(Schedule) -> Raced<u32>) -> Option<Schedule> {
    let mut pending: Vec<_> = [(false, 0), (true, 1)]
        .map(|(is_reversed, thread)| {
            let schedule = Schedule {
                is_reversed,
                ..Schedule::default()
            };
            (schedule, Some(thread))
        })
        .into();
    let mut done = 0;
    while let Some(&(schedule, thread)) = pending.get(done).filter(|_| done < 600) {
        done += 1;
        let raced = run(schedule);
        if !matches!(raced.results, [0, 1] | [1, 0]) {
            return Some(schedule);
        }
        let Some(thread) = thread else { continue };
        let log = raced.race_log().unwrap();
        assert!(log.is_controlled);
        for point in 0..=log.points[thread].min(64) {
            let mut next = schedule;
            next.pauses[thread] = Some(point);
            pending.push((next, log.is_sequential.then_some(1 - thread)));
        }
    }
    None
}

/// Returns whether two threads can take the same number from a counter.
fn is_racy<S: Default + Sync>(take: impl Fn(&S) -> u32 + Sync) -> bool {
    search(|schedule| {
        let state = S::default();
        race(schedule, || take(&state), || take(&state))
    })
    .is_some()
}

fn is_racy_async<S: Sync>(make: impl Fn() -> S, take: impl AsyncFn(&S) -> u32 + Sync) -> bool {
    search(|schedule| {
        let runtime = Runtime::new(Flavor::Paused);
        let state = runtime.block_on(async { make() });
        runtime.race(schedule, || take(&state), || take(&state))
    })
    .is_some()
}

fn next(counter: &mut u32) -> u32 {
    *counter += 1;
    *counter - 1
}

/// An increment that is correct only under a lock.
fn load_and_store(counter: &AtomicU32) -> u32 {
    let value = counter.load(SeqCst);
    counter.store(value + 1, SeqCst);
    value
}

#[test]
fn mutex() {
    assert!(!is_racy(|counter: &Mutex<u32>| next(&mut counter.lock().unwrap())));
    assert!(is_racy(|counter: &Mutex<u32>| {
        let value = *counter.lock().unwrap();
        *counter.lock().unwrap() = value + 1;
        value
    }));
}

#[test]
fn rw_lock() {
    assert!(!is_racy(|counter: &RwLock<u32>| {
        drop(counter.read());
        next(&mut counter.write().unwrap())
    }));
    assert!(is_racy(|counter: &RwLock<AtomicU32>| load_and_store(
        &counter.read().unwrap()
    )));
}

#[test]
fn atomics() {
    assert!(!is_racy(|counter: &AtomicU32| counter.fetch_add(1, SeqCst)));
    assert!(is_racy(load_and_store));
}

#[test]
fn once_lock() {
    assert!(!is_racy(|cell: &OnceLock<AtomicU32>| {
        cell.get_or_init(|| AtomicU32::new(AtomicU32::new(0).load(SeqCst)))
            .fetch_add(1, SeqCst)
    }));
    assert!(is_racy(|cell: &OnceLock<u32>| cell
        .get()
        .copied()
        .unwrap_or_else(|| *cell.get_or_init(|| 1) - 1)));
}

#[test]
fn condition_variable() {
    for timeout in [Duration::from_millis(1), Duration::MAX] {
        assert!(!is_racy(
            |(busy, freed, counter): &(Mutex<bool>, Condvar, AtomicU32)| {
                let mut guard = busy.lock().unwrap();
                while *guard {
                    guard = freed.wait_timeout(guard, timeout).unwrap().0;
                }
                *guard = true;
                drop(guard);
                let value = load_and_store(counter);
                *busy.lock().unwrap() = false;
                freed.notify_one();
                value
            }
        ));
    }
}

#[test]
fn spin_lock() {
    let pauses: [fn(); 3] = [std::hint::spin_loop, thread::yield_now, || {
        thread::sleep(Duration::from_micros(50))
    }];
    for pause in pauses {
        assert!(!is_racy(|(locked, counter): &(AtomicBool, AtomicU32)| {
            while locked.swap(true, SeqCst) {
                pause();
            }
            let value = load_and_store(counter);
            locked.store(false, SeqCst);
            value
        }));
    }
    assert!(is_racy(|(locked, counter): &(AtomicBool, AtomicU32)| {
        while locked.load(SeqCst) {}
        locked.store(true, SeqCst);
        let value = load_and_store(counter);
        locked.store(false, SeqCst);
        value
    }));
}

#[test]
fn own_threads() {
    assert!(!is_racy(|counter: &Arc<Mutex<u32>>| {
        let shared = Arc::clone(counter);
        let guard = counter.lock();
        let worker = thread::spawn(move || next(&mut shared.lock().unwrap()));
        drop(guard);
        worker.join().unwrap()
    }));
    assert!(!is_racy(|worker: &OnceLock<mpsc::Sender<mpsc::Sender<u32>>>| {
        let worker = worker.get_or_init(|| {
            let (sender, requests) = mpsc::channel::<mpsc::Sender<u32>>();
            thread::spawn(move || {
                (0..)
                    .zip(requests)
                    .for_each(|(value, reply)| reply.send(value).unwrap())
            });
            sender
        });
        let (reply, answer) = mpsc::channel();
        worker.send(reply).unwrap();
        answer.recv().unwrap()
    }));
}

#[test]
fn blocking_call_without_a_hook() {
    use std::io::{Read, Write};
    let (reader, writer) = std::io::pipe().unwrap();
    let schedule = Schedule {
        pauses: [Some(0), None],
        ..Schedule::default()
    };
    let write = || AtomicU32::new(0).load(SeqCst) as usize + (&writer).write(&[1]).unwrap();
    let raced = race(schedule, write, || (&reader).read(&mut [0]).unwrap());
    assert!(raced.results == [1, 1] && raced.race_log().unwrap().stalled);
}

#[test]
fn first_panic_is_propagated() {
    let state = Mutex::new(AtomicU32::new(0));
    let fail = || panic!("first {}", state.lock().unwrap().load(SeqCst));
    let schedule = Schedule {
        pauses: [Some(2), None],
        ..Schedule::default()
    };
    let panic = std::panic::catch_unwind(|| race(schedule, fail, || drop(state.lock().unwrap()))).unwrap_err();
    assert_eq!(panic.downcast_ref::<String>().unwrap(), "first 0");
}

#[test]
fn turns_are_logged() {
    let counter = AtomicU32::new(0);
    let schedule = Schedule {
        pauses: [Some(1), None],
        ..Schedule::default()
    };
    let raced = race(schedule, || load_and_store(&counter), || load_and_store(&counter));
    let log = raced.race_log().unwrap();
    let turns: Vec<_> = log.turns.iter().map(|turn| (turn.thread, turn.end)).collect();
    assert_eq!(turns, [(0, End::Preempted), (1, End::Returned), (0, End::Returned)]);
    assert_eq!((raced.results, log.points), ([0, 0], [2, 2]));
}

#[test]
fn tokio_locks() {
    use tokio::sync::{Mutex, RwLock};
    assert!(!is_racy_async(Mutex::default, async |counter| next(
        &mut *counter.lock().await
    )));
    assert!(is_racy_async(RwLock::<u32>::default, async |counter| {
        let value = *counter.read().await;
        *counter.write().await = value + 1;
        value
    }));
}

#[test]
fn preemption_causes_no_timeout() {
    assert!(!is_racy_async(tokio::sync::Mutex::default, async |counter| {
        let locked = tokio::time::timeout(Duration::from_millis(1), counter.lock()).await;
        next(&mut locked.unwrap())
    }));
}

#[test]
fn async_retry_loops() {
    for sleeps in [true, false] {
        assert!(!is_racy_async(tokio::sync::Mutex::default, async |counter| loop {
            match counter.try_lock() {
                Ok(mut counter) if sleeps => {
                    tokio::time::sleep(Duration::from_secs(3)).await;
                    return next(&mut counter);
                }
                Ok(mut counter) => return next(&mut counter),
                Err(_) if sleeps => tokio::time::sleep(Duration::from_secs(1)).await,
                Err(_) => tokio::task::yield_now().await,
            }
        }));
    }
}

#[test]
fn actor() {
    use tokio::sync::{mpsc, oneshot};
    type Address = mpsc::UnboundedSender<(u32, oneshot::Sender<u32>)>;
    let start = || {
        let (address, mut requests): (Address, _) = mpsc::unbounded_channel();
        tokio::spawn(async move {
            let mut counter = 0;
            while let Some((amount, reply)) = requests.recv().await {
                reply.send(counter).unwrap();
                counter += amount;
            }
        });
        address
    };
    let add = async |address: &Address, amount| {
        let (reply, answer) = oneshot::channel();
        address.send((amount, reply)).unwrap();
        answer.await.unwrap()
    };
    assert!(!is_racy_async(start, async |address| add(address, 1).await));
    assert!(is_racy_async(start, async |address| {
        let value = add(address, 0).await;
        add(address, 1).await;
        value
    }));
}

#[test]
fn tasks_that_share_a_std_lock() {
    assert!(!is_racy_async(Arc::<Mutex<u32>>::default, async |counter| {
        drop(counter.lock());
        let one = Arc::clone(counter);
        let other = Arc::clone(counter);
        tokio::task::spawn_blocking(move || drop(one.lock())).await.unwrap();
        tokio::spawn(async move { next(&mut other.lock().unwrap()) })
            .await
            .unwrap()
    }));
}

#[test]
fn runtimes_with_real_time() {
    for flavor in [Flavor::CurrentThread, Flavor::MultiThread(1)] {
        let found = search(|schedule| {
            let runtime = Runtime::new(flavor);
            let counter = Arc::new(tokio::sync::Mutex::new(0));
            let take = async || {
                let mut counter = Arc::clone(&counter).lock_owned().await;
                tokio::spawn(async move { next(&mut counter) }).await.unwrap()
            };
            runtime.race(schedule, || take(), || take())
        });
        assert_eq!(found, None);
    }
}
