//! Selects the collected commits that become attempts.
//!
//! Only tips that the server had count: the tip at the due time, and each later tip that has
//! changed the graded files. Other branches and tags give attempts in the same way, which count only
//! if the instructor chooses them. The selection follows from the collections alone, so it does not
//! matter when a class is graded.

use std::collections::BTreeMap;
use std::mem;

use super::Update;
use crate::class::collected::{Collected, Period, Scope};
use crate::class::deadline::Deadline;
use crate::scoring::review::costs_points;
use crate::uploads::git::{self, Ancestry, Log, Store};
use crate::{Class, ClassState, CohortError, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::Reference;

mod candidates;
mod reading;
mod selection;
mod timeline;

use reading::{ReadError, Reader};
use selection::Selection;
use timeline::Timeline;

/// The inputs from which the commits of all students are selected.
struct Sources<'a> {
    catalog: &'a Catalog,
    store: Store,
    log: Log,
    /// The number of the download that new uploads belong to.
    download: u32,
}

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
        let sources = Sources {
            catalog,
            log: store.read_log()?,
            store,
            download: class.state.next_download(),
        };

        let scopes = list_scopes(&class.state, catalog);
        let mut earlier = mem::take(&mut class.state.collected);
        for (id, scope) in scopes {
            let previous = earlier.remove(&id).unwrap_or_default();
            let collected = sources.select(class, scope, previous)?;
            class.state.collected.insert(id, collected);
        }

        class.state.derive();
        Ok(())
    }
}

/// Returns the scope of each student who has a repository.
fn list_scopes(state: &ClassState, catalog: &Catalog) -> BTreeMap<StudentId, Scope> {
    let rules = &catalog.rules;
    let reference = rules
        .selected()
        .map(|it| it.reference.clone())
        .unwrap_or_default();

    let mut repositories = state.list_repositories();
    let mut scopes = BTreeMap::new();
    for student in state.everyone() {
        if let Some(addresses) = repositories.remove(&student.id) {
            let due = student.last_due_date(catalog);
            let end = Deadline::new(rules, due).end;
            let scope = Scope {
                addresses,
                exercises: catalog.packages.keys().cloned().collect(),
                due,
                reference: reference.clone(),
                late_period: (rules.late.grace_minutes.into(), end),
                trusts_dates: rules.trusts_commit_dates || !costs_points(catalog),
            };
            scopes.insert(student.id.clone(), scope);
        }
    }
    scopes
}

impl Sources<'_> {
    /// Returns what the collections give a student with this `scope`, and adds the uploads to `class`.
    /// `previous` is the result of the last run.
    fn select(
        &self,
        class: &mut Class,
        scope: Scope,
        previous: Collected,
    ) -> Result<Collected, CohortError> {
        // A class that was copied out of its term has no store.
        let is_stored = |address| self.log.repositories.contains_key(address);
        let has_same_work = previous.scope.addresses == scope.addresses
            && previous.scope.exercises == scope.exercises
            && previous.scope.reference == scope.reference
            && previous.scope.due == scope.due;
        if has_same_work && !scope.addresses.iter().any(is_stored) {
            return Ok(previous);
        }

        let deadline = Deadline::new(&self.catalog.rules, scope.due);
        let mut collected = Collected {
            period: Period::Closed,
            former: list_former(&class.state, &previous, &scope),
            ..Collected::default()
        };

        let mut timelines = Vec::new();
        for address in &scope.addresses {
            let failures = &mut collected.failures;
            let mut addresses =
                self.list_predecessors(address, &collected.former, &scope, failures)?;
            let latest = collected.former.last().map(|(old, _)| old.as_str());
            collected.has_moved |= latest.is_some() && addresses.last().copied() == latest;

            addresses.push(address);
            let timeline = Timeline::read(&self.store, &self.log, &addresses)?;
            if scope.reference == Reference::DefaultBranch && timeline.lacks_default_branch() {
                let text = msg!("remark-no-default-branch", name = address.as_str());
                collected.failures.push(text);
            }
            self.note_visit(address, &deadline, &mut collected);
            timelines.push(timeline);
        }

        // A push after the late period matters only for a student who has no work to show.
        let total: usize = timelines.iter().map(Timeline::count).sum();
        let mut needed_count = timelines.iter().map(|it| it.count_open(&deadline)).sum();
        if find_last_work(&class.state, &previous, |_| true).is_none() {
            needed_count = total;
        }

        // A commit may have been unreadable because of a time limit.
        let is_current = previous.scope == scope
            && (needed_count..=total).contains(&previous.examined_count)
            && previous.unreadable.is_empty()
            && !class.state.is_of_other_version();
        if is_current {
            collected.examined_count = previous.examined_count;
            collected.selected = previous.selected;
        } else {
            collected.examined_count = total;
            for (address, timeline) in scope.addresses.iter().zip(&timelines) {
                let selection = Selection {
                    class,
                    reader: &Reader::new(address, self.catalog),
                    deadline: &deadline,
                    download: self.download,
                    collected: &mut collected,
                };
                selection.add(timeline, &scope)?;
            }
        }
        Ok(Collected { scope, ..collected })
    }

    /// Returns those `former` addresses, oldest first, that the repository at `address` continues.
    /// Adds to `failures` why two repositories could not be compared.
    fn list_predecessors<'f>(
        &self,
        address: &'f str,
        former: &'f [(String, String)],
        scope: &Scope,
        failures: &mut Vec<Message>,
    ) -> Result<Vec<&'f str>, CohortError> {
        let mut predecessors = Vec::new();
        let mut successor = address;
        for (old, hash) in former.iter().rev() {
            if self.has_work(successor, (old, hash), scope, failures)? {
                predecessors.insert(0, old.as_str());
                successor = old;
            }
        }
        Ok(predecessors)
    }

    /// Returns whether the repository at `address` has the work `hash` from the address `old`, either as
    /// a commit or as files that it had before it was first collected.
    fn has_work(
        &self,
        address: &str,
        (old, hash): (&str, &str),
        scope: &Scope,
        failures: &mut Vec<Message>,
    ) -> Result<bool, CohortError> {
        let find_first_tip = |address: &str| -> Result<Option<String>, CohortError> {
            let history = self.store.read_history(address)?;
            let mut tips = history.collections.iter().map(|it| &it.tips);
            Ok(tips.find_map(|tips| tips.find(&scope.reference)).cloned())
        };
        let [copy, old_copy] = [address, old].map(|it| self.store.locate_copy(it));

        // The old repository may itself have got only the files of that commit.
        let mut hash = hash.to_owned();
        if !git::has_commit(&old_copy, &hash) {
            hash = find_first_tip(old)?.unwrap_or(hash);
        }
        if git::has_commit(&copy, &hash) {
            return Ok(true);
        }

        let reader = Reader::new(address, self.catalog);
        let Some(tip) = find_first_tip(address)? else {
            return Ok(false);
        };
        let compare = || -> Result<bool, ReadError> {
            let blame = |error| ReadError::of_git(&tip, error);
            let work = reader.read(&old_copy, &hash)?;
            let ancestry = Ancestry::read(&copy, &tip, None).map_err(blame)?;
            let changes = ancestry.list_changes(&copy, None, &work.list_folders());
            for hash in changes.map_err(blame)? {
                if reader.read(&copy, hash)?.sources == work.sources {
                    return Ok(true);
                }
            }
            Ok(false)
        };

        compare().or_else(|error| match error {
            ReadError::Commit(reason) => {
                failures.push(reason);
                Ok(false)
            }
            ReadError::Host(error) => Err(error.into()),
        })
    }

    /// Records in `collected` how the last collection of the repository at `address` has ended.
    fn note_visit(&self, address: &str, deadline: &Deadline<'_>, collected: &mut Collected) {
        let visit = self
            .log
            .repositories
            .get(address)
            .cloned()
            .unwrap_or_default();
        let time = visit.collected_at;
        let period = time.map_or(Period::OnTime, |time| deadline.period_of(time));
        collected.period = collected.period.min(period);

        // Once nothing can earn points, a repository may be deleted.
        let text = match visit.failure {
            Some(_) if period == Period::Closed => return,
            Some(reason) => msg!("remark-fetch-failed", name = address, reason = reason),
            None if time.is_none() => msg!("remark-not-collected", name = address),
            None => return,
        };
        collected.failures.push(text);
    }
}

/// Returns the addresses that a student has had and that `scope` lacks, each with its last work.
fn list_former(state: &ClassState, previous: &Collected, scope: &Scope) -> Vec<(String, String)> {
    let mut former = previous.former.clone();
    for address in previous.scope.addresses.difference(&scope.addresses) {
        if let Some(hash) = find_last_work(state, previous, |name| name == address) {
            former.push((address.clone(), hash.to_owned()));
        }
    }
    former.retain(|(address, _)| !scope.addresses.contains(address));
    former
}

/// Returns the hash of the last commit in `collected` that may count, and whose address passes `test`.
fn find_last_work<'a>(
    state: &'a ClassState,
    collected: &Collected,
    test: impl Fn(&str) -> bool,
) -> Option<&'a str> {
    let own = collected.selected.iter().filter(|selected| {
        let upload = &state.uploads[selected.upload];
        upload.found.branch.is_none() && test(&upload.name)
    });
    let last = own.max_by_key(|selected| selected.rank)?;
    Some(&state.uploads[last.upload].commit()?.hash)
}
