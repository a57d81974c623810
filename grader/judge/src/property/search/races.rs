//! Searches the schedules of two concurrent operations, with at most two preemptions, after CHESS
//! (Musuvathi and Qadeer, PLDI 2007).

use std::cell::RefCell;
use std::fmt::Debug;

use runner::Protocol;
use runner::schedule::{End, Log, Schedule, Turn};
use runner::wire::Answer;

use super::replaying::STALE;
use super::{BATCH, Property, PropertyRunner, Verdict};
use crate::counterexample::sanitize;
use crate::property::failure::{Failure, Fault};
use crate::property::orders::Orders;
use crate::property::{Case, Violation};
use crate::subject::Transcript;

/// The first points of an operation are all tried: one that waits by polling has most of its points
/// in the loop.
const FIRST_POINTS: usize = 256;
/// Of the later points, this many evenly spaced ones are tried.
const LATER_POINTS: usize = 48;
/// The number of schedules with two preemptions, for all scripts of a property together.
const MAX_DOUBLE_SCHEDULES: usize = 256;
/// Runs of a schedule in which a thread stalls, before the check is undecided.
const MAX_STALLS: usize = 5;
/// Runs of each sequential order that must agree on a result before a difference from it counts.
const ORDER_RUNS: usize = 64;
/// An outcome that is not atomic must recur in half of this many runs.
const CONFIRMATION_RUNS: usize = 8;
/// The number of turns that a report shows.
const MAX_TURNS: usize = 12;

/// The reason why race checks are undecided in a program that is not instrumented.
pub(crate) const UNCONTROLLED: &str = "races cannot be checked, because this Rust toolchain failed to find a known \
    race when the kit was built; run `moulinette kit clean`, then grade again with a toolchain that docs/races.md lists";

const STALLED: &str = "the order of the threads cannot be controlled, because an operation keeps blocking in a \
    system call or computing for a long time";

/// Returns each unordered pair of `operations`, including each operation with itself.
pub fn pairs<T: Clone>(operations: &[T]) -> Vec<(T, T)> {
    let with_later = |(at, a): (usize, &T)| {
        operations[at..]
            .iter()
            .map(|b| (a.clone(), b.clone()))
            .collect::<Vec<_>>()
    };
    operations.iter().enumerate().flat_map(with_later).collect()
}

/// The requirement on each run of a race.
enum Oracle<'a, L: Protocol> {
    /// The property holds.
    Invariant(Property<'a, L>),
    /// These results, which belong to the last steps, are those of a sequential order.
    Atomic(&'a dyn Fn(&Case<'_, L>) -> Vec<String>),
}

/// A script with a race step.
struct Race<'a, L: Protocol> {
    /// The one-based index among the scripts of the property.
    number: u32,
    script: Vec<L::Step>,
    oracle: &'a Oracle<'a, L>,
    orders: RefCell<Orders>,
}

impl<L: Protocol> Race<'_, L> {
    fn scheduled(&self, schedule: Schedule) -> Vec<L::Step> {
        let mut script = self.script.clone();
        script
            .iter_mut()
            .filter_map(L::schedule)
            .for_each(|slot| *slot = schedule);
        script
    }

    /// Evaluates the oracle. A sequential run adds to the outcomes that others are compared with.
    fn check(&self, schedule: Schedule, case: &Case<'_, L>) -> Result<(), Violation> {
        match self.oracle {
            Oracle::Invariant(property) => property(case),
            Oracle::Atomic(view) if schedule.pauses == [None, None] => {
                let results = view(case);
                self.orders
                    .borrow_mut()
                    .record(schedule.is_reversed, results);
                Ok(())
            }
            Oracle::Atomic(view) => self.orders.borrow().compare(&view(case), self.script.len()),
        }
    }
}

/// A search ends early with a verdict.
type Searched<T> = Result<T, Box<Verdict>>;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Checks `property` on the schedules of `scripts`, including the sequential ones.
    ///
    /// Each script has exactly one race step; see [`runner::schedule`]. Scripts are not shrunk.
    pub fn races(
        &mut self,
        scripts: Vec<Vec<L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.check_races(scripts, &Oracle::Invariant(&property))
    }

    /// Like [`Self::races`], and requires all responses to be those that the subject itself gives
    /// when one operation runs after the other. Responses that vary between such runs are ignored.
    pub fn atomic(&mut self, scripts: Vec<Vec<L::Step>>) -> Verdict {
        let view = |case: &Case<'_, L>| {
            case.steps()
                .map(|(_, _, response)| L::show(response))
                .collect()
        };
        self.check_races(scripts, &Oracle::Atomic(&view))
    }

    /// Like [`Self::atomic`], but compares only the `Debug` text of `view`.
    pub fn atomic_by<V: Debug>(
        &mut self,
        scripts: Vec<Vec<L::Step>>,
        view: impl Fn(&Case<'_, L>) -> V,
    ) -> Verdict {
        self.check_races(
            scripts,
            &Oracle::Atomic(&|case| vec![format!("{:?}", view(case))]),
        )
    }

    fn check_races(&mut self, scripts: Vec<Vec<L::Step>>, oracle: &Oracle<'_, L>) -> Verdict {
        let script = match self.next_part() {
            None => return self.search_races(scripts, None, oracle),
            Some(Err(verdict)) => return *verdict,
            Some(Ok(script)) => script,
        };
        let stale = Verdict::Inconclusive(STALE.to_owned());
        let Some(stored) = schedule_of::<L>(&script) else {
            return stale;
        };
        // After an edit, the same race may need another schedule, so all are tried.
        let verdict = self.search_races(vec![script.clone()], Some(stored), oracle);
        let shown = match &verdict {
            Verdict::Failed(found) | Verdict::Crashed(found) | Verdict::TimedOut(found) => {
                found.script.as_ref()
            }
            _ => None,
        };
        if self.is_detailed() {
            let shown = shown.and_then(|script| script.decode::<L>());
            self.record_run(shown.as_ref().unwrap_or(&script));
        }
        if matches!(verdict, Verdict::Failed(_) | Verdict::Error(_))
            && self.fails_on_reference(script, stored, oracle)
        {
            return stale;
        }
        verdict
    }

    /// Returns whether the reference fails a stored script too.
    fn fails_on_reference(
        &mut self,
        script: Vec<L::Step>,
        stored: Schedule,
        oracle: &Oracle<'_, L>,
    ) -> bool {
        let runs = self.runs;
        std::mem::swap(&mut self.subject, &mut self.reference);
        let fails = self
            .try_schedules(vec![script], Some(stored), oracle)
            .is_err();
        std::mem::swap(&mut self.subject, &mut self.reference);
        self.runs = runs;
        fails
    }

    fn search_races(
        &mut self,
        scripts: Vec<Vec<L::Step>>,
        stored: Option<Schedule>,
        oracle: &Oracle<'_, L>,
    ) -> Verdict {
        self.try_schedules(scripts, stored, oracle)
            .map_or_else(|verdict| *verdict, |()| Verdict::Passed)
    }

    /// Runs `preferred`, all schedules with one preemption, and a sample of those with two.
    fn try_schedules(
        &mut self,
        scripts: Vec<Vec<L::Step>>,
        preferred: Option<Schedule>,
        oracle: &Oracle<'_, L>,
    ) -> Searched<()> {
        let race = |(script, number)| Race {
            number,
            script,
            oracle,
            orders: RefCell::default(),
        };
        let races: Vec<_> = scripts.into_iter().zip(1..).map(race).collect();
        let mut doubles = Vec::new();
        for race in &races {
            if schedule_of::<L>(&race.script).is_none() {
                return Err(
                    Verdict::Error("a script must have exactly one race step".to_owned()).into(),
                );
            }
            self.subject.begin();
            let orders = self.run_schedules(race, &[sequential(0), sequential(1)])?;
            if orders.iter().any(|log| !log.is_controlled) {
                self.undecided
                    .get_or_insert_with(|| UNCONTROLLED.to_owned());
                continue;
            }
            self.run_schedules(race, preferred.as_slice())?;
            for (first, order) in orders.iter().enumerate() {
                // The point after the last one lets the threads switch only where they block. Late
                // points come first, so that a report names the line that uses a stale value.
                let points = choose_points(order.points[first] as usize + 1).rev();
                let singles: Vec<_> = points
                    .map(|point| preempt(sequential(first), first, point))
                    .collect();
                for (single, log) in singles.iter().zip(self.run_schedules(race, &singles)?) {
                    let points = choose_points(log.points[1 - first] as usize).skip(1);
                    doubles.extend(
                        points.map(|point| (race.number, preempt(*single, 1 - first, point))),
                    );
                }
            }
        }
        let chosen: Vec<_> = spread(doubles.len(), MAX_DOUBLE_SCHEDULES)
            .map(|at| doubles[at])
            .collect();
        for race in &races {
            self.subject.begin();
            let own = chosen.iter().filter(|(number, _)| *number == race.number);
            self.run_schedules(
                race,
                &own.map(|(_, schedule)| *schedule).collect::<Vec<_>>(),
            )?;
        }
        Ok(())
    }

    /// Runs a race under each schedule, and returns the logs if none fails.
    fn run_schedules(&mut self, race: &Race<'_, L>, schedules: &[Schedule]) -> Searched<Vec<Log>> {
        let (mut logs, mut stalls) = (Vec::new(), 0);
        while logs.len() < schedules.len() {
            let size = if stalls == 0 { BATCH } else { 1 };
            let batch = schedules[logs.len()..].iter().take(size);
            let scripts: Vec<_> = batch.map(|schedule| race.scheduled(*schedule)).collect();
            let transcripts = self.subject.run_all(&scripts);
            if transcripts.is_empty() {
                return Err(Verdict::Error("no script was run".to_owned()).into());
            }
            self.runs += transcripts.len() as u32;
            for (script, transcript) in scripts.into_iter().zip(transcripts) {
                let (schedule, log) = (schedules[logs.len()], log_of::<L>(&transcript));
                if let Some(found) =
                    self.find_failure(script, transcript, &|case| race.check(schedule, case))
                    && self.confirm(race, schedule, &found)?
                {
                    return Err(self.report(race, schedule, found).into());
                }
                let log = log.ok_or_else(|| {
                    Verdict::Error("the race step does not return `Raced`".to_owned())
                })?;
                stalls = if log.stalled { stalls + 1 } else { 0 };
                match stalls {
                    0 => logs.push(log),
                    MAX_STALLS => return Err(Verdict::Inconclusive(STALLED.to_owned()).into()),
                    _ => break,
                }
            }
        }
        Ok(logs)
    }

    /// Returns whether a failure is real. A difference from the sequential orders may be chance.
    fn confirm(
        &mut self,
        race: &Race<'_, L>,
        schedule: Schedule,
        found: &Failure<L>,
    ) -> Searched<bool> {
        let is_difference = matches!(
            (race.oracle, &found.fault),
            (Oracle::Atomic(_), Fault::Violation(_))
        );
        if !is_difference || schedule.pauses == [None, None] {
            return Ok(true);
        }
        if race.orders.borrow().runs() < 2 * ORDER_RUNS {
            self.run_schedules(race, &[sequential(0), sequential(1)].repeat(ORDER_RUNS))?;
        }
        let property: Property<'_, L> = &|case| race.check(schedule, case);
        let differs = self.find_failure(found.script.clone(), found.transcript.clone(), property);
        let recurs = |_: &usize| self.attempt(&found.script, property).is_some();
        Ok(differs.is_some()
            && (0..CONFIRMATION_RUNS).filter(recurs).count() >= CONFIRMATION_RUNS / 2)
    }

    /// Returns the verdict for a failure, with the interleaving in its message.
    fn report(&mut self, race: &Race<'_, L>, schedule: Schedule, found: Failure<L>) -> Verdict {
        let property: Property<'_, L> = &|case| race.check(schedule, case);
        // Results that turned out to vary must not be blamed.
        let found = self
            .find_failure(found.script.clone(), found.transcript.clone(), property)
            .unwrap_or(found);
        let mut log = log_of::<L>(&found.transcript);
        let has_returned = log.is_some();
        if schedule.pauses != [None, None] && (self.shrinks || self.is_detailed()) {
            self.subject.begin();
            let located = race.scheduled(Schedule {
                locates: true,
                is_dry: !has_returned,
                ..schedule
            });
            log = log_of::<L>(&self.subject.run(&located)).or(log);
        }
        let shrinks = std::mem::replace(&mut self.shrinks, false);
        let mut verdict = self.conclude(found, &[], property, race.number, 1, &Vec::new);
        self.shrinks = shrinks;
        if let Verdict::Failed(example) | Verdict::Crashed(example) | Verdict::TimedOut(example) =
            &mut verdict
            && !example.lines.is_empty()
        {
            for turn in log.iter().flat_map(|log| &log.turns).take(MAX_TURNS) {
                example.violation += &format!("\n{}", describe(turn));
            }
        }
        verdict
    }
}

/// Returns the schedule of a script that has exactly one race step.
pub(super) fn schedule_of<L: Protocol>(script: &[L::Step]) -> Option<Schedule> {
    let mut schedules = script
        .iter()
        .filter_map(|step| L::schedule(&mut step.clone()).copied());
    schedules.next().filter(|_| schedules.next().is_none())
}

fn log_of<L: Protocol>(transcript: &Transcript<L::Response>) -> Option<Log> {
    transcript.answers.iter().find_map(|answer| match answer {
        Answer::Returned(response) => L::race_log(response).cloned(),
        Answer::Panicked(_) | Answer::Unavailable(_) => None,
    })
}

fn sequential(first: usize) -> Schedule {
    Schedule {
        is_reversed: first == 1,
        ..Schedule::default()
    }
}

fn preempt(mut schedule: Schedule, thread: usize, point: usize) -> Schedule {
    schedule.pauses[thread] = Some(point as u32);
    schedule
}

/// Returns the points at which an operation with `count` points is preempted.
fn choose_points(count: usize) -> impl DoubleEndedIterator<Item = usize> {
    let first = count.min(FIRST_POINTS);
    (0..first).chain(spread(count - first, LATER_POINTS).map(move |point| first + point))
}

/// Returns the numbers below `count`, or `most` evenly spaced ones if there are more.
fn spread(count: usize, most: usize) -> impl DoubleEndedIterator<Item = usize> {
    let taken = count.min(most);
    (0..taken).map(move |at| at * count / taken)
}

fn describe(turn: &Turn) -> String {
    let place = turn
        .place
        .as_deref()
        .map(|place| format!(" at {}", sanitize(place)));
    let (thread, place) = (u32::from(turn.thread) + 1, place.unwrap_or_default());
    match turn.end {
        End::Preempted => format!("thread {thread}: runs until it is preempted{place}"),
        End::Waited => format!("thread {thread}: runs until it has to wait{place}"),
        End::Returned => format!("thread {thread}: runs to its end"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_include_each_operation_with_itself() {
        assert_eq!(pairs(&['a', 'b']), [('a', 'a'), ('a', 'b'), ('b', 'b')]);
    }

    #[test]
    fn first_points_are_all_tried() {
        assert!(choose_points(150).eq(0..150));
        assert!(choose_points(5000).take(FIRST_POINTS).eq(0..FIRST_POINTS));
        assert_eq!(choose_points(5000).count(), FIRST_POINTS + LATER_POINTS);
    }

    #[test]
    fn long_operations_are_sampled_evenly() {
        assert!(spread(3, 4).eq([0, 1, 2]));
        assert!(spread(10, 4).eq([0, 2, 5, 7]));
        assert_eq!(spread(0, 4).count(), 0);
    }
}
