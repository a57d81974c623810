//! Fail points in functions, and on several threads. Threads are joined: nothing is waited for by the clock.

use super::point;
use ex28::fail_point;
use ex28::fault_injection::{DatabaseService, FailPoint, FailPointRegistry};
use std::sync::{Arc, Barrier};
use std::thread;

/// A registry with one point, and a handle of it.
fn one(set: impl FnOnce(&mut FailPointRegistry)) -> (FailPointRegistry, FailPoint) {
    let mut registry = FailPointRegistry::new();
    set(&mut registry);
    let point = FailPointRegistry::get(&registry, "p").expect("`get` gives a point that was configured");
    (registry, point)
}

/// How often a point of a probability fires.
pub(super) fn chance(hundredths: i16, draws: u32) -> u32 {
    let probability = f64::from(hundredths) / 100.0;
    let (_registry, point) = one(|registry| FailPointRegistry::cfg_chance(registry, "p", probability));
    (0..draws).filter(|_| FailPoint::fires(&point)).count() as u32
}

/// How often a point fires that several threads ask.
pub(super) fn shared(times: u32, threads: u8, each: u32) -> u32 {
    let (_registry, point) = one(|registry| FailPointRegistry::cfg_times(registry, "p", times));
    let together = Arc::new(Barrier::new(usize::from(threads)));
    let threads = (0..threads).map(|_| {
        let (point, together) = (point.clone(), Arc::clone(&together));
        thread::spawn(move || {
            together.wait();
            (0..each).filter(|_| FailPoint::fires(&point)).count() as u32
        })
    });
    let threads: Vec<_> = threads.collect();
    threads
        .into_iter()
        .map(|thread| thread.join().unwrap_or_default())
        .sum()
}

/// Whether a handle sees what another thread does to its point.
pub(super) fn across(name: &str) -> bool {
    let mut registry = FailPointRegistry::new();
    FailPointRegistry::cfg(&mut registry, name, false);
    let Some(point) = FailPointRegistry::get(&registry, name) else {
        return false;
    };
    let name = name.to_owned();
    let turned = thread::spawn(move || FailPointRegistry::cfg(&mut registry, &name, true));
    turned.join().is_ok() && FailPoint::is_enabled(&point)
}

/// A function with a fail point. The error is not imported here: the macro must find it by itself.
fn fallible(registry: &FailPointRegistry, name: &str) -> Result<u32, ex28::fault_injection::FailPointError> {
    fail_point!(registry, name);
    Ok(7)
}

/// What it returns.
pub(super) fn guarded(registry: &FailPointRegistry, name: &str) -> Result<u32, String> {
    fallible(registry, name).map_err(point)
}

/// A function whose fail point has an action: how often it was done, and how often what comes behind.
pub(super) fn acted(registry: &FailPointRegistry, name: &str) -> (u32, u32) {
    let (mut actions, mut after) = (0, 0);
    fail_point!(registry, name, actions += 1);
    after += 1;
    (actions, after)
}

/// How many keys can be read after several threads have written.
pub(super) fn crowd(threads: u8, each: u32) -> u32 {
    let database = DatabaseService::new(FailPointRegistry::new());
    let database = &database;
    let key = |thread: u8, number: u32| format!("{thread}-{number}");
    thread::scope(|scope| {
        for thread in 0..threads {
            scope.spawn(move || {
                for number in 0..each {
                    let key = key(thread, number);
                    let _ = DatabaseService::write(database, &key, &key);
                }
            });
        }
    });
    let all = (0..threads).flat_map(|thread| (0..each).map(move |number| key(thread, number)));
    let there = |key: &String| DatabaseService::read(database, key).is_ok_and(|value| value == *key);
    all.filter(there).count() as u32
}
