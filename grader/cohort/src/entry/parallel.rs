//! Works through the students of a class on several threads, in bounded memory.

use std::sync::mpsc;
use std::thread;

/// Bounds memory: each thread holds a few scorecards of some megabytes.
const MAX_THREADS: usize = 8;
/// Fewer students do not pay for another thread.
const STUDENTS_PER_THREAD: usize = 16;

/// Calls `map` for every student in parallel, and `consume` with its results in their order.
/// Stops at the first error. Only a few results exist at a time.
pub(crate) fn stream<'a, S: Sync, T: Send, E>(
    students: &'a [S],
    map: impl Fn(&'a S) -> T + Sync,
    mut consume: impl FnMut(T) -> Result<(), E>,
) -> Result<(), E> {
    let useful_threads = students
        .len()
        .div_ceil(STUDENTS_PER_THREAD)
        .min(MAX_THREADS);
    if useful_threads <= 1 {
        return students.iter().map(map).try_for_each(consume);
    }
    let cpus = thread::available_parallelism().map_or(1, usize::from);
    let threads = cpus.min(useful_threads);

    let map = &map;
    thread::scope(|scope| {
        // The students are dealt to the threads in turn, so reading the threads in turn keeps their
        // order.
        let mut receivers = Vec::new();
        for first in 0..threads {
            let (sender, receiver) = mpsc::sync_channel(1);
            receivers.push(receiver);
            scope.spawn(move || {
                for student in students.iter().skip(first).step_by(threads) {
                    // Sending fails once `consume` has returned an error.
                    if sender.send(map(student)).is_err() {
                        break;
                    }
                }
            });
        }

        for receiver in receivers.iter().cycle() {
            let Ok(result) = receiver.recv() else {
                break;
            };
            consume(result)?;
        }
        Ok(())
    })
}
