//! Builds schedules, and chooses the points at which a thread is preempted.
//!
//! The threads are numbered 0 and 1. A point is the index of one of a thread's atomic operations.

use runner::schedule::Schedule;

/// The number of points (atomic operations) at the start of a thread at each of which a preemption
/// is tried. Later points are only sampled, because a thread that waits by polling has most of its
/// points in the polling loop.
const FIRST_POINTS: usize = 256;
/// The number of evenly spaced points at which a preemption is tried after the first
/// `FIRST_POINTS`.
const LATER_POINTS: usize = 48;

/// Returns the schedule in which the thread `first` runs to its end before the other starts.
pub(super) fn sequential_from(first: usize) -> Schedule {
    Schedule {
        is_reversed: first == 1,
        ..Schedule::default()
    }
}

/// Returns whether no thread is preempted.
pub(super) fn is_sequential(schedule: Schedule) -> bool {
    schedule.pauses == [None, None]
}

/// Returns `schedule` with a preemption of `thread` before its atomic operation with index `point`.
pub(super) fn preempt(mut schedule: Schedule, thread: usize, point: usize) -> Schedule {
    schedule.pauses[thread] = Some(point as u32);
    schedule
}

/// Chooses where to preempt a thread that performs `count` atomic operations. Returns the indices
/// of the chosen atomic operations, in ascending order.
pub(super) fn choose_points(count: usize) -> Vec<usize> {
    let early_count = count.min(FIRST_POINTS);
    let mut points: Vec<usize> = (0..early_count).collect();

    for offset in spread(count - early_count, LATER_POINTS) {
        points.push(early_count + offset);
    }
    points
}

/// Returns the numbers below `count`, or `most` evenly spaced ones if there are more.
pub(super) fn spread(count: usize, most: usize) -> Vec<usize> {
    let taken = count.min(most);
    (0..taken).map(|index| index * count / taken).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_points_are_all_tried() {
        assert_eq!(choose_points(150), Vec::from_iter(0..150));

        let points = choose_points(5000);
        assert_eq!(points[..FIRST_POINTS], Vec::from_iter(0..FIRST_POINTS));
        assert_eq!(points.len(), FIRST_POINTS + LATER_POINTS);
    }

    #[test]
    fn long_operations_are_sampled_evenly() {
        assert_eq!(spread(3, 4), [0, 1, 2]);
        assert_eq!(spread(10, 4), [0, 2, 5, 7]);
        assert!(spread(0, 4).is_empty());
    }
}
