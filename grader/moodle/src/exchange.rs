//! One round of `sync`: fetch what is new, grade it, record it, and send the reports.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::assignment::first_due;
use crate::fetch::{self, Fetcher};
use crate::memory::Memory;
use crate::snapshot::{DEFAULT_GROUP, Snapshot};
use crate::{Connection, Host, Log, SyncError};
use moulinette_cohort::synced;
use moulinette_cohort::{Class, Stamp, StudentId, Upload};
use moulinette_course::catalog::Catalog;

mod class_grades;
mod reading;
mod recording;
mod reports;
mod unattended;

/// The most students or groups that are graded before their reports are sent.
const BATCH: usize = 16;

/// After this many requests in a row that Moodle did not answer, a round is given up.
const MAX_FAULTS_IN_A_ROW: usize = 3;

/// The exchange between a synced class and its assignment in Moodle.
pub struct Exchange<'a> {
    dir: PathBuf,
    moodle: Connection,
    host: &'a mut dyn Host,
    log: Log<'a>,
    snapshot: Snapshot,
    /// The number of the class's state after the last round, or `None` if that round failed.
    state: Option<u32>,
    /// The owners whose uploads were graded in the last round that graded any.
    served: BTreeSet<String>,
    /// For each owner, the latest attempt whose earlier attempts have been looked for.
    searched: BTreeMap<String, u32>,
    /// The reasons that were logged for holding back each student or group.
    said: BTreeMap<String, BTreeSet<String>>,
    /// Whether the next update must bring the class page up to date.
    needs_page: bool,
    /// The last fault that held back somebody in this round, and that may pass.
    fault: Option<SyncError>,
    faults_in_a_row: usize,
    /// Whether this round found Moodle changed since its lists were read.
    is_outdated: bool,
}

/// How much a round asks Moodle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    /// Only which attempts have changed. Extensions, groups and removals do not show in that list.
    News,
    Everything,
}

/// What a round holds while it has the lock.
struct Round {
    class: Class,
    catalog: Arc<Catalog>,
    memory: Memory,
    depth: Depth,
    /// The uploads that are fetched, but not recorded yet.
    fetched: Vec<Upload>,
    /// The students whose grade in Moodle has begun or ceased to be disputed.
    concerned: BTreeSet<StudentId>,
}

impl<'a> Exchange<'a> {
    /// Prepares the exchange between the synced class in `dir` and the assignment of `moodle`.
    /// Fails if the class belongs to another assignment.
    pub fn new(
        dir: &Path,
        moodle: Connection,
        host: &'a mut dyn Host,
        log: Log<'a>,
    ) -> Result<Self, SyncError> {
        Memory::open(dir, &moodle.client.address)?;
        Ok(Self {
            dir: dir.to_owned(),
            moodle,
            host,
            log,
            snapshot: Snapshot::default(),
            state: None,
            served: BTreeSet::new(),
            searched: BTreeMap::new(),
            said: BTreeMap::new(),
            needs_page: false,
            fault: None,
            faults_in_a_row: 0,
            is_outdated: false,
        })
    }

    /// Makes one round. A fault that concerns one student is logged, and kept in `self.fault`.
    pub(crate) fn run_round(&mut self, depth: Depth) -> Result<(), SyncError> {
        self.fault = None;
        self.faults_in_a_row = 0;
        self.is_outdated = false;

        let mut news = None;
        if depth == Depth::News && self.state.is_some() {
            let owners = self.snapshot.poll(&self.moodle)?;
            if owners.is_empty() {
                return Ok(());
            }
            news = Some(owners);
        }

        let _lock = self.lock()?;
        self.work(news).map(drop)
    }

    fn lock(&self) -> Result<std::fs::File, SyncError> {
        let on_wait = || (self.log)("waiting for another `sync` of this class");
        Ok(synced::lock(&self.dir, on_wait)?)
    }

    /// Serves the owners in `news`, or everybody if `news` is `None`.
    fn work(&mut self, news: Option<BTreeSet<String>>) -> Result<Round, SyncError> {
        // If this round fails, its news is no longer new, so the next round must read everything.
        let last_state = self.state.take();

        let class = Class::open(&self.dir)?;
        let mut round = Round {
            catalog: self.host.catalog(&class)?,
            memory: Memory::open(&self.dir, &self.moodle.client.address)?,
            class,
            depth: Depth::News,
            fetched: Vec::new(),
            concerned: BTreeSet::new(),
        };

        // Another run may have recorded newer facts than the snapshot has.
        let is_current = last_state == Some(round.class.state.revision.number);
        let owners = match news {
            Some(owners) if is_current && owners.iter().all(|it| self.is_known(it)) => {
                self.snapshot.flags = self.moodle.client.list_flags(self.moodle.settings.id)?;
                owners
            }
            _ => {
                fetch::remove_leftovers(&self.dir)?;
                self.read_everything(&mut round)?;
                self.snapshot.members.keys().cloned().collect()
            }
        };

        self.fetch(&mut round, &owners)?;
        self.read_due_dates(&round, &owners)?;

        let (waiting, finished) = self.queue(&round, owners);
        for batch in waiting.iter().flat_map(|owners| owners.chunks(BATCH)) {
            self.grade(&round, batch)?;
            self.record(&mut round)?;
            self.send_reports(&mut round, batch)?;
        }
        if waiting.iter().all(Vec::is_empty) {
            self.record(&mut round)?;
        } else {
            self.served = waiting.into_iter().flatten().collect();
        }
        self.send_reports(&mut round, &finished)?;

        self.state = Some(round.class.state.revision.number);
        Ok(round)
    }

    /// Returns whether the students of `owner` are known. A newcomer's are not.
    fn is_known(&self, owner: &str) -> bool {
        self.snapshot.members.contains_key(owner)
    }

    /// Downloads the uploads of `owners` that the class lacks.
    fn fetch(&mut self, round: &mut Round, owners: &BTreeSet<String>) -> Result<(), SyncError> {
        let exercises = round.class.exercises();
        let uploads = round.class.state.uploads.iter();
        let stored = stamps_by_owner(uploads.filter(|it| !it.lacks_any_of(&exercises)));

        for owner in owners {
            let Some(latest) = self.snapshot.submissions.get(owner) else {
                continue;
            };
            let attempt = latest.attemptnumber;
            let own = stored.get(owner.as_str()).map_or(&[][..], Vec::as_slice);

            let is_new = latest.stamp().is_some_and(|stamp| !own.contains(&&stamp));
            let may_lack_earlier = attempt > 0 && self.searched.get(owner) != Some(&attempt);
            if owner == DEFAULT_GROUP || !(is_new || may_lack_earlier) {
                continue;
            }

            let fetcher = Fetcher {
                moodle: &self.moodle,
                snapshot: &self.snapshot,
                class: &round.class,
                catalog: &round.catalog,
            };
            let result = fetcher.fetch(owner, own, self.host);
            let name = self.name_owner(&round.class, owner);
            let Some(uploads) = self.excuse(&name, "the upload is not fetched", result)? else {
                continue;
            };

            if !uploads.is_empty() {
                (self.log)(&format!("{name}: fetched an upload"));
            }
            self.is_outdated |= is_new && uploads.is_empty();
            self.searched.insert(owner.clone(), attempt);
            round.fetched.extend(uploads);
        }
        Ok(())
    }

    /// Reads the due dates of the students of `owners`, as far as an override could matter.
    fn read_due_dates(
        &mut self,
        round: &Round,
        owners: &BTreeSet<String>,
    ) -> Result<(), SyncError> {
        let Some(due) = first_due(&round.catalog) else {
            return Ok(());
        };
        let hidden_results = round.catalog.rules.hidden_results;
        let shows_results_now = hidden_results == moulinette_model::rules::HiddenResults::AfterDue
            && jiff::Timestamp::now().as_second() > due;

        for owner in owners {
            let submission = self.snapshot.submissions.get(owner);
            if !submission.is_some_and(|it| it.timemodified > due || shows_results_now) {
                continue;
            }

            for user in self.snapshot.members[owner].clone() {
                let date = match self
                    .moodle
                    .client
                    .read_due_date(self.moodle.settings.id, user)
                {
                    Err(SyncError::Answer(reason)) => Err(reason),
                    other => Ok(other?),
                };
                self.snapshot.due_dates.insert(user, date);
            }
        }
        Ok(())
    }

    /// Turns a failure that may concern only the student or group `name` into `None`, and logs it
    /// with its `effect`. Other failures end the round.
    fn excuse<T>(
        &mut self,
        name: &str,
        effect: &str,
        result: Result<T, SyncError>,
    ) -> Result<Option<T>, SyncError> {
        let error = match result {
            Ok(value) => {
                self.faults_in_a_row = 0;
                return Ok(Some(value));
            }
            Err(error @ SyncError::Answer(_)) => error,
            Err(error @ SyncError::Unavailable(_)) => {
                self.faults_in_a_row += 1;
                if self.faults_in_a_row >= MAX_FAULTS_IN_A_ROW {
                    return Err(error);
                }
                error
            }
            Err(error) => return Err(error),
        };

        self.say_once(name, format!("{effect}: {error}"));
        self.fault = Some(error);
        Ok(None)
    }

    /// Logs why `name` is held back, unless that was said since their last report.
    fn say_once(&mut self, name: &str, text: String) {
        let line = format!("{name}: {text}");
        if self.said.entry(name.to_owned()).or_default().insert(text) {
            (self.log)(&line);
        }
    }

    /// Returns the name of `owner` for the log. Blind marking must not show the ID of a user.
    fn name_owner(&self, class: &Class, owner: &str) -> String {
        if self.moodle.settings.has_groups() {
            return owner.to_owned();
        }

        let user = self.snapshot.members[owner][0];
        match class.state.id_of_user(user) {
            Some(id) => id.to_string(),
            None if self.moodle.settings.is_blind() => {
                self.snapshot.people[&user].recordid.to_string()
            }
            None => owner.to_owned(),
        }
    }
}

/// Returns the stamps of `uploads`, by owner.
fn stamps_by_owner<'u>(
    uploads: impl IntoIterator<Item = &'u Upload>,
) -> BTreeMap<&'u str, Vec<&'u Stamp>> {
    let mut stamps: BTreeMap<&str, Vec<&Stamp>> = BTreeMap::new();
    for stamp in uploads.into_iter().filter_map(Upload::stamp) {
        stamps.entry(&stamp.owner).or_default().push(stamp);
    }
    stamps
}
