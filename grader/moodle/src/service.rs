//! Serves one class, or all classes of a folder. A failure of one class stops no other class.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use crate::exchange::{Depth, Exchange};
use crate::memory::{self, Memory};
use crate::{Address, Connection, Host, Log, Sending, SyncError, Token};
use moulinette_cohort::Class;
use moulinette_cohort::class::folder;

mod unattended;

/// The number of rounds that a single run makes for a class at most.
const MAX_ROUNDS: u32 = 3;

/// The exchanges with one Moodle site.
pub struct Service<'a> {
    dir: PathBuf,
    address: Address,
    token: Token,
    host: &'a dyn Host,
    log: Log<'a>,
    /// The only assignment of a folder to serve, or `None` for all.
    pub assignment: Option<String>,
}

impl<'a> Service<'a> {
    /// Prepares to serve `dir`: a folder of classes if `address` is a site, and otherwise a class.
    /// The instructor must have confirmed `address`, since its site gets the `token`.
    ///
    /// # Errors
    ///
    /// Fails if `dir` belongs to another address.
    pub fn new(
        dir: &Path,
        address: Address,
        token: Token,
        host: &'a dyn Host,
        log: Log<'a>,
    ) -> Result<Self, SyncError> {
        Memory::open(dir, &address)?.sign(dir, token.sign(&address))?;
        Ok(Self {
            dir: dir.to_owned(),
            address,
            token,
            host,
            log,
            assignment: None,
        })
    }

    /// Brings the classes and the students' reports up to date once.
    ///
    /// # Errors
    ///
    /// Fails if a fault outlasts a few tries, even if the fault holds back only one student.
    pub fn run_once(&self) -> Result<(), SyncError> {
        self.for_each_class(|exchange| self.catch_up(exchange))
    }

    /// Brings the classes up to date, and lists their grades. Sends the grades if `sending` says so.
    ///
    /// # Errors
    ///
    /// Fails if a class has edits that are not in its marks, or if a fault holds back a student.
    pub fn send_grades(&self, sending: &Sending) -> Result<(), SyncError> {
        let is_for_all = self.is_folder() && self.assignment.is_none();
        self.for_each_class(|exchange| {
            if is_for_all && let Some(reason) = exchange.find_reason_to_postpone()? {
                (exchange.log)(&format!("no grades, since {reason}"));
                return self.catch_up(exchange);
            }
            exchange.send_grades(sending)
        })
    }

    fn for_each_class(
        &self,
        serve: impl Fn(&mut Exchange<'a>) -> Result<(), SyncError>,
    ) -> Result<(), SyncError> {
        self.log_course_edits();

        let mut errors = Vec::new();
        for dir in self.list_classes()? {
            let Err(error) = self
                .connect(&dir)
                .and_then(|mut exchange| serve(&mut exchange))
            else {
                continue;
            };
            let concerns_all = matches!(error, SyncError::InvalidToken { .. }) || self.is_stopped();
            if concerns_all || !self.is_folder() {
                return Err(error);
            }
            errors.push((folder::name_of(&dir), error));
        }

        if errors.is_empty() {
            return Ok(());
        }
        Err(SyncError::Classes(errors))
    }

    fn catch_up(&self, exchange: &mut Exchange<'_>) -> Result<(), SyncError> {
        for round in 1..=MAX_ROUNDS {
            let fault = match exchange.run_round(Depth::Everything) {
                Ok(()) if exchange.fault.is_none() && !exchange.is_outdated => break,
                Ok(()) => exchange.fault.take(),
                Err(error) if error.may_pass() => Some(error),
                Err(error) => return Err(error),
            };

            match fault {
                Some(fault) if round == MAX_ROUNDS => return Err(fault),
                Some(_) => self.host.sleep(Duration::from_secs(round.into()))?,
                None => {}
            }
        }
        Ok(())
    }

    fn is_folder(&self) -> bool {
        self.address.is_site()
    }

    fn is_stopped(&self) -> bool {
        self.host.sleep(Duration::ZERO).is_err()
    }

    fn log_course_edits(&self) {
        if let Some(line) = self.host.watch_course() {
            (self.log)(&line);
        }
    }

    /// Returns the directories of the classes to serve.
    fn list_classes(&self) -> Result<Vec<PathBuf>, SyncError> {
        if !self.is_folder() {
            return Ok(vec![self.dir.clone()]);
        }
        if let Some(name) = &self.assignment {
            return Ok(vec![folder::locate_class(&self.dir, name)]);
        }

        // The folder may also hold classes that are graded from downloads.
        let is_from_downloads = |dir: &Path| {
            matches!(memory::read_address(dir), Ok(None))
                && Class::open(dir).is_ok_and(|class| !class.state.is_synced())
        };
        let mut dirs = folder::list_classes(&self.dir)?;
        dirs.retain(|dir| !is_from_downloads(dir));
        Ok(dirs)
    }

    fn connect(&self, dir: &Path) -> Result<Exchange<'a>, SyncError> {
        let moodle = Connection::open(self.find_address(dir)?, self.token.clone())?;
        Exchange::new(dir, moodle, self.host, self.log_of(dir))
    }

    /// Returns the address of the class in `dir`. Fails unless it is on the confirmed site.
    fn find_address(&self, dir: &Path) -> Result<Address, SyncError> {
        if !self.is_folder() {
            return Ok(self.address.clone());
        }

        // A copy of a class would compete with the original for the same students.
        let assignment = Class::open(dir)?.state.assignment.unwrap_or_default();
        if folder::locate_class(&self.dir, &assignment) != dir {
            return Err(SyncError::Refused(format!(
                "the class is not named after its assignment; move it out of `{}`",
                self.dir.display()
            )));
        }

        match memory::read_address(dir)? {
            Some(address) if address.to_site() == self.address => Ok(address),
            _ => Err(SyncError::Refused(format!(
                "the class has no address on {}, and no other site gets the token; sync the class \
                 by itself, with `--moodle`",
                self.address
            ))),
        }
    }

    /// Returns the log for the class in `dir`. In a folder, each line names its class.
    fn log_of(&self, dir: &Path) -> Rc<dyn Fn(&str) + 'a> {
        let log = self.log;
        if !self.is_folder() {
            return Rc::new(log);
        }

        let name = folder::name_of(dir);
        Rc::new(move |line: &str| log(&format!("{name}: {line}")))
    }
}
