//! Works through the students of a class on several threads, in bounded memory.

use std::sync::mpsc;
use std::{io, thread};

use moulinette_host::signals;

/// The most threads that are used. This bounds memory, because each thread holds a few scorecards
/// of some megabytes.
const MAX_THREADS: usize = 8;
/// The number of students for which starting another thread pays off.
const STUDENTS_PER_THREAD: usize = 16;

/// Calls `map` for each of `students` in parallel, and passes the results to `consume` in the order
/// of the students. Stops at a signal, and at the first error of `consume`. Only a few results exist
/// at a time.
pub(crate) fn stream<'a, S: Sync, T: Send, E: From<io::Error>>(
    students: &'a [S],
    map: impl Fn(&'a S) -> T + Sync,
    mut consume: impl FnMut(T) -> Result<(), E>,
) -> Result<(), E> {
    let mut consume = |result| {
        signals::check()?;
        consume(result)
    };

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

        // A closed channel means that its thread had no further student, so all are done.
        for receiver in receivers.iter().cycle() {
            let Ok(result) = receiver.recv() else {
                break;
            };
            consume(result)?;
        }
        Ok(())
    })
}
