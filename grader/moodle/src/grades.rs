//! Sends marks as grades, without replacing anything that a person entered.
//!
//! `plan.rs` decides which grades to send, and `write.rs` sends each of them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use jiff::Timestamp;

use crate::memory::Memory;
use crate::snapshot::Snapshot;
use crate::{Connection, Log, SyncError};
use moulinette_cohort::Row;
use moulinette_cohort::class::synced::Participant;
use moulinette_cohort::export::{Decision, SentGrades, ShownGrade, Withheld};

mod plan;
mod release;
mod write;

pub(crate) use release::Release;

/// The instructor's choices for sending grades.
#[derive(Debug, Clone, Default)]
pub struct Sending {
    /// Whether the grades are sent. Otherwise they are only listed.
    pub applies: bool,
    /// The kinds of marks that are sent although they are normally withheld.
    pub allowed: Vec<Withheld>,
}

/// Sends the marks of one class. Students are given by Moodle's ID of the user.
pub(crate) struct Sender<'a> {
    pub(crate) moodle: &'a mut Connection,
    pub(crate) snapshot: &'a mut Snapshot,
    pub(crate) dir: &'a Path,
    pub(crate) log: Log<'a>,
    pub(crate) sending: &'a Sending,
    pub(crate) participants: &'a BTreeMap<u64, Participant>,
    pub(crate) rows: BTreeMap<u64, &'a Row<'a>>,
    pub(crate) release: Release,
}

/// The result of sending grades.
#[derive(Default)]
pub(crate) struct Outcome {
    /// The students whose grade in Moodle is their mark.
    pub(crate) graded: BTreeSet<u64>,
    /// The last fault that kept a grade from being sent.
    pub(crate) fault: Option<SyncError>,
}

/// The students whom one write grades: one student, or a whole group.
struct Write {
    users: Vec<u64>,
    grade: f64,
    attempt: u32,
}

impl Sender<'_> {
    /// Logs what each student would get, and then sends the grades if the instructor said so.
    pub(crate) fn run(mut self) -> Result<Outcome, SyncError> {
        let mut sent = SentGrades::open(self.dir, self.moodle.settings.grade)?;
        let mut outcome = Outcome::default();

        let mut writes = Vec::new();
        for members in self.snapshot.members.clone().into_values() {
            match self.plan(&members, &mut sent, &mut outcome) {
                Ok(planned) => writes.extend(planned),
                Err(error) => self.hold_back_on_fault(&members, error, &mut outcome)?,
            }
        }
        sent.save()?;

        if !writes.is_empty() {
            self.moodle.refuse_rubric()?;
        }
        self.name_running_extensions()?;
        self.announce(&writes, outcome.graded.len());
        if !self.sending.applies {
            return Ok(outcome);
        }
        self.remember(&writes, &outcome.graded)?;

        let mut count = 0;
        for write in &writes {
            match self.send(write, &mut sent) {
                Ok(()) => {
                    count += write.users.len();
                    self.note_written(write, &mut sent, &mut outcome);
                }
                Err(error) => self.hold_back_on_fault(&write.users, error, &mut outcome)?,
            }
        }
        sent.save()?;
        (self.log)(&format!("Grades sent: {count}."));
        Ok(outcome)
    }

    /// Takes note that Moodle has the grade of `write`, so that clearing that grade is noticed.
    fn note_written(&self, write: &Write, sent: &mut SentGrades, outcome: &mut Outcome) {
        for &user in &write.users {
            let shown = ShownGrade {
                user,
                grade: Some(write.grade),
                attempt: write.attempt,
                ..ShownGrade::default()
            };

            let id = &self.rows[&user].student.id;
            sent.record_lms_grade(id, &shown);
            outcome.graded.insert(user);
        }
    }

    /// Stores which students may now get a final report: those of `writes`, and those whose grade is
    /// `unchanged`. This comes before the writes, so that it holds even if the run is killed.
    fn remember(&self, writes: &[Write], unchanged: &BTreeSet<u64>) -> Result<(), SyncError> {
        let mut memory = Memory::open(self.dir, &self.moodle.client.address)?;
        let written = writes.iter().flat_map(|write| &write.users);
        for user in written.chain(unchanged) {
            memory.graded.insert(*user, self.release.work[user].clone());
        }

        for write in writes {
            // A grade for a whole group gives all members the report of the first member.
            if write.users.len() > 1 {
                memory.reports.retain(|user, _| !write.users.contains(user));
            }
        }
        memory.save(self.dir)
    }

    /// Logs `error` if it may concern only `users`. Otherwise returns it.
    fn hold_back_on_fault(
        &self,
        users: &[u64],
        error: SyncError,
        outcome: &mut Outcome,
    ) -> Result<(), SyncError> {
        if !self.moodle.concerns_one_student(&error) {
            return Err(error);
        }

        for &user in users {
            self.tell(user, &format!("no grade: {error}"));
        }
        outcome.fault = Some(error);
        Ok(())
    }

    fn tell(&self, user: u64, text: &str) {
        let participant = &self.participants[&user];
        let id = match self.rows.get(&user) {
            Some(row) => row.student.id.clone(),
            None => participant.new_id(),
        };
        match participant.name.as_str() {
            "" => (self.log)(&format!("{id}: {text}")),
            name => (self.log)(&format!("{id} ({name}): {text}")),
        }
    }

    fn decide(&self, sent: &SentGrades, shown: &ShownGrade) -> Decision {
        let Some(row) = self.rows.get(&shown.user) else {
            return Decision::Refuse("no student here is certainly this person".to_owned());
        };
        let participant = &self.participants[&shown.user];
        let now = Timestamp::from_second(self.moodle.client.time()).unwrap_or_default();
        sent.decide(participant, row, shown, &self.sending.allowed, now)
    }
}

/// Returns the grade that all `decisions` send or keep, if there is such a grade.
fn common_grade<'d>(decisions: impl IntoIterator<Item = &'d Decision>) -> Option<f64> {
    let mut common = None;
    for decision in decisions {
        let (Decision::Send(grade) | Decision::Keep(grade)) = *decision else {
            return None;
        };
        if common.replace(grade).is_some_and(|other| other != grade) {
            return None;
        }
    }
    common
}

/// Says why a group whose members have `difference` gets no grade.
fn explain_joint_grading(difference: &str) -> String {
    format!(
        "a group whose attempts reopen automatically can only be graded as a whole, but its members \
         may have {difference}; set \"Grant attempts\" to \"Manually\""
    )
}
