//! A model of how often each fail point may still fire.

use std::collections::BTreeMap;

use ex28_protocol::{Response, Script, Slot, Step};
use judge::{Case, Violation};

use crate::judge::{HANDLE, READ, WRITE};

/// The allowance of a point that is enabled, or has a probability above 0.
const UNLIMITED: u32 = u32::MAX;

/// A fail point of one of a script's registries.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Point<'c> {
    registry: usize,
    name: &'c str,
}

/// The number of times that a step has made a point fire.
struct Firings<'c> {
    point: Point<'c>,
    count: u32,
}

/// The state after some steps of a script.
#[derive(Default)]
struct Allowances<'c> {
    /// The number of the registry that the database owns. The default database has the number 0.
    database_registry: usize,
    /// The firings that each point has left. A point that is not listed has none.
    remaining: BTreeMap<Point<'c>, u32>,
    handles: BTreeMap<Slot, Point<'c>>,
    /// Whether a write has succeeded. Before that, a failed read may mean that the key is missing.
    has_stored: bool,
}

impl<'c> Allowances<'c> {
    fn in_database(&self, name: &'c str) -> Point<'c> {
        Point {
            registry: self.database_registry,
            name,
        }
    }

    /// Returns a point of the script's registry, which the next database will own.
    fn in_registry(&self, name: &'c str) -> Point<'c> {
        Point {
            registry: self.database_registry + 1,
            name,
        }
    }

    fn allow(&mut self, point: Point<'c>, firings: u32) {
        self.remaining.insert(point, firings);
    }

    /// Records the setting, handle, database or stored value that a step creates.
    fn apply(&mut self, step: &'c Step, response: &Response) {
        let unlimited_if = |can_fire: bool| if can_fire { UNLIMITED } else { 0 };

        match step {
            Step::cfg { name, enabled } => self.allow(self.in_registry(name), unlimited_if(*enabled)),
            Step::cfg_times { name, times } => self.allow(self.in_registry(name), *times),
            Step::cfg_chance { name, probability } => {
                self.allow(self.in_registry(name), unlimited_if(*probability > 0.0))
            }
            Step::enable_fail { name } => self.allow(self.in_database(name), UNLIMITED),
            Step::disable_fail { name } => self.allow(self.in_database(name), 0),
            Step::keep_handle { name, handle } => {
                self.handles.insert(*handle, self.in_registry(name));
            }
            Step::new_database {} => {
                self.database_registry += 1;
                self.has_stored = false;
            }
            Step::write { .. } => self.has_stored |= *response == Response::write(Ok(())),
            _ => {}
        }
    }

    /// Returns the firings that the response to a step shows, or `None` if it cannot show any. In
    /// the scripts of this model, only writes race on a database.
    fn firings_in(&self, step: &'c Step, response: &Response) -> Option<Firings<'c>> {
        let once = |point| Firings { point, count: 1 };

        let firings = match (step, response) {
            (Step::fires { name }, Response::fires(Some(true))) => once(self.in_registry(name)),
            (Step::macro_with_return { name }, Response::macro_with_return(Err(_))) => once(self.in_registry(name)),
            (Step::macro_with_action { name }, Response::macro_with_action(runs)) if runs.actions > 0 => {
                once(self.in_registry(name))
            }
            (_, Response::write(Err(_))) => once(self.in_database(WRITE)),
            (_, Response::read(Err(_))) if self.has_stored => once(self.in_database(READ)),
            (Step::firings { handle, .. }, Response::firings(count)) => Firings {
                point: *self.handles.get(handle)?,
                count: *count,
            },
            (_, Response::race_point(raced)) => Firings {
                point: *self.handles.get(&HANDLE)?,
                count: raced.results.iter().filter(|fired| **fired == Some(true)).count() as u32,
            },
            (_, Response::race_database(raced)) => Firings {
                point: self.in_database(WRITE),
                count: raced.results.iter().filter(|result| result.is_err()).count() as u32,
            },
            _ => return None,
        };
        Some(firings)
    }
}

/// Requires that no point fires more often than its current setting allows. A point that fires less
/// often passes.
pub fn respects_settings(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut allowances = Allowances::default();
    for (at, step, response) in case.steps() {
        allowances.apply(step, response);
        let Some(Firings { point, count }) = allowances.firings_in(step, response) else {
            continue;
        };

        let remaining = allowances.remaining.entry(point).or_default();
        if count > *remaining {
            let expected = format!(
                "at most {remaining} more firings of {:?} under its current setting",
                point.name
            );
            return Err(Violation::new(at, expected, count));
        }
        *remaining -= count;
    }
    Ok(())
}
