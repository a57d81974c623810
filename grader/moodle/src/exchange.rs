//! One round of `sync`: fetch what is new, grade it, record it, and send the reports.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use crate::memory::Memory;
use crate::snapshot::Snapshot;
use crate::{Connection, Host, SyncError};
use moulinette_cohort::class::synced;
use moulinette_cohort::{Class, RemarkKind, Stamp, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_host::owned;

mod class_grades;
mod fetching;
mod polling;
mod reading;
mod recording;
mod reports;

/// The most students or groups that are graded before their reports are sent.
const BATCH: usize = 16;

/// The exchange between a synced class and its assignment in Moodle.
pub(crate) struct Exchange<'a> {
    dir: PathBuf,
    moodle: Connection,
    host: &'a dyn Host,
    pub(crate) log: Rc<dyn Fn(&str) + 'a>,
    snapshot: Snapshot,
    /// The number of the class's state after the last round, or `None` if the next round must read
    /// everything, as after a failure.
    state: Option<u32>,
    /// The owners whose uploads were graded in the last round that graded any.
    served: BTreeSet<String>,
    /// Whether a round grades only one upload of each owner, so that nobody delays the others.
    pub(crate) takes_turns: bool,
    /// The reasons that were logged for holding back each student or group.
    logged: BTreeMap<String, BTreeSet<String>>,
    /// The last fault that held back somebody in this round, and that may pass.
    pub(crate) fault: Option<SyncError>,
    /// Whether this round found Moodle changed since its lists were read.
    pub(crate) is_outdated: bool,
}

/// How much a round asks Moodle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    /// Only which attempts have changed. Extensions, groups and removals do not show in that list.
    News,
    Everything,
}

/// The data of one round, which holds the lock.
struct Round {
    class: Class,
    catalog: Arc<Catalog>,
    memory: Memory,
    depth: Depth,
    /// The uploads that are fetched, but not recorded yet.
    fetched: Vec<Upload>,
    /// The kinds of remarks that the instructor has accepted, but that are not recorded yet.
    accepted: Vec<RemarkKind>,
}

impl<'a> Exchange<'a> {
    /// Prepares the exchange between the synced class in `dir` and the assignment of `moodle`.
    /// Fails if the class belongs to another assignment.
    pub(crate) fn new(
        dir: &Path,
        moodle: Connection,
        host: &'a dyn Host,
        log: Rc<dyn Fn(&str) + 'a>,
    ) -> Result<Self, SyncError> {
        let mut memory = Memory::open(dir, &moodle.client.address)?;
        memory.sign(dir, moodle.client.sign_address())?;

        let exchange = Self {
            dir: dir.to_owned(),
            moodle,
            host,
            log,
            snapshot: Snapshot::default(),
            state: None,
            served: BTreeSet::new(),
            takes_turns: false,
            logged: BTreeMap::new(),
            fault: None,
            is_outdated: false,
        };
        if memory.is_unchecked {
            exchange.check_assignment()?;
        }
        Ok(exchange)
    }

    /// Checks the settings of an assignment that is new to the class, and logs their effects.
    fn check_assignment(&self) -> Result<(), SyncError> {
        let _lock = self.lock()?;
        let catalog = self.follow_due_date(&mut Class::open(&self.dir)?)?;
        for line in self.moodle.check_for_class(&catalog)? {
            (self.log)(&format!("note: {line}"));
        }

        let mut memory = Memory::open(&self.dir, &self.moodle.client.address)?;
        memory.is_unchecked = false;
        memory.save(&self.dir)
    }

    /// Puts Moodle's due date into the state of `class`, and returns the catalog for that state.
    fn follow_due_date(&self, class: &mut Class) -> Result<Arc<Catalog>, SyncError> {
        class
            .state
            .set_moodle_due(self.moodle.settings.general_due());
        self.host.catalog(class)
    }

    /// Makes one round. A fault that concerns one student is logged, and kept in `self.fault`.
    pub(crate) fn run_round(&mut self, depth: Depth) -> Result<(), SyncError> {
        self.fault = None;
        self.is_outdated = false;

        let mut news = None;
        if depth == Depth::News && self.state.is_some() {
            let owners = self.snapshot.poll(&self.moodle)?;
            if owners.is_empty() {
                return Ok(());
            }
            news = Some(owners);
        }

        let _lock = self.lock().inspect_err(|_| self.state = None)?;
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
        let mut round = self.begin_round()?;

        // Another run may have recorded newer facts than the snapshot has.
        let is_current = last_state == Some(round.class.state.revision.number);
        let has_newcomer = news.iter().flatten().any(|owner| !self.is_known(owner));
        let owners = match news {
            Some(owners) if is_current && !has_newcomer => {
                self.snapshot.flags = self.moodle.client.list_flags(self.moodle.settings.id)?;
                owners
            }
            _ => {
                owned::remove_scratch(&self.dir)?;
                self.read_everything(&mut round)?;
                self.snapshot.members.keys().cloned().collect()
            }
        };
        self.fetch(&mut round, &owners)?;

        let queue = self.queue(&round, owners);
        let batches = queue.batches();
        let mut has_backlog = false;
        for (index, batch) in batches.iter().enumerate() {
            if index > 0 {
                has_backlog |= self.fetch_news(&mut round)?;
            }
            has_backlog |= self.grade(&round, batch)?;
            self.record(&mut round)?;
            self.send_reports(&mut round, batch)?;
        }

        // Dates, groups and grades in Moodle must be recorded even without a new upload.
        if batches.is_empty() {
            self.record(&mut round)?;
        }
        self.send_reports(&mut round, &queue.graded)?;

        if !batches.is_empty() {
            self.served = batches.concat().into_iter().collect();
        }
        if has_backlog {
            self.is_outdated = true;
        } else {
            self.state = Some(round.class.state.revision.number);
        }
        Ok(round)
    }

    fn begin_round(&mut self) -> Result<Round, SyncError> {
        let class = Class::open(&self.dir)?;
        let catalog = self.host.catalog(&class)?;
        class.refuse_moved_marks(&catalog)?;

        Ok(Round {
            catalog,
            memory: Memory::open(&self.dir, &self.moodle.client.address)?,
            class,
            depth: Depth::News,
            fetched: Vec::new(),
            accepted: Vec::new(),
        })
    }

    /// Returns whether the students of `owner` are known. A newcomer's are not.
    fn is_known(&self, owner: &str) -> bool {
        self.snapshot.members.contains_key(owner)
    }

    /// Turns a failure that concerns only the student or group `name` into `None`, and logs it with
    /// its `effect`. Other failures end the round.
    fn hold_back_on_fault<T>(
        &mut self,
        name: &str,
        effect: &str,
        result: Result<T, SyncError>,
    ) -> Result<Option<T>, SyncError> {
        let error = match result {
            Ok(value) => return Ok(Some(value)),
            Err(error) if self.moodle.concerns_one_student(&error) => error,
            Err(error) => return Err(error),
        };

        self.log_once(name, format!("{effect}: {error}"));
        self.fault = Some(error);
        Ok(None)
    }

    /// Logs why `name` is held back, unless that was said since their last report.
    fn log_once(&mut self, name: &str, text: String) {
        let line = format!("{name}: {text}");
        if self.logged.entry(name.to_owned()).or_default().insert(text) {
            (self.log)(&line);
        }
    }
}

/// Returns the stamps of `uploads`, by owner.
pub(crate) fn stamps_by_owner<'u>(
    uploads: impl IntoIterator<Item = &'u Upload>,
) -> BTreeMap<&'u str, Vec<&'u Stamp>> {
    let mut stamps: BTreeMap<&str, Vec<&Stamp>> = BTreeMap::new();
    for stamp in uploads.into_iter().filter_map(Upload::stamp) {
        stamps.entry(&stamp.owner).or_default().push(stamp);
    }
    stamps
}
