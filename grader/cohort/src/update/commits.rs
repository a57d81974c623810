//! Selects the collected commits that become attempts.
//!
//! A push is no decision to hand in late. So each student gets two commits at most: the last commit
//! on time, and the newest commit if it has changed the graded exercises. Commits that earlier runs
//! have selected stay attempts.

use std::collections::BTreeMap;
use std::{io, mem};

use jiff::Timestamp;

use super::Update;
use crate::class::collected::{Collected, Period, Scope};
use crate::uploads::git::{Commit, History, Store, Visit};
use crate::{Class, CohortError};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::rules::CourseRules;
use moulinette_score::late;

mod reading;

use reading::{ReadError, Reader};

/// The most branches of a repository that are compared with the default branch.
const MAX_BRANCHES: usize = 20;

impl Update {
    /// Adds the commits that count for each student, by the due dates of `catalog` and the present
    /// extensions. Nothing is fetched. Call this before [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if the adjustments are invalid, if a record of collections is damaged, or if the host
    /// is at fault. A commit that cannot be read only holds its student's mark.
    pub fn select_commits(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        self.read_adjustments(&catalog.rules)?;

        let class = &mut self.class;
        let store = Store::of_class(&class.dir)?;
        let log = store.read_log()?;
        let mut repositories = class.state.list_repositories();

        let mut scopes = BTreeMap::new();
        for student in class.state.everyone() {
            if let Some(addresses) = repositories.remove(&student.id) {
                let scope = Scope {
                    addresses,
                    exercises: catalog.packages.keys().cloned().collect(),
                    due: student.last_due_date(catalog),
                };
                scopes.insert(student.id.clone(), scope);
            }
        }

        let download = class.state.next_download();
        let mut earlier = mem::take(&mut class.state.collected);
        for (id, scope) in scopes {
            let previous = earlier.remove(&id).filter(|it| it.scope == scope);

            // A class that was copied out of its term has no store.
            let is_stored = scope
                .addresses
                .iter()
                .any(|it| log.repositories.contains_key(it));
            if let Some(previous) = previous.as_ref().filter(|_| !is_stored) {
                class.state.collected.insert(id, previous.clone());
                continue;
            }

            let mut selection = Selection {
                class,
                catalog,
                store: &store,
                deadline: Deadline::new(&catalog.rules, scope.due),
                download,
                collected: Collected {
                    period: Period::Closed,
                    ..Collected::default()
                },
            };
            for address in &scope.addresses {
                let visit = log.repositories.get(address).cloned().unwrap_or_default();
                selection.note_visit(address, visit);
            }
            selection.select(&scope, previous)?;

            let collected = Collected {
                scope,
                ..selection.collected
            };
            class.state.collected.insert(id, collected);
        }

        class.state.derive();
        Ok(())
    }
}

/// The times at which the periods of one student end.
struct Deadline<'a> {
    rules: &'a CourseRules,
    due: Option<Timestamp>,
    /// The time after which work earns nothing.
    end: Option<Timestamp>,
}

impl<'a> Deadline<'a> {
    fn new(rules: &'a CourseRules, due: Option<Timestamp>) -> Self {
        let end = due.and_then(|due| late::find_end_of_period(rules, due));
        Self { rules, due, end }
    }

    fn is_met_by(&self, time: Timestamp) -> bool {
        self.due
            .is_none_or(|due| late::count_days(self.rules, due, time) == 0)
    }

    fn period_of(&self, time: Timestamp) -> Period {
        if self.due.is_some() && self.is_met_by(time) {
            Period::OnTime
        } else if self.end.is_some_and(|end| time > end) {
            Period::Closed
        } else {
            Period::Open
        }
    }
}

/// The commits of one repository that may become attempts.
struct Candidates<'a> {
    address: &'a str,
    last_on_time: Option<Commit>,
    /// The later commits that can earn points, oldest first.
    late: Vec<Commit>,
    /// The commits that came too late for that.
    overdue: Vec<Commit>,
    /// The hash and the name of each other branch, as it was at the due time.
    branches: Vec<(String, String)>,
    /// Whether the repository has several branches, and its server names none as the default.
    lacks_default_branch: bool,
}

impl<'a> Candidates<'a> {
    fn new(address: &'a str, history: &History, deadline: &Deadline<'_>) -> Self {
        let mut commits = history.list_commits();

        let mut collections = history.collections.iter();
        let at_due =
            collections.rfind(|it| it.lacked_at.is_none_or(|time| deadline.is_met_by(time)));
        let mut branches = Vec::new();
        for (name, hash) in at_due.iter().flat_map(|it| &it.tips.branches) {
            if branches.len() < MAX_BRANCHES && commits.iter().all(|it| it.hash != *hash) {
                branches.push((hash.clone(), name.clone()));
            }
        }

        let on_time = commits.iter().rposition(|it| deadline.is_met_by(it.time));
        let later = commits.split_off(on_time.map_or(0, |index| index + 1));
        let (overdue, late) = later
            .into_iter()
            .partition(|it| deadline.period_of(it.time) == Period::Closed);

        let lacks_default_branch = history.collections.last().is_some_and(|last| {
            last.tips.of_default_branch().is_none() && !last.tips.branches.is_empty()
        });
        Self {
            address,
            last_on_time: commits.pop(),
            late,
            overdue,
            branches,
            lacks_default_branch,
        }
    }
}

/// The selection of one student's commits.
struct Selection<'a> {
    class: &'a mut Class,
    catalog: &'a Catalog,
    store: &'a Store,
    deadline: Deadline<'a>,
    /// The number of the download that new uploads belong to.
    download: u32,
    collected: Collected,
}

impl Selection<'_> {
    /// Records how the last collection of the repository at `address` has ended.
    fn note_visit(&mut self, address: &str, visit: Visit) {
        let time = visit.collected_at;
        let period = time.map_or(Period::OnTime, |time| self.deadline.period_of(time));
        self.collected.period = self.collected.period.min(period);

        // Once nothing can earn points, a repository may be deleted.
        let text = match visit.failure {
            Some(_) if period == Period::Closed => return,
            Some(reason) => msg!("remark-fetch-failed", name = address, reason = reason),
            None if time.is_none() => msg!("remark-not-collected", name = address),
            None => return,
        };
        self.collected.failures.push(text);
    }

    /// Adds the commits of the repositories in `scope`, unless the `previous` selection has looked at
    /// the same commits.
    fn select(&mut self, scope: &Scope, previous: Option<Collected>) -> Result<(), CohortError> {
        let mut repositories = Vec::new();
        for address in &scope.addresses {
            let history = self.store.read_history(address)?;
            let candidates = Candidates::new(address, &history, &self.deadline);
            if candidates.lacks_default_branch {
                let text = msg!("remark-no-default-branch", name = address.as_str());
                self.collected.failures.push(text);
            }

            let overdue = candidates
                .overdue
                .last()
                .filter(|_| !self.has_attempt(address));
            let commits = [
                candidates.last_on_time.as_ref(),
                candidates.late.last(),
                overdue,
            ];
            let examined = &mut self.collected.examined;
            examined.extend(commits.into_iter().flatten().map(|it| it.hash.clone()));
            examined.extend(candidates.branches.iter().map(|(hash, _)| hash.clone()));
            repositories.push(candidates);
        }

        // A commit may have been unreadable because of a time limit.
        let is_done =
            |it: Collected| it.examined == self.collected.examined && it.unreadable.is_empty();
        if previous.is_some_and(is_done) {
            return Ok(());
        }

        for candidates in &repositories {
            let results = [self.add_on_time(candidates), self.add_late(candidates)];
            for error in results.into_iter().filter_map(Result::err) {
                self.note_unreadable(error)?;
            }
        }
        Ok(())
    }

    fn note_unreadable(&mut self, error: ReadError) -> io::Result<()> {
        match error {
            ReadError::Commit(reason) => self.collected.unreadable.push(reason),
            ReadError::Host(error) => return Err(error),
        }
        Ok(())
    }

    fn has_attempt(&self, address: &str) -> bool {
        self.class.state.list_commits(address).next().is_some()
    }

    fn reader<'s>(&'s self, address: &'s str) -> Reader<'s> {
        Reader::new(address, self.store.locate_copy(address), self.catalog)
    }

    /// Adds the last commit on time, unless it has no work, or the files of the previous such commit.
    fn add_on_time(&mut self, candidates: &Candidates<'_>) -> Result<(), ReadError> {
        let Some(commit) = &candidates.last_on_time else {
            return Ok(());
        };
        let reading = self
            .reader(candidates.address)
            .read(commit, &candidates.branches)?;
        if !reading.may_have_work(self.catalog) {
            return Ok(());
        }

        let stored = self.class.state.list_commits(candidates.address);
        let on_time = stored.filter(|(_, it)| self.deadline.is_met_by(it.time));
        let previous = on_time.map(|(_, it)| it.position).max();
        Ok(self.class.add_commit(reading, previous, self.download)?)
    }

    /// Adds the newest commit that can earn points. A student without any attempt gets an overdue
    /// commit in its place, so that the class shows the work.
    fn add_late(&mut self, candidates: &Candidates<'_>) -> Result<(), ReadError> {
        self.add_newest(candidates.address, &candidates.late)?;
        if self.has_attempt(candidates.address) {
            return Ok(());
        }
        self.add_newest(candidates.address, &candidates.overdue)
    }

    /// Adds the work that the last of `commits` has on the graded exercises, unless an earlier attempt
    /// has that work. The attempt is the commit that brought the work, so that later commits on other
    /// exercises do not make it later.
    fn add_newest(&mut self, address: &str, commits: &[Commit]) -> Result<(), ReadError> {
        let Some(newest) = commits.last() else {
            return Ok(());
        };
        let reader = self.reader(address);
        let mut reading = reader.read(newest, &[])?;

        let mut stored = self.class.state.list_commits(address);
        let is_known =
            stored.any(|(upload, _)| upload.found.exercise_files == reading.exercise_files);
        drop(stored);
        if is_known || !reading.may_have_work(self.catalog) {
            return Ok(());
        }

        // A binary search reads few commits. Whichever commit it ends on has the same work.
        let mut earlier = &commits[..commits.len() - 1];
        while !earlier.is_empty() {
            let middle = earlier.len() / 2;
            match reader.read(&earlier[middle], &[]) {
                Ok(other) if other.exercise_files == reading.exercise_files => {
                    reading = other;
                    earlier = &earlier[..middle];
                }
                Ok(_) | Err(ReadError::Commit(_)) => earlier = &earlier[middle + 1..],
                Err(error) => return Err(error),
            }
        }
        Ok(self.class.add_commit(reading, None, self.download)?)
    }
}
