//! Decides which grades to send, and tells the instructor before any is sent.

use super::{Outcome, Sender, Write, common_grade, explain_joint_grading};
use crate::SyncError;
use moulinette_cohort::export::{Decision, SentGrades, ShownGrade};

const SECONDS_PER_DAY: u64 = 86_400;

impl Sender<'_> {
    /// Decides about the `members` of one owner, logs the decisions, and returns the writes.
    pub(super) fn plan(
        &mut self,
        members: &[u64],
        sent: &mut SentGrades,
        outcome: &mut Outcome,
    ) -> Result<Vec<Write>, SyncError> {
        let mut decisions = Vec::new();
        for &user in members {
            let shown = self.snapshot.read_grade(self.moodle, user)?;
            if let Some(row) = self.rows.get(&user) {
                sent.record_lms_grade(&row.student.id, &shown);
            }

            let mut decision = self.decide(sent, &shown);
            let releases_report = match decision {
                Decision::Send(_) => true,
                Decision::Keep(_) => !self.is_released(user),
                Decision::Refuse(_) => false,
            };
            if releases_report && let Some(reason) = self.find_reason_to_wait(members)? {
                decision = Decision::Refuse(reason);
            }
            decisions.push((decision, shown));
        }

        // The first member's grade would open the group's next attempt, and the other members'
        // grades would then miss the gradebook. So one write must grade all members.
        let attempt = self.snapshot.attempt(members[0]);
        let is_joint = members.len() > 1 && self.moodle.settings.reopens_after(attempt);
        let marks_differ = common_grade(decisions.iter().map(|(decision, _)| decision)).is_none();

        let mut writes = Vec::new();
        for (decision, shown) in decisions {
            let user = shown.user;
            match decision {
                Decision::Keep(grade) => {
                    self.tell(user, &self.describe_kept_grade(grade, &shown));
                    outcome.graded.insert(user);
                }
                Decision::Refuse(reason) => self.tell(user, &describe_refusal(&reason, &shown)),
                Decision::Send(_) if is_joint && marks_differ => {
                    let reason = explain_joint_grading("different marks");
                    self.tell(user, &describe_refusal(&reason, &shown));
                }
                Decision::Send(grade) => {
                    self.tell(user, &self.describe_grade(grade, &shown));
                    writes.push(Write {
                        users: vec![user],
                        grade,
                        attempt,
                    });
                }
            }
        }

        if is_joint && !writes.is_empty() {
            writes.truncate(1);
            writes[0].users = members.to_vec();
        }
        Ok(writes)
    }

    /// Describes the new `grade` of a student, for whom Moodle has `shown` the present grade.
    fn describe_grade(&self, grade: f64, shown: &ShownGrade) -> String {
        let participant = &self.participants[&shown.user];
        let mut text = format!("{grade:.2}");
        if shown.is_missing_in_gradebook && shown.grade == Some(grade) {
            text += " again, because the gradebook lacks it";
        } else if shown.grade == Some(grade) && shown.has_excused_penalty(participant) {
            text += " again, to lift Moodle's late penalty";
            text += &describe_other_gradebook_grade(shown);
        } else if let Some(old) = shown.grade {
            // A rescaled grade may differ only in a further decimal.
            let decimals = if (old - grade).abs() < 0.009 { 5 } else { 2 };
            text += &format!(", in place of {old:.decimals$}");
            text += &describe_other_gradebook_grade(shown);
        }

        if participant.penalty.is_some()
            && let Some(delay) = participant.delay
        {
            let days = delay.as_secs().unsigned_abs().div_ceil(SECONDS_PER_DAY);
            let unit = if days == 1 { "day" } else { "days" };
            text += &format!("; {days} {unit} late, so Moodle's penalty comes on top");
        }
        self.add_remarks(text, shown.user)
    }

    /// Describes a `grade` that Moodle has `shown`, and that stays.
    fn describe_kept_grade(&self, grade: f64, shown: &ShownGrade) -> String {
        let mut text = format!("{grade:.2}, which Moodle has already");
        text += &describe_other_gradebook_grade(shown);
        if shown.is_missing_in_gradebook {
            text += ", but its gradebook has not; save the grade in Moodle again";
        }

        // Nothing shows whether a student who is still late got the extension before the grade.
        let participant = &self.participants[&shown.user];
        let has_penalty = participant.penalty.is_some() && shown.is_lower_in_gradebook();
        if shown.has_excused_penalty(participant) {
            text += "; the work is on time, so enter the grade in Moodle's gradebook";
        } else if has_penalty && self.snapshot.extension(shown.user) != 0 {
            text += "; if the extension came after the grade, save the grade in Moodle again";
        }
        self.add_remarks(text, shown.user)
    }

    fn add_remarks(&self, mut text: String, user: u64) -> String {
        for remark in &self.rows[&user].attention {
            text += &format!("; {}", remark.text);
        }
        text
    }

    /// Logs how many grades `writes` has, and what sending them does besides.
    pub(super) fn announce(&self, writes: &[Write], unchanged: usize) {
        let settings = &self.moodle.settings;
        let count: usize = writes.iter().map(|write| write.users.len()).sum();
        (self.log)(&format!(
            "Grades to send, out of {}: {count}. Grades that Moodle has already: {unchanged}.",
            settings.grade
        ));
        if count == 0 {
            return;
        }

        let may_reopen = |write: &&Write| settings.reopens_after(write.attempt);
        let reopening = writes.iter().filter(may_reopen).count();
        if reopening > 0 {
            let which = match settings.attemptreopenmethod.as_str() {
                "untilpass" => "Each failing grade",
                _ => "Each grade",
            };
            (self.log)(&format!(
                "{which} reopens the attempt, so that up to {reopening} of these students or groups \
                 can upload again."
            ));
            if !self.sending.applies {
                (self.log)("To prevent that, set \"Grant attempts\" to \"Manually\" first.");
            }
        }
        if settings.markingworkflow != 0 {
            (self.log)("Grades reach the gradebook once you release them in the marking workflow.");
        }
        if settings.is_blind() {
            (self.log)("Grades reach the gradebook once you reveal the students' identities.");
        }
        if !self.sending.applies {
            (self.log)("No grade was sent. Add `--apply` to send these.");
        }
    }
}

/// Says that a student gets no grade for this `reason`. Moodle has `shown` the present grade, which
/// stays, and which the instructor may have to clear.
fn describe_refusal(reason: &str, shown: &ShownGrade) -> String {
    let in_gradebook = describe_other_gradebook_grade(shown);
    match shown.counted() {
        Some(old) => format!("no new grade, so Moodle keeps {old:.2}{in_gradebook}: {reason}"),
        None => format!("no grade: {reason}"),
    }
}

/// Returns a remark with the gradebook's number if that number is not the `shown` grade, as after
/// Moodle's own late penalty. Otherwise returns an empty text.
fn describe_other_gradebook_grade(shown: &ShownGrade) -> String {
    let (Some(grade), Some(in_gradebook)) = (shown.counted(), shown.gradebook) else {
        return String::new();
    };

    let in_gradebook = format!("{in_gradebook:.2}");
    if in_gradebook == format!("{grade:.2}") {
        return String::new();
    }
    format!(" (the gradebook shows {in_gradebook})")
}
