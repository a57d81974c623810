//! Holds back the grades of a class until the work is due.
//!
//! A grade comes with the final report, whose private results would help with the next upload.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::Sender;
use crate::SyncError;
use moulinette_model::dates;
use moulinette_model::message::Message;

/// The facts on which the release of final reports depends. Students are given by Moodle's ID of
/// the user, and times are in seconds since 1970.
pub(crate) struct Release {
    /// The name of the work that each student's mark is for.
    pub(crate) work: BTreeMap<u64, String>,
    /// The same for the grades that were sent earlier.
    pub(crate) earlier_work: BTreeMap<u64, String>,
    /// The last due date of the course's exercises, or 0.
    pub(crate) course_due: i64,
    pub(crate) zone: TimeZone,
    /// The due dates that were read so far, or the reasons why they cannot be read.
    pub(crate) due_dates: BTreeMap<u64, Result<i64, Message>>,
}

/// The state of one student's due date.
enum Deadline {
    /// The date has passed, or grades need not wait for a date.
    Passed,
    /// The student can upload until this date, which is formatted for the log.
    Upcoming(String),
    /// The date cannot be read.
    Unknown { reason: Message },
}

impl Sender<'_> {
    /// Returns whether `user` may have the final report on the present work already.
    pub(super) fn is_released(&self, user: u64) -> bool {
        self.release.earlier_work.get(&user) == self.release.work.get(&user)
    }

    /// Returns the reason why the `members` of one owner must not get their grades yet, if any.
    pub(super) fn find_reason_to_wait(
        &mut self,
        members: &[u64],
    ) -> Result<Option<String>, SyncError> {
        for &user in members {
            match self.read_deadline(user)? {
                Deadline::Passed => {}
                Deadline::Upcoming(date) => {
                    return Ok(Some(format!("the work is not due until {date}")));
                }
                Deadline::Unknown { reason } => return Ok(Some(reason.text)),
            }
        }
        Ok(None)
    }

    /// Names the students who can still upload on time, and could be shown a final report.
    pub(super) fn name_running_extensions(&mut self) -> Result<(), SyncError> {
        // Each date takes a request, so a class without a new grade is passed over.
        let general_due = self.release.course_due.max(self.moodle.settings.duedate);
        if self.release.due_dates.is_empty() || general_due >= self.moodle.client.time() {
            return Ok(());
        }

        for &user in self.participants.keys() {
            if let Deadline::Upcoming(date) = self.read_deadline(user)? {
                self.tell(
                    user,
                    &format!("has an extension until {date}; others can share their final reports"),
                );
            }
        }
        Ok(())
    }

    /// Reads the due date of `user`, which Moodle is asked for only once.
    fn read_deadline(&mut self, user: u64) -> Result<Deadline, SyncError> {
        let in_moodle = match self.release.due_dates.get(&user) {
            Some(known) => known.clone(),
            None => self.moodle.read_due_date(user)?,
        };
        self.release.due_dates.insert(user, in_moodle.clone());

        let other_due = self.release.course_due.max(self.snapshot.extension(user));
        let due = match in_moodle {
            Ok(due) => due.max(other_due),
            Err(reason) => return Ok(Deadline::Unknown { reason }),
        };
        if due < self.moodle.client.time() {
            return Ok(Deadline::Passed);
        }

        let time = Timestamp::from_second(due).unwrap_or(Timestamp::MAX);
        Ok(Deadline::Upcoming(dates::show(time, &self.release.zone)))
    }
}
