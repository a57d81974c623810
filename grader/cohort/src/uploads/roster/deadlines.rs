//! Compares the due dates and delays in a Moodle worksheet with the course's due dates.
//!
//! A worksheet's times are in the time zone of the teacher's profile, and the worksheet does not
//! name that zone. If the times are read in another zone, Moodle's due date seems to differ from
//! the course's.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Span, Timestamp};

use super::{Line, Roster};
use crate::uploads::worksheet_wording::{Stage, Status};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;

/// The difference up to which two times count as equal. Moodle's times lack their seconds, and
/// `23:59` often stands for midnight.
pub(super) const TOLERANCE: SignedDuration = SignedDuration::from_mins(1);
/// The greatest difference between two time zones.
const MAX_ZONE_DIFFERENCE: SignedDuration = SignedDuration::from_hours(26);

/// The earliest and the latest time at which Moodle's due date may be.
#[derive(Clone, Copy)]
struct Interval {
    earliest: Timestamp,
    latest: Timestamp,
}

impl Interval {
    fn exactly(time: Timestamp) -> Self {
        Self {
            earliest: time,
            latest: time,
        }
    }

    /// Returns whether one of `times` is in the interval, or within [`TOLERANCE`] of it.
    fn contains_any(self, times: &[Timestamp]) -> bool {
        times.iter().any(|&time| {
            self.earliest.duration_since(time) <= TOLERANCE
                && time.duration_since(self.latest) <= TOLERANCE
        })
    }
}

impl Roster {
    /// Adds warnings to the roster where Moodle's worksheet and the course disagree on the due date
    /// of `exercises`. `zone` is the time zone in which the roster was read.
    ///
    /// Also removes Moodle's due date from each line where it equals a due date of the course. Only
    /// personal due dates remain.
    pub(crate) fn check_deadlines(
        &mut self,
        rules: &CourseRules,
        exercises: &[ExerciseId],
        zone: &TimeZone,
    ) {
        let course_dues: Vec<Timestamp> = exercises.iter().filter_map(|id| rules.due(id)).collect();
        let Some(&last_course_due) = course_dues.iter().max() else {
            self.warn_of_late_work_without_due_date();
            return;
        };
        let remedy = self.advise_on_zone(rules);

        // Warn once for the whole class if no line of the worksheet has the course's due date.
        if let Some(moodle_due) = self.conflicting_due(&course_dues, last_course_due) {
            self.warnings.push(describe_conflict(
                moodle_due,
                last_course_due,
                zone,
                &remedy,
            ));
        }

        self.course_due = None;
        for line in &mut self.lines {
            // Moodle's due date is not personal if the course has the same date. The course's date
            // is remembered, to notice later if the course changes it.
            let removed_course_due = remove_shared_due(line, &course_dues);
            self.course_due = self.course_due.max(removed_course_due);
        }
    }

    /// Says what to check if Moodle's times contradict the course's.
    pub(crate) fn advise_on_zone(&self, rules: &CourseRules) -> Message {
        let zone = self.time_zone().unwrap_or(rules.time_zone.clone());
        let zone_name = match zone.iana_name() {
            Some(name) => Message::from(name),
            None => msg!("remark-zone-of-course"),
        };
        msg!("remark-check-zone", zone = zone_name)
    }

    fn warn_of_late_work_without_due_date(&mut self) {
        if self.lines.iter().any(Line::is_late_in_moodle) {
            let warning = msg!("remark-moodle-late");
            self.warnings.push(warning);
        }
    }

    /// Returns Moodle's due date if it conflicts with the course. There is a conflict if no
    /// student's due date in the worksheet equals one of `course_dues`. If Moodle has several
    /// dates, returns the date nearest to `course_due`.
    fn conflicting_due(
        &self,
        course_dues: &[Timestamp],
        course_due: Timestamp,
    ) -> Option<Timestamp> {
        let mut moodle_dues = Vec::new();
        for line in &self.lines {
            let Some(interval) = line.moodle.as_ref().and_then(implied_due) else {
                continue;
            };
            // Overrides differ from the course's date too, so one line that agrees settles it.
            if interval.contains_any(course_dues) {
                return None;
            }
            moodle_dues.push(interval.latest);
        }
        moodle_dues
            .into_iter()
            .min_by_key(|due| due.duration_since(course_due).abs())
    }
}

/// Removes Moodle's due date from `line` and returns it, if that date is one of `dues`.
fn remove_shared_due(line: &mut Line, dues: &[Timestamp]) -> Option<Timestamp> {
    let status = line.moodle.as_mut()?;
    status
        .due
        .take_if(|due| Interval::exactly(*due).contains_any(dues))
}

/// Returns the warning that Moodle and the course have different due dates. The warning ends with
/// `zone_remedy` if a wrong time zone could explain the difference.
fn describe_conflict(
    moodle_due: Timestamp,
    course_due: Timestamp,
    zone: &TimeZone,
    zone_remedy: &Message,
) -> Message {
    let moodle_text = moodle_due.to_zoned(zone.clone()).strftime("%F %R");
    let course_text = course_due.to_zoned(zone.clone()).strftime("%F %R");
    let difference = moodle_due.duration_since(course_due).abs();
    let remedy = if difference <= MAX_ZONE_DIFFERENCE {
        zone_remedy.clone()
    } else {
        msg!("remark-check-due-date")
    };
    msg!(
        "remark-other-due-date",
        moodle = moodle_text.to_string(),
        course = course_text.to_string(),
        remedy = remedy
    )
}

/// Returns the range in which Moodle's due date lies for one student: the date that the worksheet
/// states, or else the submission time minus the rounded delay.
fn implied_due(status: &Status) -> Option<Interval> {
    if let Some(due) = status.due {
        return Some(Interval::exactly(due));
    }
    if status.extension.is_some() {
        return None;
    }

    let (least_delay, greatest_delay) = status.late?;
    let submitted_at = status.submitted_at?;
    Some(Interval {
        earliest: submitted_at.checked_sub(greatest_delay).ok()?,
        latest: submitted_at.checked_sub(least_delay).ok()?,
    })
}

impl Line {
    /// Describes how the student's lateness by the course's due date differs from the delay that
    /// Moodle shows. `course_due` is the due date before personal extensions.
    ///
    /// Returns `None` if the delays agree, if Moodle's status is not known, or if the instructor gave
    /// a submission time. Delays within the grace period count as being on time.
    pub(crate) fn compare_delays(
        &self,
        course_due: Timestamp,
        rules: &CourseRules,
    ) -> Option<Message> {
        let course_due = course_due.to_zoned(rules.time_zone.clone());
        let grace = SignedDuration::from_mins(i64::from(rules.late.grace_minutes));

        let status = self.moodle.as_ref()?;
        let from_instructor = &self.student;
        if status.stage == Stage::Unknown || from_instructor.submitted_at.is_some() {
            return None;
        }

        let with_moodle_times = self.to_student();

        // The due date is the later of the course's, plus the days of extension, and the personal one.
        let extension = Span::new().days(i64::from(from_instructor.extension_days));
        let mut due = course_due.saturating_add(extension).timestamp();
        if let Some(personal_due) = with_moodle_times.due {
            due = due.max(personal_due);
        }
        let delay = with_moodle_times.submitted_at?.duration_since(due);
        let is_late = delay > grace;

        // Moodle shows a rounded delay, which stands for a range. It shows none for work on time.
        let Some((least_in_moodle, greatest_in_moodle)) = status.late else {
            return is_late.then(|| msg!("remark-late-for-course"));
        };
        if is_late && delay > greatest_in_moodle + TOLERANCE {
            return Some(msg!("remark-later-for-course"));
        }

        // Report a delay that is clearly shorter than Moodle's, unless the instructor's own extension
        // explains it, or Moodle's may be within the grace period too.
        let is_extended = from_instructor.extension_days > 0 || from_instructor.due.is_some();
        let is_late_in_moodle = least_in_moodle > grace;
        if !is_extended && is_late_in_moodle && delay < least_in_moodle - 2 * TOLERANCE {
            return Some(msg!("remark-later-for-moodle"));
        }
        None
    }
}
