//! Computes the right mark from a server's timeline, with git alone.
//!
//! All times are in minutes after the due time.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use super::habits::{FILES, Student};
use super::{DAY, at};

/// The end of the late period.
const END: i64 = 5 * DAY;

pub struct Truth<'a> {
    student: &'a Student,
    /// The times of the collections.
    collections: Vec<i64>,
    /// The exercise's code in each commit that was looked at.
    code: RefCell<BTreeMap<String, String>>,
}

/// Returns what is left of `points` for work that is pushed at `time`.
fn deduct(points: u32, time: i64) -> u32 {
    let days = u32::try_from(time.max(0)).unwrap().div_ceil(24 * 60);
    if time > END {
        0
    } else {
        points * (10 - days) / 10
    }
}

impl<'a> Truth<'a> {
    /// `days` are the days of the collections.
    pub fn new(student: &'a Student, days: &[i64]) -> Self {
        Self {
            student,
            collections: days.iter().map(|day| day * DAY).collect(),
            code: RefCell::default(),
        }
    }

    /// Names the outcome if the student's `mark` is right, and otherwise says what is wrong. A held
    /// student has no mark. `without_branches` is the mark once other branches are refused.
    pub fn judge(
        &self,
        mark: Option<u32>,
        without_branches: Option<u32>,
    ) -> Result<&'static str, String> {
        let right = self.find_mark("HEAD", &[0]);
        let names = self.list_names();
        let on_branch = names
            .iter()
            .map(|name| self.find_mark(name, &[]))
            .max()
            .unwrap();

        let (least, most) = self.find_bounds("HEAD");
        let is_open = least != most;
        let may_be_on_branch = names.iter().any(|name| self.find_bounds(name).1 > least);

        // Collections that miss the end of the late period may see the tip of that time by its date.
        let is_right = |mark| mark == right || mark == self.find_mark("HEAD", &[0, END]);
        let is_excused = !self.is_visible();

        match (mark, without_branches) {
            (_, Some(mark)) if !is_right(mark) && !is_excused => {
                Err(format!("{mark} in place of {right}"))
            }
            (Some(mark), _) if on_branch > mark && !is_excused => {
                Err(format!("a branch earns {on_branch}"))
            }
            (_, None) if !is_open => Err(format!("held, although every time gives {least}")),
            (None, Some(_)) if !may_be_on_branch => {
                Err("held, although no branch earns more".to_owned())
            }
            (Some(mark), _) if on_branch > mark => Ok("hidden from the collections"),
            (_, Some(mark)) if !is_right(mark) => Ok("hidden from the collections"),
            (Some(_), _) => Ok("right"),
            (None, Some(_)) => Ok("held for a branch"),
            (None, None) => Ok("held for a missed collection"),
        }
    }

    fn list_names(&self) -> BTreeSet<&'a str> {
        let timeline = self.student.timeline.iter();
        timeline
            .flat_map(|(_, it)| it.keys().map(String::as_str))
            .collect()
    }

    /// Returns the commit that the reference `name` had at `time`.
    fn find_tip(&self, name: &str, time: i64) -> Option<&'a str> {
        let (_, references) = self.student.timeline.iter().rfind(|it| it.0 <= time)?;
        references.get(name).map(String::as_str)
    }

    fn read_code(&self, hash: &str) -> String {
        let [first, second] = FILES;
        let show = || {
            self.student
                .git("server", &format!("show {hash}:{first} {hash}:{second}"))
        };
        let mut code = self.code.borrow_mut();
        code.entry(hash.to_owned()).or_insert_with(show).clone()
    }

    fn count_points(&self, hash: &str) -> u32 {
        50 * u32::try_from(self.read_code(hash).matches("solved()").count()).unwrap()
    }

    /// Returns the time since which the reference `name` has had the code that it has at `time`.
    fn find_arrival(&self, name: &str, time: i64) -> i64 {
        let code_at = |time| self.find_tip(name, time).map(|hash| self.read_code(hash));
        let changes = self.student.timeline.iter().rev().map(|it| it.0);
        let unchanged = changes
            .filter(|&it| it <= time)
            .take_while(|&it| code_at(it) == code_at(time));
        unchanged.last().unwrap()
    }

    /// Returns the best mark of the tips that `name` had at the collections from the due time on, and at
    /// the `further` times.
    fn find_mark(&self, name: &str, further: &[i64]) -> u32 {
        let times = self
            .collections
            .iter()
            .filter(|&&time| time >= 0)
            .chain(further);
        let marks = times.filter_map(|&time| {
            let points = self.count_points(self.find_tip(name, time)?);
            Some(deduct(points, self.find_arrival(name, time)))
        });
        marks.max().unwrap_or(0)
    }

    /// Returns the commits that `tip` has and `previous` lacks, and `tip` itself, each with its earliest
    /// date.
    fn list_commits(&self, tip: &str, previous: Option<&str>) -> Vec<(String, i64)> {
        let log = |range: &str| {
            self.student
                .git("server", &format!("log --format=%H,%at,%ct {range}"))
        };
        let listing =
            log(&format!("-1 {tip}")) + &log(&format!("{tip} --not {}", previous.unwrap_or("")));

        let parse = |line: &str| {
            let (hash, dates) = line.split_once(',').unwrap();
            let seconds: i64 = dates
                .split(',')
                .map(|it| it.parse().unwrap())
                .min()
                .unwrap();
            (hash.to_owned(), (seconds - at(0).as_second()) / 60)
        };
        listing.lines().map(parse).collect()
    }

    /// Returns the least and the greatest mark of `name` in any timeline that agrees with the collections
    /// and with the commits' dates.
    fn find_bounds(&self, name: &str) -> (u32, u32) {
        let points_at = |time| {
            self.find_tip(name, time)
                .map_or(0, |it| self.count_points(it))
        };
        let last_on_time = self.collections.iter().rfind(|&&time| time <= 0);
        let mut on_time = vec![last_on_time.map_or(0, |&time| points_at(time))];
        let (mut least, mut most) = (0, 0);

        let starts = [i64::MIN]
            .into_iter()
            .chain(self.collections.iter().copied());
        for (start, &end) in starts.zip(&self.collections).filter(|(_, end)| **end > 0) {
            let previous = self.find_tip(name, start);
            let Some(tip) = self
                .find_tip(name, end)
                .filter(|&tip| Some(tip) != previous)
            else {
                continue;
            };
            least = least.max(deduct(points_at(end), end));

            // A forced push may first have gone back to the last commit that both tips have.
            let mut commits = self.list_commits(tip, previous);
            let arguments = format!("merge-base {tip} {}", previous.unwrap_or(tip));
            for base in self.student.git("server", &arguments).lines() {
                commits.extend(self.list_commits(base, Some(base)));
            }

            for (hash, date) in commits {
                // A date in the future is false, and says nothing.
                let earliest = if date > end {
                    start + 1
                } else {
                    date.max(start + 1)
                };
                let points = self.count_points(&hash);
                if earliest <= 0 {
                    on_time.push(points);
                } else if end > END || self.read_code(&hash) == self.read_code(tip) {
                    most = most.max(deduct(points, earliest));
                }
            }
        }

        let (worst, best) = (on_time.iter().min().unwrap(), on_time.iter().max().unwrap());
        (least.max(*worst), most.max(*best))
    }

    /// Returns whether the collections could see all that counts. They cannot if a gap between them has
    /// a push that a forced push has erased, or whose commit is dated after the push but within the gap.
    fn is_visible(&self) -> bool {
        self.student.timeline.iter().all(|(time, references)| {
            let start = self.collections.iter().rfind(|&it| it < time);
            let end = *self.collections.iter().find(|&it| it >= time).unwrap();
            let is_in_gap = end > 0 && start.is_none_or(|start| end - start > DAY);

            let is_erased = || {
                let [tip, next, at_due] =
                    [*time, end, 0].map(|it| self.find_tip("HEAD", it).unwrap());
                let counts = tip == at_due || self.read_code(tip) == self.read_code(next);
                let missing = format!("rev-list -1 {tip} --not {next}");
                counts && !self.student.git("server", &missing).is_empty()
            };
            let is_postdated = || {
                let mut commits = references
                    .values()
                    .flat_map(|tip| self.list_commits(tip, Some(tip)));
                commits.any(|(_, date)| *time < date && date <= end)
            };
            !is_in_gap || !(is_erased() || is_postdated())
        })
    }
}
